#pragma once

#include "core/decision/decision.hpp"
#include "core/model/namespace_view.hpp"
#include "core/model/primitive_status.hpp"
#include "core/observe/observed_view.hpp"
#include "kube/client/pacer.hpp"
#include "operator/primitives/announcer.hpp"
#include "operator/primitives/endless_changes.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/fresh_reader.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/kind_settings.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace konductor::engine {

/// Reason and message of the condition Ready if nothing can be decided for a primitive.
struct Refusal {
  std::string reason;
  std::string message;
};

/// Writes the status of primitives: the ledger, the plugin's state, and the part for people. Only the part for people
/// can wait. `ledger` is null for kinds that have none.
class StatusWriter {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const core::KindDeclaration& kind;
    const KindSettings& settings;
    const core::NamespaceView& namespaces;
    core::ObservedView& observed;
    FreshReader& reader;
    Outbox& outbox;
    Announcer& announcer;
    Journal& journal;
  };
  explicit StatusWriter(const Uses& uses) : use_(uses) {}

  /// Returns what people see of a decision. `not_ready` is a reason that the plugin does not know.
  [[nodiscard]] core::ShownStatus shown_of(const Entry& entry, const core::Decision& decision,
                                           std::optional<core::PlanCondition> not_ready) const;
  /// Records a decision. `ledger` has its grants. Returns true if the decision has a state that is not stored yet.
  bool record(Entry& entry, const core::Ledger* ledger, const core::Decision& decision, core::ShownStatus shown,
              kube::Now now);
  /// Records a ledger without new grants.
  void store_ledger(Entry& entry, const core::Ledger& ledger, kube::Now now);
  /// Writes nothing but this ledger, and then the Event. There must be room for a request.
  void replace_ledger(const Entry& entry, const core::Ledger& ledger, core::PlanEvent event);
  /// Says in the condition Ready why nothing is decided.
  void refuse(Entry& entry, const core::Ledger* ledger, const Refusal& why, kube::Now now);

  /// Returns the primitive as it is stored now. Null: the write failed, and the primitive has to be read again.
  std::shared_ptr<const nlohmann::json> on_response(Entry& entry, const SentRecord& about,
                                                    const Result<kube::Response>& answer, kube::Now now);
  /// Call this when this process becomes the leader. The API server may accept the status since another leader wrote
  /// it.
  void forget_refusal(const Entry& entry) { states_[entry].refused.reset(); }
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] bool is_writing(const Entry& entry) const { return states_[entry].writing; }
  /// Returns when the status may be written. max(): only after an answer.
  [[nodiscard]] kube::MonoTime next_write(const Entry& entry) const;
  /// Returns the ledger that this process committed last on the primitive, which must exist. The view has its grants.
  [[nodiscard]] const std::optional<core::Ledger>& own_ledger(const Entry& entry) const;
  /// Returns whether the API server did not store the primitive's ledger, and when to try again.
  [[nodiscard]] bool is_ledger_dropped(const Entry& entry) const {
    return states_[entry].not_stored == entry.primitive->uid;
  }
  [[nodiscard]] kube::MonoTime store_again(const Entry& entry) const { return states_[entry].store_again; }
  /// Returns the server's refusal while the operator lacks the right to write the status, or an empty text.
  [[nodiscard]] const std::string& missing_permission(const Entry& entry) const { return states_[entry].forbidden; }

 private:
  struct State {
    bool writing = false;                         // a write is in flight
    std::optional<kube::MonoTime> last;           // when the status was last written
    std::optional<kube::MonoTime> unshown_since;  // since when a change waits to be written
    kube::Pacer urgent{1, 5};                     // limits the writes that are only for urgent changes
    std::optional<kube::MonoTime>
        quiet_until;  // the server stored nothing of the last status; the next one waits until then
    std::optional<core::RefusedStatus> refused;  // set while the server refuses the plugin's fields
    std::string not_stored;                      // UID of the primitive if the server does not store its ledger
    kube::MonoTime store_again{};                // when to try to store the ledger again
    std::string forbidden;
    std::string uid;  // of the primitive that `own` and `events` are about
    std::optional<core::Ledger> own;
    Announcer::Published events;
    EndlessChanges endless;
    std::uint64_t news = 0;  // Entry::news() as `endless` knows it
  };
  /// The content of one write.
  struct Content {
    core::ShownStatus shown;
    std::optional<core::NewState> state = {};
    std::size_t grants = 0;
    bool covered = false;  // the view of the decision was new enough for the rules of the ledger
  };

  void write(Entry& entry, const core::Ledger* ledger, const Content& content, kube::Now now);
  void send(const Entry& entry, const core::Ledger* ledger, const Content& content,
            const core::StatusDifference& differs);
  [[nodiscard]] kube::MonoTime show_at(const Entry& entry) const;
  void on_failure(const Entry& entry, const SentRecord& about, const Result<nlohmann::json>& stored, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
};

}  // namespace konductor::engine
