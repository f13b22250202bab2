#pragma once

#include "core/model/participant.hpp"
#include "core/model/plan.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

/// A claim whose participant is its Pod's UID must stop counting when a controller replaces that Pod, because the
/// replacement arrives as another participant.
namespace konductor::engine {

/// What a GET of a Job says about the Job's Pods.
struct JobEvidence {
  bool exists = false;
  bool replaces_terminating = true;  // false: podReplacementPolicy is Failed
  bool has_failures = false;
  bool has_successes = false;
};

/// `job` is null if the Job does not exist.
[[nodiscard]] JobEvidence evidence_of(const nlohmann::json* job);

/// What is known about the Pod of one claim.
struct PodEvidence {
  enum class Watch { unseen, shown, left };  // in the watch of running Pods

  std::optional<core::PodController> controller = {};
  Watch watch = Watch::unseen;
  bool terminated = false;                        // the watch has shown that the Pod was deleted while it ran
  core::PodState read = core::PodState::unknown;  // by the last GET; unknown: there was none
  bool read_as_deleting = false;                  // that GET has shown a deletionTimestamp
  bool watch_covers_read = false;                 // the watch has reached the resourceVersion of that GET
  std::optional<JobEvidence> job = {};            // read after the Pod
};

enum class Fate {
  counts,
  finished,  // the claim counts, and will do so whatever happens to its Pod
  replaced,
  // In these cases the claim does not count yet.
  read_pod,
  read_job,
  await_watch
};

/// A claim counts only once the watch has passed the creation of its Pod. The watch has then also shown the end of the
/// Pod that this Pod replaces, so the two claims never count together.
[[nodiscard]] Fate fate_of(const PodEvidence& pod) noexcept;

}  // namespace konductor::engine
