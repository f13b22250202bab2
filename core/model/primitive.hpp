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

/// An object of a plugin's main kind, as the host reads it.
struct Primitive {
  kube::NamespacedName name;
  std::string uid;
  std::string resource_version;
  std::uint64_t rv = 0;
  std::int64_t generation = 0;
  std::int64_t created = 0;                             // whole seconds, in microseconds
  std::int64_t ttl = 0;                                 // spec.ttl in microseconds; 0: not given
  std::int64_t priority = 0;                            // spec.priority; 0: not given
  ClaimLifetime lifetime = ClaimLifetime::unspecified;  // spec.lifetime; ignored if the kind does not offer it
  AllowedNamespaces allowed;                            // ignored if the kind does not offer it
  bool takes_turns = false;  // spec.fairness: Namespace; ignored if the kind does not offer it
  bool deleting = false;
  std::string spec;             // JSON text
  std::string state;            // JSON text, "{}" at first
  std::int64_t state_time = 0;  // microseconds by the server's clock when `state` was decided; 0: never
  std::optional<Ledger> ledger;
  std::string ledger_error;  // why status.ledger cannot be read; empty: it can, or there is none
  std::shared_ptr<const nlohmann::json> object;
};

/// Returns the priority of claims that name none.
[[nodiscard]] std::int64_t default_priority(const KindDeclaration& kind, const Primitive& primitive) noexcept;

/// Returns the present as a decision sees it. It is never before the time that the state was committed with.
[[nodiscard]] kube::WallTime plan_time(const Primitive& primitive, kube::WallTime server_now) noexcept;

/// Returns the primitive as a plugin sees it, without claims. The result refers to `primitive`.
[[nodiscard]] Observation observation_of(const Primitive& primitive, kube::WallTime server_now);

/// Returns whether a claim that is only counted was made for this very primitive, and not for an earlier one of the
/// same name.
[[nodiscard]] bool is_made_for(const Claim& claim, const Primitive& primitive) noexcept;

/// Returns whether this primitive may count the claim. A claim of another namespace cannot have an owner reference to
/// it, because the garbage collector would delete the claim. So the operator has recorded the primitive's UID on such a
/// claim.
[[nodiscard]] bool may_count(const Primitive& primitive, const Claim& claim) noexcept;

/// Returns whether claims of other namespaces may hold this primitive. This stays true if it no longer allows them.
[[nodiscard]] bool may_be_held_elsewhere(const Primitive& primitive) noexcept;
/// Returns whether claims of other namespaces may hold the primitive that this object of the API server describes.
[[nodiscard]] bool may_be_held_elsewhere(const nlohmann::json& primitive);

Result<Primitive> parse_primitive(std::shared_ptr<const nlohmann::json> object);

}  // namespace konductor::core
