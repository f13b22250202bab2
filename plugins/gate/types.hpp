#pragma once

#include "gate/check.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

/// Times are microseconds since the Unix epoch by the API server's clock. Durations are microseconds.
namespace konductor::gate {

inline constexpr std::string_view own_group = "sync.konductor.io";
/// The reason for a condition that somebody has to correct.
inline constexpr std::string_view invalid_condition = "InvalidCondition";
/// The reason for Gates that wait for each other.
inline constexpr std::string_view waits_in_a_ring = "GatesWaitForEachOther";

/// An entry of spec.conditions, in whichever form it was written.
struct Condition {
  std::string text;  // in the short form, or similar to it; identifies the condition in results and state
  std::string group;
  std::string version;
  std::string plural;  // only for Jobs and Konductor's kinds, whose states a Gate knows
  std::string kind;
  std::string ns;         // empty: the namespace of the Gate
  std::string name;       // the name of one object, or empty if there is a selector
  std::string selector;   // labels
  std::size_t count = 0;  // so many of the selected objects are enough; 0: all must meet the check
  Check check;
  std::vector<Check> fail_on;    // if an object meets one of these, it never meets the condition
  std::string missing = "Wait";  // Wait, Fail or Pass: the meaning of an absent object
  std::string error;             // why nobody can judge it; empty: it can be judged
  bool of_cron_job = false;      // `name` is that of a CronJob, and its newest Job is judged
  std::int64_t within = 0;       // a Job counts only if its time is at most so long before `since`; 0: any Job counts
  std::int64_t since = 0;        // spec.since; 0: the creation of the Gate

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
  std::size_t needed = 1;             // so many met conditions open the Gate
  bool fail_fast = true;
  bool latch = true;
  std::int64_t timeout = 0;  // 0: none
  std::string timeout_text;  // the spec's own text, for messages
  std::string since;         // as the spec has it
  bool is_for_one_job = false;
  bool forgets_failures = false;  // it is for one Pod, which cannot fail and so waits for the next attempt
  std::string error;              // why the spec is refused; empty: it is not
};

/// `unknown`: not known yet, which changes no verdict. `never`: final, as far as the object can tell.
enum class Outcome { unknown, unmet, met, never };

/// The result of judging one condition. In a stored Gate `why` shows fields only of Jobs and Konductor's kinds.
struct Finding {
  Outcome outcome = Outcome::unknown;
  std::string why;
  std::string since = {};                   // the object's own time, RFC 3339; empty: it has none
  std::string_view error = {};              // a reason, if this stays so until somebody acts
  std::string uid = {};                     // of a Job with a final result
  std::vector<std::string> waits_for = {};  // only for a Gate that is not open: see follow() in known_kinds.cpp
  bool is_guess = false;                    // it is met, but people may have meant more; `why` warns them
  bool is_absent = false;                   // it waits for an object that does not exist
  bool is_wrong_value = false;              // the object's kind refuses the value
  std::string object = {};                  // the name of the selected object that it is about
  std::string advice = {};                  // a sentence that follows `why`, also if that is cut
  bool operator==(const Finding&) const = default;
};

[[nodiscard]] inline Outcome met_if(bool met) {
  return met ? Outcome::met : Outcome::unmet;
}

/// Orders findings by how much people need to hear of them, the most urgent first.
[[nodiscard]] inline int urgency_of(const Finding& finding) {
  if (finding.outcome == Outcome::met) return 3;
  return finding.outcome == Outcome::never ? 0 : finding.error.empty() ? 2 : 1;
}

/// Returns `text` with `words` before it, or nothing if `text` is empty.
[[nodiscard]] inline std::string after(std::string_view words, std::string_view text) {
  return text.empty() ? std::string{} : std::string(words).append(text);
}

/// The last characters of the UIDs of objects that a condition remembers. For a selector these are Jobs that have met
/// it. For a deletion it is the object that has to go.
using Uids = std::set<std::string>;

enum class Phase { waiting, open, failed };

struct Verdict {
  Phase phase = Phase::waiting;
  std::string reason;
  std::string message;
  bool operator==(const Verdict&) const = default;
};

/// The state that the host stores, in the same write as the status.
struct State {
  std::int64_t generation = 1;             // the spec that this state is about
  std::int64_t changed = 0;                // when that spec was first seen; 0: when the Gate was created
  bool opened = false;                     // it was open at some time since then
  Verdict verdict = {};                    // set unless the Gate waits
  std::map<std::string, Finding> reached;  // final results of Jobs, by Condition::text; they stay if the Job is deleted
  std::set<std::size_t> met_in_time = {};  // indexes of conditions that state no time and were met before the timeout
  std::map<std::string, Uids> uids = {};   // by Condition::text
  std::string since = {};                  // spec.since of that spec
  std::string guesses = {};                // why conditions are met only by a guess; an open Gate goes on saying it
  std::int64_t created = 0;                // of the Gate that has seen `uids`; 0: it has seen none
  bool operator==(const State&) const = default;
};

}  // namespace konductor::gate
