#include "kondctl/protocol/hold/multi_claim_machine.hpp"

#include "core/model/acquisition_order.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

// Each part runs a ClaimMachine until its claim is granted, and then a HoldMachine. resume() passes an event to the
// machine of its part, and then calls advance() until nothing is left to do. `parts_` has this order:
//
// 1. The parts before `reserved_from_` are acquired one after the other.
// 2. The next `closing_` parts have primitives that can close. They are reserved first in time, although they come
//    later in the order.
// 3. The remaining parts are the other consumed grants, which are reserved last.

namespace konductor::kondctl {
namespace {

// A request or watch id has the index of its part in the highest bits, and below them the number of the attempt.
constexpr unsigned part_shift = 58;
constexpr std::uint64_t ids_per_attempt = std::uint64_t{1} << 34U;

std::optional<std::size_t> part_index_of(const MachineEvent& event) {
  if (const auto* match = std::get_if<ResponseReceived>(&event)) return match->id >> part_shift;
  if (const auto* match = std::get_if<ObjectUpdated>(&event)) return match->watch >> part_shift;
  if (const auto* match = std::get_if<ObjectDeleted>(&event)) return match->watch >> part_shift;
  if (const auto* match = std::get_if<WatchEnded>(&event)) return match->watch >> part_shift;
  return std::nullopt;
}

}  // namespace

MultiClaimMachine::MultiClaimMachine(std::vector<RequiredClaim> required_claims, MonoTime started) : started_(started) {
  core::order_consumed_grants(required_claims, [](const RequiredClaim& required) {
    return std::pair(required.request.kind, required.has_identity);
  });
  const auto closes = [](const RequiredClaim& required) { return required.request.kind->closes; };
  // A single claim simply waits until its primitive opens, because there is no other claim to give up.
  if (required_claims.size() > 1) closing_ = static_cast<std::size_t>(std::ranges::count_if(required_claims, closes));
  std::size_t consumed = 0;
  for (RequiredClaim& required : required_claims) {
    required.settings.ids_after = std::uint64_t{parts_.size()} << part_shift;
    // A claim that stayed queued after SIGTERM could be granted while its Pod does not hold the earlier claims.
    if (required_claims.size() > 1) required.settings.stays_queued = false;
    if (required.request.kind->consumes()) ++consumed;
    parts_.push_back({std::move(required)});
  }
  // A single consumed grant needs no reservation, unless its primitive can close while other claims wait.
  reserved_from_ = parts_.size() - (consumed > 1 ? consumed : closing_);
}

MultiClaimStep MultiClaimMachine::resume(const MachineEvent& event, Now now) {
  if (is_finished_) return {};
  now_ = now;
  if (const auto* signalled = std::get_if<Signalled>(&event)) on_signal(signalled->signal);
  if (const auto index = part_index_of(event); index && *index < parts_.size()) resume_part(*index, event);
  if (now.mono >= parts_.front().required.settings.deadline.value_or(MonoTime::max())) on_timeout();
  for (std::size_t i = 0; i < parts_.size(); ++i)
    if (parts_[i].attempt.wake_at.value_or(MonoTime::max()) <= now.mono) resume_part(i, Woken{});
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

void MultiClaimMachine::release(MonoTime until, bool has_begun, core::WorkResult result) {
  for (auto& [required, attempt] : parts_) {
    if (!attempt.holding) continue;
    if (has_begun || !required.request.kind->reports_unused_grants) {
      attempt.holding->release(until, result);
    } else {
      attempt.holding->give_back(until);
    }
    attempt.wake_at = MonoTime{};  // at once
  }
}

const ClaimRequest* MultiClaimMachine::awaited() const {
  for (const auto& [required, attempt] : parts_) {
    const bool is_requested = attempt.acquiring && !attempt.is_announced && !attempt.is_leaving;
    if (is_requested && reservation_of(attempt) != core::ReservationState::reserved) return &required.request;
  }
  for (const auto& [required, attempt] : parts_)
    if (attempt.is_announced && !attempt.is_leaving) return &required.request;
  return nullptr;
}

std::vector<Error> MultiClaimMachine::renewal_errors() const {
  std::vector<Error> errors;
  for (const Part& part : parts_)
    if (const auto& holding = part.attempt.holding; holding && holding->renewal_error())
      errors.push_back(*holding->renewal_error());
  return errors;
}

MachineSettings MultiClaimMachine::spare_settings() const {
  MachineSettings settings = static_cast<const MachineSettings&>(parts_.front().required.settings);
  settings.ids_after = std::uint64_t{parts_.size()} << part_shift;
  return settings;
}

// ---- the machines of the parts

void MultiClaimMachine::resume_part(std::size_t index, const MachineEvent& event) {
  auto& [required, attempt] = parts_[index];
  if (!attempt.acquiring) return resume_holding(index, event);
  ClaimStep next = attempt.acquiring->resume(event, now_);
  if (required.inspect) required.inspect(next);
  const AcquireState state = attempt.acquiring->state();
  if (work_.created == 0) work_ = state.work;
  if (user_.empty()) user_ = state.user;
  if (required.request.kind->closes && state.has_verdict) opening_ = Opening{};
  attempt.queued_since = state.is_queued ? earlier(attempt.queued_since, now_.mono) : std::nullopt;
  const auto outcome = std::move(next.finish);
  merge_step(index, std::move(next));
  if (outcome) on_outcome(index, *outcome);
}

void MultiClaimMachine::merge_step(std::size_t index, MachineStep step) {
  std::ranges::move(step.send, std::back_inserter(step_.send));
  std::ranges::move(step.notes, std::back_inserter(step_.notes));
  if (step.watch) {
    step.watch->lane = index;
    watches_.push_back(std::move(*step.watch));
  }
  step_.prepare = step_.prepare || step.prepare;
  parts_[index].attempt.wake_at = step.wake_at;
}

void MultiClaimMachine::on_outcome(std::size_t index, const ClaimOutcome& outcome) {
  auto& [required, attempt] = parts_[index];
  ClaimRequest& request = required.request;
  if (!outcome.grant) {
    const bool is_dropped = attempt.is_leaving;  // this machine has withdrawn the claim itself
    attempt = {};
    // If another holder has already done the work, the command does not start either, but kondctl exits with 0.
    if (!is_dropped && !failure_) failure_ = outcome.is_done_already ? ExitCode::done : outcome.code;
    // A claim that this machine has dropped needs a message only if it could not be deleted.
    if ((is_dropped && !outcome.leaves_claim) || outcome.message.empty()) return;
    if (outcome.is_done_already) return step_.notes.push_back({outcome.message});
    step_.causes.push_back(outcome.cause);
    return step_.errors.push_back(outcome.message);
  }
  attempt.acquiring.reset();
  attempt.grant = *outcome.grant;
  request.claim.name = attempt.grant.claim;  // the claim may have a fallback name
  attempt.holding.emplace(
      HeldClaim{request.kind, request.primitive, request.claim, request.pod.has_value(), attempt.grant},
      required.settings, now_.mono);
  resume_holding(index, Woken{});
}

void MultiClaimMachine::resume_holding(std::size_t index, const MachineEvent& event) {
  Attempt& attempt = parts_[index].attempt;
  if (!attempt.holding) return;
  HoldStep next = attempt.holding->resume(event, now_);
  if (next.lost_at) attempt.grant.lost_at = std::max(attempt.grant.lost_at, *next.lost_at);
  if (next.lost_at && !granted_.empty()) {
    granted_[index].grant.lost_at = attempt.grant.lost_at;
    step_.lost_at = combined_expiry(granted_).lost_at;
  }
  if (next.loss) on_loss(index, *next.loss);
  if (!next.problem.empty()) {
    if (!release_errors_.empty()) release_errors_ += "; ";
    release_errors_ += next.problem;
  }
  const bool is_over = next.finished;
  merge_step(index, std::move(next));
  if (is_over) attempt = {};
}

/// If the work has started, passes the loss on, so that the work is stopped. Before that, the loss fails the command.
void MultiClaimMachine::on_loss(std::size_t index, ClaimLoss loss) {
  // The message of a revocation already names its primitive.
  if (!loss.is_planned && parts_.size() > 1) loss.why.insert(0, subject_of(parts_[index].required.request) + ": ");
  if (!granted_.empty()) {
    step_.causes.push_back(loss.cause);
    step_.losses.push_back(std::move(loss));
  } else if (!failure_) {
    failure_ = ExitCode::lost;
    step_.causes.push_back(loss.cause);
    step_.errors.push_back("the command was not started, because a claim was lost during the wait for another: " +
                           loss.why);
  }
}

/// Passes the signal only to the awaited claim, which withdraws itself and reports the signal. `failure_` then makes
/// advance() give up the other claims.
void MultiClaimMachine::on_signal(Signal signal) {
  const ClaimRequest* request = awaited();
  for (std::size_t i = 0; i < parts_.size(); ++i)
    if (&parts_[i].required.request == request) resume_part(i, Signalled{signal});
  // If the machine has already failed and only cleans up, Ctrl-C ends it at once.
  is_finished_ = request == nullptr && failure_ && signal == Signal::interrupt;
  if (is_finished_) step_.finish = failure_;
  if (!failure_) failure_ = signal == Signal::interrupt ? ExitCode::interrupted : ExitCode::terminated;
}

/// Drops the other waiting claims, so that only the awaited claim reports the timeout: only it knows the reason.
void MultiClaimMachine::on_timeout() {
  const ClaimRequest* request = awaited();
  if (request == nullptr || failure_) return;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const Attempt& attempt = parts_[i].attempt;
    if (&parts_[i].required.request != request && attempt.acquiring && !attempt.acquiring->state().is_withdrawn)
      drop(i);
  }
}

// ---- what comes next

/// Takes the next step towards holding all claims, and returns false if the machine must wait for an event. The step
/// follows from the present state of the parts, so a claim that was given up is simply requested again.
///
/// Invariants:
/// 1. A part before `reserved_from_` requests its grant only when all earlier parts have their grants, because only the
///    first part without a grant is advanced. The claim of a later part may be announced, but then blocks no claim.
/// 2. No other claim is requested until each primitive that can close is open, and all other claims are given up while
///    one such primitive is closed. The waiting claims are withdrawn before the held claims are released.
///    The same holds for a claim on which the operator cannot decide.
/// 3. The work starts only when all parts have their grants. After a failure, the machine only gives claims up.
///
/// All clients sort their claims by core::acquisition_rank(). By the first invariant, a client waits only for a
/// primitive that ranks after those that it holds, so these waits cannot form a cycle. core::next_reservation_step()
/// prevents cycles among the reserved parts.
///
/// Example: a command needs the locks A and B, which rank in this order, and a primitive C that can close. The machine
/// reserves C, acquires A, and then waits for B. Another command that needs both locks waits for A and does not hold B
/// meanwhile, even if its user has named B first. If C closes now, the machine withdraws the claim on B, releases A,
/// and requests A again when C opens. Once the machine holds both locks, it confirms C, and the work starts with that
/// grant.
bool MultiClaimMachine::advance() {
  if (failure_) return abandon_all();
  if (!granted_.empty()) {
    is_finished_ = std::ranges::all_of(parts_, &Attempt::is_idle, &Part::attempt);
    if (is_finished_) step_.released = release_errors_;
    return false;
  }
  if (const auto has_acted = await_decision()) return *has_acted;
  if (const auto has_acted = await_opening()) return *has_acted;
  if (std::ranges::any_of(parts_, &Attempt::is_ending, &Part::attempt)) return false;
  if (const auto has_acted = announce_after_opening()) return *has_acted;
  const auto first_missing = std::ranges::find_if_not(parts_, &Attempt::has_grant, &Part::attempt);
  const auto index = static_cast<std::size_t>(first_missing - parts_.begin());
  return index < reserved_from_ ? acquire_in_order(index) : acquire_reserved();
}

/// `index` is the first part without a grant. While it waits in the queue, later parts are announced: their claims
/// request no grant yet, but already displace the claims of older work with the same identity.
bool MultiClaimMachine::acquire_in_order(std::size_t index) {
  const Attempt& attempt = parts_[index].attempt;
  if (attempt.is_idle()) {
    start_attempt(index, core::Intent::acquire);
    opening_.reset();
    return true;
  }
  opening_.reset();
  if (attempt.acquiring && attempt.is_announced) {
    confirm(index);
    return true;
  }
  if (!attempt.queued_since) return false;
  for (std::size_t later = index + 1; later < reserved_from_; ++later) {
    const RequiredClaim& required = parts_[later].required;
    const bool was_announced = required.request.intent == core::Intent::announce;
    if (!required.can_announce() || was_announced) continue;
    // A free primitive grants within this window. So only a longer wait shows that the earlier primitive is busy.
    if (const MonoTime at = *attempt.queued_since + core::immediate_grant_window; now_.mono < at) {
      step_.wake_at = at;
      return false;
    }
    start_attempt(later, core::Intent::announce);
    return true;
  }
  return false;
}

/// Reserves the consumed grants and confirms them, as core::next_reservation_step() directs. Then starts the work.
bool MultiClaimMachine::acquire_reserved() {
  using Kind = core::ReservationStep::Kind;
  std::vector<core::ReservationState> states;
  std::optional<Duration> waited;  // how long the first waiting claim has been queued
  for (std::size_t i = reserved_from_; i < parts_.size(); ++i) {
    const Attempt& attempt = parts_[i].attempt;
    states.push_back(reservation_of(attempt));
    if (states.back() == core::ReservationState::waiting && !waited)
      waited = now_.mono - attempt.queued_since.value_or(now_.mono);
  }
  const auto next = core::next_step_with_closing(states, closing_, waited.value_or(Duration{0}), yields_);
  const std::size_t index = reserved_from_ + next.index;
  switch (next.kind) {
    case Kind::wait:
      if (next.wait_for) step_.wake_at = now_.mono + *next.wait_for;
      // A granted claim does not show that its primitive closes. So the machine wakes up as soon as such a grant
      // expires, and replaces it by a reservation.
      for (const Part& part : std::span(parts_).subspan(reserved_from_, closing_))
        if (part.attempt.holding) step_.wake_at = earlier(step_.wake_at, part.attempt.grant.start_by + Duration{1});
      return false;
    case Kind::reserve: start_attempt(index, core::Intent::reserve); break;
    case Kind::confirm: confirm(index); break;
    case Kind::yield: ++yields_; [[fallthrough]];
    case Kind::drop:
      // With --wait, a later step reserves the dropped claim again. Without --wait, the command fails.
      if (const ClaimRequest& request = parts_[index].required.request; !request.wait) {
        failure_ = request.tries_once ? ExitCode::timed_out : ExitCode::not_available;
        const ClaimOutcome outcome = not_available_now(request, ": it did not last until all others were granted");
        step_.errors.push_back(outcome.message);
        step_.causes.push_back(outcome.cause);
      }
      drop(index);
      break;
    case Kind::start:
      for (const Part& part : parts_) granted_.push_back({part.required.request, part.attempt.grant});
      step_.granted = combined_expiry(granted_);
      break;
  }
  return true;
}

/// Returns a part other than `kept` that can be dropped now. Waiting claims go first, so that no claim is held without
/// the earlier claims.
std::optional<std::size_t> MultiClaimMachine::next_to_give_up(std::optional<std::size_t> kept) const {
  bool is_any_acquiring = false;
  std::optional<std::size_t> held;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    if (i == kept) continue;
    const Attempt& attempt = parts_[i].attempt;
    if (attempt.acquiring && !attempt.acquiring->state().is_withdrawn) return i;
    is_any_acquiring = is_any_acquiring || attempt.acquiring.has_value();
    if (!held && attempt.has_grant()) held = i;
  }
  return is_any_acquiring ? std::nullopt : held;
}

