#include "kondctl/why/graph/facts.hpp"

#include "core/decision/description.hpp"
#include "jobs/claims/imposed_limits.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/pending_holder.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/workload_rows.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

using kube::text_at;
using nlohmann::json;

/// Returns the workload for which `konductor jobs` has created the claim.
std::optional<Incarnation> workload_of(const json& claim, const Catalogue& catalogue) {
  const std::string& name = kube::entry_at(claim, "metadata.annotations", jobs::job_name_annotation);
  const std::string& uid = kube::label_at(claim, jobs::job_uid_label);
  if (name.empty() || uid.empty()) return std::nullopt;
  const std::string& kind_group = kube::entry_at(claim, "metadata.annotations", jobs::job_kind_annotation);
  const std::size_t dot = kind_group.find('.');  // "KIND.GROUP"; absent for a batch/v1 Job
  const std::string group = dot == std::string::npos ? "" : kind_group.substr(dot + 1);
  const std::string type = kind_group.empty() ? jobs::default_types().front().singular
                                              : type_name_of(kind_group.substr(0, dot), group, catalogue);
  return Incarnation{{type, text_at(claim, "metadata.namespace"), name}, uid};
}

std::optional<jobs::Imposition> imposition_on(const json& claim, const core::KindDeclaration& kind) {
  if (kube::annotation_at(claim, jobs::imposed_by_annotation).empty()) return std::nullopt;  // saves a second parse
  auto managed = jobs::parse_managed_claim(claim, kind, jobs::pod_types());
  return managed ? std::move(managed->imposed) : std::nullopt;
}

/// Splits "REASON: MESSAGE". If the message begins with the name of a required primitive, it is about that primitive.
WaitingNote parse_waiting_note(std::string_view text, const jobs::Requirements& needs) {
  const std::size_t colon = text.find(':');
  WaitingNote note{std::string(text), std::string(text.substr(0, colon)),
                   std::string(colon == std::string_view::npos ? "" : kube::trimmed(text.substr(colon + 1)))};
  note.quotes_default_message = note.message.ends_with(core::default_wait_message);
  for (std::size_t i = 0; i < needs.all.size() && !note.message.empty() && !note.requirement; ++i) {
    const auto& imposed = needs.all[i].imposed;
    const std::string name = (imposed ? to_string(*imposed) + ": " : "") + to_string(needs.all[i]);
    const bool is_shared = !needs.all[i].is_own();
    if (is_shared && (note.message.starts_with(name + ":") || note.message.starts_with(name + " ")))
      note.requirement = i;
  }
  return note;
}

std::string failure_of(const json& workload, const jobs::Workload& job, const WaitingNote& note) {
  // The workload's own controller does not know why Konductor cancelled it.
  if (job.is_cancelled && note.reason == jobs::wait_timed_out) return note.text;
  const json* outcome = kube::condition_of(workload, "Failed");
  if (outcome == nullptr && job.is_failing) outcome = kube::condition_of(workload, jobs::failing_condition);
  if (outcome == nullptr) outcome = kube::condition_of(workload, "Succeeded");  // Tekton fails by Succeeded=False
  if (outcome == nullptr) return text_at(workload, "status.message");
  const std::string& message = text_at(*outcome, "message");
  return message.empty() ? text_at(*outcome, "reason") : message;
}

/// Returns whether Kubernetes' own Job controller should have created a Pod for this Job, but has never counted one.
bool lacks_first_pod(const json& object, const jobs::Workload& job) {
  const auto counts = {"status.active", "status.succeeded", "status.failed", "status.terminating"};
  return job.wants_pods && job.manager.empty() &&
         std::ranges::none_of(counts, [&object](const char* path) { return kube::integer_at(object, path) > 0; });
}

void read_back_off(const json& job, WorkloadFacts& facts) {
  const auto count = [&job](const char* path) { return kube::integer_at(job, path).value_or(0); };
  const bool needs_pod = facts.job.wants_pods && !facts.job.is_failing && !facts.job.deleting &&
                         count("status.succeeded") < kube::integer_at(job, "spec.completions").value_or(1);
  if (!needs_pod || !facts.job.manager.empty() || count("status.active") > 0 || count("status.terminating") > 0) return;
  facts.failures_before_retry = count("status.failed");
  if (kube::find_path(job, "spec.backoffLimitPerIndex") == nullptr)
    facts.backoff_limit = kube::integer_at(job, "spec.backoffLimit");
}

void read_running_job(const json& job, WorkloadFacts& facts) {
  read_back_off(job, facts);
  facts.has_ready_pod = kube::integer_at(job, "status.ready") > 0;
  // A running Job wants no Pods if its parallelism or its completions are 0. Only the first of these is a pause.
  facts.is_paused = !facts.job.wants_pods && kube::integer_at(job, "spec.completions") != 0;
  const std::string& account = text_at(job, "spec.template.spec.serviceAccountName");
  facts.service_account = account.empty() ? "default" : account;
  const json* containers = kube::find_path(job, "spec.template.spec.containers");
  if (containers == nullptr || !containers->is_array()) return;
  for (const json& container : *containers) facts.containers.push_back(text_at(container, "name"));
}

