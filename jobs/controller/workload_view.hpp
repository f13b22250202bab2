#pragma once

#include "core/model/namespace_view.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/claims/watched_primitive.hpp"
#include "jobs/claims/work_order.hpp"
#include "jobs/controller/list_tracker.hpp"
#include "jobs/workloads/pod.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// A `key` is Workload::key().
namespace konductor::jobs {

/// The index of a kind, and the name of one of its primitives.
using PrimitiveKey = std::pair<std::size_t, kube::NamespacedName>;

/// What is known about a workload that waits, or that has managed claims.
struct KnownWorkload {
  std::optional<Workload> workload;
  std::optional<Workload> deleted;  // its last state, if it had finished or a watch has shown its deletion
  std::uint64_t first_rv = 0;       // the first resourceVersion seen; orders workloads of the same second
  bool is_gone = false;             // if false and `workload` is absent, a GET must find out
  bool may_return = false;          // is_gone only because the API server does not serve its type
  GateHistory gates;                // only for a Pod
  std::uint64_t list = 0;           // the number of the LIST in or after which it was last seen
  Claims claims;                    // sorted by kind and primitive
  /// By claim UID: ignore the claim up to this resourceVersion, because a late response or event may still show it.
  std::map<std::string, std::uint64_t> dropped_claims;
  std::vector<std::size_t> primitives;         // hashes of the watched primitives that it waits for
  PrimitiveKey own_primitive;                  // valid only with awaited_workloads
  std::string own_list;                        // fingerprint() of the list of its own primitive
  std::vector<std::string> awaited_workloads;  // names of the workloads that its own primitive waits for
  std::set<std::string> identity_refusals;     // the primitives that have denied a claim because it had a key
};

/// This controller's cache of the cluster: workloads, their managed claims, watched primitives, and namespaces. Both
/// watch events and the responses to writes update it, so that the next decision need not wait for a watch.
class WorkloadView {
 public:
  /// `types` must outlive the view, and be pod_types() or begin with default_types().
  explicit WorkloadView(std::vector<core::KindDeclaration> kinds,
                        std::span<const WorkloadType> types = default_types());
  WorkloadView(const WorkloadView&) = delete;
  WorkloadView& operator=(const WorkloadView&) = delete;

  // Each function returns the keys of the workloads to reconcile. `kind` indexes kinds(), and `type` indexes types().
  std::vector<std::string> on_workload(const kube::ViewEvent& event, std::size_t type);
  std::vector<std::string> on_claim(std::size_t kind, const kube::ViewEvent& event);
  std::vector<std::string> on_primitive(std::size_t kind, const kube::ViewEvent& event);
  std::vector<std::string> on_namespace(const kube::ViewEvent& event);

  /// Stores the response to a write or a GET, unless a newer state is known. A late response does not bring back an
  /// object that a newer list lacks. `list_at_request` is list_number() at the time of the request.
  void put_workload(const nlohmann::json& object, const WorkloadType& type, std::uint64_t list_at_request);
  /// Like put_workload(). Returns false if the object is not a claim that this controller made.
  bool put_claim(std::size_t kind, const nlohmann::json& object);
  void mark_deleted(const std::string& key);
  /// The API server does not serve the workload's type. The workload counts as deleted until a watch shows it.
  void mark_type_missing(const std::string& key);
  /// Removes the claim, and ignores all later events about it.
  void mark_claim_deleted(const std::string& key, const std::string& claim_uid);
  void forget(const std::string& key);  // drops a workload that has no claims and waits for nothing

