#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace konductor::core {

/// Returns whether "sync.konductor.io/WORD" is a label or an annotation of workloads that means the same for all
/// kinds. A plugin must not declare such a word.
[[nodiscard]] constexpr bool is_reserved_key(std::string_view word) {
  constexpr auto reserved = std::to_array<std::string_view>({"wait", "for", "stop", "priority", "timeout", "on-failure",
                                                             "on-replace", "pod-replacement-policy", "started",
                                                             "running", "waiting", "gave-back", "token", "run-uid"});
  return std::ranges::find(reserved, word) != reserved.end();
}

}  // namespace konductor::core
