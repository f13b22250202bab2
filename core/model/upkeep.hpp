#pragma once

#include "core/model/claim.hpp"
#include "core/model/plan.hpp"
#include "core/model/reasons.hpp"
#include "kube/client/clock.hpp"

#include <optional>
#include <string>

namespace konductor::core {

/// The phase and the condition Granted=False to write on a claim that ends or waits.
struct PhaseChange {
  Phase phase = Phase::expired;
  std::string reason;
  std::string message;
  std::int64_t retry_after_s = 0;  // for a denial: when a new claim could be granted; 0: unknown
};

/// What the operator must do to a claim because of its TTL or its Pod, independently of the plugin.
struct Upkeep {
  std::optional<PhaseChange> end;     // write this terminal phase now
  bool remove = false;                // delete the claim, because it ended long enough ago
  std::optional<kube::MonoTime> due;  // otherwise, check the claim again at this time
};

/// Returns the claim's own TTL, else its primitive's, else the default. The primitive's TTL is also the maximum.
[[nodiscard]] kube::Duration requested_ttl(const Claim& claim, std::int64_t primitive_ttl,
                                           kube::Duration default_ttl) noexcept;
/// Returns the TTL that a claim was granted with, or else the one that it would get.
[[nodiscard]] kube::Duration effective_ttl(const Claim& claim, std::int64_t primitive_ttl,
                                           kube::Duration default_ttl) noexcept;

/// Returns a fingerprint that changes when the claim is reserved, granted, renewed or ended. The operator restarts the
/// TTL on its own clock when the fingerprint changes, so the clocks of clients do not matter.
[[nodiscard]] std::string clock_stamp(const Claim& claim);

/// Returns whether the claim was waiting or reserved when clock_stamp() returned `earlier_stamp`, and holds now.
[[nodiscard]] bool was_granted_since(const std::string& earlier_stamp, const Claim& claim);

/// Returns whether the TTL restarts: normally if clock_stamp() differs from `earlier_stamp`. Renewals do not extend a
/// Revoking claim. But if the operator sees that phase for the first time, a renewal may precede it, and still counts.
[[nodiscard]] bool restarts_clock(const std::string& earlier_stamp, const Claim& claim, bool seen_revoking);

/// Returns whether the claim was waiting when clock_stamp() returned `earlier_stamp`, and now has a grant that
/// needs_confirmation(), with no renewal in between. The claim alone cannot show that: a renewal that a waiting client
/// has sent may arrive after the confirmation, and makes the grant look unconfirmed again.
[[nodiscard]] bool is_unconfirmed_grant(const std::string& earlier_stamp, const Claim& claim);

/// What this operator process has seen of one claim.
struct Sightings {
  kube::MonoTime stamp{};    // when restarts_clock() was last true; all deadlines count from it
  bool revoking = false;     // the claim was in the phase Revoking
  bool unconfirmed = false;  // the last change that restarted the TTL was a grant that is_unconfirmed_grant()
};

/// Decides whether a claim expires now, or is deleted because it ended `keep_terminal` ago. `ttl` is nullopt if it
/// needs no renewals. A Revoking claim holds until its release, its Pod's end or its TTL, whatever its grace period.
[[nodiscard]] Upkeep upkeep(const Claim& claim, const Sightings& seen, std::optional<kube::Duration> ttl, PodState pod,
                            kube::Duration keep_terminal, kube::MonoTime now);

}  // namespace konductor::core
