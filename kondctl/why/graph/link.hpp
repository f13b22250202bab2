#pragma once

#include "core/model/claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "kondctl/why/graph/cause.hpp"

#include <memory>
#include <variant>

/// The edges of the wait-for graph. A link says that `from` cannot continue, or cannot end, before `to` does.
namespace konductor::kondctl {

/// What a worker asks of a primitive, or holds of it.
struct LinkClaim {
  kube::NamespacedName object = {};  // empty: the worker waits without a claim object
  std::int64_t units = 1;
  std::string key = {};                          // the kind's identity_field and its value, as "key eu"; may be empty
  bool is_of_gate = false;                       // `konductor pods` created the claim for a Pod's scheduling gate
  std::optional<jobs::Imposition> imposed = {};  // set if rules impose it. The Pod's annotations then do not apply
  /// The claims that are in the way, according to the plugin. Absent if it does not say: then all holders count.
  std::optional<std::vector<LinkId>> blockers = {};
  std::shared_ptr<const core::Claim> stored = {};  // for dry runs; null unless PrimitiveNode::stored is set
  std::string note = {};                           // note_of() the claim, which is not yet safe to show
};

/// From a worker to the primitive that it waits for.
struct WaitLink {
  LinkClaim claim = {};
  std::size_t position = 0;                       // in the queue, from 1; 0: it has none, or kondctl cannot know it
  bool is_only_queued = false;                    // the claim has only the generic reason
  bool has_own_message = false;                   // Link::message says more than that the claim is in the queue
  bool is_nested = false;                         // the waiter runs inside work that holds the same primitive
  std::optional<kube::WallTime> granted_at = {};  // when the passing of time alone will grant the claim
};

/// From a primitive to a worker that holds it.
struct HoldLink {
  LinkClaim claim = {};
  bool is_of_replica = false;   // the Pod holds until its controller, such as a Deployment, ends it
  bool has_outcome = false;     // the holder has reported how its work has ended
  bool is_until_ready = false;  // the Pod has left its scheduling gates, and holds until it is ready
};

/// From a primitive to an object that it observes, or from a failed workload to the primitive that stopped it.
struct DependencyLink {};

/// From a parent to its child: a Job to its Pod, or `kondctl run` to a kondctl in its command.
struct ChildLink {};

struct Link {
  NodeId from = 0;
  NodeId to = 0;
  std::variant<WaitLink, HoldLink, DependencyLink, ChildLink> type = WaitLink{};
  bool is_met = false;   // the wait or dependency is satisfied; the link is kept for display
  bool may_end = false;  // it can end although `to` is stuck, for example if a Job gives a claim back
  std::optional<kube::WallTime> since = {};
  std::string message = {};
  std::optional<Cause> cause = {};
  std::optional<Fix> correction = {};  // if `to` does not exist: how to correct its name in `from`

  template <class Type>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<Type>(type);
  }
  template <class Type>
  [[nodiscard]] const Type& as() const {
    return std::get<Type>(type);
  }
  template <class Type>
  [[nodiscard]] Type& as() {
    return std::get<Type>(type);
  }

  /// Returns the claim of a wait or a hold. For other links it returns a default one.
  [[nodiscard]] const LinkClaim& claim() const;
  [[nodiscard]] bool has_claim_object() const { return !claim().object.name.empty(); }
  [[nodiscard]] std::size_t position() const { return is<WaitLink>() ? as<WaitLink>().position : 0; }
  [[nodiscard]] NodeId worker() const { return is<HoldLink>() ? to : from; }     // of a wait or a hold
  [[nodiscard]] NodeId primitive() const { return is<HoldLink>() ? from : to; }  // of a wait or a hold
};

}  // namespace konductor::kondctl
