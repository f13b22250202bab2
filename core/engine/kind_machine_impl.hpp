#pragma once

#include "claims/claim_list.hpp"
#include "engine/access_keeper.hpp"
#include "engine/breaches.hpp"
#include "engine/claim_keeper.hpp"
#include "engine/kind_context.hpp"
#include "engine/kind_machine.hpp"
#include "engine/namespace_keeper.hpp"
#include "engine/primitive_view.hpp"
#include "engine/serving_policy.hpp"
#include "engine/status_writer.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::runtime {

/// The work for one kind. Events and answers say which primitives need a look. Each of these has its turn in a round,
/// and then the requests go out.
class KindMachine::Impl {
 public:
  Impl(KindDeclaration kind, KindSettings settings);

  void on_primitive(const ViewEvent& event, Now now);
  void on_claim(const ViewEvent& event, Now now);
  void on_pod(const ViewEvent& event, Now now);
  void on_namespace(const ViewEvent& event, Now now);
  bool on_observed(const WatchTarget& target, const ViewEvent& event);
  void on_types(const Result<ObservedView::Types>& types);
  void on_answer(std::uint64_t id, const Result<kube::Response>& answer, Now now);
  void lead(bool leading, Now now);
  std::vector<Outgoing> work(Now now);
  [[nodiscard]] std::optional<MonoTime> wake_at() const;
  [[nodiscard]] bool synced() const;
  [[nodiscard]] Counters counters() const;
  [[nodiscard]] std::string missing_right() const;
  [[nodiscard]] const Statistics& statistics() const { return context_.statistics; }
  [[nodiscard]] const KindDeclaration& kind() const { return context_.kind; }
  [[nodiscard]] const ObservedView& observed() const { return context_.observed; }
  std::vector<LogLine> take_log() { return context_.journal.take(); }

 private:
  /// A standby keeps the last states of deleted objects. It drops those up to `moment` some time after `noted`, because
  /// the leader has certainly seen them by then.
  struct Takeover {
    std::uint64_t moment = 0;
    MonoTime noted{};
  };

  // In kind_machine.cpp: events, and a round of work.
  void note(const ClaimView::Change& change, Now now);
  void review_claims_of_pod(const std::string& uid, Now now);
  void look_again(const ObservedView::Primitives& primitives);
  [[nodiscard]] bool can_decide() const;
  void serve(Entry& entry, Now now);
  void reconcile(Entry& entry, Now now);

  // In kind_machine_decision.cpp: the obstacles to a decision, the decision, and its effects.
  void go_on(Entry& entry, const Ledger& ledger, Now now);
  [[nodiscard]] Obstacles obstacles_of(const Entry& entry, const Ledger& ledger, Now now) const;
  void renew_view(Entry& entry, Now now);
  bool bind_claims(Entry& entry, const Ledger& ledger, Now now);
  [[nodiscard]] Result<Decision> decide_at(WallTime time, const Entry& entry, const Ledger& ledger, Now now) const;
  void decide(Entry& entry, const Ledger& ledger, Now now);
  void carry_out(Entry& entry, const Ledger& ledger, const Decision& decision, Now now);
  bool follow_needs(Entry& entry, const std::vector<Need>& needs, Now now);
  void explain_no_decision(Entry& entry, const Ledger& ledger, const Error& error, Now now);
  void observe_as_standby(Now now);

  // In kind_machine_answers.cpp: answers to requests.
  void on_reread(const InFlight& about, const Result<kube::Response>& answer, Now now);
  void on_fresh_list(const InFlight& about, const Result<kube::Response>& answer, Now now);
  void on_claim_write(const InFlight& about, const Result<kube::Response>& answer, Now now);
  void review_namespace(const std::string& ns);
  [[nodiscard]] std::string missing_right_for(const Entry& entry) const;

  KindContext context_;
  Breaches breaches_;
  PrimitiveView primitives_;
  std::unique_ptr<ServingPolicy> policy_;
  AccessKeeper access_;
  NamespaceKeeper namespaces_;
  ClaimKeeper keeper_;
  StatusWriter status_;
  std::optional<ClaimList> claim_list_;  // while its pages come
  bool leading_ = false;
  Takeover takeover_;
};

}  // namespace konductor::runtime
