#pragma once

#include "core/model/kind.hpp"
#include "kondctl/claim/claim_codec.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>
#include <vector>

namespace konductor::kondctl {

struct ShownClaim {
  ClaimSnapshot view;
  std::shared_ptr<const nlohmann::json> object;
};

/// Returns the namespace and the name of an object.
[[nodiscard]] kube::NamespacedName name_of(const nlohmann::json& object);

/// The claims of one primitive, in the order in which people want to see them.
struct ShownClaims {
  std::vector<ShownClaim> holding;  // by token, which is the order of their grants
  std::vector<ShownClaim> waiting;  // by priority, age and name, which is the host's order
  std::vector<ShownClaim> ended;    // the last one first; the operator deletes them after 10 minutes
};

[[nodiscard]] ShownClaims sorted_claims(std::vector<nlohmann::json> objects, const core::KindDeclaration& kind,
                                        const kube::NamespacedName& primitive);

[[nodiscard]] std::string holders_of(const ShownClaims& claims, const core::KindDeclaration& kind, kube::WallTime now);
/// Shows the present place of each waiting claim. The place in a claim's own status may be old.
[[nodiscard]] std::string queue_of(const ShownClaims& claims, const core::KindDeclaration& kind, kube::WallTime now);
/// Shows how the last claims ended, and why. Empty if none has ended.
[[nodiscard]] std::string ended_of(const ShownClaims& claims, kube::WallTime now);

/// Returns the claims on this very primitive, sorted by round and age. Only for kinds that count claims.
[[nodiscard]] std::vector<ShownClaim> counted_claims(std::vector<nlohmann::json> objects,
                                                     const core::KindDeclaration& kind,
                                                     const nlohmann::json& primitive);
[[nodiscard]] std::string table_of(const std::vector<ShownClaim>& counted, const core::KindDeclaration& kind,
                                   const nlohmann::json& primitive, kube::WallTime now);

/// Shows the first holders from the primitive's status, for users who may not list claims. Empty if the operator writes
/// no holders for this kind.
[[nodiscard]] std::string first_holders_of(const nlohmann::json& primitive, const core::KindDeclaration& kind,
                                           kube::WallTime now);

}  // namespace konductor::kondctl
