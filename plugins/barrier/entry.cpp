#include "barrier/codec.hpp"
#include "barrier/decide.hpp"
#include "barrier/reasons.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <vector>

namespace konductor::barrier {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "ARRIVED", "string", ".status.progress",
           "Participants that have arrived, and that are expected"),
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Waiting, Open or Failed"),
    column(KONDUCTOR_OF_PRIMITIVE, "DEADLINE", "string", ".status.deadline", "When the timeout is over"),
    column(KONDUCTOR_OF_PRIMITIVE, "ROUND", "integer", ".status.round", "The round that is counted", wide),
    column(KONDUCTOR_OF_PRIMITIVE, "MISSING", "string", ".status.missing",
           "Participants that have not arrived, if they are known", wide),
    column(KONDUCTOR_OF_CLAIM, "BARRIER", "string", ".spec.barrier", "Name of the Barrier"),
    column(KONDUCTOR_OF_CLAIM, "PARTICIPANT", "string", ".spec.participant", "Participant that the Arrival names"),
    column(KONDUCTOR_OF_CLAIM, "ROUND", "integer", ".spec.round", "Round of the Arrival"),
    column(KONDUCTOR_OF_CLAIM, "POD", "string", ".spec.pod.name", "The Pod that arrived", wide),
    column(KONDUCTOR_OF_CLAIM, "FOUND", "string", ".status.participant",
           "Participant that the operator found for the Pod", wide),
};

constexpr konductor_flag round_flag = integer_flag(
    "round", "N", "Round to arrive at or wait for; only for a reusable barrier", "spec.round", 1, max_round);
constexpr konductor_flag arrive_flags[] = {
    string_flag("participant", "TEXT", "Name of the participant (default: the Pod's Job and index)",
                "spec.participant"),
    round_flag};
constexpr konductor_flag wait_flags[] = {round_flag};
constexpr konductor_flag set_flags[] = {
    integer_flag("expected", "N", "Number of participants that must arrive", "spec.expected", 1, max_expected),
    duration_flag("timeout", "DURATION", "Fail if the barrier is not open this long after the first arrival of a round",
                  "spec.timeout", min_timeout, max_timeout),
    integer_flag("quorum", "N", "Number of participants that are enough to open the barrier (default: all)",
                 "spec.quorum", 1, max_expected),
    string_flag("quorum-policy", "POLICY", "When the quorum opens the barrier: Immediate (default) or AtTimeout",
                "spec.quorumPolicy"),
    integer_flag("first-round", "N", "Skip the rounds before this one; only for a reusable barrier", "spec.firstRound",
                 1, max_round)};
constexpr konductor_flag create_flags[] = {
    required(set_flags[0]), set_flags[1],
    set_flags[2],           set_flags[3],
    set_flags[4],           boolean_flag("reusable", "Open once per round; cannot be changed later", "spec.reusable")};
constexpr konductor_command commands[] = {
    command(KONDUCTOR_JOIN, "arrive", "Arrive at a barrier; with --wait also wait until it opens", arrive_flags),
    command(KONDUCTOR_WAIT_FOR_PHASE, "wait", "Wait until a barrier opens, without arriving", wait_flags),
    command(KONDUCTOR_SHOW, "status", "Show a barrier, and the participants that have arrived or are missing"),
    command(KONDUCTOR_LIST, "list", "List barriers"),
    command(KONDUCTOR_CREATE, "create", "Create a barrier", create_flags),
    command(KONDUCTOR_SET, "set", "Change a barrier, such as the number of expected participants", set_flags),
    command(KONDUCTOR_DELETE, "delete", "Delete a barrier, and all arrivals at it"),
};
constexpr auto command_list = pointers(commands);
// A client waits for the phase Open, and fails at Failed. If spec.reusable is set, the client instead compares its own
// spec.round with status.openedRound.
constexpr konductor_wait opens = in_rounds(wait_for("Open", "Failed"), "reusable", "round", "openedRound");

