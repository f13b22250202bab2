#pragma once

#include <string>
#include <string_view>

namespace konductor::gate {

/// The question that a Gate asks of one object.
struct Check {
  enum class Of {
    existence,
    deletion,
    readiness,
    availability,  // only the object's own kind can say whether a wait for `value` is over
    state,         // of a Job or one of Konductor's kinds: `value` is a state or a number of permits
    condition,     // the status condition `type` is `value`
    phase,         // the phase is `value`, in any letter case
    field          // all values at `path` compare with `value` by `op`
  };
  Of of = Of::existence;
  std::string type = {};
  std::string path = {};  // a JSONPath in braces
  std::string op = {};    // =, !=, <, <=, >, >=, Exists or DoesNotExist
  std::string value = {};
  bool is_fail_on = false;  // it need not hold for all parents, or for all elements of a list
  bool asks_kind = false;   // if a plugin serves the object's kind, its answer comes before `of`

  /// Returns `path` without braces, brackets and quotes: ".status.replicas" for "{$.status['replicas']}".
  [[nodiscard]] std::string plain_path() const;
  /// If `path` leads into a list of conditions, returns the path of their observedGeneration. Otherwise it is empty.
  [[nodiscard]] std::string generations_path() const;
  /// Returns whether the answer comes from the object's status. A path that begins with ".." may lead there.
  [[nodiscard]] bool reads_status() const;
  /// Returns whether this asks for readiness, or for a condition or phase Ready, which a type may not have.
  [[nodiscard]] bool may_mean_ready() const;
  /// Returns whether this asks for the condition Complete or Failed, which are the ends of a Job.
  [[nodiscard]] bool may_mean_job_end() const;
  /// Returns whether this asks for a condition or phase Succeeded, Completed or Complete.
  [[nodiscard]] bool may_mean_success() const;
  /// Returns whether this names a state at the end of an object's life: Complete, Terminating, DisruptionTarget.
  [[nodiscard]] bool asks_for_an_end() const;
  /// Returns whether this asks that something is not so: Ready=False, replicas=0, != and <.
  [[nodiscard]] bool is_negative() const;
};

/// Returns whether two texts are the same in any letter case.
[[nodiscard]] bool same_word(std::string_view left, std::string_view right);

/// Returns a text without blanks and line breaks at its ends.
[[nodiscard]] std::string_view trimmed(std::string_view text);

/// Returns a path in braces. Like kubectl, takes "status.phase", ".status.phase" and "{status.phase}" too.
[[nodiscard]] std::string in_braces(std::string_view path);

}  // namespace konductor::gate
