#pragma once

#include "core/model/plan.hpp"
#include "core/observe/availability.hpp"
#include "core/observe/resolved_dependency.hpp"
#include "core/observe/shared_objects.hpp"
#include "core/observe/watch_group.hpp"
#include "core/observe/watch_target.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/api_catalogue.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::core {

/// A cache of the objects that plugins ask to see in their decisions. It does no I/O: the caller runs one watch for
/// each of targets(), and runs API discovery while seeks_types() is true.
///
/// A *tenant* is the primitives of one namespace. They share cached objects, and the limits on memory and watches.
class ObservedView {
 public:
  static constexpr std::size_t max_input_bytes = ObjectWatch::max_bytes;  // of one decision
  static constexpr std::size_t small_input = std::size_t{64} << 10U;      // a dependency this small is always shown
  static constexpr std::size_t max_tenant_bytes = 2 * max_input_bytes;

  struct Settings {
    std::size_t watches = 1000;  // limit; beyond it, a dependency is `too_many` until other watches end
    /// Whether decisions see a deleted object with its last state. Otherwise the object is absent at once.
    bool last_states = true;
    std::string rbac_hint;  // says where to add a missing RBAC rule; appended to the message about it
    ObservationScope scope = {};
    bool merges = true;                     // whether watches of one type may merge; needs wider permissions
    std::vector<AwaitableKind> kinds = {};  // the kinds that can be asked for an Availability
  };
  using Types = std::shared_ptr<const kube::ApiCatalogue>;
  using Primitives = std::set<kube::NamespacedName>;

  ObservedView() = default;
  explicit ObservedView(Settings settings) : settings_(std::move(settings)) {}

  /// Sets the primitive's dependencies to those of its last decision. Returns true if they have changed.
  bool want(const kube::NamespacedName& primitive, const std::vector<Dependency>& dependencies);
  void forget(const kube::NamespacedName& primitive);  // drops the dependencies of a deleted primitive
  /// Returns and clears the set of primitives whose input may have changed, because another watch serves them now.
  Primitives take_moved() { return std::exchange(affected_, {}); }

  /// Returns the watches that have to run now.
  [[nodiscard]] const std::set<WatchTarget>& targets() const noexcept { return pool_.quota().running(); }
  /// Applies an event of a watch. Each on_*() function returns the primitives whose input may have changed.
  Primitives on_event(const WatchTarget& target, const kube::ViewEvent& event);

  /// Returns true if a dependency names a type that is unknown, or that the API server no longer serves.
  [[nodiscard]] bool seeks_types() const noexcept { return !awaiting_discovery_.empty(); }
  Primitives on_types(const Result<Types>& types);  // takes the result of API discovery
  /// Call this when a namespace is added, deleted or relabelled. That changes which shared objects it may see.
  Primitives on_namespace(const std::string& ns);

  /// Returns each dependency's objects, or one entry that says why it has none. A deleted object is shown as `deleted`,
  /// with its last state, until forget_seen() is called. Only an availability depends on `now`.
  [[nodiscard]] std::vector<ObservedObject> shown_to(const kube::NamespacedName& primitive,
                                                     kube::WallTime now = {}) const;
  /// Returns whether a dependency of this primitive still waits for its first list.
  [[nodiscard]] bool is_unanswered(const kube::NamespacedName& primitive) const;

  /// Returns a counter that grows with each remembered deletion. Pass it to forget_seen() or forget_gone().
  [[nodiscard]] std::uint64_t moment() const noexcept { return moment_; }
  /// Call this once the decision made at `moment` is stored. Drops the deleted objects that this decision saw. Returns
  /// true if the primitive's input has changed.
  bool forget_seen(const kube::NamespacedName& primitive, std::uint64_t moment);

  /// Drops the objects deleted up to `moment` for all primitives. A standby calls this once the leader has seen them.
  void forget_gone(std::uint64_t moment);

