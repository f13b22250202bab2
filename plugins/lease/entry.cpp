#include "lease/codec.hpp"
#include "lease/decide.hpp"
#include "lease/reasons.hpp"
#include "order/declare.hpp"

#include <konductor/facts.hpp>
#include <konductor/hints.hpp>
#include <konductor/plugin.hpp>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::lease {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "HOLDER", "string", ".status.holder", "Name of the holder"),
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Available, Held or Revoking"),
    column(KONDUCTOR_OF_PRIMITIVE, "SINCE", "date", ".status.acquired", "How long the holder has held the Lease"),
    column(KONDUCTOR_OF_PRIMITIVE, "WAITING", "integer", ".status.waiting", "Claims that wait"),
    column(KONDUCTOR_OF_PRIMITIVE, "TOKEN", "integer", ".status.token", "Fencing token of its holder", wide),
    column(KONDUCTOR_OF_PRIMITIVE, "TRANSITIONS", "integer", ".status.transitions", "How often the holder changed",
           wide),
    column(KONDUCTOR_OF_PRIMITIVE, "PREEMPTION", "string", ".spec.preemptionPolicy",
           "Whether a higher priority takes the Lease from its holder", wide),
    column(KONDUCTOR_OF_CLAIM, "LEASE", "string", ".spec.lease", "Name of the Lease"),
    column(KONDUCTOR_OF_CLAIM, "PHASE", "string", ".status.phase", "Pending, Granted, Revoking, or how it ended"),
    column(KONDUCTOR_OF_CLAIM, "HOLDER", "string", ".spec.holder", "Name of the holder"),
    column(KONDUCTOR_OF_CLAIM, "PRIORITY", "integer", ".spec.priority", "Higher is served first"),
    column(KONDUCTOR_OF_CLAIM, "TOKEN", "integer", ".status.token", "Fencing token", wide),
};

constexpr konductor_flag claim_flags[] = {boolean_flag(
    "preemptible", "Whether a claim with a higher priority may take the lease from this holder (default true)",
    "spec.preemptible")};
constexpr konductor_flag lease_flags[] = {
    string_flag("preemption-policy", "POLICY", "Whether a claim with a higher priority takes the lease from its holder",
                "spec.preemptionPolicy"),
    duration_flag("grace-period", "DURATION", "How long a holder may keep working after it is asked to leave",
                  "spec.gracePeriod", 0, max_grace),
    order::aging_flag, order::max_priority_flag, order::pause_after_flag};

constexpr konductor_command commands[] = {
    command(KONDUCTOR_ACQUIRE, "acquire", "Take a lease, and keep it until it is released", claim_flags),
    command(KONDUCTOR_RUN, "run", "Hold a lease while a command runs", claim_flags),
    command(KONDUCTOR_HOLD, "hold", "Take a lease, and hold it until kondctl is stopped", claim_flags),
    command(KONDUCTOR_RENEW, "renew", "Renew an acquired lease, so that it does not expire"),
    command(KONDUCTOR_RELEASE, "release", "Release an acquired lease"),
    command(KONDUCTOR_HAND_OVER, "transfer", "Ask the holder to hand the lease over to a claim that you name"),
    command(KONDUCTOR_STEP_DOWN, "step-down", "Ask the holder to hand the lease over to the next claim in line"),
    command(KONDUCTOR_SHOW, "status", "Show a lease, its holder and its waiting claims"),
    command(KONDUCTOR_LIST, "list", "List leases"),
    command(KONDUCTOR_CREATE, "create", "Create a lease", lease_flags),
    command(KONDUCTOR_SET, "set", "Change a lease, such as its preemption policy", lease_flags),
    command(KONDUCTOR_PAUSE, "pause", "Grant nothing until the lease is resumed; its holder keeps it"),
    command(KONDUCTOR_RESUME, "resume", "End a pause, also one that failures have caused"),
    command(KONDUCTOR_DELETE, "delete", "Delete a lease"),
};
constexpr auto command_list = pointers(commands);

