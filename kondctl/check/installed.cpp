#include "core/history/chunk.hpp"
#include "core/manifests/crd.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/model/apply_manifests.hpp"
#include "kondctl/check/all_checks.hpp"
#include "kondctl/check/controllers.hpp"
#include "kondctl/tables/version_table.hpp"
#include "kube/client/election_record.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;

std::string apply_again(const std::string& command = core::apply_manifests) {
  return "apply the chart or the manifests again, or run " + command;
}

std::optional<core::PluginOrigins> plugins_in(const Evidence& evidence, const char* controller) {
  return plugins_of_leader(lease_of_leader(evidence, controller));
}

/// Turns a failure into a warning if the operator has another version, which may not need kondctl's manifests. `kind`
/// is null for manifests that belong to no plugin.
CheckLine downgrade_on_version_skew(const Evidence& evidence, const KindDeclaration* kind, CheckLine failure) {
  const std::string release = kube::leader_version(lease_of_leader(evidence, core::lock_name));
  const auto plugins = plugins_in(evidence, core::lock_name).value_or(core::PluginOrigins{});
  const auto plugin = kind == nullptr ? plugins.end() : plugins.find(core::crd_name(kind->names, kind->group));
  const bool is_other_plugin =
      kind != nullptr && plugin != plugins.end() && plugin->second.version != kind->plugin_version;
  if (!is_other_plugin && (release.empty() || release == evidence.own_version)) return failure;
  failure.status = CheckStatus::warning;
  failure.fix =
      "the operator's version may not need it: check with kondctl and plugins of that version (`kondctl version`)";
  return failure;
}

CheckLines ok_if_empty(const CheckLines& problems, const char* check, const std::string& message) {
  if (!problems.empty()) return problems;
  return {{check, CheckStatus::ok, message}};
}

std::optional<CheckLine> problem_of_crd(const Evidence& evidence, const KindDeclaration& kind,
                                        core::ResourceRole role) {
  if (role == core::ResourceRole::claim && kind.mode == core::Mode::observed) return std::nullopt;
  const std::string name = core::crd_name(role == core::ResourceRole::claim ? kind.claim : kind.names, kind.group);
  for (const nlohmann::json& crd : items_of(evidence.crds)) {
    if (kube::text_at(crd, "metadata.name") != name) continue;
    if (!kube::text_at(crd, "metadata.deletionTimestamp").empty())
      return CheckLine{"schemas", CheckStatus::failed, fmt::format("the CRD {} is being deleted", name),
                       "when it is gone, " + apply_again()};
    const auto defect = core::find_crd_defect(crd, kind, role);
    if (!defect) return std::nullopt;
    return downgrade_on_version_skew(evidence, &kind, {"schemas", CheckStatus::failed, *defect, apply_again()});
  }
  return CheckLine{"schemas", CheckStatus::not_checked,
                   fmt::format("no CRD {} has the label {}", name, core::our_crds)};
}

/// Returns a failure for each plugin for which `find_missing` returns names. `what` precedes them in the message.
template <class FindMissing>
CheckLines check_each_plugin(const Evidence& evidence, const char* check, const char* what,
                             const FindMissing& find_missing) {
  CheckLines lines;
  for (const auto& kinds : core::by_plugin(served_kinds(evidence))) {
    const auto names = find_missing(kinds);
    if (names.empty()) continue;
    const KindDeclaration& kind = kinds.front();
    const std::string message = fmt::format("plugin {} lacks {} {}", kind.plugin_name, what, fmt::join(names, ", "));
    const std::string fix = apply_again(installation_in(evidence).apply_command(kind));
    lines.push_back(downgrade_on_version_skew(evidence, &kind, {check, CheckStatus::failed, message, fix}));
  }
  return lines;
}

std::optional<Error> error_of_admission(const Evidence& evidence) {
  if (!evidence.policies) return evidence.policies.error();
  if (!evidence.bindings) return evidence.bindings.error();
  return std::nullopt;
}

}  // namespace

/// Checks that the cluster serves each CRD that the operator's plugins need, and the claims of each served kind. A kind
/// that only this kondctl knows is no failure.
CheckLine check_crds(const Evidence& evidence) {
  if (!evidence.discovery) return line_for_error("crds", evidence.discovery.error());
  const auto types = served_types(**evidence.discovery);
  if (types.empty())
    return {"crds", CheckStatus::not_checked, "the API server, or a proxy before it, has no aggregated discovery"};
  const auto kinds = served_kinds(evidence);
  if (kinds.empty())
    return {"crds", CheckStatus::failed, "the cluster serves no kind of this kondctl",
            "install Konductor as docs/install.md says, or choose another cluster with --context"};
  std::set<std::string> missing;  // first all CRDs that are needed; then those that are served are erased
  std::vector<std::string> names;
  names.reserve(kinds.size());
  for (const auto& [crd, origin] : plugins_in(evidence, core::lock_name).value_or(core::PluginOrigins{}))
    missing.insert(crd);
  for (const KindDeclaration& kind : kinds) {
    names.push_back(kind.names.kind);
    if (kind.mode != core::Mode::observed) missing.insert(core::crd_name(kind.claim, kind.group));
  }
  std::erase_if(missing, [&types](const std::string& name) { return types.contains(name); });
  // An operator of another version may store no history.
  const std::string chunks = to_string(core::chunk_resource());
  const bool stores_history = kube::leader_version(lease_of_leader(evidence, core::lock_name)) == evidence.own_version;
  if (missing.empty() && stores_history && !types.contains(chunks))
    return {"crds", CheckStatus::warning,
            fmt::format("the cluster does not serve {}, so the history is lost with the operator's Pods", chunks),
            apply_again()};
  if (missing.empty()) return {"crds", CheckStatus::ok, fmt::format("the cluster serves {}", fmt::join(names, ", "))};
  return {"crds", CheckStatus::failed, fmt::format("the cluster does not serve {}", fmt::join(missing, ", ")),
          apply_again()};
}

