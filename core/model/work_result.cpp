#include "core/model/work_result.hpp"

#include "core/model/claim.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {

const char* to_outcome(WorkResult result) noexcept {
  if (result == WorkResult::succeeded) return work_succeeded;
  return result == WorkResult::failed ? work_failed : work_unknown;
}

const char* outcome_to_report(const KindDeclaration& kind, bool takes_outcome, WorkResult result) noexcept {
  const WorkResult meaning_of_deletion = takes_outcome ? WorkResult::succeeded : WorkResult::unknown;
  return (takes_outcome || kind.holders_report) && result != meaning_of_deletion ? to_outcome(result) : nullptr;
}

WorkResult reported_result(const Claim& claim) noexcept {
  if (claim.spec.outcome == work_succeeded) return WorkResult::succeeded;
  return claim.spec.outcome == work_failed ? WorkResult::failed : WorkResult::unknown;
}

WorkResult result_of_deletion(const Claim& claim) noexcept {
  if (!claim.spec.outcome.empty()) return reported_result(claim);
  // A holder that was asked to leave reports nothing.
  const bool has_succeeded = claim.status.takes_outcome && claim.status.phase == Phase::granted;
  return has_succeeded ? WorkResult::succeeded : WorkResult::unknown;
}

WorkResult result_of_pod(const nlohmann::json& pod) {
  // A Pod that is deleted or disrupted gets the phase of its containers' exit codes, which answer a signal.
  const nlohmann::json* disruption = kube::condition_of(pod, "DisruptionTarget");
  if (disruption != nullptr && kube::text_at(*disruption, "status") == "True") return WorkResult::unknown;
  const std::string& phase = kube::text_at(pod, "status.phase");
  // The deletion of a Pod that has already finished gets no grace period.
  if (kube::integer_at(pod, "metadata.deletionGracePeriodSeconds") > 0) return WorkResult::unknown;
  if (phase == "Succeeded") return WorkResult::succeeded;
  // The kubelet sets a reason if it evicts or rejects the Pod. Only an exceeded deadline is the work's own fault.
  const std::string& reason = kube::text_at(pod, "status.reason");
  const bool has_failed = phase == "Failed" && (reason.empty() || reason == "DeadlineExceeded");
  return has_failed ? WorkResult::failed : WorkResult::unknown;
}

}  // namespace konductor::core
