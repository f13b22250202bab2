#include "order/line.hpp"

#include <algorithm>
#include <compare>
#include <functional>
#include <queue>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>

// This file has two algorithms, which share the model of aging below (Growth).
// - Line sorts the waiting claims by effective priority and age. If keys or namespaces take turns, apply_turns() then
//   reorders the claims of equal effective priority.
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
  bool stays_first = false;
  std::int64_t created = 0;
  std::size_t index = 0;
};

/// Selects what a queue is: all claims of one namespace, or all claims of one key.
enum class QueueOf { ns, key };

/// Of two queues, the one with the lower Turn is next.
struct Turn {
  std::int64_t held = 0;          // the units that count against the queue
  std::size_t last_position = 0;  // of its last claim in the line so far, from 1; 0: it has none
  std::int64_t last_served = 0;
  auto operator<=>(const Turn&) const = default;
};

/// What each queue holds. Claims that are already in the line count as granted.
class Shares {
 public:
  /// If `max_units` is 1, nothing is held at the moment of a grant, so no units are counted.
  Shares(std::span<const Claim> claims, QueueOf by, std::int64_t now, std::int64_t max_units)
      : by_(by), now_(bounded(now)), max_units_(max_units) {
    for (const Claim& claim : claims)
      if (claim.holds) add(shares_[name_of(claim)], claim, claim.granted_at > 0 ? claim.granted_at : now_);
  }

  [[nodiscard]] std::string_view name_of(const Claim& claim) const { return by_ == QueueOf::ns ? claim.ns : claim.key; }

  /// Returns the turn of a queue whose next claim is `claim`.
  [[nodiscard]] Turn turn_of(const Claim& claim) const {
    const auto found = shares_.find(name_of(claim));
    const Share share = found == shares_.end() ? Share{} : found->second;
    Turn turn{share.held, share.last_position, by_ == QueueOf::ns ? claim.last_served : claim.key_last_served};
    if (by_ == QueueOf::key && claim.key_left_out > 0) {
      turn.held += std::min(claim.key_left_out, max_magnitude);
    } else if (std::max(share.newest_grant, claim.created) <= now_ - max_deferral) {
      turn.held = 0;
    }
    return turn;
  }

  /// Counts a claim that has got its place in the line. A claim that cannot be granted does not count, because it
  /// would stay at the head of its queue, and the claims behind it would starve.
  void line_up(const Claim& claim) {
    if (units_of(claim) > max_units_ || claim.is_ungrantable || (by_ == QueueOf::ns && claim.is_key_full)) return;
    Share& share = shares_[name_of(claim)];
    add(share, claim, now_);
    share.last_position = ++lined_up_;
  }

 private:
  struct Share {
    std::int64_t held = 0;
    std::int64_t newest_grant = 0;  // among its holders
    std::size_t last_position = 0;
  };

  void add(Share& share, const Claim& claim, std::int64_t granted_at) const {
    if (max_units_ > 1) share.held = std::min(share.held + std::min(units_of(claim), max_magnitude), max_magnitude);
    share.newest_grant = std::max(share.newest_grant, granted_at);
  }

  QueueOf by_;
  std::int64_t now_;
  std::int64_t max_units_;
  std::unordered_map<std::string_view, Share> shares_;
  std::size_t lined_up_ = 0;
};

/// Appends the claims of one level to `line`. Each step takes the next claim of the queue that has the lowest Turn, or
/// else the earliest claim.
void append_level(std::span<const Entry> level, std::span<const Claim> claims, Shares& shares,
                  std::vector<Entry>& line) {
  struct Head {
    bool yields = true;  // false: the claim stays first
    Turn turn;
    std::size_t position = 0;  // in `level`
    auto operator<=>(const Head&) const = default;
  };
  const auto head_at = [&](std::size_t i) {
    return Head{!level[i].stays_first, shares.turn_of(claims[level[i].index]), i};
  };
  std::vector<std::size_t> next(level.size());              // the position of the queue's next claim; 0: none
  std::unordered_map<std::string_view, std::size_t> tails;  // the position of each queue's last claim so far
  std::priority_queue<Head, std::vector<Head>, std::greater<>> heads;
  for (std::size_t i = 0; i < level.size(); ++i) {
    const auto [tail, is_new] = tails.try_emplace(shares.name_of(claims[level[i].index]), i);
    if (is_new) {
      heads.push(head_at(i));
    } else {
      next[tail->second] = i;
      tail->second = i;
    }
  }
  while (!heads.empty()) {
    const std::size_t i = heads.top().position;
    heads.pop();
    line.push_back(level[i]);
    shares.line_up(claims[level[i].index]);
    if (next[i] != 0) heads.push(head_at(next[i]));
  }
}

