#include "jobs/controller/reconcile_queue.hpp"

#include "jobs/workloads/annotation_values.hpp"

#include <algorithm>
#include <limits>

// A workload moves through two stages. add() puts it into timers_. When its time has come, take() moves it to the queue
// of its namespace. take() then returns the first workload of the first queue in heads_ whose namespace may send a
// request.
namespace konductor::jobs {

namespace {

constexpr std::int64_t first_rank = std::numeric_limits<std::int64_t>::min();

std::int64_t rank_in_queue(const KnownWorkload& known) {
  if (!known.workload->is_waiting() || std::ranges::any_of(known.claims, &ManagedClaim::holds)) return first_rank;
  const auto priority = parse_integer(known.workload->annotation(priority_annotation)).value_or(0);
  return -std::max(priority, first_rank + 1);
}

}  // namespace

void ReconcileQueue::add(const std::string& key, kube::MonoTime at) {
  const auto* known = view_.find(key);
  if (known != nullptr && known->workload)
    put({at, rank_in_queue(*known), known->workload->created, known->first_rv, key});
  else
    put({at, first_rank, /*created=*/0, /*first_rv=*/0, key});
}

void ReconcileQueue::add_first(const std::string& key) {
  put({kube::MonoTime::min(), first_rank, /*created=*/0, /*first_rv=*/0, key});
}

/// If the workload has an earlier entry, that one stays.
void ReconcileQueue::put(Entry entry) {
  const auto [stored, is_new] = by_key_.try_emplace(std::get<std::string>(entry));
  if (!is_new) {
    if (stored->second <= entry) return;
    const bool was_timer = timers_.erase(stored->second) > 0;
    if (!was_timer) dequeue(stored->second, /*is_taken=*/false);
  }
  stored->second = entry;
  timers_.insert(std::move(entry));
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
