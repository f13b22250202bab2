#pragma once

#include "core/decision/claim_view.hpp"
#include "operator/claims/statistics.hpp"
#include "operator/primitives/claim_terms.hpp"
#include "operator/primitives/claim_writer.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::engine {

/// Enforces spec.allowedNamespaces. A waiting claim is "unserved" if its primitive is in another namespace, and is
/// missing or does not allow the claim's namespace. Both cases get the same requests, status and timing, so a claim
/// cannot reveal whether the primitive exists. This class explains the wait on the claim, and later denies the claim.
/// It also deletes claims that a deleted primitive of another namespace had counted (Mode::counted, without grants).
class AccessEnforcer {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    const core::NamespaceView& namespaces;
    const ClaimTerms& terms;
    Statistics& statistics;
    ClaimWriter& writer;
    Outbox& outbox;
    BackOff back_off;
  };
  explicit AccessEnforcer(const Uses& uses) : use_(uses) {}

  /// Takes the next step for a claim. Returns true if the claim is being denied or deleted, and needs no further work.
  bool enforce(Entry& entry, core::KnownClaim& known, kube::Now now);
  /// Handles the response to a SentAccessCheck. Returns the primitive as it is stored now, or null.
  std::shared_ptr<const nlohmann::json> on_response(Entry& entry, const Result<kube::Response>& response,
                                                    kube::Now now);
  void forget(const kube::NamespacedName& primitive) { checks_.forget(primitive); }

 private:
  /// The GETs of one primitive. The cached view may lag, so only such a GET justifies denying or deleting a claim.
  struct Check {
    std::optional<kube::MonoTime> sent_at;               // when the GET in flight was sent
    std::optional<kube::MonoTime> answered_get_sent_at;  // when the last GET was sent that got 200 or 404
    std::vector<std::string> claims;                     // keys of the claims that wait for the response
    kube::Retry retry;
  };

  void update_unserved_since(const Entry& entry, core::KnownClaim& known, kube::Now now);
  bool has_lost_primitive(const Entry& entry, const core::Claim& claim) const;
  void remove(Entry& entry, core::KnownClaim& known, kube::Now now);
  void explain_wait(Entry& entry, core::KnownClaim& known, const core::PhaseChange& why, kube::Now now);
  bool bind_after_conflict(Entry& entry, core::KnownClaim& known, kube::Now now);
  bool confirm_primitive(Entry& entry, core::KnownClaim& known, kube::MonoTime since, kube::Now now);

  Uses use_;
  PerPrimitive<Check> checks_;
};

}  // namespace konductor::engine
