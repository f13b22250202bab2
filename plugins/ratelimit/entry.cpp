#include "ratelimit/codec.hpp"
#include "ratelimit/decide.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <string_view>

namespace konductor::ratelimit {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "LIMIT", "integer", ".spec.limit", "Units that are granted in each period"),
    column(KONDUCTOR_OF_PRIMITIVE, "PER", "string", ".spec.per", "The period"),
    column(KONDUCTOR_OF_PRIMITIVE, "BURST", "integer", ".spec.burst", "Units that may be granted at once"),
    column(KONDUCTOR_OF_PRIMITIVE, "WAITING", "integer", ".status.waiting", "Claims that wait"),
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Ready or Paused"),
    column(KONDUCTOR_OF_PRIMITIVE, "PER-KEY", "integer", ".spec.perKey.limit", "The limit for each key", wide),
    column(KONDUCTOR_OF_CLAIM, "RATELIMIT", "string", ".spec.rateLimit", "Name of the RateLimit"),
    column(KONDUCTOR_OF_CLAIM, "COUNT", "integer", ".spec.count", "How many units it asks for"),
    column(KONDUCTOR_OF_CLAIM, "PHASE", "string", ".status.phase", "Pending, Granted, or how it ended"),
    column(KONDUCTOR_OF_CLAIM, "HOLDER", "string", ".spec.holder", "Name of the holder"),
    column(KONDUCTOR_OF_CLAIM, "TOKEN", "integer", ".status.token", "Fencing token", wide),
    column(KONDUCTOR_OF_CLAIM, "PRIORITY", "integer", ".spec.priority", "Higher is served first", wide),
    column(KONDUCTOR_OF_CLAIM, "KEY", "string", ".spec.key", "The key that it counts against", wide),
    column(KONDUCTOR_OF_CLAIM, "PAUSE", "string", ".spec.pause", "The pause that it asks for", wide),
    column(KONDUCTOR_OF_CLAIM, "CHARGE", "integer", ".spec.charge", "The units that it charges", wide),
};

constexpr konductor_flag claim_flags[] = {
    integer_flag("count", "N", "Number of units to take, at most the burst (default 1)", "spec.count", 1, max_units),
    string_flag("key", "KEY", "Key of the claim, such as a customer; only for a rate limit with --per-key",
                "spec.key")};
constexpr konductor_flag pause_flags[] = {
    required(duration_flag("for", "DURATION", "Length of the pause, at most the rate limit's --max-pause", "spec.pause",
                           min_pause_duration, max_pause_duration)),
    duration_flag("retry-after", "VALUE",
                  "Instead of --for: the value of a Retry-After header; 0 or a past date does nothing", "spec.pause",
                  min_pause_duration, max_pause_duration),
    string_flag("key", "KEY", "Pause only this key (default: all)", "spec.key")};
constexpr konductor_flag charge_flags[] = {
    required(integer_flag("count", "N", "Number of units that the work has used; 0 does nothing", "spec.charge", 0,
                          max_units)),
    string_flag("key", "KEY", "Key to charge beside the total; required for a rate limit with --per-key", "spec.key")};
constexpr konductor_flag limit_flag = integer_flag(
    "limit", "N", "Number of units to grant in each period; 0 pauses the rate limit", "spec.limit", 0, max_units);
constexpr konductor_flag per_flag =
    duration_flag("per", "DURATION", "The period, from 1s to 744h (default 1s)", "spec.per", second, max_period);
constexpr konductor_flag burst_flag =
    integer_flag("burst", "N", "Number of units that may be granted at once (default 1)", "spec.burst", 1, max_units);
constexpr konductor_flag per_key_flag =
    integer_flag("per-key", "N", "Number of units for each key in each period; every new claim then needs --key",
                 "spec.perKey.limit", 1, max_units);
constexpr konductor_flag key_burst_flag =
    integer_flag("per-key-burst", "N", "Number of units that one key may be granted at once (default 1)",
                 "spec.perKey.burst", 1, max_units);
constexpr konductor_flag max_pause_flag =
    duration_flag("max-pause", "DURATION", "Longest pause that a claim may ask for (default: none is allowed)",
                  "spec.maxPause", second, max_pause_duration);
constexpr konductor_flag max_debt_flag =
    integer_flag("max-debt", "N", "Largest debt that charges may cause (default: no charge is allowed)", "spec.maxDebt",
                 0, max_units);
