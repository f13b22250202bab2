#pragma once

#include "barrier/types.hpp"

#include <cstddef>
#include <span>
#include <vector>

namespace konductor::barrier {

/// The reason why a round waits, has opened or has failed.
inline constexpr std::string_view waiting = "Waiting";                    // not enough have arrived
inline constexpr std::string_view all_arrived = "AllArrived";             // opened: all have arrived
inline constexpr std::string_view quorum_reached = "QuorumReached";       // opened: quorumPolicy is Immediate
inline constexpr std::string_view quorum_at_timeout = "QuorumAtTimeout";  // opened: quorumPolicy is AtTimeout
inline constexpr std::string_view timed_out = "TimedOut";                 // failed: the timeout is over

/// An arrival that can never count. The texts are literals, so they live for ever.
struct Denial {
  std::size_t claim = 0;
  std::string_view reason;
  std::string_view message;
};

struct Decision {
  State state;
  RoundSummary summary;                  // the round in `state`
  std::string opened;                    // the message, if this decision opens a round
  std::optional<std::int64_t> deadline;  // decide again then; absent if no round waits for it
  std::vector<Denial> denials;
  std::vector<std::size_t> discards;  // arrivals for rounds that have opened
};

/// Counts each participant once for each round. Rounds open one after another, at most one in each decision. Rounds
/// before spec.first_round are skipped. A decided round stays as it is, whatever is deleted, edited or arrives later.
/// Only arrivals until the deadline count, even if the decision comes later. An edit cannot make an arrival late that
/// was in time before. After a failed round there is no other.
Decision decide(const Spec& spec, const State& state, std::span<const Arrival> arrivals, std::int64_t now);

/// Everybody who waits gets the whole state, so no longer roster is stored.
inline constexpr std::size_t longest_roster = 250;

struct Attendance {
  Roster roster;
  std::vector<std::size_t> surplus;  // arrivals of participants that found the roster full
};

/// Tells a second run at an open Barrier without rounds from retries and a quorum's latecomers. The oldest arrivals
/// fill the `stored` roster up to the expected number. It outlasts them, because the arrival of a Job goes with the
/// Job.
Attendance attendance_of(const Spec& spec, const State& state, const Roster& stored, std::span<const Arrival> arrivals);

}  // namespace konductor::barrier
