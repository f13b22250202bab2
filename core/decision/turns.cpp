#include "core/decision/turns.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::core {
namespace {

constexpr std::size_t max_remembered_namespaces = 100;  // namespaces in a ledger

/// The waiting claims of one namespace and one priority, by age.
struct Queue {
  std::int64_t last_token = 0;
  ClaimIndex::Ordered claims;
};

/// Appends the claims of one priority round-robin, and leaves `queues` empty.
void append_round_robin(std::vector<Queue>& queues, ClaimIndex::Ordered& ordered) {
  const ClaimIndex::ServedFirst before;
  std::ranges::sort(queues, [&before](const Queue& lhs, const Queue& rhs) {
    if (lhs.last_token != rhs.last_token) return lhs.last_token < rhs.last_token;
    return before(lhs.claims.front(), rhs.claims.front());
  });
  for (std::size_t round = 0; !queues.empty(); ++round) {
    for (const auto& queue : queues) ordered.push_back(queue.claims[round]);
    // Drop exhausted queues, so that later rounds do not visit all namespaces.
    std::erase_if(queues, [round](const Queue& queue) { return queue.claims.size() == round + 1; });
  }
}

}  // namespace

std::int64_t last_token_of(const std::string& ns, const std::map<std::string, std::int64_t>& served) {
  const auto last = served.find(ns);
  return last == served.end() ? 0 : last->second;
}

ClaimIndex::Ordered in_turn(const ClaimIndex::Ordered& claims, const std::map<std::string, std::int64_t>& served) {
  ClaimIndex::Ordered ordered;
  ordered.reserve(claims.size());
  std::vector<Queue> queues;
  std::map<std::string_view, std::size_t> queue_indexes;  // of each namespace in `queues`
  std::int64_t priority = 0;
  for (auto* known : claims) {
    const Claim& claim = known->claim;
    if (claim.status.phase != Phase::pending || claim.status.is_reserved) {
      ordered.push_back(known);  // the order of holders does not matter, and reserved claims have had their turn
      continue;
    }
    // The claims of one priority are adjacent, so the previous priority is complete when another one begins.
    if (claim.spec.priority != priority) {
      append_round_robin(queues, ordered);
      queue_indexes.clear();
      priority = claim.spec.priority;
    }
    const auto [index, is_new] = queue_indexes.try_emplace(claim.metadata.name.ns, queues.size());
    if (is_new) queues.push_back({last_token_of(claim.metadata.name.ns, served), {}});
    queues[index->second].claims.push_back(known);
  }
  append_round_robin(queues, ordered);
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
