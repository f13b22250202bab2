#pragma once

#include "core/observe/shared_objects.hpp"
#include "operator/claims/claim_list.hpp"
#include "operator/engine/claim_reconciler.hpp"
#include "operator/engine/clock_jump_detector.hpp"
#include "operator/engine/kind_machine.hpp"
#include "operator/policies/withholding.hpp"
#include "operator/primitives/decider.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::engine {

/// Owns and connects the parts of a KindMachine. Watch events and responses enqueue primitives. work() then reconciles
/// these primitives in one round, and returns the requests that the parts have put into the Outbox.
class KindMachine::Impl {
 public:
  Impl(core::KindDeclaration kind, KindSettings settings);

  void on_primitive(const kube::ViewEvent& event, kube::Now now);
  void on_claim(const kube::ViewEvent& event, kube::Now now);
  void on_pod(const kube::ViewEvent& event, kube::Now now);
  void on_namespace(const kube::ViewEvent& event, kube::Now now);
  bool on_observed(const core::WatchTarget& target, const kube::ViewEvent& event);
  void on_types(const Result<core::ObservedView::Types>& types);
  void on_schemas(const core::KindSchemas& schemas, kube::MonoTime requested_at);
  bool begin_schema_read(kube::MonoTime now) { return fields_.begin_read(now); }
  void on_response(std::uint64_t id, const Result<kube::Response>& response, kube::Now now);
  bool on_time(kube::Now now);
  void lead(bool leading, kube::Now now);
  std::vector<Outgoing> work(kube::Now now);
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;
  [[nodiscard]] bool synced() const;
  [[nodiscard]] Counters counters() const;
  [[nodiscard]] std::optional<std::string> find_missing_permission() const;
  [[nodiscard]] std::set<kube::NamespacedName> unwritable(kube::MonoTime now) const;
  [[nodiscard]] const Statistics& statistics() const { return statistics_; }
  [[nodiscard]] const core::KindDeclaration& kind() const { return kind_; }
  [[nodiscard]] const core::ObservedView& observed() const { return observed_; }
  std::vector<LogLine> take_log() { return journal_.take(); }
  std::vector<HistoryEntry> take_history() { return recorder_.take(); }
  [[nodiscard]] bool has_objects() const { return !primitives_.entries().empty(); }

 private:
  [[nodiscard]] core::ObservedView::Settings observed_settings() const;
  [[nodiscard]] std::unique_ptr<ServingPolicy> make_policy();
  void on_claim_deleted(const core::Claim& claim, kube::Now now);
  void on_claim_change(const core::ClaimView::Change& change, kube::Now now);
  void enqueue_claims_of_pod(const std::string& uid, kube::Now now);
  void reconcile(Entry& entry, kube::Now now);
  void drop_unused();

  void on_claim_write(const SentClaimWrite& about, const Result<kube::Response>& response, kube::Now now);
  [[nodiscard]] std::optional<std::string> find_missing_permission_for(const Entry& entry) const;

  void expect_decision(Entry& entry, kube::Now now) const;
  void report_stall(Entry& entry, kube::Now now);
  [[nodiscard]] std::string stall_cause(const Entry& entry, kube::Now now) const;

  // Each member uses only members above it. The lists in double braces fill the members' `Uses` structs.
  const core::KindDeclaration kind_;
  const KindSettings settings_;
  bool leading_ = false;
  kube::MonoTime led_since_{};  // when this process last became the leader
  ClockJumpDetector clock_jumps_;
  Withholding withholding_{settings_.withhold_grants};
  Journal journal_{kind_.display_name()};
  Statistics statistics_{kind_, settings_.metrics_objects};
  HistoryRecorder recorder_{kind_, settings_.keeps_history};

  // Views: caches of the API server's objects
  core::ClaimView claims_;
  std::optional<ClaimList> claim_list_;  // set while a paged list of the claims is in progress
  UnknownFields fields_{kind_, claims_};
  PodTracker pods_;
  ExpiredHolders expired_{{kind_, claims_, pods_}};
  FailureCounter failures_{kind_, claims_};
  core::NamespaceView namespaces_;
  core::SharedObjects shared_{settings_.shared_types, namespaces_};
  core::ObservedView observed_{observed_settings()};
  PrimitiveView primitives_{{kind_, claims_, statistics_, journal_}};
  ClaimTerms terms_{kind_, namespaces_, settings_.default_ttl};

  // Requests
  Outbox outbox_{settings_.parallel, kind_.mode};
  BackOff back_off_{{settings_.retry_first, settings_.retry_max}, journal_};
  EventRecorder event_recorder_{settings_.component, outbox_};
  ApiReader reader_{{kind_, claims_, primitives_, fields_, outbox_, back_off_}};
  ClaimWriter writer_{{kind_, pods_, outbox_, journal_}};
  StatusWriter status_{{kind_, settings_, namespaces_, observed_, reader_, outbox_, event_recorder_, journal_}};

  // The reconcile of a primitive
  Decider decider_{{kind_, settings_, claims_, terms_, observed_, primitives_, fields_, status_, outbox_, journal_}};
  std::unique_ptr<ServingPolicy> policy_ = make_policy();
  AccessEnforcer access_{{kind_, claims_, namespaces_, terms_, statistics_, writer_, outbox_, back_off_}};
  PodChecker pod_checker_{{settings_, claims_, pods_, outbox_, journal_, back_off_}};
  ClaimReconciler claim_reconciler_{{kind_, settings_, claims_, pods_, terms_, *policy_, access_, pod_checker_,
                                     expired_, failures_, recorder_, writer_, outbox_, journal_}};
};

}  // namespace konductor::engine
