#include "gate/codec.hpp"
#include "gate/decide.hpp"
#include "gate/describe.hpp"
#include "gate/observation.hpp"
#include "gate/reasons.hpp"
#include "gate_schemas.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <algorithm>

// The host drops repeated Events, so each decision may emit the same Event again.
namespace konductor::gate {
namespace {

using namespace konductor::plugin;

constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "MET", "string", ".status.met", "Conditions that are met, and all conditions"),
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Waiting, Open or Failed"),
    column(KONDUCTOR_OF_PRIMITIVE, "MESSAGE", "string", ".status.message", "Reason why the Gate is not open"),
};
constexpr std::int64_t one_second = 1'000'000;  // microseconds
constexpr std::int64_t one_year = one_second * 3600 * 8760;
constexpr konductor_flag flags[] = {
    string_flag(
        "for", "CONDITION",
        "Condition to wait for: job/load, cronjob/load@2h, deployment/api, service/db, pod/web:Ready, pvc/data=Bound, "
        "once/schema=KEY, pod/old=Deleted, KIND/NAME:{PATH}=VALUE. To name a failure, append +failOn=PHASE or "
        "+failOn:CONDITION",
        "spec.conditions[].for"),
    string_flag("selector", "LABELS", "Label selector for each --for without a name, as in --for pod:Ready -l app=web",
                "spec.selector"),
    integer_flag("count", "N", "Number of selected objects that must meet the condition (default: all)", "spec.count",
                 1, 1000),
    string_flag("policy", "POLICY", "How many conditions must be met: All (default), Any or AtLeast", "spec.policy"),
    integer_flag("at-least", "N", "Number of conditions that must be met, with --policy AtLeast", "spec.atLeast", 1,
                 64),
    duration_flag("timeout", "DURATION", "Fail the gate if it is not open after this time", "spec.timeout", one_second,
                  one_year)};
constexpr konductor_flag create_flags[] = {required(flags[0]), flags[1], flags[2], flags[3], flags[4], flags[5]};
// All flags but --timeout, which kondctl itself adds to a wait.
constexpr konductor_flag wait_flags[] = {required(flags[0]), flags[1], flags[2], flags[3], flags[4]};
constexpr konductor_short_flag short_flags[] = {short_flag("selector", "l")};
constexpr konductor_command commands[] = {
    with_short_flags(
        command(KONDUCTOR_EVALUATE, "wait", "Wait until a gate opens, or until conditions are met", wait_flags),
        short_flags),
    command(KONDUCTOR_SHOW, "status", "Show a gate and the state of each condition"),
    command(KONDUCTOR_LIST, "list", "List gates"),
    with_short_flags(command(KONDUCTOR_CREATE, "create", "Create a gate", create_flags), short_flags),
    with_short_flags(command(KONDUCTOR_SET, "set", "Change a gate; its conditions are then checked again", flags),
                     short_flags),
    command(KONDUCTOR_RESET, "reset", "Clear a gate's result and remembered Jobs, and check the conditions again"),
    command(KONDUCTOR_DELETE, "delete", "Delete a gate"),
};
constexpr auto command_list = pointers(commands);
constexpr konductor_wait opens = wait_for("Open", "Failed");
constexpr konductor_for_job after_others = for_job("after", "conditions", "for", "workload");
// The operator's role allows it to read these types. A Gate can name other types too, if the operator may read them.
constexpr konductor_observes types[] = {
    observes("batch", "jobs"), observes("sync.konductor.io", "semaphores"), observes("sync.konductor.io", "barriers"),
    observes("sync.konductor.io", "leases"), observes("sync.konductor.io", "gates")};

constexpr konductor_rule rules[] = {
    rule(KONDUCTOR_OF_PRIMITIVE,
         "self.spec.conditions.all(c, !has(c.gate) || has(c.__namespace__) || c.gate != self.metadata.name)",
         "a Gate cannot wait for itself"),
    rule(KONDUCTOR_OF_PRIMITIVE, "has(self.spec.atLeast) == (has(self.spec.policy) && self.spec.policy == 'AtLeast')",
         "policy AtLeast needs atLeast, and other policies must not have it"),
    rule(KONDUCTOR_OF_PRIMITIVE, "!has(self.spec.atLeast) || self.spec.atLeast <= self.spec.conditions.size()",
         "atLeast must not exceed the number of conditions"),
    rule(KONDUCTOR_OF_PRIMITIVE,
         "(has(self.spec.selector) && self.spec.selector != '') || "
         "self.spec.conditions.all(c, !has(c.__for__) || c.__for__.matches('^[^/:=]*/'))",
         "for is KIND/NAME=STATE or KIND/NAME:CONDITION; without /NAME it needs spec.selector (kondctl: -l)"),
    rule(KONDUCTOR_OF_PRIMITIVE,
         "!has(self.spec.selector) || self.spec.selector == '' || "
         "self.spec.conditions.exists(c, has(c.__for__) && !c.__for__.matches('^[^/:=]*/'))",
         "no condition uses spec.selector (kondctl: -l): a condition has either a name or a selector, as in for: "
         "pod:Ready"),
    rule(KONDUCTOR_OF_PRIMITIVE, "!has(self.spec.count) || (has(self.spec.selector) && self.spec.selector != '')",
         "count says how many objects of a selection are enough: add spec.selector (kondctl: -l)")};

