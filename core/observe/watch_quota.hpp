#pragma once

#include "core/model/reasons.hpp"
#include "core/observe/watch_target.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace konductor::core {

/// Decides which watches may start, so that one tenant (namespace) cannot take them all. Only a few watches list at a
/// time, round-robin by tenant. A running watch is never stopped, because a new one would miss deleted objects.
class WatchQuota {
 public:
  enum class Shortage {
    none,
    beyond_share,  // three quarters of the watches are in use, and this tenant has its share
    exhausted      // all watches are in use
  };

  explicit WatchQuota(std::size_t max_watches) : max_watches_(max_watches) {}

  void add(const WatchTarget& target);
  void remove(const WatchTarget& target);
  void on_listed(const WatchTarget& target);  // call this when the first list of a watch is complete, or has failed
  /// Starts waiting watches. Call this after the functions above. Returns the tenants whose shortage has just begun.
  std::vector<std::string> admit();

  [[nodiscard]] const std::set<WatchTarget>& running() const { return running_; }
  /// Returns why this tenant's watches cannot start. Waiting for other lists to finish is no shortage.
  [[nodiscard]] Shortage shortage_of(const std::string& tenant) const;
  /// Returns a tenant's limit at `beyond_share`: 2% of the watches, but at least one.
  [[nodiscard]] std::size_t share() const { return std::max<std::size_t>(max_watches_ / 50, 1); }

 private:
  struct Tenant {
    std::set<WatchTarget> waiting;
    std::size_t running = 0;
    std::size_t load = 0;  // sum of load_of() of its lists in progress
    bool is_queued = false;
    bool was_short = false;
  };

  std::size_t max_watches_;
  std::map<std::string, Tenant> tenants_;
  std::deque<std::string> queue_;  // has each tenant with waiting watches
  std::set<WatchTarget> running_;
  std::set<WatchTarget> listing_;
  std::size_t load_ = 0;      // sum of the tenants' loads
  bool has_changed_ = false;  // admit() may be able to start a watch
};

}  // namespace konductor::core
