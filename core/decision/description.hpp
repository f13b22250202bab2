#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"

#include <optional>
#include <span>

namespace konductor::core {

/// All claims of a primitive: the holders, and then those that wait, in the order in which they are served.
using AllClaims = std::span<const Claim* const>;

/// Asks the plugin for a primitive's Facts (usage, blockers, dependencies), or else falls back to derive_facts().
[[nodiscard]] Result<Facts> describe(const KindDeclaration& kind, const Primitive& primitive, kube::WallTime now,
                                     std::optional<AllClaims> claims = std::nullopt);

/// Derives Facts for a plugin that states none, from the status fields that abi/facts.h names. Reads no message. The
/// usage of a kind that grants no claims comes from a printer column. The dependencies of a kind that observes objects
/// come from status.results and from a trial decision.
[[nodiscard]] Facts derive_facts(const KindDeclaration& kind, const Primitive& primitive);

/// Like the other describe(), for an unparsed API object.
[[nodiscard]] Result<Facts> describe(const KindDeclaration& kind, std::shared_ptr<const nlohmann::json> object,
                                     kube::WallTime now, std::optional<AllClaims> claims = std::nullopt);

/// Returns what a primitive with this spec would wait for in the namespace `ns`.
[[nodiscard]] std::vector<DependencyStatus> dependencies_in_spec(const KindDeclaration& kind, const std::string& ns,
                                                                 std::string spec);

}  // namespace konductor::core
