#pragma once

#include "kondctl/commands/command_tree.hpp"
#include "kube/values/error.hpp"

namespace konductor::kondctl {

/// Takes the flags of `why`, `top`, `dashboard` and `status --waiting`. The invocation must have its format already.
[[nodiscard]] Result<void> take_view_flags(const RawCommandLine& raw, Invocation& invocation);

}  // namespace konductor::kondctl
