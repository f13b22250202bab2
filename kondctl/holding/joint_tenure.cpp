#include "kondctl/holding/joint_tenure.hpp"

#include "kondctl/holding/claim_lock.hpp"

#include <memory>
#include <utility>

namespace konductor::kondctl {
namespace {

std::vector<JointNeed> for_this_process(std::vector<JointNeed> needs, Console& console) {
  for (JointNeed& need : needs) {
    need.inspect = [&console, lock = std::make_shared<ClaimLock>(), claim = need.wish.claim](ClaimStep& step) {
      lock->reserve(step, claim);
      if (!step.finish || !step.finish->grant) return;
      console.detail("granted claim " + claim.ns + "/" + step.claim_name + ", token " +
                     std::to_string(step.finish->grant->token));
    };
  }
  return needs;
}

}  // namespace

JointTenure::JointTenure(Session& session, std::vector<JointNeed> needs, Hooks hooks)
    : session_(session),
      machine_(for_this_process(std::move(needs), session.console), session.ready()),
      hooks_(std::move(hooks)),
      dialogue_(session,
                [this](const DialogueEvent& event, Now now, DialogueStep& step) { return resume(event, now, step); }) {}

int JointTenure::run() {
  dialogue_.run();
  return code_.value_or(static_cast<int>(ExitCode::failed));
}

void JointTenure::release(MonoTime until, bool has_begun, bool succeeded) {
  machine_.release(until, has_begun, succeeded);
  must_turn_ = true;
}

std::string JointTenure::because(const std::string& sentence) const {
  for (const std::string& problem : machine_.renewal_problems())
    if (sentence.find(problem) == std::string::npos) return ": " + problem;
  return {};
}

bool JointTenure::resume(const DialogueEvent& event, Now now, DialogueStep& step) {
  must_turn_ = false;
  JointStep next = machine_.resume(event, now);
  for (const std::string& error : next.errors) session_.console.error(error);
  if (next.finish) end(static_cast<int>(*next.finish));
  if (next.granted) hooks_.granted(*next.granted);
  if (next.lost_at) hooks_.renewed(*next.lost_at);
  for (const Loss& loss : next.losses) hooks_.lost(loss);
  if (next.released) hooks_.released(*next.released);
  step = std::move(next);
  if (was_granted()) step.wake_at = earlier(step.wake_at, hooks_.look());
  if (must_turn_) step.wake_at = now.mono;
  return !code_;
}

}  // namespace konductor::kondctl
