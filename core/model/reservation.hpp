#pragma once

#include "kube/values/time.hpp"

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>

/// A client that needs several consumed grants first reserves them one by one (Intent::reserve), and then confirms them
/// all, because such a grant cannot be given back. See docs/internals/design.md#several-locks.
namespace konductor::core {

/// A reserved claim expires this long after its last renewal, whatever its lifetime.
inline constexpr kube::Duration reservation_ttl = std::chrono::seconds{60};
/// A free primitive grants within this time after the operator acknowledges a claim. A longer wait means it is busy.
inline constexpr kube::Duration immediate_grant_window = std::chrono::milliseconds{500};

enum class ReservationState {
  absent,     // the claim is not created yet
  waiting,    // the claim waits in the queue
  reserved,   // the primitive has set units aside for the claim
  confirmed,  // the client has asked to turn the reservation into a grant
  granted,
  lost  // the grant has expired, or the reservation ended after its confirmation
};

struct ReservationStep {
  enum class Kind {
    wait,     // do nothing until a claim changes or `wait_for` has passed
    reserve,  // create the claim with Intent::reserve
    confirm,  // remove the intent from the claim
    drop,     // delete the claim; a later step creates it again
    yield,    // like `drop`, and add one to `yields`: the reservation has blocked others for too long
    start     // all claims are granted: start the work
  };
  Kind kind = Kind::wait;
  std::size_t index = 0;                        // the claim to act on, as an index into `states`
  std::optional<kube::Duration> wait_for = {};  // only for `wait`; nullopt: no timeout
  bool operator==(const ReservationStep&) const = default;
};

/// `states` has one entry for each needed grant, in the order of acquisition. `waited` is the time since the operator
/// acknowledged the first waiting claim. `yields` is the number of `yield` steps that the client has taken so far.
[[nodiscard]] ReservationStep next_reservation_step(std::span<const ReservationState> states, kube::Duration waited,
                                                    int yields);

/// Like next_reservation_step(), but the first `closing` states belong to primitives that can close, and that have
/// answered their claims. These reservations are never yielded, because they block nobody. They are confirmed when all
/// other claims are reserved, and must be granted before any other claim is confirmed. So if a primitive closes at the
/// last moment, no units of another primitive are used up.
[[nodiscard]] ReservationStep next_step_with_closing(std::span<const ReservationState> states, std::size_t closing,
                                                     kube::Duration waited, int yields);

}  // namespace konductor::core
