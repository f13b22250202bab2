#pragma once

#include <konductor/text.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace konductor::gate {

/// What a Gate tests on one object. `target` says which of the other fields apply.
struct Check {
  enum class Target {
    existence,
    deletion,
    readiness,
    availability,  // the plugin of the object's kind says whether a wait for `value` is over
    state,         // of a Job or one of Konductor's kinds: `value` is a state or a number of permits
    condition,     // the status condition `type` is `value`
    phase,         // the phase is `value`, in any letter case
    field          // all values at `path` compare with `value` by `op`
  };
  Target target = Target::existence;
  std::string type = {};
  std::string path = {};  // a JSONPath in braces
  std::string op = {};    // =, !=, <, <=, >, >=, Exists or DoesNotExist
  std::string value = {};
  bool is_fail_on = false;   // a failOn check: one matching parent or list element is enough
  bool asks_plugin = false;  // if a plugin serves the object's kind, its availability overrides `target`

  /// Returns `path` without braces, brackets and quotes: ".status.replicas" for "{$.status['replicas']}".
  [[nodiscard]] std::string plain_path() const;
  /// If `path` leads into a list of conditions, returns the path of their observedGeneration.
  [[nodiscard]] std::optional<std::string> generations_path() const;
  /// Returns whether the check depends on the object's status. A path that begins with ".." may lead there.
  [[nodiscard]] bool reads_status() const;
  /// Returns whether the check is for readiness, or for a condition or phase Ready, which a type may not have.
  [[nodiscard]] bool may_mean_ready() const;
  /// Returns whether the check is for the condition Complete or Failed, with which a Job ends.
  [[nodiscard]] bool may_mean_job_end() const;
  /// Returns whether the check is for a condition or phase Succeeded, Completed or Complete.
  [[nodiscard]] bool may_mean_success() const;
  /// Returns whether the check names a terminal state, such as Complete, Terminating or DisruptionTarget.
  [[nodiscard]] bool awaits_terminal_state() const;
  [[nodiscard]] bool is_negative() const;  // returns whether the check is a negation: Ready=False, replicas=0, != or <
};

[[nodiscard]] bool equals_ignore_case(std::string_view lhs, std::string_view rhs);

/// Returns whether the space-separated `words` contain `word`, in any letter case.
[[nodiscard]] bool is_one_of(std::string_view words, std::string_view word);

/// Turns the space-separated `words` into a list for a message: "Pending, Bound, Lost".
[[nodiscard]] std::string comma_separated(std::string_view words);

using plugin::trimmed;

/// Returns a path in braces. Like kubectl, takes "status.phase", ".status.phase" and "{status.phase}" too.
[[nodiscard]] std::string in_braces(std::string_view path);

}  // namespace konductor::gate
