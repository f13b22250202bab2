#include "core/model/reservation.hpp"

#include <algorithm>

namespace konductor::core {

/// A reservation can be given back and a grant cannot, but a reservation blocks other clients for as long as it exists.
///
/// Invariants:
/// 1. A reservation is confirmed only while no claim is absent, waiting or lost, because the function handles those
///    states first. So the client uses no units before all of its units are set aside.
/// 2. While a claim waits, a reservation that comes later in the order of acquisition is dropped after
///    immediate_grant_window. All clients use the same order, so they cannot keep waiting for each other in a cycle.
/// 3. While a claim waits, a reservation that comes earlier is yielded after 30 s, so that one exhausted rate does not
///    block the other rates. That time doubles with each yield, so that the work starts eventually.
///
/// Example: a client needs the rates A and B, and has not yielded yet.
///
///   A          B          step
///   absent     absent     Reserve A.
///   reserved   absent     Reserve B.
///   reserved   waiting    Wait, and yield A when B has waited for 30 s.
///   absent     waiting    Wait without a timeout.
///   absent     reserved   Reserve A.
///   waiting    reserved   Wait, and drop B if A has waited for 500 ms. In this example, A is reserved sooner.
///   reserved   reserved   Confirm A, and in the next step confirm B.
///   granted    granted    Start the work.
ReservationStep next_reservation_step(std::span<const ReservationState> states, kube::Duration waited, int yields) {
  using Kind = ReservationStep::Kind;
  const std::size_t none = states.size();
  const auto first = [states](ReservationState state, std::size_t from = 0) {
    const auto rest = states.subspan(from);
    return from + static_cast<std::size_t>(std::ranges::find(rest, state) - rest.begin());
  };
  if (const auto lost = first(ReservationState::lost); lost != none) return {Kind::drop, lost};
  const std::size_t reserved = first(ReservationState::reserved);
  if (const auto awaited = first(ReservationState::waiting); awaited != none) {
    if (reserved == none) return {Kind::wait};
    const std::size_t later = first(ReservationState::reserved, awaited);
    const bool has_later = later != none;
    constexpr int max_doublings = 20;
    const kube::Duration yield_after = std::chrono::seconds{30} * (1 << std::min(yields, max_doublings));
    const kube::Duration limit = has_later ? immediate_grant_window : yield_after;
    if (waited < limit) return {.wait_for = limit - waited};
    if (has_later) return {Kind::drop, later};
    return {Kind::yield, reserved};
  }
  if (const auto absent = first(ReservationState::absent); absent != none) return {Kind::reserve, absent};
  if (reserved != none) return {Kind::confirm, reserved};
  return {first(ReservationState::confirmed) == none ? Kind::start : Kind::wait};
}

ReservationStep next_step_with_closing(std::span<const ReservationState> states, std::size_t closing,
                                       kube::Duration waited, int yields) {
  using Kind = ReservationStep::Kind;
  const auto of_closing = next_reservation_step(states.first(closing), waited, yields);
  auto of_others = next_reservation_step(states.subspan(closing), waited, yields);
  of_others.index += closing;
  const bool are_others_ready = of_others.kind == Kind::confirm || of_others.kind == Kind::start;
  if (of_closing.kind == Kind::drop || (are_others_ready && of_closing.kind != Kind::start)) return of_closing;
  return of_others;
}

}  // namespace konductor::core
