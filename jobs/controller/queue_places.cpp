#include "jobs/controller/queue_places.hpp"

#include "jobs/claims/demand.hpp"
#include "jobs/controller/next_step.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::jobs {
namespace {

using namespace std::chrono_literals;

/// For this long a workload counts as part of the crowd that an opening has released. That also bounds its wait for a
/// rival, whose claim may never come.
constexpr kube::Duration crowd_time = 5s;
constexpr kube::Duration rival_poll = 100ms;

BlockedLocks::Lock lock_of(const Workload& workload, const Requirement& requirement) {
  BlockedLocks::Lock lock{primitive_path(workload, requirement)};
  if (const auto found = requirement.fields.find(requirement.kind->identity_field); found != requirement.fields.end())
    lock.identity = found->second;
  return lock;
}

std::optional<Demand> waiting_since(std::optional<Demand> demand, std::int64_t since) {
  if (demand) demand->since = since;
  return demand;
}

}  // namespace

void QueuePlaces::update(const std::string& key, const KnownWorkload& known, const Requirements& requirements,
                         const Wait& wait, kube::Now now, StepContext& context) {
  if (!known.workload || !known.workload->suspended || known.workload->is_over() || requirements.all.empty())
    return forget(key);
  const Workload& workload = *known.workload;
  PerWorkload& state = workloads_[key];
  if (!state.since) state.since = begin_wait(workload, known.claims, now.server);
  // The claim on a single lock is created at once, and only once, so it has the right place by itself.
  state.keeps_place = requirements.all.size() > 1 || requirements.all.front().is_consumed();
  const Asker asker{workload,
                    known.claims,
                    requirements,
                    {-requirements.options.priority.value_or(0), state.since->time_since_epoch().count(), key,
                     wait.acknowledged.value_or(now.mono)},
                    now};

  const Requirement* awaited = awaited_lock(known.claims, requirements);
  if (awaited != nullptr && wait.acknowledged) {
    auto lock = lock_of(workload, *awaited);
    if (core::is_only_queued(awaited_claim(known.claims)->claim)) lock.identity.reset();
    blocked_.put(lock, asker.waiter);
  } else {
    blocked_.remove(key);
  }
  if (awaited != nullptr && context.has_waited) state.has_queued = true;
  context.has_queued = state.has_queued;
  if (awaited != nullptr && held_grant(known.claims) != nullptr) {
    // The workload need not find out for itself what a workload ahead of it has found out.
    const auto first = first_waiter(asker, *awaited);
    const bool follows_long_wait = first && *first < asker.waiter;
    const auto brief_until = asker.waiter.acknowledged + parts_.settings.brief_wait;
    if (follows_long_wait) context.has_waited = true;
    context.waits_briefly = !follows_long_wait && now.mono < brief_until;
    if (context.waits_briefly && context.has_waited) parts_.due.add(key, brief_until);
  }

  follow_opening(asker, context);
  join_throttled(asker, wait.for_consumed, context);
  join_queue(asker, context);
  wake(starters_.put(key, waiting_since(start_demand_of(workload, known.claims, requirements), asker.waiter.since)));
  context.is_paced = !starters_.may_ask(key);
}

/// Returns a time near `now` that is later than all that it has returned before.
kube::WallTime QueuePlaces::tick(kube::WallTime now) {
  last_tick_ = std::max(now, last_tick_ + kube::Duration{1});
  return last_tick_;
}

/// A workload waits since its creation, so every leader finds the same second. A second run waits from now on.
kube::WallTime QueuePlaces::begin_wait(const Workload& workload, const Claims& claims, kube::WallTime now) {
  const kube::WallTime created{kube::Duration{workload.created}};
  // An administrator of the namespace can edit its claims, and must not gain an earlier place elsewhere by that.
  for (const auto& managed : claims)
    if (managed.claim.spec.head_start > 0 && !was_started_with(workload, managed))
      return std::max(created, kube::WallTime{kube::Duration{managed.claim.queued_at()}});
  const bool has_run = workload.has_annotation(started_annotation) && !workload.has_annotation(waiting_annotation);
  if (workload.was_started || has_run) return tick(now);
  // The workloads of one second come here in the order of their creation. If that second is over, they share its last
  // tenth in that order.
  constexpr std::uint64_t tenth = 100'000;
  const kube::Duration in_tenth{static_cast<std::int64_t>(waits_begun_++ % tenth)};
  return std::clamp(tick(now), created, created + 900ms + in_tenth);
}

