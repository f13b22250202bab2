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

/// Knows when each Job must be reconciled. Of Jobs that are due together, the oldest comes first, and so asks first.
/// But a namespace lets the others go first after `turn` Jobs, and whenever it has no room in the outbox.
class DueJobs {
 public:
  static constexpr std::uint64_t turn = 16;

  /// `view` and `outbox` must outlive this object.
  DueJobs(const JobView& view, const Outbox& outbox) : view_(view), outbox_(outbox) {}

  /// Keeps an earlier time that the Job already has. Without `at` the Job is due now.
  void add(const std::string& key, kube::MonoTime at = kube::MonoTime::min());
  /// Returns when take() may have a Job. Returns nothing if that needs an event or an answer.
  [[nodiscard]] std::optional<kube::MonoTime> next_time() const;
  /// Removes the next Job that is due and may send a request, and returns its key.
  std::optional<std::string> take(kube::MonoTime now);

 private:
  /// The time, the Job's creation, its first resourceVersion, and its key.
  using Entry = std::tuple<kube::MonoTime, std::int64_t, std::uint64_t, std::string>;
  /// The due Jobs of one namespace.
  struct Queue {
    std::uint64_t round = 0;  // a lower one is served first
    std::uint64_t taken = 0;
    std::set<Entry> due = {};  // never empty
  };

  void enqueue(Entry entry);
  void dequeue(const Entry& entry, bool is_taken);
  [[nodiscard]] const Entry* first_with_room() const;

  const JobView& view_;
  const Outbox& outbox_;
  std::map<std::string, Entry> by_key_;              // each is either in timers_ or in a queue
  std::set<Entry> timers_;                           // take() moves them to the queues when their time has come
  std::map<std::string, Queue> queues_;              // by namespace
  std::set<std::pair<std::uint64_t, Entry>> heads_;  // the round and the first Job of each queue
  std::uint64_t taken_ = 0;
};

}  // namespace konductor::jobs
