#include "kondctl/check/holders.hpp"

#include "jobs/claims/managed_claim.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/check/all_checks.hpp"
#include "kondctl/why/graph/wording.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <iterator>
#include <set>
#include <utility>

// A holder is reported if it has held a claim for jobs::pending_warning_after without a started container. Three passes
// narrow the candidates down:
// 1. add_claim() creates a Holder for each Job or Pod with a held claim. It starts as exempt, so a holder that the
//    later lists do not show is never reported.
// 2. add_job() ends the exemption of a started Job whose status shows no Pod that is ready or has finished.
// 3. add_pod() sees only Pods in the phase Pending. It ends the exemption of a Pod that holds a claim itself, and
//    exempts a Job again if one of its Pods has started a container, has a scheduling gate, or terminates.
namespace konductor::kondctl {
namespace {

constexpr const char* holders_check = "holders";

const jobs::WorkloadType& batch_job() {
  return jobs::default_types().front();
}

bool has_held_long(const Holder& holder, kube::WallTime now) {
  return now >= holder.since + jobs::pending_warning_after;
}

/// Returns one list for each namespace, or a single list of the whole cluster if there are many.
std::vector<ObjectList> lists_in(const std::set<std::string>& namespaces, const kube::Resource& resource,
                                 const char* field_selector) {
  constexpr std::size_t max_namespaces = 5;
  if (namespaces.size() > max_namespaces) return {{resource, {}, field_selector}};
  std::vector<ObjectList> lists;
  lists.reserve(namespaces.size());
  for (const std::string& ns : namespaces) lists.push_back({resource, ns, field_selector});
  return lists;
}

/// `pod` is the holder itself, or a Pod of the holder. Its phase is Pending.
void note_pending_pod(Holder& holder, const nlohmann::json& pod) {
  jobs::PodSurvey& pods = holder.pods;
  if (pods.cause && pods.cause->reason.empty()) pods.cause.reset();  // if no Pod has a reason, the last Pod is named
  pods.add(pod);
  ++holder.pending_pods;
  const bool is_terminating = !kube::text_at(pod, "metadata.deletionTimestamp").empty();
  const bool is_exempt = pods.has_started_pod || pods.has_gated_pod || is_terminating;
  // A Pod that holds a claim is judged by itself. A Job is exempt if add_job() or any of its Pods has made it so.
  if (holder.is_pod || is_exempt) holder.is_exempt = is_exempt;
  // A Pod cannot start before Konductor has removed its scheduling gates, so the time counts from then.
  if (pods.last_opened) holder.since = std::max(holder.since, *pods.last_opened);
}

bool has_never_started(const Holder& holder, kube::WallTime now) {
  // An active Pod that is not in the list of pending Pods runs, although it is not ready.
  if (holder.is_exempt || !has_held_long(holder, now) || holder.pending_pods < holder.active_pods) return false;
  return holder.is_pod ||
         now >= jobs::pending_deadline(holder.since, jobs::pending_warning_after, holder.pods.first_created);
}

CheckLine line_for_holder(const Holder& holder, const std::string& ns, kube::WallTime now) {
  const char* type = holder.is_pod ? "pod" : "job";
  std::string why = "It has no Pod, as when a quota is full";
  if (const auto& cause = holder.pods.cause)
    why = fmt::format("{} {}", holder.is_pod ? "It" : "Its Pod " + holder.pods.pod_name, jobs::describe(*cause));
  return {holders_check, CheckStatus::warning,
          fmt::format("{} {}/{} holds {}, but has started no container after {}. {}", type, ns, holder.name,
                      holder.primitive, age_of(holder.since, now), why),
          fmt::format("kondctl why {}/{} -n {}", type, shell_quoted(holder.name), shell_quoted(ns))};
}

}  // namespace

CheckLines lines_for(const std::string& check, const ListGaps& gaps) {
  CheckLines lines;
  if (gaps.error) lines.push_back(line_for_error(check, *gaps.error));
  if (gaps.too_many)
    lines.push_back(
        {check, CheckStatus::not_checked,
         fmt::format("kondctl has read only a part of the {}, because there are too many. Check one namespace with -n",
                     *gaps.too_many)});
  return lines;
}

std::optional<ObjectList> held_claims(const core::KindDeclaration& kind, const std::string& ns) {
  // Other kinds grant nothing, or their grants are used up at the start, like the units of a rate.
  if (kind.mode != core::Mode::granted || kind.consumes()) return std::nullopt;
  // A field selector cannot select two phases, so this one only excludes Pending. add_claim() checks the phase.
  return ObjectList{kind.claim_resource(), ns, "status.phase!=Pending"};
}

void HolderEvidence::add_claim(const nlohmann::json& claim, const core::KindDeclaration& kind) {
  const bool is_of_pod = !kube::label_at(claim, jobs::pod_uid_label).empty();
  const auto managed = jobs::parse_managed_claim(claim, kind, is_of_pod ? jobs::pod_types() : jobs::default_types());
  if (!managed || !managed->holds() || (!is_of_pod && !managed->type->is_batch_job())) return;
  const kube::NamespacedName key{managed->claim.metadata.name.ns, managed->workload_uid};
  const auto entry =
      by_uid.try_emplace(key, Holder{is_of_pod, managed->workload_name, jobs::primitive_of(*managed)}).first;
  Holder& holder = entry->second;
  holder.since = std::max(holder.since, kube::WallTime{kube::Duration{managed->claim.status.granted_time}});
}

std::vector<ObjectList> HolderEvidence::lists_of_jobs(kube::WallTime now) const {
  std::set<std::string> namespaces;
  for (const auto& [key, holder] : by_uid)
    if (!holder.is_pod && has_held_long(holder, now)) namespaces.insert(key.ns);
  return lists_in(namespaces, batch_job().resource, "status.successful=0");
}

void HolderEvidence::add_job(const nlohmann::json& object) {
  const auto found = by_uid.find({kube::text_at(object, "metadata.namespace"), kube::text_at(object, "metadata.uid")});
  if (found == by_uid.end() || found->second.is_pod) return;
  const auto job = jobs::parse_workload(object);
  if (!job || !job->running_since) return;
  Holder& holder = found->second;
  holder.is_exempt = !jobs::is_job_without_progress(*job) || kube::integer_at(object, "status.terminating") > 0;
  holder.since = std::max(holder.since, *job->running_since);
  holder.active_pods = kube::integer_at(object, "status.active").value_or(0);
}

std::vector<ObjectList> HolderEvidence::lists_of_pods(kube::WallTime now) const {
  std::set<std::string> namespaces;
  for (const auto& [key, holder] : by_uid)
    if ((holder.is_pod || !holder.is_exempt) && has_held_long(holder, now)) namespaces.insert(key.ns);
  return lists_in(namespaces, jobs::pod_type().resource, "status.phase=Pending");
}

void HolderEvidence::add_pod(const nlohmann::json& pod) {
  const std::string& ns = kube::text_at(pod, "metadata.namespace");
  if (const auto own = by_uid.find({ns, kube::text_at(pod, "metadata.uid")}); own != by_uid.end() && own->second.is_pod)
    note_pending_pod(own->second, pod);
  const auto job = by_uid.find({ns, kube::label_at(pod, batch_job().pods.uid_label)});
  if (job != by_uid.end() && !job->second.is_pod) note_pending_pod(job->second, pod);
}

CheckLines check_holders(const Evidence& evidence) {
  std::vector<const std::pair<const kube::NamespacedName, Holder>*> stuck;
  for (const auto& entry : evidence.holders.by_uid)
    if (has_never_started(entry.second, evidence.now)) stuck.push_back(&entry);
  std::ranges::stable_sort(stuck, {}, [](const auto* entry) { return entry->second.since; });
  CheckLines lines;
  for (std::size_t i = 0; i < std::min(stuck.size(), max_named_objects); ++i)
    lines.push_back(line_for_holder(stuck[i]->second, stuck[i]->first.ns, evidence.now));
  if (stuck.size() > lines.size())
    lines.push_back(
        {holders_check, CheckStatus::warning,
         fmt::format("{} more Jobs or Pods hold a claim, but have started no container", stuck.size() - lines.size()),
         "kondctl why -A"});
  for (const ListGaps* gaps : {&evidence.holders.claim_gaps, &evidence.holders.work_gaps})
    std::ranges::move(lines_for(holders_check, *gaps), std::back_inserter(lines));
  if (!lines.empty()) return lines;
  return {{holders_check, CheckStatus::ok,
           fmt::format("no Job or Pod has held a claim for {} without starting a container",
                       kube::to_string(jobs::pending_warning_after))}};
}

}  // namespace konductor::kondctl
