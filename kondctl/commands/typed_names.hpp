#pragma once

#include "kondctl/commands/options.hpp"
#include "kube/values/error.hpp"

namespace konductor::kondctl {

/// Turns the typed key, holder, --as and participant into what a claim stores. A command that makes a claim refuses a
/// variable that was not expanded. Other commands take any name, so that they can reach each claim that exists.
[[nodiscard]] Result<void> resolve_typed_names(Invocation& invocation);

}  // namespace konductor::kondctl
