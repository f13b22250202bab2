#pragma once

#include "kondctl/commands/command_tree.hpp"
#include "kube/values/error.hpp"

namespace konductor::kondctl {

/// Sets the options of `status`, `why`, `top`, `dashboard` or `history`. `invocation.global` must be set already.
[[nodiscard]] Result<void> take_view_flags(const RawCommandLine& raw, Invocation& invocation);

}  // namespace konductor::kondctl