constexpr std::string_view spec_schema = R"json({
  "required": ["expected"],
  "properties": {
    "expected": {"type": "integer", "format": "int32",
      "x-kubernetes-validations": [{"rule": "self >= 1 && self <= 10000", "message": "expected must be from 1 to 10000: it is how many participants have to arrive"}],
      "description": "expected is how many participants must arrive to open the Barrier, from 1 to 10000. It can be changed while the Barrier waits."},
    "timeout": {"type": "string", "maxLength": 32,
      "x-kubernetes-validations": [{
        "rule": "self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('8760h')",
        "message": "timeout is a duration from 1s to 8760h, such as 90s, 30m or 1h30m; d is no unit, and a day is 24h. Leave it out for no time limit"}],
      "description": "timeout is a duration from 1s to 8760h, counted from the first arrival of a round. The Barrier fails if too few have arrived by then. Default: no limit. It can be changed while the Barrier waits."},
    "quorum": {"type": "integer", "format": "int32",
      "x-kubernetes-validations": [{"rule": "self >= 1", "message": "quorum must be from 1 to expected: it is how many participants are enough"}],
      "description": "quorum is how many of the expected participants must arrive for the Barrier to open, such as 8 of 10. Default: all expected participants. It can be changed while the Barrier waits."},
    "quorumPolicy": {"type": "string", "enum": ["Immediate", "AtTimeout"],
      "description": "quorumPolicy says when the quorum opens the Barrier. With Immediate, the Barrier opens as soon as the quorum has arrived. With AtTimeout, the Barrier opens when all expected participants have arrived, or at the timeout if the quorum has arrived by then. Default: Immediate."},
    "reusable": {"type": "boolean",
      "description": "reusable lets the Barrier open in rounds, counted from 1. Each Arrival then names its round. Default: false. It cannot be changed."},
    "firstRound": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 2147483647,
      "description": "firstRound makes a reusable Barrier skip all rounds before this one. Use it if no participant will arrive for those rounds, such as the Helm revision of a failed upgrade. Default: 1. You can raise it at any time, and a skipped round stays skipped."}}})json";

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Waiting until enough participants have arrived, and then Open. A reusable Barrier returns to Waiting when a participant arrives for the next round, or when you raise firstRound. Failed is final, and means that the timeout expired before enough participants had arrived."},
    "arrived": {"type": "integer", "format": "int32", "description": "arrived is how many participants of the current round have arrived in time. A participant that arrives several times counts only once."},
    "progress": {"type": "string", "description": "progress shows how many of the expected participants have arrived, as in 7/10."},
    "round": {"type": "integer", "format": "int32", "description": "round is the round whose arrivals the Barrier is counting. In the phase Open, it is the round that has opened. It is always 1 unless the Barrier is reusable."},
    "openedRound": {"type": "integer", "format": "int32", "description": "openedRound is the last round that has opened, or 0 if no round has opened yet."},
    "deadline": {"type": "string", "format": "date-time", "description": "deadline is when the timeout of the round is over. It is absent before the first arrival, and once the Barrier is open or has failed."},
    "missing": {"type": "string", "description": "missing lists the participants that have not arrived, as in 3, 7. It is set only if the participants are numbered from 0."}}})";

constexpr std::string_view arrival_schema = R"json({
  "properties": {
    "participant": {"type": "string", "minLength": 1, "maxLength": 253,
      "x-kubernetes-validations": [{"rule": "self.matches('^[^\\\\s](.*[^\\\\s])?$')", "message": "participant must be one line, without leading or trailing white space"}],
      "description": "participant is the name under which the Barrier counts this Arrival. Arrivals with the same name count only once. By default, a Pod of an Indexed Job is identified by its Job and index, a Pod of a Job with one completion by its Job, and any other Pod by its UID. An Arrival without a Pod is then a participant of its own."},
    "round": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 2147483647,
      "description": "round is the number of the round for which the participant arrives. It is required if the Barrier is reusable."}}})json";

constexpr konductor_rule rules[] = {
    rule(KONDUCTOR_OF_PRIMITIVE, "!has(self.spec.quorum) || self.spec.quorum <= self.spec.expected",
         "quorum must not exceed expected: it says how many of the expected participants are enough"),
    rule(KONDUCTOR_OF_PRIMITIVE,
         "!has(self.spec.quorumPolicy) || self.spec.quorumPolicy != 'AtTimeout' || (has(self.spec.quorum) && "
         "has(self.spec.timeout))",
         "quorumPolicy AtTimeout needs both a quorum and a timeout"),
    rule(KONDUCTOR_OF_PRIMITIVE, "!has(self.spec.firstRound) || (has(self.spec.reusable) && self.spec.reusable)",
         "firstRound needs reusable: true, because other Barriers have only one round"),
    rule(KONDUCTOR_OF_PRIMITIVE,
         "(has(self.spec.reusable) && self.spec.reusable) == (has(oldSelf.spec.reusable) && oldSelf.spec.reusable)",
         "reusable cannot be changed: delete this Barrier and create it again")};

constexpr konductor_field claim_fields[] = {field("spec.round", KONDUCTOR_INTEGER)};
constexpr std::size_t round_field = 0;

constexpr std::string_view surplus_message =
    "all expected participants had arrived before, so one more passes without waiting for anybody. For another run, "
    "use a new Barrier, or one with rounds (reusable: true). If this is a retry, name the participants with "
    "--participant, or use an Indexed Job";

