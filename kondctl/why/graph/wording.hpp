#pragma once

#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// after_colon() and shell_quoted() make untrusted text safe for a terminal.
namespace konductor::kondctl {

[[nodiscard]] std::string after_colon(std::string_view text);  // ": TEXT", or an empty string if `text` is empty

[[nodiscard]] std::string shell_quoted(std::string_view text);  // one argument, in quotes if it needs them

/// Returns "a, b and c". If `all` exceeds the size of `first`, it returns "a, b and 7 more".
[[nodiscard]] std::string join_with_and(std::vector<std::string> first, std::size_t all = 0);

/// Returns "12m", or an empty string if `since` is not known.
[[nodiscard]] std::string age_of(const std::optional<kube::WallTime>& since, kube::WallTime now);

[[nodiscard]] std::optional<kube::WallTime> time_at(const nlohmann::json& object, std::string_view path);

}  // namespace konductor::kondctl
