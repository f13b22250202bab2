#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/hold/multi_claim_machine.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// The waits in which a MultiClaimMachine holds no lock: for a decision, for an opening, and for the other work that an
// opening has released.
namespace konductor::kondctl {

std::optional<MultiClaimMachine::Undecidable> MultiClaimMachine::find_undecidable() const {
  if (parts_.size() == 1) return std::nullopt;  // there is no other claim to give up
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const Attempt& attempt = parts_[i].attempt;
    if (!attempt.acquiring) continue;
    if (auto why = attempt.acquiring->state().undecidable) return Undecidable{i, std::move(*why)};
  }
  return std::nullopt;
}

/// Keeps only the claim on which the operator cannot decide, because that claim will show the next decision. Returns
/// whether it has taken a step, or nullopt if there is no such claim.
std::optional<bool> MultiClaimMachine::await_decision() {
  if (!undecidable_) undecidable_ = find_undecidable();
  if (!undecidable_) return std::nullopt;
  const std::size_t index = undecidable_->index;
  const ClaimRequest& request = parts_[index].required.request;
  const Attempt& attempt = parts_[index].attempt;
  // The next decision would use up the units of such a claim, so a reservation replaces it.
  const bool would_consume = request.kind->consumes() && request.intent != core::Intent::reserve;
  if (would_consume && attempt.acquiring && !attempt.is_ending()) {
    drop(index);
    return true;
  }
  if (const auto other = next_to_give_up(/*kept=*/index)) {
    step_.notes.push_back(
        {fmt::format("the claim on {} is given up until the operator can decide on {}: {}",
                     subject_of(parts_[*other].required.request), subject_of(request), undecidable_->why),
         Topic::retry});
    drop(*other);
    return true;
  }
  for (std::size_t i = 0; i < parts_.size(); ++i)
    if (i != index && !parts_[i].attempt.is_idle()) return false;
  if (attempt.is_ending()) return false;
  if (attempt.is_idle()) {
    start_attempt(index, core::Intent::reserve);
    return true;
  }
  if (attempt.acquiring) {
    const AcquireState state = attempt.acquiring->state();
    const bool has_answer = state.is_queued || state.reservation != core::ReservationState::waiting;
    if (!has_answer || state.undecidable) return false;
  }
  // The operator decides again. The claim stays, and keeps its place, only if it is the first that the machine
  // requests.
  undecidable_.reset();
  const std::size_t first_requested = closing_ > 0 ? reserved_from_ : 0;
  if (index != first_requested) drop(index);
  return true;
}

/// Reserves the primitives that can close, one by one, and gives up all other claims while one of them is closed.
/// Returns whether it has taken a step, or nullopt if all of them are open, so that the other claims may be acquired.
std::optional<bool> MultiClaimMachine::await_opening() {
  if (closing_ == 0) return std::nullopt;
  const std::size_t end = reserved_from_ + closing_;
  // An open primitive reserves its units for the claim. So a claim that waits in the queue shows a closed primitive.
  for (std::size_t closed = reserved_from_; closed < end; ++closed) {
    if (!parts_[closed].attempt.queued_since) continue;
    const auto other = next_to_give_up(/*kept=*/closed);
    if (!other) return false;
    const ClaimRequest& request = parts_[*other].required.request;
    if (!request.kind->closes)
      step_.notes.push_back({fmt::format("{} is closed, so the claim on {} is given up until it opens",
                                         subject_of(parts_[closed].required.request), subject_of(request)),
                             Topic::retry});
    drop(*other);
    return true;
  }
  // No primitive is known to be closed. Wait until the claims that were given up are gone, and until each reservation
  // has its answer. Then request the next missing reservation.
  if (std::ranges::any_of(parts_, &Attempt::is_ending, &Part::attempt)) return false;
  for (std::size_t i = reserved_from_; i < end; ++i)
    if (reservation_of(parts_[i].attempt) == core::ReservationState::waiting) return false;  // it has no answer yet
  for (std::size_t i = reserved_from_; i < end; ++i) {
    if (!parts_[i].attempt.is_idle()) continue;
    start_attempt(i, core::Intent::reserve);
    return true;
  }
  return std::nullopt;
}

/// An opening releases all waiting work at once, and the oldest work could take a key before the newest work has asked
/// for it. So the machine announces its keys, and gives the other work time to do the same. Returns whether it has
/// taken a step, or nullopt if the locks may be requested.
std::optional<bool> MultiClaimMachine::announce_after_opening() {
  constexpr auto announcement_time = std::chrono::seconds{1};
  if (!opening_) return std::nullopt;
  bool has_announced = false;
  bool do_all_exist = true;
  for (std::size_t i = 0; i < reserved_from_; ++i) {
    const auto& [required, attempt] = parts_[i];
    if (required.can_announce() && attempt.is_idle()) {
      start_attempt(i, core::Intent::announce);
      return true;
    }
    if (!attempt.is_announced || !attempt.acquiring) continue;
    has_announced = true;
    if (attempt.acquiring->state().uid.empty()) do_all_exist = false;
  }
  if (!has_announced) return std::nullopt;
  if (!do_all_exist) return false;
  if (!opening_->announced_at) opening_->announced_at = now_.mono;
  const MonoTime at = *opening_->announced_at + announcement_time;
  if (now_.mono >= at) return std::nullopt;
  step_.wake_at = at;
  return false;
}

}  // namespace konductor::kondctl
