#pragma once

#include "core/model/reserved_keys.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

/// The labels and annotations of Jobs that are the same for all kinds. Plugins add "sync.konductor.io/KIND", which
/// names a primitive, and annotations for its units, its round, and a primitive that is made for the Job.
namespace konductor::jobs {

inline constexpr const char* prefix = "sync.konductor.io/";
/// Makes a Job wait for what its annotations list.
inline constexpr const char* wait_label = "sync.konductor.io/wait";
/// Lists primitives as "KIND/NAME=UNITS, KIND/NAMESPACE/NAME".
inline constexpr const char* for_annotation = "sync.konductor.io/for";
/// A Job with this annotation stays suspended: people set it together with `spec.suspend: true`.
inline constexpr const char* stop_annotation = "sync.konductor.io/stop";
inline constexpr const char* priority_annotation = "sync.konductor.io/priority";
inline constexpr const char* timeout_annotation = "sync.konductor.io/timeout";
inline constexpr const char* on_failure_annotation = "sync.konductor.io/on-failure";
inline constexpr const char* on_replace_annotation = "sync.konductor.io/on-replace";
inline constexpr const char* replacement_annotation = "sync.konductor.io/pod-replacement-policy";

/// Has the UIDs of all claims that the Job was ever started with, or has given back, separated by commas. It is never
/// started with one of them again: a replica with an old view may be about to delete that claim.
inline constexpr const char* started_annotation = "sync.konductor.io/started";
/// With this in front, a UID in the started_annotation says that no work began under the claim.
inline constexpr const char* unused_mark = "unused-";
/// Has the Job's own UID from its start until its claims may go. Only Jobs that keep their claims while they are
/// suspended have it. A copy of the Job has another UID, and so it waits.
inline constexpr const char* running_annotation = "sync.konductor.io/running";
/// Says why the Job waits, as "REASON: MESSAGE".
inline constexpr const char* waiting_annotation = "sync.konductor.io/waiting";
/// Counts the claims that the Job has given back since its last start, because it lacked another one.
inline constexpr const char* gave_back_annotation = "sync.konductor.io/gave-back";
/// The annotation of the Job's Pods: the fencing token, or all tokens in the order of the needs, with commas.
inline constexpr const char* token_annotation = "sync.konductor.io/token";
/// The label of a started Job whose type has WorkloadType::Pods::nested. Its value is the Job's own UID.
inline constexpr const char* run_label = "sync.konductor.io/run-uid";

/// Kueue starts and suspends Jobs that have this label.
inline constexpr const char* queue_label = "kueue.x-k8s.io/queue-name";
/// Lists controllers, separated by commas. Kueue reserves no quota for a Job until all have removed their names.
inline constexpr const char* admission_annotation = "kueue.x-k8s.io/admission-gated-by";
/// The name of this program in the admission_annotation.
inline constexpr const char* admission_name = "sync.konductor.io/jobs";
/// As a number of units: as many as the Job runs Pods at once.
inline constexpr const char* one_for_each_pod = "pods";

inline constexpr std::array input_annotations = {for_annotation,        stop_annotation,       priority_annotation,
                                                 timeout_annotation,    on_failure_annotation, on_replace_annotation,
                                                 replacement_annotation};
inline constexpr std::array written_by_program = {started_annotation,   running_annotation, waiting_annotation,
                                                  gave_back_annotation, token_annotation,   run_label};

/// Returns whether the plugin loader keeps plugins from taking this key.
constexpr bool is_reserved_key(std::string_view key) {
  return core::is_reserved_key(key.substr(std::string_view(prefix).size()));
}
static_assert(is_reserved_key(wait_label) && std::ranges::all_of(input_annotations, is_reserved_key) &&
              std::ranges::all_of(written_by_program, is_reserved_key));

}  // namespace konductor::jobs
