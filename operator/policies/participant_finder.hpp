#pragma once

#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/primitive_view.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace konductor::engine {

/// Finds out the participants of claims that name only a Pod, and writes them on the claims. A claim is not counted
/// before that. If the operator may not read the Pod or its Job, it does not guess, because a participant is final.
class ParticipantFinder {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    PrimitiveView& primitives;
    const kube::MonoTime& led_since;  // when this process last became the leader
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit ParticipantFinder(const Uses& uses) : use_(uses) {}

  /// Does the next step for a claim: asks for its Pod, asks for the Pod's Job if necessary, or writes the participant
  /// on the claim.
  void find(Entry& entry, core::KnownClaim& known, kube::Now now);
  void on_response(const SentParticipantQuestion& about, const Result<kube::Response>& answer, kube::Now now);
  /// Forgets the claims that are gone, or whose participant is known now.
  void drop_resolved(const Entry& entry);
  void forget(const kube::NamespacedName& primitive) { unresolved_.forget(primitive); }

  /// Returns the condition of a primitive if some of its claims cannot be counted. People look at the primitive to see
  /// why it waits, and perhaps nothing can be written on the claims. A new leader repeats what is stored until it has
  /// found out itself.
  [[nodiscard]] std::optional<core::PlanCondition> why_not_counted(const Entry& entry, kube::Now now) const;
  /// Returns the time for which a decision is made. While participants are unknown, this is just before the first of
  /// their claims was created. So no timeout expires only because the operator has not finished its search.
  [[nodiscard]] kube::WallTime decision_time(const Entry& entry, kube::Now now) const;

 private:
  void look_up_job(const Entry& entry, core::KnownClaim& known) const;
  void ask(Entry& entry, core::KnownClaim& known, kube::Now now);
  void explain(Entry& entry, core::KnownClaim& known, const std::string& reason, const std::string& message,
               kube::Now now);
  void learn_from_pod(core::KnownClaim& known, const std::string& pod_name, const nlohmann::json* pod) const;
  void learn_from_job(const Entry& entry, core::KnownClaim& known, const nlohmann::json* job);
  [[nodiscard]] std::string why_unresolved(const core::KnownClaim& known) const;
  [[nodiscard]] std::vector<const core::KnownClaim*> unresolved(const Entry& entry) const;

  Uses use_;
  PerPrimitive<std::set<std::string>> unresolved_;  // keys of claims whose participant may still be unknown
  std::map<std::string, core::JobIdentity> jobs_;   // by primitive, and by namespace, name and UID of the Job
  Refusals pods_refused_;
  Refusals jobs_refused_;
};

}  // namespace konductor::engine