  [[nodiscard]] const KnownWorkload* find(const std::string& key) const;
  [[nodiscard]] std::uint64_t list_number(const WorkloadType& type) const;
  /// Returns the workload's requirements, with the current state of their primitives.
  [[nodiscard]] Requirements requirements_of(const Workload& workload) const;
  /// Returns the names in the dependency cycle through this workload, beginning with its own. Usually empty.
  [[nodiscard]] std::vector<std::string> cycle_of(const Workload& workload) const;
  /// Returns the key of the workload with this name if it waits for other workloads, else an empty string.
  [[nodiscard]] std::string key_of_dependent(const kube::NamespacedName& name) const;
  /// Returns the key of the newest workload that could supersede this one and does not wait for an opening, if the
  /// primitive has no claim of that workload yet.
  [[nodiscard]] std::optional<std::string> unannounced_rival(const Workload& workload,
                                                             const Requirements& requirements) const;
  /// Counts the managed claims that are ahead of this claim in its primitive's queue, up to `limit`.
  [[nodiscard]] std::size_t claims_ahead(const ManagedClaim& claim, std::size_t limit) const;
  [[nodiscard]] PrimitiveKey primitive_key(const Workload& workload, const Requirement& requirement) const;
  [[nodiscard]] const WorkOrder& work_order() const { return work_order_; }
  [[nodiscard]] const std::map<std::string, KnownWorkload>& workloads() const { return workloads_; }
  [[nodiscard]] const std::vector<core::KindDeclaration>& kinds() const { return kinds_; }
  /// `kind` is an element of kinds().
  [[nodiscard]] std::size_t index_of(const core::KindDeclaration& kind) const {
    return static_cast<std::size_t>(&kind - kinds_.data());
  }
  [[nodiscard]] std::span<const WorkloadType> types() const { return types_; }
  [[nodiscard]] bool workloads_synced() const;
  [[nodiscard]] bool synced() const;  // returns whether everything was listed once
  /// The first required kind that cannot be evaluated yet, so that the workload has to wait. Either its objects are not
  /// listed yet, or its primitive is in another namespace and the labels of the workload's namespace are unknown.
  struct Unsynced {
    const core::KindDeclaration* kind = nullptr;
    std::optional<std::string> error;  // absent: the list is still in progress
  };
  [[nodiscard]] Unsynced unsynced(const Workload& workload, const std::vector<Requirement>& requirements) const;

 private:
  struct ServingOrder {  // orders claims by their primitive, and then as they are served
    bool operator()(const ManagedClaim* lhs, const ManagedClaim* rhs) const;
  };

  std::vector<std::string> drop_unlisted_workloads(const WorkloadType& type, const ListTracker& tracker);
  void store(Workload workload, std::uint64_t list);
  void store(ManagedClaim claim);
  void drop_claim_up_to(const std::string& key, const std::string& claim_uid, std::uint64_t rv);
  template <class Change>
  void change_claims(KnownWorkload& known, const Change& change);
  void index(std::pair<const std::string, KnownWorkload>& entry, bool is_waiting);
  void index_dependencies(const std::string& key, KnownWorkload& known, const Requirement* own);
  [[nodiscard]] std::vector<std::string> cycle_from(const kube::NamespacedName& workload, bool skips_open) const;
  [[nodiscard]] std::vector<std::string> waiting_for(const PrimitiveKey& watched) const;
  [[nodiscard]] std::vector<std::string> waiting_workloads() const;
  [[nodiscard]] const ListTracker* unsynced(std::size_t kind) const;

  const std::vector<core::KindDeclaration> kinds_;  // claims and requirements point to its elements
  const std::span<const WorkloadType> types_;
  std::map<std::string, KnownWorkload> workloads_;  // by workload key
  std::map<PrimitiveKey, WatchedPrimitive> primitives_;
  /// The hash of a primitive, and the key of a workload that waits for it. A collision only causes an extra reconcile.
  std::set<std::pair<std::size_t, std::string_view>> waits_;
  std::set<const ManagedClaim*, ServingOrder> pending_;     // points to the pending claims; see change_claims()
  std::map<kube::NamespacedName, std::string> dependents_;  // keys of workloads that wait for other workloads
  std::map<std::size_t, std::size_t> awaited_;              // by hash of a name: how many workloads wait for it
  std::set<std::string> cycle_completers_;  // for each dependency cycle: the key of the workload that completed it
  core::NamespaceView namespaces_;
  WorkOrder work_order_;
  std::vector<ListTracker> workload_lists_;  // by type
  std::vector<ListTracker> claim_lists_;
  std::vector<ListTracker> primitive_lists_;
};

}  // namespace konductor::jobs
