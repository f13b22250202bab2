#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "core/model/reasons.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/claims/wait_options.hpp"
#include "jobs/claims/watched_primitive.hpp"
#include "jobs/workloads/keys.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

/// What a workload (a Job or a Pod) must wait for.
namespace konductor::jobs {

using Kinds = std::span<const core::KindDeclaration>;

/// The terms of a requirement that rules impose on a Pod. The WaitOptions of the Pod's author do not apply to it.
struct Imposition {
  std::vector<std::string> rules;
  bool holds_until_ready = false;
  std::optional<kube::Duration> ready_timeout = {};
};

/// One primitive that a workload must acquire or pass before it starts.
struct Requirement {
  const core::KindDeclaration* kind = nullptr;
  std::string ns = {};  // namespace of the primitive; empty: the workload's namespace
  std::string primitive;
  std::int64_t units = 1;
  std::int64_t round = 0;                  // the round to wait for; 0: none
  std::vector<std::string> items = {};     // if is_own(): what the primitive waits for, such as "job/load"
  std::int64_t spec_changes = 0;           // if is_own(): Workload::spec_changes
  StringMap fields = {};                   // more fields of the claim's spec, from annotations
  bool shares_identity = false;            // the setting for all requirements has put its identity into `fields`
  bool is_irrevocable = false;             // the workload is a Pod, which Konductor cannot end
  std::optional<Imposition> imposed = {};  // absent: only the workload's author asks for it
  // The state of the primitive, if this controller watches it. Only WorkloadView::requirements_of() sets these fields.
  std::optional<std::string> primitive_uid = {};  // if the primitive exists, and allows the workload's namespace
  bool is_open = false;
  const WatchedPrimitive* watched = nullptr;  // valid until the view changes
  // WorkOrder::describe() sets these fields if has_ordered_work().
  core::WorkAge work = {};    // when the workload was created
  bool is_overtaken = false;  // a newer workload with this primitive and identity has started

  /// Returns whether this is for a "held" grant, which the workload keeps while it runs. The other sort of grant is
  /// "consumed": the start uses it up, like a unit of a rate.
  [[nodiscard]] bool is_held() const { return kind->mode == core::Mode::granted && !kind->consumes(); }
  [[nodiscard]] const std::string& namespace_for(const Workload& owner) const {
    return ns.empty() ? owner.name.ns : ns;
  }
  [[nodiscard]] bool is_consumed() const { return kind->consumes(); }
  /// While this is true, the workload holds no grant and asks for none. An open phase lets it only ask: the phase may
  /// be stale, so the start still needs a fresh grant.
  [[nodiscard]] bool is_closed() const { return kind->closes && !is_open; }
  /// The result stops nothing if the primitive is missing, or if its kind never `closes`.
  [[nodiscard]] core::Closing closing() const { return watched == nullptr ? core::Closing{} : watched->state.closing; }
  /// Returns whether this is an own primitive (see own_primitive.hpp).
  [[nodiscard]] bool is_own() const { return !items.empty(); }
  /// Returns `items` as one string. The own primitive stores this string, and lists are compared by its fingerprint.
  [[nodiscard]] std::string items_text() const;
  /// Returns whether newer workloads may displace this one.
  [[nodiscard]] bool has_ordered_work() const {
    return kind->orders_work && !is_irrevocable && fields.contains(kind->identity_field);
  }
  /// Returns whether `watched` exists and, for an own primitive, was made from the present `items` and run.
  [[nodiscard]] bool is_current() const;
  /// Returns a string that changes whenever the operator applies a new spec of `watched`.
  [[nodiscard]] std::string spec_version() const;
};

/// Returns whether the status of the claim says when the workload may start. Otherwise this controller watches the
/// primitive. The operator also sets that status on counted claims whose primitive is in another namespace.
[[nodiscard]] bool is_decided_on_claim(const Requirement& requirement);

/// Returns whether workloads wait for primitives of this kind to open, and so must see their status.
[[nodiscard]] bool must_be_open(const core::KindDeclaration& kind);

/// Returns whether this controller reads primitives of this kind in other namespaces. It then applies their
/// spec.allowedNamespaces itself, because the waiting workload has no claim that the operator could deny.
[[nodiscard]] bool is_read_across_namespaces(const core::KindDeclaration& kind);

/// Returns whether the program that serves this type watches the primitives of this kind.
[[nodiscard]] bool is_watched(const core::KindDeclaration& kind, const WorkloadType& type);

/// Returns the names of this kind in labels and scheduling gates.
[[nodiscard]] std::vector<std::string> label_names_of(const core::KindDeclaration& kind);

/// Returns "KIND NAME" or "KIND NAMESPACE/NAME", for messages.
[[nodiscard]] std::string to_string(const Requirement& requirement);

/// A workload keeps its queue positions this long while dry runs of its start fail, as when a webhook is down.
inline constexpr kube::Duration outage_grace = std::chrono::seconds{60};

inline constexpr const char* kueue_comes_first =
    "this Job also has the label kueue.x-k8s.io/queue-name, so Kueue starts it, and it does not wait for Konductor. "
    "Kueue adds that label by itself if a LocalQueue is called default. To wait for both, create it with the "
    "annotation kueue.x-k8s.io/admission-gated-by: sync.konductor.io/jobs";

/// What a workload waits for and how, as read from its labels, annotations and scheduling gates.
struct Requirements {
  /// In the order of acquisition: own primitives, others that grant nothing, then grants in one global order.
  std::vector<Requirement> all;
  std::optional<core::PlanEvent> event = {};  // why `all` is empty, if users must be told
  WaitOptions options = {};
  std::vector<std::string> ignored = {};          // keys of the annotations that have no effect
  std::optional<std::string> nothing_taken = {};  // a warning: it only waits for a primitive that it should take
  std::vector<std::string> overruled = {};        // settings of the Pod's author that do not apply, because of a rule

  [[nodiscard]] bool has_warning() const { return event && event->warning; }
};

/// `all` is empty if the workload names no primitive, is stopped, is started by another controller, or is invalid.
[[nodiscard]] Requirements requirements_of(const Workload& workload, Kinds kinds);

/// Parses the items of a list as in the for_annotation, for a workload that has no other settings.
[[nodiscard]] Result<std::vector<Requirement>> parse_requirement_list(std::span<const std::string> items,
                                                                      const Workload& workload, Kinds kinds);

void sort_for_acquisition(std::vector<Requirement>& requirements, const Workload& workload);

}  // namespace konductor::jobs