void QueuePlaces::follow_opening(const Asker& asker, StepContext& context) {
  PerWorkload& state = workloads_.at(asker.waiter.key);
  if (waits_outside(asker.claims, asker.requirements)) {
    Opening opening{.was_closed = state.opening && state.opening->was_closed};
    for (const Requirement& requirement : asker.requirements.all) {
      if (requirement.is_closed()) opening.was_closed = true;
      if (requirement.kind->mode == core::Mode::granted && !requirement.kind->closes)
        opening.primitives.push_back(primitive_path(asker.workload, requirement));
    }
    leave_opening(state);
    for (const std::string& primitive : opening.primitives) ++at_openings_[primitive];
    state.opening = std::move(opening);
    return;
  }
  context.announces_first = state.announces_first;
  if (!state.opening) return;
  if (!state.opening->opened_at) state.opening->opened_at = asker.now.mono;
  if (asker.now.mono >= *state.opening->opened_at + crowd_time) return leave_opening(state);
  const bool has_asked =
      awaited_claim(asker.claims) != nullptr || std::ranges::any_of(asker.claims, &ManagedClaim::holds);
  if (!has_asked) context.awaits_rival = awaits_newer_rival(asker);
}

void QueuePlaces::leave_opening(PerWorkload& state) {
  state.announces_first = false;
  if (!state.opening) return;
  for (const std::string& primitive : state.opening->primitives) {
    const auto count = at_openings_.find(primitive);
    --count->second;
    if (count->second == 0) at_openings_.erase(count);
  }
  state.opening.reset();
}

/// The oldest workloads ask first. So in a large crowd, outdated work would be granted before the operator has heard of
/// the work that supersedes it.
bool QueuePlaces::awaits_newer_rival(const Asker& asker) {
  const auto rival = parts_.view.unannounced_rival(asker.workload, asker.requirements);
  if (!rival) return false;
  workloads_[*rival].announces_first = true;
  parts_.due.add_first(*rival);
  parts_.due.add(asker.waiter.key, asker.now.mono + rival_poll);
  return true;
}

void QueuePlaces::join_throttled(const Asker& asker, kube::Duration consumed_wait, StepContext& context) {
  const std::string& key = asker.waiter.key;
  const auto demand =
      waiting_since(throttled_demand_of(asker.workload, asker.claims, asker.requirements), asker.waiter.since);
  // A workload that has exceeded long_wait remains a long waiter for as long as it waits for a consumed grant.
  const bool waits_long =
      demand && awaits_consumed_grant(asker.claims) && (consumed_wait >= long_wait || long_waiters_.contains(key));
  long_waiters_.put(key, waits_long ? demand : std::nullopt);
  context.expects_long_wait = demand && long_waiters_.has_queue(demand->queue);
  // A new leader has empty queues. It recognizes a throttled workload by a reservation without the held grants.
  context.is_throttled =
      demand && (waits_long || throttled_.contains(key) || reserves_without_held(asker.claims, asker.requirements));
  wake(throttled_.put(key, context.is_throttled ? demand : std::nullopt));
  context.follows_throttled = !throttled_.may_ask(key);
  context.insists_while_throttled = throttled_.insists(key);
}

