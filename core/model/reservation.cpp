#include "core/model/reservation.hpp"

#include <algorithm>

namespace konductor::core {

ReservationStep next_reservation_step(std::span<const ReservationState> states, kube::Duration waited, int yields) {
  using Kind = ReservationStep::Kind;
  const std::size_t none = states.size();
  const auto first = [states](ReservationState state, std::size_t from = 0) {  // returns an index, or `none`
    const auto rest = states.subspan(from);
    return from + static_cast<std::size_t>(std::ranges::find(rest, state) - rest.begin());
  };
  if (const auto lost = first(ReservationState::lost); lost != none) return {Kind::drop, lost};
  const std::size_t reserved = first(ReservationState::reserved);
  if (const auto awaited = first(ReservationState::waiting); awaited != none) {
    // While one claim waits, the reservations block other clients. One that comes later in the order of acquisition
    // could cause a deadlock, so it is dropped soon. An earlier one is given up (yielded) after 30 s. That time doubles
    // with each yield, so the work starts eventually.
    if (reserved == none) return {};
    const std::size_t later = first(ReservationState::reserved, awaited);
    constexpr int max_doublings = 20;
    const kube::Duration limit =
        later != none ? immediate_grant_window : std::chrono::seconds{30} * (1 << std::min(yields, max_doublings));
    if (waited < limit) return {.wait_for = limit - waited};
    return later != none ? ReservationStep{Kind::drop, later} : ReservationStep{Kind::yield, reserved};
  }
  if (const auto absent = first(ReservationState::absent); absent != none) return {Kind::reserve, absent};
  if (reserved != none) return {Kind::confirm, reserved};
  return {first(ReservationState::confirmed) == none ? Kind::start : Kind::wait};
}

}  // namespace konductor::core
