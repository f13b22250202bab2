#include "jobs/claims/wait_queues.hpp"

#include <algorithm>
#include <utility>

namespace konductor::jobs {

std::optional<std::string> WaitQueues::put(const std::string& key, std::optional<Demand> demand) {
  const bool was_first = is_first(key);
  auto before = members_.extract(key);
  starved_.erase(key);
  if (before) queues_.at(before.mapped().demand.queue).erase(rank_of(before.mapped()));
  if (demand) {
    if (demand->is_starved) starved_.insert(key);
    const Member& member = members_[key] = {std::move(*demand), before ? before.mapped().number : ++joined_};
    queues_[member.demand.queue].emplace(rank_of(member), key);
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
  if (!starved_.contains(key)) return false;
  const Member& self = members_.at(key);
  return std::ranges::none_of(starved_, [&](const std::string& other_key) {
    const Member& other = members_.at(other_key);
    const auto& theirs = other.demand.primitives;
    return std::tie(other.demand.created, other.number) < std::tie(self.demand.created, self.number) &&
           std::ranges::find_first_of(theirs, self.demand.primitives) != theirs.end();
  });
}

}  // namespace konductor::jobs
