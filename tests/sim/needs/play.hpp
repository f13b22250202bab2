#pragma once

#include "tests/sim/needs/cast.hpp"
#include "tests/sim/simulation.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace konductor::sim::needs {

/// Replaces a text in the JSON of the primitives and pauses that users create. The judges are not told, so they must
/// find a broken promise.
struct Typo {
  std::string meant;  // empty: there is none
  std::string written;
};

/// Draws a world from the seed, plays it to its end, and judges it. `with_writes` adds each write of a claim to the
/// trace.
[[nodiscard]] Outcome play(std::uint64_t seed, bool with_writes = false, const Typo& typo = {});
/// Like play(), but most of the work also needs Windows that open and close.
[[nodiscard]] Outcome play_with_windows(std::uint64_t seed, bool with_writes = false, const Typo& typo = {});

struct Played {
  Outcome outcome;
  Cast cast;  // with what became of each work
};
/// Like play(), but for a given cast. `draw` gets the time at which the world begins.
[[nodiscard]] Played play_cast(std::uint64_t seed, const std::function<Cast(WallTime)>& draw);

}  // namespace konductor::sim::needs
