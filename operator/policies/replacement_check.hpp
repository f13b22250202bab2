#pragma once

#include "operator/policies/replacement.hpp"
#include "operator/primitives/claim_writer.hpp"
#include "operator/primitives/primitive_view.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace konductor::engine {

/// Returns the controller that the claim's condition Participant records for its Pod, if any.
[[nodiscard]] std::optional<core::PodController> recorded_controller(const core::Claim& claim);

/// Writes the claim's participant. If a ReplacementCheck will follow the Pod, the write records the Pod's controller.
[[nodiscard]] kube::Request write_participant(const core::KindDeclaration& kind, const core::Claim& claim,
                                              const core::Participant& participant, kube::WallTime server_now);

/// Gathers the evidence for fate_of() while a claim waits for its primitive, and denies the claim if its Pod was
/// replaced. A claim is *unsettled* while evidence is missing or its denial is not stored, and then does not count.
class ReplacementCheck {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    PrimitiveView& primitives;
    const PodTracker& pods;
    ClaimWriter& writer;
    Outbox& outbox;
    BackOff back_off;
  };
  explicit ReplacementCheck(const Uses& uses) : use_(uses) {}

  /// Takes the next step for a claim. Call this whenever the claim or its Pod has changed.
  void check(Entry& entry, core::KnownClaim& known, kube::Now now);
  /// Call this before each decision. Returns false if the decision should wait a moment for unsettled claims.
  bool begin_decision(Entry& entry, kube::Now now);
  /// Stores on the claims what a later operator could not find out. Each claim's participant must be known.
  void record(Entry& entry, kube::Now now);
  void on_response(const SentReplacementLookup& sent, const Result<kube::Response>& response, kube::Now now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] bool is_unsettled(const Entry& entry, const core::Claim& claim) const;
  /// Returns a time just before the oldest unsettled claim, so that no timeout of the plugin overlooks that claim.
  [[nodiscard]] kube::WallTime decision_time(const Entry& entry, kube::Now now) const;
  /// Returns the primitive's condition Ready=False if the requests about an unsettled claim keep failing.
  [[nodiscard]] std::optional<core::PlanCondition> find_problem(const Entry& entry) const;

 private:
  struct Followed {
    std::string claim_uid;
    PodEvidence evidence = {};
    std::uint64_t read_rv = 0;  // of the Pod, by the last GET
    Fate fate = Fate::counts;
    std::optional<kube::MonoTime> unsettled_since = {};
  };
  struct State {
    std::map<std::string, Followed> claims;         // by key; a running Pod with a recorded controller needs no element
    std::optional<kube::MonoTime> unsettled_since;  // since when there was always an unsettled claim
  };

  [[nodiscard]] bool must_follow(const Entry& entry, const core::Claim& claim) const;
  void send_lookup(Entry& entry, core::KnownClaim& known, bool is_job, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
};

}  // namespace konductor::engine
