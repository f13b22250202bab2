#pragma once

#include "policies/participant_finder.hpp"
#include "policies/serving_policy.hpp"
#include "primitives/claim_terms.hpp"
#include "primitives/claim_writer.hpp"
#include "primitives/decider.hpp"

#include <optional>
#include <set>
#include <string>

namespace konductor::runtime {

/// Serves kinds that only count their claims. One write of the primitive's status serves all claims, so there is no
/// ledger. Kinds without claims use this policy too.
class CountedPolicy final : public ServingPolicy {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const KindDeclaration& kind;
    const KindSettings& settings;
    ClaimView& claims;
    PrimitiveView& primitives;
    const ClaimTerms& terms;
    Statistics& statistics;
    const MonoTime& led_since;  // when this process last became the leader
    FreshReader& reader;
    Decider& decider;
    StatusWriter& status;
    ClaimWriter& writer;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit CountedPolicy(const Uses& uses);

  void begin_review(const Entry& entry) override;
  bool prepare(Entry& entry, KnownClaim& known, Now now) override;
  void serve(Entry& entry, Now now) override;
  [[nodiscard]] Result<Decision> preview(const Entry& entry, Now now) const override;
  void on_answer(const InFlight& about, const Result<kube::Response>& answer, Now now) override;
  void forget(const kube::NamespacedName& primitive) override;

 private:
  [[nodiscard]] WallTime decision_time(const Entry& entry, Now now) const;
  [[nodiscard]] Result<Decision> decide_at(WallTime time, const Entry& entry, Now now) const;
  [[nodiscard]] Result<Decision> decide(const Entry& entry, WallTime time, Now now) const;
  [[nodiscard]] bool must_list(const Entry& entry, const Decision& decision, Now now) const;
  void list_claims(Entry& entry, WallTime time, Now now);
  [[nodiscard]] std::optional<PlanCondition> why_not_ready(const Entry& entry, Now now) const;
  void answer(Entry& entry, const Decision& decision, bool state_changes, Now now);
  void record_primitive_on(Entry& entry, KnownClaim& known, Now now);
  /// Returns the condition for a claim of another namespace that does not count, because it cannot be written.
  [[nodiscard]] std::optional<PlanCondition> why_not_recorded(const Entry& entry) const;
  void deny_as_too_old(Entry& entry, KnownClaim& known, Now now);
  void publish_verdict_on(Entry& entry, KnownClaim& known, Now now);
  void discard(Entry& entry, KnownClaim& known, Now now);

  Uses use_;
  ParticipantFinder finder_;
  PerPrimitive<std::set<std::string>>
      unrecorded_;  // keys of other namespaces' claims that wait for the primitive's UID
};

}  // namespace konductor::runtime
