#include "gate/evaluate.hpp"

#include "gate/endpoints.hpp"
#include "gate/known_kinds.hpp"
#include "gate/observation.hpp"
#include "gate/readiness.hpp"
#include "gate/runs.hpp"
#include "gate/status_checks.hpp"
#include "gate/well_known.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <vector>

// A condition applies either to one named object, or to a selection of objects by their labels. evaluate(), at the end
// of this file, chooses between evaluate_named() and evaluate_selection(). Both use ObjectEvaluator for each object.
//
// The host passes one entry (konductor_observed) for each object. Its state is PRESENT, or DELETED for the last state
// of an object that is gone or no longer selected. DELETED entries come first. An ABSENT entry says that no object
// exists.
namespace konductor::gate {
namespace {

using ObservedEntries = std::vector<const konductor_observed*>;

/// Returns the last 10 characters of the UID. They tell the Jobs of a selection apart, and 1000 fit into the state.
std::string short_uid(const konductor_observed& seen) {
  const std::string_view uid = plugin::view(seen.object_uid);
  return std::string(uid.substr(uid.size() - std::min<std::size_t>(uid.size(), 10)));
}

/// Evaluates one condition on one object at a time. The constructor's arguments must outlive it.
class ObjectEvaluator {
 public:
  ObjectEvaluator(const Condition& wanted, const std::string& id, const plugin::Input& input)
      : wanted_(wanted), input_(input), endpoints_(wanted, id, input) {}

  /// Only a Gate on a command line, which has no name, may quote values: its user has permission to read them.
  [[nodiscard]] Object read(const konductor_observed& seen) const { return {seen, wanted_, input_.name().empty()}; }

  [[nodiscard]] bool is_current(const Object& object) const { return !is_from_previous_run(wanted_, object, input_); }

  /// Returns the start of a message about a Job from a previous run, or an empty string if that Job is gone.
  [[nodiscard]] std::string explain_ignored_job(const Object& job) const {
    if (job.seen().state != KONDUCTOR_PRESENT) return {};
    return name_of(job.seen()) + (job.is_deleting() ? " was already being deleted, so " : " is too old, so ");
  }

  [[nodiscard]] std::string wanted_objects() const {
    if (wanted_.within != 0) return wanted_.kind + " " + wanted_run(wanted_, input_);
    return wanted_.kind + " " + wanted_.full_name() + wanted_.selector;
  }

  /// The message of the result begins with the name of the object.
  [[nodiscard]] Finding operator()(const Object& object) const {
    if (object.row() != nullptr && wanted_.reads_status()) {
      // The first observation lacks the fields of the row, because the type was not known when they were requested.
      if (!has_row_fields(object)) return {Outcome::unknown, name_of(object.seen()) + " is not known yet"};
      if (auto old = find_outdated_status(*object.row(), object)) {
        old->prepend(name_of(object.seen()));
        return std::move(*old);
      }
    }
    Finding finding = evaluate_check(wanted_.check, object);
    note_missing_availability(wanted_.check, object, /*is_stored=*/!input_.name().empty(), finding);
    if (finding.outcome == Outcome::unmet && !finding.error) fail_if_finished(object, finding);
    if (auto failure = find_failure(object)) finding = std::move(*failure);
    finding.prepend(name_of(object.seen()));
    if (wanted_.is_selection()) finding.object = if_not_empty(plugin::view(object.seen().object_name));
    return finding;
  }

  [[nodiscard]] std::string name_of(const konductor_observed& seen) const {
    return wanted_.subject(plugin::view(seen.object_name));
  }

