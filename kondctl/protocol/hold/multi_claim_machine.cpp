#include "kondctl/protocol/hold/multi_claim_machine.hpp"

#include "core/model/acquisition_order.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::kondctl {
namespace {

// An id has the number of the part in its highest bits, and below them the number of the attempt.
constexpr unsigned part_shift = 58;
constexpr std::uint64_t ids_of_attempt = std::uint64_t{1} << 34U;

std::optional<std::size_t> part_meant_by(const MachineEvent& event) {
  if (const auto* one = std::get_if<ResponseReceived>(&event)) return one->id >> part_shift;
  if (const auto* one = std::get_if<ObjectUpdated>(&event)) return one->watch >> part_shift;
  if (const auto* one = std::get_if<ObjectDeleted>(&event)) return one->watch >> part_shift;
  if (const auto* one = std::get_if<WatchEnded>(&event)) return one->watch >> part_shift;
  return std::nullopt;
}

}  // namespace

MultiClaimMachine::MultiClaimMachine(std::vector<RequiredClaim> needs, MonoTime started) : started_(started) {
  core::put_identities_first(needs,
                             [](const RequiredClaim& need) { return std::pair(need.request.kind, need.has_identity); });
  std::size_t consumed = 0;
  for (RequiredClaim& need : needs) {
    need.settings.ids_after = std::uint64_t{parts_.size()} << part_shift;
    // A claim that stayed in line could be granted while its Pod does not hold the earlier ones.
    need.settings.stays_in_line = needs.size() == 1;
    if (need.request.kind->consumes()) ++consumed;
    parts_.push_back({std::move(need)});
  }
  reserved_from_ = parts_.size() - (consumed > 1 ? consumed : 0);
}

MultiClaimStep MultiClaimMachine::resume(const MachineEvent& event, Now now) {
  if (is_finished_) return {};
  now_ = now;
  if (const auto* signalled = std::get_if<Signalled>(&event)) on_signal(signalled->signal);
  if (const auto index = part_meant_by(event); index && *index < parts_.size()) drive(*index, event);
  if (now.mono >= parts_.front().need.settings.deadline.value_or(MonoTime::max())) on_timeout();
  for (std::size_t i = 0; i < parts_.size(); ++i)
    if (parts_[i].attempt.wake_at.value_or(MonoTime::max()) <= now.mono) drive(i, Woken{});
  while (!is_finished_ && advance()) {
  }
  for (const Part& part : parts_) step_.wake_at = earlier(step_.wake_at, part.attempt.wake_at);
  if (!watches_.empty()) {
    step_.watch = std::move(watches_.front());
    watches_.pop_front();
    if (!watches_.empty()) step_.wake_at = now.mono;
  }
  return std::exchange(step_, {});
}

void MultiClaimMachine::release(MonoTime until, bool has_begun, bool succeeded) {
  for (auto& [need, attempt] : parts_) {
    if (!attempt.holding) continue;
    if (has_begun || !need.request.kind->reports_unused_grants) {
      attempt.holding->release(until, succeeded);
    } else {
      attempt.holding->give_back(until);
    }
    attempt.wake_at = MonoTime{};
  }
}

const ClaimRequest* MultiClaimMachine::awaited() const {
  for (const auto& [need, attempt] : parts_) {
    if (attempt.asking && !attempt.is_announced && !attempt.is_leaving &&
        reservation_of(attempt) != core::ReservationState::reserved)
      return &need.request;
  }
  return nullptr;
}

std::vector<Error> MultiClaimMachine::renewal_problems() const {
  std::vector<Error> problems;
  for (const Part& part : parts_)
    if (const auto& holding = part.attempt.holding; holding && holding->renewal_problem())
      problems.push_back(*holding->renewal_problem());
  return problems;
}

// ---- the machines of the parts

void MultiClaimMachine::drive(std::size_t index, const MachineEvent& event) {
  auto& [need, attempt] = parts_[index];
  if (!attempt.asking) return on_holding(index, event);
  ClaimStep next = attempt.asking->resume(event, now_);
  if (need.inspect) need.inspect(next);
  const ClaimStanding standing = attempt.asking->standing();
  if (work_.created == 0) work_ = standing.work;
  attempt.queued_since = standing.is_queued ? earlier(attempt.queued_since, now_.mono) : std::nullopt;
  const auto outcome = std::move(next.finish);
  take(index, std::move(next));
  if (outcome) on_outcome(index, *outcome);
}

void MultiClaimMachine::take(std::size_t index, MachineStep step) {
  std::ranges::move(step.send, std::back_inserter(step_.send));
  std::ranges::move(step.notes, std::back_inserter(step_.notes));
  if (step.watch) watches_.emplace_back(std::move(*step.watch)).lane = index;
  step_.prepare = step_.prepare || step.prepare;
  parts_[index].attempt.wake_at = step.wake_at;
}

