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

/// Computes the order of a queue in kondctl, by running the plugin's decision locally. Nothing is written.
namespace konductor::kondctl {

using DryRunVerdicts = std::vector<std::pair<const core::Claim*, core::VerdictKind>>;

/// Returns the plugin's verdicts in its order, if the primitive had exactly these claims. Nothing: it cannot decide.
[[nodiscard]] std::optional<DryRunVerdicts> dry_run(std::span<const core::Claim* const> claims,
                                                    const core::KindDeclaration& kind, const core::Primitive& primitive,
                                                    kube::WallTime now);

/// The queue position of each claim by dry_run(), as a sort key. Claims without a verdict come last.
class QueueOrder {
 public:
  QueueOrder(std::span<const core::Claim* const> claims, const core::KindDeclaration& kind,
             const core::Primitive& primitive, kube::WallTime now);
  [[nodiscard]] std::size_t of(const core::Claim& claim) const;

 private:
  std::map<std::string, std::size_t> positions_;  // by the claim's "namespace/name"
};

/// Sorts the waiting claims into the order in which the plugin would serve them now. Claims without a verdict keep the
/// default order: priority, age, name. So do all claims if the plugin cannot decide.
void sort_by_plugin_order(GroupedClaims& claims, const core::KindDeclaration& kind, const nlohmann::json& primitive,
                          kube::WallTime now);

/// Returns "3 of 12 in line; held by a, b" for the claim with this UID. `list` is the response to a LIST of claims.
/// Returns an empty string if the claim does not wait, or if other namespaces may have claims that `list` lacks.
[[nodiscard]] std::string describe_queue_position(const nlohmann::json& list, const core::KindDeclaration& kind,
                                                  const nlohmann::json& primitive, const std::string& uid,
                                                  kube::WallTime now);

}  // namespace konductor::kondctl
