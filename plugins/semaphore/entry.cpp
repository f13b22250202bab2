#include "order/declare.hpp"
#include "semaphore/codec.hpp"
#include "semaphore/decide.hpp"
#include "semaphore/newest_work.hpp"
#include "semaphore/served_keys.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

// decide_semaphore() keeps the stored state, which has three independent parts: NewestWork, ServedKeys, and the UID of
// the claim that stays first.
namespace konductor::semaphore {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "PERMITS", "integer", ".spec.permits", "The limit"),
    column(KONDUCTOR_OF_PRIMITIVE, "IN-USE", "integer", ".status.inUse", "Permits that are held"),
    column(KONDUCTOR_OF_PRIMITIVE, "AVAILABLE", "integer", ".status.available", "Permits that are free"),
    column(KONDUCTOR_OF_PRIMITIVE, "WAITING", "integer", ".status.waiting", "Claims that wait"),
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Ready, Paused or Draining"),
    column(KONDUCTOR_OF_PRIMITIVE, "HELD-BY", "string", ".status.holders[0].holder", "Name of the oldest holder", wide),
    column(KONDUCTOR_OF_PRIMITIVE, "AGING", "string", ".spec.priorityAging",
           "Time of waiting that raises a priority by 1", wide),
    column(KONDUCTOR_OF_PRIMITIVE, "MAX-PRIORITY", "integer", ".spec.maxPriority", "Highest priority that counts",
           wide),
    column(KONDUCTOR_OF_PRIMITIVE, "PER-KEY", "integer", ".spec.perKey.permits", "The limit for each key", wide),
    column(KONDUCTOR_OF_CLAIM, "SEMAPHORE", "string", ".spec.semaphore", "Name of the Semaphore"),
    column(KONDUCTOR_OF_CLAIM, "PERMITS", "integer", ".spec.permits", "How many permits it asks for"),
    column(KONDUCTOR_OF_CLAIM, "PHASE", "string", ".status.phase", "Pending, Granted, or how it ended"),
    column(KONDUCTOR_OF_CLAIM, "HOLDER", "string", ".spec.holder", "Name of the holder"),
    column(KONDUCTOR_OF_CLAIM, "TOKEN", "integer", ".status.token", "Fencing token", wide),
    column(KONDUCTOR_OF_CLAIM, "PRIORITY", "integer", ".spec.priority", "Higher is served first", wide),
    column(KONDUCTOR_OF_CLAIM, "KEY", "string", ".spec.key", "The key that it counts against", wide),
};

constexpr std::int64_t max_int32 = 2'147'483'647;
constexpr konductor_flag key_flag =
    string_flag("key", "KEY", "Key of the claim, such as a customer; only for a semaphore with --per-key", "spec.key");
constexpr konductor_flag key_flags[] = {key_flag};
constexpr konductor_flag claim_flags[] = {
    integer_flag("permits", "N", "Number of permits to take (default 1)", "spec.permits", 1, max_int32), key_flag};
constexpr std::string_view limit_help = "Number of permits that may be held at once; 0 pauses the semaphore";
constexpr konductor_flag limit_flag = integer_flag("permits", "N", limit_help, "spec.permits", 0, max_permits);
constexpr konductor_flag per_key_flag =
    integer_flag("per-key", "N", "Number of permits for each key; every new claim then needs --key",
                 "spec.perKey.permits", 1, max_permits);
constexpr konductor_flag when_busy_flag = string_flag("when-busy", "POLICY",
                                                      "Queue (default), KeepNewest or Replace: what a new claim does "
                                                      "to older ones of its key; --per-key is then 1 by default",
                                                      "spec.perKey.whenBusy");
constexpr konductor_flag order_flag =
    string_flag("order", "ORDER",
                "Age (default), or Turns: the key with the fewest permits is next; --per-key is then 1 by default",
                "spec.perKey.order");
constexpr konductor_flag create_flags[] = {
    required(limit_flag),     per_key_flag,           when_busy_flag, order_flag, order::aging_flag,
    order::max_priority_flag, order::pause_after_flag};
constexpr konductor_flag set_flags[] = {limit_flag,
                                        per_key_flag,
                                        when_busy_flag,
                                        order_flag,
                                        order::aging_flag,
                                        order::max_priority_flag,
                                        order::pause_after_flag};

