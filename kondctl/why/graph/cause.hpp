#pragma once

#include "kube/values/time.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// Why work does not proceed, and what the user can do about it.
namespace konductor::kondctl {

using NodeId = std::size_t;  // index into Graph::nodes
using LinkId = std::size_t;  // index into Graph::links

struct ObjectRef {
  std::string type;  // "job", or the singular of a kind
  std::string ns;
  std::string name;
  bool operator==(const ObjectRef&) const = default;
};

/// One step that the user can take against a cause.
struct Fix {
  enum class Effect {
    none,             // the command only reads, or there is no command
    changes,          // it changes an object, but loses no work and no protection
    owners_decision,  // it weakens a protection, as a higher limit does
    ends_work
  };
  Effect effect = Effect::none;
  std::string text;                            // a sentence without its final colon or full stop
  std::string command = {};                    // for a shell; may be empty
  std::optional<ObjectRef> ended_worker = {};  // set with Effect::ends_work
  bool operator==(const Fix&) const = default;
};

[[nodiscard]] inline Fix hint(std::string text, std::string command = {}) {
  if (text.ends_with('.')) text.pop_back();
  return {Fix::Effect::none, std::move(text), std::move(command)};
}
[[nodiscard]] inline Fix safe_fix(std::string text, std::string command) {
  return {Fix::Effect::changes, std::move(text), std::move(command)};
}
[[nodiscard]] inline Fix owners_decision(std::string text, std::string command) {
  return {Fix::Effect::owners_decision, std::move(text), std::move(command)};
}
[[nodiscard]] inline Fix disruptive_fix(const ObjectRef& worker, std::string text, std::string command) {
  return {Fix::Effect::ends_work, std::move(text), std::move(command), worker};
}
/// Returns disruptive_fix() with the command that deletes the worker.
[[nodiscard]] Fix deletion_fix(const ObjectRef& worker, std::string text);

/// Returns "[MARK] TEXT: COMMAND".
[[nodiscard]] std::string line_of(const Fix& fix);
/// Returns the part of line_of() before the command: "[MARK] TEXT:".
[[nodiscard]] std::string sentence_of(const Fix& fix);

/// Returns a command that the user can paste. kubectl must know the type of `ref`.
[[nodiscard]] std::string kubectl_command(std::string_view verb, const ObjectRef& ref);
[[nodiscard]] std::string status_command(const ObjectRef& primitive);

/// Something that keeps work from proceeding. Like a Kubernetes condition, it has a reason and a message.
struct Cause {
  std::string reason;
  std::string message;
  std::vector<Fix> fixes = {};    // in the order in which the user should try them
  kube::WallTime normal_until{};  // not reported before this time: a new claim may lack a status for a moment
  // These are set only in a Finding.
  std::string advice = {};                   // line_of() the first fix
  std::vector<NodeId> blocked_workers = {};  // the nearest first
  bool operator==(const Cause&) const = default;
};

inline constexpr const char* failed_reason = "Failed";
inline constexpr const char* not_found_reason = "NotFound";
inline constexpr const char* no_pod_reason = "NoPod";
inline constexpr const char* not_running_reason = "PodNotRunning";
inline constexpr const char* sidecar_reason = "SidecarRunning";  // the work in a Pod has ended, but a sidecar runs on
inline constexpr const char* other_gate_reason = "OtherGate";    // a Pod also has another controller's scheduling gate
// The reasons of WorkerNode::remarks.
inline constexpr const char* priority_class_reason = "PriorityClassIgnored";
inline constexpr const char* awaits_rollout_reason = "WaitsForRollout";

}  // namespace konductor::kondctl
