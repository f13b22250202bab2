#pragma once

#include "operator/policies/participant_finder.hpp"
#include "operator/policies/replacement_check.hpp"
#include "operator/policies/serving_policy.hpp"
#include "operator/primitives/claim_terms.hpp"
#include "operator/primitives/claim_writer.hpp"
#include "operator/primitives/decider.hpp"

#include <optional>
#include <set>
#include <string>

namespace konductor::engine {

/// Serves kinds that count their claims instead of granting each one: the primitive opens when enough have arrived. One
/// write of its status serves all claims, so there is no ledger of grants. Kinds without claims use this policy too.
class CountedPolicy final : public ServingPolicy {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    const KindSettings& settings;
    core::ClaimView& claims;
    PrimitiveView& primitives;
    const PodTracker& pods;
    const ClaimTerms& terms;
    Statistics& statistics;
    const kube::MonoTime& led_since;
    ApiReader& reader;
    Decider& decider;
    StatusWriter& status;
    ClaimWriter& writer;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit CountedPolicy(const Uses& uses);

  void begin_resync(const Entry& entry) override { finder_.forget(entry.name); }
  bool prepare(Entry& entry, core::KnownClaim& known, kube::Now now) override;
  void serve(Entry& entry, kube::Now now) override;
  [[nodiscard]] Result<core::Decision> preview(const Entry& entry, kube::Now now) const override;
  void on_response(const InFlight& context, const Result<kube::Response>& response, kube::Now now) override;
  void forget(const kube::NamespacedName& primitive) override;

 private:
  [[nodiscard]] kube::WallTime decision_time(const Entry& entry, kube::Now now) const;
  [[nodiscard]] Result<core::Decision> decide_at(kube::WallTime time, const Entry& entry, kube::Now now) const;
  [[nodiscard]] Result<core::Decision> decide(const Entry& entry, kube::WallTime time, kube::Now now) const;
  [[nodiscard]] bool must_list(const Entry& entry, const core::Decision& decision, kube::Now now) const;
  void list_claims(Entry& entry, kube::WallTime time, kube::Now now);
  [[nodiscard]] std::optional<core::PlanCondition> find_readiness_problem(const Entry& entry, kube::Now now) const;
  void apply_verdicts(Entry& entry, const core::Decision& decision, bool state_changes, kube::Now now);
  void bind(Entry& entry, core::KnownClaim& known, kube::Now now);
  [[nodiscard]] std::optional<core::PlanCondition> find_binding_problem(const Entry& entry) const;
  void deny_as_too_old(Entry& entry, core::KnownClaim& known, kube::Now now);
  void publish_verdict(Entry& entry, core::KnownClaim& known, const core::Verdict* decided, kube::Now now);
  void discard(Entry& entry, core::KnownClaim& known, kube::Now now);

  Uses use_;
  ParticipantFinder finder_;
  ReplacementCheck replacements_;
  PerPrimitive<std::set<std::string>> unbound_;  // keys of other namespaces' claims that still need bind()
};

}  // namespace konductor::engine
