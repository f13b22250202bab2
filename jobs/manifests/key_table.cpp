#include "jobs/manifests/key_table.hpp"

#include "core/manifests/crd.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

using Form = KeyRow::Form;
using On = KeyRow::On;

KeyRow annotation_row(On on, std::string key, std::string value, std::string meaning) {
  return {Form::annotation, on, {std::move(key)}, std::move(value), std::move(meaning)};
}

KeyRow output_row(On on, std::string key, std::string meaning) {
  return {Form::output, on, {std::move(key)}, "", std::move(meaning)};
}

std::vector<KeyRow> rows_without_plugins() {
  const std::string lists = "The workload waits for the primitives and dependencies that its annotations list.";
  std::vector<KeyRow> rows = {
      {Form::label, On::job, {wait_label}, "\"true\"", lists},
      {Form::label,
       On::pod,
       {pod_gate_label},
       "KIND.NAME|wait",
       "If the optional admission policy is installed, it adds the scheduling gate that this label names. For example, "
       "KIND.NAME adds the gate KIND.sync.konductor.io/NAME."},
      {Form::scheduling_gate, On::pod, {wait_gate}, "", lists},
      annotation_row(On::both, for_annotation, "KIND/[NAMESPACE/]NAME[=NUMBER][,FIELD=VALUE], ...",
                     "Lists the primitives that the workload waits for and takes. The workload also needs a label or "
                     "scheduling gate of Konductor, such as `wait`."),
      annotation_row(On::both, priority_annotation, "NUMBER",
                     "Sets the workload's priority in the queue. A workload with a higher number is served first."),
      annotation_row(On::both, stop_annotation, "ANY",
                     "The workload stays out of the queue, and does not start, until you remove this annotation."),
      annotation_row(On::job, timeout_annotation, "DURATION",
                     "The Job fails if it has waited this long, counted from its creation or its last suspension. "
                     "With `0s`, the Job starts now or fails."),
      annotation_row(On::job, on_close_annotation, "stop",
                     "The running Job is suspended when a primitive that it names closes, and waits for the next "
                     "opening. Its `timeout` does not count the closed hours. Only for batch/v1 Jobs without Kueue."),
      annotation_row(On::job, pending_timeout_annotation, "DURATION|never",
                     "The Job fails if none of its containers has started this long after Konductor started the Job. "
                     "The value `never` turns off a default that the administrator has set."),
      annotation_row(On::job, on_failure_annotation, "Fail|Wait",
                     "Says whether the Job fails or keeps waiting when one of its dependencies fails. Default: Fail if "
                     "the Job lists its dependencies in an annotation such as `after`, otherwise Wait."),
      annotation_row(On::job, on_replace_annotation, "Finish|Cancel",
                     "Says whether the running Job may finish or is cancelled when newer work with the same key "
                     "replaces it. Default: Finish."),
      annotation_row(On::job, replacement_annotation, "TerminatingOrFailed",
                     "Keeps Kubernetes' default `podReplacementPolicy`, so the replacement of an evicted Pod can start "
                     "while that Pod still terminates. Without this annotation, Konductor sets the policy to Failed."),
      annotation_row(On::pod, until_annotation, "Ready",
                     "Konductor releases everything that the Pod holds as soon as the Pod is ready."),
      annotation_row(On::pod, ready_timeout_annotation, "DURATION",
                     "If a Pod with `until` is not ready this long after Konductor removed its scheduling gates, "
                     "Konductor releases what the Pod holds anyway."),
      output_row(On::both, waiting_annotation, "Says why the Job or Pod is waiting."),
      output_row(
          On::both, token_annotation,
          "Konductor writes the fencing tokens of the grants into this annotation of each Pod. The tokens are "
          "separated by commas, and ordered by kind and name. The Job's tokens come before the Pod's own tokens."),
      output_row(
          On::job, suspends_jobs_annotation,
          "This annotation is on a CronJob, and shows that an admission policy suspends the CronJob's new Jobs."),
      output_row(On::pod, std::string(imposed_prefix) + "RULE",
                 "A rule that imposes a limit gives the Pod a scheduling gate and an annotation with this name. The "
                 "annotation lists what the rule imposes."),
      output_row(On::pod, malformed_label_gate,
                 "The Pod gets this scheduling gate if the value of its label `pod-gate` is malformed."),
      output_row(On::pod, opened_annotation, "Records when Konductor removed its scheduling gates from the Pod.")};
  for (const char* key : output_annotations)
    if (std::ranges::none_of(rows, [key](const KeyRow& row) { return row.keys.front() == key; }))
      rows.push_back(output_row(On::both, key, "Konductor stores internal state here. Do not change it."));
  return rows;
}