constexpr konductor_command commands[] = {
    command(KONDUCTOR_ACQUIRE, "acquire", "Take permits, and keep them until they are released", claim_flags),
    command(KONDUCTOR_RUN, "run", "Hold permits while a command runs", claim_flags),
    command(KONDUCTOR_HOLD, "hold", "Take permits, and hold them until kondctl is stopped", claim_flags),
    command(KONDUCTOR_RENEW, "renew", "Renew acquired permits, so that they do not expire", key_flags),
    command(KONDUCTOR_RELEASE, "release", "Release acquired permits", key_flags),
    command(KONDUCTOR_SHOW, "status", "Show a semaphore, its holders and its waiting claims"),
    command(KONDUCTOR_LIST, "list", "List semaphores"),
    command(KONDUCTOR_CREATE, "create", "Create a semaphore", create_flags),
    command(KONDUCTOR_SET, "set", "Change a semaphore, such as its limit", set_flags),
    command(KONDUCTOR_PAUSE, "pause", "Grant nothing until the semaphore is resumed; holders keep their permits"),
    command(KONDUCTOR_RESUME, "resume", "End a pause, also one that failures have caused"),
    command(KONDUCTOR_DELETE, "delete", "Delete a semaphore"),
};
constexpr auto command_list = pointers(commands);

constexpr std::string_view spec_begin = R"json({
  "required": ["permits"],
  "properties": {
    "permits": {"type": "integer", "format": "int32", "minimum": 0, "maximum": 1000000,
      "description": "permits is how many permits may be held at once. A value of 0 pauses the Semaphore. If you lower the value, the holders keep their permits, and the Semaphore grants nothing until enough permits are released."},
    "perKey": {"type": "object",
      "description": "perKey adds a separate limit for each key, such as a customer. Every new Permit must then have a key. Permits that were created before you set perKey count only against spec.permits. Default: the Semaphore does not use keys.",
      "properties": {
        "permits": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 1000000, "default": 1,
          "description": "permits is how many permits one key may hold at once. Default: 1."},
        "whenBusy": {"type": "string", "enum": ["Queue", "KeepNewest", "Replace"],
          "description": "whenBusy says what happens when a new Permit has the same key and namespace as older Permits. With Queue, the new Permit waits behind the older Permits. With KeepNewest, the operator denies the older Permits that are still waiting. With Replace, the operator also asks the current holder to stop its work. Default: Queue."},
        "order": {"type": "string", "enum": ["Age", "Turns"],
          "description": "order says which key is served next, among waiting Permits of the same priority. With Age, the key of the oldest Permit is next. With Turns, the key that holds the fewest permits is next, and of such keys the key that was served least recently. A key that has waited 5 minutes without a grant counts as holding no permits. Default: Age."},
        "overrides": {"type": "array", "maxItems": 1000, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["key"],
          "description": "overrides gives individual keys a limit that differs from perKey.permits. It can list at most 1000 keys, without duplicates.",
          "items": {"type": "object", "required": ["key", "permits"], "description": "The limit of one key.",
            "properties": {
              "key": {"type": "string", "minLength": 1, "maxLength": 253, "description": "key is the key that gets this limit. It must match the spec.key of the Permits exactly."},
              "permits": {"type": "integer", "format": "int32", "minimum": 0, "maximum": 1000000,
                "description": "permits is how many permits this key may hold at once. A value of 0 pauses the key, but its current holders keep their permits."}}}}}},)json";
constexpr std::string_view spec_end = "}}";
constexpr std::string_view spec_schema = order::joined<spec_begin, order::spec_fields, spec_end>;

// These rules reject an override above spec.permits. An edit that raises no override above the previous highest passes,
// so that users and autoscalers can lower permits. Edits have a separate rule, because the API server rejects any loop
// over a list below oldSelf.value() as too costly.
constexpr std::string_view overrides_fit =
    "!has(self.spec.perKey) || !has(self.spec.perKey.overrides) || self.spec.permits == 0 || "
    "self.spec.perKey.overrides.all(o, o.permits <= self.spec.permits) || ";
constexpr std::string_view is_edit = "oldSelf.hasValue()";
constexpr std::string_view raises_none =
    "(has(oldSelf.spec.perKey) && has(oldSelf.spec.perKey.overrides) && "
    "[self.spec.perKey.overrides.map(o, o.permits).max()].all(most, "
    "oldSelf.spec.perKey.overrides.exists(o, o.permits >= most)))";
