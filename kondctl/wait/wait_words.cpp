#include "kondctl/wait/wait_words.hpp"

#include "core/model/participant.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

std::string subject_of(const WaitWish& wish) {
  return wish.kind->names.singular + " " + kube::to_string(wish.primitive);
}

std::string while_waiting(const WaitWish& wish) {
  if (!wish.wait) return "while joining " + subject_of(wish);
  return (wish.round ? "while waiting for round " + std::to_string(*wish.round) + " of " : "while waiting for ") +
         subject_of(wish);
}

WhyWaiting why_waiting(const WaitWish& wish, const nlohmann::json& primitive, const core::WaitVerdict& verdict) {
  const std::string not_ready = why_not_ready(primitive);
  if (!not_ready.empty() && !has_stale_phase(primitive, wish.kind->wait))
    return {not_ready, subject_of(wish) + " is not ready: " + not_ready + "; waiting"};
  if (verdict.message.empty()) return {};
  return {"waiting", "waiting for " + subject_of(wish) + ": " + verdict.message};
}

std::string why_not_round(const WaitWish& wish, const nlohmann::json& primitive) {
  const core::WaitDeclaration& wait = wish.kind->wait;
  const bool rounds = has_rounds(primitive, wait);
  if (rounds == wish.round.has_value()) return {};
  if (rounds) {
    return fmt::format("{} has rounds (its spec.{} is true): name the round, such as {} 1 for the first",
                       subject_of(wish), wait.rounds_field, wish.round_flag);
  }
  return subject_of(wish) + " has no rounds" +
         (wait.rounds_field.empty() ? "" : " (its spec." + wait.rounds_field + " is not true)") + ": leave out " +
         wish.round_flag;
}

std::string why_failed(const WaitWish& wish, const core::WaitVerdict& verdict) {
  return subject_of(wish) + " is " + wish.kind->wait.failed_phase +
         (verdict.message.empty() ? "" : ": " + verdict.message) +
         (wish.kind->mode == core::Mode::observed ? "; it stays so until its spec is changed"
                                                  : "; this is final: create a new one to try again");
}

std::vector<std::string> doubts_about(const WaitWish& wish, const nlohmann::json& primitive) {
  std::vector<std::string> doubts;
  for (const char* type : {"Outdated", "Guessed"}) {
    const auto* condition = kube::condition_of(primitive, type);
    if (condition != nullptr && kube::text_at(*condition, "status") == "True")
      doubts.push_back(fmt::format("warning: {}: {}", subject_of(wish), kube::text_at(*condition, "message")));
  }
  return doubts;
}

std::string warning_about(const WaitWish& wish, const core::Claim& claim) {
  // Once the primitive is open, it does not matter whether a retry would count again.
  if (claim.spec.is_late && claim.status.participant_reason != core::surplus) return {};
  const std::string warning = core::participant_warning(claim);
  return warning.empty() ? warning : fmt::format("warning: {}: {}", subject_of(wish), warning);
}

std::string why_refused(const WaitWish& wish, const ClaimSnapshot& view) {
  return subject_of(wish) + " refused the claim " + view.claim.metadata.name.name + view.because();
}

std::string what_stays(const WaitWish& wish, bool joined, bool perhaps) {
  if (!wish.join) return {};
  const std::string claim = kube::to_string(wish.join->claim);
  if (joined && wish.wait) return "; the claim " + claim + " stays, and still counts";
  if (joined) return "; the claim " + claim + " stays, and is counted if its Pod is still there then";
  if (perhaps) return fmt::format("; kondctl does not know whether the claim {} was created", claim);
  return "; nothing has joined";
}

}  // namespace konductor::kondctl