std::string syntax_of(const core::FieldDeclaration& field) {
  if (field.type == core::ValueType::integer) return "NUMBER";
  if (field.type == core::ValueType::duration) return "DURATION";
  if (field.choices.empty()) return "STRING";
  return choices_text(field, "|");
}

void add_field_rows(const core::KindDeclaration& kind, On on, std::vector<KeyRow>& rows) {
  for (const SettableField& field : settable_fields(kind)) {
    const std::string& name = field.name;
    const std::string value = syntax_of(*field.declared);
    const nlohmann::json crd = core::claim_crd(kind);
    const std::string path = fmt::format("schema.openAPIV3Schema.properties.spec.properties.{}.description", name);
    // The sentences after the first are rules for claims, which differ from those for annotations.
    std::string about = kube::text_at(crd["spec"]["versions"][0], path);
    if (const auto end = about.find(". "); end != std::string::npos) about.resize(end + 1);
    if (about.empty()) about = fmt::format("spec.{} of the claim.", name);
    about = fmt::format("{}: {}", kind.names.kind, about);
    if (field.is_required) about += " Required.";
    if (field.for_all) {
      rows.push_back(annotation_row(on, *field.for_all, value, about));
      about = fmt::format(
          "Overrides the annotation `{}` for only the kind in this annotation's name. An empty value means that this "
          "kind gets no value.",
          name);
    }
    rows.push_back(annotation_row(on, field.for_kind, value, about));
  }
}

std::vector<KeyRow> rows_of_kind(const core::KindDeclaration& kind) {
  const On on = kind.holders_report ? On::job : On::both;
  const std::string& name = kind.names.kind;
  const std::string meaning = "The workload waits for the primitive NAME, and takes what that primitive grants.";
  std::vector<KeyRow> rows;
  for (const auto& label : label_names_of(kind)) {
    rows.push_back({Form::label, On::job, {prefix + label}, "NAME", meaning});
    if (on == On::both) rows.push_back({Form::scheduling_gate, On::pod, {label + "." + prefix + "NAME"}, "", meaning});
  }
  if (!kind.for_job.word.empty())
    rows.push_back(
        annotation_row(on, prefix + kind.for_job.word, "TYPE/NAME, ...",
                       fmt::format("Lists objects that the workload waits for without taking anything from them, such "
                                   "as job/load. For the syntax, run `kondctl explain {}.spec.{}.{}`.",
                                   kind.display_name(), kind.for_job.list_field, kind.for_job.item_field)));
  if (!kind.units_field.empty()) {
    const std::string key = prefix + kind.units_field;
    rows.push_back(annotation_row(on, key, "NUMBER",
                                  fmt::format("{}: the number of units that the workload takes (default: 1).", name)));
    rows.push_back(
        annotation_row(On::job, key, one_for_each_pod,
                       "The Job takes one unit for each Pod that it runs at once, which is `parallelism`, but at most "
                       "`completions`. You cannot raise that number of Pods while the Job runs."));
  }
  if (!kind.wait.round_field.empty())
    rows.push_back(annotation_row(on, prefix + kind.wait.round_field, "NUMBER",
                                  fmt::format("{}: the number of the round in which the workload takes part.", name)));
  add_field_rows(kind, on, rows);
  if (!kind.given_word.empty())
    rows.push_back(
        output_row(on, prefix + kind.given_word,
                   fmt::format("Konductor writes what the {} has granted into this annotation of each Pod.", name)));
  return rows;
}

/// Adds a row that has one key. Merges it into an earlier row that differs only in its keys, or only in its meaning.
void merge_row(KeyRow row, std::vector<KeyRow>& table) {
  const auto alike = std::ranges::find_if(table, [&row](const KeyRow& other) {
    return other.form == row.form && other.on == row.on && other.value == row.value &&
           (other.meaning == row.meaning || other.keys == row.keys);
  });
  if (alike == table.end())
    table.push_back(std::move(row));
  else if (alike->meaning != row.meaning)
    alike->meaning += " " + row.meaning;
  else if (!std::ranges::contains(alike->keys, row.keys.front()))
    alike->keys.push_back(row.keys.front());
}

}  // namespace

std::vector<KeyRow> key_table(std::span<const core::KindDeclaration> kinds) {
  std::vector<KeyRow> table;
  for (const auto& kind : core::sorted_by_name(kinds))
    for (auto& row : rows_of_kind(kind)) merge_row(std::move(row), table);
  for (auto& row : rows_without_plugins()) merge_row(std::move(row), table);
  return table;
}

}  // namespace konductor::jobs
