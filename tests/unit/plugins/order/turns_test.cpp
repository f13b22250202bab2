#include "order/line.hpp"
#include "semaphore/decide.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// Namespaces that take turns, with and without priorityAging and maxPriority. Times are small numbers of microseconds.
namespace konductor::order {
namespace {

struct From {
  std::string_view ns;
  std::int64_t created = 0;
  std::int64_t priority = 0;
  std::int64_t last_served = 0;
  std::int64_t units = 1;
};

Claim claim_from(const From& from) {
  return {.units = from.units,
          .priority = from.priority,
          .created = from.created,
          .ns = from.ns,
          .last_served = from.last_served};
}

constexpr Rules only_turns = {.takes_turns = true};
constexpr Rules turns_and_cap = {.max_priority = 1, .takes_turns = true};
constexpr Rules turns_and_aging = {.priority_aging = 10, .takes_turns = true};
constexpr Rules turns_and_both = {.priority_aging = 10, .max_priority = 1, .takes_turns = true};

struct TurnsCase {
  const char* what;
  Rules rules;
  std::vector<From> claims;
  std::vector<std::size_t> order;  // at time 100
};

TEST(OrderTurns, are_taken_by_the_claims_of_one_level) {
  const TurnsCase cases[] = {
      {"one claim of each namespace after the other",
       only_turns,
       {{"a", 1}, {"a", 2}, {"a", 3}, {"b", 4}, {"c", 5}, {"b", 6}},
       {0, 3, 4, 1, 5, 2}},
      {"the namespace that was served the longest ago is the first",
       only_turns,
       {{"a", 1, 0, 9}, {"a", 2, 0, 9}, {"b", 3, 0, 7}, {"c", 4}},
       {3, 2, 0, 1}},
      {"higher priorities come first",
       only_turns,
       {{"a", 1, 0, 9}, {"a", 2, 1, 9}, {"a", 3, 1, 9}, {"b", 4}, {"b", 5, 1}},
       {4, 1, 2, 3, 0}},
      {"priorities above the cap are one level",
       turns_and_cap,
       {{"a", 1, 9, 5}, {"a", 2, 8, 5}, {"b", 3, 1}, {"b", 4, 0}},
       {2, 0, 1, 3}},
      {"claims that have waited as many periods are one level",
       turns_and_aging,
       {{"a", 5, 0, 3}, {"a", 8, 0, 3}, {"b", 9}, {"b", 15}, {"a", 12, 0, 3}},
       {2, 0, 1, 3, 4}},
      {"the level is the priority after the cap and aging",
       turns_and_both,
       {{"a", 5, 9, 7}, {"b", 15, 2}, {"b", 3, 0}, {"c", 5, 1}, {"a", 4, 0, 7}},
       {3, 0, 2, 4, 1}},
  };
  for (const TurnsCase& test : cases) {
    std::vector<Claim> claims;
    for (const From& from : test.claims) claims.push_back(claim_from(from));
    const Line line(test.rules, claims, 100);
    std::vector<std::size_t> served;
    for (std::size_t place = 0; place < line.size(); ++place) served.push_back(line[place]);
    EXPECT_EQ(served, test.order) << test.what;
  }
}

std::int64_t between(std::mt19937_64& random, std::int64_t lowest, std::int64_t highest) {
  return lowest + static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(highest - lowest + 1));
}

/// Claims of up to four namespaces. Some of these were served before, each with a token of its own.
std::vector<Claim> claims_of_namespaces(std::mt19937_64& random, std::int64_t now) {
  constexpr std::string_view names[] = {"a", "b", "c", "d"};
  std::int64_t last_served[] = {0, 0, 0, 0};
  for (std::int64_t token = 1; token <= 4; ++token) last_served[between(random, 0, 3)] = token;
  std::vector<Claim> claims(static_cast<std::size_t>(between(random, 1, 14)));
  for (Claim& claim : claims) {
    const auto ns = between(random, 0, 3);
    claim.units = between(random, 1, 4);
    claim.priority = between(random, -2, 2);
    claim.created = now - between(random, 0, 30);
    claim.ns = names[ns];
    claim.last_served = last_served[ns];
  }
  return claims;
}

/// min(priority, maxPriority) + floor(waited / priorityAging)
std::int64_t level_of(const Rules& rules, const Claim& claim, std::int64_t now) {
  const std::int32_t most = rules.max_priority.value_or(std::numeric_limits<std::int32_t>::max());
  const std::int64_t asked = std::min<std::int64_t>(claim.priority, most);
  return rules.priority_aging > 0 ? asked + (now - claim.created) / rules.priority_aging : asked;
}

/// What a namespace holds, and the token of its last grant. The lower pair is next.
using Standing = std::pair<std::int64_t, std::int64_t>;

/// Checks one place of the line against a claim of the same level that is served later.
void expect_right_place(const Claim& next, std::size_t index, const Claim& later, std::size_t later_index,
                        std::map<std::string_view, Standing>& standings) {
  if (next.ns == later.ns) {
    EXPECT_LT(std::pair(next.created, index), std::pair(later.created, later_index)) << "age counts in a namespace";
  } else {
    EXPECT_LE(standings[next.ns], standings[later.ns]) << next.ns << " is before " << later.ns;
  }
}

TEST(OrderTurns, give_each_place_on_a_level_to_the_namespace_with_the_fewest_units) {
  std::mt19937_64 random(21);
  for (int round = 0; round < 2000 && !HasFailure(); ++round) {
    SCOPED_TRACE("round " + std::to_string(round));
    const std::int64_t now = between(random, 50, 200);
    Rules rules{.priority_aging = between(random, 0, 12), .takes_turns = true};
    if (round % 2 == 0) rules.max_priority = static_cast<std::int32_t>(between(random, -2, 2));
    auto claims = claims_of_namespaces(random, now);
    std::map<std::string_view, Standing> standings;
    for (Claim& claim : claims) {
      claim.holds = between(random, 0, 3) == 0;
      standings[claim.ns].first += claim.holds ? claim.units : 0;
      standings[claim.ns].second = claim.last_served;
    }
    const Line line(rules, claims, now);
    ASSERT_EQ(std::ssize(line), std::ranges::count(claims, false, &Claim::holds));
    std::int64_t token = 4;
    for (std::size_t place = 0; place < line.size(); ++place) {
      const Claim& next = claims[line[place]];
      for (std::size_t behind = place + 1; behind < line.size(); ++behind) {
        const Claim& later = claims[line[behind]];
        ASSERT_GE(level_of(rules, next, now), level_of(rules, later, now));
        if (level_of(rules, next, now) == level_of(rules, later, now))
          expect_right_place(next, line[place], later, line[behind], standings);
      }
      standings[next.ns] = {standings[next.ns].first + next.units, ++token};
    }
  }
}

TEST(OrderTurns, change_when_a_claim_that_fits_will_be_the_first) {
  std::mt19937_64 random(22);
  int found = 0;
  int never = 0;
  for (int round = 0; round < 20'000; ++round) {
    const std::int64_t now = between(random, 50, 200);
    const std::int64_t free = between(random, 1, 3);
    Rules rules{.priority_aging = between(random, 1, 14), .takes_turns = true};
    if (round % 3 == 0) rules.max_priority = static_cast<std::int32_t>(between(random, -2, 2));
    auto claims = claims_of_namespaces(random, now);
    claims.front().stays_first = round % 5 == 0;
    std::vector<std::size_t> in_line(claims.size());
    for (std::size_t i = 0; i < in_line.size(); ++i) in_line[i] = i;
    for (Claim& holder : claims_of_namespaces(random, now)) {
      holder.holds = true;
      if (between(random, 0, 3) == 0) claims.push_back(holder);
    }
    const auto first_fits = [&](std::int64_t at) { return units_of(claims[Line(rules, claims, at)[0]]) <= free; };
    if (first_fits(now)) continue;  // it would have been granted
    std::optional<std::int64_t> expected;
    for (std::int64_t at = now + 1; !expected && at <= now + 2 * rules.priority_aging; ++at) {
      if (first_fits(at)) expected = at;
    }
    ASSERT_EQ(next_to_fit(rules, claims, in_line, free, now), expected) << "round " << round;
    ++(expected ? found : never);
  }
  EXPECT_GT(found, 300);
  EXPECT_GT(never, 300);
}

/// A Semaphore with one permit, which goes from claim to claim. Returns the namespaces that had it, in order.
std::string holders_in_turn(const Rules& rules, const std::vector<From>& asked) {
  std::vector<Claim> claims;
  for (const From& from : asked) claims.push_back(claim_from(from));
  std::map<std::string_view, std::int64_t> tokens;
  std::string holders;
  while (true) {
    for (Claim& claim : claims) claim.last_served = tokens[claim.ns];
    const auto decision = semaphore::decide({.permits = 1, .order = rules}, claims, {}, 200);
    if (decision.grants.empty()) return holders;
    const std::size_t granted = decision.grants.front();
    holders += claims[granted].ns;
    tokens[claims[granted].ns] = std::ssize(holders);
    claims.erase(claims.begin() + static_cast<std::ptrdiff_t>(granted));
  }
}

TEST(OrderTurns, let_a_namespace_pass_the_many_claims_of_another) {
  const std::vector<From> crowd = {{"a", 110, 9}, {"a", 120, 9}, {"a", 130, 9}, {"a", 140, 9}, {"b", 150}, {"b", 160}};
  EXPECT_EQ(holders_in_turn({.max_priority = 0}, crowd), "aaaabb");
  EXPECT_EQ(holders_in_turn({.takes_turns = true}, crowd), "aaaabb") << "its priority is higher";
  EXPECT_EQ(holders_in_turn({.max_priority = 0, .takes_turns = true}, crowd), "ababaa");
  EXPECT_EQ(holders_in_turn({.priority_aging = 100, .max_priority = 0, .takes_turns = true}, crowd), "ababaa");
  EXPECT_EQ(holders_in_turn({.priority_aging = 25, .max_priority = 0, .takes_turns = true}, crowd), "aabaab")
      << "the first two have waited longer, and the last one less";
}

TEST(OrderTurns, are_not_used_up_by_a_claim_that_exceeds_the_limit) {
  const std::vector<From> claims = {{"a", 1, 0, 0, 2}, {"a", 2}, {"a", 3}, {"b", 4}, {"b", 5}, {"b", 6}, {"b", 7}};
  EXPECT_EQ(holders_in_turn({.takes_turns = true}, claims), "ababbb");
  EXPECT_EQ(holders_in_turn({.max_priority = 0, .takes_turns = true}, claims), "ababbb");
}

}  // namespace
}  // namespace konductor::order
