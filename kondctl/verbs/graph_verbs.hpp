#pragma once

#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kondctl/why/survey.hpp"

#include <functional>
#include <memory>
#include <span>

/// The verbs that show who waits for what.
namespace konductor::kondctl {

ExitCode why(Session& session, const WhyOptions& options, const Catalogue& catalogue);
ExitCode list_waiting(Session& session, const WaitingListOptions& options, const Catalogue& catalogue);
ExitCode top(Session& session, const TopOptions& options, const Catalogue& catalogue);
ExitCode dashboard(Session& session, const DashboardOptions& options, const Catalogue& catalogue);

/// Runs `command` with a catalogue of the loaded kinds, the built-in workload types, and those of --workload-types.
/// Catalogue::missing is still empty: live_inventory_for() and survey_once() find the missing kinds.
ExitCode with_catalogue(Session& session, const GraphScope& scope, std::span<const core::KindDeclaration> kinds,
                        const std::map<std::string, std::string>& plugin_warnings,
                        const std::function<ExitCode(const Catalogue&)>& command);

/// Returns an empty inventory for the command's namespace, or for all namespaces with -A.
[[nodiscard]] Inventory inventory_for(const Session& session, const GraphScope& scope, const Catalogue& catalogue);
/// Like inventory_for(), for a Survey in Mode::live.
[[nodiscard]] Inventory live_inventory_for(Session& session, const GraphScope& scope, const Catalogue& catalogue);

/// Lists the inventory's objects once, and returns the result of `show`.
ExitCode survey_once(Session& session, Inventory inventory, const std::function<ExitCode(const Inventory&)>& show);

}  // namespace konductor::kondctl
