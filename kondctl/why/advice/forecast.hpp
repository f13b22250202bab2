#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// Predicts what happens to one waiting claim after a change, by a dry run of the kind's plugin. Each new prediction
/// costs one decision on the holders and on the claims ahead.
class Forecast {
 public:
  struct Change {
    std::vector<LinkId> without = {};           // assume that these claims have ended
    std::optional<std::int64_t> priority = {};  // a new priority for the waiting claim
    std::optional<std::int64_t> limit = {};     // a new value for the field that `kubectl scale` sets
    bool operator==(const Change&) const = default;
  };
  struct Outcome {
    bool is_served = false;         // the claim is granted
    bool moves = false;             // the claim, or a claim ahead of it, is granted
    std::size_t ahead = 0;          // claims that still wait ahead of it
    std::optional<LinkId> revoked;  // a holder that the plugin preempts
  };

  /// Returns nothing if the link has no position, if the user may not list all claims, or if the plugin cannot decide.
  /// The graph must outlive the result.
  [[nodiscard]] static std::optional<Forecast> of(const Graph& graph, LinkId waits, kube::WallTime now);

  /// Returns unchanged() if the plugin fails.
  [[nodiscard]] Outcome after(const Change& change) const;
  [[nodiscard]] const Outcome& unchanged() const { return unchanged_; }

  /// The links of the claims ahead in the queue, from its front.
  [[nodiscard]] const std::vector<LinkId>& ahead() const { return ahead_; }
  /// Returns the highest priority among the waiting claim and the claims ahead.
  [[nodiscard]] std::int64_t highest_priority() const;
  [[nodiscard]] std::optional<std::int64_t> limit() const;  // the field that `kubectl scale` sets, if the kind has one

 private:
  Forecast(const Graph& graph, LinkId waits, kube::WallTime now);
  [[nodiscard]] std::optional<Outcome> decide(const Change& change) const;

  const Graph* graph_;
  const Node* primitive_;
  LinkId waits_;  // the link of the waiting claim
  kube::WallTime now_;
  std::vector<LinkId> ahead_;
  Outcome unchanged_;
  mutable std::vector<std::pair<Change, Outcome>> predictions_;  // several fixes ask about the same change
};

}  // namespace konductor::kondctl
