#pragma once

#include "core/model/claim.hpp"
#include "kube/values/time.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// The history is a JSON line in the operator's log for each grant and each end of a claim. `kondctl history` reads
/// these lines. docs/inspect.md defines their fields. A recording is a period in which one process logged one kind
/// without gaps. Its lines are numbered, so a reader notices missing ones.
namespace konductor::core {

/// The field that marks a history line. It is escaped everywhere else in the log, so that no input can forge a line.
inline constexpr std::string_view history_marker = "konductorEvent";

/// The longest gap between two lines of a recording, while its kind has objects.
inline constexpr kube::Duration history_heartbeat = std::chrono::minutes{10};

enum class HistoryEvent { unknown, granted, consumed, ended, opened, closed, failed, started, alive, stopped, dropped };

/// The values of `end` for a claim that was deleted while it held, or while it waited.
inline constexpr const char* end_released = "Released";
inline constexpr const char* end_withdrawn = "Withdrawn";

/// The values of `reason` in the last line of a recording.
inline constexpr const char* stop_shutdown = "Shutdown";
inline constexpr const char* stop_not_leading = "NotLeading";
inline constexpr const char* stop_not_watching = "NotWatching";

/// One line. Fields that are empty or 0 are not written. Times are by the API server's clock.
struct HistoryLine {
  HistoryEvent event = HistoryEvent::unknown;
  std::optional<kube::WallTime> at = {};  // when the operator learned of it
  std::string recording = {};             // ID of the recording
  std::int64_t seq = 0;                   // counts the lines of the recording from 1
  bool repeated = false;                  // the previous leader may have logged the same event
  std::string kind = {};
  std::string object = {};  // "namespace/name" of the primitive
  std::string claim = {};   // "namespace/name"
  std::string uid = {};     // of the claim; in a line without a claim, of the primitive
  std::string holder = {};
  std::string pod = {};
  std::string key = {};      // the key that the claim names, if its kind has keys
  std::string options = {};  // the claim's fields that have a list of choices: "mode=Write"
  std::string item = {};     // the value that came with the grant, such as an account
  std::int64_t units = 0;
  std::int64_t token = 0;
  std::optional<kube::WallTime> requested_at = {};
  std::optional<kube::WallTime> granted_at = {};
  std::string end = {};  // how the claim ended: end_released, end_withdrawn or its phase
  std::string reason = {};
  std::string outcome = {};  // work_succeeded or work_failed; empty: unknown
  std::string detail = {};
  std::int64_t round = 0;
  std::int64_t lines = 0;  // only for `dropped`: the number of lost lines
};

[[nodiscard]] std::string_view to_string(HistoryEvent event) noexcept;

/// Returns how lines name the kind: "Widget", or "Widget.example.com" outside of Konductor's API group.
[[nodiscard]] std::string history_name(const KindDeclaration& kind);

/// Returns a line with the fields that identify the claim. They never change.
[[nodiscard]] HistoryLine identity_line(const Claim& claim, const KindDeclaration& kind);
/// Adds what the claim asked for, and what it was granted.
void add_terms(HistoryLine& line, const Claim& claim, const KindDeclaration& kind);

/// Appends the fields of `part`, except `event`, each as `,"name":value`. So a line can be assembled from parts.
void append_fields(std::string& fields, const HistoryLine& part);
/// Appends waitedSeconds, and heldSeconds if `has_ended`. Both are derived, so read_history_field() ignores them.
void append_durations(std::string& fields, const HistoryLine& times, kube::WallTime at, bool has_ended);
/// Returns the complete line with its line break. It begins with the usual fields of the JSON log.
[[nodiscard]] std::string history_text(HistoryEvent event, std::string_view fields, kube::WallTime now);

enum class FieldRead { foreign, taken, malformed };  // foreign: not a field of the history
/// Sets the field `name` from its unquoted, unescaped `value`. Log stores turn numbers into strings too.
FieldRead read_history_field(HistoryLine& line, std::string_view name, std::string_view value);

/// Alters each history_marker in a string for an ordinary log line, so that it cannot pass for a history line.
[[nodiscard]] std::string without_marker(std::string text);

}  // namespace konductor::core
