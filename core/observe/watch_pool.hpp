#pragma once

#include "core/observe/watch_merger.hpp"
#include "core/observe/watch_quota.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace konductor::core {

/// Maps the watches that decisions need to fewer real watches, because each costs a connection and a goroutine in the
/// API server. Watches of one type merge within a namespace, then across the cluster, and then pass the WatchQuota.
class WatchPool {
 public:
  static constexpr std::size_t max_in_namespace = 8;  // more watches of one type than this merge into one
  static constexpr std::size_t max_in_cluster = 64;

  WatchPool(std::size_t max_watches, bool merges) : merges_(merges), quota_(max_watches) {}

  void add(const WatchTarget& needed);
  void remove(const WatchTarget& needed);
  /// Takes an event of a running watch. Returns the needed watches that get this event.
  std::vector<WatchTarget> route(const WatchTarget& source, const kube::ViewEvent& event);
  /// Starts and stops watches. Call this after the functions above. Returns the namespaces that just ran out of quota.
  std::vector<std::string> reconcile();

  [[nodiscard]] const WatchQuota& quota() const { return quota_; }

 private:
  [[nodiscard]] bool may_merge(const WatchTarget& target) const { return merges_ && target.label_selector.empty(); }

  bool merges_;
  WatchMerger in_namespace_{{/*across_namespaces=*/false, max_in_namespace, max_in_namespace, max_in_namespace}};
  // `max_starting` is unlimited here: watches that wait for their namespace's quota must not delay other namespaces.
  WatchMerger in_cluster_{{/*across_namespaces=*/true, max_in_cluster, /*max_own=*/2 * max_in_cluster, SIZE_MAX}};
  WatchQuota quota_;
  std::uint32_t serial_ = 0;
};

}  // namespace konductor::core
