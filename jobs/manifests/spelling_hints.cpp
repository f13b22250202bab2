#include "jobs/manifests/spelling_hints.hpp"

#include "core/manifests/admission.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>

namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr int max_hinted_items = 1000;  // `konductor jobs` refuses a longer list

/// Returns, for each kind of object, the paths of the metadata in its templates. "[]" stands for each element of a
/// list.
std::map<std::string, std::vector<std::string>> template_paths() {
  using Paths = std::vector<std::string>;
  const auto argo = [](const std::string& spec) {
    return Paths{spec + ".workflowMetadata", spec + ".podMetadata", spec + ".templates[].metadata"};
  };
  const auto tekton = [](const std::string& spec) {
    return Paths{spec + ".tasks[].taskSpec.metadata", spec + ".finally[].taskSpec.metadata"};
  };
  const auto spark = [](const std::string& spec) { return Paths{spec + ".driver", spec + ".executor"}; };
  const auto replicas = [](const std::string& specs, const char* first) {
    return Paths{specs + "." + first + ".template.metadata", specs + ".Worker.template.metadata"};
  };
  std::map<std::string, Paths> paths = {{"JobSet", Paths{"spec.replicatedJobs[].template.metadata",
                                                         "spec.replicatedJobs[].template.spec.template.metadata"}},
                                        {"Workflow", argo("spec")},
                                        {"WorkflowTemplate", argo("spec")},
                                        {"ClusterWorkflowTemplate", argo("spec")},
                                        {"CronWorkflow", argo("spec.workflowSpec")},
                                        {"Pipeline", tekton("spec")},
                                        {"PipelineRun", tekton("spec.pipelineSpec")},
                                        {"SparkApplication", spark("spec")},
                                        {"ScheduledSparkApplication", spark("spec.template")},
                                        {"PyTorchJob", replicas("spec.pytorchReplicaSpecs", "Master")},
                                        {"MPIJob", replicas("spec.mpiReplicaSpecs", "Launcher")},
                                        {"ScaledJob", Paths{"spec.jobTargetRef.template.metadata"}}};
  paths["CronWorkflow"].emplace_back("spec.workflowMetadata");
  paths["PipelineRun"].emplace_back("spec.taskRunSpecs[].metadata");
  return paths;
}

/// CEL: ": did you mean ...?" for the unknown key `k`. CEL has no `let`, so a list of one element binds the name `w`.
std::string spelling_advice(WaitsBy waits_by) {
  const std::string name = "(k.contains('/') ? k.split('/')[1] : 'NAME')";
  std::string suggestion;  // CEL: what to write for the known label `n`
  if (waits_by == WaitsBy::label)
    suggestion = fmt::format("'the label ' + n + ': ' + {}", name);
  else
    suggestion = fmt::format("'the scheduling gate ' + n.split('/')[1] + '.{}' + {}", prefix, name);
  // `w` is the last word of `k`. The first guess with a result wins: an annotation with that word, apart from
  // hyphens; a kind in front of our domain; any key with the same word, the same first three letters, or the same last
  // three.
  const std::vector<std::string> guesses = {
      "variables.noteKeys.filter(n, n.replace('-', '').endsWith('/' + w.replace('-', '').replace('_', '')))",
      fmt::format("variables.labelKeys.filter(n, n != '{}' && !k.startsWith('sync.') && n.contains('/' + "
                  "k.substring(0, 3))).map(n, {})",
                  wait_label, suggestion),
      "variables.inputKeys.filter(n, n.endsWith('/' + w))",
      "variables.inputKeys.filter(n, size(w) > 2 && n.contains('/' + w.substring(0, 3)))",
      "variables.inputKeys.filter(n, size(w) > 2 && n.endsWith(w.substring(size(w) - 3)))"};
  return fmt::format(
      "[k.find('[^/.]*$').lowerAscii()].map(w, ([dyn({})].filter(s, size(s) > 0)"
      ".map(s, ': did you mean ' + s.join(' or ') + '?') + ['.'])[0])[0]",
      fmt::join(guesses, "), dyn("));
}

void add_key_hint(WaitsBy waits_by, json& spec) {
  json& variables = spec["variables"];
  variables.push_back(core::named(
      "inputKeys",
      fmt::format("variables.labelKeys + variables.noteKeys + variables.onlyOnPods + ['{}']", pod_gate_label)));
  // A key is unknown if it resembles ours (is_like_ours), but is no key of users, of Konductor, or of a rule that
  // imposes a limit. In a domain other than konductor.io it must also end with the name of one of our keys. The CEL of
  // Kubernetes 1.31 cannot flatten a list, so unknownKeys joins the lists of all maps into a string, and splits that
  // again.
  const auto unknown = core::cel_filter(
      "m", "k",
      fmt::format("{} && !(k in variables.inputKeys) && !(k in variables.outputKeys) && !k.startsWith('{}') && "
                  "(k.matches('^([^/]*[.])?konductor[.]io(/|[^/]*$)') || k.matches('konduct|sync[.]conduct') && "
                  "'{}' + k.find('[^/]*$') in variables.inputKeys)",
                  is_like_ours, imposed_prefix, prefix));
  variables.push_back(core::named(
      "unknownKeys", core::cel_map("variables.maps", "m", unknown + ".join(' ')") + ".join(' ').findAll('[^ ]+')"));
  // The API server drops a message of more than 5 KiB. So this takes the first eight keys, and skips repeated ones.
  spec["validations"].push_back(hint(
      "size(variables.unknownKeys) == 0",
      fmt::format("[0, 1, 2, 3, 4, 5, 6, 7].filter(i, i < size({0}) && {0}.indexOf({0}[i]) == i).map(i, {0}[i])"
                  ".map(k, 'Konductor does not know the key ' + k + {1}).join(' ') + "
                  "' `kondctl explain {2}` lists all keys'",
                  "variables.unknownKeys", spelling_advice(waits_by), waits_by == WaitsBy::label ? "job" : "pod")));
}

