#include "jobs/workloads/pod_start.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>
#include <vector>

namespace konductor::jobs {
namespace {

constexpr std::size_t max_reason_bytes = 64;
constexpr std::size_t max_cause_bytes = 512;

std::vector<const nlohmann::json*> container_statuses(const nlohmann::json& pod) {
  std::vector<const nlohmann::json*> statuses;
  for (const char* path : {"status.initContainerStatuses", "status.containerStatuses"}) {
    const auto* list = kube::find_path(pod, path);
    if (list == nullptr || !list->is_array()) continue;
    for (const auto& status : *list) statuses.push_back(&status);
  }
  return statuses;
}

bool has_container_started(const nlohmann::json* status) {
  for (const char* path : {"state.running", "state.terminated", "lastState.terminated"})
    if (kube::find_path(*status, path) != nullptr) return true;
  return kube::integer_at(*status, "restartCount") > 0;
}

/// `state` is a condition, or the waiting state of a container.
PendingCause cause_in(PendingCause::Kind kind, const nlohmann::json& state) {
  std::string message = kube::one_line(kube::text_at(state, "message"), max_cause_bytes);
  if (message.ends_with('.') && !message.ends_with("...")) message.pop_back();  // our sentence continues after it
  return {kind, kube::one_line(kube::text_at(state, "reason"), max_reason_bytes), std::move(message)};
}

}  // namespace

std::optional<PendingCause> pending_cause_of(const nlohmann::json& pod) {
  using Kind = PendingCause::Kind;
  const std::string& phase = kube::text_at(pod, "status.phase");
  const auto statuses = container_statuses(pod);
  if ((!phase.empty() && phase != "Pending") || std::ranges::any_of(statuses, has_container_started))
    return std::nullopt;

  if (const auto* gates = kube::find_path(pod, "spec.schedulingGates"); gates != nullptr && !gates->empty())
    return PendingCause{Kind::gated};
  const auto* scheduled = kube::condition_of(pod, "PodScheduled");
  // The reason SchedulingGated remains until the scheduler has seen that the scheduling gates are gone.
  if (scheduled != nullptr && kube::text_at(*scheduled, "status") == "False" &&
      kube::text_at(*scheduled, "reason") != "SchedulingGated")
    return cause_in(Kind::unscheduled, *scheduled);

  for (const auto* status : statuses) {
    const std::string& reason = kube::text_at(*status, "state.waiting.reason");
    if (reason.empty() || reason == "PodInitializing" || reason == "ContainerCreating") continue;
    PendingCause cause = cause_in(Kind::container, (*status)["state"]["waiting"]);
    cause.container = kube::one_line(kube::text_at(*status, "name"), max_reason_bytes);
    return cause;
  }
  return PendingCause{kube::text_at(pod, "spec.nodeName").empty() ? Kind::unscheduled : Kind::preparing};
}

std::string describe(const PendingCause& cause) {
  std::string details;
  for (const std::string* part : {&cause.reason, &cause.message})
    if (!part->empty()) details += ": " + *part;
  switch (cause.kind) {
    case PendingCause::Kind::gated: return "waits behind a scheduling gate";
    case PendingCause::Kind::unscheduled:
      return details.empty() ? "has no node, and no scheduler has said why" : "cannot be scheduled" + details;
    case PendingCause::Kind::container: return fmt::format("cannot run its container {}{}", cause.container, details);
    case PendingCause::Kind::preparing: break;
  }
  return "has a node, but may still wait for its image or a volume";
}

}  // namespace konductor::jobs
