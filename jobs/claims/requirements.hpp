#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "jobs/claims/wait_options.hpp"
#include "jobs/claims/watched_primitive.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/workload.hpp"

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace konductor::jobs {

/// A primitive that a Job has to wait for.
struct Requirement {
  const core::KindDeclaration* kind = nullptr;
  std::string ns = {};  // namespace of the primitive; empty: the Job's own
  std::string primitive;
  std::int64_t units = 1;
  std::int64_t round = 0;               // 0: none is named
  std::vector<std::string> items = {};  // not empty: the primitive is made for this Job, from this list
  StringMap fields = {};                // more members of the claim's spec, from the Job's annotations
  bool shares_identity = false;  // its identity comes from the annotation for all needs, and may be meant for another
  bool is_irrevocable = false;   // it is a Pod's, and nobody can end the Pod
  // The state of the primitive, unless the Job's claim has the answer. requirements_of() does not know it.
  std::string primitive_uid = {};  // empty: there is no such primitive, or it does not allow the Job's namespace
  bool is_open = false;
  const WatchedPrimitive* watched = nullptr;  // valid until the view changes
  // Only if has_ordered_work(). requirements_of() does not know these either.
  core::WorkAge work = {};
  bool is_overtaken = false;  // a newer Job with this primitive and identity has started

  /// Returns whether the work keeps this grant while it runs.
  [[nodiscard]] bool is_held() const { return kind->mode == core::Mode::granted && !kind->consumes(); }
  [[nodiscard]] bool is_own() const { return !items.empty(); }
  /// Returns whether newer Jobs may displace this one.
  [[nodiscard]] bool has_ordered_work() const {
    return kind->orders_work && !is_irrevocable && fields.contains(kind->identity_field);
  }
  /// Returns whether `watched` exists, and is not made from a former list of the Job.
  [[nodiscard]] bool is_current() const;
  /// Returns a text that changes when the operator applies another spec of `watched`.
  [[nodiscard]] std::string spec_version() const;
};

/// Returns whether the Job's claim says when the Job may go on. Otherwise this program looks at the primitive. The
/// operator also answers claims that are only counted, if their primitive is in another namespace.
[[nodiscard]] bool is_answered_on_claim(const Requirement& need);

/// Returns whether this program looks at primitives of this kind in other namespaces. It then applies their
/// spec.allowedNamespaces itself, because there is no claim that the operator could refuse.
[[nodiscard]] bool is_seen_elsewhere(const core::KindDeclaration& kind);

/// Returns whether the program that serves this type watches the primitives of this kind.
[[nodiscard]] bool is_watched(const core::KindDeclaration& kind, const WorkloadType& type);

/// Returns the names by which labels and annotations of Jobs can mean this kind.
[[nodiscard]] std::vector<std::string> words_of(const core::KindDeclaration& kind);

/// Returns "KIND NAME" or "KIND NAMESPACE/NAME", for messages.
[[nodiscard]] std::string to_string(const Requirement& need);

/// The reason of an Event about a Job that waits and goes on by itself.
inline constexpr const char* waiting_reason = "Waiting";

/// The reason of an Event about a Job whose start the API server refuses.
inline constexpr const char* start_refused = "StartRefused";
/// The reason of an Event about a request that keeps failing.
inline constexpr const char* request_failed = "RequestFailed";
/// How long a Job keeps its position while its dry runs fail without a verdict. After that its start counts as refused.
inline constexpr kube::Duration outage_grace = std::chrono::seconds{60};
/// The reason of a Job whose timeout is over.
inline constexpr const char* wait_timed_out = "WaitTimedOut";

/// The reason of an Event about a Job whose labels or annotations are wrong.
inline constexpr const char* invalid_request = "InvalidRequest";
inline constexpr const char* kueue_comes_first =
    "this Job also has the label kueue.x-k8s.io/queue-name, so Kueue starts it, and it does not wait for Konductor. "
    "Kueue adds that label by itself if a LocalQueue is called default. To wait for both, create it with the "
    "annotation kueue.x-k8s.io/admission-gated-by: sync.konductor.io/jobs";

struct Requirements {
  /// In the order in which they are asked: the Job's own primitives, others that grant nothing, and then grants. The
  /// order of grants is the same for all Jobs.
  std::vector<Requirement> all;
  core::PlanEvent event = {};  // why a Job that names a primitive asks for nothing; no reason: nothing to say
  WaitOptions options = {};
  std::vector<std::string> idle = {};  // keys of annotations for kinds that the Job does not name
  std::string not_taken = {};          // why_nothing_is_taken()
};

/// Reads what the Job waits for. Asks for nothing if it waits for nothing, if people have stopped it, if another
/// controller starts it, or if its labels and annotations are wrong.
[[nodiscard]] Requirements requirements_of(const Workload& job, std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