constexpr std::string_view spec_begin = R"json({
  "properties": {
    "preemptionPolicy": {"type": "string", "enum": ["Never", "PreemptLowerPriority"],
      "description": "preemptionPolicy says whether a waiting claim with a higher priority can take the Lease from its holder. With PreemptLowerPriority, the operator asks the holder to give up the Lease, unless the holder's claim has preemptible: false. With that policy, priorityAging has no effect. Default: Never."},
    "gracePeriod": {"type": "string", "maxLength": 32,
      "x-kubernetes-validations": [{
        "rule": "self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('0s') && duration(self) <= duration('8760h')",
        "message": "gracePeriod is a duration from 0s to 8760h, such as 10s or 1m30s; d is no unit, and a day is 24h"}],
      "description": "gracePeriod is how long a holder may keep working after the operator has asked it to give up the Lease, as a duration. The holder never gets more time than its ttl. Default: 30s."},)json";
constexpr std::string_view spec_end = "}}";
constexpr std::string_view spec_schema = order::joined<spec_begin, order::spec_fields, spec_end>;

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Available, Held or Revoking. Revoking means that the holder still has the Lease, but the operator has asked the holder to give it up."},
    "holder": {"type": "string", "description": "holder is the name of the current holder, which is normally the name of a Pod."},
    "acquired": {"type": "string", "format": "date-time", "description": "acquired is when the holder got the Lease."},
    "token": {"type": "integer", "format": "int64", "description": "token is the fencing token of the holder. It grows with every grant."},
    "transitions": {"type": "integer", "format": "int64", "description": "transitions is how often the holder has changed."},
    "waiting": {"type": "integer", "format": "int64", "description": "waiting is how many LeaseRequests wait."}}})";

constexpr std::string_view claim_schema = R"({
  "properties": {
    "preemptible": {"type": "boolean",
      "description": "preemptible says whether a claim with a higher priority may take the Lease from this claim. It has an effect only if the Lease's preemptionPolicy is PreemptLowerPriority. Default: true."}}})";

constexpr konductor_field claim_fields[] = {field("spec.preemptible", KONDUCTOR_BOOLEAN)};
constexpr std::size_t preemptible_field = 0;

/// `home` is the Lease's namespace. Claims of other namespaces are named "namespace/name", because names may repeat. A
/// holder names its successor in the namespace of its own claim.
ClaimIn read_claim(const Claim& claim, std::string_view home) {
  const std::string_view key = claim.key();
  const std::size_t slash = key.find('/');
  const std::string_view ns = slash == std::string_view::npos ? std::string_view() : key.substr(0, slash);
  const bool is_foreign = !ns.empty() && ns != home;
  const std::string_view name = is_foreign ? key : key.substr(slash + 1);
  std::string successor(claim.successor());
  if (is_foreign && !successor.empty() && successor != anybody) successor.insert(0, key.substr(0, slash + 1));
  // A grant may be recorded before the host's watch shows its claim. The claim's priority is then unknown,
  // so it must not be preempted. Nor is an irrevocable claim preempted, because its work cannot be stopped.
  const bool known = claim.created() > 0;
  return {.name = name,
          .holder = claim.holder().empty() ? name : claim.holder(),
          .request = {.holds = claim.holds(),
                      .no_wait = claim.no_wait(),
                      .priority = claim.priority(),
                      .created = claim.created(),
                      .ns = ns,
                      .last_served = claim.last_served()},
          .revoking = claim.revoking(),
          .preemptible = known && !claim.is_irrevocable() && claim.boolean(preemptible_field).value_or(true),
          .successor = std::move(successor),
          .granted_at = claim.granted_at(),
          .token = claim.raw().token};
}

