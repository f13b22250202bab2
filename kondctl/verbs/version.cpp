// The operator and the controllers publish their versions and plugins on their election Leases.
#include "core/manifests/rbac.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/tables/version_table.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/client/election_record.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

struct ClusterVersions {
  std::string of_operator;  // empty: not known
  PluginVersions plugins;
};

Result<std::string> operator_version(const Result<json>& lease, const std::string& ns) {
  if (!lease && lease.error().code == Errc::not_found)
    return std::unexpected(Error{
        Errc::not_found,
        fmt::format("no operator with --leader-elect has run in namespace {}; use -n for another namespace", ns)});
  if (!lease) return std::unexpected(lease.error());
  std::string version = kube::leader_version(*lease);
  if (version.empty())
    return std::unexpected(Error{Errc::not_found, fmt::format("no operator leads in namespace {}", ns)});
  return version;
}

/// Notes why a version is unknown. If no cluster is configured, it does so only with -v.
ClusterVersions read_cluster_versions(const GlobalOptions& global, Console& console, kube::MonoTime started) {
  const auto session = Session::open(global, no_action, console, started, Session::Prompts::never);
  if (!session) {
    console.detail(session.error().detail);
    return {};
  }
  const std::string ns = global.ns.empty() ? operator_namespace() : global.ns;
  const auto lease = read_election(**session, {ns, core::lock_name});
  const auto version = operator_version(lease, ns);
  if (!version) console.note("the operator's version is not known: " + version.error().detail);
  ClusterVersions found{version ? *version : std::string{}, {}};
  const bool is_unreachable = !lease && lease.error().code != Errc::not_found && lease.error().code != Errc::forbidden;
  if (is_unreachable) return found;
  found.plugins.in_operator = plugins_of_leader(lease);
  found.plugins.in_jobs = plugins_of_leader(read_election(**session, {ns, core::jobs_lock_name}));
  found.plugins.in_pods = plugins_of_leader(read_election(**session, {ns, core::pods_lock_name}));
  if (const auto crds = send_once(**session, core::list_our_crds(), "list customresourcedefinitions")) {
    found.plugins.crds = core::origins_in(*crds);
  } else {
    console.note("the versions of the CRDs are not known: " + crds.error().detail);
  }
  return found;
}

}  // namespace

ExitCode print_version(const VersionOptions& options, const GlobalOptions& global, const Build& build, Console& console,
                       kube::MonoTime started) {
  const std::string& own_release = build.version;
  const Format format = global.output;
  const bool as_object = is_structured(format);
  if (!as_object) console.print(fmt::format("kondctl {}\n", own_release));
  auto [operator_release, plugins] =
      options.client_only ? ClusterVersions{} : read_cluster_versions(global, console, started);
  // Loading kondctl's own plugins is slow, so it is done only if the cluster has reported versions.
  const bool has_kinds = plugins.crds || plugins.in_operator;
  if (has_kinds) {
    const auto loaded = build.load_plugins();
    if (!loaded) console.note(loaded.error().detail);
    if (loaded) plugins.here = core::origins_of(loaded->kinds());
  }
  if (as_object) {
    json versions = {{"version", own_release}};
    if (!operator_release.empty()) versions["operatorVersion"] = operator_release;
    if (has_kinds) versions["kinds"] = version_list(plugins);
    console.print(to_text(versions, format));
  } else {
    if (!operator_release.empty()) console.print(fmt::format("operator {}\n", operator_release));
    if (has_kinds) console.print("\n" + version_table(plugins));
  }
  for (const auto& mismatch : version_advice(plugins)) console.note(mismatch.sentence());
  if (exceeds_version_skew(own_release, operator_release))
    console.note(fmt::format("kondctl {} and operator {} are more than one minor version apart: upgrade the older one",
                             own_release, operator_release));
  return ExitCode::done;
}

}  // namespace konductor::kondctl
