#include "order/line.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <unordered_map>

// This file has two algorithms, which share the model of aging below (Growth).
// - Line sorts the waiting claims by effective priority and age. If keys or namespaces take turns, apply_round_robin()
//   then reorders the claims of equal effective priority.
// - next_to_fit() predicts when aging will change the head of the line, so that the caller can decide again then.
namespace konductor::order {
namespace {

// All times and priorities are limited to this value, so that no sum below overflows.
constexpr std::int64_t max_magnitude = std::int64_t{1} << 61U;

std::int64_t bounded(std::int64_t now) {
  return std::clamp<std::int64_t>(now, 0, max_magnitude);
}

// Example: priorityAging is 10. Claim A was made at time 7 with priority 0, and claim B at time 13 with priority 1.
//
//   claim  rises at        base       phase  priority at 28  at 33      at 37
//   A      17, 27, 37 ...  0 - 0 = 0  7      0 + 2 = 2       0 + 2 = 2  0 + 3 = 3
//   B      23, 33, 43 ...  1 - 1 = 0  3      1 + 1 = 2       1 + 2 = 3  1 + 2 = 3
//
// The base is the priority minus the number of whole tens in the time of creation. The phase is the remainder.
// Time runs in periods of 10, so time 33 is phase 3 of period 3.
// The effective priority of a claim is period + base. It is 1 less before the claim's phase in that period.
// At 33 B has reached its phase: 3 + 0 = 3. A has not: 3 + 0 - 1 = 2.
// So B is first from 23 to 27, from 33 to 37, and so on. In between both are equal, and A is first because it is older.
// If B fits into what is free but A does not, next_to_fit() returns 33 at time 28.

/// How the effective priority of a claim grows. Time runs in periods of priorityAging. In period n the effective
/// priority is n + base - 1 before `phase`, and n + base from then on. So the claims' order repeats in each period.
struct Growth {
  std::int64_t base = 0;
  std::int64_t phase = 0;

  /// Returns the effective priority minus n. All claims share n, so levels compare like effective priorities.
  [[nodiscard]] std::int64_t level(std::int64_t at_phase) const { return at_phase < phase ? base - 1 : base; }
};

Growth growth_of(const Rules& rules, const Claim& claim, std::int64_t now) {
  const std::int64_t priority = requested_priority(rules, claim);
  if (rules.priority_aging <= 0) return {priority, 0};
  // `now` can be earlier than `created`, because they may come from the clocks of two API servers.
  const std::int64_t created = std::clamp<std::int64_t>(claim.created, 0, bounded(now));
  return {priority - created / rules.priority_aging, created % rules.priority_aging};
}

std::int64_t phase_of(const Rules& rules, std::int64_t now) {
  return rules.priority_aging <= 0 ? 0 : bounded(now) % rules.priority_aging;
}

/// A waiting claim with its sort keys. `level` ranks its effective priority.
struct Entry {
  std::int64_t level = 0;
  std::int64_t created = 0;
  std::size_t index = 0;
  // Set by apply_round_robin():
  std::size_t round = 0;         // how many claims of its queue come before this claim
  std::int64_t last_served = 0;  // of its queue
  std::size_t queue_start = 0;   // the position of its queue's first claim before the reordering
};

/// Selects what a queue is: all claims of one namespace, or all claims of one key.
struct QueueFields {
  std::string_view Claim::* name;
  std::int64_t Claim::* last_served;
};

/// Reorders the claims of each level so that the queues take turns. `entries` must be sorted by level.
///
/// The loop numbers the claims of each queue and level from 0, and that number is the claim's round. The sort then
/// orders each level by round. Within a round, the least recently served queue comes first, or else the queue with the
/// earliest claim. A claim that cannot be granted stays in round 0, and does not use a turn of its queue.
///
/// Invariants, for the claims that can be granted:
/// 1. No claim overtakes a claim of a higher level, because the level is the first sort key.
/// 2. Within a level, every queue's first claim comes before any queue's second claim, and so on.
/// 3. The claims of one queue keep their order, because their rounds increase. So Line can apply this function to the
///    keys and then to the namespaces, and each namespace keeps the order that the turns of the keys gave its claims.
///
/// Example: the namespaces a, b and c have the claims a1 a2 a3 b1 c1 b2 on one level. If no namespace was served
/// before, the result is a1 b1 c1 a2 b2 a3. If a was served last, b before that, and c never, the result is c1 b1 a1 b2
/// a2 a3.
void apply_round_robin(std::vector<Entry>& entries, std::span<const Claim> claims, QueueFields by,
                       std::int64_t max_units) {
  struct Queue {
    std::size_t queue_start = 0;
    std::size_t turns = 0;  // its claims so far
  };
  std::unordered_map<std::string_view, Queue> queues;  // of one level
  for (std::size_t i = 0; i < entries.size(); ++i) {
    // Each level starts with a new map, because clear() would visit each bucket of the old map.
    if (i > 0 && entries[i].level != entries[i - 1].level) queues = decltype(queues)();
    Entry& entry = entries[i];
    const Claim& claim = claims[entry.index];
    entry.round = 0;
    entry.last_served = claim.*by.last_served;
    entry.queue_start = i;
    // Skip a claim that cannot be granted. It would always be first in its queue, and starve the claims behind it.
    if (units_of(claim) > max_units || claim.is_ungrantable) continue;
    Queue& queue = queues.try_emplace(claim.*by.name, Queue{i, 0}).first->second;
    entry.queue_start = queue.queue_start;
    entry.round = queue.turns++;
  }
  std::ranges::sort(entries, [](const Entry& lhs, const Entry& rhs) {
    // The levels are swapped, so that the highest comes first.
    return std::tie(rhs.level, lhs.round, lhs.last_served, lhs.queue_start) <
           std::tie(lhs.level, rhs.round, rhs.last_served, rhs.queue_start);
  });
}

/// A claim that can come to the head of the line within one period.
struct Candidate {
  std::int64_t phase = 0;            // when its priority rises in each period
  std::int64_t last_served = 0;      // of its namespace; 0 without round robin
  std::int64_t key_last_served = 0;  // the same of its key
  std::int64_t created = 0;
  std::size_t index = 0;
  bool has_top_base = false;  // false: its base is 1 below the highest base
  bool fits = false;          // into the free units

