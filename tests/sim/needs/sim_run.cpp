#include "tests/sim/needs/sim_run.hpp"

#include "core/model/acquisition_order.hpp"

#include <algorithm>
#include <utility>

namespace konductor::sim::needs {
namespace {

std::vector<kondctl::RequiredClaim> needs_of(const Cast& cast, const Work& work) {
  std::vector<kondctl::RequiredClaim> all;
  for (const Use& use : work.uses) {
    const Object& object = cast.objects[use.object];
    kondctl::ClaimRequest request;
    request.kind = &object.kind();
    request.primitive = {home, object.name};
    request.claim = {home, work.name + "-" + object.name};
    request.holder = "run/" + work.name;
    request.priority = work.priority;
    request.ttl = std::chrono::seconds{30};
    request.wait = true;
    if (use.units > 1) request.fields.push_back({"spec." + request.kind->units_field, std::to_string(use.units)});
    if (!use.key.empty()) request.fields.push_back({"spec.key", '"' + use.key + '"'});
    if (use.reads) request.fields.push_back({"spec.mode", R"("Read")"});
    all.push_back({std::move(request), {}, !use.key.empty()});
  }
  std::ranges::sort(all, {}, [](const kondctl::RequiredClaim& one) {
    return core::acquisition_rank(*one.request.kind, one.request.primitive.ns, one.request.primitive.name);
  });
  // Each lane serves one claim here, so the lanes must have the machine's order.
  core::order_consumed_grants(all, [](const auto& one) { return std::pair(one.request.kind, one.has_identity); });
  const auto consumed = std::ranges::find_if(all, [](const auto& one) { return one.request.kind->consumes(); });
  std::stable_partition(consumed, all.end(), [](const auto& one) { return one.request.kind->closes; });
  return all;
}

}  // namespace

SimRun::SimRun(World& world, const Cast& cast, Work& work)
    : world_(world),
      work_(work),
      needs_(needs_of(cast, work)),
      tenure_(needs_, {.recovers = true}, world.mono(Duration{0})) {
  for (const auto& need : needs_) {
    const SimDialogue::Start start{
        work.name, need.request.kind->claim_resource(), need.request.claim, {world, Duration{0}, Duration{0}}};
    lanes_.emplace_back(world, start, [this, is_first = lanes_.empty()](const auto& event, kube::Now now, auto& step) {
      if (is_first) return resume(event, now, step);
      lanes_.front().tell(event);
      return true;
    });
  }
  lanes_.front().tell(kondctl::Woken{});
}

void SimRun::on_commit(const Commit& commit) {
  for (auto& lane : lanes_) lane.on_commit(commit);
}

void SimRun::kill() {
  lanes_.clear();
  if (work_.ended) return;
  work_.ended = world_.wall();
  work_.failure = "killed";
}

bool SimRun::resume(const kondctl::MachineEvent& event, kube::Now now, kondctl::MachineStep& step) {
  kondctl::HoldingSessionStep next = tenure_.resume(event, now);
  for (const auto& error : next.errors) work_.failure += error;
  if (next.finish) work_.ended = world_.wall();
  if (next.granted) {
    work_.started = world_.wall();
    ends_at_ = now.mono + work_.takes;
  }
  const bool may_work = std::ranges::all_of(next.notices, &kondctl::HoldNotice::allows_work);
  if (ends_at_ && (now.mono >= *ends_at_ || !may_work)) {
    ends_at_.reset();
    work_.ended = world_.wall();
    tenure_.release({.result = core::WorkResult::succeeded});
    next.wake_at = now.mono;
  }
  if (const auto watch = std::exchange(next.watch, std::nullopt)) lanes_[watch->lane].watch(*watch);
  const bool goes_on = !next.finish && !next.released;
  step = std::move(next);
  step.wake_at = kondctl::earlier(step.wake_at, ends_at_);
  return goes_on;
}

}  // namespace konductor::sim::needs
