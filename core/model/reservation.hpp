#pragma once

#include "kube/values/time.hpp"

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>

/// How work gets several grants that soon become void. docs/decisions/0035 has the reasons.
namespace konductor::core {

/// A reserved claim expires so long after its last renewal, whatever its lifetime.
inline constexpr kube::Duration reservation_ttl = std::chrono::seconds{60};
/// A claim that has waited so long after the operator's answer is not granted at once. A free primitive grants sooner.
inline constexpr kube::Duration immediate_grant_window = std::chrono::milliseconds{500};

/// How far the owner has come with one need.
enum class ReservationState {
  absent,   // it has no claim
  waiting,  // its claim waits to be reserved
  reserved,
  confirmed,  // its reserved claim asks for the grant
  granted,
  lost  // its grant is void, or its claim has lost the reservation after the confirmation
};

struct ReservationStep {
  enum class Kind {
    wait,
    reserve,
    confirm,
    drop,   // delete the claim
    yield,  // the same, and count it: the owner waits too long for a later need
    start
  };
  Kind kind = Kind::wait;
  std::size_t index = 0;
  std::optional<kube::Duration> wait_for = {};  // time alone changes the step then
  bool operator==(const ReservationStep&) const = default;
};

/// `needs` are in the order of acquisition_rank(). `waited` is how long the first waiting one has waited since the
/// operator's answer. `yields` counts the owner's steps `yield` so far.
[[nodiscard]] ReservationStep next_reservation_step(std::span<const ReservationState> needs, kube::Duration waited,
                                                    int yields);

}  // namespace konductor::core
