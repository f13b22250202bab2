#pragma once

#include "core/model/plan.hpp"
#include "core/model/work_result.hpp"
#include "kube/client/clock.hpp"
#include "kube/client/retry.hpp"
#include "kube/client/store.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>

namespace konductor::engine {

/// Returns the state of the Pod with this UID. `pod` is the Pod that has its name now.
[[nodiscard]] core::PodState state_of_pod(const nlohmann::json& pod, const std::string& uid);

/// Tracks which Pods are running, from a metadata watch of unfinished Pods. A Pod that leaves the watch has finished or
/// was deleted, and both are final. A Pod that the watch has never shown needs a lookup: a GET by its name. The results
/// of lookups are kept only for Pods that a claim refers to. `uid` is always the UID of a Pod.
class PodTracker {
 public:
  // These functions take the events of the watch of Pods.
  void begin() { alive_.begin_list(); }
  /// Returns true if the Pod was not known to be alive, or has begun to terminate. It is always false during a list.
  bool apply(const std::string& uid, std::uint64_t rv, bool is_terminating = false);
  /// `was_terminating` is about the Pod's last state before it finished, which is the state that the event has.
  void remove(const std::string& uid, std::uint64_t rv, bool was_terminating = false);
  void finish_list(std::uint64_t rv);
  void progress(std::uint64_t rv) noexcept;

  /// Adds a reference from the claim to the Pod, which lasts until forget_claim(). A claim counts only once, however
  /// often this is called for it. An empty `uid` means that the claim names no Pod.
  void refer(const std::string& uid, const std::string& claim_uid);
  void forget_claim(const std::string& claim_uid);
  void refer(const std::string& uid);
  /// Removes a reference to this Pod. Returns true if it was the last one.
  bool forget(const std::string& uid);

  /// Stores the result of a lookup: alive, succeeded, failed or gone. `rv` is the resourceVersion that was read.
  void set_state(const std::string& uid, core::PodState state, std::uint64_t rv);
  /// Stores how the Pod has ended, according to a lookup. Does nothing while the Pod is not known to have ended.
  void set_result(const std::string& uid, core::WorkResult result);
  /// Returns nothing until a lookup has read the Pod after its end.
  [[nodiscard]] std::optional<core::WorkResult> result(const std::string& uid) const;
  /// Call these when a lookup is sent, and when it has succeeded or failed.
  void begin_lookup(const std::string& uid) { lookups_in_flight_.insert(uid); }
  void end_lookup(const std::string& uid) { lookups_in_flight_.erase(uid); }
  /// Returns when to look up a Pod that has ended, or for which is_unresolved() is true. max(): a lookup is in flight.
  [[nodiscard]] kube::MonoTime next_lookup(const std::string& uid, kube::MonoTime now) const;
  /// Returns the back-off for lookups of the Pod. A claim must refer to the Pod.
  [[nodiscard]] kube::Retry& retry(const std::string& uid) { return referenced_.at(uid).retry; }

  /// Returns the state of a Pod that a claim refers to. Callers treat `unknown` as alive.
  [[nodiscard]] core::PodState state(const std::string& uid) const;
  /// Returns true if the watch shows the Pod. The watch will then also report the Pod's end, which a lookup cannot.
  [[nodiscard]] bool is_in_watch(const std::string& uid) const { return alive_.objects().contains(uid); }
  /// Returns true if the watch has shown the Pod with a deletionTimestamp.
  [[nodiscard]] bool was_deleted_while_running(const std::string& uid) const;
  [[nodiscard]] std::uint64_t rv() const noexcept { return rv_; }
  /// Returns true if the watch does not show the Pod, and no lookup has found that the Pod has ended.
  [[nodiscard]] bool is_unresolved(const std::string& uid) const;
  /// Returns true if an unresolved Pod was never looked up, or if the watch should show it by now, but does not.
  [[nodiscard]] bool needs_lookup(const std::string& uid) const;
  [[nodiscard]] bool is_synced() const noexcept { return alive_.is_synced(); }
  [[nodiscard]] bool is_referenced(const std::string& uid) const { return referenced_.contains(uid); }

 private:
  struct ReferencedPod {
    core::PodState state = core::PodState::unknown;
    std::uint64_t rv = 0;  // resourceVersion of the last lookup
    int references = 0;
    bool was_terminating = false;  // when it left the watch
    std::optional<core::WorkResult> result;
    kube::Retry retry;
  };

  kube::Store<std::unordered_map<std::string, bool>> alive_;  // the Pods that the watch shows; true: terminating
  std::unordered_map<std::string, ReferencedPod> referenced_;
  std::unordered_map<std::string, std::string> pod_of_;  // UIDs of Pods by the UIDs of claims
  std::unordered_set<std::string> lookups_in_flight_;
  std::uint64_t rv_ = 0;  // the resourceVersion that the watch has reached
};

}  // namespace konductor::engine
