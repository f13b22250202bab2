#include "jobs/controller/reconcile_queue.hpp"

#include <algorithm>

// A workload moves through two stages. add() puts it into timers_. When its time has come, take() moves it to the queue
// of its namespace. take() then returns the first workload of the first queue in heads_ whose namespace may send a
// request.
namespace konductor::jobs {

void ReconcileQueue::add(const std::string& key, kube::MonoTime at) {
  const auto [stored, is_new] = by_key_.try_emplace(key);
  Entry& entry = stored->second;
  if (!is_new) {
    if (std::get<kube::MonoTime>(entry) <= at) return;
    const bool was_timer = timers_.erase(entry) > 0;
    if (!was_timer) dequeue(entry, /*is_taken=*/false);
  }
  // The age of the workload orders entries with the same due time. A workload whose state is unknown counts as oldest.
  const auto* known = view_.find(key);
  if (known != nullptr && known->workload)
    entry = Entry{at, known->workload->created, known->first_rv, key};
  else
    entry = Entry{at, /*created=*/0, /*first_rv=*/0, key};
  timers_.insert(entry);
}

std::optional<kube::MonoTime> ReconcileQueue::next_time() const {
  if (outbox_.is_full()) return std::nullopt;
  const Entry* next = first_with_capacity();
  if (next == nullptr && !timers_.empty()) next = &*timers_.begin();
  return next == nullptr ? std::nullopt : std::optional(std::get<kube::MonoTime>(*next));
}

std::optional<std::string> ReconcileQueue::take(kube::MonoTime now) {
  if (outbox_.is_full()) return std::nullopt;
  while (!timers_.empty() && std::get<kube::MonoTime>(*timers_.begin()) <= now)
    enqueue(std::move(timers_.extract(timers_.begin()).value()));
  const Entry* next = first_with_capacity();
  if (next == nullptr) return std::nullopt;
  auto taken = by_key_.extract(std::get<std::string>(*next));
  ++taken_;
  dequeue(taken.mapped(), /*is_taken=*/true);
  return std::move(taken.key());
}

/// Unless the outbox is full, this skips only namespaces that have a request in flight.
const ReconcileQueue::Entry* ReconcileQueue::first_with_capacity() const {
  const auto found = std::ranges::find_if(heads_, [this](const auto& head) {
    return outbox_.has_capacity(namespace_in(std::get<std::string>(head.second)));
  });
  return found == heads_.end() ? nullptr : &found->second;
}

void ReconcileQueue::enqueue(Entry entry) {
  const std::uint64_t current_round = taken_ / batch_size;
  std::string ns = namespace_in(std::get<std::string>(entry));
  Queue& queue = queues_.try_emplace(std::move(ns), Queue{.round = current_round}).first->second;
  if (!queue.due.empty()) heads_.erase({queue.round, *queue.due.begin()});
  queue.due.insert(std::move(entry));
  heads_.emplace(queue.round, *queue.due.begin());
}

void ReconcileQueue::dequeue(const Entry& entry, bool is_taken) {
  const auto found = queues_.find(namespace_in(std::get<std::string>(entry)));
  Queue& queue = found->second;
  heads_.erase({queue.round, *queue.due.begin()});
  queue.due.erase(entry);
  if (is_taken) {
    ++queue.taken;
    if (queue.taken % batch_size == 0) queue.round = taken_ / batch_size + 1;
  }
  if (queue.due.empty())
    queues_.erase(found);
  else
    heads_.emplace(queue.round, *queue.due.begin());
}

}  // namespace konductor::jobs
