#pragma once

#include "core/model/namespace_view.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/claims/watched_primitive.hpp"
#include "jobs/claims/work_order.hpp"
#include "jobs/controller/list_tracker.hpp"
#include "jobs/workloads/workload.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::jobs {

/// The index of a kind, and the name of one of its primitives.
using PrimitiveKey = std::pair<std::size_t, kube::NamespacedName>;

/// A Job that waits for something, or that this program keeps claims for.
struct KnownJob {
  std::optional<Workload> job;
  std::optional<Workload> deleted;  // its last state, if it had finished or a watch has shown its deletion
  std::uint64_t first_rv = 0;       // of the first state that was seen; orders Jobs that were created in one second
  bool is_gone = false;             // it no longer exists. If this is false and `job` is absent, nobody has looked yet
  bool may_return = false;          // it only counts as gone because its type is not served
  std::uint64_t list = 0;           // number of the list or watch that showed the Job last
  std::vector<KeptClaim> claims;    // in the order in which they are asked
  /// By the UID of a claim: its states up to this resourceVersion are past. A late answer or watch may still show them.
  std::map<std::string, std::uint64_t> lost;
  std::vector<std::size_t> primitives;    // hashes of the watched ones that it waits for
  PrimitiveKey own_primitive;             // only with awaited_jobs
  std::string own_list;                   // fingerprint() of the list that awaited_jobs was made from
  std::vector<std::string> awaited_jobs;  // the names of the Jobs that its own primitive waits for
  std::set<std::string> refusing;         // for drop_unexpected_identities()
};

/// The state of the cluster as this program knows it: Jobs, the claims that it keeps for them, primitives that let Jobs
/// pass by their state, and namespaces. Watches and the answers to writes update it, so that the next decision does not
/// wait for a watch.
class JobView {
 public:
  /// `types` must outlive the view, and be pod_types() or begin with default_types().
  explicit JobView(std::vector<core::KindDeclaration> kinds, std::span<const WorkloadType> types = default_types());
  JobView(const JobView&) = delete;
  JobView& operator=(const JobView&) = delete;

  // Each function returns the keys of the Jobs that it is about. `kind` is an index of kinds(), and `type` one of
  // types().
  std::vector<std::string> on_workload(const kube::ViewEvent& event, std::size_t type);
  std::vector<std::string> on_claim(std::size_t kind, const kube::ViewEvent& event);
  std::vector<std::string> on_primitive(std::size_t kind, const kube::ViewEvent& event);
  std::vector<std::string> on_namespace(const kube::ViewEvent& event);

  /// Takes the answer to a write or a GET. Does nothing if a newer state is known. An answer can come late, so it does
  /// not keep what a newer list lacks. `list_when_asked` is list_number() at the time of the request.
  void put_job(const nlohmann::json& object, const WorkloadType& type, std::uint64_t list_when_asked);
  /// Like put_job(). Returns false if the object is not a claim that this program made.
  bool put_claim(std::size_t kind, const nlohmann::json& object);
  void lose_job(const std::string& key);
  /// Takes the answer that the server does not have the Job's type. The Job counts as gone until a watch shows it.
  void miss_job(const std::string& key);
  /// Takes the answer that the claim is deleted. It never returns.
  void lose_claim(const std::string& job, const std::string& claim_uid);
  /// Drops a Job that has no claims and waits for nothing.
  void forget(const std::string& key);

