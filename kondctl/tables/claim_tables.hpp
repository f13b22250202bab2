#pragma once

#include "core/model/kind.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

struct ListedClaim {  // a claim from a LIST response: parsed, and as JSON
  ClaimSnapshot view;
  std::shared_ptr<const nlohmann::json> object;
  std::optional<std::string> present_message = {};  // see PresentQueue::message_of()
};

/// Marks a text that quotes a plugin's stored message for a waiting claim.
[[nodiscard]] std::string as_last_known(const std::string& text);
/// Returns why a claim waits for its grant. The operator writes a plugin's message only when the reason changes, so
/// this prefers `present_message` if that is known. The result is safe to print.
[[nodiscard]] std::string explain_waiting_claim(const ClaimSnapshot& view, const core::KindDeclaration& kind,
                                                const std::optional<std::string>& present_message);

[[nodiscard]] kube::NamespacedName name_of(const nlohmann::json& object);

/// The claims of one primitive, grouped and sorted for `kondctl KIND status`.
struct GroupedClaims {
  std::vector<ListedClaim> holding;  // by token, which is the order of their grants
  std::vector<ListedClaim> waiting;  // by priority, age and name
  std::vector<ListedClaim> ended;    // newest first; the operator deletes them after 10 minutes
};

[[nodiscard]] GroupedClaims sorted_claims(std::vector<nlohmann::json> objects, const core::KindDeclaration& kind,
                                          const kube::NamespacedName& primitive);

[[nodiscard]] std::string holders_table(const GroupedClaims& claims, const core::KindDeclaration& kind,
                                        kube::WallTime now);
/// Shows each waiting claim with its current position. The position in a claim's own status may be stale.
/// `has_all` is false if the primitive may have claims that the user cannot list.
[[nodiscard]] std::string queue_table(const GroupedClaims& claims, const core::KindDeclaration& kind,
                                      kube::WallTime now, bool has_all = true);
/// Shows how the last claims ended, and why. Empty if none has ended.
[[nodiscard]] std::string ended_claims_table(const GroupedClaims& claims, kube::WallTime now);

/// For kinds that grant nothing, and open when enough claims have arrived: returns the claims by round and age.
[[nodiscard]] std::vector<ListedClaim> counted_claims(std::vector<nlohmann::json> objects,
                                                      const core::KindDeclaration& kind,
                                                      const nlohmann::json& primitive);
[[nodiscard]] std::string counted_claims_table(const std::vector<ListedClaim>& counted,
                                               const core::KindDeclaration& kind, const nlohmann::json& primitive,
                                               kube::WallTime now);

/// Shows the first holders from the primitive's status, for users who may not list claims. Empty if it has no such
/// list.
[[nodiscard]] std::string status_holders_table(const nlohmann::json& primitive, const core::KindDeclaration& kind,
                                               kube::WallTime now);

}  // namespace konductor::kondctl
