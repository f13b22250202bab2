#pragma once

#include "kondctl/commands/options.hpp"
#include "kube/values/error.hpp"
#include "kube/values/time.hpp"

#include <optional>
#include <string_view>

namespace konductor::kondctl {

/// Parses an HTTP Retry-After value into a delay from `now`: 0 if the time has passed, nullopt if it is malformed. It
/// accepts the forms of RFC 9110, and the deviations of real servers that sdk/conformance/retry-after.txt lists.
[[nodiscard]] std::optional<kube::Duration> parse_retry_after(std::string_view text, kube::WallTime now);

/// Returns the command's --retry-after flag, or null. A command that pauses a primitive may have it as an alternative
/// to a plain duration flag. Both flags set the same field, and the user gives one of them.
[[nodiscard]] const core::FlagDeclaration* retry_after_flag(const core::KindDeclaration& kind,
                                                            const core::CommandDeclaration& command);

/// Sets the field of --retry-after, if it was given. Returns false if its time has passed, so there is nothing to do.
[[nodiscard]] Result<bool> resolve_retry_after(ActionOptions& options, kube::WallTime now);

}  // namespace konductor::kondctl
