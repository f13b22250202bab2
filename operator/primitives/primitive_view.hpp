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

/// The cache of a kind's primitives. It has an Entry for each primitive, and for each missing one that a claim names.
class PrimitiveView {
 public:
  using Entries = std::map<kube::NamespacedName, Entry>;

  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    Statistics& statistics;
    Journal& journal;
  };
  explicit PrimitiveView(const Uses& uses) : use_(uses) {}

  void on_event(const kube::ViewEvent& event);
  /// Takes a primitive from the watch or a response, unless the view has a newer state or knows that it is gone.
  void put(const std::shared_ptr<const nlohmann::json>& object);
  void mark_gone(Entry& entry);

  [[nodiscard]] bool is_synced() const noexcept { return synced_; }

  /// Returns the entry of this name, and creates it if necessary. The next round checks whether it needs a reconcile.
  Entry& entry(const kube::NamespacedName& name);
  /// Returns all entries for modification. The next round checks whether they need a reconcile.
  Entries& touch_all();
  [[nodiscard]] const Entries& entries() const noexcept { return entries_; }
  [[nodiscard]] ReconcileQueue& queue() noexcept { return queue_; }
  [[nodiscard]] const ReconcileQueue& queue() const noexcept { return queue_; }
  void enqueue_all();
  /// Enqueues these primitives, because the objects that they observe have changed.
  void enqueue_changed(const std::set<kube::NamespacedName>& primitives);
  /// Makes all claims of this namespace due, because the API server now allows requests that it had forbidden there.
  void resync_namespace(const std::string& ns);
  /// Drops the entries that have no primitive, no claim and no request in flight. Returns their names.
  std::vector<kube::NamespacedName> drop_unused(const std::function<bool(const Entry&)>& has_request);

 private:
  Uses use_;
  Entries entries_;
  ReconcileQueue queue_;
  std::set<kube::NamespacedName> maybe_unused_;  // has the name of each entry without a primitive
  std::set<kube::NamespacedName> listed_;        // names of the primitives in a list that is in progress
  bool listing_ = false;
  bool synced_ = false;
};

}  // namespace konductor::engine
