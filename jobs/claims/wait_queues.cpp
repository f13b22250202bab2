#include "jobs/claims/wait_queues.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::jobs {

std::optional<std::string> WaitQueues::put(const std::string& key, std::optional<Demand> demand) {
  const bool was_first = is_first(key);
  // The previous queue stays for now, even if it is empty, because the new demand may rejoin it.
  auto old_entry = entries_.extract(key);
  if (old_entry) {
    const Entry& entry = old_entry.mapped();
    queues_.at(entry.demand.queue).erase(rank_of(entry));
    for (const auto& primitive : entry.demand.primitives)
      starved_.erase({primitive, entry.demand.created, entry.number});
  }
  if (demand) {
    // The workload keeps its number, so that an update does not move it behind workloads of the same second.
    if (!old_entry) ++joined_;
    const std::uint64_t number = old_entry ? old_entry.mapped().number : joined_;
    Entry& entry = entries_[key];
    entry = {std::move(*demand), number};
    queues_[entry.demand.queue].emplace(rank_of(entry), key);
    if (entry.demand.is_starved)
      for (const auto& primitive : entry.demand.primitives)
        starved_.emplace(primitive, entry.demand.created, entry.number);
  }
  // Only in the workload's previous queue can another workload have become the first.
  if (!old_entry) return std::nullopt;
  const auto queue = queues_.find(old_entry.mapped().demand.queue);
  if (queue->second.empty()) {
    queues_.erase(queue);
    return std::nullopt;
  }
  const std::string& first = queue->second.begin()->second;
  return was_first && first != key ? std::optional(first) : std::nullopt;
}

bool WaitQueues::is_first(const std::string& key) const {
  const auto entry = entries_.find(key);
  return entry == entries_.end() || queues_.at(entry->second.demand.queue).begin()->second == key;
}

bool WaitQueues::insists(const std::string& key) const {
  const auto entry = entries_.find(key);
  if (entry == entries_.end() || !entry->second.demand.is_starved) return false;
  const Entry& self = entry->second;
  return std::ranges::all_of(self.demand.primitives, [&](const std::string& primitive) {
    // starved_ is sorted by primitive, then by age. So the oldest workload is the first element of its primitive.
    const auto own = starved_.find({primitive, self.demand.created, self.number});
    return own == starved_.begin() || std::get<std::string>(*std::prev(own)) != primitive;
  });
}

}  // namespace konductor::jobs
