#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace konductor::kondctl {

/// Asks a kind's plugin what would become of one waiting claim after a change. Each question costs a decision on the
/// holders and on the claims that are ahead.
class Trial {
 public:
  struct Change {
    std::vector<LinkId> without = {};           // these claims have ended
    std::optional<std::int64_t> priority = {};  // of the waiting claim
    std::optional<std::int64_t> limit = {};     // in the field that `kubectl scale` sets
  };
  struct Outcome {
    bool is_served = false;
    bool moves = false;             // the claim, or one that is ahead, is served
    std::size_t ahead = 0;          // claims that still wait before it
    std::optional<LinkId> revoked;  // a holder that is asked to leave
  };

  /// Returns nothing if the link has no place, if claims are hidden, or if the plugin cannot decide. The graph must
  /// outlive the result.
  [[nodiscard]] static std::optional<Trial> of(const Graph& graph, LinkId waits, kube::WallTime now);

  /// If the plugin fails, the outcome is that of no change.
  [[nodiscard]] Outcome after(const Change& change) const { return ask(change).value_or(as_it_is_); }
  [[nodiscard]] const Outcome& as_it_is() const { return as_it_is_; }

  /// The links of the claims that wait before it, the first one first.
  [[nodiscard]] const std::vector<LinkId>& ahead() const { return ahead_; }
  /// Returns the highest priority among those claims and its own.
  [[nodiscard]] std::int64_t highest_priority() const;
  /// Returns nothing if the kind has no limit that `kubectl scale` sets.
  [[nodiscard]] std::optional<std::int64_t> limit() const;

 private:
  Trial(const Graph& graph, LinkId waits, kube::WallTime now);
  [[nodiscard]] std::optional<Outcome> ask(const Change& change) const;

  const Graph* graph_;
  const Node* primitive_;
  LinkId waits_;
  kube::WallTime now_;
  std::vector<LinkId> ahead_;
  Outcome as_it_is_;
};

}  // namespace konductor::kondctl