void read_what_a_deadline_affects(const json& job, WorkloadFacts& facts) {
  constexpr std::int64_t max_seconds = 1'000'000'000;  // a sum with a time must not overflow
  const auto seconds = kube::integer_at(job, "spec.activeDeadlineSeconds");
  const json* pod = kube::find_path(job, "spec.template");
  if (!seconds || pod == nullptr) return;
  facts.active_deadline = std::chrono::seconds{std::clamp<std::int64_t>(*seconds, 0, max_seconds)};
  facts.is_indexed = text_at(job, "spec.completionMode") == "Indexed";
  facts.gates_its_pods = !kube::label_at(*pod, jobs::pod_gate_label).empty();
  if (const json* entries = kube::find_path(*pod, "spec.schedulingGates"))
    for (const json& entry : *entries)
      if (jobs::parse_gate_name(text_at(entry, "name"))) facts.gates_its_pods = true;
}

/// Searches the whole spec, because each workload type has its Pod templates at a different path.
std::string priority_class_in(const json& workload) {
  std::vector<const json*> parts;
  if (const json* spec = kube::find_field(workload, "spec")) parts.push_back(spec);
  while (!parts.empty()) {
    const json& part = *parts.back();
    parts.pop_back();
    for (const char* field : {"priorityClassName", "podPriorityClassName"})
      if (const std::string& name = text_at(part, field); !name.empty()) return name;
    for (const json& inner : part)
      if (inner.is_structured()) parts.push_back(&inner);
  }
  return {};
}

/// Reads a number of Pods, or a percentage of `all`, which it rounds down.
std::int64_t pod_count_at(const json& object, std::string_view path, std::int64_t all) {
  if (const auto number = kube::integer_at(object, path)) return *number;
  const std::string_view text = text_at(object, path);
  const std::int64_t percent = jobs::parse_integer(text.substr(0, text.find('%'))).value_or(0);
  return std::clamp<std::int64_t>(percent, 0, 100) * all / 100;
}

}  // namespace

std::string type_name_of(const std::string& kind, const std::string& group, const Catalogue& catalogue) {
  const std::string short_name = kube::in_lower_case(kind);
  const std::string full = group.empty() ? short_name : short_name + "." + group;
  if (const auto* primitive = kind_named(catalogue.kinds, full)) return primitive->display_name();
  if (const auto* type = jobs::find_workload_type(full, catalogue.types)) return type->singular;
  const bool is_taken = kind_named(catalogue.kinds, short_name) != nullptr ||
                        jobs::find_workload_type(short_name, catalogue.types) != nullptr;
  return is_taken ? full : builtin_type(short_name).value_or(short_name);
}

std::optional<Incarnation> controller_of(const json& object, const Catalogue& catalogue) {
  const auto meta = kube::parse_meta(object);
  if (!meta) return std::nullopt;
  const auto owner = std::ranges::find_if(meta->owner_references, &kube::OwnerReference::controller);
  if (owner == meta->owner_references.end()) return std::nullopt;
  // A Deployment names its ReplicaSets NAME-HASH, and gives their Pods the hash as a label.
  const std::string suffix = "-" + kube::label_at(object, "pod-template-hash");
  if (owner->kind == "ReplicaSet" && owner->name.ends_with(suffix))
    return Incarnation{{deployment_type, meta->ns, owner->name.substr(0, owner->name.size() - suffix.size())}, {}};
  const std::size_t slash = owner->api_version.find('/');
  const std::string group = slash == std::string::npos ? "" : owner->api_version.substr(0, slash);
  return Incarnation{{type_name_of(owner->kind, group, catalogue), meta->ns, owner->name},
                     kube::unless_empty(owner->uid)};
}

std::vector<std::string> creators_of(const json& pod, const Catalogue& catalogue) {
  const auto label = [&pod](const std::string& key) { return kube::label_at(pod, key); };
  const auto has_label = [&label](const auto& wanted) { return label(wanted.first) == wanted.second; };
  std::vector<std::string> creators;
  for (const jobs::WorkloadType& type : catalogue.types) {
    if (std::string uid = label(type.pods.uid_label); !uid.empty()) {
      creators.push_back(std::move(uid));
    } else if (std::string name = label(type.pods.name_label);
               !name.empty() && std::ranges::all_of(type.pods.labels, has_label)) {
      creators.push_back(id_of({type.singular, text_at(pod, "metadata.namespace"), std::move(name)}));
    }
  }
  return creators;
}

std::vector<std::string> rules_in_gates(const jobs::Workload& pod) {
  std::vector<std::string> rules;
  for (const std::string& gate_name : pod.scheduling_gates)
    if (const auto rule = jobs::rule_in(gate_name)) rules.emplace_back(*rule);
  return rules;
}

