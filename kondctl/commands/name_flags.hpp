#pragma once

#include "kondctl/commands/options.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Turns the typed key, holder, slot and participant into what a claim stores. A command that makes a claim refuses a
/// variable that was not expanded. Other commands take any name, so that they can reach each claim that exists.
[[nodiscard]] Result<void> resolve_typed_names(ActionOptions& options);

/// kubectl takes --as for a user to act as. Returns a warning if its value looks like one, or else an empty text.
[[nodiscard]] std::string warning_on_as(std::span<const std::string> args);

/// Returns a sentence for an object that was not found, if its name was typed as KIND/NAME. Otherwise it is empty.
[[nodiscard]] std::string kind_as_namespace(const ActionOptions& options);

}  // namespace konductor::kondctl