void MultiClaimMachine::on_outcome(std::size_t index, const ClaimOutcome& outcome) {
  auto& [need, attempt] = parts_[index];
  ClaimRequest& request = need.request;
  if (!outcome.grant) {
    const bool is_dropped = std::exchange(attempt, {}).is_leaving;
    if (!is_dropped && !failure_) failure_ = outcome.is_done_already ? ExitCode::done : outcome.code;
    if ((is_dropped && !outcome.leaves_claim) || outcome.message.empty()) return;
    if (outcome.is_done_already) return step_.notes.push_back({outcome.message});
    step_.causes.push_back(outcome.cause);
    return step_.errors.push_back(outcome.message);
  }
  attempt.asking.reset();
  attempt.grant = *outcome.grant;
  request.claim.name = attempt.grant.claim;
  attempt.holding.emplace(
      HeldClaim{request.kind, request.primitive, request.claim, request.pod.has_value(), attempt.grant}, need.settings,
      now_.mono);
  // An operator of a former release knows no intent.
  if (attempt.is_announced && !attempt.grant.adopted) return drop(index);
  if (request.intent == core::Intent::reserve)
    step_.notes.push_back(
        {subject_of(request) +
             " was used up at once, also if the command does not start: upgrade the operator, which cannot reserve",
         Topic::setup});
  on_holding(index, Woken{});
}

void MultiClaimMachine::on_holding(std::size_t index, const MachineEvent& event) {
  auto& [need, attempt] = parts_[index];
  if (!attempt.holding) return;
  HoldStep next = attempt.holding->resume(event, now_);
  if (next.lost_at) attempt.grant.lost_at = std::max(attempt.grant.lost_at, *next.lost_at);
  if (next.lost_at && !granted_.empty()) {
    granted_[index].grant.lost_at = attempt.grant.lost_at;
    step_.lost_at = combined_expiry(granted_).lost_at;
  }
  // A request to leave names its primitive already.
  if (next.loss && !next.loss->is_planned && parts_.size() > 1)
    next.loss->why.insert(0, subject_of(need.request) + ": ");
  if (next.loss && (!granted_.empty() || !failure_)) step_.causes.push_back(next.loss->cause);
  if (next.loss && !granted_.empty()) {
    step_.losses.push_back(*next.loss);
  } else if (next.loss && !failure_) {
    failure_ = ExitCode::lost;
    step_.errors.push_back("the command was not started, because a claim was lost during the wait for another: " +
                           next.loss->why);
  }
  if (!next.problem.empty()) problems_ += (problems_.empty() ? "" : "; ") + next.problem;
  const bool is_over = next.finished;
  take(index, std::move(next));
  if (is_over) attempt = {};
}

void MultiClaimMachine::on_signal(Signal signal) {
  const ClaimRequest* request = awaited();
  for (std::size_t i = 0; i < parts_.size(); ++i)
    if (&parts_[i].need.request == request) drive(i, Signalled{signal});
  // Ctrl-C does not wait for the releases.
  is_finished_ = request == nullptr && failure_ && signal == Signal::interrupt;
  if (is_finished_) step_.finish = failure_;
  if (!failure_) failure_ = signal == Signal::interrupt ? ExitCode::interrupted : ExitCode::terminated;
}

/// Only the awaited claim can say why the time was not enough.
void MultiClaimMachine::on_timeout() {
  const ClaimRequest* request = awaited();
  if (request == nullptr || failure_) return;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const Attempt& attempt = parts_[i].attempt;
    if (&parts_[i].need.request != request && attempt.asking && !attempt.asking->standing().is_withdrawn) drop(i);
  }
}

// ---- what comes next

bool MultiClaimMachine::advance() {
  if (failure_) return wind_up();
  if (!granted_.empty()) {
    is_finished_ = std::ranges::all_of(parts_, &Attempt::is_idle, &Part::attempt);
    if (is_finished_) step_.released = problems_;
    return false;
  }
  const auto lacked = std::ranges::find_if_not(parts_, &Attempt::has_grant, &Part::attempt);
  const auto index = static_cast<std::size_t>(lacked - parts_.begin());
  return index < reserved_from_ ? take_in_order(index) : take_together();
}

/// `index` is the first part without a grant. If it has to wait, the later parts announce the work.
bool MultiClaimMachine::take_in_order(std::size_t index) {
  const Attempt& attempt = parts_[index].attempt;
  if (attempt.is_idle()) {
    op(index, core::Intent::acquire);
    return true;
  }
  if (attempt.asking && attempt.is_announced) {
    confirm(index);
    return true;
  }
  if (!attempt.queued_since) return false;
  for (std::size_t later = index + 1; later < reserved_from_; ++later) {
    const RequiredClaim& need = parts_[later].need;
    const bool was_announced = need.request.intent == core::Intent::announce;
    if (!need.request.kind->orders_work || !need.has_identity || !need.request.wait || was_announced) continue;
    if (const MonoTime at = *attempt.queued_since + core::immediate_grant_window; now_.mono < at) {
      step_.wake_at = at;
      return false;
    }
    op(later, core::Intent::announce);
    return true;
  }
  return false;
}

