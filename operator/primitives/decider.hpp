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

/// Asks the plugin for decisions, and does what follows from each, whether claims are granted or counted. `ledger` is
/// null for kinds that have none.
class Decider {
 public:
  /// What a ServingPolicy adds to the input of a decision.
  struct Scope {
    const core::Ledger& ledger;
    std::function<bool(const core::Claim&)> is_for;  // whether this very primitive may serve the waiting claim
    bool withholds_grants = false;
    std::map<std::string, std::int64_t> held_without_claim = {};  // see DecisionInput
  };
  /// The numbers of claims by the last decision.
  struct Counts {
    std::size_t holding = 0;
    std::size_t waiting = 0;
  };

  /// All of these must outlive this object.
  struct Uses {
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

  /// Call this at the begin of a turn. All namespaces wait during a decision, so decisions on many observed objects
  /// share a rate for each namespace. This reserves the time of the next one.
  void reserve(const Entry& entry, kube::MonoTime now);
  /// Returns the obstacles that all kinds know.
  [[nodiscard]] Obstacles obstacles_of(const Entry& entry, kube::Now now) const;
  /// Takes the step that next_step() gives for one of these obstacles.
  void hold_back(Entry& entry, const core::Ledger* ledger, Step step, kube::Now now);
  /// Finds the fields that the plugin would ignore. If one stops the primitive, says so in its status.
  UnknownFields::Findings check_fields(Entry& entry, const core::Ledger* ledger,
                                       const std::function<UnknownFields::Role(const core::Claim&)>& role_of,
                                       kube::Now now);
  /// Asks the plugin what it decides at `time`.
  [[nodiscard]] Result<core::Decision> decide_at(kube::WallTime time, const Entry& entry, const Scope& scope,
                                                 kube::Now now) const;
  /// Counts a decision. If the plugin gave none, says why and returns false.
  bool accept(Entry& entry, const core::Ledger* ledger, const Result<core::Decision>& decision, kube::Now now);
  /// Watches the objects that the plan asks for, and arranges the next decision. Returns false if some of these objects
  /// are not known yet. The plan must then not be carried out, and the plugin decides again once they are known.
  bool follow(Entry& entry, const core::Decision& decision, kube::Now now);
  /// Call this in each turn of a primitive that is gone or being deleted.
  void retire(const Entry& entry);
  /// The round of a standby. `preview` makes the decision that a leader would make.
  void observe_as_standby(const std::function<Result<core::Decision>(const Entry&)>& preview, kube::Now now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] Counts counts(const Entry& entry) const { return states_[entry].counts; }
  /// Returns whether a decision on this very spec has crashed, hung or broken the plugin's contract.
  [[nodiscard]] bool is_quarantined(const Entry& entry) const;

 private:
  struct Quarantine {
    std::string uid;
    std::int64_t generation = 0;
    std::string message;
  };
  struct Reservation {
    kube::MonoTime from;
    kube::Duration cost;
  };
  struct State {
    core::PendingDependencies needs;
    Counts counts;
    std::optional<Quarantine> quarantine;
    std::optional<Reservation> reservation;
    bool is_limited = false;  // by the limits on observed objects; it was logged
  };
  /// A standby keeps the last states of deleted objects. It drops those up to `moment` some time after `noted`, because
  /// the leader has certainly seen them by then.
  struct Takeover {
    std::uint64_t moment = 0;
    kube::MonoTime noted{};
  };

  [[nodiscard]] kube::MonoTime rest_until(const Entry& entry) const;
  void note_decision(const Entry& entry, const Result<core::Decision>& decision, kube::MonoTime now);
  void stop_observing(const Entry& entry);
  bool follow_needs(Entry& entry, const std::vector<core::Dependency>& needs, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
  Takeover takeover_;
  std::map<std::string, kube::MonoTime> reserved_until_;  // by namespace
  kube::MonoTime yield_until_{};                          // after a hang, the round makes no further decision
  std::string unavailable_;  // why the plugin could not be asked, as it was logged; empty after a decision
};

}  // namespace konductor::engine
