#pragma once

#include "model/claim_lifetime.hpp"
#include "model/claim_writes.hpp"
#include "model/namespace_view.hpp"
#include "model/primitive.hpp"

#include <optional>

namespace konductor::runtime {

/// The terms on which primitives serve claims.
class ClaimTerms {
 public:
  /// `kind` and `namespaces` must outlive this object.
  ClaimTerms(const KindDeclaration& kind, const NamespaceView& namespaces, Duration default_ttl)
      : kind_(kind), namespaces_(namespaces), default_ttl_(default_ttl) {}

  /// Returns how long this claim holds, or would hold if it were granted now.
  [[nodiscard]] GrantTerm term_of(const Claim& claim, const std::optional<Primitive>& primitive) const;
  /// Returns whether the primitive serves this claim, by the claim's namespace. `primitive` is null if it does not
  /// exist. If spec.allowedNamespaces changes, claims that are already counted are still served, and so are claims with
  /// a recorded grant.
  [[nodiscard]] bool lets_in(const Claim& claim, const Primitive* primitive) const;

 private:
  const KindDeclaration& kind_;
  const NamespaceView& namespaces_;
  Duration default_ttl_;
};

}  // namespace konductor::runtime
