#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "kondctl/tables/claim_tables.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

using DryRunVerdicts = std::vector<std::pair<const core::Claim*, core::VerdictKind>>;

/// Returns what the plugin would decide now if the primitive had just these claims, in the order of its verdicts.
/// Returns nothing if it cannot decide.
[[nodiscard]] std::optional<DryRunVerdicts> dry_run(std::span<const core::Claim* const> claims,
                                                    const core::KindDeclaration& kind, const core::Primitive& primitive,
                                                    kube::WallTime now);

/// The order of dry_run(), as a key to sort by. Claims that the plugin does not mention come last.
class QueueOrder {
 public:
  QueueOrder(std::span<const core::Claim* const> claims, const core::KindDeclaration& kind,
             const core::Primitive& primitive, kube::WallTime now);
  [[nodiscard]] std::size_t of(const core::Claim& claim) const;

 private:
  std::map<std::string, std::size_t> places_;  // by the keys of the claims
};

/// Puts waiting claims into the order in which the plugin would serve them now. It is the same plugin that the operator
/// loads. Claims that the plugin does not mention keep the host's order: priority, age, name. So do all claims if the
/// plugin cannot decide.
void sort_by_plugin_order(GroupedClaims& claims, const core::KindDeclaration& kind, const nlohmann::json& primitive,
                          kube::WallTime now);

/// Returns "3 of 12 in line; held by a, b" for the claim with this UID. `list` is the answer to a list of claims.
/// Returns an empty text if the claim does not wait, or if claims that are not in `list` may wait in other namespaces.
[[nodiscard]] std::string place_in_line(const nlohmann::json& list, const core::KindDeclaration& kind,
                                        const nlohmann::json& primitive, const std::string& uid, kube::WallTime now);

}  // namespace konductor::kondctl
