#include "core/model/reservation.hpp"

#include <algorithm>

namespace konductor::core {

ReservationStep next_reservation_step(std::span<const Reservation> needs, kube::Duration waited, int yields) {
  using Kind = ReservationStep::Kind;
  const std::size_t none = needs.size();
  const auto first = [needs](Reservation state, std::size_t from = 0) {
    const auto rest = needs.subspan(from);
    return from + static_cast<std::size_t>(std::ranges::find(rest, state) - rest.begin());
  };
  if (const auto spoiled = first(Reservation::spoiled); spoiled != none) return {Kind::drop, spoiled};
  const std::size_t reserved = first(Reservation::reserved);
  if (const auto awaited = first(Reservation::waiting); awaited != none) {
    if (reserved == none) return {};
    const std::size_t later = first(Reservation::reserved, awaited);
    constexpr int most_doublings = 20;
    const kube::Duration limit =
        later != none ? brief_wait : std::chrono::seconds{30} * (1 << std::min(yields, most_doublings));
    if (waited < limit) return {.rest_for = limit - waited};
    return later != none ? ReservationStep{Kind::drop, later} : ReservationStep{Kind::yield, reserved};
  }
  if (const auto absent = first(Reservation::absent); absent != none) return {Kind::reserve, absent};
  if (reserved != none) return {Kind::confirm, reserved};
  return {first(Reservation::confirmed) == none ? Kind::start : Kind::rest};
}

}  // namespace konductor::core