bool MultiClaimMachine::abandon_all() {
  if (const auto next = next_to_give_up(/*kept=*/std::nullopt)) {
    drop(*next);
    return true;
  }
  is_finished_ = std::ranges::all_of(parts_, &Attempt::is_idle, &Part::attempt);
  if (is_finished_) step_.finish = failure_;
  if (is_finished_ && !release_errors_.empty()) step_.notes.push_back({release_errors_});
  return false;
}

void MultiClaimMachine::start_attempt(std::size_t index, core::Intent intent) {
  auto& [required, attempt] = parts_[index];
  const MonoTime begins = work_.created == 0 ? started_ : now_.mono;  // the first claim counts from the start
  required.settings.waited = begins - started_;
  required.settings.ids_after += ids_per_attempt;
  required.request.intent = intent;
  // All claims with an identity state the same age of the work, which is the time of the first claim.
  required.request.work = required.has_identity ? work_ : core::WorkAge{};
  ClaimRequest request = required.request;
  if (request.own_only) request.user = user_;
  request.enclosing = enclosing_of(index);
  request.is_after_opening = opening_ && index == 0 && index < reserved_from_;
  attempt.is_announced = intent == core::Intent::announce;
  attempt.acquiring.emplace(std::move(request), required.settings, begins);
  resume_part(index, Woken{});
}