constexpr std::string_view override_too_high =
    "an override in perKey.overrides is above permits, which is the total of all keys; raise permits, or lower it";
constexpr konductor_rule rules[] = {
    // The first rule checks a new object, and passes every edit. The API server evaluates the second rule only for an
    // edit.
    rule(KONDUCTOR_OF_PRIMITIVE, order::joined<overrides_fit, is_edit>, override_too_high),
    rule(KONDUCTOR_OF_PRIMITIVE, order::joined<overrides_fit, raises_none>, override_too_high)};

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Ready, Paused or Draining. The Semaphore is Paused if spec.permits is 0, and Draining while more permits are held than a lowered limit allows."},
    "permits": {"type": "integer", "format": "int32", "description": "permits is the value of spec.permits that the operator currently applies."},
    "inUse": {"type": "integer", "format": "int64", "description": "inUse is how many permits are held."},
    "available": {"type": "integer", "format": "int64", "description": "available is how many permits are free. It is 0 while the Semaphore is Draining."},
    "waiting": {"type": "integer", "format": "int64", "description": "waiting is how many Permits wait."}}})";

constexpr std::string_view claim_schema = R"({
  "properties": {
    "key": {"type": "string", "minLength": 1, "maxLength": 253,
      "description": "key selects the limit in perKey that applies, and is typically the name of a customer or a branch. It can be any string of at most 253 bytes. A Permit must have a key if the Semaphore has perKey, and must not have a key otherwise. The key cannot be changed."}}})";

constexpr konductor_field claim_fields[] = {field("spec.key", KONDUCTOR_STRING)};
constexpr std::size_t key_field = 0;
constexpr std::int64_t replace_grace = 30'000'000;  // microseconds that a replaced holder may keep working

/// `kondctl check --try` marks its claim with the work time 1 microsecond, so that its grant supersedes no real work.
bool is_trial(const Claim& claim) {
  return claim.no_wait() && claim.work_created() == 1;
}

bool is_waiting_reason(std::string_view reason) {
  return reason == waiting || reason == key_busy || reason == paused || reason == exceeds_limit ||
         reason == key_paused || reason == announced || reason == order_unknown || reason == KONDUCTOR_PAUSED_BY_USER ||
         reason == KONDUCTOR_PAUSED_AFTER_FAILURES;
}

/// Returns a KeyIn for each claim, or an empty list if keys do not matter, which saves the cost. Even without perKey,
/// decide() needs the list to deny a claim that has a key, and to skip an announced claim.
std::vector<KeyIn> keys_of(const Spec& spec, const Input& input, const NewestWork& newest) {
  std::vector<KeyIn> keyed;
  const auto needs_key_in = [](const Claim& claim) {
    return claim.string(key_field).has_value() || claim.is_announced();
  };
  if (!spec.per_key && std::ranges::none_of(input, needs_key_in)) return keyed;
  keyed.reserve(input.size());
  for (const Claim claim : input) {
    const std::string_view key = claim.string(key_field).value_or(std::string_view());
    // A waiting trial is judged as if its work were as new as its claim.
    const bool is_waiting_trial = claim.waits() && is_trial(claim);
    const WorkAge work{is_waiting_trial ? claim.created() : claim.work_created(), claim.work_sequence()};
    // `konductor jobs` marks overtaken claims, and the state knows further cases. A command whose work is as new as its
    // claim is not compared with the state.
    const bool may_be_outdated = claim.waits() && (work.is_workload() || work.created < claim.created());
    const bool is_overtaken =
        claim.is_overtaken() || (may_be_outdated && newest.has_newer_work(claim.namespace_name(), key, work));
    keyed.push_back({.key = key,
                     .is_known = claim.is_known(),
                     .is_revoking = claim.revoking(),
                     .was_accepted = is_waiting_reason(claim.reason()),
                     .is_announced = claim.is_announced(),
                     .is_overtaken = is_overtaken,
                     .is_irrevocable = claim.is_irrevocable(),
                     .work = work});
  }
  return keyed;
}

