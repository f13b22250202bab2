#include "kondctl/verbs/graph_verbs.hpp"

#include "jobs/workloads/workload_table.hpp"
#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/os/background.hpp"
#include "kube/os/environment.hpp"

#include <nlohmann/json.hpp>

#include <utility>
#include <vector>

namespace konductor::kondctl {
namespace {

Result<std::vector<jobs::WorkloadType>> workload_types(const std::vector<std::string>& paths) {
  std::vector<std::string> names;
  for (const jobs::WorkloadType& type : jobs::built_in_types()) names.push_back(type.singular);
  std::vector<jobs::TypeFile> files;
  for (const std::string& path : paths) {
    auto text = kube::read_file(path);
    if (!text) return std::unexpected(Error{Errc::bad_config, "--workload-types: " + text.error().detail});
    files.push_back({path, std::move(*text)});
  }
  return jobs::enabled_types(names, files);
}

boost::asio::awaitable<void> show_survey(Session& session, Survey& survey,
                                         const std::function<ExitCode(const Inventory&)>& show) {
  survey.stop();
  MissingKinds missing = co_await async_find_missing_kinds(session, survey.inventory().catalogue().kinds);
  if (survey.is_finished()) co_return;  // a signal has come meanwhile
  survey.set_missing_kinds(std::move(missing));
  survey.finish(show(survey.inventory()));
}

}  // namespace

ExitCode with_catalogue(Session& session, const GraphScope& scope, std::span<const core::KindDeclaration> kinds,
                        const std::map<std::string, std::string>& plugin_warnings,
                        const std::function<ExitCode(const Catalogue&)>& command) {
  if (kinds.empty()) return overview(session, {}, kinds);  // reports that no plugin is loaded
  const auto types = workload_types(scope.type_files);
  if (!types) return report(session.console, types.error());
  return command({kinds, *types, &plugin_warnings});
}

Inventory inventory_for(const Session& session, const GraphScope& scope, const Catalogue& catalogue) {
  const std::string ns = scope.all_namespaces ? std::string{} : session.primitive().ns;
  return {catalogue, ns, initial_sources(catalogue, ns, operator_namespace(), PodDetail::partial)};
}

Inventory live_inventory_for(Session& session, const GraphScope& scope, const Catalogue& catalogue) {
  Inventory inventory = inventory_for(session, scope, catalogue);
  inventory.set_missing_kinds(find_missing_kinds(session, catalogue.kinds));
  return inventory;
}

ExitCode survey_once(Session& session, Inventory inventory, const std::function<ExitCode(const Inventory&)>& show) {
  read_kinds_ahead(session);
  Survey survey(
      session, std::move(inventory), Survey::Mode::once,
      {.changed = [&] { kube::run_in_background(session.io.get_executor(), show_survey(session, survey, show)); },
       .failed = [&](const Error& error) { survey.finish(report(session.console, error)); }});
  return survey.run();
}

}  // namespace konductor::kondctl
