#pragma once

#include "kube/values/time.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Why work does not go on, and what people can do about it.
namespace konductor::kondctl {

using NodeId = std::size_t;  // index into Graph::nodes
using LinkId = std::size_t;  // index into Graph::links

struct ObjectRef {
  std::string type;  // "job", or the word of a kind
  std::string ns;
  std::string name;
  bool operator==(const ObjectRef&) const = default;
};

/// One step that people can take.
struct Cure {
  enum class Effect {
    none,             // it only reads, or has no command
    changes,          // it loses no work and no protection
    owners_decision,  // it removes protection, as a higher limit does
    ends_work
  };
  Effect effect = Effect::none;
  std::string text;                    // a sentence without its last colon or full stop
  std::string command = {};            // for a shell; may be empty
  std::optional<ObjectRef> ends = {};  // the worker whose work it ends
  bool operator==(const Cure&) const = default;
};

// These return a cure with the effect that they name.
[[nodiscard]] Cure hint(std::string text, std::string command = {});
[[nodiscard]] Cure fix(std::string text, std::string command);
[[nodiscard]] Cure owners_decision(std::string text, std::string command);
[[nodiscard]] Cure ending(const ObjectRef& worker, std::string text, std::string command);
/// Returns ending() with the command that deletes the worker.
[[nodiscard]] Cure deletion(const ObjectRef& worker, std::string text);

/// Returns "[MARK] TEXT: COMMAND".
[[nodiscard]] std::string line_of(const Cure& cure);
/// Returns the part of line_of() before the command: "[MARK] TEXT:".
[[nodiscard]] std::string sentence_of(const Cure& cure);

/// Returns a command that people can paste. The type of `ref` must be one that kubectl knows.
[[nodiscard]] std::string kubectl_command(std::string_view verb, const ObjectRef& ref);
[[nodiscard]] std::string status_command(const ObjectRef& primitive);

/// Something that keeps work from going on.
struct Cause {
  std::string reason;
  std::string message;
  std::vector<Cure> cures = {};  // in the order in which people should try them
  kube::WallTime from{};         // it is normal before this time, for example that a new claim has no answer
  // Only the cause of a finding has these.
  std::string advice = {};         // its first cure as a line
  std::vector<NodeId> stops = {};  // workers behind it, the nearest first
  bool operator==(const Cause&) const = default;
};

inline constexpr const char* failed_reason = "Failed";
inline constexpr const char* not_found_reason = "NotFound";
inline constexpr const char* no_pod_reason = "NoPod";
inline constexpr const char* not_running_reason = "PodNotRunning";
/// The reason for a Pod whose work has ended beside a container that goes on.
inline constexpr const char* sidecar_reason = "SidecarRunning";
/// The reason for a Pod that also has the scheduling gate of another controller.
inline constexpr const char* other_gate_reason = "OtherGate";
// The reasons of Node::remarks.
inline constexpr const char* priority_class_reason = "PriorityClassIgnored";
inline constexpr const char* awaits_rollout_reason = "WaitsForRollout";

}  // namespace konductor::kondctl
