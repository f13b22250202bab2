#include "order/line.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <unordered_map>

namespace konductor::order {
namespace {

// All times and priorities are limited to this value, so that no sum below overflows.
constexpr std::int64_t far = std::int64_t{1} << 61U;

std::int64_t bounded(std::int64_t now) {
  return std::clamp<std::int64_t>(now, 0, far);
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
/// priority is n + base - 1 before `phase`, and n + base from then on. So the order of the same claims repeats itself
/// in each period.
struct Growth {
  std::int64_t base = 0;
  std::int64_t phase = 0;

  [[nodiscard]] std::int64_t level(std::int64_t at_phase) const { return at_phase < phase ? base - 1 : base; }
};

Growth growth_of(const Rules& rules, const Claim& claim, std::int64_t now) {
  const std::int64_t priority = asked_priority(rules, claim);
  if (rules.priority_aging <= 0) return {priority, 0};
  // `now` can be earlier than `created`, because they may come from the clocks of two API servers.
  const std::int64_t since = std::clamp<std::int64_t>(claim.created, 0, bounded(now));
  return {priority - since / rules.priority_aging, since % rules.priority_aging};
}

std::int64_t phase_of(const Rules& rules, std::int64_t now) {
  return rules.priority_aging <= 0 ? 0 : bounded(now) % rules.priority_aging;
}

/// A waiting claim with its place among the claims of its level.
struct Place {
  std::int64_t level = 0;
  std::int64_t created = 0;
  std::size_t index = 0;
  // Only while take_turns() works:
  std::size_t round = 0;         // number of turns that its queue has before this one
  std::int64_t last_served = 0;  // of its queue
  std::size_t first = 0;         // the former place of its queue's first claim
};

/// The members of a claim that name its queue, and say when that was served.
struct TurnsBy {
  std::string_view Claim::* name;
  std::int64_t Claim::* last_served;
};

/// Changes the order within each level: one claim of each queue in turn. The queue that was served the longest ago
/// comes first, or else the one whose first claim came first. `places` are ordered by level.
void take_turns(std::vector<Place>& places, std::span<const Claim> claims, TurnsBy by, std::int64_t max_units) {
  struct Queue {
    std::size_t first = 0;
    std::size_t turns = 0;
  };
  std::unordered_map<std::string_view, Queue> queues;  // of one level
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (i > 0 && places[i].level != places[i - 1].level) queues = decltype(queues)();  // clear() costs each bucket
    Place& place = places[i];
    const Claim& claim = claims[place.index];
    place.round = 0;
    place.last_served = claim.*by.last_served;
    place.first = i;
    // Otherwise this claim would take each turn of its queue, and the claims behind it would never be served.
    if (units_of(claim) > max_units || claim.misses_turn) continue;
    Queue& queue = queues.try_emplace(claim.*by.name, Queue{i, 0}).first->second;
    place.first = queue.first;
    place.round = queue.turns++;
  }
  std::sort(places.begin(), places.end(), [](const Place& left, const Place& right) {
    return std::tie(right.level, left.round, left.last_served, left.first) <
           std::tie(left.level, right.round, right.last_served, right.first);
  });
}

/// A claim that can come to the head of the line within one period.
struct Candidate {
  std::int64_t phase = 0;            // when its priority rises in each period
  std::int64_t last_served = 0;      // of its namespace; 0 if namespaces do not take turns
  std::int64_t key_last_served = 0;  // the same of its key
  std::int64_t created = 0;
  std::size_t index = 0;
  bool highest = false;  // its base is the highest one; otherwise it is 1 less
  bool fits = false;

