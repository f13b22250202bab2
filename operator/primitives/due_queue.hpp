#pragma once

#include "core/decision/claim_notes.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/resource.hpp"
#include "operator/primitives/outbox.hpp"

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <queue>
#include <string>
#include <utility>
#include <vector>

namespace konductor::core {
class ClaimView;
}

namespace konductor::engine {

/// Schedules the claims of one primitive, so that a reconcile costs time only for the claims that are due. It also
/// queues deferred claims, whose request found no free slot in the Outbox. Deadlines are never removed early: a
/// deadline is stale if it differs from ClaimNotes::due, and is then skipped.
class DueQueue {
 public:
  explicit DueQueue(kube::NamespacedName primitive) : primitive_(std::move(primitive)) {}

  /// Makes all claims due now, because something that concerns all of them has changed.
  void add_all();
  /// Makes this claim due at `at`, unless it is due earlier.
  void add(core::KnownClaim& known, kube::MonoTime at);
  /// Queues a due claim until the Outbox has a free slot for its request.
  void defer(core::KnownClaim& known, Priority priority);

  /// Returns true once after add_all(), and empties this queue. The caller must then reconcile all claims.
  bool take_all(core::ClaimView& claims);
  /// Returns the next claim whose deadline has passed, or null.
  core::KnownClaim* take_due(core::ClaimView& claims, kube::MonoTime now);
  /// Returns the priority of the request that the next deferred claim needs. Nullopt: no claim is deferred.
  [[nodiscard]] std::optional<Priority> next_deferred() const;
  /// Removes the next deferred claim and returns it. Null: it is gone, or no longer deferred. next_deferred() must have
  /// returned a priority.
  core::KnownClaim* take_deferred(core::ClaimView& claims);

  /// Drops stale deadlines that have passed. After that, is_due() is exact.
  void drop_stale(const core::ClaimView& claims, kube::MonoTime now);
  /// Returns whether a deadline has passed, even a stale one.
  [[nodiscard]] bool is_due(kube::MonoTime now) const { return !deadlines_.empty() && deadlines_.top().first <= now; }
  [[nodiscard]] std::optional<kube::MonoTime> next() const;
  /// Returns the number of deadlines, including stale ones.
  [[nodiscard]] std::size_t size() const { return deadlines_.size(); }

 private:
  using Deadline = std::pair<kube::MonoTime, std::string>;  // time, and key of the claim

  kube::NamespacedName primitive_;
  bool all_ = true;  // all claims are due
  std::priority_queue<Deadline, std::vector<Deadline>, std::greater<>> deadlines_;
  // Keys of deferred claims, in the order in which they were deferred.
  std::deque<std::string> urgent_;    // claims that may free units, or whose participant can now be written
  std::deque<std::string> ends_;      // other claims that end, or whose Pod must be looked up
  std::deque<std::string> cleanups_;  // claims that only need a delete or a message
};

}  // namespace konductor::engine
