#pragma once

#include "core/model/facts.hpp"
#include "core/model/intent.hpp"
#include "core/model/schedule.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// The input (Observation) and the output (Plan) of a plugin's decision. Times are microseconds since the Unix epoch by
/// the API server's clock, and durations are microseconds, as in the ABI (plugin-api/include/konductor/plugin.h).
namespace konductor::core {

enum class ClaimState { waiting, granted, revoking, ended };
/// `gone`: the Pod was deleted, or it has finished and the operator has not read its result.
enum class PodState { none, alive, succeeded, failed, gone, unknown };
enum class ValueType { string, integer, boolean, duration };

/// The value of one of KindDeclaration::claim_fields. It is parsed once, when the claim changes.
struct FieldValue {
  ValueType type = ValueType::string;
  bool present = false;
  std::int64_t integer = 0;  // also for booleans (0, 1) and durations
  std::string text;
};

/// One claim as a decision sees it. The views point into the claim, and are valid during the call.
struct ClaimFacts {
  ClaimState state = ClaimState::waiting;
  std::string_view uid;
  std::string_view key;  // "namespace/name"
  std::string_view holder;
  std::int64_t units = 1;
  std::int64_t priority = 0;
  std::int64_t created = 0;
  std::int64_t deadline = 0;  // 0: none
  std::int64_t token = 0;
  bool no_wait = false;
  PodState pod = PodState::none;
  std::string_view controller_kind;
  std::string_view controller_uid;
  std::int64_t completion_index = -1;  // -1: none
  std::string_view outcome;
  std::span<const FieldValue> fields;
  std::string_view participant;  // empty if the kind has no participant field
  std::int64_t granted_at = 0;
  std::string_view successor;       // the claim that this holder hands over to
  std::int64_t last_served = 0;     // newest token of the claim's namespace; 0: none recently
  std::string_view given;           // the value that its grant carries
  std::string_view reason;          // why it waits, as its status says
  Intent intent = Intent::acquire;  // of a claim that waits
  WorkAge work = {};
  bool is_overtaken = false;    // newer work with the same key has started
  bool is_irrevocable = false;  // its work cannot be stopped
};

/// Says whether a Dependency has found an object, or why it has not.
enum class ObservedState {
  present,
  absent,
  unsynced,       // it is not known yet whether the object exists
  forbidden,      // the host may not read the object
  not_installed,  // the API server does not serve the type
  too_many,       // a limit on objects, memory or watches is exceeded
  malformed,      // the dependency itself is invalid
  deleted         // the object is gone or no longer selected, and this is its last state
};

/// The API type that Dependency::kind resolved to. All fields are empty until discovery has found it.
struct FoundType {
  std::string group;
  std::string kind;
  bool has_status = false;  // the type has a status subresource
  bool operator==(const FoundType&) const = default;
};

/// One object that a Dependency found. If it found none, `state` and `message` say why.
struct ObservedObject {
  ObservedState state = ObservedState::unsynced;
  std::string dependency_id;
  std::string name;
  std::string uid;
  std::string_view json;
  std::string message = {};  // why there is no object, or which list of values was truncated
  FoundType type = {};
  bool has_status = false;  // the object has a status that is not empty
  // The answer of the object's own plugin, if the object is a primitive and Dependency::awaited is set:
  Availability availability = {};
  std::string phases = {};                             // all phases of its kind, separated by blanks
  std::int64_t changes_at = 0;                         // when `availability` changes by itself; 0: never
  std::shared_ptr<const std::string> json_owner = {};  // owns `json`; shared by dependencies with the same fields
};

/// A Partition with more holders than this is shown as a sum. If there are more partitions than this, those without
/// waiting claims are left out.
inline constexpr std::size_t few_in_partitions = 16;

/// The units that the holders of one partition have together.
struct PartitionSum {
  std::string_view value;
  std::int64_t units = 0;
};

/// Sums of the claims that are omitted from Observation::claims. Only for kinds with `sees_first`.
struct LeftOut {
  std::int64_t held_units = 0;  // units of the omitted holders
  std::int64_t waiting = 0;     // number of omitted waiting claims
  std::size_t from = 0;         // if `waiting` is not 0: number of claims before the first omitted one
  bool is_partitioned = false;  // claims were omitted for each partition, and not from the end of the queue
  std::span<const PartitionSum> partitions = {};
};

struct Observation {
  std::string_view ns;
  std::string_view name;
  std::string_view uid;
  std::int64_t generation = 0;
  std::string_view spec;   // JSON object
  std::string_view state;  // JSON object, "{}" at first
  std::int64_t now = 0;
  std::uint32_t max_grants = 0;
  std::span<const ClaimFacts> claims;  // by priority, age, name
  std::span<const ObservedObject> observed;
  std::int64_t created = 0;
  LeftOut left_out = {};
  std::int64_t failures_in_a_row = 0;
};

struct FactsInput {
  Observation primitive;
  bool has_claims = false;
  std::string_view status = "{}";    // JSON object
  std::string_view value = {};       // what a client waits for, such as a key; may be empty
  std::string_view typed_time = {};  // asks for Facts::typed_time; may be empty
};

/// plugin-api/include/konductor/abi/decide.h has the contract of each verdict.
enum class VerdictKind {
  wait,
  grant,          // a waiting claim gets its units, and holds them
  grant_consume,  // a waiting claim uses its units up, and holds nothing
  deny,           // a waiting claim is refused permanently
  revoke,         // a holder is asked to leave
  discard,        // a claim that is only counted is no longer needed, so the host deletes it
  finish,         // a holder that has reported its outcome gets the phase Finished
  satisfied       // a waiting claim is denied, because its work is done already
};

struct Verdict {
  std::size_t claim = 0;  // index into Observation::claims
  VerdictKind kind = VerdictKind::wait;
  std::string reason;
  std::string message;
  std::int64_t grace = 0;                 // only for revoke
  std::string given = {};                 // only for grants: the value that the grant carries
  bool parks = false;                     // only for wait: valid until the spec or a claim of its partition changes
  std::int64_t retry_after = 0;           // only for wait: microseconds until it could be granted; 0: unknown
  std::int64_t remainder = 0;             // only for grant_consume: reported units that were not counted
  std::optional<Schedule> schedule = {};  // only for grant_consume
};

enum class ConditionStatus { false_, true_, unknown };

struct PlanCondition {
  std::string type;
  ConditionStatus status = ConditionStatus::unknown;
  std::string reason;
  std::string message;
};

/// A plugin's request to see other objects in its next decisions. The ABI calls it a need.
struct Dependency {
  std::string id;
  std::string group;
  std::string version;
  std::string plural;
  std::string ns;
  std::string object_name;
  std::string label_selector;
  std::vector<std::string> fields;
  std::string kind = {};                      // a type name to resolve by discovery, instead of `plural`
  std::optional<std::string> malformed = {};  // why the request is invalid
  std::string owner = {};                     // KIND/NAME: selects by owner, instead of `label_selector`
  std::optional<std::string> awaited = {};    // if set: also ask for the Availability of this value (may be "")
  bool operator==(const Dependency&) const = default;
};

struct PlanEvent {
  bool warning = false;
  std::string reason;
  std::string message;
};

/// The output of one decision. The plugin writes nothing: the host carries the plan out, by the rules in
/// docs/internals/grant-protocol.md.
struct Plan {
  std::vector<Verdict> verdicts;      // at most one for each claim; the ABI adapter has checked the indexes
  std::optional<std::string> state;   // JSON that the plugin keeps for its next decision
  std::optional<std::string> status;  // JSON: the plugin's fields of the primitive's status
  std::vector<PlanCondition> conditions;
  std::vector<Dependency> dependencies;
  std::optional<std::int64_t> look_again_at;
  std::vector<PlanEvent> events;
  // If one of these is set, the plan is incomplete, and the host decides again with more claims.
  bool asks_for_more = false;        // more waiting claims
  bool asks_for_all = false;         // all claims, including the holders
  bool asks_for_partitions = false;  // the claims of the relevant partitions

  [[nodiscard]] bool asks_for_claims() const { return asks_for_more || asks_for_all || asks_for_partitions; }
};

}  // namespace konductor::core
