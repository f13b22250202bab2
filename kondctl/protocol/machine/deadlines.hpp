#pragma once

#include "kube/client/clock.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// The deadlines of a state machine, each with an action. One list tells both what is due and when to wake up.
template <class Action>
class Deadlines {
 public:
  /// Ignores an absent `at`. If several actions are due, due() returns the action that was added first.
  void add(std::optional<kube::MonoTime> at, Action action) {
    if (at) entries_.emplace_back(*at, action);
  }

  [[nodiscard]] std::optional<Action> due(kube::MonoTime now) const {
    const auto found = std::ranges::find_if(entries_, [now](const auto& entry) { return entry.first <= now; });
    return found == entries_.end() ? std::nullopt : std::optional(found->second);
  }
  [[nodiscard]] std::optional<kube::MonoTime> next() const {
    const auto first = std::ranges::min_element(entries_);
    return first == entries_.end() ? std::nullopt : std::optional(first->first);
  }

 private:
  std::vector<std::pair<kube::MonoTime, Action>> entries_;
};

[[nodiscard]] inline std::optional<kube::MonoTime> earlier(std::optional<kube::MonoTime> lhs,
                                                           std::optional<kube::MonoTime> rhs) {
  if (!lhs) return rhs;
  if (!rhs) return lhs;
  return std::min(*lhs, *rhs);
}

}  // namespace konductor::kondctl
