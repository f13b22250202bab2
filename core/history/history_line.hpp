#pragma once

#include "core/model/claim.hpp"
#include "kube/values/time.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// The lines that the operator logs and `kondctl history` reads. docs/history.md promises their members.
namespace konductor::core {

/// The name of the member that only these lines have. The log has this word nowhere else, so no text can forge a line.
inline constexpr std::string_view history_marker = "konductorEvent";

/// A recording of a kind that has objects is never silent for longer.
inline constexpr kube::Duration history_heartbeat = std::chrono::minutes{10};

enum class HistoryEvent { unknown, granted, consumed, ended, opened, closed, failed, started, alive, stopped, dropped };

/// The values of `end` for a claim that was deleted while it held, or while it waited. Other ends are phases.
inline constexpr const char* end_released = "Released";
inline constexpr const char* end_withdrawn = "Withdrawn";

/// The values of `reason` in the last line of a recording.
inline constexpr const char* stop_shutdown = "Shutdown";
inline constexpr const char* stop_not_leading = "NotLeading";
inline constexpr const char* stop_not_watching = "NotWatching";

/// A line lacks the members that are empty or 0. Times are by the API server's clock.
struct HistoryLine {
  HistoryEvent event = HistoryEvent::unknown;
  std::optional<kube::WallTime> at = {};  // when the operator learned of it
  std::string recording = {};             // names a time in which one process logged all that happened to one kind
  std::int64_t seq = 0;                   // counts the lines of the recording from 1
  bool repeated = false;                  // a former leader may have logged the same
  std::string kind = {};
  std::string object = {};  // "namespace/name"
  std::string claim = {};   // "namespace/name"
  std::string uid = {};     // of the claim; in a line without one, of the object
  std::string holder = {};
  std::string pod = {};
  std::string key = {};
  std::string options = {};  // the claim's fields that have a list of choices: "mode=Write"
  std::string item = {};
  std::int64_t units = 0;
  std::int64_t token = 0;
  std::optional<kube::WallTime> requested_at = {};
  std::optional<kube::WallTime> granted_at = {};
  std::string end = {};
  std::string reason = {};
  std::string detail = {};
  std::int64_t round = 0;
  std::int64_t lines = 0;  // how many were dropped
};

[[nodiscard]] std::string_view to_string(HistoryEvent event) noexcept;

/// Returns how lines name the kind: "Widget", or "Widget.example.com" outside of Konductor's API group.
[[nodiscard]] std::string history_name(const KindDeclaration& kind);

/// Returns the members that say whose claim this is. They stay the same from its request to its end.
[[nodiscard]] HistoryLine identity_line(const Claim& claim, const KindDeclaration& kind);
/// Adds what the claim asked for, and what it was granted.
void add_terms(HistoryLine& line, const Claim& claim, const KindDeclaration& kind);

/// Appends the members of `part` but its event, each as `,"name":value`. So a line can be put together from parts.
void append_fields(std::string& members, const HistoryLine& part);
/// Appends waitedSeconds, and heldSeconds if `has_ended`. They follow from the times, so read_history_field() ignores
/// them.
void append_durations(std::string& members, const HistoryLine& times, kube::WallTime at, bool has_ended);
/// Returns one JSON object and a line break. It begins with the members that each line of the JSON log has.
[[nodiscard]] std::string history_text(HistoryEvent event, std::string_view members, kube::WallTime now);

enum class FieldRead { foreign, taken, malformed };
/// Sets the member of this name. `value` is its text without quotes and escapes; log stores turn numbers into texts.
FieldRead read_history_field(HistoryLine& line, std::string_view name, std::string_view value);

/// Spoils history_marker in a text that goes into any other line of the log.
[[nodiscard]] std::string without_marker(std::string text);

}  // namespace konductor::core
