#pragma once

#include "claims/decision.hpp"
#include "client/pacer.hpp"
#include "model/namespace_view.hpp"
#include "model/primitive_status.hpp"
#include "observe/observed_view.hpp"
#include "primitives/announcer.hpp"
#include "primitives/endless_changes.hpp"
#include "primitives/entry.hpp"
#include "primitives/fresh_reader.hpp"
#include "primitives/journal.hpp"
#include "primitives/kind_settings.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace konductor::runtime {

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
    const KindDeclaration& kind;
    const KindSettings& settings;
    const NamespaceView& namespaces;
    ObservedView& observed;
    FreshReader& reader;
    Outbox& outbox;
    Announcer& announcer;
    Journal& journal;
  };
  explicit StatusWriter(const Uses& uses) : use_(uses) {}

  /// Returns what people see of a decision. `not_ready` is a reason that the plugin does not know.
  [[nodiscard]] ShownStatus shown_of(const Entry& entry, const Decision& decision,
                                     std::optional<PlanCondition> not_ready) const;
  /// Records a decision. `ledger` has its grants. Returns true if the decision has a state that is not stored yet.
  bool record(Entry& entry, const Ledger* ledger, const Decision& decision, ShownStatus shown, Now now);
  /// Records a ledger without new grants.
  void store_ledger(Entry& entry, const Ledger& ledger, Now now);
  /// Says in the condition Ready why nothing is decided.
  void refuse(Entry& entry, const Ledger* ledger, const Refusal& why, Now now);

  /// Returns the primitive as it is stored now. Null: the write failed, and the primitive has to be read again.
  std::shared_ptr<const nlohmann::json> on_answer(Entry& entry, const SentRecord& about,
                                                  const Result<kube::Response>& answer, Now now);
  /// Call this when this process becomes the leader. The API server may accept the status since another leader wrote
  /// it.
  void forget_refusal(const Entry& entry) { states_[entry].refused.reset(); }
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  [[nodiscard]] bool is_writing(const Entry& entry) const { return states_[entry].writing; }
  /// Returns when the status may be written. max(): only after an answer.
  [[nodiscard]] MonoTime next_write(const Entry& entry) const;
  /// Returns the ledger that this process committed last on the primitive, which must exist. The view has its grants.
  [[nodiscard]] const std::optional<Ledger>& own_ledger(const Entry& entry) const;
  /// Returns whether the API server did not store the primitive's ledger, and when to try again.
  [[nodiscard]] bool is_ledger_dropped(const Entry& entry) const {
    return states_[entry].not_stored == entry.primitive->uid;
  }
  [[nodiscard]] MonoTime store_again(const Entry& entry) const { return states_[entry].store_again; }
  /// Returns the server's refusal while the operator lacks the right to write the status, or an empty text.
  [[nodiscard]] const std::string& missing_right(const Entry& entry) const { return states_[entry].forbidden; }

 private:
  struct State {
    bool writing = false;                   // a write is in flight
    std::optional<MonoTime> last;           // when the status was last written
    std::optional<MonoTime> unshown_since;  // since when a change waits to be written
    Pacer urgent{1, 5};                     // limits the writes that are only for urgent changes
    std::optional<MonoTime> quiet_until;  // the server stored nothing of the last status; the next one waits until then
    std::optional<RefusedStatus> refused;  // set while the server refuses the plugin's fields
    std::string not_stored;                // UID of the primitive if the server does not store its ledger
    MonoTime store_again{};                // when to try to store the ledger again
    std::string forbidden;
    std::string uid;  // of the primitive that `own` and `events` are about
    std::optional<Ledger> own;
    Announcer::Published events;
    EndlessChanges endless;
    std::uint64_t news = 0;  // Entry::news() as `endless` knows it
  };
  /// The content of one write.
  struct Content {
    ShownStatus shown;
    std::optional<NewState> state = {};
    std::size_t grants = 0;
    bool covered = false;  // the view of the decision was new enough for the rules of the ledger
  };

  void write(Entry& entry, const Ledger* ledger, const Content& content, Now now);
  void send(const Entry& entry, const Ledger* ledger, const Content& content, const StatusDifference& differs);
  [[nodiscard]] MonoTime show_at(const Entry& entry) const;
  void on_failure(const Entry& entry, const SentRecord& about, const Result<nlohmann::json>& stored, Now now);

  Uses use_;
  PerPrimitive<State> states_;
};

}  // namespace konductor::runtime