 private:
  /// The message of the result lacks the name of the object.
  [[nodiscard]] Finding evaluate_check(const Check& check, const Object& object) const {
    if (auto finding = evaluate_by_plugin(check, object)) return std::move(*finding);
    const bool is_job = object.is("batch", "Job");
    if (means_readiness(check, object)) {
      if (is_job) return evaluate_job("Complete", object);
      if (object.is(own_group, "Barrier Gate")) return evaluate_primitive(wanted_, object, input_);
      if (object.is("", "Service")) return object.is_deleting() ? being_deleted() : endpoints_.evaluate(object);
      return with_advice(evaluate_readiness(object), object);
    }
    // A wait for the row's `recovered` phase, such as Healthy, waits for readiness, but never fails.
    const bool awaits_recovery = check.target == Check::Target::phase && object.row() != nullptr &&
                                 equals_ignore_case(check.value, object.row()->recovered);
    if (awaits_recovery) return evaluate_by_row(*object.row(), object, /*may_fail=*/false);
    if (is_job && check.may_mean_job_end()) return evaluate_job(check.type, object);
    switch (check.target) {
      case Check::Target::state:
        return is_job ? evaluate_job(check.value, object) : evaluate_primitive(wanted_, object, input_);
      case Check::Target::condition: return evaluate_status_condition(check, object);
      case Check::Target::phase: return evaluate_phase(check, object);
      case Check::Target::field: return evaluate_field(check, object);
      case Check::Target::availability:  // evaluate_by_plugin() had no answer
        return {
            Outcome::unmet, " takes no value: no plugin says when a wait for this type ends", {}, invalid_condition};
      case Check::Target::deletion:
        if (equals_ignore_case(object.text("status.phase"), "Deleted"))
          return after_colon({Outcome::met, "its phase is Deleted"});
        return object.is_deleting() ? being_deleted() : Finding{Outcome::unmet, " still exists"};
      default: return {Outcome::met, " exists"};
    }
  }

  [[nodiscard]] std::optional<Finding> find_failure(const Object& object) const {
    if (object.is_deleting()) return std::nullopt;  // the object may be from a previous run
    for (const Check& check : wanted_.fail_on) {
      Finding failure = evaluate_check(check, object);
      if (failure.error) return failure;
      if (failure.outcome != Outcome::met) continue;
      failure.prepend(" has failed");
      return Finding{Outcome::never, failure.why, failure.since};
    }
    return std::nullopt;
  }

  [[nodiscard]] Finding with_advice(Finding finding, const Object& object) const {
    if (finding.outcome != Outcome::never || object.row() == nullptr || object.row()->recovered.empty()) return finding;
    const std::string type = wanted_.kind + prefixed(".", wanted_.group);
    const std::string name = wanted_.is_selection() ? "" : "/" + wanted_.full_name();
    finding.advice = "To wait until it recovers, write " + type + name + prefixed("=", object.row()->recovered);
    return finding;
  }

  /// Turns `unmet` into `never` for a finished Job, Pod or run, because its status no longer changes.
  void fail_if_finished(const Object& object, Finding& finding) const {
    const Check& check = wanted_.check;
    if (!check.reads_status()) return;
    if (is_ended_run(object)) return fail_ended_run(object, finding);
    const bool is_finished_job = object.is("batch", "Job") && evaluate_job("Finished", object).outcome == Outcome::met;
    if (!is_finished_job && !object.is_finished_pod()) return;
    // Another Pod with this name may follow. A StatefulSet recreates its Pods, and a user who deletes a Pod may too.
    const bool is_replaced = std::ranges::contains(object.texts(controller_kind_path), "StatefulSet") ||
                             (object.is_deleting() && !check.awaits_terminal_state());
    if (is_replaced) return;
    const bool has_failed = object.text("status.phase") == "Failed" || object.condition("Failed").is_true();
    finding.outcome = Outcome::never;
    const std::string end = has_failed ? " has failed" : " has finished";
    finding.prepend(end);
    if (check.target != Check::Target::field) finding.why = end + ", and cannot meet the condition any more";
  }

  /// Turns `unmet` into `never` for a run that has finished. The finding stays `unmet` if the run's controller may
  /// still write results, or report that the Pods are gone.
  void fail_ended_run(const Object& run, Finding& finding) const {
    const Check& check = wanted_.check;
    const Finding end = evaluate_by_row(*run.row(), run);
    const bool may_still_change =
        check.is_negative() || (end.outcome == Outcome::met && check.target == Check::Target::field);
    if (may_still_change && !check.awaits_terminal_state()) return;
    finding = {Outcome::never, end.why + (end.outcome == Outcome::met ? ", but" + finding.why : "")};
  }

