#pragma once

#include "barrier/reasons.hpp"
#include "barrier/types.hpp"

#include <cstddef>
#include <span>
#include <vector>

namespace konductor::barrier {

/// An arrival that can never count. Both strings are literals.
struct Denial {
  std::size_t claim = 0;
  std::string_view reason;
  std::string_view message;
};

struct Decision {
  State state;
  RoundSummary summary;                  // of the round in `state`
  std::optional<std::string> opened;     // the message, if this decision opens a round
  std::optional<std::int64_t> deadline;  // when the round times out; absent if no timeout is running
  std::vector<Denial> denials;
  std::vector<std::size_t> discards;  // arrivals for rounds that have opened
};

/// Counts each participant once a round. Rounds open in order, at most one in each decision. Rounds before
/// spec.first_round are skipped, and no round follows a failed round. An opened or failed round never changes, whatever
/// is deleted, edited or arrives later. Only arrivals before the deadline count, even if the decision comes later. An
/// edit of the spec cannot make a punctual arrival late.
Decision decide(const Spec& spec, const State& state, std::span<const Arrival> arrivals, std::int64_t now);

/// The roster lists the participants that passed. A larger one is not stored: each waiting client gets the whole state.
inline constexpr std::size_t max_roster_size = 250;

struct Attendance {
  Roster roster;
  std::vector<std::size_t> surplus;  // arrivals of participants that found the roster full
};

/// Detects a second run at an open, non-reusable Barrier. The oldest arrivals fill the `stored` roster up to the
/// expected number, so retries and a quorum's latecomers are in the roster. Any further participant is surplus. The
/// roster is stored because an Arrival is deleted together with its Job.
Attendance attendance_of(const Spec& spec, const State& state, const Roster& stored, std::span<const Arrival> arrivals);

}  // namespace konductor::barrier
