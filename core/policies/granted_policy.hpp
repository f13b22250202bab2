#pragma once

#include "policies/binder.hpp"
#include "policies/namespace_keeper.hpp"
#include "policies/serving_policy.hpp"
#include "policies/withholding.hpp"
#include "primitives/decider.hpp"

#include <optional>
#include <string>

namespace konductor::runtime {

/// Serves kinds that grant claims one by one. A ledger records the grants (docs/grant-protocol.md).
class GrantedPolicy final : public ServingPolicy {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const KindDeclaration& kind;
    const KindSettings& settings;
    ClaimView& claims;
    PrimitiveView& primitives;
    const ClaimTerms& terms;
    const Withholding& withholding;
    FreshReader& reader;
    Decider& decider;
    StatusWriter& status;
    ClaimWriter& writer;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit GrantedPolicy(const Uses& uses);

  void begin_review(const Entry& entry) override;
  bool prepare(Entry& entry, KnownClaim& known, Now now) override;
  void serve(Entry& entry, Now now) override;
  [[nodiscard]] Result<Decision> preview(const Entry& entry, Now now) const override;
  void on_answer(const InFlight& about, const Result<kube::Response>& answer, Now now) override;
  void forget(const kube::NamespacedName& primitive) override;

 private:
  void decide(Entry& entry, const Ledger& ledger, Now now);
  [[nodiscard]] Result<Decision> ask_plugin(const Entry& entry, const Ledger& ledger, Now now) const;
  [[nodiscard]] Ledger ledger_of(const Entry& entry) const;
  [[nodiscard]] bool covers_ledger(const Entry& entry, const Ledger& ledger) const;
  [[nodiscard]] Obstacles obstacles_of(const Entry& entry, const Ledger& ledger, bool is_covered, Now now) const;
  [[nodiscard]] bool is_batch_in_flight(const Ledger& ledger, Now now) const;
  void renew_view(Entry& entry, Now now);
  bool bind_claims(Entry& entry, const Ledger& ledger, Now now);
  bool publish_grants(Entry& entry, const Ledger& ledger, Now now);
  [[nodiscard]] std::optional<PlanCondition> why_not_ready(const Entry& entry) const;
  void show_holders(const Entry& entry, const Ledger& ledger, ShownStatus& shown) const;
  void answer(Entry& entry, const Decision& decision, Now now);
  void ask_holders_back(Entry& entry, const Decision& decision, Now now);
  void conclude(Entry& entry, const Decision& decision, Now now);
  bool is_confirmed(Entry& entry, const Claim& claim, Now now);
  void finish(Entry& entry, KnownClaim& known, const std::string& message, Now now);
  void answer_orphans(Entry& entry, Now now);
  void explain_wait(Entry& entry, KnownClaim& known, const Ending& waits, const std::string& primitive_uid, Now now);
  void ask_back(Entry& entry, KnownClaim& known, const Verdict& verdict, Now now);

  Uses use_;
  Binder binder_;
  NamespaceKeeper namespaces_;
  PerPrimitive<std::optional<MonoTime>> blocked_since_;  // since when decisions have waited for a newer view
};

}  // namespace konductor::runtime
