#include "kondctl/verbs/graph_verbs.hpp"

#include "core/manifests/rbac.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/verbs/actions.hpp"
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
    if (!text) return Error{Errc::bad_config, "--workload-types: " + text.error().detail};
    files.push_back({path, std::move(*text)});
  }
  return jobs::enabled_types(names, files);
}

Leadership read_leadership(Session& session, const kube::NamespacedName& lease) {
  const auto object = read_election(session, lease);
  const Result<Election> election = object ? Result<Election>(parse_election(*object)) : object.error();
  return evaluate_leadership(lease, election, session.client->server_now());
}

}  // namespace

ExitCode with_catalogue(Session& session, const GraphScope& scope, std::span<const core::KindDeclaration> kinds,
                        const std::vector<std::string>& plugin_warnings,
                        const std::function<ExitCode(const Catalogue&)>& command) {
  if (kinds.empty()) return overview(session, {}, kinds);  // it says that no plugin is loaded
  const auto types = workload_types(scope.type_files);
  if (!types) return report(session.console, types.error());
  return command({kinds, *types, &plugin_warnings, find_missing_kinds(session, kinds)});
}

Inventory inventory_for(const Session& session, const GraphScope& scope, const Catalogue& catalogue) {
  const std::string ns = scope.all_namespaces ? std::string{} : session.primitive().ns;
  return {catalogue, ns, initial_sources(catalogue, ns, operator_namespace(), PodDetail::partial)};
}

ExitCode survey_once(Session& session, Inventory inventory, const std::function<ExitCode(const Inventory&)>& show) {
  Survey survey(session, std::move(inventory), Survey::Mode::once,
                {.changed = [&] { survey.finish(show(survey.inventory())); },
                 .failed = [&](const Error& error) { survey.finish(report(session.console, error)); }});
  return survey.run();
}

ExitCode with_operator_note(Session& session, bool watch, const std::function<ExitCode()>& status) {
  if (session.global.quiet) return status();
  const kube::NamespacedName lease{operator_namespace(), core::lock_name};
  if (!watch) {
    const ExitCode code = status();
    const std::string note =
        code == ExitCode::done ? operator_leader_warning(read_leadership(session, lease)) : std::string{};
    if (!note.empty()) session.console.note(note);
    return code;
  }
  std::string said;
  std::optional<Survey> survey;
  const auto say = [&] {
    const std::string note = operator_leader_warning(survey->inventory().leadership(lease.name));
    if (std::exchange(said, note) != note) session.console.note(note.empty() ? "an operator leads again" : note);
  };
  // `status` itself says if the API server does not answer.
  survey.emplace(session, Inventory({}, {}, {election_source(lease)}), Survey::Mode::live,
                 Survey::Hooks{.changed = say, .failed = [](const Error&) {}});
  return status();
}

}  // namespace konductor::kondctl