void MultiClaimMachine::confirm(std::size_t index) {
  auto& [required, attempt] = parts_[index];
  required.request.intent = core::Intent::acquire;
  attempt.is_announced = false;
  if (attempt.acquiring) attempt.acquiring->confirm(enclosing_of(index));
  resume_part(index, Woken{});
}

void MultiClaimMachine::drop(std::size_t index) {
  Attempt& attempt = parts_[index].attempt;
  attempt.is_leaving = true;
  if (attempt.is_announced) parts_[index].required.request.intent = core::Intent::acquire;  // to announce it again
  // A ClaimMachine withdraws its claim when it is told to terminate. No real signal is involved.
  if (!attempt.holding) return resume_part(index, Signalled{Signal::terminate});
  attempt.holding->give_back(now_.mono + release_timeout);
  resume_part(index, Woken{});
}

core::ReservationState MultiClaimMachine::reservation_of(const Attempt& attempt) const {
  if (attempt.acquiring) return attempt.acquiring->state().reservation;
  if (!attempt.holding) return core::ReservationState::absent;
  return now_.mono > attempt.grant.start_by ? core::ReservationState::lost : core::ReservationState::granted;
}

/// Returns the UIDs of the claims that stay held or reserved while this part waits: those around this process, and
/// those of the earlier parts. They are written on the claim, so that `kondctl why` can find deadlocks.
std::vector<std::string> MultiClaimMachine::enclosing_of(std::size_t index) const {
  std::vector<std::string> uids = parts_[index].required.request.enclosing;
  for (std::size_t i = 0; i < index; ++i) {
    const Attempt& attempt = parts_[i].attempt;
    if (attempt.has_grant()) uids.push_back(attempt.grant.uid);
    if (attempt.acquiring && i >= reserved_from_) uids.push_back(attempt.acquiring->state().uid);
  }
  return uids;
}

}  // namespace konductor::kondctl
