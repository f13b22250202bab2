#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The values of a Barrier. Times are microseconds since the Unix epoch by the API server's clock. Durations are
/// microseconds.
namespace konductor::barrier {

inline constexpr std::int64_t max_expected = 10'000;
inline constexpr std::int64_t max_round = 2'147'483'647;
inline constexpr std::int64_t min_timeout = 1'000'000;
inline constexpr std::int64_t max_timeout = 8760LL * 3600 * 1'000'000;
inline constexpr std::int64_t max_time = 1'000'000'000'000'000'000;  // leaves room to add a timeout without overflow

struct Spec {
  std::int64_t expected = 1;
  std::optional<std::int64_t> quorum;   // at most `expected`
  bool at_timeout = false;              // true: a quorum opens the round only at the deadline; false: at once
  std::optional<std::int64_t> timeout;  // starts with the first arrival of a round
  std::string timeout_text;             // the spec's own text, for messages
  bool reusable = false;
  std::int64_t first_round = 1;  // earlier rounds are skipped; more than 1 only if reusable
};

/// The fields of an Arrival that a decision reads.
struct Arrival {
  std::string_view participant;  // several arrivals with the same participant count once
  std::int64_t created = 0;
  std::optional<std::int64_t> round;
  bool counts = true;  // false: the Arrival was denied
};

/// The progress of a round. Once the round has opened or failed, edits of the spec no longer change it.
struct RoundSummary {
  std::int64_t arrived = 0;
  std::int64_t expected = 0;
  std::string reason;
  std::string message;
  std::optional<std::string> missing = {};  // the missing participants; absent: none, or unknown

  bool operator==(const RoundSummary&) const = default;
};

enum class Phase {
  waiting,
  open,   // until a participant arrives for the next round, if there is one
  failed  // final
};

/// Digests of the participants for which a non-reusable Barrier has opened. It is stored with the State.
using Roster = std::vector<std::int64_t>;

/// The state that the host stores, in the same write as the status.
struct State {
  std::int64_t round = 1;             // the round that gathers participants now, or the last one that opened or failed
  std::int64_t opened = 0;            // the last round that opened: `round` if that is open, else a lower one; or 0
  std::optional<std::int64_t> first;  // start of the timeout of `round`; absent: no arrival yet
  std::optional<std::int64_t> in_time = {};  // earlier arrivals still count if the timeout is shortened
  std::optional<std::int64_t> since;    // earliest start of the next timeout: the last opening, or a skip of rounds
  std::optional<RoundSummary> verdict;  // how `round` has ended; absent while it waits

  [[nodiscard]] Phase phase() const noexcept {
    if (!verdict) return Phase::waiting;
    return opened == round ? Phase::open : Phase::failed;
  }
  bool operator==(const State&) const = default;
};

}  // namespace konductor::barrier
