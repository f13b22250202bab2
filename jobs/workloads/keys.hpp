#pragma once

#include "core/model/reserved_keys.hpp"

#include <algorithm>
#include <array>
#include <string_view>

/// The labels and annotations of workloads (Jobs and Pods) that are the same for all kinds. Each plugin adds the label
/// "sync.konductor.io/KIND", which names a primitive, and annotations of its own.
namespace konductor::jobs {

inline constexpr const char* prefix = "sync.konductor.io/";
/// Makes a workload wait for what its annotations list.
inline constexpr const char* wait_label = "sync.konductor.io/wait";
/// Lists primitives as "KIND/NAME=UNITS, KIND/NAMESPACE/NAME".
inline constexpr const char* for_annotation = "sync.konductor.io/for";
/// A workload with this annotation stays suspended. Users set it together with `spec.suspend: true`.
inline constexpr const char* stop_annotation = "sync.konductor.io/stop";
/// The value of a stop_annotation that Konductor has set itself, and may therefore remove.
inline constexpr const char* stop_of_closing = "by-konductor-at-closing";
/// With the value "stop", a running Job is suspended when a primitive that it names closes.
inline constexpr const char* on_close_annotation = "sync.konductor.io/on-close";
/// The workload's priority in the queue. A higher number is served first.
inline constexpr const char* priority_annotation = "sync.konductor.io/priority";
/// A Job fails if it has waited this long.
inline constexpr const char* timeout_annotation = "sync.konductor.io/timeout";
/// A started Job fails if none of its containers has started after this time. The value "never" turns a default off.
inline constexpr const char* pending_timeout_annotation = "sync.konductor.io/pending-timeout";
/// "Fail" or "Wait": what a Job does when one of its dependencies fails.
inline constexpr const char* on_failure_annotation = "sync.konductor.io/on-failure";
/// "Finish" or "Cancel": what happens to a running Job when newer work with the same key replaces it.
inline constexpr const char* on_replace_annotation = "sync.konductor.io/on-replace";
/// With the value "TerminatingOrFailed", Konductor does not set the podReplacementPolicy of a Job to Failed.
inline constexpr const char* replacement_annotation = "sync.konductor.io/pod-replacement-policy";

/// Lists the UIDs of all claims that the workload was started with or has given back, separated by commas. No replica
/// starts the workload with a listed claim: a replica with a stale view may be about to delete that claim.
inline constexpr const char* started_annotation = "sync.konductor.io/started";
/// Prefix of a UID in the started_annotation: no work began under this claim.
inline constexpr const char* unused_mark = "unused-";
/// Holds the workload's UID from its start until its claims may be released. It is set only on workloads that keep
/// their claims while suspended. A copy of the workload has another UID, so the copy waits.
inline constexpr const char* running_annotation = "sync.konductor.io/running";
/// Says why the workload waits, as "REASON: MESSAGE".
inline constexpr const char* waiting_annotation = "sync.konductor.io/waiting";
/// Counts the grants that the workload has given back since its last start, while it waited for another grant.
inline constexpr const char* gave_back_annotation = "sync.konductor.io/gave-back";
/// Counts for how long a Job with the on_close_annotation has waited since its last start: see UsedTimeout.
inline constexpr const char* used_timeout_annotation = "sync.konductor.io/used-timeout";
/// Set on the workload's Pods: the fencing tokens of its grants, separated by commas.
inline constexpr const char* token_annotation = "sync.konductor.io/token";
/// Has the UID of a started workload that can create workloads of its own type. They inherit the label.
inline constexpr const char* run_label = "sync.konductor.io/run-uid";

/// Kueue starts and suspends workloads that have this label.
inline constexpr const char* queue_label = "kueue.x-k8s.io/queue-name";
/// Lists controllers, separated by commas. Kueue reserves no quota for a workload until the list is empty.
inline constexpr const char* admission_annotation = "kueue.x-k8s.io/admission-gated-by";
/// The name of this controller in the admission_annotation.
inline constexpr const char* admission_name = "sync.konductor.io/jobs";
/// A value for a number of units: one unit for each Pod that the workload runs at once.
inline constexpr const char* one_for_each_pod = "pods";

// Users write the inputs, and Konductor writes the outputs.
inline constexpr std::array input_annotations = {
    for_annotation,        stop_annotation,       priority_annotation,    timeout_annotation,
    on_failure_annotation, on_replace_annotation, replacement_annotation, pending_timeout_annotation,
    on_close_annotation};
inline constexpr std::array output_annotations = {started_annotation,     running_annotation, waiting_annotation,
                                                  gave_back_annotation,   token_annotation,   run_label,
                                                  used_timeout_annotation};

/// Returns whether the plugin loader forbids plugins to use this key.
constexpr bool is_reserved_key(std::string_view key) {
  return core::is_reserved_key(key.substr(std::string_view(prefix).size()));
}
static_assert(is_reserved_key(wait_label) && std::ranges::all_of(input_annotations, is_reserved_key) &&
              std::ranges::all_of(output_annotations, is_reserved_key));

}  // namespace konductor::jobs
