#pragma once

#include "core/model/kind.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <span>

/// `status` and `list` with --watch. They end with a signal, or when nothing is left to show.
namespace konductor::kondctl {

/// Prints all objects, and then a row for each change, like kubectl.
ExitCode follow_lists(Session& session, std::span<const core::KindDeclaration* const> kinds, bool with_kind);
/// Shows one object and its claims again after each change, but only a few times a second.
ExitCode follow_object(Session& session);

}  // namespace konductor::kondctl
