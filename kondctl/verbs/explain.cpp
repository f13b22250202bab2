// `kondctl explain`: describes a kind or a field, or the labels and annotations that make a Job or a Pod wait. A *key*
// is the name of such a label, annotation or scheduling gate, and a KeyRow describes the keys that have the same
// meaning.
#include "core/model/claim_list.hpp"
#include "jobs/manifests/key_table.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/commands/explanation.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>
#include <utility>
#include <vector>

namespace konductor::kondctl {
namespace {

using jobs::KeyRow;

constexpr const char* how_jobs_wait =
    "Create the Job with spec.suspend: true and one of these labels. `konductor jobs` starts it when its turn has "
    "come. For a CronJob write all of this in spec.jobTemplate. Other batch workloads have the same keys. Put numbers "
    "in quotes. See also `kondctl explain pod`.";
constexpr const char* how_pods_wait =
    "Create the Pod with one of these names in spec.schedulingGates. `konductor pods` removes it when the Pod's turn "
    "has come. For a Deployment or another workload write all of this in its Pod template. Put numbers in quotes. See "
    "also `kondctl explain job`.";

/// Returns whether the keys for Pods or the keys for Jobs apply to this type of workload, or nothing for another word.
std::optional<KeyRow::On> workload_named(const std::string& word) {
  const auto matches = [&word](const std::string& singular) { return word == singular || word == singular + "s"; };
  for (const char* name : {"pod", "po", "deployment", "deploy", "statefulset", "sts", "daemonset", "ds"})
    if (matches(name)) return KeyRow::On::pod;
  if (matches("cronjob") || matches("cj") ||
      std::ranges::any_of(jobs::built_in_types(), matches, &jobs::WorkloadType::singular))
    return KeyRow::On::job;
  return std::nullopt;
}

/// Lists the keys for Jobs or for Pods, in sections. The scripts in packaging/docs/reference parse this layout.
std::string key_sections(std::vector<KeyRow> table, KeyRow::On on) {
  std::erase_if(table, [on](const KeyRow& row) { return row.on != on && row.on != KeyRow::On::both; });
  std::ranges::stable_sort(table, {}, &KeyRow::keys);
  std::string text;
  for (const auto& [form, heading] :
       {std::pair(KeyRow::Form::label, "LABELS"), std::pair(KeyRow::Form::scheduling_gate, "SCHEDULING GATES"),
        std::pair(KeyRow::Form::annotation, "ANNOTATIONS"), std::pair(KeyRow::Form::output, "WRITTEN BY KONDUCTOR")}) {
    std::string rows;
    for (const KeyRow& row : table) {
      if (row.form != form) continue;
      const std::string value_suffix = row.value.empty() ? "" : ": " + kube::visible(row.value);
      for (const std::string& key : row.keys) rows += fmt::format("\n  {}{}", kube::visible(key), value_suffix);
      rows += "\n" + wrapped_description(row.meaning);
    }
    if (!rows.empty()) text += fmt::format("\n{}:{}", heading, rows);
  }
  return text;
}

}  // namespace

Result<std::string> explain_topic(std::span<const core::KindDeclaration> kinds, const std::string& topic) {
  auto kind_text = explain(kinds, topic);
  const std::string word = kube::in_lower_case(kube::trimmed(topic.substr(0, topic.find('.'))));
  const auto workload = workload_named(word);
  if (kind_text || !workload) return kind_text;
  // The error of explain() stays if no plugin is loaded, or if a plugin's kind has the workload's name.
  if (kinds.empty() || core::kind_named(kinds, word) != nullptr) return kind_text;
  const char* const description = *workload == KeyRow::On::job ? how_jobs_wait : how_pods_wait;
  return "DESCRIPTION:\n" + wrapped_description(description) + key_sections(jobs::key_table(kinds), *workload);
}

}  // namespace konductor::kondctl
