#pragma once

#include "core/model/kind.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <vector>

/// `status` and `list` with --watch. They end with a signal, or when nothing is left to show.
namespace konductor::kondctl {

/// The objects that `list` or `status` shows.
struct ListScope {
  std::vector<const core::KindDeclaration*> kinds;
  bool all_namespaces = false;
  bool with_kind = false;  // each row names its kind
};

/// Prints all objects, and then a row for each change, like kubectl.
ExitCode watch_lists(Session& session, const ListScope& scope);
/// Shows one object and its claims again after each change, but only a few times a second.
ExitCode watch_object(Session& session);

}  // namespace konductor::kondctl
