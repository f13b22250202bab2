#pragma once

#include "core/model/claim.hpp"
#include "core/model/plan.hpp"
#include "kube/client/clock.hpp"

#include <optional>
#include <string>

namespace konductor::core {

/// Reasons of an Ending.
inline constexpr const char* ttl_expired = "TTLExpired";
inline constexpr const char* pod_ended = "PodEnded";

/// The end of a claim, as its status will show it.
struct PhaseChange {
  Phase phase = Phase::expired;
  std::string reason;              // reason of the condition Granted=False
  std::string message;             // for people
  std::int64_t retry_after_s = 0;  // for a denial: when a new claim could be granted; 0: unknown
};

/// The work that a claim needs because of time or its Pod, whatever its primitive decides.
struct Upkeep {
  std::optional<PhaseChange> end;     // write this terminal phase now
  bool remove = false;                // it ended long enough ago: delete it
  std::optional<kube::MonoTime> due;  // otherwise, look again at this time
};

/// Returns the TTL that a claim asks for: its own, else its primitive's, else the default. It is never above its
/// primitive's.
[[nodiscard]] kube::Duration requested_ttl(const Claim& claim, std::int64_t primitive_ttl,
                                           kube::Duration default_ttl) noexcept;
/// Returns the TTL that a claim was granted with, or else the one that it would get.
[[nodiscard]] kube::Duration effective_ttl(const Claim& claim, std::int64_t primitive_ttl,
                                           kube::Duration default_ttl) noexcept;

/// Returns the part of a claim's state that a renewal or a grant changes. The claim's TTL starts again whenever this
/// changes.
[[nodiscard]] std::string clock_stamp(const Claim& claim);

/// Returns whether a claim that had this earlier stamp was waiting then, and holds now.
[[nodiscard]] bool was_granted_since(const std::string& earlier_stamp, const Claim& claim);

/// Returns whether the TTL starts again for a claim that had this earlier stamp. When a holder is asked back, its
/// deadline is fixed, and later renewals do not move it. But if the operator has not seen the claim Revoking before, a
/// new renewal may be older than the revocation, so it counts.
[[nodiscard]] bool restarts_clock(const std::string& earlier_stamp, const Claim& claim, bool seen_revoking);

/// This operator's observations of one claim.
struct Sightings {
  kube::MonoTime stamp{};  // when it first saw the claim's present clock_stamp, by its own monotonic clock
  bool revoking = false;   // it saw that the claim was asked back
};

/// `ttl` is absent if nobody has to renew the claim; then no time ends it. A holder that is asked back keeps its place
/// until it releases it, its Pod ends, or its TTL is over since the last renewal before that. Its grace period changes
/// nothing here.
[[nodiscard]] Upkeep upkeep(const Claim& claim, const Sightings& seen, std::optional<kube::Duration> ttl, PodState pod,
                            kube::Duration keep_terminal, kube::MonoTime now);

}  // namespace konductor::core
