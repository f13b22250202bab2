#pragma once

#include "core/decision/claim_view.hpp"
#include "kube/client/view_event.hpp"
#include "operator/claims/statistics.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/reconcile_queue.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace konductor::engine {

/// The operator's view of the primitives of a kind. It also has an entry for each name that
/// claims give although no such primitive exists.
class PrimitiveView {
 public:
  using Entries = std::map<kube::NamespacedName, Entry>;

  /// All of these must outlive this object.
  struct Uses {
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    Statistics& statistics;
    Journal& journal;
  };
  explicit PrimitiveView(const Uses& uses) : use_(uses) {}

  /// Takes an event of the watch of primitives.
  void on_event(const kube::ViewEvent& event);
  /// Takes a primitive from the watch, or from the answer to a request. Does nothing if the view has a newer state, or
  /// if the watch has already shown that this primitive is gone.
  void put(const std::shared_ptr<const nlohmann::json>& object);
  /// Call this when the primitive of this entry no longer exists.
  void lose(Entry& entry);

  /// Returns true once all primitives were listed.
  [[nodiscard]] bool is_synced() const noexcept { return synced_; }

  /// Returns the entry of this name, which the next round visits. Creates it if there is none.
  Entry& entry(const kube::NamespacedName& name);
  /// Returns all entries, which the next round visits.
  Entries& touch_all();
  [[nodiscard]] const Entries& entries() const noexcept { return entries_; }
  [[nodiscard]] TurnQueue& turns() noexcept { return turns_; }
  [[nodiscard]] const TurnQueue& turns() const noexcept { return turns_; }
  /// Gives each primitive a turn in the next round.
  void wake_all();
  /// Gives these primitives a turn, because the objects that they observe have changed.
  void look_again(const std::set<kube::NamespacedName>& primitives);
  /// Looks again at all claims of this namespace, because the API server now allows what it had refused there.
  void review_namespace(const std::string& ns);
  /// Drops the entries that have no primitive, no claim and no request in flight. Returns their names.
  std::vector<kube::NamespacedName> drop_unused(const std::function<bool(const Entry&)>& has_request);

 private:
  Uses use_;
  Entries entries_;
  TurnQueue turns_;
  std::set<kube::NamespacedName> maybe_unused_;  // has the name of each entry without a primitive
  std::set<kube::NamespacedName> listed_;        // names of the primitives in a list that is in progress
  bool listing_ = false;
  bool synced_ = false;
};

}  // namespace konductor::engine
