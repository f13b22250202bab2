#include "core/decision/turns.hpp"

#include <algorithm>
#include <compare>
#include <cstddef>
#include <functional>
#include <queue>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

namespace konductor::core {
namespace {

constexpr std::size_t max_remembered_namespaces = 100;  // namespaces in a ledger

/// In microseconds. Kinds that sort their claims themselves have the same time and rule (plugins/order/line.cpp).
constexpr std::int64_t max_deferral = 300'000'000;

/// The claims of one namespace. A claim that has got its place in the order counts as granted.
struct Queue {
  std::int64_t last_token = 0;
  std::int64_t held = 0;
  std::int64_t newest_grant = 0;  // among its holders
  std::size_t last_position = 0;  // of its last waiting claim in the order so far, from 1; 0: it has none
  ClaimIndex::Ordered waiting;    // those of the current priority, by age
  std::size_t placed = 0;         // how many of `waiting` are in the order

  void hold(std::int64_t units, std::int64_t granted_at) {
    held += units;
    newest_grant = std::max(newest_grant, granted_at);
  }
};

/// The lowest Turn is next.
struct Turn {
  std::int64_t held = 0;
  std::size_t last_position = 0;
  std::int64_t last_token = 0;
  std::size_t queue = 0;  // the queues of a priority are numbered by the age of their first claims
  auto operator<=>(const Turn&) const = default;
};

/// Returns the units that a grant adds to its namespace. The bound keeps their sum from overflowing.
std::int64_t counted_units(const KindDeclaration& kind, std::int64_t units) {
  constexpr std::int64_t max_units = std::int64_t{1} << 31U;
  return kind.consumes() ? 0 : std::clamp<std::int64_t>(units, 1, max_units);
}

/// Appends the waiting claims of one priority, and leaves `queues` empty.
void append_in_turn(std::vector<Queue*>& queues, const KindDeclaration& kind, std::int64_t now,
                    ClaimIndex::Ordered& ordered) {
  const auto turn_of = [&](std::size_t index) {
    const Queue& queue = *queues[index];
    const auto since = std::max(queue.newest_grant, queue.waiting[queue.placed]->claim.queued_at());
    return Turn{since <= now - max_deferral ? 0 : queue.held, queue.last_position, queue.last_token, index};
  };
  std::priority_queue<Turn, std::vector<Turn>, std::greater<>> turns;
  for (std::size_t index = 0; index < queues.size(); ++index) turns.push(turn_of(index));
  while (!turns.empty()) {
    const std::size_t index = turns.top().queue;
    turns.pop();
    Queue& queue = *queues[index];
    ordered.push_back(queue.waiting[queue.placed++]);
    queue.hold(counted_units(kind, ordered.back()->claim.spec.units), now);
    queue.last_position = ordered.size();
    if (queue.placed < queue.waiting.size()) turns.push(turn_of(index));
  }
  for (Queue* queue : queues) {
    queue->waiting.clear();
    queue->placed = 0;
  }
  queues.clear();
}

}  // namespace

std::int64_t last_token_of(const std::string& ns, const std::map<std::string, std::int64_t>& served) {
  const auto last = served.find(ns);
  return last == served.end() ? 0 : last->second;
}

ClaimIndex::Ordered in_turn(const ClaimIndex::Ordered& claims, const KindDeclaration& kind, const Ledger& ledger,
                            kube::WallTime now) {
  const std::int64_t time = now.time_since_epoch().count();
  std::unordered_set<std::string_view> recorded;  // UIDs
  for (const auto& grant : ledger.pending) recorded.insert(grant.uid);
  const auto is_recorded = [&recorded](const Claim& claim) {
    return claim.status.phase == Phase::pending && recorded.contains(claim.metadata.uid);
  };
  std::map<std::string_view, Queue> namespaces;
  for (const auto* known : claims) {
    const Claim& claim = known->claim;
    if (holds(claim.status.phase)) {
      namespaces[claim.metadata.name.ns].hold(counted_units(kind, claim.status.held_units), claim.status.granted_time);
    } else if (is_recorded(claim)) {
      namespaces[claim.metadata.name.ns].hold(counted_units(kind, claim.spec.units), time);
    }
  }

  ClaimIndex::Ordered ordered;
  ordered.reserve(claims.size());
  std::vector<Queue*> queues;  // those with waiting claims of `priority`
  std::int64_t priority = 0;
  for (auto* known : claims) {
    const Claim& claim = known->claim;
    if (claim.status.phase != Phase::pending || claim.status.is_reserved || is_recorded(claim)) {
      ordered.push_back(known);  // the order of holders does not matter, and reserved claims have had their turn
      continue;
    }
    // The claims of one priority are adjacent, so the previous priority is complete when another one begins.
    if (claim.spec.priority != priority) {
      append_in_turn(queues, kind, time, ordered);
      priority = claim.spec.priority;
    }
    Queue& queue = namespaces[claim.metadata.name.ns];
    if (queue.waiting.empty()) {
      queue.last_token = last_token_of(claim.metadata.name.ns, ledger.served);
      queues.push_back(&queue);
    }
    queue.waiting.push_back(known);
  }
  append_in_turn(queues, kind, time, ordered);
  return ordered;
}

void note_turns(Ledger& ledger, std::int64_t last_token) {
  for (const auto& grant : ledger.pending) {
    if (grant.token <= last_token) continue;
    std::string ns = grant.claim.substr(0, grant.claim.find('/'));
    auto& token = ledger.served[std::move(ns)];
    token = std::max(token, grant.token);
  }
  while (ledger.served.size() > max_remembered_namespaces) {
    const auto oldest = std::ranges::min_element(ledger.served, {}, [](const auto& entry) { return entry.second; });
    ledger.served.erase(oldest);
  }
}

}  // namespace konductor::core