constexpr konductor_flag create_flags[] = {required(limit_flag), per_flag,       burst_flag,   per_key_flag,
                                           key_burst_flag,       max_pause_flag, max_debt_flag};
constexpr konductor_flag set_flags[] = {limit_flag,     per_flag,       burst_flag,   per_key_flag,
                                        key_burst_flag, max_pause_flag, max_debt_flag};

constexpr konductor_command commands[] = {
    command(KONDUCTOR_ACQUIRE, "take", "Take units of the rate; there is nothing to release", claim_flags),
    command(KONDUCTOR_RUN, "run", "Take units of the rate, and then run a command", claim_flags),
    // A pause and a charge are claims too, so these commands create a claim and wait for its grant, as `take` does.
    command(KONDUCTOR_ACQUIRE, "pause", "Grant nothing for a while, as after a 429 with Retry-After", pause_flags),
    command(KONDUCTOR_ACQUIRE, "charge", "Count units that are already spent; later callers wait for them",
            charge_flags),
    command(KONDUCTOR_SHOW, "status", "Show a rate limit and its waiting claims"),
    command(KONDUCTOR_LIST, "list", "List rate limits"),
    command(KONDUCTOR_CREATE, "create", "Create a rate limit", create_flags),
    command(KONDUCTOR_SET, "set", "Change a rate limit, such as its rate", set_flags),
    command(KONDUCTOR_DELETE, "delete", "Delete a rate limit"),
};
constexpr auto command_list = pointers(commands);

constexpr std::string_view spec_schema = R"json({
  "required": ["limit"],
  "properties": {
    "limit": {"type": "integer", "format": "int32", "minimum": 0, "maximum": 1000000000,
      "description": "limit is how many units the RateLimit grants in each period, spread evenly over the period. For example, limit: 60 with per: 1m grants one unit each second. A limit of 0 pauses the RateLimit."},
    "per": {"type": "string", "maxLength": 32, "default": "1s",
      "x-kubernetes-validations": [{
        "rule": "self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('744h')",
        "message": "per is a duration from 1s to 744h, such as 1s, 1m or 1h; d is no unit, and a day is 24h"}],
      "description": "per is the period to which limit applies, as a duration from 1s to 744h. Default: 1s."},
    "burst": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 1000000000, "default": 1,
      "description": "burst is how many unused units the RateLimit stores, and can grant at once after an idle period. A claim cannot take more units than burst. Default: 1."},
    "perKey": {"type": "object", "required": ["limit"],
      "description": "perKey adds a separate rate limit for each key, such as a customer. Every new claim must then have a key. The RateLimit tracks at most 1400 keys whose burst has not yet refilled, and claims with further keys wait. Default: the RateLimit does not use keys.",
      "properties": {
        "limit": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 1000000000,
          "description": "limit is how many units the RateLimit grants to each key in the period spec.per, spread evenly over the period."},
        "burst": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 1000000000, "default": 1,
          "description": "burst is how many units the RateLimit can grant to one key at once after an idle period. Default: 1."}}},
    "maxDebt": {"type": "integer", "format": "int32", "minimum": 0, "maximum": 1000000000,
      "description": "maxDebt is how far charges, which report units that were already used, may take the balance of units below zero. It applies to the total rate and to each key. If you lower or remove maxDebt, the RateLimit drops the debt beyond the new value. Default: charges are not allowed."},
    "maxPause": {"type": "string", "maxLength": 32,
      "x-kubernetes-validations": [{
        "rule": "self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('744h')",
        "message": "maxPause is a duration from 1s to 744h, such as 5m; to allow no pause, leave it out"}],
      "description": "maxPause is the longest pause that a claim may request, as a duration from 1s to 744h. If you remove maxPause, the RateLimit cancels all pauses. Default: no claim may pause the RateLimit."}}})json";

// An edit of only the total always passes these rules, so that users and autoscalers can lower it.
constexpr konductor_rule rules[] = {
    rule(KONDUCTOR_OF_PRIMITIVE,
         "!has(self.spec.perKey) || self.spec.limit == 0 || self.spec.perKey.limit <= self.spec.limit || "
         "(oldSelf.hasValue() && has(oldSelf.value().spec.perKey) && "
         "self.spec.perKey.limit <= oldSelf.value().spec.perKey.limit)",
         "perKey.limit is above limit, which is the total of all keys; raise limit, or lower perKey.limit"),
    rule(KONDUCTOR_OF_PRIMITIVE,
         "!has(self.spec.perKey) || self.spec.perKey.burst <= self.spec.burst || "
         "(oldSelf.hasValue() && has(oldSelf.value().spec.perKey) && "
         "self.spec.perKey.burst <= oldSelf.value().spec.perKey.burst)",
         "perKey.burst is above burst, which is the total of all keys and 1 by default; raise burst"),
    rule(KONDUCTOR_OF_PRIMITIVE, "!has(self.spec.maxDebt) || self.spec.burst + self.spec.maxDebt <= 1000000000",
         "burst and maxDebt together are above 1000000000; lower maxDebt")};

