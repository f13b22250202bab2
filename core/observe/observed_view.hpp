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

/// The objects that decisions asked to see. The driver runs one watch for each of targets(), and asks the API server
/// for its types while seeks_types() is true. The primitives of one namespace are a tenant. They share what is kept for
/// them, and the limits on it.
class ObservedView {
 public:
  static constexpr std::size_t max_input_bytes = ObjectWatch::max_bytes;  // of one decision
  static constexpr std::size_t small_input = std::size_t{64} << 10U;      // a need up to this size is always answered
  static constexpr std::size_t max_tenant_bytes = 2 * max_input_bytes;

  struct Settings {
    std::size_t watches = 1000;  // limit; a need without a watch is `too_many` until others end
    /// Whether decisions see a deleted object with its last state. Otherwise the object is absent at once.
    bool last_states = true;
    /// The end of the message about a missing RBAC rule: it says where to add the rule.
    std::string rbac_hint;
    ObservationScope scope = {};
    bool merges = true;                     // many watches of one type may become one, which needs wider permissions
    std::vector<AwaitableKind> kinds = {};  // they answer needs that ask for an availability
  };
  using Types = std::shared_ptr<const kube::ApiCatalogue>;
  using Primitives = std::set<kube::NamespacedName>;

  ObservedView() = default;
  explicit ObservedView(Settings settings) : settings_(std::move(settings)) {}

  /// Replaces the objects that a primitive wants to see by those of its last decision. Returns true if they differ.
  bool want(const kube::NamespacedName& primitive, const std::vector<Dependency>& needs);
  /// Call this when the primitive is gone. It no longer wants to see anything.
  void forget(const kube::NamespacedName& primitive);
  /// Returns the primitives that may see something else since the last call, because another watch serves them now.
  Primitives take_moved() { return std::exchange(moved_, {}); }

  /// Returns the watches that have to run now.
  [[nodiscard]] const std::set<WatchTarget>& targets() const noexcept { return pool_.quota().running(); }
  /// Takes an event of the watch for `target`. Returns the primitives that may see something else now.
  Primitives on_event(const WatchTarget& target, const kube::ViewEvent& event);

  /// Returns true if a need names a kind that is unknown, or that the API server no longer serves.
  [[nodiscard]] bool seeks_types() const noexcept { return !seeking_.empty(); }
  /// Takes the types that the API server serves, or the Error if it did not answer. Returns the primitives that may
  /// see something else now.
  Primitives on_types(const Result<Types>& types);
  /// Call this when a namespace is new, gone or has other labels. Returns its primitives that may see something else
  /// now, because objects of other namespaces allow it or no longer do.
  Primitives on_namespace(const std::string& ns);

  /// Returns for each need the objects that were found, or one entry that says why there are none. A deleted object is
  /// shown as `deleted`, with its last state, until forget_seen() is called. Only an availability depends on `now`.
  [[nodiscard]] std::vector<ObservedObject> shown_to(const kube::NamespacedName& primitive,
                                                     kube::WallTime now = {}) const;
  /// Returns whether a need of this primitive has neither objects nor a reason yet.
  [[nodiscard]] bool is_unanswered(const kube::NamespacedName& primitive) const;

  /// Returns a number that grows with each deleted object.
  [[nodiscard]] std::uint64_t moment() const noexcept { return moment_; }
  /// Call this when the decision that was made for this primitive at `moment` is stored. It drops the last states that
  /// the decision saw. Returns true if the primitive sees something else now.
  bool forget_seen(const kube::NamespacedName& primitive, std::uint64_t moment);

  /// Drops the last states up to `moment` for all primitives. A standby calls this when the leader has seen them.
  void forget_gone(std::uint64_t moment);

  /// Returns about how many bytes shown_to() gives this primitive.
  [[nodiscard]] std::size_t input_bytes(const kube::NamespacedName& primitive) const;
  /// Returns the condition Ready if a limit of bytes or of watches keeps this primitive from seeing objects.
  [[nodiscard]] std::optional<PlanCondition> why_limited(const kube::NamespacedName& primitive) const;
  /// Lists objects again from time to time that were too large to keep for this primitive. Returns when to call it
  /// again; max(): there are none.
  kube::MonoTime retry_evicted(const kube::NamespacedName& primitive, kube::MonoTime now);

 private:
  struct Gone {
    std::string name;
    std::shared_ptr<const CachedObject> last;  // all readers share it
    std::uint64_t moment = 0;
  };
  struct Wanted {
    Dependency need;
    ResolvedDependency at;
    FieldNames fields;
    std::vector<Gone> gone;  // in the order in which they were deleted
    bool is_shared = false;  // of another namespace: the object is shown only if it allows the primitive's
    bool is_hidden = false;  // the last result of hides_all()
  };
  using Wants = std::vector<Wanted>;
  struct Tenant {
    std::map<WatchTarget, WatchGroup> groups;
    std::size_t kept_bytes = 0;  // of the groups
    std::size_t gone_bytes = 0;  // at least those of its last states
  };
  /// The JSON texts of one input, by the fields that they have and by their object.
  using Texts = std::map<FieldNames, std::map<const CachedObject*, std::shared_ptr<const std::string>>>;

  [[nodiscard]] Wanted resolve(const kube::NamespacedName& primitive, const Dependency& need) const;
  void replace(const kube::NamespacedName& primitive, Wants wants);
  void arrange(const WatchTarget& place);
  void arrange_pool();
  void deliver(const WatchTarget& target, const kube::ViewEvent& event);
  void evict_beyond_limit(Tenant& tenant);
  void remember(const std::string& ns, WatchGroup::Affected& change);
  [[nodiscard]] const Wants& wants_of(const kube::NamespacedName& primitive) const;
  [[nodiscard]] const WatchGroup& group_of(const Wanted& wanted) const;
  [[nodiscard]] const ObjectWatch* source(const Wanted& wanted) const;
  [[nodiscard]] bool is_evicted(const Wanted& wanted) const;
  [[nodiscard]] std::size_t bytes_of(const Wanted& wanted) const;
  [[nodiscard]] bool is_large(const Wanted& wanted) const;
  [[nodiscard]] std::optional<PlanCondition> why_too_large(const Wants& wants) const;
  [[nodiscard]] std::optional<PlanCondition> why_no_watch(const Wanted& wanted) const;
  [[nodiscard]] bool may_see(const std::string& ns, const Wanted& wanted, const CachedObject& object) const;
  [[nodiscard]] bool hides_all(const std::string& ns, const Wanted& wanted) const;
  bool update_hidden(const Reader& reader, const std::string& ns);
  [[nodiscard]] const AwaitableKind* kind_to_ask(const Wanted& wanted) const;
  void show(const std::string& ns, const Wanted& wanted, kube::WallTime now, Texts& texts,
            std::vector<ObservedObject>& all) const;
  [[nodiscard]] ObservedObject why_nothing(const std::string& ns, const Wanted& wanted) const;

  Settings settings_;
  std::map<kube::NamespacedName, Wants> wants_;
  std::map<std::string, Tenant> tenants_;
  WatchPool pool_{settings_.watches, settings_.merges};
  std::uint32_t edition_ = 0;
  std::uint64_t moment_ = 0;
  Types types_;
  std::string types_unknown_;  // why the last request for the types failed
  Primitives seeking_;
  Primitives moved_;
};

}  // namespace konductor::core