std::vector<ClaimIn> claims_of(const Spec& spec, const Input& input, std::span<const KeyIn> keyed,
                               const ServedKeys& served_keys, std::optional<std::string_view> first_uid) {
  std::vector<ClaimIn> claims;
  claims.reserve(input.size());
  for (const Claim claim : input) {
    claims.push_back({.holds = claim.holds(),
                      .units = claim.units(),
                      .no_wait = claim.no_wait(),
                      .priority = claim.priority(),
                      .created = claim.created(),
                      .ns = claim.namespace_name(),
                      .last_served = claim.last_served()});
    if (!spec.order.has_turns()) continue;
    ClaimIn& added = claims.back();
    added.granted_at = claim.granted_at();
    added.stays_first = claim.uid() == first_uid;
    if (!spec.order.keys_take_turns) continue;
    added.key = keyed[claim.index()].key;
    if (claim.waits()) added.key_last_served = served_keys.last_served(added.key);
  }
  return claims;
}

std::vector<KeySum> key_sums_of(const Input& input) {
  std::vector<KeySum> sums(input.partition_count());
  for (std::size_t i = 0; i < sums.size(); ++i) sums[i] = {view(input.partition(i).value), input.partition(i).units};
  return sums;
}

/// Returns whether the turn of a key depends on when its holders were granted, which their sum does not tell.
bool needs_grant_times(const Input& input, std::span<const KeySum> sums) {
  if (sums.empty()) return false;
  std::unordered_set<std::string_view> waiting_keys;
  std::unordered_set<std::string_view> deferred_keys;
  for (const Claim claim : input) {
    if (!claim.waits()) continue;
    const std::string_view key = claim.string(key_field).value_or(std::string_view());
    waiting_keys.insert(key);
    if (claim.created() <= input.now() - order::max_deferral) deferred_keys.insert(key);
  }
  const auto is_deferred = [&](const KeySum& sum) { return deferred_keys.contains(sum.key); };
  return waiting_keys.size() > 1 && std::ranges::any_of(sums, is_deferred);
}

/// Passes a decision to the sink, except for its grants.
void report(const Decision& decision, const Input& input, const Sink& sink) {
  for (const Wait& wait : decision.waits) {
    if (wait.parks) {
      sink.park(wait.claim, wait.reason, wait.message);
    } else {
      sink.wait(wait.claim, wait.reason, wait.message);
    }
  }
  for (const Denial& denial : decision.denials) sink.deny(denial.claim, denial.reason, denial.message);
  for (const std::size_t claim : decision.replaced) {
    std::string message = "a newer claim for its key replaces it";
    if (input[claim].work_sequence() == 0) message += " (a retry without --work-created would count as newer still)";
    sink.revoke(claim, superseded, message, replace_grace);
  }
  if (decision.look_again_at) sink.look_again_at(*decision.look_again_at);
  sink.status(to_json(decision.status));
  sink.condition("Ready", KONDUCTOR_TRUE, decision.ready_reason, decision.ready_message);
}

/// Returns whether `newest` has changed.
bool note_grants(NewestWork& newest, const Decision& decision, const Input& input, std::span<const KeyIn> keyed) {
  bool has_changed = false;
  for (const std::size_t claim : decision.grants) {
    if (is_trial(input[claim])) continue;
    if (newest.note(input[claim].namespace_name(), keyed[claim].key, keyed[claim].work)) has_changed = true;
  }
  return has_changed;
}

Answer decide_semaphore(const Input& input, const Sink& sink) {
  const auto spec = parse_spec(input.spec());
  if (!spec) return Answer::not_understood;
  // With perKey, the first claims of the queue are not enough, so ask the host for the claims by key.
  if (spec->per_key && !input.has_all() && !input.is_partitioned()) return Answer::show_partitions;
  // A Semaphore stores a state only if newer work displaces older work, or if keys or namespaces take turns.
  const bool displaces = spec->per_key && spec->per_key->when_busy != WhenBusy::queue;
  if (displaces && input.partition_count() > 0) return Answer::show_all;  // a sum does not tell whose work is older
  const bool takes_turns = spec->order.keys_take_turns;
  const bool has_state = displaces || spec->order.has_turns();
  const auto state = has_state ? JsonObject::parse(input.state()) : JsonObject();
  if (!state) return Answer::not_understood;
  auto newest = displaces ? NewestWork::parse(*state) : NewestWork();
  if (!newest) return Answer::not_understood;
  ServedKeys served_keys = takes_turns ? ServedKeys(*state) : ServedKeys();
  const auto first_uid = state->string("firstClaim");

  const std::vector<KeySum> sums = key_sums_of(input);
  if (takes_turns && needs_grant_times(input, sums)) return Answer::show_all;
  const LeftOut left_out{input.left_out_units(), input.left_out_waiting(), input.left_out_from(),
                         input.is_partitioned(), sums};
  const std::vector<KeyIn> keyed = keys_of(*spec, input, *newest);
  const std::vector<ClaimIn> claims = claims_of(*spec, input, keyed, served_keys, first_uid);
  const Decision decision = decide(*spec, claims, {.max_grants = input.max_grants()}, input.now(), left_out, keyed);
  if (decision.needs_more) return Answer::show_more;
  for (const std::size_t claim : decision.grants) {
    sink.grant(claim);
    if (takes_turns) served_keys.note(keyed[claim].key);
  }
  const bool has_new_work = displaces && note_grants(*newest, decision, input, keyed);
  const bool has_served_keys = takes_turns && !decision.grants.empty();
  const auto next_first_uid = decision.stays_first.transform([&](std::size_t claim) { return input[claim].uid(); });
  if (has_new_work || has_served_keys || next_first_uid != first_uid) {
    JsonWriter next;
    newest->write(next);
    served_keys.write(next);
    if (next_first_uid) next.string("firstClaim", *next_first_uid);
    sink.state(next.text());
  }
  report(decision, input, sink);
  return Answer::decided;
}

