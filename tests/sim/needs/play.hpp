#pragma once

#include "tests/sim/simulation.hpp"

#include <cstdint>

namespace konductor::sim::needs {

/// Draws a world from the seed, plays it to its end, and judges it. `with_writes` adds each write of a claim to the
/// trace.
[[nodiscard]] Outcome play(std::uint64_t seed, bool with_writes = false);

}  // namespace konductor::sim::needs