constexpr std::string_view claim_schema = R"json({
  "properties": {
    "key": {"type": "string", "minLength": 1, "maxLength": 253,
      "description": "key selects the rate limit in perKey that applies, and is typically the name of a customer or a host. It can be any string of at most 253 bytes. A claim that takes or charges units must have a key if the RateLimit has perKey, and must not have a key otherwise. The key cannot be changed."},
    "charge": {"type": "integer", "format": "int32", "minimum": 0, "maximum": 1000000000,
      "description": "charge reports how many units the work has already used, and replaces count. The RateLimit grants such a claim at once, even if that causes a debt of up to maxDebt units. It cannot be changed."},
    "pause": {"type": "string", "maxLength": 32,
      "x-kubernetes-validations": [{
        "rule": "self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1ms') && duration(self) <= duration('744h')",
        "message": "pause is a duration from 1ms to 744h, such as 30s"}],
      "description": "pause makes the RateLimit grant nothing for this duration, counted from the grant of this claim. If the claim has a key, only that key is paused. The duration can be at most the RateLimit's maxPause. A claim with pause takes no units. It cannot be changed."},
    "truncate": {"type": "boolean",
      "description": "truncate says what happens if pause is longer than the RateLimit's maxPause. If truncate is true, the RateLimit pauses for maxPause. By default, the claim is denied with the reason PauseTooLong. It cannot be changed."},
    "upTo": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 1000000000,
      "description": "upTo requests a schedule of further units, and is the most units that the client can use, including count. The SDKs set it if the burst is too small for their callers. The claim waits only for count. The grant may then have further units in status.schedule, which are all due within 500ms. It cannot be changed."}}})json";

/// The order of these fields must match the indices in codec.hpp.
constexpr konductor_field claim_fields[] = {
    field("spec.key", KONDUCTOR_STRING), field("spec.pause", KONDUCTOR_DURATION),
    field("spec.charge", KONDUCTOR_INTEGER), field("spec.truncate", KONDUCTOR_BOOLEAN),
    field("spec.upTo", KONDUCTOR_INTEGER)};

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Ready, or Paused if limit is 0 or a claim has paused the RateLimit."},
    "pausedUntil": {"type": "string", "format": "date-time", "description": "pausedUntil is the end time of the pause that a claim has requested."},
    "limit": {"type": "integer", "format": "int32", "description": "limit is the value of spec.limit that the operator currently applies."},
    "waiting": {"type": "integer", "format": "int64", "description": "waiting is how many RateLimitClaims wait."}}})";

constexpr konductor_facts stated_facts =
    described_by<describe>(/*phases=*/"Ready Paused", /*value_word=*/"count", /*limit_word=*/"burst");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

constexpr konductor_kind ratelimit =
    Kind(KONDUCTOR_MODE_GRANTED)
        .primitive(names("RateLimit", "ratelimits", "ratelimit"),
                   "A RateLimit limits how often workloads start something, such as a call of an API.")
        .claim(names("RateLimitClaim", "ratelimitclaims", "ratelimitclaim"),
               "A RateLimitClaim asks for units of a RateLimit. Its grant expires unless it is used within 5 seconds.")
        .primitive_field("rateLimit")
        .units_field("count")
        .identity_field("key")
        .use_within(5 * second)
        .sees(KONDUCTOR_SEES_FIRST)
        .spec(spec_schema)
        .status(status_schema)
        .claim_spec(claim_schema)
        .claim_fields(claim_fields)
        .rules(rules)
        .scale("spec.limit", "status.limit")
        .columns(columns)
        .commands(command_list)
        .extensions(extensions)
        .decided_by<decide>();

}  // namespace
}  // namespace konductor::ratelimit

KONDUCTOR_PLUGIN("ratelimit", "0.8.0", 4, &konductor::ratelimit::ratelimit);  // 4: the oldest ABI minor it runs on
