#pragma once

#include "jobs/controller/machine_parts.hpp"
#include "jobs/controller/pod_lists.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace konductor::jobs {

/// Finds out when no Pod of a Job runs any more, so that its claims can go. It lists the nested workloads, then the
/// objects that create the Pods, and then the Pods. Each list counts only if those before it have shown an end.
class TerminationCheck {
 public:
  explicit TerminationCheck(const MachineParts& parts) : use_(parts) {}

  /// Call this when the request that starts the Job is sent.
  void on_start(const std::string& key, kube::MonoTime now) { jobs_[key].started = now; }
  /// Call this when the Job says that it never starts with this claim. No Pod has used the claim.
  void on_unused(const std::string& key, const std::string& claim_uid);
  /// Drops what the lists have shown. Call this whenever the Job may get new Pods.
  void reset(const std::string& key);

  /// Returns whether no Pod can still work under the claim. Otherwise sends the next list, or makes the Job due then.
  bool confirm_end(const KnownJob& known, const KeptClaim& claim, kube::Now now);

  void forget(const std::string& key) { jobs_.erase(key); }

 private:
  /// What the lists have shown.
  struct Progress {
    std::optional<kube::MonoTime> next_list;  // absent: the check has not begun
    std::size_t nested_ended = 0;             // how many of the nested_lists() have shown an end
    std::string pod_selector;                 // empty: more Pods may be created
    bool pods_ended = false;
  };
  struct PerJob {
    kube::MonoTime started = kube::MonoTime::min();    // when this process last started the Job
    std::set<std::string> unused_claims;               // UIDs
    kube::PagedList pages{kube::ListOptions{}.limit};  // of the list in progress
    Members members;                                   // on its pages so far
    Progress progress;
  };

  bool confirm_end_of_pod(const KnownJob& known, const std::string& key, kube::Now now);
  Result<Answered> take_parts(const KeptClaim& claim, const Result<nlohmann::json>& page, kube::Now now);
  void list_pods(const KeptClaim& claim, const std::string& selector);

  MachineParts use_;
  std::map<std::string, PerJob> jobs_;  // by their keys
};

}  // namespace konductor::jobs