/// Reorders the claims of each level so that the queues share the units. `entries` must be sorted by level.
///
/// Invariants:
/// 1. No claim overtakes a claim of a higher level.
/// 2. Within a level, a claim that stays first is first. After it, the queue that holds the fewest units is next, and
///    of those the queue that was served least recently. The claims ahead in the line count as granted, so one
///    decision grants in the same order as a decision for each grant would.
/// 3. A queue counts as holding nothing if both its next claim and all its holders are `max_deferral` old. So it comes
///    before each queue that was served since, even if its holders never leave. It does not simply come first: a
///    holder that has left is unknown here, so an old backlog would be first at every handoff.
/// 4. The claims of one queue keep their order. So Line can apply this function to the keys and then to the
///    namespaces, and each namespace keeps the order that the turns of the keys gave its claims.
///
/// Example: the namespaces a, b and c have the claims a1 a2 a3 b1 c1 b2 on one level, and none was served before. The
/// result is a1 b1 c1 a2 b2 a3. If a holds two units, the result is b1 c1 b2 a1 a2 a3.
void apply_turns(std::vector<Entry>& entries, std::span<const Claim> claims, Shares shares) {
  std::vector<Entry> line;
  line.reserve(entries.size());
  for (auto begin = entries.begin(); begin != entries.end();) {
    const auto is_lower = [&](const Entry& entry) { return entry.level != begin->level; };
    const auto end = std::ranges::find_if(begin, entries.end(), is_lower);
    append_level({begin, end}, claims, shares, line);
    begin = end;
  }
  entries = std::move(line);
}

/// A claim that can come to the head of the line within one period.
struct Candidate {
  std::int64_t phase = 0;  // when its priority rises in each period
  bool yields = true;      // false: the claim stays first
  Turn of_namespace = {};  // all 0 unless namespaces take turns
  Turn of_key = {};        // likewise
  std::int64_t created = 0;
  std::size_t index = 0;
  bool has_top_base = false;  // false: its base is 1 below the highest base
  bool fits = false;          // into the free units

  /// Compares claims of one level. With turns, this order is valid only for finding the head.
  [[nodiscard]] bool is_before(const Candidate& other) const {
    return std::tie(yields, of_namespace, of_key, created, index) <
           std::tie(other.yields, other.of_namespace, other.of_key, other.created, other.index);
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

  std::optional<Shares> namespaces;
  std::optional<Shares> keys;
  if (rules.takes_turns) namespaces.emplace(claims, QueueOf::ns, now, max_magnitude);
  if (rules.keys_take_turns) keys.emplace(claims, QueueOf::key, now, max_magnitude);
  std::vector<Candidate> found;
  for (std::size_t i = 0; i < in_line.size(); ++i) {
    if (growths[i].base < top_base - 1) continue;
    const Claim& claim = claims[in_line[i]];
    const Turn of_namespace = namespaces ? namespaces->turn_of(claim) : Turn{};
    const Turn of_key = keys ? keys->turn_of(claim) : Turn{};
    found.push_back({.phase = growths[i].phase,
                     .yields = !claim.stays_first,
                     .of_namespace = of_namespace,
                     .of_key = of_key,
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
    : is_input_order_(!rules.changes_order()), count_(claims.size()) {
  if (is_input_order_) return;
  std::vector<Entry> entries;
  const std::int64_t phase = phase_of(rules, now);
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (claims[i].holds) continue;
    entries.push_back({.level = growth_of(rules, claims[i], now).level(phase),
                       .stays_first = claims[i].stays_first,
                       .created = claims[i].created,
                       .index = i});
  }
  std::ranges::sort(entries, [](const Entry& lhs, const Entry& rhs) {
    // The first two fields are swapped, so that the highest value comes first.
    return std::tie(rhs.level, rhs.stays_first, lhs.created, lhs.index) <
           std::tie(lhs.level, lhs.stays_first, rhs.created, rhs.index);
  });
  // The keys come first, because the last reordering takes precedence (invariant 4 of apply_turns()).
  if (rules.keys_take_turns) apply_turns(entries, claims, Shares(claims, QueueOf::key, now, max_units));
  if (rules.takes_turns) apply_turns(entries, claims, Shares(claims, QueueOf::ns, now, max_units));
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
