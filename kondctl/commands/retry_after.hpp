#pragma once

#include "kondctl/commands/options.hpp"
#include "kube/values/error.hpp"
#include "kube/values/time.hpp"

#include <optional>
#include <string_view>

namespace konductor::kondctl {

/// Returns how long the value of an HTTP header Retry-After asks to wait from `now` on: 0 if that time is over, and
/// nothing if it is no such value. It reads the forms of RFC 9110, and those that servers send against it.
/// sdk/conformance/retry-after.txt lists them, for the SDKs too.
[[nodiscard]] std::optional<kube::Duration> parse_retry_after(std::string_view text, kube::WallTime now);

/// Returns the command's flag that takes such a value, or null. That is a duration named `retry-after` with the field
/// of an earlier flag, in a command that asks for no units. The user gives one of these two flags.
[[nodiscard]] const core::FlagDeclaration* retry_after_flag(const core::KindDeclaration& kind,
                                                            const core::CommandDeclaration& command);

/// Sets the field of --retry-after, if that was given. Returns false if its time is over, so that there is nothing to
/// do.
[[nodiscard]] Result<bool> resolve_retry_after(ActionOptions& options, kube::WallTime now);

}  // namespace konductor::kondctl
