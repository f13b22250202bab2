#include "jobs/claims/blocked_locks.hpp"

#include <limits>

namespace konductor::jobs {

void BlockedLocks::put(const Lock& lock, const Waiter& waiter) {
  remove(waiter.key);
  by_key_.emplace(waiter.key, waits_.emplace(lock, waiter).first);
}

void BlockedLocks::remove(const std::string& key) {
  if (const auto known = by_key_.extract(key)) waits_.erase(known.mapped());
}

std::optional<BlockedLocks::Waiter> BlockedLocks::first_waiter(const Lock& lock, kube::MonoTime acknowledged_by) const {
  std::optional<Waiter> first;
  for (const Lock& needed : {Lock{lock.primitive}, lock}) {
    const auto head = waits_.lower_bound({needed, Waiter{std::numeric_limits<std::int64_t>::min()}});
    if (head == waits_.end() || head->first != needed) continue;
    const Waiter& waiter = head->second;
    if (waiter.acknowledged <= acknowledged_by && (!first || waiter < *first)) first = waiter;
  }
  return first;
}

}  // namespace konductor::jobs
