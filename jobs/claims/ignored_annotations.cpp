#include "jobs/claims/ignored_annotations.hpp"

#include "jobs/claims/claim_fields.hpp"
#include "jobs/workloads/pod.hpp"

#include <algorithm>
#include <set>

namespace konductor::jobs {
namespace {

/// Returns the keys of the annotations that a need of this kind reads.
std::vector<std::string> annotations_for(const core::KindDeclaration& kind) {
  auto keys = field_annotations(kind);
  if (!kind.units_field.empty()) keys.push_back(prefix + kind.units_field);
  if (!kind.wait.round_field.empty()) keys.push_back(prefix + kind.wait.round_field);
  return keys;
}

bool is_for_any_pod(const std::string& key, std::span<const core::KindDeclaration> kinds) {
  if (key == until_annotation || key == ready_timeout_annotation || key == opened_annotation) return true;
  if (is_reserved_key(key)) return key != replacement_annotation && key != on_replace_annotation;
  return std::ranges::any_of(
      kinds, [&key](const auto& kind) { return key == prefix + kind.for_job.word || key == prefix + kind.given_word; });
}

std::set<std::string> doubtful_on_pod(const Workload& pod, std::span<const core::KindDeclaration> kinds) {
  std::set<std::string> keys;
  for (const auto& [key, value] : pod.annotations)
    if (!is_for_any_pod(key, kinds)) keys.insert(key);
  return keys;
}

std::set<std::string> doubtful_on_workload(const Workload& job, std::span<const core::KindDeclaration> kinds) {
  std::set<std::string> keys;
  for (const StringMap* texts : {&job.labels, &job.annotations})
    for (const auto& [key, value] : *texts)
      if (!key.starts_with(prefix) && parse_gate_name(key)) keys.insert(key);
  for (const char* key : {until_annotation, ready_timeout_annotation})
    if (job.has_annotation(key)) keys.insert(key);
  for (const auto& kind : kinds)
    for (auto& key : annotations_for(kind))
      if (job.has_annotation(key)) keys.insert(std::move(key));
  return keys;
}

}  // namespace

std::vector<std::string> idle_annotations(const Workload& job, std::span<const core::KindDeclaration> kinds,
                                          const std::vector<Requirement>& needs) {
  if (needs.empty()) return {};
  auto idle = job.type->is_pod() ? doubtful_on_pod(job, kinds) : doubtful_on_workload(job, kinds);
  for (const auto& need : needs)
    for (const auto& key : annotations_for(*need.kind)) idle.erase(key);
  return {idle.begin(), idle.end()};
}

}  // namespace konductor::jobs
