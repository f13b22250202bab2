#pragma once

#include "core/decision/decision.hpp"
#include "core/observe/observed_view.hpp"
#include "core/observe/pending_dependencies.hpp"
#include "operator/primitives/claim_terms.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/kind_settings.hpp"
#include "operator/primitives/next_step.hpp"
#include "operator/primitives/primitive_view.hpp"
#include "operator/primitives/status_writer.hpp"
#include "operator/primitives/unknown_fields.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::engine {

/// Calls the plugin for decisions, and does the work around each call: rate limits, quarantine after a crash, watches
/// of the objects that a decision depends on, and requeues. `ledger` is null if the kind has none. The order is
/// obstacles_of(), check_fields(), decide_at(), accept(), follow_plan().
class Decider {
 public:
  /// What a ServingPolicy adds to the input of a decision.
  struct PolicyInput {
    const core::Ledger& ledger;
    std::function<bool(const core::KnownClaim&)> is_eligible;     // whether this decision may serve the claim
    std::optional<std::size_t> max_grants = {};                   // absent: as many as the ledger has space for
    std::map<std::string, std::int64_t> held_without_claim = {};  // units of deleted claims whose Pods may still run
    std::int64_t failures_in_a_row = 0;
    const core::Pause* pause = nullptr;
  };
  /// The numbers of claims according to the last decision.
  struct Counts {
    std::size_t holding = 0;
    std::size_t waiting = 0;
  };
  /// Why no decision can be made on a primitive.
  struct Failure {
    NotReadyCause cause;
    kube::MonoTime since;  // of the first failure after the last decision, whatever its cause was
  };

  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    const KindSettings& settings;
    const core::ClaimView& claims;
    const ClaimTerms& terms;
    core::ObservedView& observed;
    PrimitiveView& primitives;
    UnknownFields& fields;
    StatusWriter& status;
    const Outbox& outbox;
    Journal& journal;
  };
  explicit Decider(const Uses& uses) : use_(uses) {}

  /// Call this at the start of a reconcile. A decision blocks the whole operator, so each namespace has a rate limit
  /// for decisions with large inputs. This books the primitive's next decision against that limit.
  void reserve_time(const Entry& entry, kube::MonoTime now);
  /// Returns the obstacles that apply to all kinds.
  [[nodiscard]] Obstacles obstacles_of(const Entry& entry, kube::Now now) const;
  /// Takes the step that next_step() gives for one of these obstacles.
  void handle_obstacle(Entry& entry, const core::Ledger* ledger, Step step, kube::Now now);
  /// Finds fields that the plugin would ignore. If such a field blocks the primitive, reports that in its status.
  UnknownFields::Findings check_fields(Entry& entry, const core::Ledger* ledger,
                                       const std::function<UnknownFields::Role(const core::Claim&)>& role_of,
                                       kube::Now now);
  /// Calls the plugin, which sees `time` as the current time.
  [[nodiscard]] Result<core::Decision> decide_at(kube::WallTime time, const Entry& entry,
                                                 const PolicyInput& policy_input, kube::Now now) const;
  /// Counts the call of the plugin. If the call has failed, reports the error in the status and returns false.
  bool accept(Entry& entry, const core::Ledger* ledger, const Result<core::Decision>& decision, kube::Now now);
  /// Watches the plan's dependencies, and schedules the next decision. Returns false if some dependencies are not known
  /// yet. The caller must then discard the plan; the plugin decides again once they are known.
  bool follow_plan(Entry& entry, const core::Decision& decision, kube::Now now);
  /// Call this in each reconcile of a primitive that is gone or being deleted.
  void on_primitive_gone(const Entry& entry);
  /// Runs the round of a standby. `preview` returns the decision that a leader would make.
  void observe_as_standby(const std::function<Result<core::Decision>(const Entry&)>& preview, kube::Now now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] Counts counts(const Entry& entry) const { return states_[entry].counts; }
  /// Returns whether the last decision has scheduled the next one for a time of the API server's clock.
  [[nodiscard]] bool has_timer(const Entry& entry) const { return states_[entry].has_timer; }
  /// Reports in the primitive's status why no decision can be made, and keeps that as failure().
  void report_failure(Entry& entry, const core::Ledger* ledger, NotReadyCause cause, kube::Now now);
  /// Returns what was last given to report_failure(), unless a decision has succeeded since.
  [[nodiscard]] const std::optional<Failure>& failure(const Entry& entry) const { return states_[entry].failure; }
  /// Returns whether the plugin has crashed, hung or broken its contract on this generation of the primitive. Such a
  /// quarantine stops the decisions until the primitive's spec changes.
  [[nodiscard]] bool is_quarantined(const Entry& entry) const;

 private:
  struct Quarantine {
    std::string uid;
    std::int64_t generation = 0;
    std::string message;
  };
  struct TimeSlice {
    kube::MonoTime from;  // the decision may be made from then on
    kube::Duration cost;  // what it takes from its namespace's rate limit
  };
  struct State {
    core::PendingDependencies dependencies;
    Counts counts;
    std::optional<Failure> failure;
    std::optional<Quarantine> quarantine;
    std::optional<TimeSlice> time_slice;
    bool has_timer = false;
    bool is_limited = false;  // a limit on observed objects was reached and logged
  };
  /// A standby keeps the last states of deleted objects for a takeover. It notes ObservedView's counter of deletions
  /// (`moment`) at the time `noted`, and drops those objects when the leader has certainly seen them.
  struct Takeover {
    std::uint64_t moment = 0;
    kube::MonoTime noted{};
  };

  [[nodiscard]] kube::MonoTime cooldown_end(const Entry& entry) const;
  void note_decision(const Entry& entry, const Result<core::Decision>& decision, kube::MonoTime now);
  void stop_observing(const Entry& entry);
  bool watch_dependencies(Entry& entry, const std::vector<core::Dependency>& dependencies, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
  Takeover takeover_;
  std::map<std::string, kube::MonoTime> reserved_until_;  // by namespace: the end of its last TimeSlice
  kube::MonoTime yield_until_{};                          // after a hang, the round makes no further decision
  std::optional<std::string> unavailable_;  // the last logged error of an unavailable plugin, until a decision
};

}  // namespace konductor::engine
