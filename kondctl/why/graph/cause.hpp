#pragma once

#include "core/model/reasons.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/time.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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
    ends_work         // it ends a workload, a Pod or a process
  };
  Effect effect = Effect::none;
  std::string text;                            // a sentence without its final colon or full stop
  std::string command = {};                    // for a shell; may be empty
  std::optional<ObjectRef> ended_worker = {};  // set with Effect::ends_work
  std::optional<ObjectRef> edited = {};        // the object whose settings the fix changes, if it may be a workload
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
[[nodiscard]] Fix deletion_fix(const ObjectRef& worker, std::string text);
[[nodiscard]] Fix edit_fix(const ObjectRef& object, std::string text);  // by `kubectl edit`
[[nodiscard]] Fix log_hint(const ObjectRef& worker, std::string text);  // `worker` is a Pod or a batch/v1 Job

/// Returns "TEXT: COMMAND", after "[ends work]" or "[owner's decision]" if the fix has that effect.
[[nodiscard]] std::string line_of(const Fix& fix);
[[nodiscard]] std::string sentence_of(const Fix& fix);  // line_of() without the command

/// Returns a command that the user can paste. kubectl must know the type of `ref`.
[[nodiscard]] std::string kubectl_command(std::string_view verb, const ObjectRef& ref);
[[nodiscard]] std::string status_command(const ObjectRef& primitive);

/// Something that keeps work from proceeding. Like a Kubernetes condition, it has a reason and a message.
struct Cause {
  std::string reason;
  std::string message;
  std::vector<Fix> fixes = {};    // in the order in which the user should try them
  kube::WallTime normal_until{};  // not reported before this time: a new claim may lack a status for a moment
  std::string advice = {};        // only in a Finding: line_of() the first fix
  std::vector<NodeId> blocked_workers = {};  // only in a Finding: the work that it blocks, the nearest first
  bool begins_with_program = false;          // the first word of `message` is "kondctl", which is never capitalized
  bool operator==(const Cause&) const = default;
};

}  // namespace konductor::kondctl
