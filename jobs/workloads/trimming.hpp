#pragma once

#include "jobs/workloads/workload.hpp"

#include <cstddef>
#include <string>
#include <string_view>

/// Bounds the memory of one workload, whatever its users write into it. Writes are merge patches, so they leave the
/// dropped keys alone.
namespace konductor::jobs {

/// The limits for Konductor's labels, annotations and scheduling gates of one workload together.
inline constexpr std::size_t max_own_bytes = std::size_t{32} << 10U;
inline constexpr std::size_t max_own_keys = 128;

/// Drops the annotations and scheduling gates that no decision reads. Beyond the limits it sets Workload::too_large,
/// and keeps only what is needed to end a run. This is the last step of parse_workload().
void trim(Workload& job);

/// Drops the labels that no decision reads. parse_workload() keeps them, for callers that apply selectors.
void drop_unread_labels(Workload& job);

/// Returns a short string as it is, and a hash of a long one. Users can forge equal hashes, so compare only the
/// fingerprints of one namespace.
[[nodiscard]] std::string fingerprint(std::string_view text);

}  // namespace konductor::jobs
