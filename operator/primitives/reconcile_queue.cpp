#include "operator/primitives/reconcile_queue.hpp"

#include <algorithm>

namespace konductor::engine {
namespace {

kube::MonoTime deadline_of(const Entry& entry) {
  return std::min(entry.next_turn(), entry.stall.deadline());
}

}  // namespace

void TurnQueue::touch(Entry& entry) {
  if (touched_.insert(&entry).second) drop_deadline(positions_[&entry]);
}

void TurnQueue::forget(Entry& entry) {
  Position& position = positions_[&entry];
  drop_deadline(position);
  stop_waiting(entry, position);
  positions_.erase(&entry);
  touched_.erase(&entry);
  awaiting_view_.erase(&entry);
}

void TurnQueue::on_newer_view() {
  for (Entry* entry : std::exchange(awaiting_view_, {})) {
    entry->on_newer_view();
    touch(*entry);
  }
}

void TurnQueue::drop_deadline(Position& position) {
  if (position.deadline) deadlines_.erase(*position.deadline);
  position.deadline.reset();
}

void TurnQueue::stop_waiting(const Entry& entry, Position& position) {
  if (!position.waiting) return;
  Waiting& waiting = waiting_.at(entry.name.ns);
  waiting.erase(*position.waiting);
  if (waiting.empty()) waiting_.erase(entry.name.ns);
  position.waiting.reset();
}

/// An entry that still waits for room keeps its ticket.
void TurnQueue::file(Entry& entry) {
  Position& position = positions_[&entry];
  touched_.erase(&entry);
  drop_deadline(position);
  if (const auto at = deadline_of(entry); at != kube::MonoTime::max())
    position.deadline = deadlines_.emplace(at, &entry);
  if (entry.waits_for_newer_view()) awaiting_view_.insert(&entry);
  const auto ticket = position.waiting ? position.waiting->second : ++last_ticket_;
  stop_waiting(entry, position);
  if (const auto urgency = entry.deferred())
    waiting_[entry.name.ns].emplace(position.waiting.emplace(*urgency, ticket), &entry);
}

Entry* TurnQueue::take_waiting(const Outbox& outbox, std::uint64_t last_ticket) {
  if (!outbox.has_room(Urgency::grant)) return nullptr;
  auto ns = waiting_.upper_bound(last_namespace_);
  for (auto left = waiting_.size(); left > 0; --left, ++ns) {
    if (ns == waiting_.end()) ns = waiting_.begin();
    Entry* oldest = nullptr;
    auto ticket = last_ticket;
    for (const auto urgency : {Urgency::grant, Urgency::end, Urgency::tidy, Urgency::best_effort}) {
      const auto first = ns->second.lower_bound({urgency, 0});
      if (first == ns->second.end() || first->first.second > ticket || !outbox.has_room(first->first.first)) continue;
      oldest = first->second;
      ticket = first->first.second;
    }
    if (oldest == nullptr) continue;
    last_namespace_ = ns->first;
    stop_waiting(*oldest, positions_[oldest]);
    return oldest;
  }
  return nullptr;
}

void TurnQueue::run_round(const Outbox& outbox, kube::MonoTime now, const std::function<void(Entry&)>& visit) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) touch(*deadlines_.begin()->second);
  Entries due = touched_;
  const auto last_ticket = last_ticket_;
  while (Entry* entry = take_waiting(outbox, last_ticket)) {
    due.erase(entry);
    visit(*entry);
    file(*entry);
  }
  for (Entry* entry : due) {
    visit(*entry);
    file(*entry);
  }
}

kube::MonoTime TurnQueue::next_deadline() const {
  auto earliest = deadlines_.empty() ? kube::MonoTime::max() : deadlines_.begin()->first;
  for (const Entry* entry : touched_) earliest = std::min(earliest, deadline_of(*entry));
  return earliest;
}

}  // namespace konductor::engine
