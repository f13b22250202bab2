#include "jobs/controller/failure.hpp"

#include <fmt/format.h>

namespace konductor::jobs {
namespace {

/// Returns the message for people if the primitive has failed.
std::optional<std::string> why_failed(const Requirement& need, const std::vector<KeptClaim>& claims) {
  std::string fact = to_string(need) + " has failed";
  if (is_answered_on_claim(need)) {
    const auto* claim = claim_for(need, claims);
    return claim != nullptr && claim->claim.status.served == "False" ? std::optional(fact) : std::nullopt;
  }
  if (!need.is_current() || need.is_open || !need.watched->state.has_failed) return std::nullopt;
  const auto& words = need.watched->message;
  if (words.empty()) return fact;
  // The next Job of a pipeline quotes this message. So it is short, and the first cause stays in sight.
  return need.is_own() ? words : fact + ": " + words;
}

}  // namespace

std::optional<kube::WallTime> deadline_of(const Workload& job, const Requirements& needs) {
  if (!job.suspended || job.is_over() || !job.suspended_since || !needs.options.timeout) return std::nullopt;
  return *job.suspended_since + *needs.options.timeout;
}

std::optional<Failure> failure_of(const Workload& job, const std::vector<KeptClaim>& claims, const Requirements& needs,
                                  kube::WallTime now) {
  const bool may_be_replaced = needs.options.ends_when_replaced && !job.is_cancelled && !job.is_failing;
  if (job.is_over() || !(job.suspended || may_be_replaced)) return std::nullopt;
  std::optional<Failure> failure;
  for (const auto& need : needs.all) {
    if (const auto* claim = claim_for(need, claims); claim != nullptr && is_superseded(claim->claim))
      return Failure{{true, core::superseded, to_string(need) + ": " + claim->message}, job.type->can_be_failed()};
    if (!job.suspended) continue;
    auto why = why_failed(need, claims);
    if (!why) continue;
    const bool ends_job = job.type->can_be_failed() && needs.options.fails_with_its_need.value_or(need.is_own());
    failure = Failure{{true, dependency_failed, std::move(*why)}, ends_job, &need};
    if (ends_job) return failure;
  }
  const auto deadline = deadline_of(job, needs);
  if (!deadline || !needs.options.timeout || now < *deadline) return failure;
  const auto why = fmt::format("the {} did not start within its timeout of {}", job.type->kind,
                               kube::to_string(*needs.options.timeout));
  return Failure{{true, wait_timed_out, why}, job.type->can_be_failed()};
}

}  // namespace konductor::jobs
