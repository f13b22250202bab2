#pragma once

#include "core/model/allowed_namespaces.hpp"
#include "core/model/claim_lifetime.hpp"
#include "core/model/kind.hpp"
#include "core/model/ledger.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace konductor::core {

struct Primitive {
  kube::NamespacedName name;
  std::string uid;
  std::string resource_version;
  std::uint64_t rv = 0;  // resource_version as a number; 0 if it is not one
  std::int64_t generation = 0;
  std::int64_t created = 0;                             // whole seconds, in microseconds
  std::int64_t ttl = 0;                                 // spec.ttl in microseconds; 0: not given
  std::int64_t priority = 0;                            // spec.priority; 0: not given
  ClaimLifetime lifetime = ClaimLifetime::unspecified;  // spec.lifetime; ignored if the kind does not offer it
  AllowedNamespaces allowed;                            // ignored if the kind does not offer it
  bool takes_turns = false;  // spec.fairness is Namespace; ignored if the kind does not offer it
  bool deleting = false;
  std::string spec;             // JSON text
  std::string state;            // status.state, the plugin's own memory, as JSON text; "{}" at first
  std::int64_t state_time = 0;  // microseconds by the server's clock when `state` was decided; 0: never
  std::optional<Ledger> ledger;
  std::optional<std::string> ledger_error;  // why status.ledger cannot be read
  std::shared_ptr<const nlohmann::json> object;
};

/// Returns the priority of claims that name none.
[[nodiscard]] std::int64_t default_priority(const KindDeclaration& kind, const Primitive& primitive) noexcept;

/// Returns the current time for a decision. It is never before `state_time`, so time does not run backwards.
[[nodiscard]] kube::WallTime plan_time(const Primitive& primitive, kube::WallTime server_now) noexcept;

/// Returns the primitive as a plugin sees it, without claims. The result refers to `primitive`.
[[nodiscard]] Observation observation_of(const Primitive& primitive, kube::WallTime server_now);

/// For kinds that count claims: returns whether the claim is for this primitive, not for a deleted one of this name.
[[nodiscard]] bool is_made_for(const Claim& claim, const Primitive& primitive) noexcept;

/// Like is_made_for(), but also for a claim of another namespace. Such a claim cannot have an owner reference, because
/// the garbage collector would delete it. The operator records the primitive's UID in the claim's status instead.
[[nodiscard]] bool may_count(const Primitive& primitive, const Claim& claim) noexcept;

/// Returns whether claims of other namespaces may hold this primitive: it allows them, or has ever granted one.
[[nodiscard]] bool may_be_held_elsewhere(const Primitive& primitive) noexcept;
[[nodiscard]] bool may_be_held_elsewhere(const nlohmann::json& primitive);  // the same for an unparsed API object

Result<Primitive> parse_primitive(std::shared_ptr<const nlohmann::json> object);

}  // namespace konductor::core