  /// Compares claims of one level. With turns, this only tells which claim is the first of all.
  [[nodiscard]] bool is_before(const Candidate& other) const {
    return std::tie(last_served, key_last_served, created, index) <
           std::tie(other.last_served, other.key_last_served, other.created, other.index);
  }
};

const Candidate* first_of(const Candidate* known, const Candidate& added) {
  return known == nullptr || added.is_before(*known) ? &added : known;
}

/// Returns the claims that can come to the head of the line, sorted by phase. Claims with the highest base are at most
/// 1 below it. So a claim whose base is lower by 2 or more is never at the head.
std::vector<Candidate> candidates(const Rules& rules, std::span<const Claim> claims,
                                  std::span<const std::size_t> in_line, std::int64_t free, std::int64_t now) {
  std::vector<Growth> growths;
  growths.reserve(in_line.size());
  for (const std::size_t index : in_line) growths.push_back(growth_of(rules, claims[index], now));
  std::int64_t highest = growths.front().base;
  for (const Growth& growth : growths) highest = std::max(highest, growth.base);

  std::vector<Candidate> found;
  for (std::size_t i = 0; i < in_line.size(); ++i) {
    if (growths[i].base < highest - 1) continue;
    const Claim& claim = claims[in_line[i]];
    found.push_back({.phase = growths[i].phase,
                     .last_served = rules.takes_turns ? claim.last_served : 0,
                     .key_last_served = rules.keys_take_turns ? claim.key_last_served : 0,
                     .created = claim.created,
                     .index = in_line[i],
                     .highest = growths[i].base == highest,
                     .fits = units_of(claim) <= free});
  }
  std::sort(found.begin(), found.end(), [](const auto& left, const auto& right) { return left.phase < right.phase; });
  return found;
}

}  // namespace

std::int64_t asked_priority(const Rules& rules, const Claim& claim) {
  const std::int64_t priority = std::clamp(claim.priority, -far, far);
  return rules.max_priority ? std::min<std::int64_t>(priority, *rules.max_priority) : priority;
}

Line::Line(const Rules& rules, std::span<const Claim> claims, std::int64_t now, std::int64_t max_units)
    : as_given_(rules.priority_aging <= 0 && !rules.max_priority && !rules.takes_turns && !rules.keys_take_turns),
      count_(claims.size()) {
  if (as_given_) return;
  std::vector<Place> places;
  const std::int64_t phase = phase_of(rules, now);
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (claims[i].holds) continue;
    places.push_back(
        {.level = growth_of(rules, claims[i], now).level(phase), .created = claims[i].created, .index = i});
  }
  std::sort(places.begin(), places.end(), [](const Place& left, const Place& right) {
    return std::tie(right.level, left.created, left.index) < std::tie(left.level, right.created, right.index);
  });
  if (rules.keys_take_turns) take_turns(places, claims, {&Claim::key, &Claim::key_last_served}, max_units);
  if (rules.takes_turns) take_turns(places, claims, {&Claim::ns, &Claim::last_served}, max_units);
  order_.reserve(places.size());
  for (const Place& place : places) order_.push_back(place.index);
}

std::optional<std::int64_t> next_to_fit(const Rules& rules, std::span<const Claim> claims,
                                        std::span<const std::size_t> in_line, std::int64_t free, std::int64_t now) {
  if (rules.priority_aging <= 0 || in_line.empty()) return std::nullopt;
  const auto all = candidates(rules, claims, in_line, free, now);
  const std::int64_t phase = phase_of(rules, now);
  const std::int64_t turn = bounded(now) - phase;  // when the current period began

  // A period begins with the claims of the highest base 1 below it. The other candidates rise to that same level at
  // their phase. So the first claim on this level is the head, until a claim of the highest base rises.
  const Candidate* head = nullptr;
  for (const Candidate& one : all) {
    if (one.highest) head = first_of(head, one);
  }
  bool risen = false;
  std::optional<std::int64_t> in_next_turn;
  for (auto one = all.begin(); one != all.end();) {
    const std::int64_t at = one->phase;
    for (; one != all.end() && one->phase == at; ++one) {
      if (one->highest && !risen) {
        risen = true;
        head = &*one;
      } else if (one->highest || !risen) {
        head = first_of(head, *one);
      }
    }
    if (!head->fits) continue;
    if (at > phase) return turn + at;
    if (!in_next_turn) in_next_turn = turn + rules.priority_aging + at;
  }
  return in_next_turn;
}

}  // namespace konductor::order
