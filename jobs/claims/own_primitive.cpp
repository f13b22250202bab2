#include "jobs/claims/own_primitive.hpp"

#include "core/decision/description.hpp"
#include "core/model/claim_list.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <fmt/format.h>
#include <map>

namespace konductor::jobs {
namespace {

nlohmann::json spec_with_items(const Requirement& need) {
  const auto& fields = need.kind->for_job;
  nlohmann::json spec;
  for (const auto& item : need.items) spec[fields.list_field].push_back({{fields.item_field, item}});
  return spec;
}

}  // namespace

std::string name_of_own_primitive(const Workload& job) {
  constexpr std::size_t of_uid = 10;
  std::string name = job.name.name.substr(0, 62 - of_uid);
  std::ranges::replace(name, '.', '-');
  return name + "-" + job.uid.substr(job.uid.size() - std::min(job.uid.size(), of_uid));
}

kube::Request write_own_primitive(const Workload& job, const Requirement& need) {
  using nlohmann::json;
  const auto& kind = *need.kind;
  json object;
  json& metadata = object["metadata"];
  json& spec = object["spec"] = spec_with_items(need);
  metadata["annotations"][prefix + kind.for_job.word] = joined(need.items);
  if (need.watched != nullptr) {
    metadata["resourceVersion"] = need.watched->resource_version;
    return kube::strict(kube::merge_patch(kind.primitive_resource(), {job.name.ns, need.primitive}, object));
  }
  object["apiVersion"] = kind.group_version();
  object["kind"] = kind.names.kind;
  metadata["name"] = need.primitive;
  metadata["ownerReferences"] = json::array(
      {{{"apiVersion", job.type->api_version()}, {"kind", job.type->kind}, {"name", job.name.name}, {"uid", job.uid}}});
  spec[kind.for_job.job_field] = job.type->singular + "/" + job.name.name;
  if (!kind.since_field.empty()) spec[kind.since_field] = kube::to_rfc3339(job.scheduled);
  return kube::strict(kube::create(kind.primitive_resource(), job.name.ns, object));
}

bool limits_work(const core::KindDeclaration& kind) {
  return kind.mode == core::Mode::granted && !kind.holders_report;
}

std::string takes_nothing(std::string_view item, std::string_view key) {
  return fmt::format(
      "{} in {} takes nothing, so it limits nothing. To take it, move it to {}. To only wait for it, add =NUMBER or "
      "=PHASE",
      item, key, for_annotation);
}

std::string why_nothing_is_taken(const std::vector<Requirement>& needs, std::span<const core::KindDeclaration> kinds) {
  for (const Requirement& need : needs) {
    for (const std::string& item : need.items) {
      if (item.find_first_of("=:") != std::string::npos) continue;
      const auto* kind = core::kind_named(kinds, kube::in_lower_case(item.substr(0, item.find('/'))));
      if (kind != nullptr && limits_work(*kind)) return takes_nothing(item, prefix + need.kind->for_job.word);
    }
  }
  return {};
}

std::vector<std::string> jobs_awaited_by(const Requirement& need, const Workload& job) {
  const auto& type = *job.type;
  const std::string& ns = job.name.ns;
  std::vector<std::string> names;
  for (auto& one : core::dependencies_in_spec(*need.kind, ns, spec_with_items(need).dump())) {
    const std::string word = kube::in_lower_case(one.type);
    const bool is_job = (word == type.singular || word == type.resource.plural) &&
                        (one.group.empty() || one.group == type.resource.group);
    if (is_job && one.ns == ns && !one.is_selection() && !one.needs_no_run) names.push_back(std::move(one.name));
  }
  return names;
}

std::vector<std::string> cycle_through(
    const std::string& name, const std::function<const std::vector<std::string>*(const std::string&)>& awaited_by) {
  std::map<std::string, std::string> reached_from;
  for (std::deque<std::string> next = {name}; !next.empty() && !reached_from.contains(name); next.pop_front()) {
    const auto* awaited = awaited_by(next.front());
    if (awaited == nullptr) continue;
    for (const auto& other : *awaited)
      if (reached_from.emplace(other, next.front()).second) next.push_back(other);
  }
  if (!reached_from.contains(name)) return {};
  std::vector<std::string> cycle = {reached_from.at(name)};
  while (cycle.back() != name) cycle.push_back(reached_from.at(cycle.back()));
  std::ranges::reverse(cycle);
  return cycle;
}

}  // namespace konductor::jobs
