#include "kondctl/protocol/wait/wait_messages.hpp"

#include "core/model/participant.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

std::string subject_of(const WaitRequest& request) {
  return request.kind->names.singular + " " + kube::to_string(request.primitive);
}

std::string while_waiting(const WaitRequest& request) {
  if (!request.wait) return "while joining " + subject_of(request);
  if (request.round) return fmt::format("while waiting for round {} of {}", *request.round, subject_of(request));
  return "while waiting for " + subject_of(request);
}

WhyWaiting explain_wait(const WaitRequest& request, const nlohmann::json& primitive, const core::WaitVerdict& verdict) {
  const auto not_ready = find_readiness_problem(primitive);
  // A stale status was computed for a previous spec, so its problem may already be fixed.
  if (not_ready && !has_stale_phase(primitive, request.kind->wait))
    return {*not_ready, fmt::format("{} is not ready: {}; waiting", subject_of(request), *not_ready)};
  if (verdict.message.empty()) return {};
  return {"waiting", fmt::format("waiting for {}: {}", subject_of(request), verdict.message)};
}

std::optional<std::string> find_round_problem(const WaitRequest& request, const nlohmann::json& primitive) {
  const core::WaitDeclaration& wait = request.kind->wait;
  const bool rounds = has_rounds(primitive, wait);
  if (rounds == request.round.has_value()) return std::nullopt;
  if (rounds)
    return fmt::format("{} has rounds (its spec.{} is true): name the round, such as {} 1 for the first",
                       subject_of(request), wait.rounds_field, request.round_flag);
  if (wait.rounds_field.empty())
    return fmt::format("{} has no rounds: leave out {}", subject_of(request), request.round_flag);
  return fmt::format("{} has no rounds (its spec.{} is not true): leave out {}", subject_of(request), wait.rounds_field,
                     request.round_flag);
}

std::string explain_failed_wait(const WaitRequest& request, const core::WaitVerdict& verdict) {
  std::string failed = fmt::format("{} is {}", subject_of(request), request.kind->wait.failed_phase);
  if (!verdict.message.empty()) failed += ": " + verdict.message;
  // A kind in Mode::observed has no claims: its phase follows from its spec and from the objects that it observes.
  if (request.kind->mode == core::Mode::observed)
    return fmt::format("{}; if it stays so after you have fixed the cause, change its spec", failed);
  return fmt::format("{}; this is final: create a new one to try again", failed);
}

std::vector<std::string> early_open_warnings(const WaitRequest& request, const nlohmann::json& primitive) {
  std::vector<std::string> warnings;
  for (const char* type : {"Outdated", "Guessed"}) {
    const auto* condition = kube::condition_of(primitive, type);
    if (condition != nullptr && kube::text_at(*condition, "status") == "True")
      warnings.push_back(fmt::format("warning: {}: {}", subject_of(request), kube::text_at(*condition, "message")));
  }
  return warnings;
}

std::optional<std::string> find_join_warning(const WaitRequest& request, const core::Claim& claim) {
  // The only warning that matters for a late claim is that the primitive has opened without this claim, which has the
  // reason `surplus`.
  if (claim.spec.is_late && claim.status.participant_reason != core::surplus) return std::nullopt;
  const auto warning = core::find_participant_warning(claim);
  if (!warning) return std::nullopt;
  return fmt::format("warning: {}: {}", subject_of(request), *warning);
}

std::string explain_refused_join(const WaitRequest& request, const ClaimSnapshot& view) {
  return fmt::format("{} refused the claim {}{}", subject_of(request), view.claim.metadata.name.name, view.because());
}

}  // namespace konductor::kondctl
