#include "jobs/claims/wait_queues.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::jobs {

std::optional<std::string> WaitQueues::put(const std::string& key, std::optional<Demand> demand) {
  const bool was_first = is_first(key);
  auto before = members_.extract(key);
  if (before) {
    const Member& member = before.mapped();
    queues_.at(member.demand.queue).erase(rank_of(member));
    for (const auto& primitive : member.demand.primitives)
      starved_.erase({primitive, member.demand.created, member.number});
  }
  if (demand) {
    const Member& member = members_[key] = {std::move(*demand), before ? before.mapped().number : ++joined_};
    queues_[member.demand.queue].emplace(rank_of(member), key);
    if (member.demand.is_starved)
      for (const auto& primitive : member.demand.primitives)
        starved_.emplace(primitive, member.demand.created, member.number);
  }
  if (!before) return std::nullopt;
  const auto queue = queues_.find(before.mapped().demand.queue);
  if (queue->second.empty()) {
    queues_.erase(queue);
    return std::nullopt;
  }
  const std::string& first = queue->second.begin()->second;
  return was_first && first != key ? std::optional(first) : std::nullopt;
}

bool WaitQueues::is_first(const std::string& key) const {
  const auto member = members_.find(key);
  return member == members_.end() || queues_.at(member->second.demand.queue).begin()->second == key;
}

bool WaitQueues::insists(const std::string& key) const {
  const auto member = members_.find(key);
  if (member == members_.end() || !member->second.demand.is_starved) return false;
  const Member& self = member->second;
  return std::ranges::all_of(self.demand.primitives, [&](const std::string& primitive) {
    const auto own = starved_.find({primitive, self.demand.created, self.number});
    return own == starved_.begin() || std::get<std::string>(*std::prev(own)) != primitive;
  });
}

}  // namespace konductor::jobs
