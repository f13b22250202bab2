#pragma once

#include "operator/policies/batch_limit.hpp"
#include "operator/policies/binder.hpp"
#include "operator/policies/opening_collection.hpp"
#include "operator/policies/serving_policy.hpp"
#include "operator/policies/terminating_namespaces.hpp"
#include "operator/policies/withholding.hpp"
#include "operator/primitives/decider.hpp"
#include "operator/primitives/expired_holders.hpp"
#include "operator/primitives/failure_counter.hpp"

#include <optional>
#include <string>

namespace konductor::engine {

/// Serves kinds that grant claims one by one (docs/internals/grant-protocol.md). A published grant leaves the ledger,
/// so a decision needs a view of the claims that is new enough to show those grants.
class GrantedPolicy final : public ServingPolicy {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    const KindSettings& settings;
    core::ClaimView& claims;
    PrimitiveView& primitives;
    const ClaimTerms& terms;
    const Withholding& withholding;
    const ExpiredHolders& expired;
    FailureCounter& failures;
    ApiReader& reader;
    Decider& decider;
    StatusWriter& status;
    ClaimWriter& writer;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit GrantedPolicy(const Uses& uses);

  void begin_resync(const Entry& entry) override { binder_.forget(entry.name); }
  bool prepare(Entry& entry, core::KnownClaim& known, kube::Now now) override;
  void serve(Entry& entry, kube::Now now) override;
  [[nodiscard]] Result<core::Decision> preview(const Entry& entry, kube::Now now) const override;
  [[nodiscard]] std::optional<std::string> find_stall_cause(const Entry& entry, kube::Now now) const override;
  void on_response(const InFlight& context, const Result<kube::Response>& response, kube::Now now) override;
  void forget(const kube::NamespacedName& primitive) override;

 private:
  void decide(Entry& entry, const core::Ledger& ledger, kube::Now now);
  [[nodiscard]] Result<core::Decision> call_plugin(const Entry& entry, const core::Ledger& ledger,
                                                   const FailureCounter::Count& count, kube::Now now) const;
  [[nodiscard]] core::Ledger ledger_of(const Entry& entry) const;
  [[nodiscard]] bool covers_ledger(const Entry& entry, const core::Ledger& ledger) const;
  [[nodiscard]] Obstacles obstacles_of(const Entry& entry, const core::Ledger& ledger, bool is_covered,
                                       kube::Now now) const;
  [[nodiscard]] bool is_batch_in_flight(const Entry& entry, const core::Ledger& ledger, kube::Now now) const;
  [[nodiscard]] std::size_t batch_size(const Entry& entry, const core::Ledger& ledger, kube::Now now) const;
  [[nodiscard]] BatchLimit::Progress progress_of(const Entry& entry, const core::Ledger& ledger) const;
  void refresh_view(Entry& entry, kube::Now now);
  bool bind_claims(Entry& entry, const core::Ledger& ledger, kube::Now now);
  bool publish_grants(Entry& entry, const core::Ledger& ledger, kube::Now now);
  [[nodiscard]] std::optional<core::PlanCondition> find_readiness_problem(const Entry& entry, kube::Now now) const;
  [[nodiscard]] std::optional<std::string> find_publication_problem(const Entry& entry, kube::Now now) const;
  void show_holders(const Entry& entry, const core::Ledger& ledger, core::ShownStatus& shown) const;
  [[nodiscard]] bool may_serve(const core::Primitive& primitive, const core::Claim& claim) const;
  void apply_verdicts(Entry& entry, const core::Decision& decision, kube::Now now);
  void publish_reservation(Entry& entry, core::KnownClaim& known, const core::Verdict& verdict, kube::Now now);
  [[nodiscard]] bool is_reservation_in_flight(const Entry& entry) const;
  void revoke_holders(Entry& entry, const core::Decision& decision, kube::Now now);
  void end_completed_claims(Entry& entry, const core::Decision& decision, kube::Now now);
  bool confirm_primitive(Entry& entry, const core::Claim& claim, kube::Now now);
  void finish(Entry& entry, core::KnownClaim& known, const std::string& message, kube::Now now);
  void explain_missed_batch(Entry& entry, core::KnownClaim& known, kube::Now now);
  void explain_wait(Entry& entry, core::KnownClaim& known, const core::PhaseChange& waits,
                    const std::string& primitive_uid, kube::Now now);
  void request_revocation(Entry& entry, core::KnownClaim& known, const core::Verdict& verdict, kube::Now now);
  void handle_missing_primitive(Entry& entry, kube::Now now);
  bool handle_unknown_fields(Entry& entry, const core::Ledger& ledger, kube::Now now);
  void explain_failure(Entry& entry, const core::Ledger& ledger, kube::Now now);

  static constexpr auto explained_after = std::chrono::milliseconds{250};

  Uses use_;
  Binder binder_;
  TerminatingNamespaces terminating_;
  BatchLimit batch_limit_;  // only for a kind that consumes
  PerPrimitive<OpeningCollection> collections_;
  PerPrimitive<std::optional<kube::MonoTime>> blocked_since_;  // since when decisions have waited for a newer view
  PerPrimitive<std::vector<std::string>> reserving_;           // keys of the claims given to publish_reservation()
};

}  // namespace konductor::engine
