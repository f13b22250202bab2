#pragma once

#include "jobs/controller/outbox.hpp"
#include "jobs/controller/workload_view.hpp"
#include "kube/client/clock.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace konductor::jobs {

/// The work queue: knows when each workload must be reconciled. Among due workloads, those that start or release
/// something come first, and the others follow by priority and age. For fairness, namespaces take turns in "rounds":
/// after `batch_size` workloads, a namespace moves behind those that are waiting. It is also skipped while it has no
/// capacity in the outbox.
class ReconcileQueue {
 public:
  static constexpr std::uint64_t batch_size = 16;

  ReconcileQueue(const WorkloadView& view, const Outbox& outbox) : view_(view), outbox_(outbox) {}

  /// Schedules a reconcile at `at`, by default now. If an earlier one is scheduled, that one stays.
  void add(const std::string& key, kube::MonoTime at = kube::MonoTime::min());
  /// Schedules a reconcile now, before those of the other workloads of its namespace.
  void add_first(const std::string& key);
  /// Returns when take() may next return a key. Returns nothing if that depends on an event or a response.
  [[nodiscard]] std::optional<kube::MonoTime> next_time() const;
  /// Removes the next workload that is due and may send a request, and returns its key.
  std::optional<std::string> take(kube::MonoTime now);

 private:
  /// The due time; then the workload's rank (lowest first), creation time and first resourceVersion; then its key.
  using Entry = std::tuple<kube::MonoTime, std::int64_t, std::int64_t, std::uint64_t, std::string>;
  struct Queue {               // the due workloads of one namespace
    std::uint64_t round = 0;   // the queue with the lowest round is served first
    std::uint64_t taken = 0;   // how many workloads take() has returned from this queue
    std::set<Entry> due = {};  // never empty
  };

  void put(Entry entry);
  void enqueue(Entry entry);
  void dequeue(const Entry& entry, bool is_taken);
  [[nodiscard]] const Entry* first_with_capacity() const;

  const WorkloadView& view_;                         // must outlive this object
  const Outbox& outbox_;                             // must outlive this object
  std::map<std::string, Entry> by_key_;              // each entry is also in timers_ or in a queue
  std::set<Entry> timers_;                           // take() moves them to the queues when their time has come
  std::map<std::string, Queue> queues_;              // by namespace
  std::set<std::pair<std::uint64_t, Entry>> heads_;  // the round and the first workload of each queue
  std::uint64_t taken_ = 0;                          // from all queues; taken_ / batch_size is the current round
};

}  // namespace konductor::jobs