void publish_status(const Decision& decision, const Sink& sink) {
  sink.status(to_json(decision.status));
  sink.condition("Ready", KONDUCTOR_TRUE, serving_reason, "serves one holder at a time");
  if (decision.revocation) {
    sink.condition("Revoking", KONDUCTOR_TRUE, decision.revocation->reason,
                   decision.status.holder + " is asked to leave: " + decision.revocation->message +
                       ". The next claim waits until it has left");
  } else {
    sink.condition("Revoking", KONDUCTOR_FALSE, not_asked_reason, "no holder is asked to leave");
  }
}

/// Returns whether the first claims in the host's order are not enough: the spec or a hand-over changes that order, or
/// a denial must say how many claims are ahead.
bool needs_whole_queue(const Spec& spec, const State& state, const Input& input) {
  const auto needs_it = [](const Claim& claim) { return claim.waits() ? claim.no_wait() : !claim.successor().empty(); };
  return spec.order.changes_order() || !state.hand_overs.empty() || std::ranges::any_of(input, needs_it);
}

Answer decide_lease(const Input& input, const Sink& sink) {
  const auto spec = parse_spec(input.spec());
  const auto state = parse_state(input.state());
  if (!spec || !state) return Answer::not_understood;
  if (!input.has_all() && needs_whole_queue(*spec, *state, input)) return Answer::show_all;

  std::vector<ClaimIn> claims;
  claims.reserve(input.size());
  for (const Claim claim : input) claims.push_back(read_claim(claim, input.namespace_name()));

  Decision decision = decide(*spec, *state, claims, input.max_grants() > 0, input.now());
  decision.status.waiting += input.left_out_waiting();
  if (decision.grant) sink.grant(*decision.grant);
  if (decision.revoke)
    sink.revoke(*decision.revoke, decision.revocation->reason, decision.revocation->message, spec->grace);
  for (const Wait& wait : decision.waits) sink.wait(wait.claim, waiting_reason, wait.message);
  if (decision.state != *state) sink.state(to_json(decision.state));
  publish_status(decision, sink);
  return Answer::decided;
}

Answer describe(const Question& question, const Facts& facts) {
  const std::int64_t holders = question.held_units(question.status().string("holder") ? 1 : 0);
  facts.usage(/*limit=*/1, holders, holders > 0 ? "in use" : "free");
  facts.available_if(holders == 0, holders == 0 ? "nobody holds it" : "it is held");
  return Answer::decided;
}

constexpr std::string_view keys_advice =
    "A Lease has no keys, but a Semaphore can give one permit to each key: run `kondctl semaphore create NAME "
    "--permits 100 --per-key 1`, and then `kondctl semaphore run NAME --key KEY -- COMMAND`.";
constexpr konductor_flag_hint flag_hints[] = {flag_hint("key", keys_advice), flag_hint("per-key", keys_advice)};
constexpr konductor_hints usage_hints = hints(/*synonyms=*/"mutex mutexes lock locks", flag_hints);

constexpr konductor_facts stated_facts = described_by<describe>(/*phases=*/"Available Held Revoking");
constexpr konductor_extension extensions[] = {extension(stated_facts), extension(usage_hints)};

constexpr konductor_kind lease =
    Kind(KONDUCTOR_MODE_GRANTED)
        .primitive(names("Lease", "leases", "lease", "klease"),
                   "A Lease is held by one workload at a time, such as a leader or a migration.")
        .claim(names("LeaseRequest", "leaserequests", "leaserequest"),
               "A LeaseRequest asks for a Lease, in the name of one workload, and holds it once it is granted.")
        .primitive_field("lease")
        .traits(KONDUCTOR_COUNTS_FAILURES | KONDUCTOR_PAUSES)
        .sees(KONDUCTOR_SEES_FIRST_OF_EACH)
        .spec(spec_schema)
        .status(status_schema)
        .claim_spec(claim_schema)
        .claim_fields(claim_fields)
        .columns(columns)
        .commands(command_list)
        .extensions(extensions)
        .decided_by<decide_lease>();

}  // namespace
}  // namespace konductor::lease

KONDUCTOR_PLUGIN("lease", "0.6.0", 7, &konductor::lease::lease);  // 7: the oldest ABI minor it runs on
