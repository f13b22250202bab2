#include "gate/evaluate.hpp"

#include "gate/endpoints.hpp"
#include "gate/known_kinds.hpp"
#include "gate/needs.hpp"
#include "gate/readiness.hpp"
#include "gate/runs.hpp"
#include "gate/status_checks.hpp"
#include "gate/well_known.hpp"

#include <algorithm>
#include <optional>
#include <vector>

namespace konductor::gate {
namespace {

using Answers = std::vector<const konductor_observed*>;

/// Ten characters tell the Jobs of one selection apart, and a thousand of them fit into the state.
std::string short_uid(const konductor_observed& seen) {
  const std::string_view uid = plugin::view(seen.object_uid);
  return std::string(uid.substr(uid.size() - std::min<std::size_t>(uid.size(), 10)));
}

/// Judges single objects by one condition.
class ObjectJudge {
 public:
  /// All arguments must outlive it.
  ObjectJudge(const Condition& wanted, const std::string& id, const plugin::Input& input)
      : wanted_(wanted), input_(input), endpoints_(wanted, id, input) {}

  /// Only a Gate on a command line has no name. Its user has read the object with their own rights.
  [[nodiscard]] Object read(const konductor_observed& seen) const { return {seen, wanted_, input_.name().empty()}; }

  [[nodiscard]] bool counts(const Object& object) const { return !is_of_a_former_run(wanted_, object, input_); }

  /// Returns the start of a message about a Job that does not count, or nothing if that Job is gone.
  [[nodiscard]] std::string why_left_out(const Object& job) const {
    if (job.seen().state != KONDUCTOR_PRESENT) return {};
    return name_of(job.seen()) + (job.is_deleting() ? " was already being deleted, so " : " is too old, so ");
  }

  /// Returns the objects that the condition is about, for a message that there are none.
  [[nodiscard]] std::string sought() const {
    return wanted_.kind + " " +
           (wanted_.within != 0 ? wanted_run(wanted_, input_) : wanted_.full_name() + wanted_.selector);
  }

  [[nodiscard]] Finding operator()(const Object& object) const {
    if (object.row() != nullptr && wanted_.reads_status()) {
      if (!has_row_fields(object)) return {Outcome::unknown, name_of(object.seen()) + " is not known yet"};
      if (const auto old = why_status_is_old(*object.row(), object))
        return {Outcome::unmet, name_of(object.seen()) + old->why};
    }
    Finding finding = by_check(wanted_.check, object);
    doubt_without_kind(wanted_.check, object, !input_.name().empty(), finding);
    if (finding.outcome == Outcome::unmet && finding.error.empty()) note_final(object, finding);
    if (auto failure = by_fail_on(object)) finding = std::move(*failure);
    finding.why = name_of(object.seen()) + finding.why;
    if (wanted_.is_selection()) finding.object = plugin::view(object.seen().object_name);
    return finding;
  }

  [[nodiscard]] std::string name_of(const konductor_observed& seen) const {
    return wanted_.subject(plugin::view(seen.object_name));
  }

 private:
  [[nodiscard]] Finding by_check(const Check& check, const Object& object) const {
    if (auto finding = judge_by_kind(check, object)) return std::move(*finding);
    const bool is_job = object.is("batch", "Job");
    if (means_readiness(check, object)) {
      if (is_job) return judge_job("Complete", object);
      if (object.is(own_group, "Barrier Gate")) return judge_primitive(wanted_, object, input_);
      if (object.is("", "Service")) return object.is_deleting() ? being_deleted() : endpoints_.evaluate(object);
      return with_advice(judge_readiness(object), object);
    }
    if (check.of == Check::Of::phase && object.row() != nullptr && same_word(check.value, object.row()->recovered))
      return judge_by_row(*object.row(), object, /*may_fail=*/false);
    if (is_job && check.may_mean_job_end()) return judge_job(check.type, object);
    switch (check.of) {
      case Check::Of::state: return is_job ? judge_job(check.value, object) : judge_primitive(wanted_, object, input_);
      case Check::Of::condition: return judge_status_condition(check, object);
      case Check::Of::phase: return judge_phase(check, object);
      case Check::Of::field: return judge_field(check, object);
      case Check::Of::availability:
        return {
            Outcome::unmet, " takes no value: no plugin says when a wait for this type ends", {}, invalid_condition};
      case Check::Of::deletion:
        if (same_word(object.text("status.phase"), "Deleted")) return {Outcome::met, ": its phase is Deleted"};
        return object.is_deleting() ? being_deleted() : Finding{Outcome::unmet, " still exists"};
      default: return {Outcome::met, " exists"};
    }
  }

