#include "jobs/claims/wait_queues.hpp"

#include <algorithm>
#include <iterator>

namespace konductor::jobs {

WaitQueues::Keys WaitQueues::put(const std::string& key, std::optional<Demand> demand) {
  const auto old = entries_.find(key);
  if (old == entries_.end() ? !demand : demand == old->second) return {};
  Keys changed;
  // The previous queue stays for now, even if it is empty, because the new demand may rejoin it.
  const auto previous = entries_.extract(key);
  if (previous) remove(key, previous.mapped());
  if (demand) {
    add(key, *demand);
    rebalance(demand->queue, changed);
    entries_.emplace(key, std::move(*demand));
  }
  if (previous) rebalance(previous.mapped().queue, changed);
  std::erase(changed, key);
  return changed;
}

WaitQueues::Keys WaitQueues::widen(const std::string& key) {
  const auto entry = entries_.find(key);
  if (entry == entries_.end()) return {};
  Queue& queue = queues_.at(entry->second.queue);
  ++queue.width;
  ++queue.passed;
  const std::string oldest = queue.by_age.begin()->second;
  const bool lets_oldest_ask = queue.passed == max_passed && oldest != key;
  Keys changed = put(key, std::nullopt);
  if (lets_oldest_ask) changed.push_back(oldest);
  return changed;
}

WaitQueues::Keys WaitQueues::narrow(const std::string& key, const std::string& primitive) {
  const auto entry = entries_.find(key);
  if (entry == entries_.end()) return {};
  Queue& queue = queues_.at(entry->second.queue);
  queue.width = 1;
  queue.bottleneck = primitive;
  Keys changed;
  rebalance(entry->second.queue, changed);
  return changed;
}

void WaitQueues::remove(const std::string& key, const Demand& demand) {
  const Age age{demand.since, key};
  Queue& queue = queues_.at(demand.queue);
  queue.askers.erase({-demand.priority, age});
  queue.others.erase({-demand.priority, age});
  if (*queue.by_age.begin() == age) queue.passed = 0;
  queue.by_age.erase(age);
  for (const auto& primitive : demand.primitives) starved_.erase({primitive, age});
}

void WaitQueues::add(const std::string& key, const Demand& demand) {
  const Age age{demand.since, key};
  Queue& queue = queues_.try_emplace(demand.queue, Queue{.width = first_width_}).first->second;
  const Rank rank{-demand.priority, age};
  const bool is_behind_askers = !queue.others.empty() && *queue.others.begin() < rank;
  (is_behind_askers ? queue.others : queue.askers).insert(rank);
  queue.by_age.insert(age);
  if (queue.by_age.size() > 1) queue.has_peers = true;
  if (!demand.is_starved) return;
  for (const auto& primitive : demand.primitives) starved_.emplace(primitive, age);
}

/// All of `askers` rank before all of `others`, so only the workloads at the border move.
void WaitQueues::rebalance(const std::string& name, Keys& changed) {
  const auto found = queues_.find(name);
  Queue& queue = found->second;
  const auto move_one = [&changed](std::set<Rank>& from, std::set<Rank>::iterator which, std::set<Rank>& to) {
    changed.push_back(which->second.second);
    to.insert(from.extract(which));
  };
  while (queue.askers.size() > queue.width) move_one(queue.askers, std::prev(queue.askers.end()), queue.others);
  while (queue.askers.size() < queue.width && !queue.others.empty())
    move_one(queue.others, queue.others.begin(), queue.askers);
  if (queue.askers.empty()) queues_.erase(found);
}

const WaitQueues::Queue* WaitQueues::queue_of(const std::string& key) const {
  const auto entry = entries_.find(key);
  return entry == entries_.end() ? nullptr : &queues_.at(entry->second.queue);
}

bool WaitQueues::may_ask(const std::string& key) const {
  const Queue* queue = queue_of(key);
  if (queue == nullptr) return true;
  if (queue->passed >= max_passed && queue->by_age.begin()->second == key) return true;
  const Demand& demand = entries_.at(key);
  return queue->askers.contains({-demand.priority, {demand.since, key}});
}

bool WaitQueues::has_peers(const std::string& key) const {
  const Queue* queue = queue_of(key);
  return queue != nullptr && queue->has_peers;
}

std::optional<std::string> WaitQueues::bottleneck_of(const std::string& key) const {
  const Queue* queue = queue_of(key);
  return queue == nullptr ? std::nullopt : queue->bottleneck;
}

bool WaitQueues::insists(const std::string& key) const {
  const auto entry = entries_.find(key);
  if (entry == entries_.end() || !entry->second.is_starved) return false;
  const Demand& demand = entry->second;
  return std::ranges::all_of(demand.primitives, [&](const std::string& primitive) {
    // starved_ is sorted by primitive, then by age. So the oldest workload is the first element of its primitive.
    const auto own = starved_.find({primitive, {demand.since, key}});
    return own == starved_.begin() || std::prev(own)->first != primitive;
  });
}

}  // namespace konductor::jobs
