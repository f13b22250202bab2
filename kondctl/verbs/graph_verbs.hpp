#pragma once

#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kondctl/why/survey.hpp"

#include <functional>
#include <memory>
#include <span>

/// The commands that show who waits for whom, and what they share.
namespace konductor::kondctl {

ExitCode why(Session& session, const WhyOptions& options, const Catalogue& catalogue);
ExitCode list_waiting(Session& session, const WaitingListOptions& options, const Catalogue& catalogue);
ExitCode top(Session& session, const TopOptions& options, const Catalogue& catalogue);
ExitCode dashboard(Session& session, const DashboardOptions& options, const Catalogue& catalogue);

/// Runs one of them with all built-in types of workloads, and those of --workload-types.
ExitCode with_catalogue(Session& session, const GraphScope& scope, std::span<const core::KindDeclaration> kinds,
                        const std::vector<std::string>& plugin_warnings,
                        const std::function<ExitCode(const Catalogue&)>& command);

/// Returns an inventory of the namespace of the command line, or of all with -A.
[[nodiscard]] Inventory inventory_for(const Session& session, const GraphScope& scope, const Catalogue& catalogue);

/// Fills the inventory once, and returns what `show` returns.
ExitCode survey_once(Session& session, Inventory inventory, const std::function<ExitCode(const Inventory&)>& show);

}  // namespace konductor::kondctl
