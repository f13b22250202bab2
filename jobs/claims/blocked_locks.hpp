#pragma once

#include "kube/client/clock.hpp"

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace konductor::jobs {

/// Knows for which held grants the workloads of this controller wait. From that a workload learns where it would have
/// to wait, before it takes another lock in vain.
class BlockedLocks {
 public:
  struct Lock {
    std::string primitive;                     // see primitive_path()
    std::optional<std::string> identity = {};  // such as a key
    auto operator<=>(const Lock&) const = default;
  };
  /// The first members order waiters as a primitive does by default.
  struct Waiter {
    std::int64_t negated_priority = 0;
    std::int64_t since = 0;  // as in Demand
    std::string key = {};
    kube::MonoTime acknowledged{};  // when the operator's answer that the claim waits was first seen
    auto operator<=>(const Waiter&) const = default;
  };

  /// `lock` has an identity only if the claim waits for holders of that identity, and not for the whole primitive.
  void put(const Lock& lock, const Waiter& waiter);
  void remove(const std::string& key);

  /// Returns the first workload that waits for what `lock` needs, if it has been waiting since `acknowledged_by`.
  [[nodiscard]] std::optional<Waiter> first_waiter(const Lock& lock, kube::MonoTime acknowledged_by) const;

 private:
  using Waits = std::set<std::pair<Lock, Waiter>>;
  Waits waits_;
  std::map<std::string, Waits::iterator> by_key_;
};

}  // namespace konductor::jobs
