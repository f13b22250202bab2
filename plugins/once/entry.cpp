#include "once/codec.hpp"
#include "once/decide.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <string_view>

namespace konductor::once {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Idle, Running or Done"),
    column(KONDUCTOR_OF_PRIMITIVE, "LAST-KEY", "string", ".status.lastKey", "Key of the last success"),
    column(KONDUCTOR_OF_PRIMITIVE, "LAST-SUCCESS", "date", ".status.lastSuccess", "Time since the last success"),
    column(KONDUCTOR_OF_PRIMITIVE, "WAITING", "integer", ".status.waiting", "Claims that wait"),
    column(KONDUCTOR_OF_PRIMITIVE, "SUCCESSES", "integer", ".status.successes", "Keys that are remembered", wide),
    column(KONDUCTOR_OF_PRIMITIVE, "HELD-BY", "string", ".status.holders[0].holder", "Name of the holder", wide),
    column(KONDUCTOR_OF_PRIMITIVE, "PARALLEL", "integer", ".spec.parallel", "Keys that may run at a time", wide),
    column(KONDUCTOR_OF_CLAIM, "ONCE", "string", ".spec.once", "Name of the Once"),
    column(KONDUCTOR_OF_CLAIM, "KEY", "string", ".spec.key", "The work that it asks to do"),
    column(KONDUCTOR_OF_CLAIM, "PHASE", "string", ".status.phase", "Pending, Granted, or how it ended"),
    column(KONDUCTOR_OF_CLAIM, "HOLDER", "string", ".spec.holder", "Name of the holder"),
    column(KONDUCTOR_OF_CLAIM, "TOKEN", "integer", ".status.token", "Fencing token", wide),
    column(KONDUCTOR_OF_CLAIM, "PRIORITY", "integer", ".spec.priority", "Higher is served first", wide),
};

constexpr konductor_flag claim_flags[] = {string_flag(
    "key", "KEY", "Name of the work, such as a release; each key is done once (default: no key)", "spec.key")};
constexpr konductor_flag reset_flags[] = {
    string_flag("key", "KEY", "Forget only the success of this key", "spec.resets[].key")};
constexpr konductor_flag spec_flags[] = {integer_flag(
    "parallel", "N", "Number of different keys that may run at a time (default 1)", "spec.parallel", 1, max_parallel)};

constexpr konductor_command commands[] = {
    command(KONDUCTOR_RUN, "run", "Run a command, unless it has succeeded already; always waits", claim_flags),
    command(KONDUCTOR_RESET, "reset", "Forget all successes or that of one key, so that the work runs again",
            reset_flags),
    command(KONDUCTOR_RELEASE, "release", "Delete a claim without recording a success", claim_flags),
    command(KONDUCTOR_SHOW, "status", "Show a Once, its last success, its holder and its waiting claims"),
    command(KONDUCTOR_LIST, "list", "List Once objects"),
    command(KONDUCTOR_CREATE, "create", "Create a Once", spec_flags),
    command(KONDUCTOR_SET, "set", "Change a Once, such as its TTL", spec_flags),
    command(KONDUCTOR_DELETE, "delete", "Delete a Once, and the successes that it remembers"),
};
constexpr auto command_list = pointers(commands);

constexpr std::string_view spec_schema = R"({
  "properties": {
    "since": {"type": "string", "format": "date-time", "maxLength": 40,
      "description": "since is the time of the last reset of all keys. If you set it to another time, the Once forgets all successes, so the work can run again. The command kondctl once reset sets this field."},
    "parallel": {"type": "integer", "format": "int32", "minimum": 1, "maximum": 100,
      "description": "parallel is how many workloads with different keys may run at the same time. Two workloads with the same key never run at the same time. Default: 1."},
    "resets": {"type": "array", "maxItems": 100,
      "description": "resets lists keys whose work should run again. When the Once first sees an entry, it forgets the success of that key. The entry does not affect later successes. The command kondctl once reset --key adds an entry.",
      "items": {"type": "object", "required": ["key", "since"], "description": "One reset of one key.",
        "properties": {
          "key": {"type": "string", "minLength": 1, "maxLength": 253, "description": "key is the key whose success the Once forgets."},
          "since": {"type": "string", "format": "date-time", "maxLength": 40,
            "description": "since is the time of this reset. If you set it to another time, the Once forgets the key's success again."}}}}}})";

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Running while a holder is doing the work. Otherwise it is Done if the Once remembers a success, and Idle if the Once remembers no success."},
    "running": {"type": "integer", "format": "int64", "description": "running is how many holders are doing work now. It is absent if only one holder can run at a time."},
    "successes": {"type": "integer", "format": "int64", "description": "successes is how many keys the Once remembers as succeeded, at most 4000. status.state lists the last 100 of these keys, or the last 10 after there were more than 1100."},
    "lastKey": {"type": "string", "description": "lastKey is the key of the last success. It is shown on one line, and truncated to 80 bytes."},
    "lastSuccess": {"type": "string", "format": "date-time", "description": "lastSuccess is when the last success was recorded."},
    "waiting": {"type": "integer", "format": "int64", "description": "waiting is how many OnceClaims wait."}}})";

constexpr std::string_view claim_schema = R"({
  "properties": {
    "key": {"type": "string", "minLength": 1, "maxLength": 253,
      "description": "key names the work, such as a release. It can be any string of at most 253 bytes. The Once treats all claims without a key as the same work. The key cannot be changed."}}})";

constexpr konductor_field claim_fields[] = {field("spec.key", KONDUCTOR_STRING)};

constexpr konductor_facts stated_facts = described_by<describe>(/*phases=*/"Idle Running Done", /*value_word=*/"key");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

constexpr konductor_kind once =
    Kind(KONDUCTOR_MODE_GRANTED)
        .primitive(
            names("Once", "onces", "once"),
            "A Once lets one workload at a time try a piece of work, such as a migration, until one has succeeded.")
        .claim(names("OnceClaim", "onceclaims", "onceclaim"),
               "A OnceClaim asks to do the work of a Once, in the name of one workload, and reports how the work has "
               "ended.")
        .primitive_field("once")
        .identity_field("key")
        .since_field("since")
        .traits(KONDUCTOR_HOLDERS_REPORT | KONDUCTOR_ALWAYS_WAITS | KONDUCTOR_COUNTS_FAILURES)
        .sees(KONDUCTOR_SEES_FIRST_OF_EACH)
        .spec(spec_schema)
        .status(status_schema)
        .claim_spec(claim_schema)
        .claim_fields(claim_fields)
        .columns(columns)
        .commands(command_list)
        .extensions(extensions)
        .decided_by<decide>();

}  // namespace
}  // namespace konductor::once

KONDUCTOR_PLUGIN("once", "0.6.0", 7, &konductor::once::once);  // 7: the oldest ABI minor it runs on
