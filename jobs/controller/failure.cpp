#include "jobs/controller/failure.hpp"

#include "jobs/claims/used_timeout.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::jobs {
namespace {

std::optional<std::string> find_claim_failure(const Requirement& requirement, const Claims& claims) {
  std::string fact = to_string(requirement) + " has failed";
  if (is_decided_on_claim(requirement)) {  // the primitive is not watched, so only the claim shows its failure
    const auto* claim = claim_for(requirement, claims);
    return claim != nullptr && claim->claim.status.served == "False" ? std::optional(fact) : std::nullopt;
  }
  if (!requirement.is_current() || requirement.is_open || !requirement.watched->state.has_failed) return std::nullopt;
  const auto& message = requirement.watched->message;
  if (message.empty()) return fact;
  // The next workload of a pipeline quotes this message. Keep it short, so that the root cause stays visible.
  return requirement.is_own() ? message : fmt::format("{}: {}", fact, message);
}

/// Returns ", while it waited for ...", or an empty string if the workload has all that it needs.
std::string awaited_clause(const Claims& claims, const Requirements& requirements) {
  // A workload does not request its locks in a fixed order. While a primitive is closed, it requests none.
  const ManagedClaim* claim = awaited_claim(claims);
  auto awaited = std::ranges::find_if(requirements.all, [&](const Requirement& requirement) {
    return requirement.is_closed() || (requirement.kind->mode != core::Mode::granted && !is_met(requirement, claims));
  });
  if (awaited == requirements.all.end() && claim != nullptr)
    awaited = std::ranges::find_if(requirements.all, [claim](const auto& wanted) { return is_for(*claim, wanted); });
  if (awaited != requirements.all.end() && awaited->is_own())
    return fmt::format(", while it waited for {}", fmt::join(awaited->items, ", "));
  if (awaited != requirements.all.end()) return fmt::format(", while it waited for {}", to_string(*awaited));
  std::vector<std::string> unmet;  // it waits behind other workloads, without a claim of its own
  for (const Requirement& requirement : requirements.all)
    if (!is_met(requirement, claims)) unmet.push_back(to_string(requirement));
  return unmet.empty() ? std::string{} : fmt::format(", while it waited for {}", fmt::join(unmet, " and "));
}

}  // namespace

std::optional<kube::WallTime> deadline_of(const Workload& workload, const Requirements& requirements) {
  if (!workload.suspended || workload.is_over() || !requirements.options.timeout) return std::nullopt;
  if (requirements.options.counts_only_open_time())
    return used_timeout_of(workload).expiry_of(*requirements.options.timeout);
  if (!workload.suspended_since) return std::nullopt;
  // A workload that must start now needs time to ask. This deadline ends its wait if it gets no answer.
  if (requirements.options.forbids_waiting()) return *workload.suspended_since + std::chrono::minutes{1};
  return *workload.suspended_since + *requirements.options.timeout;
}

std::optional<Failure> failure_of(const Workload& workload, const Claims& claims, const Requirements& requirements,
                                  const StepContext& context) {
  const WaitOptions& options = requirements.options;
  const bool can_fail = workload.type->can_be_failed();
  const bool may_be_replaced = options.ends_when_replaced && !workload.is_cancelled && !workload.is_failing;
  if (workload.is_over() || !(workload.suspended || may_be_replaced)) return std::nullopt;
  // A failed dependency after which the workload continues to wait. An expired timeout is reported instead of it.
  std::optional<Failure> failure;
  for (const auto& requirement : requirements.all) {
    if (const auto* claim = claim_for(requirement, claims); claim != nullptr && is_superseded(claim->claim))
      return Failure{
          {/*warning=*/true, core::superseded, fmt::format("{}: {}", to_string(requirement), claim->message)},
          can_fail};
    if (!workload.suspended) continue;
    auto why = find_claim_failure(requirement, claims);
    if (!why) continue;
    const bool ends_workload = can_fail && options.fails_with_dependency.value_or(requirement.is_own());
    failure = Failure{{/*warning=*/true, dependency_failed, std::move(*why)}, ends_workload, &requirement};
    if (ends_workload) return failure;
  }
  const auto deadline = deadline_of(workload, requirements);
  if (!deadline || !options.timeout || (context.now < *deadline && !context.cannot_start_now)) return failure;
  const auto why = fmt::format("the {} did not start within its timeout of {}{}", workload.type->kind,
                               kube::to_string(*options.timeout), awaited_clause(claims, requirements));
  return Failure{{/*warning=*/true, wait_timed_out, why}, can_fail};
}

}  // namespace konductor::jobs
