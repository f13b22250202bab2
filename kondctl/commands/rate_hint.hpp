#pragma once

#include "core/model/command.hpp"

#include <string>
#include <string_view>

namespace konductor::kondctl {

/// Returns the error for an integer flag that got a rate, such as "100/min", "10r/s" or "100rpm": which flags say that.
/// Returns an empty text if `text` is no rate, or if the command has no duration flag `--per`.
[[nodiscard]] std::string why_no_rate(const core::CommandDeclaration& command, std::string_view flag,
                                      std::string_view text);

}  // namespace konductor::kondctl
