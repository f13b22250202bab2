#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace konductor::sim {

/// Moves a busy Semaphore to a store with lower resourceVersions at a random write, with or without its claims. Two
/// operators then lead at once, over a faulty network. Returns the broken promises.
std::vector<std::string> play_store_move(std::uint64_t seed);

}  // namespace konductor::sim
