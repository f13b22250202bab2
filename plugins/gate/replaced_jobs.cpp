#include "gate/replaced_jobs.hpp"

#include "gate/object.hpp"
#include "gate/observation.hpp"
#include "gate/runs.hpp"

#include <map>
#include <optional>
#include <string>

namespace konductor::gate {
namespace {

bool follows_job(const Spec& spec, const Condition& condition) {
  const Check& check = condition.check;
  const bool only_has_to_exist = check.target == Check::Target::state && check.value == "Exists";
  return spec.follows_jobs && !condition.is_selection() && check.reads_status() && !only_has_to_exist;
}

std::optional<std::string> uid_at(const std::map<std::size_t, std::string>& uids, std::size_t index) {
  const auto found = uids.find(index);
  return found == uids.end() ? std::nullopt : if_not_empty(found->second);
}

/// Returns the UID of the Job that the host shows for a condition, or nothing if it shows no current Job.
/// The host shows the objects that have had one name in their order, one in each decision.
std::optional<std::string> shown_job(const Spec& spec, std::size_t index, const plugin::Input& input,
                                     const State& state) {
  const Condition& condition = spec.conditions[index];
  if (!follows_job(spec, condition)) return std::nullopt;
  for (const konductor_observed* seen : observed_entries(need_id(state, index), input)) {
    if (seen->state != KONDUCTOR_PRESENT && seen->state != KONDUCTOR_DELETED) continue;
    const Object object(*seen, condition, /*shows_values=*/false);
    if (object.is("batch", "Job") && !is_from_previous_run(condition, object, input))
      return if_not_empty(plugin::view(seen->object_uid));
  }
  return std::nullopt;
}

/// A new leader may show the deletion of a replaced Job again.
bool is_replaced(const std::optional<std::string>& uid, std::size_t index, const State& state) {
  return uid && uid == uid_at(state.replaced_jobs, index);
}

}  // namespace

void forget_replaced_jobs(const Spec& spec, const plugin::Input& input, State& state) {
  bool starts_again = false;
  for (std::size_t i = 0; i < spec.conditions.size(); ++i) {
    const auto result = state.reached.find(spec.conditions[i].text);
    const bool has_result = result != state.reached.end();
    const auto judged = has_result ? result->second.uid : uid_at(state.judged_jobs, i);
    if (!judged) continue;
    const auto shown = shown_job(spec, i, input, state);
    if (!shown || shown == judged || is_replaced(shown, i, state)) continue;
    const bool has_failed = has_result && result->second.outcome != Outcome::met;
    if (state.verdict.phase != Phase::open || !has_failed) starts_again = true;
    if (has_result) state.reached.erase(result);
    state.judged_jobs.erase(i);
    state.replaced_jobs[i] = *judged;
  }
  if (!starts_again) return;
  state.changed = input.now();
  state.opened = false;
  state.verdict = {};
  state.met_in_time.clear();
}

bool is_current_job_unknown(const Spec& spec, std::size_t index, const plugin::Input& input, const State& state) {
  const Condition& condition = spec.conditions[index];
  if (!follows_job(spec, condition)) return false;
  if (!state.reached.contains(condition.text))
    return state.replaced_jobs.contains(index) && is_replaced(shown_job(spec, index, input, state), index, state);
  const auto entries = observed_entries(need_id(state, index), input);
  if (entries.empty()) return true;
  const auto problem = find_observation_problem(*entries.front());
  return problem && problem->outcome == Outcome::unknown;
}

void note_judged_jobs(const Spec& spec, const std::vector<Finding>& findings, const plugin::Input& input,
                      State& state) {
  for (std::size_t i = 0; i < spec.conditions.size(); ++i) {
    const bool has_opened_without_it = state.verdict.phase == Phase::open && findings[i].outcome != Outcome::met;
    if (has_opened_without_it || state.reached.contains(spec.conditions[i].text)) {
      state.judged_jobs.erase(i);
      continue;
    }
    const auto shown = shown_job(spec, i, input, state);
    if (shown && !is_replaced(shown, i, state)) state.judged_jobs[i] = *shown;
  }
}

}  // namespace konductor::gate
