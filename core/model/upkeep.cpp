#include "core/model/upkeep.hpp"

#include "core/model/confirmation.hpp"
#include "core/model/reservation.hpp"
#include "kube/values/time.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::core {
namespace {

constexpr const char* waiting_stamp = "waiting";

/// A claim that ends while it is Revoking becomes Revoked. Its reason then says what ended it.
Phase end_phase(const Claim& claim) {
  return claim.status.phase == Phase::revoking ? Phase::revoked : Phase::expired;
}

std::optional<PhaseChange> ended_by_pod(const Claim& claim, PodState pod) {
  const auto ended = [&](const char* how) {
    return PhaseChange{end_phase(claim), pod_ended, fmt::format("its pod {}{}", claim.spec.pod_name, how)};
  };
  if (pod == PodState::succeeded) return ended(" has succeeded");
  if (pod == PodState::failed) return ended(" has failed");
  if (pod == PodState::gone) return ended(" has finished, or was deleted");
  return std::nullopt;
}

PhaseChange ended_by_time(const Claim& claim, kube::Duration ttl) {
  const std::string ttl_text = kube::to_string(ttl);
  if (claim.status.phase == Phase::revoking)
    return {end_phase(claim), ttl_expired,
            fmt::format("asked to leave, and not released within its TTL of {}", ttl_text)};
  return {end_phase(claim), ttl_expired, fmt::format("not renewed for its TTL of {}", ttl_text)};
}

PhaseChange ended_unconfirmed(const Claim& claim) {
  return {end_phase(claim), ttl_expired,
          fmt::format("the process that waited for the grant did not confirm it within {}",
                      kube::to_string(confirm_within))};
}

}  // namespace

kube::Duration effective_ttl(const Claim& claim, std::int64_t primitive_ttl, kube::Duration default_ttl) noexcept {
  if (claim.status.granted_ttl > 0) return kube::Duration{claim.status.granted_ttl};
  return requested_ttl(claim, primitive_ttl, default_ttl);
}

kube::Duration requested_ttl(const Claim& claim, std::int64_t primitive_ttl, kube::Duration default_ttl) noexcept {
  if (primitive_ttl <= 0) return claim.spec.ttl > 0 ? kube::Duration{claim.spec.ttl} : default_ttl;
  return kube::Duration{claim.spec.ttl > 0 ? std::min(claim.spec.ttl, primitive_ttl) : primitive_ttl};
}

// A stamp has one of these forms, which the functions below rely on. RENEW_TIME is the claim's spec.renewTime.
//   "waiting/RENEW_TIME"            The claim waits.
//   "waiting, reserved/RENEW_TIME"  The claim waits, and its units are set aside.
//   "TOKEN/RENEW_TIME"              The claim holds the grant with this fencing token.
//   "ended"                         The claim has a final phase.
std::string clock_stamp(const Claim& claim) {
  if (is_terminal(claim.status.phase)) return "ended";
  if (claim.status.is_reserved) return waiting_stamp + (", reserved/" + claim.spec.renew_time);
  return (holds(claim.status.phase) ? std::to_string(claim.status.token) : waiting_stamp) + "/" + claim.spec.renew_time;
}

bool was_granted_since(const std::string& earlier_stamp, const Claim& claim) {
  return earlier_stamp.starts_with(waiting_stamp) && holds(claim.status.phase);
}

bool is_unconfirmed_grant(const std::string& earlier_stamp, const Claim& claim) {
  return needs_confirmation(claim) && earlier_stamp == waiting_stamp + ("/" + claim.spec.renew_time);
}

bool restarts_clock(const std::string& earlier_stamp, const Claim& claim, bool seen_revoking) {
  const bool was_revoking = claim.status.phase == Phase::revoking && seen_revoking;
  if (was_revoking && earlier_stamp.starts_with(std::to_string(claim.status.token) + "/")) return false;  // same grant
  return earlier_stamp != clock_stamp(claim);
}

Upkeep upkeep(const Claim& claim, const Sightings& seen, std::optional<kube::Duration> ttl, PodState pod,
              kube::Duration keep_terminal, kube::MonoTime now) {
  Upkeep result;
  if (is_terminal(claim.status.phase)) {
    if (claim.metadata.deleting) return result;
    // The stamp changed when the claim ended, so `seen.stamp` is when this process first saw the final phase.
    result.remove = now - seen.stamp >= keep_terminal;
    if (!result.remove) result.due = seen.stamp + keep_terminal;
    return result;
  }
  result.end = ended_by_pod(claim, pod);
  if (result.end) return result;
  // A waiting claim with a Pod lives as long as the Pod. One without a Pod must be renewed, like a holder.
  if (!holds(claim.status.phase) && !claim.spec.pod_uid.empty()) ttl.reset();
  if (claim.status.is_reserved) ttl = std::min(ttl.value_or(reservation_ttl), reservation_ttl);
  if (!ttl) return result;
  const bool is_unconfirmed = seen.unconfirmed && needs_confirmation(claim);
  const kube::MonoTime expiry = seen.stamp + (is_unconfirmed ? confirm_within : *ttl);
  if (now < expiry) {
    result.due = expiry;
  } else {
    result.end = is_unconfirmed ? ended_unconfirmed(claim) : ended_by_time(claim, *ttl);
  }
  return result;
}

}  // namespace konductor::core
