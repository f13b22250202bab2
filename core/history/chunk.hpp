#pragma once

#include "core/model/kind.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

/// The operator also stores the lines of the history in its namespace, in objects of the kind HistoryChunk. A series is
/// a sequence of numbered chunks. Each kind has two series, so that neither other kinds nor a flood of denied claims
/// can displace its grants.
namespace konductor::core {

enum class HistorySeries {
  main,      // all lines except those of `ungranted`, in recordings of their own
  ungranted  // the ends of claims that were never granted; their numbers are those of the log, and prove no coverage
};

inline constexpr const char* chunk_kind = "HistoryChunk";
inline constexpr const char* series_label = "sync.konductor.io/history-series";
/// The sum of the chunk's lines for which counts_for_retention() is true.
inline constexpr const char* chunk_count_annotation = "sync.konductor.io/history-count";
/// A stored recording has the name of its twin in the log, after this prefix. Both begin and stop at the same times.
inline constexpr std::string_view stored_recording_prefix = "stored-";

/// The operator puts at most this much text into a chunk, because it rewrites the newest chunk each minute.
inline constexpr std::size_t chunk_text_bytes = std::size_t{256} << 10U;

[[nodiscard]] kube::Resource chunk_resource();

/// Returns the value of series_label, which is also the start of the names of the chunks.
[[nodiscard]] std::string series_name(const KindDeclaration& kind, HistorySeries series);

/// Takes a complete line as history_text() returns it.
[[nodiscard]] HistorySeries series_of_line(std::string_view line);
/// Takes the fields of an `ended` line as append_fields() writes them.
[[nodiscard]] bool has_grant(std::string_view fields);
/// Returns whether the line is a grant, a claim without a grant, or an opening in a kind that grants nothing. Lines
/// that a previous leader may have stored too do not count.
[[nodiscard]] bool counts_for_retention(std::string_view line, Mode mode);

/// Returns the field `spec` of a chunk with these lines.
[[nodiscard]] nlohmann::json chunk_spec(std::string_view lines);
[[nodiscard]] Result<std::string> lines_of_chunk(const nlohmann::json& chunk);

}  // namespace konductor::core