/// States that a claim whose key is full waits behind the key's holders, or else behind the key's first claim. A claim
/// of a paused key waits behind no other claim. The input has the holders first, and then the waiting claims in queue
/// order.
void report_key_blockers(const Input& input, const PerKey& limits, const Facts& facts) {
  struct Ahead {
    std::vector<std::size_t> claims;
    std::int64_t units = 0;
  };
  std::unordered_map<std::string_view, Ahead> keys;
  for (const Claim claim : input) {
    const auto key = claim.string(key_field);
    const auto units = std::clamp<std::int64_t>(claim.units(), 1, max_permits + 1);
    if (!key || claim.is_announced()) continue;
    const std::int64_t per_key = limits.limit_of(*key);
    if (claim.waits() && per_key == 0) facts.behind(claim.index(), {});
    if (claim.waits() && units > per_key) continue;
    Ahead& ahead = keys[*key];
    ahead.units += units;
    if (claim.waits() && ahead.units > per_key) facts.behind(claim.index(), ahead.claims);
    if (claim.holds() || ahead.claims.empty()) ahead.claims.push_back(claim.index());
  }
}

Answer describe(const Question& question, const Facts& facts) {
  const auto spec = parse_spec(question.input().spec());
  if (!spec) return Answer::not_understood;
  const std::int64_t used = question.held_units(question.count("inUse"));
  facts.usage(spec->permits, used);
  facts.free_units(question, std::max<std::int64_t>(spec->permits - used, 0), spec->permits, "permits");
  if (spec->per_key) report_key_blockers(question.input(), *spec->per_key, facts);
  if (const auto excess = find_override_warning(*spec)) facts.remark(*excess);
  return Answer::decided;
}

constexpr konductor_facts stated_facts =
    described_by<describe>(/*phases=*/"Ready Paused Draining", /*value_word=*/"count");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

constexpr konductor_kind semaphore =
    Kind(KONDUCTOR_MODE_GRANTED)
        .primitive(
            names("Semaphore", "semaphores", "semaphore", "sem"),
            "A Semaphore limits how many workloads run at a time. Each of them holds one or more of its permits.")
        .claim(
            names("Permit", "permits", "permit", "pmt"),
            "A Permit asks for permits of a Semaphore, in the name of one workload, and holds them once it is granted.")
        .primitive_field("semaphore")
        .units_field("permits")
        .identity_field("key")
        .traits(KONDUCTOR_ORDERS_WORK | KONDUCTOR_LIMITS_STARTS | KONDUCTOR_COUNTS_FAILURES | KONDUCTOR_PAUSES)
        .sees(KONDUCTOR_SEES_FIRST)
        .spec(spec_schema)
        .status(status_schema)
        .claim_spec(claim_schema)
        .claim_fields(claim_fields)
        .rules(rules)
        .scale("spec.permits", "status.permits")
        .columns(columns)
        .commands(command_list)
        .extensions(extensions)
        .decided_by<decide_semaphore>();

}  // namespace
}  // namespace konductor::semaphore

KONDUCTOR_PLUGIN("semaphore", "0.8.0", 7, &konductor::semaphore::semaphore);  // 7: the oldest ABI minor it runs on
