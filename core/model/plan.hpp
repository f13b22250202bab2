#pragma once

#include "core/model/facts.hpp"
#include "core/model/intent.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// The input and the output of a plugin's decision, in C++ values. Times are microseconds since the Unix epoch by the
/// API server's clock. Durations are microseconds. The ABI has the same units (plugin-api/include/konductor/plugin.h).
namespace konductor::core {

enum class ClaimState { waiting, granted, revoking, ended };
/// `gone`: the Pod was deleted, or it has finished and nobody has asked how.
enum class PodState { none, alive, succeeded, failed, gone, unknown };
enum class ValueType { string, integer, boolean, duration };

/// A typed field of a claim. The host reads it once, when the claim changes.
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
  std::int64_t completion_index = -1;
  std::string_view outcome;
  std::span<const FieldValue> fields;
  std::string_view participant;  // empty if the kind has no participant field
  std::int64_t granted_at = 0;
  std::string_view successor;
  std::int64_t last_served = 0;     // the newest token of its namespace; 0: none, or only long ago
  std::string_view given;           // the value of its grant
  std::string_view reason;          // why it waits, as its status says
  Intent intent = Intent::acquire;  // of a claim that waits
  WorkAge work = {};
  bool is_overtaken = false;
  bool is_irrevocable = false;
};

enum class ObservedState { present, absent, unsynced, forbidden, not_installed, too_many, malformed, deleted };

/// The type that the `kind` of a need was found to be. All members are empty until then.
struct FoundType {
  std::string group;
  std::string kind;
  bool has_status = false;  // it has the subresource
  bool operator==(const FoundType&) const = default;
};

struct ObservedObject {
  ObservedState state = ObservedState::unsynced;
  std::string dependency_id;
  std::string name;
  std::string uid;
  std::string_view json;
  std::string message = {};  // for people: why there is nothing to show, or which list of values was cut
  FoundType type = {};
  bool has_status = false;  // the object has a status that is not empty
  // These come from the object's own kind, if the need asks for its availability.
  Availability availability = {};
  std::string phases = {};
  std::int64_t changes_at = 0;
  std::shared_ptr<const std::string> json_owner = {};  // needs that ask for the same fields of an object share it
};

/// A decision sees so many holders of a partition one by one, and so many partitions in which no claim waits.
inline constexpr std::size_t few_in_partitions = 16;

/// The holders of one partition, as a sum.
struct PartitionSum {
  std::string_view value;
  std::int64_t units = 0;
};

/// Sums of the claims that a decision does not see one by one. Only for kinds with `sees_first`.
struct LeftOut {
  std::int64_t held_units = 0;  // units that the left out holders have
  std::int64_t waiting = 0;     // number of left out claims that wait
  std::size_t from = 0;         // if `waiting` is not 0: number of claims before the first one that is left out
  bool is_partitioned = false;  // KONDUCTOR_SHOW_PARTITIONS says which claims are left out
  std::span<const PartitionSum> partitions = {};
};

/// The input of one decision.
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
};

/// The input from which a kind states its Facts.
struct FactsInput {
  Observation primitive;
  bool has_claims = false;
  std::string_view status = "{}";  // JSON object
  std::string_view value = {};
};

enum class VerdictKind { wait, grant, grant_consume, deny, revoke, discard, finish, satisfied };

struct Verdict {
  std::size_t claim = 0;  // index into Observation::claims
  VerdictKind kind = VerdictKind::wait;
  std::string reason;
  std::string message;
  std::int64_t grace = 0;        // only for revoke
  std::string given = {};        // only for grants
  bool parks = false;            // only for wait: it stays until the spec or a claim of its partition changes
  std::int64_t retry_after = 0;  // only for wait: microseconds until time alone serves the claim; 0: unknown
  std::int64_t remainder = 0;    // only for grant_consume: reported units that were not counted
};

enum class ConditionStatus { false_, true_, unknown };

struct PlanCondition {
  std::string type;
  ConditionStatus status = ConditionStatus::unknown;
  std::string reason;
  std::string message;
};

struct Dependency {
  std::string id;
  std::string group;
  std::string version;
  std::string plural;
  std::string ns;
  std::string object_name;
  std::string label_selector;
  std::vector<std::string> fields;
  std::string kind = {};       // the name that people use for the type, instead of `plural`
  std::string malformed = {};  // why it cannot be answered; empty: it can
  std::string owner = {};      // KIND/NAME: it selects the objects of this owner, instead of `label_selector`
  std::optional<std::string> awaited = {};  // set: it asks for the availability of this value, which may be empty
  bool operator==(const Dependency&) const = default;
};

struct PlanEvent {
  bool warning = false;
  std::string reason;
  std::string message;
};

/// The output of one decision. It writes nothing: the host carries it out by the grant protocol.
struct Plan {
  std::vector<Verdict> verdicts;  // at most one for each claim; the ABI adapter has checked the indexes
  std::optional<std::string> state;
  std::optional<std::string> status;
  std::vector<PlanCondition> conditions;
  std::vector<Dependency> dependencies;
  std::optional<std::int64_t> look_again_at;
  std::vector<PlanEvent> events;
  bool asks_for_more = false;        // the decision needs more claims than it saw, so this is no plan
  bool asks_for_all = false;         // the same, and it needs the holders too
  bool asks_for_partitions = false;  // the same, but only for the partitions that matter

  [[nodiscard]] bool asks_for_claims() const { return asks_for_more || asks_for_all || asks_for_partitions; }
};

}  // namespace konductor::core
