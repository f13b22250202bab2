#pragma once

#include "core/model/claim_lifetime.hpp"
#include "core/model/claim_writes.hpp"
#include "core/model/namespace_view.hpp"
#include "core/model/primitive.hpp"

#include <optional>

namespace konductor::engine {

/// Determines whether a primitive admits a claim, and how long the claim's grant lasts.
class ClaimTerms {
 public:
  /// `kind` and `namespaces` must outlive this object.
  ClaimTerms(const core::KindDeclaration& kind, const core::NamespaceView& namespaces, kube::Duration default_ttl)
      : kind_(kind), namespaces_(namespaces), default_ttl_(default_ttl) {}

  /// Returns how long this claim holds, or would hold if it were granted now.
  [[nodiscard]] core::GrantTerm term_of(const core::Claim& claim,
                                        const std::optional<core::Primitive>& primitive) const;
  /// Returns whether the primitive (null: missing) allows the claim's namespace. If spec.allowedNamespaces changes, a
  /// claim stays admitted once the primitive has counted it, or has a grant for it in its status.
  [[nodiscard]] bool admits(const core::Claim& claim, const core::Primitive* primitive) const;

 private:
  const core::KindDeclaration& kind_;
  const core::NamespaceView& namespaces_;
  kube::Duration default_ttl_;
};

}  // namespace konductor::engine
