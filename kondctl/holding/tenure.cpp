#include "kondctl/holding/tenure.hpp"

#include "kondctl/holding/reentry.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::kondctl {

namespace {

void append(DialogueStep& step, DialogueStep more) {
  std::ranges::move(more.send, std::back_inserter(step.send));
  std::ranges::move(more.notes, std::back_inserter(step.notes));
  if (more.watch) step.watch = std::move(more.watch);
  step.wake_at = more.wake_at;
}

}  // namespace

Tenure::Tenure(Session& session, ClaimWish wish, Hooks hooks)
    : session_(session),
      wish_(std::move(wish)),
      hooks_(std::move(hooks)),
      reentry_(refusal_of_reentry(session, wish_)),
      dialogue_(session,
                [this](const DialogueEvent& event, Now now, DialogueStep& step) { return resume(event, now, step); }) {}

int Tenure::run(ClaimSettings settings) {
  settings_ = static_cast<const DialogueSettings&>(settings);
  claim_.emplace(wish_, std::move(settings), session_.ready());
  dialogue_.run();
  return code_.value_or(static_cast<int>(ExitCode::failed));
}

void Tenure::release(MonoTime until, bool succeeded) {
  hold_->release(until, succeeded);
  told_ = true;
}

bool Tenure::resume(const DialogueEvent& event, Now now, DialogueStep& step) {
  return hold_ ? hold(event, now, step) : acquire(event, now, step);
}

bool Tenure::acquire(const DialogueEvent& event, Now now, DialogueStep& step) {
  ClaimStep next = reentry_ ? ClaimStep{} : claim_->resume(event, now);
  if (reentry_) next.finish = reentry_;
  lock_.reserve(next, wish_.claim);
  if (hooks_.asking) hooks_.asking(next);
  const auto outcome = std::move(next.finish);
  step = std::move(next);
  if (!outcome) return true;
  // Other commands must not exit with 0 then: their callers would take that for a grant.
  if (outcome->is_done_already && session_.invocation.claim.holding.stdio) {
    session_.console.note(outcome->message);
    end(static_cast<int>(ExitCode::done));
    return false;
  }
  if (!outcome->message.empty()) session_.console.error(outcome->message);
  if (!outcome->grant) {
    end(static_cast<int>(outcome->code));
    return false;
  }
  const ClaimOutcome::Grant& grant = *outcome->grant;
  wish_.claim.name = grant.claim;
  session_.console.detail("granted claim " + kube::to_string(wish_.claim) + ", token " + std::to_string(grant.token));
  hold_.emplace(HeldClaim{wish_.kind, wish_.primitive, wish_.claim, wish_.pod.has_value(), grant}, settings_, now.mono);
  hooks_.granted(grant);
  DialogueStep first;
  const bool goes_on = hold(Woken{}, now, first);
  append(step, std::move(first));
  return goes_on;
}

bool Tenure::hold(const DialogueEvent& event, Now now, DialogueStep& step) {
  HoldStep next = hold_->resume(event, now);
  report(next);
  auto look_at = hooks_.look();
  while (std::exchange(told_, false)) {
    HoldStep more = hold_->resume(Woken{}, now);
    report(more);
    append(next, std::move(more));
    look_at = hooks_.look();
  }
  step = std::move(next);
  if (look_at) step.wake_at = std::min(*look_at, step.wake_at.value_or(*look_at));
  return !code_;
}

void Tenure::report(const HoldStep& step) {
  if (step.lost_at) hooks_.renewed(*step.lost_at);
  if (step.loss) hooks_.lost(*step.loss);
  if (step.finished) hooks_.released(step.problem);
}

std::string Tenure::because(const std::string& sentence) const {
  const std::string problem = hold_ ? hold_->renewal_problem() : std::string{};
  return problem.empty() || sentence.find(problem) != std::string::npos ? std::string{} : ": " + problem;
}

}  // namespace konductor::kondctl
