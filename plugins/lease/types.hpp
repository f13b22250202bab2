#pragma once

#include "order/types.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The values of a Lease, which has one holder at a time.
/// Times are microseconds since the Unix epoch by the API server's clock. Durations are microseconds.
namespace konductor::lease {

inline constexpr std::int64_t max_grace = 8760LL * 3600 * 1'000'000;
inline constexpr std::int64_t default_grace = 30'000'000;  // the grace period that Kubernetes gives a Pod
inline constexpr std::size_t max_hand_overs = 16;
inline constexpr std::string_view anybody = "*";  // as a successor: whichever claim is next

struct Spec {
  order::Rules order = {};
  bool preempts = false;               // preemptionPolicy: PreemptLowerPriority
  std::int64_t grace = default_grace;  // how long the work may continue after a holder is asked to leave
};

/// The fields of a LeaseRequest that a decision reads.
struct ClaimIn {
  std::string_view name;    // as a holder names its successor; in another namespace: "namespace/name"
  std::string_view holder;  // names the workload, and is the same in all of its claims
  order::Claim request = {};
  bool revoking = false;        // the claim holds the lease, and was asked to leave
  bool preemptible = true;      // whether others may preempt it while it holds
  std::string successor = {};   // the `name` that this holder hands over to, or `anybody`; empty: none
  std::int64_t granted_at = 0;  // 0: it waits, or its grant is not published yet
  std::int64_t token = 0;       // 0: it waits
};

/// Returns whether the claim belongs to the workload `name` in the namespace `ns`. States of earlier releases have no
/// namespace, so an absent `ns` matches any.
inline bool is_of(const ClaimIn& claim, std::string_view name, const std::optional<std::string>& ns) {
  return claim.holder == name && (!ns || claim.request.ns == *ns);
}

/// Records that a holder has given up the lease on purpose. Its new claims queue behind the claims that it let pass,
/// for as long as those claims exist.
struct HandOver {
  std::string from;                    // the holder
  std::string to;                      // the next claim, or `anybody`: all claims that waited then, in their order
  std::int64_t until = 0;              // creation time of the newest claim at the hand-over; newer claims do not pass
  std::optional<std::string> ns = {};  // the holder's namespace; absent if an earlier release stored this

  [[nodiscard]] bool is_from(const ClaimIn& claim) const { return is_of(claim, from, ns); }
  [[nodiscard]] bool lets_pass(const ClaimIn& claim) const {
    if (claim.request.created > until) return false;
    return to == anybody ? !is_from(claim) : claim.name == to;
  }
  bool operator==(const HandOver&) const = default;
};

/// The state that the host stores, in the same write as a grant.
struct State {
  std::optional<std::string> holder;          // the last holder
  std::int64_t transitions = 0;               // how often the holder changed
  std::vector<HandOver> hand_overs;           // the latest is the last; one for each holder, at most `max_hand_overs`
  std::optional<std::string> holder_ns = {};  // the last holder's namespace; absent if an earlier release stored this

  bool operator==(const State&) const = default;
};

enum class Phase {
  available,
  held,
  revoking  // held, and the holder is asked to leave
};

/// The Lease's status. It includes the grant of the same decision.
struct Status {
  Phase phase = Phase::available;
  std::string holder;
  std::int64_t acquired = 0;  // 0: not known yet; the stored value stays, unless the phase is `available`
  std::int64_t token = 0;     // 0: no holder, or its token is not known yet; the stored value is removed
  std::int64_t transitions = 0;
  std::int64_t waiting = 0;

  bool operator==(const Status&) const = default;
};

}  // namespace konductor::lease
