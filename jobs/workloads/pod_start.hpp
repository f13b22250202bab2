#pragma once

#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <optional>
#include <string>

/// Judges whether the work that Konductor has started has really begun.
namespace konductor::jobs {

/// A holder gets a Warning if none of its containers has started after this time.
inline constexpr kube::Duration pending_warning_after = std::chrono::minutes{10};

/// Why no container of a Pod has started.
struct PendingCause {
  enum class Kind {
    gated,        // the Pod has a scheduling gate of any controller, so it waits on purpose
    unscheduled,  // the Pod has no node
    container,    // the kubelet reports why a container cannot start, as for a missing image or Secret
    preparing     // the Pod has a node, and the kubelet reports no error. It may pull an image, or mount a volume
  };
  Kind kind = Kind::preparing;
  std::string reason = {};     // Kubernetes' word, such as "Unschedulable" or "ImagePullBackOff"; may be empty
  std::string message = {};    // Kubernetes' message as one line of bounded length; may be empty
  std::string container = {};  // only for Kind::container

  bool operator==(const PendingCause&) const = default;
};

/// Returns nothing if a container of the Pod runs or has run, init containers included, or if the Pod has finished.
[[nodiscard]] std::optional<PendingCause> pending_cause_of(const nlohmann::json& pod);

/// Returns the rest of a sentence about the Pod, such as "cannot be scheduled: Unschedulable: 0/3 nodes are available".
[[nodiscard]] std::string describe(const PendingCause& cause);

}  // namespace konductor::jobs
