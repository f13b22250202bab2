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

/// For a claim that names only a Pod, this class derives the participant from the Pod and its Job, and writes it on the
/// claim. That is final, so the class never guesses if a lookup is forbidden.
class ParticipantFinder {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    PrimitiveView& primitives;
    const kube::MonoTime& led_since;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit ParticipantFinder(const Uses& uses) : use_(uses) {}

  /// Takes the next step for a claim: gets its Pod, gets the Pod's Job if necessary, or writes the participant.
  void find(Entry& entry, core::KnownClaim& known, kube::Now now);
  void on_response(const SentParticipantLookup& sent, const Result<kube::Response>& response, kube::Now now);
  /// Forgets the claims that are gone, or whose participant is known now.
  void drop_resolved(const Entry& entry);
  void forget(const kube::NamespacedName& primitive) { unresolved_.forget(primitive); }

  /// Returns whether a claim has no participant yet, and may still get one.
  [[nodiscard]] bool is_searching(const Entry& entry) const;
  /// Returns the primitive's condition Ready=False if some claims cannot be counted. Users look there first, and the
  /// claims may be unwritable. A new leader repeats the stored condition until its own lookups have finished.
  [[nodiscard]] std::optional<core::PlanCondition> find_counting_problem(const Entry& entry, kube::Now now) const;
  /// Returns the time that the plugin sees. While participants are unknown, it is just before the oldest of their
  /// claims. So no timeout of the plugin expires only because lookups are unfinished.
  [[nodiscard]] kube::WallTime decision_time(const Entry& entry, kube::Now now) const;

 private:
  void resolve_from_cache(const Entry& entry, core::KnownClaim& known) const;
  void send_lookup(Entry& entry, core::KnownClaim& known, kube::Now now);
  void explain(Entry& entry, core::KnownClaim& known, const std::string& reason, const std::string& message,
               kube::Now now);
  void learn_from_pod(core::KnownClaim& known, const std::string& pod_name, const nlohmann::json* pod) const;
  void learn_from_job(const Entry& entry, core::KnownClaim& known, const nlohmann::json* job);
  [[nodiscard]] std::string explain_unresolved_participant(const core::KnownClaim& known) const;
  [[nodiscard]] std::vector<const core::KnownClaim*> unresolved(const Entry& entry) const;

  Uses use_;
  PerPrimitive<std::set<std::string>> unresolved_;  // keys of claims whose participant may still be unknown
  std::map<std::string, core::JobIdentity> jobs_;   // by primitive, and by namespace, name and UID of the Job
  ForbiddenTracker forbidden_pods_;
  ForbiddenTracker forbidden_jobs_;
};

}  // namespace konductor::engine
