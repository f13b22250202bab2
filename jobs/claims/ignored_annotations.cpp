#include "jobs/claims/ignored_annotations.hpp"

#include "jobs/claims/claim_fields.hpp"
#include "jobs/workloads/pod.hpp"

#include <algorithm>
#include <set>

// ignored_annotations() first collects the "candidates", which are the keys that have no effect unless a requirement
// reads them. It then removes the keys that the workload's requirements do read.
namespace konductor::jobs {
namespace {

std::vector<std::string> annotations_for(const core::KindDeclaration& kind) {
  std::vector<std::string> keys;
  for (const auto& field : settable_fields(kind)) {
    if (field.for_all) keys.push_back(*field.for_all);
    keys.push_back(field.for_kind);
  }
  if (!kind.units_field.empty()) keys.push_back(prefix + kind.units_field);
  if (!kind.wait.round_field.empty()) keys.push_back(prefix + kind.wait.round_field);
  return keys;
}

/// Returns whether the annotation has a meaning on a Pod, whatever the Pod requires.
bool is_for_any_pod(const std::string& key, Kinds kinds) {
  if (key == until_annotation || key == ready_timeout_annotation || key == opened_annotation) return true;
  if (is_reserved_key(key))
    return key != replacement_annotation && key != on_replace_annotation && key != pending_timeout_annotation;
  return std::ranges::any_of(
      kinds, [&key](const auto& kind) { return key == prefix + kind.for_job.word || key == prefix + kind.given_word; });
}

/// The parser of Pods keeps only Konductor's annotations, so the annotations of other programs are no candidates.
std::set<std::string> candidates_on_pod(const Workload& pod, Kinds kinds) {
  std::set<std::string> keys;
  for (const auto& [key, value] : pod.annotations)
    if (!is_for_any_pod(key, kinds)) keys.insert(key);
  return keys;
}

std::set<std::string> candidates_on_workload(const Workload& workload, Kinds kinds) {
  std::set<std::string> keys;
  // A key such as "KIND.sync.konductor.io/NAME" works only as a scheduling gate of a Pod.
  for (const StringMap* texts : {&workload.labels, &workload.annotations})
    for (const auto& [key, value] : *texts)
      if (!key.starts_with(prefix) && parse_gate_name(key)) keys.insert(key);
  for (const char* key : {until_annotation, ready_timeout_annotation})
    if (workload.has_annotation(key)) keys.insert(key);
  for (const auto& kind : kinds)
    for (auto& key : annotations_for(kind))
      if (workload.has_annotation(key)) keys.insert(std::move(key));
  return keys;
}

}  // namespace

std::vector<std::string> ignored_annotations(const Workload& workload, Kinds kinds,
                                             const std::vector<Requirement>& requirements) {
  if (requirements.empty()) return {};
  auto ignored = workload.type->is_pod() ? candidates_on_pod(workload, kinds) : candidates_on_workload(workload, kinds);
  for (const auto& requirement : requirements)
    for (const auto& key : annotations_for(*requirement.kind)) ignored.erase(key);
  return {ignored.begin(), ignored.end()};
}

}  // namespace konductor::jobs
