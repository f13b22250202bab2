#include "gate/decide.hpp"

#include "gate/evaluate.hpp"
#include "gate/needs.hpp"
#include "gate/short_form.hpp"

#include <konductor/text.hpp>
#include <konductor/time.hpp>

#include <algorithm>

namespace konductor::gate {
namespace {

constexpr std::size_t most_uids = 1000;  // that a Gate remembers; they take 13 KB of its state
/// For this time after a change of its spec, a Gate does not fail on the verdict of another Gate. One `kubectl apply`
/// retries chained Gates in any order.
constexpr std::int64_t retry_time = 5'000'000;
/// For this time after its creation, the Gate of one Job does not judge by a Job that had ended before. The same
/// `kubectl apply`, or another CronJob with the same schedule, may be about to create a newer one.
constexpr std::int64_t successor_time = 10'000'000;

/// Returns the state after the spec has changed. Results of Jobs stay if the condition is still there and was met. All
/// others are judged again. After a reset nothing stays.
State renewed(const Spec& spec, const State& before, const plugin::Input& input) {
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
State adapted_to_copy(const Spec& spec, State state, const plugin::Input& input) {
  const std::int64_t generation = input.raw().generation;
  if (generation >= state.generation && (state.created == 0 || state.created == input.created())) return state;
  if (generation == 1) state.generation = 1;  // otherwise the copy has been edited
  state.changed = 0;
  for (const Condition& condition : spec.conditions)
    if (condition.check.of == Check::Of::deletion) state.uids.erase(condition.text);
  return state;
}

/// Returns whether another condition reads a field of the same Job. Both must then be met by one Job, and the result of
/// an earlier Job with that name must not be kept.
bool is_read_elsewhere(const Condition& job, const Spec& spec) {
  return std::ranges::any_of(spec.conditions, [&](const Condition& other) {
    return other.check.of == Check::Of::field && !other.name.empty() && other.full_name() == job.full_name() &&
           names_type(other.kind, "job jobs", "batch");
  });
}

/// Judges a condition, and keeps the UIDs that it remembers in the state.
Finding judge_with_state(const Condition& condition, const std::string& id, const plugin::Input& input, bool latch,
                         State& state) {
  auto kept = state.uids.extract(condition.text);
  Uids uids = kept ? std::move(kept.mapped()) : Uids{};
  Finding finding = evaluate(condition, id, input, uids);
  std::size_t room = most_uids;
  for (const auto& [text, others] : state.uids) room -= std::min(room, others.size());
  while (uids.size() > room) uids.erase(uids.begin());
  if (latch && !uids.empty()) state.uids.emplace(condition.text, std::move(uids));
  return finding;
}

/// The id contains the generation. Otherwise an answer for the old spec could be taken for one to the new spec.
std::string need_id(const State& state, std::size_t index) {
  return std::to_string(state.generation) + "." + std::to_string(index);
}

/// Takes back the failure of another Gate while that one may still be retried. Returns until when, or 0.
std::int64_t wait_for_retry(const Condition& condition, const State& state, std::int64_t now, Finding& finding) {
  const std::int64_t until = state.changed + retry_time;
  const bool has_failed = condition.plural == "gates" && finding.outcome == Outcome::never && finding.error.empty();
  if (!has_failed || state.changed == 0 || now >= until) return 0;
  finding.outcome = Outcome::unmet;
  finding.why = "waiting briefly for a retry: " + finding.why;
  return until;
}

/// Takes back the result of a Job while a newer Job may still be created. Returns until when, or 0.
std::int64_t wait_for_successor(const Spec& spec, const Condition& condition, const plugin::Input& input,
                                Finding& finding) {
  const std::int64_t until = input.created() + successor_time;
  if (!spec.is_for_one_job || finding.uid.empty() || input.now() >= until) return 0;
  const auto ended = parse_time(finding.since);
  if (!ended || *ended >= origin_of(condition, input)) return 0;
  finding = {Outcome::unmet, "waiting briefly for a newer Job: " + finding.why};
  return until;
}

/// Returns the earlier of two times, of which 0 is never.
std::int64_t earlier(std::int64_t one, std::int64_t other) {
  return one == 0 || other == 0 ? one + other : std::min(one, other);
}

Verdict judge_all(const Spec& spec, const Verdict& before, const std::vector<Finding>& findings, bool over) {
  const auto count = [&](auto member, auto value) {
    return static_cast<std::size_t>(std::ranges::count(findings, value, member));
  };
  const std::size_t met = count(&Finding::outcome, Outcome::met);
  const std::size_t unknown = count(&Finding::outcome, Outcome::unknown);
  const std::size_t possible = findings.size() - count(&Finding::outcome, Outcome::never);
  const std::string progress = std::to_string(met) + " of " + std::to_string(findings.size()) + " conditions ";
  Verdict waits{Phase::waiting, "Waiting", std::ranges::min_element(findings, {}, urgency_of)->why};
  if (met >= spec.needed) return {Phase::open, "ConditionsMet", progress + "are met"};
  if (met + unknown >= spec.needed) return before.phase == Phase::open ? before : waits;
  if (possible < spec.needed && (spec.fail_fast || (spec.latch && possible == met))) {
    const bool by_ring = possible + count(&Finding::error, waits_in_a_ring) >= spec.needed;
    return {Phase::failed, by_ring ? std::string(waits_in_a_ring) : "CannotBeMet", waits.message};
  }
  if (!over) return waits;
  return {Phase::failed, "TimedOut",
          progress + "were met when the timeout of " + spec.timeout_text + " was over; " + waits.message};
}

/// Makes the verdict the same, whether an operator decides at the deadline or only later. After the deadline a met
/// condition counts only if it was met before: by the time that its object states, or because an operator saw it.
void count_in_time(std::size_t index, std::int64_t deadline, bool over, State& state, Finding& finding) {
  const bool met = finding.outcome == Outcome::met;
  if (!over) {
    if (met && finding.since.empty()) state.met_in_time.insert(index);
    if (!met && finding.outcome != Outcome::unknown) state.met_in_time.erase(index);
  } else if (met && finding.since.empty() && !state.met_in_time.contains(index)) {
    finding.outcome = Outcome::unmet;
    finding.why += ", but no operator saw this before the timeout";
  } else if (met && finding.since >= plugin::time_text(deadline)) {
    finding.outcome = Outcome::unmet;
    finding.why += ", but too late";
  }
}

std::string guesses_in(const std::vector<Finding>& findings) {
  std::string all;
  for (const Finding& finding : findings)
    if (finding.is_guess && finding.outcome == Outcome::met) all += (all.empty() ? "" : ". ") + finding.why;
  return plugin::one_line(std::move(all), 1000);
}

/// Judges the Gate by its findings, and keeps a verdict that is final.
void conclude(const Spec& spec, bool over, Decision& decision) {
  State& state = decision.state;
  decision.verdict = judge_all(spec, state.verdict, decision.findings, over);
  const bool waits = decision.verdict.phase == Phase::waiting;
  // A ring of Gates is no final failure: it ends when somebody changes the spec of one of them.
  const bool may_recover =
      decision.verdict.reason == waits_in_a_ring || (spec.forgets_failures && decision.verdict.phase == Phase::failed);
  state.verdict = waits || may_recover ? Verdict() : decision.verdict;
  state.opened = state.opened || decision.verdict.phase == Phase::open;
  state.guesses = guesses_in(decision.findings);
  // Publish whom the Gate waits for only if it cannot open without them. Other Gates find rings by that.
  if (spec.needed < spec.conditions.size() || state.verdict.phase != Phase::waiting)
    for (Finding& finding : decision.findings) finding.waits_for.clear();
}

/// A stored Gate goes on looking at the Jobs that it remembers, to say when they are replaced. A Gate for one Job does
/// not: the next run has a Gate of its own.
void doubt_memory(const Spec& spec, const plugin::Input& input, Decision& decision) {
  if (input.name().empty()) return;
  for (std::size_t i = 0; i < spec.conditions.size(); ++i) {
    const Condition& condition = spec.conditions[i];
    const auto known = decision.state.reached.find(condition.text);
    if (known == decision.state.reached.end() || condition.name.empty()) continue;
    const std::string id = need_id(decision.state, i);
    if (!spec.is_for_one_job) decision.needs.emplace(id, &condition);
    Doubt doubt = doubt_about(condition, known->second, answers_to(id, input), input);
    if (decision.doubt.reason != job_replaced && !doubt.reason.empty()) decision.doubt = std::move(doubt);
  }
}

void shorten(Finding& finding) {
  // A trouble comes with its cure, which people need whole.
  finding.why = plugin::one_line(std::move(finding.why), finding.error.empty() ? 200 : 600);
  finding.why += after(". ", plugin::one_line(finding.advice, 400));
  finding.since = plugin::one_line(std::move(finding.since), 32);
}

Decision judge_conditions(const Spec& spec, const State& before, const plugin::Input& input) {
  Decision decision;
  State& state = decision.state = before.generation == input.raw().generation ? before : renewed(spec, before, input);
  state.since = spec.since;
  decision.verdict = state.verdict;
  if (state.verdict.phase == Phase::failed || (state.verdict.phase == Phase::open && spec.latch)) return decision;

  const std::int64_t begun = state.changed == 0 ? input.created() : state.changed;
  const std::int64_t deadline = spec.timeout == 0 || begun == 0 || state.opened ? 0 : begun + spec.timeout;
  const bool over = deadline != 0 && input.now() >= deadline;
  const auto reached = state.reached;
  for (std::size_t i = 0; i < spec.conditions.size(); ++i) {
    const Condition& condition = spec.conditions[i];
    const auto known = reached.find(condition.text);
    const std::string id = need_id(state, i);
    Finding finding =
        known == reached.end() ? judge_with_state(condition, id, input, spec.latch, state) : known->second;
    decision.deadline = earlier(decision.deadline, wait_for_retry(condition, state, input.now(), finding));
    decision.deadline = earlier(decision.deadline, wait_for_successor(spec, condition, input, finding));
    shorten(finding);
    if (known == reached.end() && condition.error.empty()) decision.needs.emplace(id, &condition);
    const bool is_kept = spec.latch && (!spec.forgets_failures || finding.outcome == Outcome::met);
    if (is_kept && !finding.uid.empty() && !is_read_elsewhere(condition, spec))
      state.reached.emplace(condition.text, finding);
    if (deadline != 0) count_in_time(i, deadline, over, state, finding);
    decision.findings.push_back(std::move(finding));
  }

  conclude(spec, over, decision);
  // The timeout ends when the Gate opens for the first time. From then on it follows late conditions too.
  if (over && !spec.latch && state.opened) return judge_conditions(spec, state, input);
  if (decision.verdict.phase == Phase::waiting && !over) decision.deadline = earlier(decision.deadline, deadline);
  return decision;
}

}  // namespace

Decision decide(const Spec& spec, const State& before, const plugin::Input& input) {
  Decision decision = judge_conditions(spec, adapted_to_copy(spec, before, input), input);
  decision.state.created = decision.state.uids.empty() ? 0 : input.created();
  doubt_memory(spec, input, decision);
  return decision;
}

}  // namespace konductor::gate