bool MultiClaimMachine::take_together() {
  using Kind = core::ReservationStep::Kind;
  std::vector<core::ReservationState> states;
  std::optional<Duration> waited;
  for (std::size_t i = reserved_from_; i < parts_.size(); ++i) {
    const Attempt& attempt = parts_[i].attempt;
    if (attempt.is_leaving) return false;
    if (states.emplace_back(reservation_of(attempt)) == core::ReservationState::waiting && !waited)
      waited = now_.mono - attempt.queued_since.value_or(now_.mono);
  }
  const auto next = core::next_reservation_step(states, waited.value_or(Duration{0}), yields_);
  const std::size_t index = reserved_from_ + next.index;
  switch (next.kind) {
    case Kind::wait:
      if (next.wait_for) step_.wake_at = now_.mono + *next.wait_for;
      return false;
    case Kind::reserve: op(index, core::Intent::reserve); break;
    case Kind::confirm: confirm(index); break;
    case Kind::yield: ++yields_; [[fallthrough]];
    case Kind::drop:
      if (const ClaimRequest& request = parts_[index].need.request; !request.wait) {
        failure_ = ExitCode::not_available;
        const ClaimOutcome outcome = not_available_now(request, ": it did not last until all others were granted");
        step_.errors.push_back(outcome.message);
        step_.causes.push_back(outcome.cause);
      }
      drop(index);
      break;
    case Kind::start:
      for (const Part& part : parts_) granted_.push_back({part.need.request, part.attempt.grant});
      step_.granted = combined_expiry(granted_);
      break;
  }
  return true;
}

/// The claims that wait go first, so that none is ever held without the earlier ones.
bool MultiClaimMachine::wind_up() {
  const bool is_asking = std::ranges::any_of(parts_, [](const Part& part) { return part.attempt.asking.has_value(); });
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const Attempt& attempt = parts_[i].attempt;
    if (attempt.asking ? attempt.asking->standing().is_withdrawn : is_asking || !attempt.has_grant()) continue;
    drop(i);
    return true;
  }
  is_finished_ = std::ranges::all_of(parts_, &Attempt::is_idle, &Part::attempt);
  if (is_finished_) step_.finish = failure_;
  if (is_finished_ && !problems_.empty()) step_.notes.push_back({problems_});
  return false;
}

void MultiClaimMachine::op(std::size_t index, core::Intent intent) {
  auto& [need, attempt] = parts_[index];
  const MonoTime begins = work_.created == 0 ? started_ : now_.mono;
  need.settings.waited = begins - started_;
  need.settings.ids_after += ids_of_attempt;
  need.request.intent = intent;
  need.request.work = need.has_identity ? work_ : core::WorkAge{};
  ClaimRequest request = need.request;
  request.enclosing = enclosing_of(index);
  attempt.is_announced = intent == core::Intent::announce;
  attempt.asking.emplace(std::move(request), need.settings, begins);
  drive(index, Woken{});
}

void MultiClaimMachine::confirm(std::size_t index) {
  auto& [need, attempt] = parts_[index];
  need.request.intent = core::Intent::acquire;
  attempt.is_announced = false;
  if (attempt.asking) attempt.asking->confirm(enclosing_of(index));
  drive(index, Woken{});
}

void MultiClaimMachine::drop(std::size_t index) {
  Attempt& attempt = parts_[index].attempt;
  attempt.is_leaving = true;
  if (!attempt.holding) return drive(index, Signalled{Signal::terminate});
  attempt.holding->give_back(now_.mono + release_timeout);
  drive(index, Woken{});
}

core::ReservationState MultiClaimMachine::reservation_of(const Attempt& attempt) const {
  if (attempt.asking) return attempt.asking->standing().reservation;
  if (!attempt.holding) return core::ReservationState::absent;
  return now_.mono > attempt.grant.void_at ? core::ReservationState::lost : core::ReservationState::granted;
}

std::vector<std::string> MultiClaimMachine::enclosing_of(std::size_t index) const {
  std::vector<std::string> uids = parts_[index].need.request.enclosing;
  for (std::size_t i = 0; i < index; ++i) {
    const Attempt& attempt = parts_[i].attempt;
    if (attempt.has_grant()) uids.push_back(attempt.grant.uid);
    if (attempt.asking && i >= reserved_from_) uids.push_back(attempt.asking->standing().uid);
  }
  return uids;
}

}  // namespace konductor::kondctl