  /// Returns about how many bytes shown_to() gives this primitive.
  [[nodiscard]] std::size_t input_bytes(const kube::NamespacedName& primitive) const;
  /// Returns Ready=False if a limit on memory or watches hides objects from this primitive.
  [[nodiscard]] std::optional<PlanCondition> find_exceeded_limit(const kube::NamespacedName& primitive) const;
  /// Periodically lists the objects again whose fields were evicted. Returns when to call it again, or max() for never.
  kube::MonoTime retry_evicted(const kube::NamespacedName& primitive, kube::MonoTime now);

 private:
  struct Deleted {
    std::string name;
    std::shared_ptr<const CachedObject> last;  // all readers share it
    std::uint64_t moment = 0;                  // moment() after this deletion
  };
  /// One dependency of one primitive, with its state in this cache.
  struct Tracked {
    Dependency dependency;
    ResolvedDependency resolved;
    FieldNames fields;             // the dependency's fields, and those that this class needs itself
    std::vector<Deleted> deleted;  // in the order in which they were deleted
    bool is_shared = false;        // the object is in another namespace, and must allow the primitive's
    bool is_hidden = false;        // that object is absent or does not allow it: see hides_all()
  };
  using TrackedList = std::vector<Tracked>;
  struct Tenant {
    std::map<WatchTarget, WatchGroup> groups;
    std::size_t cached_bytes = 0;   // of the groups
    std::size_t deleted_bytes = 0;  // upper bound for its deleted objects
  };
  /// The JSON texts of one decision's input, by fields and object, so that equal texts are built only once.
  using Texts = std::map<FieldNames, std::map<const CachedObject*, std::shared_ptr<const std::string>>>;

  [[nodiscard]] Tracked resolve(const kube::NamespacedName& primitive, const Dependency& dependency) const;
  void replace(const kube::NamespacedName& primitive, TrackedList list);
  void reconcile(const WatchTarget& key);
  void reconcile_pool();
  void deliver(const WatchTarget& target, const kube::ViewEvent& event);
  void evict_beyond_limit(Tenant& tenant);
  void remember_deleted(const std::string& ns, WatchGroup::Affected& change);
  [[nodiscard]] const TrackedList& tracked_by(const kube::NamespacedName& primitive) const;
  [[nodiscard]] const WatchGroup& group_of(const Tracked& tracked) const;
  [[nodiscard]] const ObjectWatch* source(const Tracked& tracked) const;  // the watch that serves it; null: none yet
  [[nodiscard]] bool is_evicted(const Tracked& tracked) const;
  [[nodiscard]] std::size_t bytes_of(const Tracked& tracked) const;
  [[nodiscard]] bool is_large(const Tracked& tracked) const;
  [[nodiscard]] std::optional<PlanCondition> find_size_problem(const TrackedList& list) const;
  [[nodiscard]] std::optional<PlanCondition> find_watch_shortage(const Tracked& tracked) const;
  [[nodiscard]] bool may_see(const std::string& ns, const Tracked& tracked, const CachedObject& object) const;
  [[nodiscard]] bool hides_all(const std::string& ns, const Tracked& tracked) const;
  bool update_hidden(const Reader& reader, const std::string& ns);
  [[nodiscard]] const AwaitableKind* kind_to_ask(const Tracked& tracked) const;
  void show(const std::string& ns, const Tracked& tracked, kube::WallTime now, Texts& texts,
            std::vector<ObservedObject>& all) const;
  [[nodiscard]] ObservedObject explain_absence(const std::string& ns, const Tracked& tracked) const;

  Settings settings_;
  std::map<kube::NamespacedName, TrackedList> tracked_;
  std::map<std::string, Tenant> tenants_;
  WatchPool pool_{settings_.watches, settings_.merges};
  std::uint32_t serial_ = 0;  // the last WatchTarget::serial that was used
  std::uint64_t moment_ = 0;
  Types types_;
  std::string types_unknown_;  // why the last request for the types failed
  Primitives awaiting_discovery_;
  Primitives affected_;  // for take_moved()
};

}  // namespace konductor::core
