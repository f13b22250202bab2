#pragma once

#include "core/model/claim_lifetime.hpp"
#include "core/model/kind.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {

/// A claim's status.phase; absent means `pending`. A phase of a later release is `unknown`, and counts as holding.
enum class Phase { pending, granted, revoking, denied, expired, revoked, finished, unknown };

/// The values of a claim's spec.outcome.
inline constexpr const char* work_succeeded = "Succeeded";
inline constexpr const char* work_failed = "Failed";
inline constexpr const char* work_unknown = "Unknown";
inline constexpr const char* grant_unused = "Unused";

/// A claim's status.primitiveUID *binds* it: only the primitive with that UID may grant it. This value matches no UID.
/// Example: an operator records a grant and is paused, and the primitive is deleted. Another operator writes this
/// value. When the first one resumes, it can no longer publish the stale grant.
inline constexpr const char* no_primitive = "none";

/// The operator stores this message in a waiting claim if the plugin gives none. The bytes are part of the stored
/// format, because neither the reason nor another field tells such a claim from one with a plugin's message.
inline constexpr const char* default_wait_message = "its turn has not come";

std::string_view to_string(Phase phase) noexcept;
[[nodiscard]] bool is_terminal(Phase phase) noexcept;
[[nodiscard]] bool holds(Phase phase) noexcept;

/// The parsed API object of a claim, reduced to the fields that Konductor reads. Durations and times are microseconds.
struct Claim {
  struct Metadata {
    kube::NamespacedName name;
    std::string key;  // "namespace/name"
    std::string uid;
    std::string resource_version;
    std::uint64_t rv = 0;  // resource_version as a number; 0 if it is not one
    bool deleting = false;
    std::int64_t created = 0;  // whole seconds, in microseconds
    std::string owner_uid;     // from the owner reference to its primitive
  };
  struct Spec {
    kube::NamespacedName primitive;
    bool wait = true;
    std::int64_t units = 1;
    std::int64_t priority = 0;      // spec.priority, or else its primitive's default
    bool by_default = false;        // `priority` is the default, because the spec has none
    std::int64_t requested_at = 0;  // spec.requestedAt, limited to the second of `created`
    std::int64_t ttl = 0;           // spec.ttl; 0: not given
    ClaimLifetime lifetime = ClaimLifetime::unspecified;
    std::string pod_name;
    std::string pod_uid;
    std::string holder;
    std::string renew_time;          // spec.renewTime as text, only compared with earlier values
    std::string successor;           // spec.successor: the claim that the holder hands over to
    std::string outcome;             // spec.outcome: how the holder's work has ended; empty: it has not reported
    std::int64_t round = 0;          // the round in which the claim is counted; 0: none
    std::vector<FieldValue> fields;  // the values of KindDeclaration::claim_fields
    // From annotations:
    Intent intent = Intent::acquire;
    std::int64_t head_start = 0;  // how long before `requested_at` the waiting_since_annotation lies
    bool is_after_opening = false;
    bool is_overtaken = false;     // newer work with the same key has started
    bool is_irrevocable = false;   // its work cannot be stopped
    bool is_late = false;          // it was created after its primitive opened
    bool confirms = false;         // the promise of the confirms_annotation applies
    bool reports_outcome = false;  // the promise of the reports_outcome_annotation
    WorkAge work;
  };
  struct Status {
    Phase phase = Phase::pending;
    bool acknowledged = false;                                    // the operator has written a phase
    bool is_reserved = false;                                     // the claim waits with the reason units_reserved
    bool has_default_message = false;                             // see default_wait_message
    std::int64_t held_units = 0;                                  // status.units while it holds, else 0
    std::int64_t granted_ttl = 0;                                 // status.ttl; 0: not given
    ClaimLifetime granted_lifetime = ClaimLifetime::unspecified;  // status.lifetime, fixed at the grant
    std::optional<std::int64_t> grace;  // status.grace: how long the work may go on after a revocation
    std::int64_t token = 0;             // 0: never granted
    std::string bound_uid;              // status.primitiveUID; see no_primitive
    std::string granted_at;
    std::int64_t granted_time = 0;   // granted_at, parsed; 0 if the claim does not hold
    std::string reason;              // reason of its condition Granted
    std::string given;               // status.given: the value that the grant carries
    std::string message;             // of its condition Granted; only set if has_changing_message()
    std::string participant_reason;  // reason of its condition Participant; empty: it has no such condition
    std::string conditions;          // only in Mode::counted: status.conditions as JSON, or empty
    std::string served;              // status of its condition Served (the wait is over); empty: absent
    std::int64_t retry_after_s = 0;  // status.retryAfterSeconds; 0: not given
    std::int64_t remainder = 0;      // status.remainder: reported units that the grant has not counted
    std::optional<Schedule> schedule;
    bool takes_outcome = false;  // status.takesOutcome: the operator has accepted the promise `reports_outcome`
  };

