#pragma once

#include "gate/check.hpp"
#include "gate/reasons.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

/// The values of a Gate. A Gate opens when enough of its conditions on other objects are met.
/// Times are microseconds since the Unix epoch by the API server's clock. Durations are microseconds.
namespace konductor::gate {

inline constexpr std::string_view own_group = "sync.konductor.io";

/// An entry of spec.conditions, in whichever form it was written.
struct Condition {
  std::string text;  // such as "job/load=Complete"; identifies the condition in the status and the state
  std::string group;
  std::string version;
  std::optional<std::string> plural;  // only for Jobs and Konductor's kinds, whose states a Gate knows
  std::string kind;
  std::string ns;         // empty: the namespace of the Gate
  std::string name;       // the name of one object, or empty if there is a selector
  std::string selector;   // a label selector
  std::size_t count = 0;  // how many selected objects must pass the check; 0: all
  Check check;
  std::vector<Check> fail_on;        // an object that passes any of these checks has failed
  std::string missing = "Wait";      // Wait, Fail or Pass: the meaning of an absent object
  std::optional<std::string> error;  // why the condition is invalid
  bool of_cron_job = false;          // `name` is a CronJob's name, and its newest Job is evaluated
  std::int64_t within = 0;           // Jobs from more than this duration before `since` are ignored; 0: no limit
  std::int64_t since = 0;            // spec.since; 0: the creation of the Gate

  [[nodiscard]] bool is_selection() const { return of_cron_job || !selector.empty(); }
  [[nodiscard]] bool reads_status() const {
    return check.reads_status() || std::ranges::any_of(fail_on, &Check::reads_status);
  }
  /// Returns the name as people write it: "api-quota", or "team-a/api-quota" in another namespace.
  [[nodiscard]] std::string full_name() const { return ns.empty() ? name : ns + "/" + name; }
  /// Returns the subject with which a message about this object begins: "Job team-a/load".
  [[nodiscard]] std::string subject(std::string_view object) const {
    return kind + " " + (ns.empty() ? "" : ns + "/") + std::string(object);
  }
};

struct Spec {
  std::vector<Condition> conditions;  // 1 to 64
  std::size_t needed = 1;             // the number of met conditions that opens the Gate
  bool fail_fast = true;              // fail as soon as `needed` is out of reach
  bool latch = true;                  // once open, stay open
  bool follows_jobs = false;          // judge a new Job that has the name of a judged Job
  std::int64_t timeout = 0;           // 0: none
  std::string timeout_text;           // the spec's own text, for messages
  std::string since;                  // spec.since, unparsed
  bool is_for_one_job = false;        // spec.workload is set: the Gate belongs to a single workload
  bool forgets_failures = false;      // that workload is a Pod, which cannot be failed and so keeps waiting
  std::optional<std::string> error;   // why the spec is invalid
};

/// `unknown`: the object is not observed yet, which does not change the Verdict of the Gate. `unmet`: the condition may
/// still be met. `never`: the condition has failed for good.
enum class Outcome { unknown, unmet, met, never };

/// The result of evaluating one condition. `why` is the message for people. Functions that evaluate a single object
/// return only the part after the object's name, such as " is suspended", and prepend() adds the name.
struct Finding {
  Outcome outcome = Outcome::unknown;
  std::string why;
  std::string since = {};                      // when the object reached this state, RFC 3339; may be empty
  std::optional<std::string_view> error = {};  // a CamelCase reason, if the user must act to end the wait
  std::optional<std::string> uid = {};         // of a Job with a final result
  std::vector<std::string> waits_for = {};     // if the object is a closed Gate: chains of waiting Gates, as "b > c"
  bool is_guess = false;                       // met only by a heuristic; `why` warns the user
  bool is_absent = false;                      // the object does not exist
  bool is_wrong_value = false;                 // the object's plugin rejects the awaited value
  std::optional<std::string> object = {};      // for a selection: the name of the object that `why` is about
  std::optional<std::string> advice = {};      // a sentence that is appended after `why` has been truncated
  bool needs_colon = false;                    // set by after_colon(), until prepend() writes the colon

  /// Puts `words` before the message: "Job load is suspended", or "Job load: 1 of 3 completions".
  void prepend(const std::string& words) {
    why.insert(0, needs_colon ? words + ":" : words);
    needs_colon = false;
  }
  bool operator==(const Finding&) const = default;
};

[[nodiscard]] inline Outcome met_if(bool met) {
  return met ? Outcome::met : Outcome::unmet;
}

/// Sort key that puts the most important finding first: failures, errors, unmet conditions, met conditions.
[[nodiscard]] inline int display_rank(const Finding& finding) {
  if (finding.outcome == Outcome::never) return 0;
  if (finding.outcome == Outcome::met) return 3;
  return finding.error ? 1 : 2;
}

/// Returns `prefix` and `text`, or an empty string if `text` is empty.
[[nodiscard]] inline std::string prefixed(std::string_view prefix, std::string_view text) {
  return text.empty() ? std::string{} : std::string(prefix).append(text);
}

/// Returns a finding whose message, such as "1 of 3 completions", follows the object's name only after a colon.
[[nodiscard]] inline Finding after_colon(Finding finding) {
  finding.needs_colon = !finding.why.empty();
  finding.why = prefixed(" ", finding.why);
  return finding;
}

/// Converts a string of the ABI or of the stored state, in which an absent value is empty.
[[nodiscard]] inline std::optional<std::string> if_not_empty(std::string_view text) {
  return text.empty() ? std::nullopt : std::optional<std::string>(text);
}

/// The shortened UIDs that a condition remembers. For a selector these are the Jobs that have met the condition. For a
/// deletion it is the object that must go.
using Uids = std::set<std::string>;

enum class Phase { waiting, open, failed };

/// The result for the Gate as a whole.
struct Verdict {
  Phase phase = Phase::waiting;
  std::string reason;
  std::string message;
  bool operator==(const Verdict&) const = default;
};

/// The state that the host stores, in the same write as the status. The names of these fields, and of Verdict's, are
/// the stored JSON keys, so they must not change.
struct State {
  std::int64_t generation = 1;             // metadata.generation of the spec that this state belongs to
  std::int64_t changed = 0;                // when that spec or a new Job was first seen; 0: at the creation
  bool opened = false;                     // the Gate has been open since `changed`
  Verdict verdict = {};                    // set unless the Gate waits
  std::map<std::string, Finding> reached;  // final results of Jobs, by Condition::text; they stay if the Job is deleted
  std::set<std::size_t> met_in_time = {};  // indexes of conditions that state no time and were met before the timeout
  std::map<std::string, Uids> uids = {};   // by Condition::text
  std::string since = {};                  // spec.since of that spec
  std::string guesses = {};                // the warnings of guessed findings; an open Gate keeps showing them
  std::int64_t created = 0;                // creation time of the Gate that saw `uids`; 0: `uids` is empty
  // These are UIDs by the index of a condition, and only for Spec::follows_jobs.
  std::map<std::size_t, std::string> judged_jobs = {};    // the Job on which the verdict depends, if not in `reached`
  std::map<std::size_t, std::string> replaced_jobs = {};  // the Job that was last replaced
  bool operator==(const State&) const = default;
};

}  // namespace konductor::gate
