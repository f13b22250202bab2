#pragma once

#include "kube/client/clock.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// The deadlines of a machine, each with an action. The machine asks the same list which action is due, and when to
/// wake up.
template <class What>
class Deadlines {
 public:
  /// Adds an action, unless `at` is absent. If several actions are due, the one that was added first comes first.
  void add(std::optional<kube::MonoTime> at, What what) {
    if (at) all_.emplace_back(*at, what);
  }

  [[nodiscard]] std::optional<What> due(kube::MonoTime now) const {
    const auto found = std::find_if(all_.begin(), all_.end(), [now](const auto& one) { return one.first <= now; });
    return found == all_.end() ? std::nullopt : std::optional(found->second);
  }
  [[nodiscard]] std::optional<kube::MonoTime> next() const {
    const auto first = std::min_element(all_.begin(), all_.end());
    return first == all_.end() ? std::nullopt : std::optional(first->first);
  }

 private:
  std::vector<std::pair<kube::MonoTime, What>> all_;
};

/// Returns the earlier of two times. If only one is set, returns that one.
[[nodiscard]] inline std::optional<kube::MonoTime> earlier(std::optional<kube::MonoTime> one,
                                                           std::optional<kube::MonoTime> other) {
  return one && other ? std::min(*one, *other) : one ? one : other;
}

}  // namespace konductor::kondctl