  const Condition& wanted_;
  const plugin::Input& input_;
  Endpoints endpoints_;
};

/// Evaluates a condition whose objects were not found. The host adds a message if the object may instead be hidden,
/// because it does not allow the Gate's namespace.
Finding evaluate_absence(const Condition& wanted, const ObservedEntries& entries, const std::string& what) {
  const auto absent = std::ranges::find(entries, KONDUCTOR_ABSENT, &konductor_observed::state);
  const std::string_view message = absent == entries.end() ? "" : plugin::view((*absent)->message);
  std::string why = message.empty() ? "there is no " + what : what + prefixed(": ", message);
  // An object that may only be hidden does not count as deleted.
  if (wanted.check.target == Check::Target::deletion) return {met_if(message.empty()), why};
  if (equals_ignore_case(wanted.check.type, "Deleted") || equals_ignore_case(wanted.check.value, "delete"))
    why += "; to wait until it is gone, write =Deleted";
  if (wanted.missing == "Pass") return {Outcome::met, why + ", which is enough"};
  return {.outcome = wanted.missing == "Fail" ? Outcome::never : Outcome::unmet, .why = why, .is_absent = true};
}

bool has_final_status(const Check& check, const Object& object) {
  if (!check.reads_status()) return false;
  return is_ended_run(object) || (object.is_finished_pod() && check.awaits_terminal_state());
}

/// The host may also list deleted objects that have had the name in the condition.
Finding evaluate_named(const Condition& wanted, const ObservedEntries& entries, const ObjectEvaluator& evaluator,
                       Uids& remembered) {
  std::string ignored_run;
  for (const konductor_observed* seen : entries) {
    if (seen->state == KONDUCTOR_ABSENT) continue;
    if (wanted.check.target == Check::Target::deletion && seen->state == KONDUCTOR_PRESENT) {
      // Remember the first object that was seen. If the name later has another UID, that object was deleted.
      if (remembered.empty()) remembered.insert(short_uid(*seen));
      if (!remembered.contains(short_uid(*seen)))
        return {Outcome::met, evaluator.name_of(*seen) + " was deleted, and a new one has its name"};
    }
    const Object object = evaluator.read(*seen);
    if (!evaluator.is_current(object)) {
      ignored_run = evaluator.explain_ignored_job(object);
      continue;
    }
    Finding finding = evaluator(object);
    // The end of a Job, a run or a Pod counts, even if it was deleted at once.
    const bool is_final = finding.uid || has_final_status(wanted.check, object);
    if (seen->state == KONDUCTOR_PRESENT || is_final) return finding;
  }
  Finding absence = evaluate_absence(wanted, entries, evaluator.wanted_objects());
  absence.why.insert(0, ignored_run);
  return absence;
}

/// A Pod that has finished or is terminating never gets ready again, and its controller has made another one.
/// A selection therefore leaves it out, unless the check is one that such a Pod can still pass.
bool counts_in_selection(const Check& check, const Object& object) {
  const bool is_departing_pod = object.is("", "Pod") && (object.is_finished_pod() || object.is_deleting());
  if (!is_departing_pod) return true;
  const bool is_negative_field = check.target == Check::Target::field && check.is_negative();
  return !check.reads_status() || check.awaits_terminal_state() || is_negative_field;
}

struct Tally {
  std::vector<Finding> met;
  std::vector<Finding> others;
  std::size_t left_out = 0;  // Pods that do not count
  std::size_t deleted = 0;   // Jobs that have met the condition, and are only remembered
  bool may_grow = false;     // a controller may add objects
};

Tally tally_of(const Condition& wanted, const ObservedEntries& entries, const ObjectEvaluator& evaluator,
               Uids& remembered) {
  Tally tally;
  Uids deleted = remembered;  // the loop removes those that are still listed
  Uids visited;               // an object that lost its labels and regained them is listed twice
  // The loop runs backwards, so that the PRESENT entry of such an object wins over its DELETED entry.
  for (const konductor_observed* entry : std::views::reverse(entries)) {
    const konductor_observed& seen = *entry;
    if (seen.state == KONDUCTOR_ABSENT) continue;
    const std::string uid = short_uid(seen);
    const bool is_first_visit = visited.insert(uid).second;
    if (!is_first_visit) continue;
    const bool is_present = seen.state == KONDUCTOR_PRESENT;
    const Object object = evaluator.read(seen);
    if (!evaluator.is_current(object)) continue;
    if (!counts_in_selection(wanted.check, object)) {
      if (is_present) ++tally.left_out;
      continue;
    }
    Finding finding = evaluator(object);
    const bool is_final_job_result = finding.uid.has_value();
    if (!is_present && !is_final_job_result) continue;  // no other deleted object counts
    deleted.erase(uid);
    tally.may_grow = tally.may_grow || !object.texts(controller_kind_path).empty();
    if (finding.outcome != Outcome::met) {
      tally.others.push_back(std::move(finding));
      continue;
    }
    // Remember only as many Jobs as the condition needs: its count, or else one.
    if (is_final_job_result && remembered.size() < std::max<std::size_t>(wanted.count, 1)) remembered.insert(uid);
    tally.met.push_back(std::move(finding));
  }
  std::ranges::reverse(tally.others);
  tally.deleted = deleted.size();
  return tally;
}

Finding evaluate_selection(const Condition& wanted, const ObservedEntries& entries, Tally tally) {
  const std::string what = wanted.kind + " " + wanted.selector;
  const std::size_t met = tally.met.size() + tally.deleted;
  const std::size_t all = met + tally.others.size();
  if (all == 0 && tally.left_out == 0) return evaluate_absence(wanted, entries, what);
  if (all == 0) return {Outcome::unmet, "each " + what + " has finished or is terminating"};

  const std::size_t needed = wanted.count == 0 ? all : wanted.count;
  const std::string progress =
      what + ": " + std::to_string(met) + " of " + std::to_string(needed) + " meet the condition";
  if (met >= needed) {
    // The last of the needed objects gives the time. The result has no UID, because the selection may still grow.
    std::ranges::sort(tally.met, {}, &Finding::since);
    if (needed <= tally.deleted) return {Outcome::met, what + " met the condition before it was deleted"};
    Finding last = tally.met[needed - tally.deleted - 1];
    const auto guess = std::ranges::find_if(tally.met, &Finding::is_guess);
    if (guess != tally.met.end()) {
      last.why = guess->why;
      last.is_guess = true;
    }
    if (needed > 1) last.why += "; " + progress;
    last.uid.reset();
    return last;
  }
  if (tally.others.empty()) return {Outcome::unmet, progress};
  Finding finding = std::move(*std::ranges::min_element(tally.others, {}, display_rank));
  if (wanted.count == 0) return finding;
  const auto failed = static_cast<std::size_t>(std::ranges::count(tally.others, Outcome::never, &Finding::outcome));
  const bool is_out_of_reach = all >= needed && all - failed < needed && !tally.may_grow;
  if (finding.outcome == Outcome::never && !is_out_of_reach)  // other objects may still reach the count
    finding = {.outcome = Outcome::unmet, .why = finding.why, .object = finding.object};
  finding.why = progress + "; " + finding.why;
  return finding;
}

}  // namespace

Finding evaluate(const Condition& wanted, const std::string& id, const plugin::Input& input, Uids& remembered) {
  if (wanted.error) return {Outcome::unmet, wanted.text + ": " + *wanted.error, {}, invalid_condition};
  const ObservedEntries entries = observed_entries(id, input);
  if (entries.empty()) return {Outcome::unknown, wanted.text + " is not known yet"};
  for (const konductor_observed* entry : entries) {
    auto finding = find_observation_problem(*entry);
    if (!finding) continue;
    finding->prepend(wanted.text);
    return std::move(*finding);
  }
  const ObjectEvaluator evaluator(wanted, id, input);
  if (wanted.of_cron_job) {
    const konductor_observed* newest = newest_job(wanted, entries, input);
    ObservedEntries only_newest;
    if (newest != nullptr) only_newest.push_back(newest);
    return evaluate_named(wanted, only_newest, evaluator, remembered);
  }
  if (wanted.selector.empty()) return evaluate_named(wanted, entries, evaluator, remembered);
  return evaluate_selection(wanted, entries, tally_of(wanted, entries, evaluator, remembered));
}

}  // namespace konductor::gate
