#include "rwlock/decide.hpp"

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <string_view>

namespace konductor::rwlock {
namespace {

using namespace konductor::plugin;

constexpr std::int32_t wide = 1;  // the priority of a column that only -o wide shows
constexpr konductor_column columns[] = {
    column(KONDUCTOR_OF_PRIMITIVE, "READERS", "integer", ".status.readers", "Readers that hold the lock"),
    column(KONDUCTOR_OF_PRIMITIVE, "WRITERS", "integer", ".status.writers", "Writers that hold the lock"),
    column(KONDUCTOR_OF_PRIMITIVE, "WAITING", "integer", ".status.waiting", "Claims that wait"),
    column(KONDUCTOR_OF_PRIMITIVE, "PHASE", "string", ".status.phase", "Free, Reading or Writing"),
    column(KONDUCTOR_OF_PRIMITIVE, "HELD-BY", "string", ".status.holders[0].holder", "Name of the oldest holder", wide),
    column(KONDUCTOR_OF_CLAIM, "RWLOCK", "string", ".spec.rwLock", "Name of the RWLock"),
    column(KONDUCTOR_OF_CLAIM, "MODE", "string", ".spec.mode", "Read or Write"),
    column(KONDUCTOR_OF_CLAIM, "PHASE", "string", ".status.phase", "Pending, Granted, or how it ended"),
    column(KONDUCTOR_OF_CLAIM, "HOLDER", "string", ".spec.holder", "Name of the holder"),
    column(KONDUCTOR_OF_CLAIM, "TOKEN", "integer", ".status.token", "Fencing token", wide),
    column(KONDUCTOR_OF_CLAIM, "PRIORITY", "integer", ".spec.priority", "Higher is served first", wide),
};

// Both flags set the string spec.mode: kondctl writes the value of the enum that has the flag's name.
constexpr konductor_flag mode_flags[] = {boolean_flag("read", "Share the lock with other readers", "spec.mode"),
                                         boolean_flag("write", "Hold the lock alone (default)", "spec.mode")};
// kondctl reuses an existing claim if the fields that it sets match. So set the mode, or a writer could adopt a reader.
constexpr konductor_fixed to_write[] = {fixed("spec.mode", R"("Write")")};

constexpr konductor_command locking(konductor_action action, std::string_view verb, std::string_view summary) {
  return with_fixed(command(action, verb, summary, mode_flags), to_write);
}

constexpr konductor_command commands[] = {
    locking(KONDUCTOR_ACQUIRE, "acquire", "Take a lock to read or to write, and keep it until it is released"),
    locking(KONDUCTOR_RUN, "run", "Hold a lock to read or to write while a command runs"),
    locking(KONDUCTOR_HOLD, "hold", "Take a lock to read or to write, and hold it until kondctl is stopped"),
    command(KONDUCTOR_RENEW, "renew", "Renew an acquired lock, so that it does not expire"),
    command(KONDUCTOR_RELEASE, "release", "Release an acquired lock"),
    command(KONDUCTOR_SHOW, "status", "Show a read-write lock, its holders and its waiting claims"),
    command(KONDUCTOR_LIST, "list", "List read-write locks"),
    command(KONDUCTOR_CREATE, "create", "Create a read-write lock"),
    command(KONDUCTOR_SET, "set", "Change a read-write lock, such as its TTL"),
    command(KONDUCTOR_DELETE, "delete", "Delete a read-write lock"),
};
constexpr auto command_list = pointers(commands);

constexpr std::string_view status_schema = R"({
  "properties": {
    "phase": {"type": "string", "description": "phase is Free if no workload holds the lock, Reading if readers hold it, and Writing if a writer holds it."},
    "readers": {"type": "integer", "format": "int64", "description": "readers is how many readers hold the lock."},
    "writers": {"type": "integer", "format": "int64", "description": "writers is how many writers hold the lock. A holder whose mode is not known counts as a writer."},
    "waiting": {"type": "integer", "format": "int64", "description": "waiting is how many RWLockClaims wait."}}})";

constexpr std::string_view claim_schema = R"({
  "properties": {
    "mode": {"type": "string", "enum": ["Read", "Write"], "default": "Write", "maxLength": 5,
      "description": "mode is Read to share the lock with other readers, or Write to hold it alone. Default: Write. It cannot be changed."}}})";

/// The host groups the claims by the first field, so that it can pass the readers as one sum.
constexpr konductor_field claim_fields[] = {field("spec.mode", KONDUCTOR_STRING)};

constexpr konductor_facts stated_facts = described_by<describe>(/*phases=*/"Free Reading Writing");
constexpr konductor_extension extensions[] = {extension(stated_facts)};

constexpr konductor_kind rwlock = Kind(KONDUCTOR_MODE_GRANTED)
                                      .primitive(names("RWLock", "rwlocks", "rwlock"),
                                                 "An RWLock is held by any number of readers, or by one writer.")
                                      .claim(names("RWLockClaim", "rwlockclaims", "rwlockclaim"),
                                             "An RWLockClaim asks to read or to write, in the name of one workload, "
                                             "and holds the RWLock once it is granted.")
                                      .primitive_field("rwLock")
                                      .traits(KONDUCTOR_COUNTS_FAILURES)
                                      .sees(KONDUCTOR_SEES_FIRST_OF_EACH)
                                      .status(status_schema)
                                      .claim_spec(claim_schema)
                                      .claim_fields(claim_fields)
                                      .columns(columns)
                                      .commands(command_list)
                                      .extensions(extensions)
                                      .decided_by<decide>();

}  // namespace
}  // namespace konductor::rwlock

KONDUCTOR_PLUGIN("rwlock", "0.6.0", 7, &konductor::rwlock::rwlock);  // 7: the oldest ABI minor it runs on
