#include "jobs/manifests/template_hints.hpp"

#include "core/manifests/admission.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/job_suspension.hpp"
#include "jobs/manifests/spelling_hints.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/keys.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <string>
#include <utility>

// Three functions list the known mistakes, and template_hints() turns each mistake into one validation. A workload can
// wait only if it has a label of Konductor from its creation, and is created suspended.
namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr const char* templates_policy = "konductor-template-hints";

struct Mistake {  // a way to write an object so that its work does not wait as its author intends
  std::vector<kube::Resource> types;
  std::string is_made;  // CEL: the object has this mistake
  std::string warning;
  bool only_on_create = false;  // skip updates: a controller changes the object all the time
};

/// CEL: one of these maps has a label that makes a Job wait.
std::string label_in(const std::vector<std::string>& paths) {
  std::vector<std::string> tests;
  tests.reserve(paths.size());
  for (const auto& path : paths) tests.push_back(cel_asks_at("dyn(object)", path));
  return fmt::format("({})", fmt::join(tests, " || "));
}

std::string field_is(const char* path, const FieldValue& value) {
  return "(" + cel_has_value("dyn(object)", path, value) + ")";
}

/// Tekton copies the labels of a Pipeline or Task to a run only after the start of that run.
std::vector<Mistake> tekton_mistakes() {
  const auto type = [](const char* plural) { return kube::Resource{"tekton.dev", "v1", plural}; };
  const std::string task_warning =
      "a single task cannot wait by a label of Konductor, and runs without that limit. Put the label on the "
      "PipelineRun, or use kondctl in the task's step: see docs/frameworks/tekton.md";
  return {{{type("pipelines")},
           label_in({"metadata.labels"}),
           "a label of Konductor on a Pipeline does not limit its runs. Put the label and spec.status: "
           "PipelineRunPending on each PipelineRun, or into the TriggerTemplate"},
          {{type("tasks")},
           label_in({"metadata.labels"}),
           "a label of Konductor on a Task does not limit its runs. Put the label and spec.status: TaskRunPending on "
           "each TaskRun. For a task of a Pipeline, use kondctl in its step: see docs/frameworks/tekton.md"},
          {{type("pipelines")},
           label_in({"spec.tasks[].taskSpec.metadata.labels", "spec.finally[].taskSpec.metadata.labels"}),
           task_warning},
          {{type("pipelineruns")},
           label_in({"spec.pipelineSpec.tasks[].taskSpec.metadata.labels",
                     "spec.pipelineSpec.finally[].taskSpec.metadata.labels", "spec.taskRunSpecs[].metadata.labels"}),
           task_warning,
           /*only_on_create=*/true}};
}

/// Argo ignores `suspend` of a template. It applies `workflowMetadata` together with the first Pods of a Workflow.
std::vector<Mistake> argo_mistakes() {
  const auto type = [](const char* plural) { return kube::Resource{"argoproj.io", "v1alpha1", plural}; };
  const std::vector templates = {type("workflowtemplates"), type("clusterworkflowtemplates")};
  // CEL: this spec puts a label of Konductor on its Workflows (for_runs), or on their Pods (for_pods).
  const auto for_runs = [](const std::string& spec) {
    return label_in({spec + ".workflowMetadata.labels", spec + ".workflowMetadata.labelsFrom"});
  };
  const auto for_pods = [](const std::string& spec) {
    return label_in({spec + ".podMetadata.labels", spec + ".templates[].metadata.labels"});
  };
  const std::string step_warning =
      "a label of Konductor on the Pods of a Workflow limits nothing. Put the label on the Workflow, or give the step "
      "the scheduling gate KIND.sync.konductor.io/NAME in its podSpecPatch: see docs/frameworks/argo.md";
  // CEL: a CronWorkflow puts the label on its Workflows, in either of the two places for that.
  const std::string scheduled = "(" + for_runs("spec") + " || " + for_runs("spec.workflowSpec") + ")";
  return {{templates, label_in({"metadata.labels"}) + " || " + for_runs("spec"),
           "`argo submit --from` and the UI run this template without Konductor's limit. Each Workflow needs the label "
           "from its creation, and spec.suspend: true or a policy that sets it: see docs/frameworks/argo.md"},
          {templates, for_pods("spec"), step_warning},
          {{type("workflows")}, for_pods("spec"), step_warning, /*only_on_create=*/true},
          {{type("cronworkflows")}, for_pods("spec.workflowSpec"), step_warning},
          {{type("workflows")},
           for_runs("spec") + " && !" + field_is("spec.suspend", /*value=*/true),
           "this Workflow gets its label of Konductor after its start, and runs without the limit. Move the label to "
           "metadata.labels, and set spec.suspend: true",
           /*only_on_create=*/true},
          {{type("cronworkflows")},
           label_in({"metadata.labels"}) + " && !" + scheduled,
           "a label of Konductor on a CronWorkflow does not limit its Workflows. Move it to "
           "spec.workflowMetadata.labels, and set spec.workflowSpec.suspend: true"},
          {{type("cronworkflows")},
           // The policy that suspends new Workflows does not see the labels that Argo adds later.
           fmt::format("({} || {} && !{}) && !{}", for_runs("spec.workflowSpec"), for_runs("spec"),
                       is_announced(suspend_policy), field_is("spec.workflowSpec.suspend", /*value=*/true)),
           "the Workflows of this CronWorkflow cannot wait for their turn: set spec.workflowSpec.suspend: true"},
          {{type("cronworkflows")},
           scheduled + " && " + field_is("spec.concurrencyPolicy", std::string("Replace")),
           "concurrencyPolicy: Replace ends a Workflow that still waits for its turn, and the next one waits at the "
           "end of the line. So none may ever run. Write Forbid"}};
}