/// `awaited` has the keys of the annotations that list objects to wait for. notTaken has the awaited items that should
/// be taken; an item with "=" or ":" says what it waits for, and so is no mistake. noPrimitives has the items to take
/// that name no kind.
void add_list_hints(const std::vector<std::string>& awaited, json& spec) {
  const auto items = [](const std::vector<std::string>& keys) {
    return cel_items(fmt::format("{}.map(k, {}.map(m, string(m[k])).join(',')).join(',')", core::cel_list(keys),
                                 core::cel_filter("variables.maps", "m", "k in m")));
  };
  spec["variables"].push_back(core::named(
      "notTaken", core::cel_filter(items(awaited), "i",
                                   "!i.matches('[=:]') && variables.takenKinds.exists(n, i.split('/')[0] in n)")));
  spec["variables"].push_back(core::named(
      "noPrimitives",
      core::cel_filter(items({for_annotation}), "i", "!variables.kindNames.exists(n, i.split('/')[0] in n)")));
  const std::string awaited_keys = fmt::to_string(fmt::join(awaited, " or "));
  spec["validations"].push_back(
      hint("size(variables.notTaken) == 0",
           "variables.notTaken[0] + " + core::cel_text(takes_nothing(/*item=*/"", awaited_keys))));
  spec["validations"].push_back(
      hint("size(variables.noPrimitives) == 0",
           fmt::format("variables.noPrimitives[0] + ' in {} names no installed kind of Konductor. To wait for another "
                       "object, move it to {}'",
                       for_annotation, awaited_keys)));
}

}  // namespace

std::string framework_metadata(const std::vector<std::string>& kinds) {
  std::string choice;
  for (const auto& [kind, paths] : template_paths()) {
    if (!std::ranges::contains(kinds, kind)) continue;
    std::vector<std::string> lists;
    lists.reserve(paths.size());
    for (const auto& path : paths) lists.push_back(cel_maps_at("dyn(object)", path));
    choice += fmt::format("object.kind == '{}' ? {} : ", kind, fmt::join(lists, " + "));
  }
  return fmt::format("([dyn(object).metadata] + ({}[]))", choice);
}

std::string native_metadata() {
  return fmt::format("{}.map(o, dyn(o.?metadata.orValue({{}})))", object_and_templates);
}

std::string cel_items(const std::string& list) {
  return fmt::format(
      "{0}.lowerAscii().replace('.v1.', '.').replace('.{1}', '/').findAll('[^,[:space:]]+', {2})"
      ".filter(i, i.matches('^[a-z][a-z0-9.-]*/'))",
      list, prefix, max_hinted_items);
}

std::string cel_closing_items(std::span<const core::KindDeclaration> kinds, const std::string& annotations) {
  std::vector<std::string> keys = {for_annotation};
  for (const auto& kind : kinds)
    if (!kind.for_job.word.empty()) keys.push_back(prefix + kind.for_job.word);
  const auto lists = fmt::format("{}.map(k, string({}[?k].orValue(''))).join(',')", core::cel_list(keys), annotations);
  // An item with a condition waits only until the primitive has been open once.
  return core::cel_filter(cel_items(lists), "i",
                          "!i.matches('[=:@{]') && variables.closingKinds.exists(n, i.split('/')[0] in n)");
}

json with_spelling_hints(std::span<const core::KindDeclaration> kinds, const std::string& metadata, WaitsBy waits_by,
                         json spec) {
  std::vector<std::string> maps;
  // labelsFrom is a map of labels in Argo's workflowMetadata.
  for (const char* field : {"labels", "annotations", "labelsFrom"})
    maps.push_back(core::cel_map("variables.metadata", "m", fmt::format("dyn(m.?{}.orValue(null))", field)));
  // A variable can use only the variables before it, so the policy's own variables follow the shared ones.
  json variables = json::array(
      {core::named("metadata", metadata),
       core::named("maps", core::cel_filter(fmt::format("({})", fmt::join(maps, " + ")), "m", "m != null"))});
  for (const json& own : spec["variables"]) variables.push_back(own);
  spec["variables"] = with_key_variables(kinds, variables);
  add_key_hint(waits_by, spec);
  std::vector<std::string> awaited;
  for (const auto& kind : kinds)
    if (!kind.for_job.word.empty()) awaited.push_back(prefix + kind.for_job.word);
  if (!awaited.empty()) add_list_hints(awaited, spec);
  return spec;
}

}  // namespace konductor::jobs
