#include "window/decide.hpp"
#include "window/spec_schema.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <string_view>

namespace konductor::window {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Open or Closed"),
    // This column does not have the type "date", because kubectl would show a time in the future as <invalid>.
    column(KONDUCTOR_OF_PRIMITIVE, "UNTIL", "string", ".status.until", "When it next opens or closes"),
    column(KONDUCTOR_OF_PRIMITIVE, "TIME-ZONE", "string", ".spec.timeZone", "The time zone of its ranges"),
    column(KONDUCTOR_OF_PRIMITIVE, "WAITING", "integer", ".status.waiting", "Claims that wait", wide),
    column(KONDUCTOR_OF_PRIMITIVE, "TZDATA", "string", ".status.timeZoneDatabase", "The time zone database", wide),
    column(KONDUCTOR_OF_CLAIM, "WINDOW", "string", ".spec.window", "Name of the Window"),
    column(KONDUCTOR_OF_CLAIM, "PHASE", "string", ".status.phase", "Pending, Granted, or how it ended"),
    column(KONDUCTOR_OF_CLAIM, "HOLDER", "string", ".spec.holder", "Name of the holder"),
    column(KONDUCTOR_OF_CLAIM, "TOKEN", "integer", ".status.token", "Fencing token", wide),
    column(KONDUCTOR_OF_CLAIM, "PRIORITY", "integer", ".spec.priority", "Higher is served first", wide),
};

constexpr konductor_flag spec_flags[] = {
    string_flag("time-zone", "ZONE", "Time zone of the ranges, such as Europe/Berlin (default UTC)", "spec.timeZone"),
    string_flag("open", "RANGE", "When work may start, such as \"Mon-Fri 22:00-06:00\" (default: always)",
                "spec.open[]"),
    string_flag("closed", "RANGE", "When no work may start despite --open, such as \"Dec 24-Jan 2 # holidays\"",
                "spec.closed[]")};
constexpr konductor_flag override_flags[] = {
    string_flag("until", "TIME",
                "When the override ends: 2h, 18:00 or 2027-12-22, in the window's time zone (default: at `resume`)",
                "spec.override.until"),
    string_flag("note", "TEXT", "Tell other people why; at most 200 characters", "spec.override.note")};
// The value null removes a field. Without the null, an override would inherit the fields of the previous one.
constexpr konductor_fixed opened[] = {fixed("spec.override.phase", "\"Open\""), fixed("spec.override.until", "null"),
                                      fixed("spec.override.note", "null")};
constexpr konductor_fixed closed[] = {fixed("spec.override.phase", "\"Closed\""), fixed("spec.override.until", "null"),
                                      fixed("spec.override.note", "null")};
constexpr konductor_fixed resumed[] = {fixed("spec.override", "null")};

constexpr konductor_command commands[] = {
    command(KONDUCTOR_ACQUIRE, "pass", "Exit with 0 if the window is open now; there is nothing to release"),
    command(KONDUCTOR_RUN, "run", "Start a command if the window is open now"),
    command(KONDUCTOR_SHOW, "status", "Show a window, and when it next opens or closes"),
    command(KONDUCTOR_LIST, "list", "List windows"),
    command(KONDUCTOR_CREATE, "create", "Create a window", spec_flags),
    command(KONDUCTOR_SET, "set", "Change a window; --open and --closed each replace the whole list", spec_flags),
    with_fixed(command(KONDUCTOR_SET, "open", "Open a window, whatever its ranges say", override_flags), opened),
    with_fixed(command(KONDUCTOR_SET, "close", "Close a window, whatever its ranges say", override_flags), closed),
    with_fixed(command(KONDUCTOR_SET, "resume", "Remove the override, so that the ranges apply again"), resumed),
    command(KONDUCTOR_DELETE, "delete", "Delete a window"),
};
constexpr auto command_list = pointers(commands);

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Open or Closed. It is not updated while the operator is down, so only a granted WindowClaim proves that the Window is open now."},
    "until": {"type": "string", "format": "date-time", "description": "until is when the Window next opens or closes. It is absent if the phase never changes by itself."},
    "waiting": {"type": "integer", "format": "int64", "description": "waiting is how many WindowClaims are waiting. It does not count Jobs and Pods that wait for a closed Window, because they have no WindowClaim yet."},
    "timeZoneDatabase": {"type": "string", "description": "timeZoneDatabase is the release of the IANA time zone database that is compiled into the operator's Window plugin."}}})";

constexpr konductor_wait opens = wait_for("Open");
constexpr konductor_facts stated_facts = described_by<describe>(/*phases=*/"Open Closed");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

constexpr std::int64_t grant_lifetime = 5'000'000;  // microseconds

constexpr konductor_kind window =
    Kind(KONDUCTOR_MODE_GRANTED)
        .primitive(names("Window", "windows", "window"),
                   "A Window lets workloads start only at allowed times, such as at night or outside of a freeze.")
        .claim(names("WindowClaim", "windowclaims", "windowclaim"),
               "A WindowClaim asks whether a Window is open. Its grant expires unless it is used within 5 seconds.")
        .primitive_field("window")
        .use_within(grant_lifetime)
        .traits(KONDUCTOR_CLOSES | KONDUCTOR_YIELDS_NAME)
        .waits(opens)
        .spec(spec_schema)
        .status(status_schema)
        .columns(columns)
        .commands(command_list)
        .extensions(extensions)
        .decided_by<decide>();

}  // namespace
}  // namespace konductor::window

KONDUCTOR_PLUGIN("window", "0.1.1", 6, &konductor::window::window);  // 6: the oldest ABI minor it runs on
