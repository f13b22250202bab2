#pragma once

#include "claims/decision.hpp"
#include "engine/kind_context.hpp"
#include "engine/next_step.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace konductor::runtime {

/// Reason and message of the condition Ready if nothing can be decided for a primitive.
struct Refusal {
  std::string reason;
  std::string message;
};

/// The differences between claims that are granted one by one and claims that are only counted (`Mode`). A KindMachine
/// has one policy, which it chooses when it starts.
class ServingPolicy {
 public:
  /// Makes the decision for this time, with everything that is known now.
  using DecideAt = std::function<Result<Decision>(WallTime)>;

  virtual ~ServingPolicy() = default;

  /// Returns whether a claim was made for this very primitive, and not for an earlier one of the same name. The
  /// primitive must also serve the claim's namespace.
  [[nodiscard]] virtual bool is_for(const Claim& claim, const Primitive& primitive) const = 0;
  /// Does what a claim needs before it can be served. Returns false if nothing else has to be done for the claim.
  virtual bool prepare(Entry& entry, KnownClaim& known, Now now) = 0;
  /// Takes the answer to a question that prepare() has sent. `known` and `entry` are null if the claim is gone. Returns
  /// true if the API server now allows what it had refused in that namespace.
  virtual bool on_answer(const InFlight& /*about*/, const Result<kube::Response>& /*answer*/, Entry* /*entry*/,
                         KnownClaim* /*known*/, Now /*now*/) {
    return false;
  }

  /// Publishes recorded grants on their claims.
  virtual void publish_grants(Entry& /*entry*/, const Ledger& /*ledger*/, Now /*now*/) {}
  /// Answers claims whose primitive does not exist.
  virtual void answer_orphans(Entry& /*entry*/, Now /*now*/) {}

  /// Adds the obstacles to the next decision that come from the claims and the ledger.
  virtual void add_obstacles(const Entry& /*entry*/, const Ledger& /*ledger*/, Now /*now*/,
                             Obstacles& /*obstacles*/) const {}
  /// Binds waiting claims to the UID of their primitive. Returns false if the next decision has to wait for that.
  virtual bool bind_claims(Entry& /*entry*/, const Ledger& /*ledger*/, Now /*now*/) { return true; }
  /// Returns why claims cannot be bound to the UID of their primitive. Nullopt: no lasting problem is known.
  [[nodiscard]] virtual std::optional<Refusal> why_not_bound(const Entry& /*entry*/, const Ledger& /*ledger*/) const {
    return std::nullopt;
  }

  /// Returns the time for which the next decision is made.
  [[nodiscard]] virtual WallTime decision_time(const Entry& entry, Now now) const = 0;
  [[nodiscard]] virtual Result<Decision> decide(const Entry& /*entry*/, WallTime time,
                                                const DecideAt& decide_at) const {
    return decide_at(time);
  }
  /// Returns whether the claims have to be listed before this decision may be carried out.
  [[nodiscard]] virtual bool must_list(const Entry& /*entry*/, const Decision& /*decision*/,
                                       const DecideAt& /*decide_at*/, Now /*now*/) const {
    return false;
  }

  /// Returns a condition if the primitive is not ready for a reason that the plugin does not know.
  [[nodiscard]] virtual std::optional<PlanCondition> why_not_ready(const Entry& entry, Now now) const = 0;
  /// Adds the holders, and conditions about them, to the status that people see.
  virtual void show_holders(const Entry& /*entry*/, const Ledger& /*ledger*/, ShownStatus& /*shown*/) const {}
  /// Writes on the claims what was decided, except grants. `state_changes`: the decision has a state that is not stored
  /// yet.
  virtual void answer(Entry& entry, const Decision& decision, bool state_changes, Now now) = 0;

 protected:
  ServingPolicy() = default;
  ServingPolicy(const ServingPolicy&) = default;
  ServingPolicy& operator=(const ServingPolicy&) = default;
};

/// `context` must outlive the policy.
std::unique_ptr<ServingPolicy> make_serving_policy(KindContext& context);

/// Returns whether decisions see this waiting claim.
[[nodiscard]] inline bool may_be_served(const ServingPolicy& policy, const KnownClaim& known,
                                        const Primitive& primitive) {
  return !known.is_ending() && policy.is_for(known.claim, primitive);
}

}  // namespace konductor::runtime
