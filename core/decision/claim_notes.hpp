#pragma once

#include "core/decision/holder_liveness.hpp"
#include "core/model/claim.hpp"
#include "core/model/participant.hpp"
#include "core/model/plan.hpp"
#include "core/model/upkeep.hpp"
#include "kube/client/retry.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::core {

/// The result of the last write of a claim, or of the last request for its participant.
struct LastWrite {
  bool refused = false;              // the server will refuse this write each time
  std::optional<std::string> error;  // why it failed; a conflict is no failure
  std::string conflict_rv;           // resourceVersion that had a conflict; a newer one ends the back-off early
  kube::Retry retry;

  /// Returns whether the write will keep failing until a person fixes the cause of `error`.
  [[nodiscard]] bool fails_persistently() const { return error && (refused || retry.failures >= kube::many_failures); }
};

/// The search for a claim's participant.
struct ParticipantSearch {
  std::optional<OwningJob> job;      // the Job that owns the claim's Pod; it must be read to find the participant
  std::optional<Participant> found;  // the participant, which must still be written on the claim
  std::optional<std::string> gone;   // why the search has failed for good
  std::string reason;                // reason of the condition Participant, which says why the participant is unknown
  bool explained = false;            // the condition Participant was written, or is being written
};

/// What the operator has done about the result of a holder's work.
struct ResultNotes {
  enum class Pod : std::uint8_t { not_needed, awaited, handled };
  Pod pod = Pod::not_needed;    // the result of the Pod that has ended the claim
  bool was_ended_here = false;  // this process has written the claim's end, which only one process can do
  bool is_counted = false;      // the stored ledger has had its failure
};

/// The operator's in-memory state for one claim. It consists of caches and timers, so a restart loses nothing.
struct ClaimNotes {
  std::string stamp;  // clock_stamp() of the claim when its TTL last restarted
  Sightings seen;     // the time of that restart, and whether the claim was seen Revoking
  kube::MonoTime first_seen{};
  // The last resourceVersion at which the cache lacked the claim, which was therefore created later. 0: unknown.
  std::uint64_t newer_than = 0;
  kube::MonoTime due = kube::MonoTime::max();  // when to check the claim again; max(): never
  bool deferred = false;                       // the claim is due, but too many requests were in flight
  PodState pod = PodState::unknown;            // last known state of the claim's Pod
  bool names_no_pod = false;                   // the server has no Pod with the name and UID that the claim gives
  bool over = false;                           // the claim's TTL or Pod has ended it, even if that is not written yet
  bool busy = false;                           // a write, or a request for the claim's participant, is in flight
  bool ending = false;                         // the write in flight ends the claim
  ResultNotes result;
  LastWrite last_write;
  ParticipantSearch participant;
  bool discarded = false;                        // the plugin no longer needs the claim (VerdictKind::discard)
  HolderLiveness liveness;                       // only for a holder without a TTL
  std::optional<kube::MonoTime> unserved_since;  // since when its primitive in another namespace is unavailable
};

struct Partition;

/// A cached claim with the operator's notes on it. Both live as long as the API object with this UID.
struct KnownClaim {
  Claim claim;
  ClaimNotes notes;
  bool open = false;               // only ClaimIndex changes this, and says what it means
  Partition* partition = nullptr;  // null: the claim has ended, or is in no partition; set by ClaimIndex

  /// Returns whether the claim is over, or will be when the write in flight is stored.
  [[nodiscard]] bool is_ending() const { return claim.metadata.deleting || notes.ending || notes.over; }
  /// Returns the earliest time for the next request about this claim. min(): at once; max(): a request is in flight.
  [[nodiscard]] kube::MonoTime next_request() const {
    if (notes.busy) return kube::MonoTime::max();
    const auto& rv = notes.last_write.conflict_rv;
    const bool is_conflict_over = !rv.empty() && rv != claim.metadata.resource_version;
    return is_conflict_over ? kube::MonoTime::min() : notes.last_write.retry.not_before;
  }
};

}  // namespace konductor::core
