#include "kondctl/holding/joint_tenure.hpp"

#include <utility>

namespace konductor::kondctl {

JointTenure::JointTenure(Console& console, std::vector<JointNeed> needs, MonoTime started, Hooks hooks)
    : console_(console), machine_(std::move(needs), started), hooks_(std::move(hooks)) {}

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
  for (const std::string& error : next.errors) console_.error(error);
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
