#pragma once

#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Parts of the sentences about a graph. Each makes others' text safe for a terminal.
namespace konductor::kondctl {

/// Returns ": TEXT", or an empty text for an empty one.
[[nodiscard]] std::string after_colon(std::string_view text);

/// Returns the text as one word of a command that people copy into a shell.
[[nodiscard]] std::string shell_word(std::string_view text);

/// Returns "a, b and c". If there are `all` and `first` has fewer, it returns "a, b and 7 more".
[[nodiscard]] std::string in_prose(std::vector<std::string> first, std::size_t all = 0);

/// Returns "12m", or an empty text if `since` is not known.
[[nodiscard]] std::string age_of(const std::optional<kube::WallTime>& since, kube::WallTime now);

[[nodiscard]] std::optional<kube::WallTime> time_at(const nlohmann::json& object, std::string_view path);

}  // namespace konductor::kondctl
