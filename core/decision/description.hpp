#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"

#include <optional>
#include <span>

namespace konductor::core {

/// All claims of a primitive: the holders, and then those that wait, in the order in which they are served.
using AllClaims = std::span<const Claim* const>;

/// Returns the facts that a kind states about a primitive, or derive_facts() if it states none.
[[nodiscard]] Result<Facts> describe(const KindDeclaration& kind, const Primitive& primitive, kube::WallTime now,
                                     std::optional<AllClaims> claims = std::nullopt);

/// The adapter for kinds without the extension. It reads only what docs/plugins.md names for them, and no message.
[[nodiscard]] Facts derive_facts(const KindDeclaration& kind, const Primitive& primitive);

/// Like the other describe(), for a primitive as the API server shows it.
[[nodiscard]] Result<Facts> describe(const KindDeclaration& kind, std::shared_ptr<const nlohmann::json> object,
                                     kube::WallTime now, std::optional<AllClaims> claims = std::nullopt);

/// Returns what a primitive with this spec would wait for in the namespace `ns`.
[[nodiscard]] std::vector<DependencyStatus> dependencies_in_spec(const KindDeclaration& kind, const std::string& ns,
                                                                 std::string spec);

}  // namespace konductor::core