  /// Compares claims of one level. With round robin, this order is valid only for finding the head.
  [[nodiscard]] bool is_before(const Candidate& other) const {
    return std::tie(last_served, key_last_served, created, index) <
           std::tie(other.last_served, other.key_last_served, other.created, other.index);
  }
};

/// `known` may be null.
const Candidate* first_of(const Candidate* known, const Candidate& added) {
  return known == nullptr || added.is_before(*known) ? &added : known;
}

/// Returns the claims that can reach the head of the line, sorted by phase. The level of a claim is at most 1 below its
/// base. So a claim whose base is 2 or more below the highest base is never at the head.
std::vector<Candidate> candidates(const Rules& rules, std::span<const Claim> claims,
                                  std::span<const std::size_t> in_line, std::int64_t free, std::int64_t now) {
  std::vector<Growth> growths;
  growths.reserve(in_line.size());
  for (const std::size_t index : in_line) growths.push_back(growth_of(rules, claims[index], now));
  std::int64_t top_base = growths.front().base;
  for (const Growth& growth : growths) top_base = std::max(top_base, growth.base);

  std::vector<Candidate> found;
  for (std::size_t i = 0; i < in_line.size(); ++i) {
    if (growths[i].base < top_base - 1) continue;
    const Claim& claim = claims[in_line[i]];
    const std::int64_t last_served = rules.takes_turns ? claim.last_served : 0;
    const std::int64_t key_last_served = rules.keys_take_turns ? claim.key_last_served : 0;
    found.push_back({.phase = growths[i].phase,
                     .last_served = last_served,
                     .key_last_served = key_last_served,
                     .created = claim.created,
                     .index = in_line[i],
                     .has_top_base = growths[i].base == top_base,
                     .fits = units_of(claim) <= free});
  }
  std::ranges::sort(found, {}, &Candidate::phase);
  return found;
}

}  // namespace

std::int64_t requested_priority(const Rules& rules, const Claim& claim) {
  const std::int64_t priority = std::clamp(claim.priority, -max_magnitude, max_magnitude);
  return rules.max_priority ? std::min<std::int64_t>(priority, *rules.max_priority) : priority;
}

Line::Line(const Rules& rules, std::span<const Claim> claims, std::int64_t now, std::int64_t max_units)
    : is_input_order_(rules.priority_aging <= 0 && !rules.max_priority && !rules.takes_turns && !rules.keys_take_turns),
      count_(claims.size()) {
  if (is_input_order_) return;
  std::vector<Entry> entries;
  const std::int64_t phase = phase_of(rules, now);
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (claims[i].holds) continue;
    entries.push_back(
        {.level = growth_of(rules, claims[i], now).level(phase), .created = claims[i].created, .index = i});
  }
  std::ranges::sort(entries, [](const Entry& lhs, const Entry& rhs) {
    // The levels are swapped, so that the highest comes first.
    return std::tie(rhs.level, lhs.created, lhs.index) < std::tie(lhs.level, rhs.created, rhs.index);
  });
  // The keys come first, because the last reordering takes precedence (invariant 3 of apply_round_robin()).
  if (rules.keys_take_turns) apply_round_robin(entries, claims, {&Claim::key, &Claim::key_last_served}, max_units);
  if (rules.takes_turns) apply_round_robin(entries, claims, {&Claim::ns, &Claim::last_served}, max_units);
  order_.reserve(entries.size());
  for (const Entry& entry : entries) order_.push_back(entry.index);
}

std::optional<std::int64_t> next_to_fit(const Rules& rules, std::span<const Claim> claims,
                                        std::span<const std::size_t> in_line, std::int64_t free, std::int64_t now) {
  if (rules.priority_aging <= 0 || in_line.empty()) return std::nullopt;
  const auto all = candidates(rules, claims, in_line, free, now);
  const std::int64_t phase = phase_of(rules, now);
  const std::int64_t period_start = bounded(now) - phase;  // when the current period began

  // Replay one period in the order of the phases, and track the head of the line. Let T be the highest base.
  // 1. At first the claims with base T are on level T - 1, and the first of them is the head.
  // 2. Each other candidate joins that level at its phase, and may become the head.
  // 3. Once a claim with base T rises to level T, only the claims on that level compete.
  const Candidate* head = nullptr;
  for (const Candidate& candidate : all)
    if (candidate.has_top_base) head = first_of(head, candidate);
  bool top_has_risen = false;
  std::optional<std::int64_t> in_next_period;  // the first fitting phase that has already passed in this period
  for (auto next = all.begin(); next != all.end();) {
    const std::int64_t at = next->phase;
    for (; next != all.end() && next->phase == at; ++next) {
      if (next->has_top_base && !top_has_risen) {
        top_has_risen = true;
        head = &*next;
      } else if (next->has_top_base || !top_has_risen) {
        head = first_of(head, *next);
      }
    }
    // `head` is never null, because at least one candidate has the highest base.
    if (!head->fits) continue;
    if (at > phase) return period_start + at;
    if (!in_next_period) in_next_period = period_start + rules.priority_aging + at;
  }
  return in_next_period;
}

}  // namespace konductor::order
