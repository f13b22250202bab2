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

/// Answers waiting claims that ask a primitive of another namespace, if there is no such primitive or if it does not
/// allow the claim's namespace. Both cases get the same requests, answers and times, so a claim reveals nothing. Also
/// deletes claims that were counted by a primitive of another namespace that is gone.
class AccessKeeper {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    const core::NamespaceView& namespaces;
    const ClaimTerms& terms;
    Statistics& statistics;
    ClaimWriter& writer;
    Outbox& outbox;
    BackOff back_off;
  };
  explicit AccessKeeper(const Uses& uses) : use_(uses) {}

  /// Denies or deletes the claim if it is time, or explains on the claim why it waits. Returns true if the claim is
  /// being denied or deleted, so that nothing else has to be done for it.
  bool enforce(Entry& entry, core::KnownClaim& known, kube::Now now);
  /// Takes the answer to an access check. Returns the primitive as it is stored now, or null.
  std::shared_ptr<const nlohmann::json> on_response(Entry& entry, const Result<kube::Response>& answer, kube::Now now);
  void forget(const kube::NamespacedName& primitive) { checks_.forget(primitive); }

 private:
  /// The last GET of a primitive that does not serve claims of other namespaces. Only its answer allows to deny them:
  /// the operator's view may lag.
  struct Check {
    std::optional<kube::MonoTime> asked_at;  // when the GET in flight was sent
    std::optional<kube::MonoTime> known_at;  // when the last answered GET was sent
    std::vector<std::string> claims;         // keys of the claims that wait for the answer
    kube::Retry retry;
  };

  void note_access(const Entry& entry, core::KnownClaim& known, kube::Now now);
  bool is_outdated(const Entry& entry, const core::Claim& claim) const;
  void remove(Entry& entry, core::KnownClaim& known, kube::Now now);
  void explain(Entry& entry, core::KnownClaim& known, const core::PhaseChange& why, kube::Now now);
  bool bind_after_conflict(Entry& entry, core::KnownClaim& known, kube::Now now);
  bool confirm_primitive(Entry& entry, core::KnownClaim& known, kube::MonoTime since, kube::Now now);

  Uses use_;
  PerPrimitive<Check> checks_;
};

}  // namespace konductor::engine