void publish_status(const Decision& decision, const Sink& sink) {
  const std::string& reason = decision.summary.reason;
  const std::string& message = decision.summary.message;
  const Phase phase = decision.state.phase();
  sink.status(status_json(decision.state, decision.summary, decision.deadline));
  sink.condition("Open", phase == Phase::open ? KONDUCTOR_TRUE : KONDUCTOR_FALSE, reason, message);
  if (phase == Phase::failed) {
    sink.condition("Failed", KONDUCTOR_TRUE, reason, message);
    sink.condition("Ready", KONDUCTOR_FALSE, reason, message);
  } else {
    sink.condition("Failed", KONDUCTOR_FALSE, not_failed_reason, "the Barrier has not failed");
    sink.condition("Ready", KONDUCTOR_TRUE, counting_reason, "the Barrier counts arrivals");
  }
  if (decision.opened) sink.event(KONDUCTOR_EVENT_NORMAL, opened_reason, *decision.opened);
}

Answer decide_barrier(const Input& input, const Sink& sink) {
  const auto spec = parse_spec(input.spec());
  const auto state = parse_state(input.state());
  if (!spec || !state) return Answer::not_understood;

  std::vector<Arrival> arrivals;
  arrivals.reserve(input.size());
  for (const Claim claim : input) {
    const std::string_view participant = claim.participant();
    arrivals.push_back({.participant = participant.empty() ? claim.uid() : participant,
                        .created = claim.created(),
                        .round = claim.integer(round_field),
                        .counts = claim.waits()});  // a counted claim keeps waiting unless it is denied
  }

  const Decision decision = decide(*spec, *state, arrivals, input.now());
  for (const Denial& denial : decision.denials) sink.deny(denial.claim, denial.reason, denial.message);
  for (const std::size_t arrival : decision.discards) sink.discard(arrival);
  if (decision.deadline) sink.look_again_at(*decision.deadline);
  // Warn if a second run uses a non-reusable Barrier that is open already. A surplus participant passes too, and
  // sink.wait() only gives its Arrival a reason and a message.
  const Roster stored = parse_roster(input.state());
  const Attendance attendance = attendance_of(*spec, decision.state, stored, arrivals);
  for (const std::size_t arrival : attendance.surplus) sink.wait(arrival, surplus_reason, surplus_message);
  if (!attendance.surplus.empty()) sink.event(KONDUCTOR_EVENT_WARNING, surplus_reason, surplus_message);
  // Only the decision that opens the Barrier may start a roster, because a later decision could record the participants
  // of a second run.
  const bool has_started_roster = decision.opened || !stored.empty();
  const bool keeps_roster = has_started_roster && attendance.roster.size() <= max_roster_size;
  const Roster& roster = keeps_roster ? attendance.roster : stored;
  if (decision.state != *state || roster != stored) sink.state(to_json(decision.state, roster));
  publish_status(decision, sink);
  return Answer::decided;
}

Answer describe(const Question& question, const Facts& facts) {
  const auto spec = parse_spec(question.input().spec());
  const auto state = parse_state(question.input().state());
  if (!spec || !state) return Answer::not_understood;
  const std::int64_t expected = state->verdict ? state->verdict->expected : spec->expected;
  const std::int64_t arrived = question.count("arrived");
  const std::string summary = std::to_string(arrived) + " of " + std::to_string(expected) + " arrived";
  facts.usage(expected, arrived, summary);
  if (state->phase() == Phase::failed) {
    facts.availability(KONDUCTOR_NEVER, "it has failed: " + summary);
  } else {
    facts.available_if(state->phase() == Phase::open, summary);
  }
  return Answer::decided;
}

constexpr konductor_facts stated_facts = described_by<describe>("Waiting Open Failed");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

constexpr konductor_kind barrier =
    Kind(KONDUCTOR_MODE_COUNTED)
        .primitive(
            names("Barrier", "barriers", "barrier", "bar"),
            "A Barrier opens when enough participants have arrived. All workloads that wait for it then continue.")
        .claim(names("Arrival", "arrivals", "arrival", "arr"),
               "An Arrival says that a participant has reached a Barrier. It stays when its Pod ends, but is "
               "denied if it counts by the UID of a Pod that is replaced.")
        .primitive_field("barrier")
        .participant_field("participant")
        .claims_live(KONDUCTOR_WITH_PRIMITIVE)
        .spec(spec_schema)
        .status(status_schema)
        .claim_spec(arrival_schema)
        .claim_fields(claim_fields)
        .rules(rules)
        .columns(columns)
        .commands(command_list)
        .waits(opens)
        .extensions(extensions)
        .decided_by<decide_barrier>();

}  // namespace
}  // namespace konductor::barrier

KONDUCTOR_PLUGIN("barrier", "0.5.3", 4, &konductor::barrier::barrier);  // 4: the oldest ABI minor it runs on
