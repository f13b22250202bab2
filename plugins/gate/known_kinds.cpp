#include "gate/known_kinds.hpp"

#include "gate/reasons.hpp"

#include <algorithm>
#include <cctype>
#include <string>

// A Gate has two ways to evaluate a primitive:
// - evaluate_primitive() reads the status of the four kinds that this plugin knows by name.
// - evaluate_by_plugin() works for any kind. It uses the `availability` that the host has got from the primitive's own
//   plugin.
namespace konductor::gate {
namespace {

constexpr std::string_view chain_link = " > ";

/// Converts a chain that a Gate in the namespace `theirs` has published, for a Gate in the namespace `ours`. In a
/// chain, Gates of other namespaces have a prefix: "b > team-a/c".
std::string translate_chain(std::string_view chain, const std::string& theirs, const std::string& ours) {
  if (theirs == ours) return std::string(chain);
  std::string written;
  while (!chain.empty()) {
    const std::string_view gate = chain.substr(0, chain.find(chain_link));
    chain.remove_prefix(std::min(chain.size(), gate.size() + chain_link.size()));
    std::string name = !gate.contains('/') ? theirs + "/" : "";
    name += gate;
    if (name.starts_with(ours + "/")) name.erase(0, ours.size() + 1);
    if (!written.empty()) written += chain_link;
    written += name;
  }
  return written;
}

/// Detects cycles of Gates. Each Gate publishes chains in status.waitsFor: "b > c" means that it waits for b, and b for
/// c. `self` waits for the closed Gate `next`, whose chains are `published`. This adds the chains of `self` to
/// `finding`. If a chain returns to `self`, the finding names the cycle: "a > b > c > a". The chain is then cut before
/// `self`, so that all Gates of the cycle keep publishing it.
void add_wait_chains(const std::string& self, const std::string& next, const std::vector<std::string>& published,
                     Finding& finding) {
  const std::string arrow(chain_link);
  const auto add = [&](std::string chain) {
    // With an arrow at both ends, only a whole name matches: "a" is not found in "b > data".
    // The leading arrow shifts the text by its own length, so `self_at`, the offset of the arrow before `self` in the
    // padded text, is also the offset of `self` in `chain`. For "a" in "b > a > c" it is 4, and the cut leaves "b".
    const auto self_at = (arrow + chain + arrow).find(arrow + self + arrow);
    if (self_at != std::string::npos) {
      chain.resize(self_at == 0 ? 0 : self_at - arrow.size());
      // `never` makes this Gate fail, but decide() does not store a failure with `cycle_reason`, so it can recover.
      finding.outcome = Outcome::never;
      finding.why = " waits for this Gate: " + self + arrow + chain + (chain.empty() ? "" : arrow) + self;
      finding.error = cycle_reason;
    }
    if (!chain.empty() && !std::ranges::contains(finding.waits_for, chain))
      finding.waits_for.push_back(std::move(chain));
  };
  add(next);
  for (const auto& chain : published) add(next + arrow + chain);
}

Finding evaluate_semaphore(const std::string& wanted, const Object& semaphore) {
  if (semaphore.condition("Paused").is_true()) return after_colon({Outcome::unmet, "it is paused"});
  const auto free = semaphore.number("status.available").value_or(0);
  const auto all = semaphore.number("spec.permits").value_or(0);
  const int least = std::stoi(wanted);  // the parser of conditions has accepted only a number of 1 to 9 digits
  const std::string why = std::to_string(free) + " of " + std::to_string(all) + " permits are free, ";
  Finding finding = after_colon({met_if(free >= least), why + wanted + " must be"});
  if (least > all) finding.error = exceeds_limit_reason;
  return finding;
}

Finding evaluate_lease(const std::string& wanted, const Object& lease) {
  const std::string phase = lease.text("status.phase");
  const bool held = phase == "Held" || phase == "Revoking";
  const Outcome outcome = met_if(wanted == "Held" ? held : phase == wanted);
  if (!held) return {outcome, " is not held"};
  return {outcome, " is held" + prefixed(" by ", lease.text("status.holder"))};
}

Finding evaluate_barrier_or_gate(const Condition& wanted, const Object& object, const plugin::Input& input) {
  const std::string phase = object.text("status.phase");
  const StatusCondition open = object.condition("Open");
  const StatusCondition failed = object.condition("Failed");
  if (phase == "Open") return {Outcome::met, " is open", open.since};
  // A cycle of Gates is not a final failure, because it ends when a user edits one of the Gates. So a Gate that has
  // failed by a cycle only counts as closed here.
  if (phase == "Failed" && failed.reason != cycle_reason)
    return {Outcome::never, " has failed" + prefixed(": ", failed.message)};
  Finding finding{Outcome::unmet, " is not open" + prefixed(": ", open.message)};
  // With a count, the waiting Gate may open without this object, so there is no certain cycle.
  if (object.kind() != "Gate" || wanted.count > 0) return finding;
  const std::string ours(input.namespace_name());
  const std::string theirs = wanted.ns.empty() ? ours : wanted.ns;
  auto published = object.texts("status.waitsFor");
  for (std::string& chain : published) chain = translate_chain(chain, theirs, ours);
  add_wait_chains(std::string(input.name()), translate_chain(plugin::view(object.seen().object_name), theirs, ours),
                  published, finding);
  return finding;
}

/// Outside of Konductor's API group, a primitive is recognized by its ledger.
bool lacks_plugin(const Object& object) {
  return object.seen().availability == KONDUCTOR_NOT_ASKED && object.number("status.observedGeneration") &&
         (object.group() == own_group || object.number(ledger_path));
}

}  // namespace

Finding evaluate_job(std::string_view wanted, const Object& job) {
  const auto uid = if_not_empty(plugin::view(job.seen().object_uid));
  if (wanted == "Exists") return {.outcome = Outcome::met, .why = " exists", .uid = uid};
  for (const std::string_view end : {"Complete", "Failed"}) {
    const StatusCondition reached = job.condition(end);
    if (!reached.is_true()) continue;
    const bool is_wanted = equals_ignore_case(wanted, end) || wanted == "Finished";
    const std::string cause = prefixed(": ", reached.reason) + prefixed(": ", reached.message);
    const std::string why = end == "Complete" ? " is complete" : " failed" + cause;
    return {.outcome = is_wanted ? Outcome::met : Outcome::never, .why = why, .since = reached.since, .uid = uid};
  }
  if (job.is_true("spec.suspend")) return {Outcome::unmet, " is suspended"};
  const auto succeeded = job.number("status.succeeded").value_or(0);
  const auto completions = job.number("spec.completions").value_or(1);
  const auto failed = job.number("status.failed").value_or(0);
  std::string progress = std::to_string(succeeded) + " of " + std::to_string(completions) + " completions";
  if (failed != 0) progress += ", " + std::to_string(failed) + " pods failed";
  return after_colon({Outcome::unmet, std::move(progress)});
}

Finding evaluate_primitive(const Condition& wanted, const Object& object, const plugin::Input& input) {
  if (object.is_deleting()) return being_deleted();
  if (object.is_stale()) return stale_status(object);
  // The status of a stalled primitive still has the numbers of its last decision.
  if (const auto stalled = object.condition("Stalled"); stalled.is_true() && object.is(own_group, "Semaphore Lease"))
    return after_colon({Outcome::unmet, "it is not ready: " + stalled.reason});
  if (object.kind() == "Semaphore") return evaluate_semaphore(wanted.check.value, object);
  if (object.kind() == "Lease") return evaluate_lease(wanted.check.value, object);
  return evaluate_barrier_or_gate(wanted, object, input);
}

std::optional<Finding> evaluate_by_plugin(const Check& check, const Object& object) {
  const konductor_observed& seen = object.seen();
  const std::string_view phases = plugin::view(seen.phases);
  const bool has_availability = seen.availability != KONDUCTOR_NOT_ASKED && seen.availability != KONDUCTOR_NOT_STATED;
  // In KIND/NAME=WORD, the word is a phase if the kind has such a phase. Otherwise it is a value for the plugin.
  const bool may_be_phase = check.target == Check::Target::phase;
  if (!check.asks_plugin || !has_availability) return std::nullopt;
  if (may_be_phase && is_one_of(phases, check.value)) return std::nullopt;
  const std::string why(plugin::view(seen.availability_message));
  if (seen.availability == KONDUCTOR_WRONG_VALUE) {
    const bool looks_like_phase =
        may_be_phase && std::ranges::all_of(check.value, [](unsigned char c) { return std::isalpha(c) != 0; });
    Finding finding =
        after_colon({.outcome = Outcome::unmet, .why = why, .error = invalid_condition, .is_wrong_value = true});
    if (looks_like_phase) finding.why += prefixed("; its phases are ", phases);
    return finding;
  }
  if (seen.availability == KONDUCTOR_NO_ANSWER) return after_colon({Outcome::unmet, why, {}, plugin_failed_reason});
  if (object.is_deleting()) return being_deleted();
  if (object.is_stale() || !object.number("status.observedGeneration")) return stale_status(object);
  if (seen.availability == KONDUCTOR_NEVER) return after_colon({Outcome::never, why});
  return after_colon(
      {met_if(seen.availability == KONDUCTOR_AVAILABLE), why, std::string(plugin::view(seen.available_since))});
}

/// Three forms of a condition ask the plugin. Without an availability, the caller has evaluated them as follows:
/// - KIND/NAME=WORD took the word for a phase. The outcome stays, and an unmet finding gets a hint (first branch).
/// - KIND/NAME was judged by the object's readiness. If the plugin is missing, the finding becomes an error (second
///   branch). If the plugin states no availability, a met finding becomes a guess (third branch).
/// - An entry with `value` in a Gate's spec is unmet. It takes the second branch if the plugin is missing, and never
///   the third. So in the third branch, "met" always means that the object is ready.
void note_missing_availability(const Check& check, const Object& object, bool is_stored, Finding& finding) {
  if (!check.asks_plugin) return;
  // evaluate_primitive() can judge a Barrier or a Gate without its plugin.
  const bool is_plugin_missing = lacks_plugin(object) && !object.is(own_group, "Barrier Gate");
  if (!is_plugin_missing && object.seen().availability != KONDUCTOR_NOT_STATED) return;
  const char* lack = is_stored ? "the operator lacks its plugin" : "this kondctl lacks its plugin";
  const std::string cause = is_plugin_missing ? lack : "its plugin does not say when a wait ends";
  if (check.target == Check::Target::phase) {
    if (finding.outcome == Outcome::unmet) finding.prepend(" takes only a phase, because " + cause);
  } else if (is_plugin_missing) {
    finding =
        after_colon({Outcome::unmet, cause + ". Install it, or name a phase or a field", {}, plugin_missing_reason});
  } else if (finding.outcome == Outcome::met) {
    finding.why = " counts as available only because it is ready: " + cause + ". Name a phase or a field";
    finding.needs_colon = false;
    finding.is_guess = true;
  }
}

}  // namespace konductor::gate