std::vector<Mistake> other_mistakes() {
  const kube::Resource spark{"sparkoperator.k8s.io", "v1beta2", "scheduledsparkapplications"};
  const std::string own_label = label_in({"metadata.labels"});
  return {
      {{spark},
       own_label + " && !" + field_is("spec.template.suspend", /*value=*/true) + " && !" + is_announced(suspend_policy),
       "the applications of this schedule cannot wait for their turn: set spec.template.suspend: true"},
      {{spark},
       fmt::format("!{} && {}", own_label, label_in({"spec.template.driver.labels", "spec.template.executor.labels"})),
       "a label of Konductor on the driver or the executors limits nothing. Move it to metadata.labels, and set "
       "spec.template.suspend: true"},
      {{spark},
       any_key("dyn(object).metadata.?annotations", fmt::format("k.startsWith('{}')", prefix)),
       "the Spark Operator copies no annotations to the applications of a schedule, so those of Konductor have no "
       "effect. Remove them, or create the applications with a CronJob"},
      {{{"keda.sh", "v1alpha1", "scaledjobs"}},
       fmt::format("!{} && {}", own_label, label_in({"spec.jobTargetRef.template.metadata.labels"})),
       "a label of Konductor in the Pod template limits nothing. Move it to metadata.labels of the ScaledJob"}};
}

}  // namespace

std::vector<json> template_hints(std::span<const core::KindDeclaration> kinds) {
  json rules = json::array();
  json checks = json::array();
  std::set<std::string> matched;
  for (const auto& mistakes : {tekton_mistakes(), argo_mistakes(), other_mistakes()}) {
    for (const auto& mistake : mistakes) {
      std::vector<std::string> plurals;
      for (const auto& type : mistake.types) {
        plurals.push_back(type.plural);
        // Each type gets one resource rule, so the first mistake of a type decides whether updates are checked.
        const bool is_first_of_type = matched.insert(type.plural).second;
        if (!is_first_of_type) continue;
        rules.push_back(
            core::resource_rule(type, mistake.only_on_create ? json::array({"CREATE"}) : json{"CREATE", "UPDATE"}));
      }
      const auto all_is_well =
          fmt::format("!(request.resource.resource in {}) || !({})", core::cel_list(plurals), mistake.is_made);
      checks.push_back({{"expression", all_is_well}, {"message", mistake.warning}});
    }
  }
  // The spelling is checked only on templates and schedules. The match condition covers the runs too, because some
  // mistakes above concern them.
  std::vector<std::string> templates = {"Pipeline",     "WorkflowTemplate",          "ClusterWorkflowTemplate",
                                        "CronWorkflow", "ScheduledSparkApplication", "ScaledJob"};
  const std::vector<std::string> runs = {"PipelineRun", "Workflow"};  // job_hints() checks the spelling on these
  const auto metadata = fmt::format("object.kind in {} ? [] : {}", core::cel_list(runs), framework_metadata(templates));
  templates.append_range(runs);
  const json may_be_wrong =
      core::named("names-konductor", is_small_and(framework_metadata(templates), has_key_like_ours()));
  const json spec = {{"matchConstraints", {{"resourceRules", std::move(rules)}}},
                     {"matchConditions", json::array({may_be_wrong})},
                     {"validations", std::move(checks)}};
  return hint_policy(templates_policy, with_spelling_hints(kinds, metadata, WaitsBy::label, spec));
}

}  // namespace konductor::jobs
