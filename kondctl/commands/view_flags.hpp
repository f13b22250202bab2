#pragma once

#include "kondctl/commands/command_tree.hpp"
#include "kube/values/error.hpp"

namespace konductor::kondctl {

/// Sets `invocation.options` for `status`, `status --waiting`, `why`, `top`, `dashboard` or `history`. The output
/// format in `invocation.global` must be set already.
[[nodiscard]] Result<void> take_view_flags(const RawCommandLine& raw, Invocation& invocation);

}  // namespace konductor::kondctl
