#include "operator/primitives/reconcile_queue.hpp"

#include <algorithm>

// An Entry holds its own schedule. This queue only indexes the schedules, so that a round need not look at each entry.
namespace konductor::engine {
namespace {

kube::MonoTime deadline_of(const Entry& entry) {
  return std::min(entry.next_reconcile(), entry.stall.deadline());
}

}  // namespace

void ReconcileQueue::touch(Entry& entry) {
  const bool is_new = touched_.insert(&entry).second;
  if (is_new) drop_deadline(positions_[&entry]);
}

void ReconcileQueue::forget(Entry& entry) {
  Position& position = positions_[&entry];
  drop_deadline(position);
  stop_waiting(entry, position);
  positions_.erase(&entry);
  touched_.erase(&entry);
  awaiting_view_.erase(&entry);
}

void ReconcileQueue::on_newer_view() {
  for (Entry* entry : std::exchange(awaiting_view_, {})) {
    entry->on_newer_view();
    touch(*entry);
  }
}

void ReconcileQueue::drop_deadline(Position& position) {
  if (position.deadline) deadlines_.erase(*position.deadline);
  position.deadline.reset();
}

void ReconcileQueue::stop_waiting(const Entry& entry, Position& position) {
  if (!position.waiting) return;
  Waiting& waiting = waiting_.at(entry.name.ns);
  waiting.erase(*position.waiting);
  if (waiting.empty()) waiting_.erase(entry.name.ns);
  position.waiting.reset();
}

/// An entry that still waits for a slot keeps its ticket.
void ReconcileQueue::reindex(Entry& entry) {
  Position& position = positions_[&entry];
  touched_.erase(&entry);
  drop_deadline(position);
  if (const auto at = deadline_of(entry); at != kube::MonoTime::max())
    position.deadline = deadlines_.emplace(at, &entry);
  if (entry.waits_for_newer_view()) awaiting_view_.insert(&entry);
  const auto ticket = position.waiting ? position.waiting->second : ++last_ticket_;
  stop_waiting(entry, position);
  if (const auto priority = entry.deferred()) {
    position.waiting.emplace(*priority, ticket);
    waiting_[entry.name.ns].emplace(*position.waiting, &entry);
  }
}

/// Removes the next entry that has a free slot, or returns null. Tickets above `last_ticket` wait for the next round.
Entry* ReconcileQueue::take_waiting(const Outbox& outbox, std::uint64_t last_ticket) {
  if (!outbox.has_free_slot(Priority::grant)) return nullptr;
  // Visit each namespace once, beginning after the namespace that got the last slot.
  auto ns = waiting_.upper_bound(last_namespace_);
  for (auto remaining = waiting_.size(); remaining > 0; --remaining, ++ns) {
    if (ns == waiting_.end()) ns = waiting_.begin();
    Entry* oldest = nullptr;
    auto ticket = last_ticket;
    for (const auto priority : {Priority::grant, Priority::end, Priority::cleanup, Priority::best_effort}) {
      // This finds the lowest ticket of this priority, or else of the next priority that has a waiting entry.
      const auto first = ns->second.lower_bound({priority, 0});
      if (first == ns->second.end()) continue;
      const auto [first_priority, first_ticket] = first->first;
      if (first_ticket > ticket || !outbox.has_free_slot(first_priority)) continue;
      oldest = first->second;
      ticket = first_ticket;
    }
    if (oldest == nullptr) continue;
    last_namespace_ = ns->first;
    stop_waiting(*oldest, positions_[oldest]);
    return oldest;
  }
  return nullptr;
}

void ReconcileQueue::run_round(const Outbox& outbox, kube::MonoTime now, const std::function<void(Entry&)>& visit) {
  // touch() removes the entry from `deadlines_`, so this loop ends.
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) touch(*deadlines_.begin()->second);
  // The visits change `touched_` and issue new tickets. These two copies limit the round to one visit for each entry.
  Entries due = touched_;
  const auto last_ticket = last_ticket_;
  while (Entry* entry = take_waiting(outbox, last_ticket)) {
    due.erase(entry);
    visit(*entry);
    reindex(*entry);
  }
  for (Entry* entry : due) {
    visit(*entry);
    reindex(*entry);
  }
}

kube::MonoTime ReconcileQueue::next_deadline() const {
  auto earliest = deadlines_.empty() ? kube::MonoTime::max() : deadlines_.begin()->first;
  for (const Entry* entry : touched_) earliest = std::min(earliest, deadline_of(*entry));
  return earliest;
}

}  // namespace konductor::engine
