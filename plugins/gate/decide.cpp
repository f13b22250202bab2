#include "gate/decide.hpp"

#include "gate/evaluate.hpp"
#include "gate/observation.hpp"
#include "gate/reasons.hpp"
#include "gate/replaced_jobs.hpp"
#include "gate/short_form.hpp"

#include <konductor/text.hpp>
#include <konductor/time.hpp>

#include <algorithm>

// One decision of a Gate has these steps:
// 1. The stored state is adapted if the Gate was restored from a backup, its spec has changed, or a Job was replaced.
// 2. Each condition gets a Finding, either from the objects that the host has observed or from `State::reached`, which
//    remembers the final results of Jobs. A failed Gate skips steps 2 and 3, and so does an open Gate with spec.latch.
// 3. conclude() derives the verdict of the whole Gate from the findings: Waiting, Open or Failed.
// 4. check_remembered_jobs() warns if a remembered result may be from a previous run.
//
// Example: a Gate waits for job/a and job/b. The first decision only asks the host to observe both Jobs. When job/a
// completes, the Gate remembers that result. So the Gate opens when job/b completes, even if job/a was deleted before.
namespace konductor::gate {
namespace {

constexpr std::size_t max_uids = 1000;  // remembered by one Gate; they take 13 KB of its state
/// For this long after a spec change, a Gate does not fail because another Gate has failed. One `kubectl apply` may
/// retry chained Gates in any order.
constexpr std::int64_t retry_grace = 5'000'000;  // microseconds
/// For this long after its creation, the Gate of a single Job ignores Jobs that had already ended. The same `kubectl
/// apply`, or another CronJob with the same schedule, may be about to create a newer Job.
constexpr std::int64_t newer_job_grace = 10'000'000;  // microseconds

/// Returns the state after a spec change. It keeps the results of Jobs whose condition was met and is still in the
/// spec. After a reset, which changes spec.since, it keeps nothing.
State state_for_new_spec(const Spec& spec, const State& before, const plugin::Input& input) {
  State state{.generation = input.raw().generation, .changed = input.now(), .reached = {}};
  if (!spec.latch || spec.since != before.since) return state;
  for (const Condition& condition : spec.conditions) {
    const auto known = before.reached.find(condition.text);
    if (known != before.reached.end() && known->second.outcome == Outcome::met) state.reached.insert(*known);
    const auto uids = before.uids.find(condition.text);
    if (uids != before.uids.end() && !condition.selector.empty()) state.uids.insert(*uids);
  }
  return state;
}

/// A Gate that is restored from a backup begins with generation 1 again, and the objects around it have new UIDs.
/// A wait for a deletion must forget its UID, because it would take the new UID as proof that the object was deleted.
State adapted_to_restore(const Spec& spec, State state, const plugin::Input& input) {
  const std::int64_t generation = input.raw().generation;
  const bool is_recreated = state.created != 0 && state.created != input.created();
  if (generation >= state.generation && !is_recreated) return state;
  if (generation == 1) state.generation = 1;  // otherwise the restored Gate has been edited
  state.changed = 0;
  for (const Condition& condition : spec.conditions)
    if (condition.check.target == Check::Target::deletion) state.uids.erase(condition.text);
  return state;
}

/// Returns whether another condition reads a field of the same Job. Both must then be met by one Job, and the result of
/// an earlier Job with that name must not be kept.
bool is_read_elsewhere(const Condition& job, const Spec& spec) {
  return std::ranges::any_of(spec.conditions, [&](const Condition& other) {
    return other.check.target == Check::Target::field && !other.name.empty() && other.full_name() == job.full_name() &&
           names_type(other.kind, "job jobs", "batch");
  });
}

/// Evaluates a condition, and stores the UIDs that the condition remembers in `state`. All conditions share `max_uids`.
/// A Gate without `latch` stores no UIDs.
Finding evaluate_with_state(const Condition& condition, const std::string& id, const plugin::Input& input, bool latch,
                            State& state) {
  auto stored = state.uids.extract(condition.text);
  Uids uids = stored ? std::move(stored.mapped()) : Uids{};
  Finding finding = evaluate(condition, id, input, uids);
  std::size_t capacity = max_uids;
  for (const auto& [text, others] : state.uids) capacity -= std::min(capacity, others.size());
  while (uids.size() > capacity) uids.erase(uids.begin());
  if (latch && !uids.empty()) state.uids.emplace(condition.text, std::move(uids));
  return finding;
}

/// Turns the failure of another Gate into `unmet` during `retry_grace`. Returns when that period ends, or 0.
std::int64_t wait_for_retry(const Condition& condition, const State& state, std::int64_t now, Finding& finding) {
  const std::int64_t until = state.changed + retry_grace;
  const bool has_failed = condition.plural == "gates" && finding.outcome == Outcome::never && !finding.error;
  if (!has_failed || state.changed == 0 || now >= until) return 0;
  finding.outcome = Outcome::unmet;
  finding.why = "waiting briefly for a retry: " + finding.why;
  return until;
}

/// Turns the result of an ended Job into `unmet` during `newer_job_grace`. Returns when that period ends, or 0.
std::int64_t wait_for_newer_job(const Spec& spec, const Condition& condition, const plugin::Input& input,
                                Finding& finding) {
  const std::int64_t until = input.created() + newer_job_grace;
  if (!spec.is_for_one_job || !finding.uid || input.now() >= until) return 0;
  const auto ended = parse_time(finding.since);
  if (!ended || *ended >= wait_start(condition, input)) return 0;
  // The new finding has no `uid`, so the Gate does not remember this result.
  finding = {Outcome::unmet, "waiting briefly for a newer Job: " + finding.why};
  return until;
}

/// Returns the earlier of two times. 0 means never.
std::int64_t earlier(std::int64_t lhs, std::int64_t rhs) {
  if (lhs == 0) return rhs;
  if (rhs == 0) return lhs;
  return std::min(lhs, rhs);
}

/// `before` is the stored verdict.
Verdict gate_verdict(const Spec& spec, const Verdict& before, const std::vector<Finding>& findings, bool timed_out) {
  const auto count = [&](auto field, auto value) {
    return static_cast<std::size_t>(std::ranges::count(findings, value, field));
  };
  const std::size_t met = count(&Finding::outcome, Outcome::met);
  const std::size_t unknown = count(&Finding::outcome, Outcome::unknown);
  const std::size_t possible = findings.size() - count(&Finding::outcome, Outcome::never);
  const std::string progress = std::to_string(met) + " of " + std::to_string(findings.size()) + " conditions ";
  Verdict waits{Phase::waiting, waiting_reason, std::ranges::min_element(findings, {}, display_rank)->why};
  if (met >= spec.needed) return {Phase::open, conditions_met_reason, progress + "are met"};
  if (met + unknown >= spec.needed) return before.phase == Phase::open ? before : waits;  // too early to tell
  // Without failFast, a Gate that can no longer open fails only if it latches and all conditions have a result.
  const bool is_out_of_reach = possible < spec.needed;
  const bool all_have_result = possible == met;
  if (is_out_of_reach && (spec.fail_fast || (spec.latch && all_have_result))) {
    // A cycle of Gates is the cause if the Gate could still open without that cycle.
    const bool is_cycle =
        possible + count(&Finding::error, std::optional<std::string_view>(cycle_reason)) >= spec.needed;
    return {Phase::failed, is_cycle ? std::string(cycle_reason) : cannot_be_met_reason, waits.message};
  }
  if (!timed_out) return waits;
  return {Phase::failed, timed_out_reason,
          progress + "were met when the timeout of " + spec.timeout_text + " was over; " + waits.message};
}

/// Makes the verdict independent of how long after the deadline the operator decides. After the deadline a condition
/// counts as met only if it was met in time: by the object's own timestamp, or because an operator saw it.
/// Before the deadline, `state.met_in_time` therefore collects the met conditions that have no timestamp.
void count_in_time(std::size_t index, std::int64_t deadline, bool timed_out, State& state, Finding& finding) {
  const bool met = finding.outcome == Outcome::met;
  if (!timed_out) {
    if (met && finding.since.empty()) state.met_in_time.insert(index);
    if (!met && finding.outcome != Outcome::unknown) state.met_in_time.erase(index);
  } else if (met && finding.since.empty() && !state.met_in_time.contains(index)) {
    finding.outcome = Outcome::unmet;
    finding.why += ", but no operator saw this before the timeout";
  } else if (met && finding.since >= plugin::time_text(deadline)) {  // RFC 3339 times in UTC compare as strings
    finding.outcome = Outcome::unmet;
    finding.why += ", but too late";
  }
}

std::string guesses_in(const std::vector<Finding>& findings) {
  std::string all;
  for (const Finding& finding : findings) {
    if (!finding.is_guess || finding.outcome != Outcome::met) continue;
    if (!all.empty()) all += ". ";
    all += finding.why;
  }
  return plugin::one_line(std::move(all), /*max_bytes=*/1000);
}

void conclude(const Spec& spec, bool timed_out, Decision& decision) {
  State& state = decision.state;
  decision.verdict = gate_verdict(spec, state.verdict, decision.findings, timed_out);
  const bool waits = decision.verdict.phase == Phase::waiting;
  // A cycle of Gates is not a final failure: it ends when a user edits one of the Gates.
  const bool may_recover =
      decision.verdict.reason == cycle_reason || (spec.forgets_failures && decision.verdict.phase == Phase::failed);
  state.verdict = waits || may_recover ? Verdict() : decision.verdict;
  state.opened = state.opened || decision.verdict.phase == Phase::open;
  state.guesses = guesses_in(decision.findings);
  // Other Gates detect cycles by status.waitsFor. So publish it only if this Gate cannot open without those Gates.
  if (spec.needed < spec.conditions.size() || state.verdict.phase != Phase::waiting)
    for (Finding& finding : decision.findings) finding.waits_for.clear();
}

/// A stored Gate keeps observing the Jobs that it has judged, to notice when they are replaced. The Gate of a single
/// Job does not, because the next run gets a new Gate.
void check_remembered_jobs(const Spec& spec, const plugin::Input& input, Decision& decision) {
  if (input.name().empty()) return;  // a Gate on a command line
  for (std::size_t i = 0; i < spec.conditions.size(); ++i) {
    const Condition& condition = spec.conditions[i];
    const std::string id = need_id(decision.state, i);
    // A replaced Job stays observed, so that the Gate decides the same if this state is not stored.
    if (decision.state.judged_jobs.contains(i) || decision.state.replaced_jobs.contains(i))
      decision.to_observe.emplace(id, &condition);
    const auto known = decision.state.reached.find(condition.text);
    if (known == decision.state.reached.end() || condition.name.empty()) continue;
    if (!spec.is_for_one_job) decision.to_observe.emplace(id, &condition);
    auto warning = find_outdated_result(condition, known->second, observed_entries(id, input), input);
    // The Gate shows one warning. The first one about a replaced Job takes precedence over all others.
    if (warning && !decision.warns_of_replaced_job()) decision.warning = std::move(warning);
  }
}

/// An error gets more bytes, because its message includes the fix.
void shorten(Finding& finding) {
  const std::size_t max_why_bytes = finding.error ? 600 : 200;
  finding.why = plugin::one_line(std::move(finding.why), max_why_bytes);
  if (finding.advice) finding.why += ". " + plugin::one_line(*finding.advice, /*max_bytes=*/400);
  finding.since = plugin::one_line(std::move(finding.since), /*max_bytes=*/32);
}

/// Returns 0 if no timeout is running. The timeout starts with the Gate's creation, its last edit, or a new Job.
std::int64_t end_of_timeout(const Spec& spec, const State& state, const plugin::Input& input) {
  const std::int64_t begun = state.changed == 0 ? input.created() : state.changed;
  return spec.timeout != 0 && begun != 0 && !state.opened ? begun + spec.timeout : 0;
}

/// Carries out steps 2 and 3 of the overview, after it has adapted the state to a changed spec or Job.
Decision evaluate_conditions(const Spec& spec, const State& before, const plugin::Input& input) {
  Decision decision;
  const bool is_same_generation = before.generation == input.raw().generation;
  decision.state = is_same_generation ? before : state_for_new_spec(spec, before, input);
  State& state = decision.state;
  state.since = spec.since;
  forget_replaced_jobs(spec, input, state);
  decision.verdict = state.verdict;
  const bool is_final = state.verdict.phase == Phase::failed || (state.verdict.phase == Phase::open && spec.latch);
  if (is_final) return decision;

  const std::int64_t deadline = end_of_timeout(spec, state, input);
  const bool timed_out = deadline != 0 && input.now() >= deadline;
  const auto reached = state.reached;  // a copy, so that only results of earlier decisions count as remembered
  for (std::size_t i = 0; i < spec.conditions.size(); ++i) {
    const Condition& condition = spec.conditions[i];
    const auto known = reached.find(condition.text);
    const bool is_remembered = known != reached.end();
    const std::string id = need_id(state, i);
    Finding finding = is_remembered ? known->second : evaluate_with_state(condition, id, input, spec.latch, state);
    if (is_current_job_unknown(spec, i, input, state))
      finding = {Outcome::unknown, condition.text + " is not known yet"};
    decision.deadline = earlier(decision.deadline, wait_for_retry(condition, state, input.now(), finding));
    decision.deadline = earlier(decision.deadline, wait_for_newer_job(spec, condition, input, finding));
    shorten(finding);
    if (!is_remembered && !condition.error) decision.to_observe.emplace(id, &condition);
    const bool may_remember = spec.latch && (!spec.forgets_failures || finding.outcome == Outcome::met);
    const bool is_final_job_result = finding.uid.has_value();
    if (may_remember && is_final_job_result && !is_read_elsewhere(condition, spec))
      state.reached.emplace(condition.text, finding);
    if (deadline != 0) count_in_time(i, deadline, timed_out, state, finding);
    decision.findings.push_back(std::move(finding));
  }

  conclude(spec, timed_out, decision);
  note_judged_jobs(spec, decision.findings, input, state);
  // The timeout ends when the Gate first opens. Evaluate again, so that late conditions count too.
  if (timed_out && !spec.latch && state.opened) return evaluate_conditions(spec, state, input);
  if (decision.verdict.phase == Phase::waiting && !timed_out) decision.deadline = earlier(decision.deadline, deadline);
  return decision;
}

}  // namespace

Decision decide(const Spec& spec, const State& before, const plugin::Input& input) {
  Decision decision = evaluate_conditions(spec, adapted_to_restore(spec, before, input), input);
  // adapted_to_restore() compares this time, to notice that the remembered UIDs are from before a restore.
  decision.state.created = decision.state.uids.empty() ? 0 : input.created();
  check_remembered_jobs(spec, input, decision);
  return decision;
}

}  // namespace konductor::gate