  /// Returns the Job with this key, or null.
  [[nodiscard]] const KnownJob* find(const std::string& key) const;
  /// Returns the number of the newest list of this type that has begun.
  [[nodiscard]] std::uint64_t list_number(const WorkloadType& type) const;
  /// Returns what the Job waits for, with the state of those primitives.
  [[nodiscard]] Requirements requirements_of(const Workload& job) const;
  /// Returns the names of the Jobs through which this one waits for itself, beginning with its own. Usually empty.
  [[nodiscard]] std::vector<std::string> cycle_of(const Workload& job) const;
  /// Returns the key of a Job that waits for other Jobs, or an empty text.
  [[nodiscard]] std::string key_of(const kube::NamespacedName& follower) const;
  /// Returns how many Jobs wait for the same primitive and are served before this claim. Other workloads can be, too.
  /// It stops counting at `limit`.
  [[nodiscard]] std::size_t jobs_before(const KeptClaim& claim, std::size_t limit) const;
  [[nodiscard]] PrimitiveKey primitive_key(const Workload& job, const Requirement& need) const;
  [[nodiscard]] const WorkOrder& work_order() const { return work_order_; }
  [[nodiscard]] const std::map<std::string, KnownJob>& jobs() const { return jobs_; }
  [[nodiscard]] const std::vector<core::KindDeclaration>& kinds() const { return kinds_; }
  /// `kind` is an element of kinds().
  [[nodiscard]] std::size_t index_of(const core::KindDeclaration& kind) const {
    return static_cast<std::size_t>(&kind - kinds_.data());
  }
  [[nodiscard]] std::span<const WorkloadType> types() const { return types_; }
  /// Returns whether all Jobs were listed once.
  [[nodiscard]] bool knows_jobs() const;
  /// Returns whether everything was listed once.
  [[nodiscard]] bool synced() const;
  /// Returns the first kind of the Job's needs that this program cannot judge yet, or null: its objects were not
  /// listed, or it is in another namespace and the labels of the Job's namespace are not known. The Job has to wait.
  struct Unlisted {
    const core::KindDeclaration* kind = nullptr;
    std::string trouble;  // empty: the list is under way
  };
  [[nodiscard]] Unlisted unlisted(const Workload& job, const std::vector<Requirement>& needs) const;

 private:
  /// Orders claims by their primitive, and then as they are served.
  struct ServingOrder {
    bool operator()(const KeptClaim* left, const KeptClaim* right) const;
  };

  std::vector<std::string> lose_unlisted_jobs(const WorkloadType& type, const ListMarks& marks);
  void see(Workload job, std::uint64_t list);
  void see(KeptClaim claim);
  void lose_claim_up_to(const std::string& job, const std::string& claim_uid, std::uint64_t rv);
  template <class Change>
  void change_claims(KnownJob& known, const Change& change);
  void index(std::pair<const std::string, KnownJob>& entry, bool is_waiting);
  void index_awaited_jobs(const std::string& key, KnownJob& known, const Requirement* own);
  [[nodiscard]] std::vector<std::string> cycle_from(const kube::NamespacedName& job, bool skips_open) const;
  [[nodiscard]] std::vector<std::string> waiting_for(const PrimitiveKey& watched) const;
  [[nodiscard]] std::vector<std::string> waiting_jobs() const;
  [[nodiscard]] const ListMarks* unlisted(std::size_t kind) const;

  const std::vector<core::KindDeclaration> kinds_;  // claims and needs point to its elements
  const std::span<const WorkloadType> types_;
  std::map<std::string, KnownJob> jobs_;  // by their keys
  std::map<PrimitiveKey, WatchedPrimitive> primitives_;
  /// By the hash of a primitive: the keys in jobs_ of the Jobs that wait for it. A collision only wakes another Job.
  std::set<std::pair<std::size_t, std::string_view>> waits_;
  std::set<const KeptClaim*, ServingOrder> pending_;       // the pending claims in jobs_; see change_claims()
  std::map<kube::NamespacedName, std::string> followers_;  // the keys of the Jobs that wait for other Jobs
  std::map<std::size_t, std::size_t> awaited_;             // by the hash of a Job's name: how many Jobs wait for it
  std::set<std::string> closed_cycles_;  // the keys of the Jobs whose list has closed a cycle. Each cycle has one
  core::NamespaceView namespaces_;
  WorkOrder work_order_;
  std::vector<ListMarks> job_marks_;  // by type
  std::vector<ListMarks> claim_marks_;
  std::vector<ListMarks> primitive_marks_;
};

}  // namespace konductor::jobs
