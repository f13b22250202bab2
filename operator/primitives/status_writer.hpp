#pragma once

#include "core/decision/decision.hpp"
#include "core/model/namespace_view.hpp"
#include "core/model/primitive_status.hpp"
#include "core/observe/observed_view.hpp"
#include "kube/client/pacer.hpp"
#include "operator/primitives/api_reader.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/event_recorder.hpp"
#include "operator/primitives/hot_loop_detector.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/kind_settings.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace konductor::engine {

/// The reason and message of the condition Ready=False, if no decision can be made for a primitive.
struct NotReadyCause {
  std::string reason;
  std::string message;
};

/// Writes the status of primitives. It has three parts: the ledger (null for kinds without grants), the plugin's state,
/// and the fields and conditions for users (ShownStatus). Only the last part may be delayed.
class StatusWriter {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    const KindSettings& settings;
    const core::NamespaceView& namespaces;
    core::ObservedView& observed;
    ApiReader& reader;
    Outbox& outbox;
    EventRecorder& event_recorder;
    Journal& journal;
  };
  explicit StatusWriter(const Uses& uses) : use_(uses) {}

  /// Returns the user-facing status for a decision. `not_ready` is a problem that the plugin does not know of.
  [[nodiscard]] core::ShownStatus status_of(const Entry& entry, const core::Decision& decision,
                                            std::optional<core::PlanCondition> not_ready) const;
  /// Writes a decision; `ledger` already has its grants. Returns true if the decision's state is not stored yet.
  /// `is_urgent`: the write may not be delayed, even if it has neither grants nor a state.
  bool record(Entry& entry, const core::Ledger* ledger, const core::Decision& decision, core::ShownStatus shown,
              kube::Now now, bool is_urgent = false);
  /// Records a ledger without new grants.
  void store_ledger(Entry& entry, const core::Ledger& ledger, kube::Now now);
  /// Writes only this ledger, and then the Event. The Outbox must have a free slot.
  void replace_ledger(const Entry& entry, const core::Ledger& ledger, core::PlanEvent event);
  /// Sets the condition Ready=False.
  void report_not_ready(Entry& entry, const core::Ledger* ledger, const NotReadyCause& why, kube::Now now);

  /// Returns the primitive as it is stored now. Null: the write failed, and the primitive has to be read again.
  std::shared_ptr<const nlohmann::json> on_response(Entry& entry, const SentStatusWrite& sent,
                                                    const Result<kube::Response>& response, kube::Now now);
  /// Call this on becoming the leader. The API server may by now accept the status fields that it refused before.
  void forget_refusal(const Entry& entry) { states_[entry].refused.reset(); }
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] bool is_writing(const Entry& entry) const { return states_[entry].writing; }
  /// Returns when the status may be written. max(): a request in flight must complete first.
  [[nodiscard]] kube::MonoTime next_write(const Entry& entry) const;
  /// Returns the last ledger that this process stored; the view includes its grants. The primitive must exist.
  [[nodiscard]] const std::optional<core::Ledger>& own_ledger(const Entry& entry) const;
  /// Returns whether the API server drops the ledger, because of the CRD's schema. store_again() says when to retry.
  [[nodiscard]] bool is_ledger_dropped(const Entry& entry) const {
    return states_[entry].dropped_ledger_uid == entry.primitive->uid;
  }
  [[nodiscard]] kube::MonoTime store_again(const Entry& entry) const { return states_[entry].store_again; }
  /// Returns the server's message while RBAC forbids writing the status.
  [[nodiscard]] const std::optional<std::string>& missing_permission(const Entry& entry) const {
    return states_[entry].forbidden;
  }

 private:
  struct State {
    bool writing = false;
    std::optional<kube::MonoTime> last_write;
    std::optional<kube::MonoTime> unwritten_since;               // since when a change waits to be written
    kube::Pacer important_pacer{/*per_second=*/1, /*burst=*/5};  // for changes of the phase or a condition
    std::optional<kube::MonoTime> quiet_until;                   // pause after the server ignored a status write
    std::optional<core::RefusedStatus> refused;                  // set while the server refuses the plugin's fields
    std::string dropped_ledger_uid;        // UID of the primitive if the server does not store its ledger
    kube::MonoTime store_again{};          // when to try to store the ledger again
    std::optional<std::string> forbidden;  // the server's message while RBAC forbids the write
    std::string uid;  // the primitive's UID for which `own_ledger` and `published_events` are valid
    std::optional<core::Ledger> own_ledger;
    EventRecorder::Published published_events;
    HotLoopDetector hot_loop;
    std::uint64_t input_changes = 0;  // Entry::input_changes() as `hot_loop` knows it
  };
  struct Content {
    core::ShownStatus shown;
    std::optional<core::NewState> state = {};
    std::size_t grants = 0;
    bool covered = false;  // it is from a decision whose cache of claims showed all earlier grants
    bool is_urgent = false;
  };

  void write(Entry& entry, const core::Ledger* ledger, const Content& content, kube::Now now);
  void send(const Entry& entry, const core::Ledger* ledger, const Content& content, const core::StatusDifference& diff);
  [[nodiscard]] kube::MonoTime next_minor_write(const Entry& entry) const;
  void on_failure(const Entry& entry, const SentStatusWrite& sent, const Result<nlohmann::json>& stored, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
};

}  // namespace konductor::engine
