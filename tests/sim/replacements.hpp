#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace konductor::sim {

/// The workers of a ReplicaSet, or of a Job without indexes, meet at a Barrier, and one of them comes late. Their Pods
/// are replaced while the operators' watches of Pods stand still, so a replacement arrives before the old Pod is seen
/// to end. The Barrier must open only after each worker has arrived, and must open in the end. Returns the violations.
std::vector<std::string> play_replacements(std::uint64_t seed);

}  // namespace konductor::sim
