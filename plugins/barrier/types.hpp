#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Times are microseconds since the Unix epoch by the API server's clock. Durations are microseconds.
namespace konductor::barrier {

inline constexpr std::int64_t most_expected = 10'000;
inline constexpr std::int64_t most_round = 2'147'483'647;
inline constexpr std::int64_t shortest_timeout = 1'000'000;
inline constexpr std::int64_t longest_timeout = 8760LL * 3600 * 1'000'000;
inline constexpr std::int64_t max_time = 1'000'000'000'000'000'000;  // for times, so that a timeout can be added

struct Spec {
  std::int64_t expected = 1;
  std::optional<std::int64_t> quorum;   // at most `expected`
  bool at_timeout = false;              // true: a quorum opens the round only at the deadline; false: at once
  std::optional<std::int64_t> timeout;  // starts with the first arrival of a round
  std::string timeout_text;             // the spec's own text, for messages
  bool reusable = false;
  std::int64_t first_round = 1;  // earlier rounds are skipped; more than 1 only if reusable
};

/// The parts of an Arrival that a decision needs.
struct Arrival {
  std::string_view participant;       // several arrivals with the same participant count once
  std::int64_t created = 0;           // when it was created
  std::optional<std::int64_t> round;  // the round that it names
  bool counts = true;                 // false: it was denied
};

/// The standing of a round, with its message. A decided round keeps it, whatever is edited later.
struct RoundSummary {
  std::int64_t arrived = 0;
  std::int64_t expected = 0;
  std::string reason;
  std::string message;
  std::string missing;  // the missing participants; empty: none, or unknown

  bool operator==(const RoundSummary&) const = default;
};

enum class Phase {
  waiting,
  open,   // until somebody arrives for the next round, if there is one
  failed  // final
};

/// Digests of the participants that a Barrier without rounds has opened for. It is stored beside the State.
using Roster = std::vector<std::int64_t>;

/// The state that the host stores, in the same write as the status.
struct State {
  std::int64_t round = 1;             // the round that gathers participants now, or the last one that opened or failed
  std::int64_t opened = 0;            // the last round that opened: `round` if that is open, else a lower one; or 0
  std::optional<std::int64_t> first;  // when the first arrival of `round` was created; absent: there was none yet
  std::optional<std::int64_t> in_time = {};  // arrivals until then are in time, even if the timeout is shorter now
  std::optional<std::int64_t> since;    // no timeout starts before: `round` opened then, or earlier rounds were skipped
  std::optional<RoundSummary> verdict;  // the decision on `round`; absent while it waits

  [[nodiscard]] Phase phase() const noexcept {
    if (!verdict) return Phase::waiting;
    return opened == round ? Phase::open : Phase::failed;
  }
  bool operator==(const State&) const = default;
};

}  // namespace konductor::barrier
