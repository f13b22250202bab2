#pragma once

#include "jobs/workloads/workload.hpp"

#include <cstddef>
#include <string>
#include <string_view>

/// Bounds the memory that users can make one workload take. Writes are merge patches, so they keep the dropped keys.
namespace konductor::jobs {

/// The limits for Konductor's labels, annotations and scheduling gates of one workload together.
inline constexpr std::size_t max_own_bytes = std::size_t{32} << 10U;
inline constexpr std::size_t max_own_keys = 128;

/// Drops the annotations and scheduling gates that no decision reads. If the workload exceeds a limit, sets
/// Workload::too_large and keeps only what is needed to end a run.
void trim(Workload& workload);

/// Drops the labels that no decision reads. parse_workload() keeps them, for callers that apply selectors.
void drop_unread_labels(Workload& workload);

/// Returns a string of up to 256 bytes unchanged, else its hash. Users can forge hashes: compare only in one namespace.
[[nodiscard]] std::string fingerprint(std::string_view text);

}  // namespace konductor::jobs