  Metadata metadata;
  Spec spec;
  Status status;
  std::string participant;    // whom the claim counts for, so that retries count once; empty: unknown or unused
  bool names_itself = false;  // `participant` is from the spec, and was not derived from the Pod

  /// Returns the time that gives the claim its age in the queue.
  [[nodiscard]] std::int64_t queued_at() const noexcept { return spec.requested_at - spec.head_start; }
  /// Returns whether the claim has a consumed grant: it used up units, and holds none.
  [[nodiscard]] bool is_used_up() const noexcept { return status.phase == Phase::granted && status.held_units == 0; }
  /// Returns whether the claim waits for its owner, who has only announced or reserved it so far. It asks for no grant
  /// until the owner removes its Intent.
  [[nodiscard]] bool stands_by() const noexcept {
    return status.phase == Phase::pending &&
           (spec.intent == Intent::announce || (spec.intent == Intent::reserve && status.is_reserved));
  }
  /// Returns whether the holder has reported its outcome, and the operator has yet to record it.
  [[nodiscard]] bool awaits_record() const noexcept { return holds(status.phase) && !spec.outcome.empty(); }
  [[nodiscard]] bool crosses_namespaces() const noexcept { return spec.primitive.ns != metadata.name.ns; }
  /// Returns whether Pods run under this claim: its own Pod, or those of the controller that manages it. If their
  /// namespace is deleted, these Pods outlive the claim.
  [[nodiscard]] bool is_for_pods() const noexcept {
    return !spec.pod_uid.empty() || spec.lifetime == ClaimLifetime::until_released;
  }
};

/// Malformed fields count as absent where that is safe. A claim without metadata or primitive is an Error.
Result<Claim> parse_claim(const nlohmann::json& object, const KindDeclaration& kind);

/// Returns whether the claim has a consumed grant that is too old to start work with.
[[nodiscard]] bool is_grant_expired(const Claim& claim, const KindDeclaration& kind,
                                    kube::WallTime server_now) noexcept;

/// Returns whether the claim was denied because another holder has already done its work.
[[nodiscard]] bool is_done_already(const Claim& claim, const KindDeclaration& kind) noexcept;

/// Returns whether the claim was denied or revoked in favour of a newer claim.
[[nodiscard]] bool is_superseded(const Claim& claim) noexcept;

/// Returns whether the message of a waiting claim can change while its reason stays.
[[nodiscard]] bool has_changing_message(std::string_view reason) noexcept;

/// Returns whether a waiting claim has only the generic reason: it waits in the queue.
[[nodiscard]] bool is_only_queued(const Claim& claim) noexcept;

/// The order of the queue: reserved claims first, then by priority (higher first), age and name.
[[nodiscard]] bool served_before(const Claim& lhs, const Claim& rhs) noexcept;

/// Returns the claim's value in the kind's identity_field, or an empty string. The result refers to the claim.
[[nodiscard]] std::string_view identity_of(const Claim& claim, const KindDeclaration& kind);

}  // namespace konductor::core
