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

/// Knows which claims of one primitive must be looked at, and when. So the cost of a round depends on the claims that
/// are due, not on all claims. A deadline is never withdrawn: only the deadline in the claim's notes counts, and others
/// are skipped.
class DueQueue {
 public:
  explicit DueQueue(kube::NamespacedName primitive) : primitive_(std::move(primitive)) {}

  /// Makes all claims due now, because something that concerns all of them has changed.
  void add_all();
  /// Makes this claim due at `at`, unless it is due earlier.
  void add(core::KnownClaim& known, kube::MonoTime at);
  /// Notes that this claim is due, but found no room for the request that it needs.
  void defer(core::KnownClaim& known, Urgency urgency);

  /// Returns true once after add_all(), and empties this queue. The caller must then look at all claims.
  bool take_all(core::ClaimView& claims);
  /// Returns the next claim whose deadline has passed, or null.
  core::KnownClaim* take_due(core::ClaimView& claims, kube::MonoTime now);
  /// Returns the urgency of the request that the next deferred claim needs. Nullopt: no claim is deferred.
  [[nodiscard]] std::optional<Urgency> next_deferred() const;
  /// Removes the next deferred claim and returns it. Null: it is gone, or no longer deferred.
  core::KnownClaim* take_deferred(core::ClaimView& claims);

  /// Drops deadlines that have passed but no longer count. After that, is_due() is exact.
  void skip_old(const core::ClaimView& claims, kube::MonoTime now);
  /// Returns whether a deadline has passed. It may be one that no longer counts.
  [[nodiscard]] bool is_due(kube::MonoTime now) const { return !deadlines_.empty() && deadlines_.top().first <= now; }
  [[nodiscard]] std::optional<kube::MonoTime> next() const;
  /// Returns the number of deadlines, including those that no longer count.
  [[nodiscard]] std::size_t size() const { return deadlines_.size(); }

 private:
  using Deadline = std::pair<kube::MonoTime, std::string>;  // time, and key of the claim

  kube::NamespacedName primitive_;
  bool all_ = true;
  std::priority_queue<Deadline, std::vector<Deadline>, std::greater<>> deadlines_;
  // Keys of deferred claims, in the order in which they were deferred.
  std::deque<std::string> first_;     // claims that may free a place, or that can now be counted
  std::deque<std::string> ends_;      // other claims that end, or whose Pod must be asked for
  std::deque<std::string> removals_;  // claims that only need a delete or a message
};

}  // namespace konductor::engine
