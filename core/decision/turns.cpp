#include "core/decision/turns.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::core {
namespace {

constexpr std::size_t most_served = 100;  // namespaces in a ledger

/// The waiting claims of one namespace and one priority, by age.
struct Queue {
  std::int64_t last_token = 0;
  ClaimIndex::Ordered claims;
};

/// Appends claims of one priority, one of each namespace in turn.
void append_in_turn(std::vector<Queue>& queues, ClaimIndex::Ordered& line) {
  const ClaimIndex::ServedFirst before;
  std::ranges::sort(queues, [&before](const Queue& left, const Queue& right) {
    if (left.last_token != right.last_token) return left.last_token < right.last_token;
    return before(left.claims.front(), right.claims.front());
  });
  for (std::size_t round = 0; !queues.empty(); ++round) {
    for (const auto& queue : queues) line.push_back(queue.claims[round]);
    // Otherwise each round would go through all namespaces, also if only one of them has many claims.
    std::erase_if(queues, [round](const Queue& queue) { return queue.claims.size() == round + 1; });
  }
}

}  // namespace

std::int64_t last_token_of(const std::string& ns, const std::map<std::string, std::int64_t>& served) {
  const auto last = served.find(ns);
  return last == served.end() ? 0 : last->second;
}

ClaimIndex::Ordered in_turn(const ClaimIndex::Ordered& claims, const std::map<std::string, std::int64_t>& served) {
  ClaimIndex::Ordered line;
  line.reserve(claims.size());
  std::vector<Queue> queues;
  std::map<std::string_view, std::size_t> places;  // of the namespaces in `queues`
  std::int64_t priority = 0;
  for (auto* known : claims) {
    const Claim& claim = known->claim;
    if (claim.status.phase != Phase::pending || claim.status.is_reserved) {
      line.push_back(known);  // the order of holders does not matter, and reserved claims have had their turn
      continue;
    }
    if (claim.spec.priority != priority) {
      append_in_turn(queues, line);
      places.clear();
      priority = claim.spec.priority;
    }
    const auto [place, is_new] = places.try_emplace(claim.metadata.name.ns, queues.size());
    if (is_new) queues.push_back({last_token_of(claim.metadata.name.ns, served), {}});
    queues[place->second].claims.push_back(known);
  }
  append_in_turn(queues, line);
  return line;
}

void note_turns(Ledger& ledger, std::int64_t last_token) {
  for (const auto& grant : ledger.pending) {
    if (grant.token <= last_token) continue;
    auto& token = ledger.served[grant.claim.substr(0, grant.claim.find('/'))];
    token = std::max(token, grant.token);
  }
  while (ledger.served.size() > most_served) {
    const auto oldest = std::ranges::min_element(ledger.served, {}, [](const auto& one) { return one.second; });
    ledger.served.erase(oldest);
  }
}

}  // namespace konductor::core
