#pragma once

#include "operator/primitives/api_reader.hpp"
#include "operator/primitives/claim_terms.hpp"
#include "operator/primitives/claim_writer.hpp"
#include "operator/primitives/status_writer.hpp"

#include <optional>
#include <set>
#include <string>

namespace konductor::engine {

/// Binds waiting claims to their primitive, by the rules of binding.hpp.
class Binder {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    const ClaimTerms& terms;
    ApiReader& reader;
    ClaimWriter& writer;
    Outbox& outbox;
  };
  explicit Binder(const Uses& uses) : use_(uses) {}

  /// Notes the claim if it may have to be bound.
  void add(const Entry& entry, const core::Claim& claim);
  /// Binds the noted claims that need it. Returns false if the next decision has to wait for that.
  bool bind_claims(Entry& entry, const core::Ledger& ledger, kube::Now now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] bool has_claims(const Entry& entry) const { return !states_[entry].claims.empty(); }
  /// Returns why claims cannot be bound. Nullopt: no persistent problem is known.
  [[nodiscard]] std::optional<NotReadyCause> find_binding_problem(const Entry& entry, const core::Ledger& ledger) const;

 private:
  struct State {
    std::set<std::string> claims;         // keys of the claims that may have to be bound
    std::optional<kube::MonoTime> since;  // since when decisions have waited for these claims
  };

  void bind(Entry& entry, core::KnownClaim& known, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
};

}  // namespace konductor::engine