  /// Returns the first failure that the object has, or that cannot be judged.
  [[nodiscard]] std::optional<Finding> by_fail_on(const Object& object) const {
    if (object.is_deleting()) return std::nullopt;  // it may be of a previous run
    for (const Check& check : wanted_.fail_on) {
      Finding failure = by_check(check, object);
      if (!failure.error.empty()) return failure;
      if (failure.outcome == Outcome::met) return Finding{Outcome::never, " has failed" + failure.why, failure.since};
    }
    return std::nullopt;
  }

  /// Ordinary rollouts of some types pass through a state that fails a Gate.
  [[nodiscard]] Finding with_advice(Finding finding, const Object& object) const {
    if (finding.outcome != Outcome::never || object.row() == nullptr || object.row()->recovered.empty()) return finding;
    finding.advice = "To wait until it recovers, write " + wanted_.kind + after(".", wanted_.group) +
                     (wanted_.is_selection() ? "" : "/" + wanted_.full_name()) + after("=", object.row()->recovered);
    return finding;
  }

  /// The status of a Job or a Pod that has finished does not change any more.
  void note_final(const Object& object, Finding& finding) const {
    const Check& check = wanted_.check;
    if (!check.reads_status()) return;
    if (is_ended_run(object)) return note_end_of_run(object, finding);
    const bool is_finished_job = object.is("batch", "Job") && judge_job("Finished", object).outcome == Outcome::met;
    if (!is_finished_job && !object.is_finished_pod()) return;
    // Another Pod with this name may follow: a StatefulSet creates it, or the user who deletes this one.
    const bool is_replaced = std::ranges::count(object.texts(controller_kind_path), "StatefulSet") > 0 ||
                             (object.is_deleting() && !check.asks_for_an_end());
    if (is_replaced) return;
    const bool has_failed = object.text("status.phase") == "Failed" || object.condition("Failed").is_true();
    finding.outcome = Outcome::never;
    finding.why = (has_failed ? " has failed" : " has finished") +
                  (check.of == Check::Of::field ? finding.why : ", and cannot meet the condition any more");
  }

  /// The controller of a run may still write results, or report that its Pods are gone.
  void note_end_of_run(const Object& run, Finding& finding) const {
    const Check& check = wanted_.check;
    const Finding end = judge_by_row(*run.row(), run);
    const bool may_follow = check.is_negative() || (end.outcome == Outcome::met && check.of == Check::Of::field);
    if (may_follow && !check.asks_for_an_end()) return;
    finding = {Outcome::never, end.why + (end.outcome == Outcome::met
                                              ? ", but" + finding.why.substr(finding.why.starts_with(':') ? 1 : 0)
                                              : "")};
  }