CheckLines check_schemas(const Evidence& evidence) {
  if (!evidence.crds) return {line_for_error("schemas", evidence.crds.error())};
  CheckLines lines;
  for (const KindDeclaration& kind : served_kinds(evidence))
    for (const auto role : {core::ResourceRole::primitive, core::ResourceRole::claim})
      if (auto problem = problem_of_crd(evidence, kind, role)) lines.push_back(std::move(*problem));
  return ok_if_empty(lines, "schemas", "the CRDs have all fields that this kondctl knows");
}

CheckLines check_plugins(const Evidence& evidence) {
  PluginVersions versions{core::origins_of(evidence.kinds), /*crds=*/std::nullopt,
                          plugins_in(evidence, core::lock_name), plugins_in(evidence, core::jobs_lock_name),
                          plugins_in(evidence, core::pods_lock_name)};
  if (evidence.crds) versions.crds = core::origins_in(**evidence.crds);
  CheckLines lines;
  for (const auto& [problem, fix, is_local] : version_advice(versions))
    lines.push_back({"plugins", is_local ? CheckStatus::warning : CheckStatus::failed, problem, fix});
  for (const std::string& refused : evidence.refused_plugins)
    lines.push_back(
        {"plugins", CheckStatus::warning, "this kondctl has refused " + refused, "replace or remove that file"});
  if (!versions.in_operator) {
    lines.push_back({"plugins", CheckStatus::not_checked, "only a leading operator tells the versions of its plugins"});
  } else if (!evidence.crds) {
    lines.push_back({"plugins", CheckStatus::not_checked,
                     "the versions of the CRDs: " + line_for_error({}, evidence.crds.error()).message});
  }
  return ok_if_empty(lines, "plugins", "kondctl, the CRDs and the leaders have the same versions");
}

CheckLines check_roles(const Evidence& evidence) {
  const jobs::Installation installation = installation_in(evidence);
  CheckLines lines = check_each_plugin(evidence, "roles", "its rules in the ClusterRole",
                                       [&](const auto& kinds) { return installation.incomplete_roles(kinds); });
  for (const auto& [name, role] : evidence.roles) {
    if (role) continue;
    if (!is_not_found(role)) {
      lines.push_back(line_for_error("roles", role.error()));
      break;
    }
    // That role belongs to `konductor jobs`, which is optional.
    if (name != core::job_starters_role)
      lines.push_back({"roles", CheckStatus::warning, fmt::format("the ClusterRole {} does not exist", name),
                       "unless you use roles of your own, " + apply_again()});
  }
  return ok_if_empty(lines, "roles", "the ClusterRoles have the rules of each plugin");
}

CheckLines check_policies(const Evidence& evidence) {
  if (const auto error = error_of_admission(evidence)) return {line_for_error("policies", *error)};
  const jobs::Installation installation = installation_in(evidence);
  CheckLines lines = check_each_plugin(evidence, "policies", "the admission policy or binding", [&](const auto& kinds) {
    return installation.absent(core::plugin_policies(kinds));
  });
  auto absent = installation.absent(core::mandatory_guards());
  // `konductor jobs` and `konductor pods` each need an admission policy that has the name of their Lease.
  for (const char* name : {core::jobs_lock_name, core::pods_lock_name})
    if (is_in_use(evidence, name) && !installation.enforces(name)) absent.insert(name);
  if (!absent.empty())
    lines.push_back(downgrade_on_version_skew(
        evidence, /*kind=*/nullptr,
        {"policies", CheckStatus::failed,
         fmt::format("the cluster lacks the admission policy or binding {}", fmt::join(absent, ", ")),
         "apply the chart or the manifests again, as docs/install.md says"}));
  return ok_if_empty(lines, "policies", "the required admission policies and their bindings exist");
}

CheckLines check_guards(const Evidence& evidence) {
  if (const auto error = error_of_admission(evidence)) return {line_for_error("guards", *error)};
  const jobs::Installation installation = installation_in(evidence);
  const auto level = installation.guard_level();
  if (!level) return {{"guards", CheckStatus::off, "not installed, so a workload can change the claims of others"}};
  CheckLines lines = check_each_plugin(evidence, "guards", "the admission policy or binding", [&](const auto& kinds) {
    return installation.absent(core::plugin_guards(kinds, *level));
  });
  if (const auto absent = installation.absent(core::shared_guards(*level)); !absent.empty())
    lines.push_back({"guards", CheckStatus::warning, fmt::format("installed without {}", fmt::join(absent, ", ")),
                     apply_again(fmt::format("`konductor manifests --guards {} | kubectl apply --server-side -f -`",
                                             core::to_string(*level)))});
  return ok_if_empty(lines, "guards", fmt::format("installed; by default they {}", core::to_string(*level)));
}

}  // namespace konductor::kondctl
