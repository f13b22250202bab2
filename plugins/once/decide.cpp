#include "once/decide.hpp"

#include "once/memory.hpp"
#include "once/reasons.hpp"

#include <konductor/json.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

// One decision of a Once has these steps:
// 1. apply_resets() removes from the state the successes that the spec tells the Once to forget.
// 2. finish_holders() records the results of the work. A holder does not delete its claim. Instead it reports the
//    outcome Succeeded or Failed in the claim, and holds until the host has stored the state and finished the claim.
// 3. serve() grants the waiting claims, lets them wait, or marks them as satisfied because their key has already
//    succeeded.
//
// The key of the work is read by key_of(). All claims without a key share the empty key. Claim::key() is something
// else: the "namespace/name" of the claim object.
namespace konductor::once {
namespace {

using plugin::Claim;
using plugin::Input;
using plugin::Sink;

std::string_view key_of(const Claim& claim) {
  return claim.string(key_field).value_or(std::string_view());
}

std::string run_of(std::string_view key) {
  return key.empty() ? "the run" : "the run for the key " + plugin::JsonWriter::quoted(shown_key(key));
}

/// Returns whether the state has changed.
bool finish_holders(const Input& input, State& state, const Sink& sink) {
  std::vector<std::int64_t> tokens;  // of all holders
  for (const Claim claim : input)
    if (claim.holds()) tokens.push_back(claim.raw().token);
  bool has_changed = false;
  bool has_forgotten = false;
  std::optional<Claim> failed;  // the first holder that reports a failure
  for (const Claim claim : input) {
    if (!claim.holds() || claim.outcome().empty()) continue;
    // The host finishes the claim only after it has stored the state, so several decisions may see the same report.
    sink.finish(claim.index());
    if (claim.outcome() != "Succeeded") {
      if (!failed) failed = claim;
    } else if (is_new_report(state, claim.raw().token)) {
      note_report(state, claim.raw().token, tokens);
      if (remember(state, key_of(claim), input.now())) has_forgotten = true;
      has_changed = true;
    }
  }
  if (failed)
    sink.event(
        KONDUCTOR_EVENT_WARNING, run_failed_reason,
        run_of(key_of(*failed)) + " has failed in " + std::string(failed->key()) + "; the next claim tries again");
  if (has_forgotten)
    sink.event(KONDUCTOR_EVENT_WARNING, key_forgotten_reason,
               "the Once remembers at most " + std::to_string(max_keys) +
                   " keys, and has forgotten the oldest key, which runs again if a claim asks for it. If such keys are "
                   "still in use, spread them over several Onces");
  return has_changed;
}

std::string success_text(std::string_view key, const KnownSuccess& success) {
  return run_of(key) + " succeeded " + (success.at ? "at " + *success.at : "earlier");
}

struct Served {
  std::int64_t running = 0;  // holders that have not reported yet
  std::int64_t waiting = 0;
  bool ends_a_wait = false;  // a claim that has waited is satisfied
};

/// A holder that has reported still occupies its slot and its key, because its success may not be stored yet.
Served serve(const Input& input, const Spec& spec, const State& state, const Sink& sink) {
  Served served{.waiting = input.left_out_waiting()};
  std::int64_t free = spec.parallel;
  std::unordered_set<std::string_view> taken;  // keys of holders, and of earlier claims that wait
  bool has_unknown_holder = false;             // the host lacks a holder's claim, so it may have any key
  for (const Claim claim : input) {
    if (!claim.holds()) continue;
    --free;
    if (claim.outcome().empty()) ++served.running;
    has_unknown_holder = has_unknown_holder || !claim.is_known();
    if (claim.is_known()) taken.insert(key_of(claim));
  }
  std::size_t grants = 0;
  for (const Claim claim : input) {
    if (!claim.waits()) continue;
    if (const auto success = find_success(state, key_of(claim))) {
      sink.satisfied(claim.index(), success_text(key_of(claim), *success));
      served.ends_a_wait = served.ends_a_wait || !claim.reason().empty();
      continue;
    }
    const bool is_first_of_key = taken.insert(key_of(claim)).second;
    const bool has_free_slot = free > 0 && !has_unknown_holder;
    if (is_first_of_key && has_free_slot && grants < input.max_grants()) {
      sink.grant(claim.index());
      ++grants;
      --free;
      ++served.running;
      continue;
    }
    ++served.waiting;
    if (has_free_slot && grants == input.max_grants()) continue;  // the next decision may grant it
    // With a single slot, the claim would have to wait whatever its key is.
    if (is_first_of_key || spec.parallel == 1) {
      sink.wait(claim.index(), waiting_reason, "another run comes first");
    } else {
      sink.wait(claim.index(), key_busy_reason, "another run of its key comes first");
    }
  }
  return served;
}

std::string text_or_null(const std::optional<std::string>& text) {
  return text && !text->empty() ? plugin::JsonWriter::quoted(*text) : "null";
}

void publish_status(const Spec& spec, const State& state, const Served& served, const Sink& sink) {
  const auto last = last_success(state);
  const char* const idle_phase = last ? "Done" : "Idle";
  const char* const phase = served.running > 0 ? "Running" : idle_phase;
  const bool shows_running = spec.parallel > 1 || served.running > 1;
  const std::string running = shows_running ? std::to_string(served.running) : "null";
  const KnownSuccess shown = last.value_or(KnownSuccess{});
  // The host applies the status as a merge patch, in which null removes a field.
  sink.status(plugin::JsonWriter()
                  .string("phase", phase)
                  .json("running", running)
                  .integer("waiting", served.waiting)
                  .integer("successes", static_cast<std::int64_t>(count_successes(state)))
                  .json("lastKey", text_or_null(shown.key))
                  .json("lastSuccess", text_or_null(shown.at))
                  .text());
  if (spec.parallel == 1) {
    sink.condition("Ready", KONDUCTOR_TRUE, serving_reason, "runs one claim at a time, until its key has succeeded");
  } else {
    sink.condition("Ready", KONDUCTOR_TRUE, serving_reason,
                   "runs up to " + std::to_string(spec.parallel) + " keys at a time, each until it has succeeded");
  }
}

/// A user waits for a key by writing once/NAME=KEY.
std::string explain_not_done(const State& state, std::string_view key) {
  std::string why = run_of(key) + " has not succeeded yet";
  if (state.successes.empty()) return why;
  const std::string& last = state.successes.back().key;
  if (!key.empty()) return why + "; the last success is " + (last.empty() ? "a run without a key" : run_of(last));
  return "only runs with a key have succeeded (for the last one, write =" + last + ")";
}

/// The input has the holders first, and then the waiting claims in queue order.
void report_key_blockers(const Input& input, const plugin::Facts& facts) {
  std::unordered_map<std::string_view, std::size_t> firsts;
  for (const Claim claim : input) {
    const auto [first, is_new] = firsts.try_emplace(key_of(claim), claim.index());
    if (!is_new && claim.waits()) facts.behind(claim.index(), {first->second});
  }
}

/// Counts the holders, or reads their number from the status if the question has no claims. The status omits `running`
/// if only one holder can run, so the phase Running means at least one.
std::int64_t count_running(const plugin::Question& question) {
  const bool runs = question.status().string("phase") == "Running";
  const std::int64_t stored = runs ? std::max<std::int64_t>(question.count("running"), 1) : 0;
  return question.held_units(stored);
}

}  // namespace

plugin::Answer decide(const Input& input, const Sink& sink) {
  const auto spec = parse_spec(input.spec());
  auto state = parse_state(input.state());
  if (!spec || !state) return plugin::Answer::not_understood;
  if (input.left_out_units() > 0) return plugin::Answer::show_all;  // a sum does not show the holders' reports

  const Resets resets = apply_resets(*state, *spec);
  if (!resets.unknown_keys.empty())
    sink.event(KONDUCTOR_EVENT_WARNING, nothing_to_reset_reason,
               "spec.resets names " + run_of(resets.unknown_keys.front()) + ", which has not succeeded");
  const bool has_recorded = finish_holders(input, *state, sink);
  // A reset of an unknown key is stored as applied too, so that its warning does not repeat.
  if (resets.has_forgotten || !resets.unknown_keys.empty() || has_recorded) sink.state(to_json(*state));
  const Served served = serve(input, *spec, *state, sink);
  // The left-out claims of that key are satisfied too.
  if (served.ends_a_wait && input.left_out_waiting() > 0) return plugin::Answer::show_all;
  publish_status(*spec, *state, served, sink);
  return plugin::Answer::decided;
}

plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts) {
  const auto spec = parse_spec(question.input().spec());
  auto state = parse_state(question.input().state());
  if (!spec || !state) return plugin::Answer::not_understood;
  // The operator may not have applied the newest resets yet. This changes only the local copy of the state.
  apply_resets(*state, *spec);
  const std::int64_t running = count_running(question);
  const char* idle_summary = last_success(*state) ? "free" : "no run has succeeded";
  // For an empty summary, the host writes "USED of LIMIT in use".
  const char* busy_summary = spec->parallel == 1 ? "in use" : "";
  facts.usage(spec->parallel, running, running > 0 ? busy_summary : idle_summary);
  if (const auto success = find_success(*state, question.value())) {
    facts.availability(KONDUCTOR_AVAILABLE, run_of(question.value()) + " has succeeded", success->at.value_or(""));
  } else {
    facts.availability(KONDUCTOR_NOT_YET, explain_not_done(*state, question.value()) +
                                              (running > 0 ? "; a run is under way" : "; nothing is running"));
  }
  if (spec->parallel > 1) report_key_blockers(question.input(), facts);
  return plugin::Answer::decided;
}

}  // namespace konductor::once