DeploymentFacts read_deployment(const json& object) {
  const auto number = [&object](std::string_view path) { return kube::integer_at(object, path).value_or(0); };
  const bool replaces = number("status.replicas") > number("status.updatedReplicas") &&
                        !kube::boolean_at(object, "spec.paused").value_or(false);
  const bool recreates = text_at(object, "spec.strategy.type") == "Recreate";
  DeploymentFacts facts;
  facts.is_rolling = replaces && !recreates;
  facts.is_changing = (replaces && recreates) || number("status.observedGeneration") < number("metadata.generation");
  facts.replicas = number("spec.replicas");
  facts.surge = std::max(number("status.replicas"), facts.replicas) - facts.replicas;
  facts.max_unavailable = pod_count_at(object, "spec.strategy.rollingUpdate.maxUnavailable", facts.replicas);
  // If maxSurge is 0 too, Kubernetes lets one Pod be unavailable. It rounds maxSurge up, so only "0%" counts as 0.
  if (facts.max_unavailable == 0 && pod_count_at(object, "spec.strategy.rollingUpdate.maxSurge", /*all=*/100) == 0)
    facts.max_unavailable = 1;
  const json* failure = kube::condition_of(object, "ReplicaFailure");
  if (failure != nullptr && text_at(*failure, "reason") == "FailedCreate")
    facts.pod_refusal = kube::unless_empty(text_at(*failure, "message"));
  return facts;
}

CronJobFacts read_cronjob(const json& object) {
  return {text_at(object, "spec.schedule"), kube::boolean_at(object, "spec.suspend").value_or(false)};
}

RefusalFacts read_refusal(const json& event) {
  const ObjectRef workload{kube::in_lower_case(text_at(event, "involvedObject.kind")),
                           text_at(event, "involvedObject.namespace"), text_at(event, "involvedObject.name")};
  return {text_at(event, "involvedObject.uid"),
          text_at(event, "message"),
          time_at(event, "lastTimestamp"),
          text_at(event, "involvedObject.resourceVersion"),
          workload,
          text_at(event, "reason")};
}

std::optional<PrimitiveFacts> read_primitive(std::shared_ptr<const json> object, const core::KindDeclaration& kind) {
  auto primitive = core::parse_primitive(std::move(object));
  if (!primitive) return std::nullopt;
  // If the plugin fails here, it fails again while the graph is built, which then shows the error.
  auto described = core::describe(kind, *primitive, /*now=*/{});
  if (!described) return PrimitiveFacts{std::move(*primitive), {}};
  return PrimitiveFacts{std::move(*primitive), std::move(described->dependencies)};
}

std::optional<ClaimRecord> read_claim(const json& object, const core::KindDeclaration& kind,
                                      const Catalogue& catalogue) {
  auto view = parse_claim_snapshot(object, kind);
  if (!view) return std::nullopt;
  return ClaimRecord{std::move(*view), workload_of(object, catalogue),
                     /*inside=*/parse_enclosing(kube::entry_at(object, "metadata.annotations", enclosing_annotation)),
                     /*is_of_gate=*/!kube::label_at(object, jobs::pod_uid_label).empty(), imposition_on(object, kind)};
}

std::optional<WorkloadFacts> read_workload(const json& object, const jobs::WorkloadType& type,
                                           const Catalogue& catalogue) {
  auto job = jobs::parse_workload(object, type);
  if (!job) return std::nullopt;
  if (type.is_pod()) jobs::hide_later_gates(*job);  // ignore scheduling gates that open only after Konductor's
  auto needs = jobs::requirements_of(*job, catalogue.kinds);
  // Save memory: other tools keep whole manifests in annotations, and the inventory has every workload. Kueue's
  // admission_annotation stays, because is_waiting() reads it.
  std::erase_if(job->annotations, [](const auto& annotation) {
    return !annotation.first.starts_with(jobs::prefix) && !jobs::rule_in(annotation.first) &&
           annotation.first != jobs::admission_annotation;
  });
  WaitingNote note = parse_waiting_note(job->annotation(jobs::waiting_annotation), needs);
  const bool fails = job->is_failing || (job->finished && !job->succeeded);
  std::string failure = fails ? failure_of(object, *job, note) : std::string{};
  if (job->end_reason == jobs::pending_timed_out) failure.insert(0, job->end_reason + ": ");
  WorkloadFacts facts{std::move(*job), std::move(needs), std::move(note), std::move(failure),
                      controller_of(object, catalogue)};
  const json* failed = kube::condition_of(object, "Failed");
  if (failed != nullptr) facts.failed_at = time_at(*failed, "lastTransitionTime");
  facts.is_superseded =
      facts.note.reason == core::superseded || (failed != nullptr && text_at(*failed, "reason") == core::superseded);
  if (type.is_batch_job() && lacks_first_pod(object, facts.job))
    facts.lacks_pod_since = time_at(object, "status.startTime");
  if (type.is_batch_job() && !facts.job.has_suspend_value && !facts.job.finished) read_running_job(object, facts);
  if (type.is_batch_job()) read_what_a_deadline_affects(object, facts);
  if (facts.job.is_waiting()) facts.priority_class = priority_class_in(object);
  return facts;
}

}  // namespace konductor::kondctl
