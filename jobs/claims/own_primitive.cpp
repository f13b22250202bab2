#include "jobs/claims/own_primitive.hpp"

#include "core/decision/description.hpp"
#include "core/model/claim_list.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <fmt/format.h>
#include <map>

namespace konductor::jobs {
namespace {

// Velero restores no owner reference, and a restored workload has a new UID. So nothing would use or delete the copy.
constexpr const char* no_backup_label = "velero.io/exclude-from-backup";

nlohmann::json spec_with_items(const Requirement& requirement) {
  const auto& fields = requirement.kind->for_job;
  nlohmann::json spec;
  for (const auto& item : requirement.items) spec[fields.list_field].push_back({{fields.item_field, item}});
  return spec;
}

}  // namespace

std::string name_of_own_primitive(const Workload& workload) {
  constexpr std::size_t uid_length = 10;
  constexpr std::size_t max_stem_length = 63 - 1 - uid_length;
  std::string name = workload.name.name.substr(0, max_stem_length);
  std::ranges::replace(name, '.', '-');
  return name + "-" + workload.uid.substr(workload.uid.size() - std::min(workload.uid.size(), uid_length));
}

kube::Request write_own_primitive(const Workload& workload, const Requirement& requirement, kube::WallTime now) {
  using nlohmann::json;
  const auto& kind = *requirement.kind;
  const auto& type = *workload.type;
  json object;
  json& metadata = object["metadata"];
  json& spec = object["spec"];
  spec = spec_with_items(requirement);
  metadata["annotations"][prefix + kind.for_job.word] = requirement.items_text();
  metadata["labels"][no_backup_label] = "true";
  if (!kind.since_field.empty() && requirement.watched == nullptr)
    spec[kind.since_field] = kube::to_rfc3339(workload.scheduled);
  // A changed spec of the workload is a new run, and a new time in the since_field resets the primitive for that run.
  // One write sets both the time and the annotation, so that no replica mistakes the previous result for the new one.
  const std::int64_t recorded_changes = requirement.watched == nullptr ? 0 : requirement.watched->state.spec_changes;
  if (requirement.spec_changes != recorded_changes) {
    metadata["annotations"][spec_changes_annotation] = std::to_string(requirement.spec_changes);
    if (!kind.since_field.empty()) spec[kind.since_field] = kube::to_rfc3339_micro(now);
  }
  if (requirement.watched != nullptr) {
    metadata["resourceVersion"] = requirement.watched->resource_version;
    return kube::strict(
        kube::merge_patch(kind.primitive_resource(), {workload.name.ns, requirement.primitive}, object));
  }
  object["apiVersion"] = kind.group_version();
  object["kind"] = kind.names.kind;
  metadata["name"] = requirement.primitive;
  metadata["ownerReferences"][0] = {
      {"apiVersion", type.api_version()}, {"kind", type.kind}, {"name", workload.name.name}, {"uid", workload.uid}};
  spec[kind.for_job.job_field] = type.singular + "/" + workload.name.name;
  return kube::strict(kube::create(kind.primitive_resource(), workload.name.ns, object));
}

bool limits_work(const core::KindDeclaration& kind) {
  // A kind with `holders_report` records that work is done, so it makes sense to only wait for such a primitive.
  // An item of a kind that `closes` takes its grant in any list.
  return kind.mode == core::Mode::granted && !kind.holders_report && !kind.closes;
}

std::string takes_nothing(std::string_view item, std::string_view key) {
  return fmt::format(
      "{} in {} takes nothing, so it limits nothing. To take it, move it to {}. To only wait for it, add =NUMBER or "
      "=PHASE",
      item, key, for_annotation);
}

std::optional<std::string> find_nothing_taken_warning(const std::vector<Requirement>& requirements, Kinds kinds) {
  for (const Requirement& requirement : requirements) {
    for (const std::string& item : requirement.items) {
      // An item with "=" or ":" says what it waits for, so it is not taken for a mistake.
      if (item.find_first_of("=:") != std::string::npos) continue;
      const auto* kind = core::kind_named(kinds, kube::in_lower_case(item.substr(0, item.find('/'))));
      if (kind != nullptr && limits_work(*kind)) return takes_nothing(item, prefix + requirement.kind->for_job.word);
    }
  }
  return std::nullopt;
}

std::vector<std::string> workloads_awaited_by(const Requirement& requirement, const Workload& workload) {
  const auto& type = *workload.type;
  const std::string& ns = workload.name.ns;
  std::vector<std::string> names;
  for (auto& dependency : core::dependencies_in_spec(*requirement.kind, ns, spec_with_items(requirement).dump())) {
    const std::string type_name = kube::in_lower_case(dependency.type);
    const bool is_same_type = (type_name == type.singular || type_name == type.resource.plural) &&
                              (dependency.group.empty() || dependency.group == type.resource.group);
    if (is_same_type && dependency.ns == ns && !dependency.is_selection() && !dependency.needs_no_run)
      names.push_back(std::move(dependency.name));
  }
  return names;
}

std::vector<std::string> cycle_through(
    const std::string& name, const std::function<const std::vector<std::string>*(const std::string&)>& awaited_by) {
  std::map<std::string, std::string> reached_from;  // for each visited workload: the one that waits for it
  std::deque<std::string> queue = {name};
  for (; !queue.empty() && !reached_from.contains(name); queue.pop_front()) {
    const auto* awaited = awaited_by(queue.front());
    if (awaited == nullptr) continue;
    for (const auto& other : *awaited) {
      const bool is_new = reached_from.emplace(other, queue.front()).second;
      if (is_new) queue.push_back(other);
    }
  }
  if (!reached_from.contains(name)) return {};
  std::vector<std::string> cycle = {reached_from.at(name)};
  while (cycle.back() != name) cycle.push_back(reached_from.at(cycle.back()));
  std::ranges::reverse(cycle);
  return cycle;
}

}  // namespace konductor::jobs
