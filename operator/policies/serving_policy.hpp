#pragma once

#include "core/decision/decision.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/in_flight.hpp"

#include <string>

namespace konductor::engine {

/// How a kind serves its claims: it grants them one by one, or only counts them (`Mode`). A KindMachine has one policy,
/// which it chooses when it starts.
class ServingPolicy {
 public:
  virtual ~ServingPolicy() = default;

  /// Says that prepare() will now be called for all claims of the primitive.
  virtual void begin_review(const Entry& entry) = 0;
  /// Does what a due claim needs before it can be served. Returns false if nothing else has to be done for the claim.
  virtual bool prepare(Entry& entry, core::KnownClaim& known, kube::Now now) = 0;
  /// The rest of the primitive's turn, after its due claims: a decision and its writes, or what has to come before.
  virtual void serve(Entry& entry, kube::Now now) = 0;
  /// Returns the decision that a leader would make. The primitive must exist.
  [[nodiscard]] virtual Result<core::Decision> preview(const Entry& entry, kube::Now now) const = 0;
  /// Returns what the next decision on the primitive, which must exist, waits for. Empty: this policy does not know.
  [[nodiscard]] virtual std::string why_undecided(const Entry& /*entry*/, kube::Now /*now*/) const { return {}; }
  /// Takes the answer to a question that this policy has sent.
  virtual void on_response(const InFlight& about, const Result<kube::Response>& answer, kube::Now now) = 0;
  /// Call this when the Entry is dropped.
  virtual void forget(const kube::NamespacedName& primitive) = 0;

 protected:
  ServingPolicy() = default;
  ServingPolicy(const ServingPolicy&) = default;
  ServingPolicy& operator=(const ServingPolicy&) = default;
};

}  // namespace konductor::engine
