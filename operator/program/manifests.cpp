#include "operator/program/manifests.hpp"

#include "core/manifests/crd.hpp"
#include "core/manifests/deletion_hints.hpp"
#include "core/manifests/history_crd.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/manifests/portable_enums.hpp"
#include "core/manifests/rbac.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/job_checks.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/job_hints.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/pod_hints.hpp"
#include "jobs/manifests/pod_manifests.hpp"
#include "jobs/manifests/template_hints.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <vector>

namespace konductor::engine {
namespace {

/// Returns what these kinds need in every installation.
std::vector<nlohmann::json> objects_of_kinds(std::span<const core::KindDeclaration> kinds) {
  std::vector<nlohmann::json> objects;
  for (const auto& kind : core::sorted_by_name(kinds)) {
    objects.push_back(core::with_portable_enums(core::primitive_crd(kind)));
    if (kind.mode != core::Mode::observed) objects.push_back(core::with_portable_enums(core::claim_crd(kind)));
  }
  for (const auto& own : core::by_plugin(kinds)) {
    core::append_objects(objects, core::plugin_roles(own));
    core::append_objects(objects, core::plugin_policies(own));
    // The operator's InstallationCheck does not require the deletion hints, so a plugin with the manifests of an
    // earlier release works too.
    core::append_objects(objects, core::of_plugin(own.front(), core::deletion_hints(own)));
  }
  return objects;
}

}  // namespace

std::string manifests(std::span<const core::KindDeclaration> kinds) {
  if (kinds.empty()) return {};
  std::vector<nlohmann::json> objects;
  objects.push_back(core::history_crd());
  core::append_objects(objects, objects_of_kinds(kinds));
  core::append_objects(objects, core::shared_roles());
  objects.push_back(jobs::jobs_installed_role());
  core::append_objects(objects, core::mandatory_guards());
  core::append_objects(objects, jobs::job_checks(kinds));
  core::append_objects(objects, jobs::job_hints(kinds));
  core::append_objects(objects, jobs::pod_hints(kinds));
  core::append_objects(objects, jobs::template_hints(kinds));
  return core::to_yaml_documents(objects);
}

std::string guard_manifests(std::span<const core::KindDeclaration> kinds, core::GuardLevel level) {
  if (kinds.empty()) return {};
  // The shared guards of release 0.3.0 also protect the kinds of other API groups. So the shared guards come last: an
  // upgrade then replaces them only after it has created the guards of each plugin.
  std::vector<nlohmann::json> objects;
  for (const auto& own : core::by_plugin(kinds)) core::append_objects(objects, core::plugin_guards(own, level));
  core::append_objects(objects, core::shared_guards(level));
  return core::to_yaml_documents(objects);
}

Result<std::string> plugin_manifests(const std::string& name, std::span<const core::KindDeclaration> loaded,
                                     std::optional<core::GuardLevel> level, std::span<const jobs::WorkloadType> types) {
  std::vector<core::KindDeclaration> kinds;
  std::set<std::string> names;
  for (const auto& kind : loaded) {
    names.insert(kind.plugin_name);
    if (name == kind.plugin_name || name == kind.plugin_name + "." + kind.group) kinds.push_back(kind);
  }
  if (kinds.empty()) {
    return std::unexpected(Error{
        Errc::bad_config,
        fmt::format("--plugin: no plugin \"{}\" is loaded. The plugins are: {}. Give its directory with --plugin-dir",
                    name, fmt::join(names, ", "))});
  }
  auto objects = objects_of_kinds(kinds);
  for (const auto& own : core::by_plugin(kinds)) {
    if (level) core::append_objects(objects, core::plugin_guards(own, *level));
    core::append_objects(objects, jobs::plugin_job_checks(own));
    // `konductor jobs` and `konductor pods` also need roles and guards for the plugin's kinds.
    core::append_objects(
        objects, core::of_plugin(own.front(), {jobs::jobs_role(own), jobs::pods_role(own), jobs::job_keys_role(own)}));
    for (const auto& type : types) core::append_objects(objects, jobs::plugin_job_guards(own, type));
  }
  return core::to_yaml_documents(objects);
}

}  // namespace konductor::engine
