#include "tests/sim/sim_tenure.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::sim {

using kondctl::DialogueEvent;
using kondctl::DialogueStep;
using kube::Now;

namespace {

void append(DialogueStep& step, DialogueStep more) {
  std::ranges::move(more.send, std::back_inserter(step.send));
  if (more.watch) step.watch = std::move(more.watch);
  step.wake_at = more.wake_at;
}

}  // namespace

SimTenure::SimTenure(World& world, Start start, Hooks hooks)
    : wish_(start.wish),
      settings_(start.settings),
      hooks_(std::move(hooks)),
      claim_(start.wish, start.settings, start.clock.mono()),
      dialogue_(world, {start.actor, wish_.kind->claim_resource(), wish_.claim, start.clock},
                [this](const DialogueEvent& event, Now now, DialogueStep& step) { return resume(event, now, step); }) {}

void SimTenure::release(MonoTime until, bool succeeded) {
  hold_->release(until, succeeded);
  told_ = true;
  if (!resuming_) dialogue_.tell(kondctl::Woken{});
}

bool SimTenure::resume(const DialogueEvent& event, Now now, DialogueStep& step) {
  resuming_ = true;
  const bool goes_on = hold_ ? hold(event, now, step) : acquire(event, now, step);
  resuming_ = false;
  return goes_on;
}

bool SimTenure::acquire(const DialogueEvent& event, Now now, DialogueStep& step) {
  kondctl::ClaimStep next = claim_.resume(event, now);
  const auto outcome = std::move(next.finish);
  step = std::move(next);
  if (!outcome) return true;
  if (!outcome->grant) {
    hooks_.refused(*outcome);
    return false;
  }
  if (outcome->grant->is_used_up) {
    hooks_.granted(*outcome->grant);
    return false;
  }
  hold_.emplace(kondctl::HeldClaim{wish_.kind, wish_.primitive, wish_.claim, wish_.pod.has_value(), *outcome->grant},
                settings_, now.mono);
  hooks_.granted(*outcome->grant);
  DialogueStep first;
  const bool goes_on = hold(kondctl::Woken{}, now, first);
  append(step, std::move(first));
  return goes_on;
}

bool SimTenure::hold(const DialogueEvent& event, Now now, DialogueStep& step) {
  DialogueStep all;
  bool goes_on = true;
  const auto take = [&](kondctl::HoldStep next) {
    if (next.lost_at) hooks_.renewed(*next.lost_at);
    if (next.loss) hooks_.lost(*next.loss);
    if (next.finished) hooks_.released();
    goes_on = goes_on && !next.finished;
    append(all, std::move(next));
  };
  take(hold_->resume(event, now));
  while (std::exchange(told_, false)) take(hold_->resume(kondctl::Woken{}, now));
  step = std::move(all);
  return goes_on;
}

}  // namespace konductor::sim
