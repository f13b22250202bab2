#pragma once

#include <string_view>

namespace konductor::kondctl {

/// Returns whether two versions differ by more than one minor version. False if either text is no version.
[[nodiscard]] bool are_far_apart(std::string_view one, std::string_view other);

}  // namespace konductor::kondctl