  const Condition& wanted_;
  const plugin::Input& input_;
  Endpoints endpoints_;
};

/// The host has a message if the object may also be one that does not allow the Gate's namespace.
Finding judge_absence(const Condition& wanted, const Answers& answers, const std::string& what) {
  const auto absent = std::ranges::find(answers, KONDUCTOR_ABSENT, &konductor_observed::state);
  const std::string_view message = absent == answers.end() ? "" : plugin::view((*absent)->message);
  std::string why = message.empty() ? "there is no " + what : what + after(": ", message);
  if (wanted.check.of == Check::Of::deletion) return {met_if(message.empty()), why};
  if (same_word(wanted.check.type, "Deleted") || same_word(wanted.check.value, "delete"))
    why += "; to wait until it is gone, write =Deleted";
  if (wanted.missing == "Pass") return {Outcome::met, why + ", which is enough"};
  return {.outcome = wanted.missing == "Fail" ? Outcome::never : Outcome::unmet, .why = why, .is_absent = true};
}

Finding judge_named(const Condition& wanted, const Answers& answers, const ObjectJudge& judge_one, Uids& remembered) {
  std::string former;
  for (const konductor_observed* seen : answers) {
    if (seen->state == KONDUCTOR_ABSENT) continue;
    if (wanted.check.of == Check::Of::deletion && seen->state == KONDUCTOR_PRESENT) {
      if (remembered.empty()) remembered.insert(short_uid(*seen));
      if (!remembered.contains(short_uid(*seen)))
        return {Outcome::met, judge_one.name_of(*seen) + " was deleted, and a new one has its name"};
    }
    const Object object = judge_one.read(*seen);
    if (!judge_one.counts(object)) {
      former = judge_one.why_left_out(object);
      continue;
    }
    Finding finding = judge_one(object);
    // The end of a Job, a run or a Pod counts, even if it was deleted at once.
    const bool is_final = !finding.uid.empty() || (wanted.check.reads_status() && is_ended_run(object)) ||
                          (object.is_finished_pod() && wanted.check.reads_status() && wanted.check.asks_for_an_end());
    if (seen->state == KONDUCTOR_PRESENT || is_final) return finding;
  }
  Finding absence = judge_absence(wanted, answers, judge_one.sought());
  absence.why.insert(0, former);
  return absence;
}

/// A Pod that has finished or is terminating never gets ready again, and its controller has made another one.
bool counts_in_selection(const Check& check, const Object& object) {
  if (!object.is("", "Pod") || !(object.is_finished_pod() || object.is_deleting())) return true;
  return !check.reads_status() || check.asks_for_an_end() || (check.of == Check::Of::field && check.is_negative());
}

/// The findings of the objects of a selection.
struct Tally {
  std::vector<Finding> met;
  std::vector<Finding> others;
  std::size_t left_out = 0;  // Pods that do not count
  std::size_t deleted = 0;   // Jobs that have met the condition, and are only remembered
  bool may_grow = false;     // a controller may add objects
};

Tally tally_of(const Condition& wanted, const Answers& answers, const ObjectJudge& judge_one, Uids& remembered) {
  Tally tally;
  Uids deleted = remembered;
  Uids judged;  // an object that lost its labels and got them again is shown twice
  for (auto seen = answers.rbegin(); seen != answers.rend(); ++seen) {
    if ((*seen)->state == KONDUCTOR_ABSENT || !judged.insert(short_uid(**seen)).second) continue;
    const bool is_present = (*seen)->state == KONDUCTOR_PRESENT;
    const Object object = judge_one.read(**seen);
    if (!judge_one.counts(object)) continue;
    if (!counts_in_selection(wanted.check, object)) {
      tally.left_out += is_present ? 1 : 0;
      continue;
    }
    Finding finding = judge_one(object);
    if (!is_present && finding.uid.empty()) continue;
    deleted.erase(short_uid(**seen));
    tally.may_grow = tally.may_grow || !object.texts(controller_kind_path).empty();
    const bool met = finding.outcome == Outcome::met;
    if (met && !finding.uid.empty() && remembered.size() < std::max<std::size_t>(wanted.count, 1))
      remembered.insert(short_uid(**seen));
    (met ? tally.met : tally.others).push_back(std::move(finding));
  }
  std::ranges::reverse(tally.others);
  tally.deleted = deleted.size();
  return tally;
}

Finding judge_selection(const Condition& wanted, const Answers& answers, Tally tally) {
  const std::string what = wanted.kind + " " + wanted.selector;
  const std::size_t met = tally.met.size() + tally.deleted;
  const std::size_t all = met + tally.others.size();
  if (all == 0 && tally.left_out == 0) return judge_absence(wanted, answers, what);
  if (all == 0) return {Outcome::unmet, "each " + what + " has finished or is terminating"};

  const std::size_t needed = wanted.count == 0 ? all : wanted.count;
  const std::string progress =
      what + ": " + std::to_string(met) + " of " + std::to_string(needed) + " meet the condition";
  if (met >= needed) {
    // The selection has met the condition since the last of the needed objects has. It has no UID: it may grow.
    std::ranges::sort(tally.met, {}, &Finding::since);
    if (needed <= tally.deleted) return {Outcome::met, what + " met the condition before it was deleted"};
    Finding last = tally.met[needed - tally.deleted - 1];
    const auto guess = std::ranges::find_if(tally.met, &Finding::is_guess);
    if (guess != tally.met.end()) {
      last.why = guess->why;
      last.is_guess = true;
    }
    if (needed > 1) last.why += "; " + progress;
    last.uid.clear();
    return last;
  }
  if (tally.others.empty()) return {Outcome::unmet, progress};
  Finding finding = std::move(*std::ranges::min_element(tally.others, {}, urgency_of));
  if (wanted.count == 0) return finding;
  const auto lost = static_cast<std::size_t>(std::ranges::count(tally.others, Outcome::never, &Finding::outcome));
  const bool is_hopeless = all >= needed && all - lost < needed && !tally.may_grow;
  if (finding.outcome == Outcome::never && !is_hopeless)
    finding = {.outcome = Outcome::unmet, .why = finding.why, .object = finding.object};
  finding.why = progress + "; " + finding.why;
  return finding;
}

}  // namespace

Finding evaluate(const Condition& wanted, const std::string& id, const plugin::Input& input, Uids& remembered) {
  if (!wanted.error.empty()) return {Outcome::unmet, wanted.text + ": " + wanted.error, {}, invalid_condition};
  const Answers answers = answers_to(id, input);
  if (answers.empty()) return {Outcome::unknown, wanted.text + " is not known yet"};
  for (const konductor_observed* answer : answers) {
    auto finding = why_not_shown(*answer);
    if (!finding) continue;
    finding->why = wanted.text + finding->why;
    return std::move(*finding);
  }
  const ObjectJudge judge_one(wanted, id, input);
  if (wanted.of_cron_job) {
    const konductor_observed* newest = newest_job(wanted, answers, input);
    return judge_named(wanted, newest == nullptr ? Answers{} : Answers{newest}, judge_one, remembered);
  }
  if (wanted.selector.empty()) return judge_named(wanted, answers, judge_one, remembered);
  return judge_selection(wanted, answers, tally_of(wanted, answers, judge_one, remembered));
}

}  // namespace konductor::gate
