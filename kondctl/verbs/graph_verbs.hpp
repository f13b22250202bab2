#pragma once

#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kondctl/why/survey.hpp"

#include <functional>
#include <memory>
#include <span>

/// The commands that show who waits for whom, and what they share.
namespace konductor::kondctl {

ExitCode why(Session& session, const Catalogue& catalogue);
ExitCode list_waiting(Session& session, const Catalogue& catalogue);
ExitCode top(Session& session, const Catalogue& catalogue);
ExitCode dashboard(Session& session, const Catalogue& catalogue);

/// Runs one of them with all built-in types of workloads, and those of --workload-types.
ExitCode with_catalogue(Session& session, std::span<const core::KindDeclaration> kinds,
                        const std::vector<std::string>& plugin_warnings,
                        ExitCode (*command)(Session&, const Catalogue&));

/// Returns an inventory of the namespace of the command line, or of all with -A.
[[nodiscard]] Inventory inventory_for(const Session& session, const Catalogue& catalogue);

/// Fills the inventory once, and returns what `show` returns.
ExitCode survey_once(Session& session, Inventory inventory, const std::function<ExitCode(const Inventory&)>& show);

/// Runs a form of `status`, and says on stderr if no operator leads. With --watch it says so at each change.
/// The list of all kinds also says which kinds it lacks.
ExitCode with_note_on_operator(Session& session, ExitCode (*status)(Session&, std::span<const core::KindDeclaration>),
                               std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::kondctl
