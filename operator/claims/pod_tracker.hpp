#pragma once

#include "core/model/plan.hpp"
#include "kube/client/clock.hpp"
#include "kube/client/retry.hpp"
#include "kube/client/store.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace konductor::engine {

/// Tracks which Pods are running. It follows a watch of the metadata of Pods that have not finished. If a Pod leaves
/// the watch, it has finished or was deleted, and both are final. If the watch has never shown a Pod, the operator asks
/// for it by name before it concludes anything. Pods that no claim names are forgotten.
class PodTracker {
 public:
  // These functions take the events of the watch of Pods.
  void begin();
  /// Returns true if the Pod was not known to be alive. It is always false during a list.
  bool apply(const std::string& uid, std::uint64_t rv);
  void remove(const std::string& uid, std::uint64_t rv);
  void finish_list(std::uint64_t rv);
  void progress(std::uint64_t rv) noexcept;

  /// Notes that this claim names this Pod. That lasts until forget_claim().
  void refer(const std::string& uid, const std::string& claim_uid);
  void forget_claim(const std::string& claim_uid);
  /// Adds a reference to this Pod.
  void refer(const std::string& uid);
  /// Removes a reference to this Pod. Returns true if it was the last one.
  bool forget(const std::string& uid);

  /// Takes the answer to a question about a Pod: alive, succeeded, failed or gone. `rv` is the resourceVersion at which
  /// the Pod was read.
  void learn(const std::string& uid, core::PodState state, std::uint64_t rv);
  /// Call these when a question about a Pod is sent, and when it was answered or has failed.
  void begin_question(const std::string& uid) { asked_.insert(uid); }
  void end_question(const std::string& uid) { asked_.erase(uid); }
  /// Returns when to ask for this Pod. is_unresolved() must be true for it. max(): only after the last question is
  /// answered.
  [[nodiscard]] kube::MonoTime next_question(const std::string& uid, kube::MonoTime now) const;
  /// Returns the back-off for questions about this Pod. A claim must name the Pod.
  [[nodiscard]] kube::Retry& retry(const std::string& uid) { return named_.at(uid).retry; }

  /// Returns the state of a Pod that a claim names. `unknown` counts as alive.
  [[nodiscard]] core::PodState state(const std::string& uid) const;
  /// Returns true if the watch shows the Pod. Unlike an answer, the watch also tells when the Pod has ended.
  [[nodiscard]] bool is_shown(const std::string& uid) const { return alive_.objects().contains(uid); }
  /// Returns true if the watch does not show the Pod, and no answer has said that it has ended.
  [[nodiscard]] bool is_unresolved(const std::string& uid) const;
  /// Returns true if the Pod must be read now. Nobody has read it yet, or the watch has caught up with the last answer
  /// and still does not show the Pod.
  [[nodiscard]] bool wants_question(const std::string& uid) const;
  [[nodiscard]] bool is_synced() const noexcept { return alive_.is_synced(); }
  [[nodiscard]] bool is_named(const std::string& uid) const { return named_.contains(uid); }

 private:
  struct Known {
    core::PodState state = core::PodState::unknown;
    std::uint64_t at = 0;  // resourceVersion of the last answer
    int claims = 0;
    kube::Retry retry;
  };

  kube::Store<std::unordered_set<std::string>> alive_;  // UIDs of the Pods that the watch shows
  std::unordered_map<std::string, Known> named_;
  std::unordered_map<std::string, std::string> pod_of_;  // UIDs of Pods by the UIDs of claims
  std::unordered_set<std::string> asked_;
  std::uint64_t rv_ = 0;
};

}  // namespace konductor::engine