/// `konductor jobs` shows the conditions Missing and Outdated as Warnings on the Jobs that wait.
void publish_warnings(const Decision& decision, const Sink& sink) {
  const auto absent = std::ranges::find_if(decision.findings, &Finding::is_absent);
  if (decision.verdict.phase == Phase::waiting && absent != decision.findings.end()) {
    sink.condition("Missing", KONDUCTOR_TRUE, not_found_reason, absent->why);
  } else {
    sink.condition("Missing", KONDUCTOR_FALSE, nothing_missing_reason, "the Gate waits for no object to be created");
  }
  if (!decision.warning)
    return sink.condition("Outdated", KONDUCTOR_FALSE, current_reason, "the Gate remembers no previous Job");
  const auto& [reason, message] = *decision.warning;
  sink.condition("Outdated", KONDUCTOR_TRUE, reason, message);
  sink.event(KONDUCTOR_EVENT_WARNING, reason, message);
}

void publish_guesses(const Decision& decision, const Sink& sink) {
  const std::string& guesses = decision.state.guesses;
  if (guesses.empty()) return sink.condition("Guessed", KONDUCTOR_FALSE, no_guess_reason, "the Gate knows of no guess");
  sink.condition("Guessed", KONDUCTOR_TRUE, no_ready_condition_reason, guesses);
  if (decision.verdict.phase == Phase::open) sink.event(KONDUCTOR_EVENT_WARNING, no_ready_condition_reason, guesses);
}

void publish_status(const Spec& spec, const Decision& decision, const Sink& sink) {
  const auto& [phase, reason, message] = decision.verdict;
  const bool open = phase == Phase::open;
  const bool failed = phase == Phase::failed;
  const auto blocked =
      std::ranges::find_if(decision.findings, [](const Finding& finding) { return finding.error.has_value(); });
  sink.status(status_json(spec, decision));
  sink.condition("Open", open ? KONDUCTOR_TRUE : KONDUCTOR_FALSE, reason, message);
  if (failed) {
    sink.condition("Failed", KONDUCTOR_TRUE, reason, message);
  } else {
    sink.condition("Failed", KONDUCTOR_FALSE, not_failed_reason, "the Gate has not failed");
  }
  if (phase == Phase::waiting && blocked != decision.findings.end()) {
    sink.condition("Ready", KONDUCTOR_FALSE, *blocked->error, blocked->why);
    sink.condition("Stalled", KONDUCTOR_TRUE, *blocked->error, blocked->why);
  } else if (failed) {
    sink.condition("Ready", KONDUCTOR_FALSE, reason, message);
  } else {
    sink.condition("Ready", KONDUCTOR_TRUE, watching_reason, "the Gate watches its conditions");
  }
  publish_warnings(decision, sink);
  if (open) sink.event(KONDUCTOR_EVENT_NORMAL, opened_reason, message);
  publish_guesses(decision, sink);
}

Answer decide_gate(const Input& input, const Sink& sink) {
  Spec spec = parse_spec(input.spec());
  const auto state = parse_state(input.state());
  std::optional<std::string> error = spec.error;
  // A Gate without a name exists only on a command line, so the user cannot correct its spec while it waits. Such a
  // Gate therefore reports an invalid condition or value as an invalid spec.
  const bool is_on_command_line = input.name().empty();
  if (is_on_command_line) spec.follows_jobs = false;  // kondctl stops observing a Job that has finished
  for (const Condition& condition : spec.conditions)
    if (is_on_command_line && !error && condition.error) error = condition.text + ": " + *condition.error;
  if (error) sink.condition("Ready", KONDUCTOR_FALSE, invalid_spec_reason, *error);
  if (error || !state) return Answer::not_understood;
  const Decision decision = decide(spec, *state, input);
  const auto refused = std::ranges::find_if(decision.findings, &Finding::is_wrong_value);
  if (is_on_command_line && refused != decision.findings.end()) {
    sink.condition("Ready", KONDUCTOR_FALSE, invalid_spec_reason, refused->why);
    return Answer::not_understood;
  }
  for (const auto& [id, condition] : decision.to_observe) request_observation(*condition, id, input, sink);
  if (decision.deadline != 0) sink.look_again_at(decision.deadline);
  // An awaited primitive may become available at `changes_at`, without any change. The earliest requested time counts.
  for (std::size_t i = 0; i < input.observed_count(); ++i)
    if (const auto time = input.observed(i).changes_at; time > 0) sink.look_again_at(time);
  if (decision.state != *state) sink.state(to_json(decision.state));
  publish_status(spec, decision, sink);
  return Answer::decided;
}

constexpr konductor_facts stated_facts = described_by<describe>("Waiting Open Failed");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

// The build generates schemas::spec and schemas::status from spec.json and status.json.
constexpr konductor_kind gate = Kind(KONDUCTOR_MODE_OBSERVED)
                                    .primitive(names("Gate", "gates", "gate"),
                                               "A Gate opens when other objects have reached a state: a Job is "
                                               "complete, a Deployment is rolled out, permits are free.")
                                    .spec(schemas::spec)
                                    .status(schemas::status)
                                    .rules(rules)
                                    .columns(columns)
                                    .commands(command_list)
                                    .waits(opens)
                                    .since_field("since")
                                    .made(after_others)
                                    .observing(types)
                                    .extensions(extensions)
                                    .decided_by<decide_gate>();

}  // namespace
}  // namespace konductor::gate

KONDUCTOR_PLUGIN("gate", "0.6.2", 4, &konductor::gate::gate);  // 4: the oldest ABI minor it runs on