void QueuePlaces::join_queue(const Asker& asker, StepContext& context) {
  const std::string& key = asker.waiter.key;
  if (!lacks_held(asker.claims, asker.requirements)) wake(queues_.widen(key));
  // Workloads that need the same held grants but other consumed grants must not wait behind a throttled workload.
  const bool stands_aside = context.is_throttled && !competes_for_held(asker.claims);
  auto demand = stands_aside ? std::nullopt : demand_of(asker.workload, asker.claims, asker.requirements);
  context.is_starved = demand && demand->is_starved;
  const bool may_choose = demand && !context.is_starved && !asker.requirements.options.forbids_waiting();
  wake(queues_.put(key, waiting_since(std::move(demand), asker.waiter.since)));
  context.insists = queues_.insists(key);
  context.has_peers = queues_.has_peers(key);

  const Requirement* awaited = awaited_lock(asker.claims, asker.requirements);
  if (awaited != nullptr) {
    const std::string primitive = primitive_path(asker.workload, *awaited);
    if (grant_to_give_back(*awaited_claim(asker.claims), asker.claims, asker.requirements, context) != nullptr)
      wake(queues_.narrow(key, primitive));
    context.is_misplaced = queues_.bottleneck_of(key).value_or(primitive) != primitive && !queues_.may_ask(key);
  } else if (may_choose) {
    context.first_choice = first_choice(asker);
  }
  context.may_ask = queues_.may_ask(key) && !context.follows_throttled;
}

/// A lock that the workload takes before it has to wait is idle, and must be given back. So the workload asks first
/// where it is most likely to wait:
/// 1. For a key that other workloads have too. Only that key's work suffers if this grant is idle.
/// 2. Where the first of the workloads ahead of it waits, because that one has come furthest.
/// 3. Where its queue last had to wait, or else where workloads behind it wait. These would get the lock first if it
///    had no claim there.
const Requirement* QueuePlaces::first_choice(const Asker& asker) const {
  const Requirement* choice = nullptr;
  const auto bottleneck = queues_.bottleneck_of(asker.waiter.key);
  std::optional<BlockedLocks::Waiter> first;
  for (const Requirement& requirement : asker.requirements.all) {
    if (!requirement.is_held() || is_met(requirement, asker.claims)) continue;
    if (requirement.kind->holders_report) return nullptr;  // it may say that the work needs no lock at all
    const auto lock = lock_of(asker.workload, requirement);
    if (lock.identity && queues_.has_peers(asker.waiter.key)) return &requirement;
    auto waiter = first_waiter(asker, requirement);
    if (lock.primitive == bottleneck) waiter = std::min(waiter.value_or(asker.waiter), asker.waiter);
    if (!waiter || (first && *first <= *waiter)) continue;
    first = waiter;
    choice = &requirement;
  }
  return choice;
}

std::optional<BlockedLocks::Waiter> QueuePlaces::first_waiter(const Asker& asker, const Requirement& lock) const {
  return blocked_.first_waiter(lock_of(asker.workload, lock), asker.now.mono - parts_.settings.brief_wait);
}

ClaimPlace QueuePlaces::place_for(const Workload& workload, const Step& step, kube::WallTime now) {
  ClaimPlace place{.requested_at = tick(now)};
  const auto found = workloads_.find(workload.key());
  const core::KindDeclaration& kind = *step.requirement->kind;
  if (found == workloads_.end() || kind.mode != core::Mode::granted) return place;
  const PerWorkload& state = found->second;
  if (state.keeps_place) place.waiting_since = state.since;
  // Collecting claims delays them. That is worth it only if others come too, which a pipeline's single step rules out.
  const auto crowd = at_openings_.find(primitive_path(workload, *step.requirement));
  place.is_after_opening =
      state.opening && crowd != at_openings_.end() && (state.opening->was_closed || crowd->second > 1);
  return place;
}

void QueuePlaces::stand_aside(const std::string& key) {
  wake(queues_.put(key, std::nullopt));
  wake(throttled_.put(key, std::nullopt));
  wake(starters_.put(key, std::nullopt));
  long_waiters_.put(key, std::nullopt);
  blocked_.remove(key);
}

void QueuePlaces::forget(const std::string& key) {
  stand_aside(key);
  if (auto state = workloads_.extract(key)) leave_opening(state.mapped());
}

void QueuePlaces::wake(const WaitQueues::Keys& keys) {
  for (const std::string& key : keys) parts_.due.add(key);
}

}  // namespace konductor::jobs
