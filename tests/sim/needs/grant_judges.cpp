#include "tests/sim/needs/grant_judges.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <span>

namespace konductor::sim::needs {
namespace {

using std::chrono::seconds;
using Grants = std::span<const ClaimLife>;  // in the order of their tokens

/// Without faults the operator has seen a write, and has acted on it, after this time.
constexpr Duration seen_within = seconds{1};
/// A key that has waited this long without a grant counts as holding nothing.
constexpr Duration max_deferral = std::chrono::minutes{5};

bool pauses(const ClaimLife& claim) {
  return claim.pause > Duration{0};
}

/// Returns the rule that a grant at `at` would break after the `earlier` ones, or null. An empty `key` asks for the
/// total.
const char* broken_rate(const Object& object, Grants earlier, const std::string& key, std::int64_t units, WallTime at) {
  const Duration each = seconds{object.seconds * (key.empty() ? 1 : object.key_share)};
  const std::int64_t burst = key.empty() ? object.limit : object.key_burst;
  for (auto one = earlier.rbegin(); one != earlier.rend(); ++one) {
    if (!key.empty() && !one->key.empty() && one->key != key) continue;
    if (!pauses(*one)) {
      units += one->units;
      if ((units - burst) * each > at - one->dated) return key.empty() ? "exceeds the rate" : "exceeds its key's rate";
    } else if (one->key.empty() || !key.empty()) {
      const WallTime end = one->dated + one->pause;
      if (at < end) return "comes during a pause";
      if ((units - 1) * each > at - end) return "is part of a burst after a pause";
    }
  }
  return nullptr;
}

const char* broken_rates(const Object& object, Grants earlier, const ClaimLife& claim, WallTime at) {
  const char* rule = broken_rate(object, earlier, "", claim.units, at);
  return rule != nullptr || claim.key.empty() ? rule : broken_rate(object, earlier, claim.key, claim.units, at);
}

/// Returns whether the key of `claim` has room all the time from `from` to `to`, beside these holders.
bool key_has_room(const Object& object, Grants grants, const ClaimLife& claim, WallTime from, WallTime to) {
  return object.limit_of(claim.key, from) > std::ranges::count_if(grants, [&](const ClaimLife& one) {
           return one.key == claim.key && one.granted <= to && one.ended >= from;
         });
}

/// Returns the permits that the key holds until `at` or longer.
std::int64_t held_by(Grants grants, const std::string& key, WallTime at) {
  std::int64_t units = 0;
  for (const ClaimLife& one : grants)
    if (one.key == key && one.ended > at) units += one.units;
  return units;
}

/// Returns the fewest permits that the operator can have counted against the key of `grant`.
std::int64_t counted_against(Grants earlier, const ClaimLife& grant) {
  const bool has_recent_holder = std::ranges::any_of(earlier, [&](const ClaimLife& one) {
    return one.key == grant.key && one.ended > grant.granted &&
           grant.granted - one.granted < max_deferral - seen_within - clock_error;
  });
  return has_recent_holder ? held_by(earlier, grant.key, grant.granted) : 0;
}

/// Returns whether `grant` passes another key of its priority that could have gone on, and that either holds fewer
/// permits, or holds no more and was not served since the previous grant to the key of `grant`.
bool skips_a_turn(const Object& object, Grants earlier, const ClaimLife& grant) {
  const auto before = std::ranges::find(earlier.rbegin(), earlier.rend(), grant.key, &ClaimLife::key);
  if (before == earlier.rend()) return false;
  const WallTime from = grant.granted - seen_within;
  const std::int64_t own = counted_against(earlier, grant);
  return std::ranges::any_of(object.claims, [&](const auto& named) {
    const ClaimLife& other = named.second;
    const bool waits =
        other.asked < from && other.ended > grant.granted && (other.token == 0 || other.token > grant.token);
    if (!waits || other.key == grant.key || other.priority != grant.priority ||
        !key_has_room(object, earlier, other, from, grant.granted))
      return false;
    const std::int64_t held = held_by(earlier, other.key, from);
    const bool had_its_turn = std::ranges::find(earlier.rbegin(), before, other.key, &ClaimLife::key) != before;
    return held < own || (held == own && !had_its_turn);
  });
}

/// The items are x, y and z, and a grant names them with commas between them.
const char* broken_rotation(const Object& object, Grants earlier, const ClaimLife& grant, bool has_faults) {
  const auto after = [&](char item) { return static_cast<char>('x' + (item - 'x' + 1) % object.limit); };
  const auto is_held = [&](char item, WallTime at) {
    return std::ranges::any_of(earlier,
                               [&](const ClaimLife& one) { return one.given.contains(item) && one.ended > at; });
  };
  char next = earlier.empty() ? 'x' : after(earlier.back().given.back());
  for (const char item : grant.given) {
    if (item == ',') continue;
    if (is_held(item, grant.granted)) return "has an item of another holder";
    for (; object.takes_turns && next != item; next = after(next))
      if (!is_held(next, has_faults ? WallTime{} : grant.granted - seen_within)) return "skips a free item";
    next = after(item);
  }
  return nullptr;
}

bool has_succeeded(Grants grants, const std::string& key, WallTime by) {
  return std::ranges::any_of(grants, [&](const ClaimLife& one) { return one.key == key && one.succeeded < by; });
}

const char* broken_rule(const Object& object, Grants earlier, const ClaimLife& grant, bool has_faults) {
  switch (object.sort) {
    case Sort::rate: return pauses(grant) ? nullptr : broken_rates(object, earlier, grant, grant.dated);
    case Sort::pool: return broken_rotation(object, earlier, grant, has_faults);
    case Sort::once: return has_succeeded(earlier, grant.key, grant.granted) ? "follows its key's success" : nullptr;
    case Sort::keyed:
      if (object.limit_of(grant.key, grant.granted) == 0) return "is for a paused key";
      return object.takes_turns && !has_faults && skips_a_turn(object, earlier, grant) ? "skips a turn" : nullptr;
    default: return nullptr;
  }
}

/// Returns whether nothing that users are told of keeps `claim` waiting from `from` to `to`.
bool could_go_on(const Object& object, Grants grants, const ClaimLife& claim, WallTime from, WallTime to) {
  if (pauses(claim)) return true;
  if (object.sort != Sort::rate) {
    const auto holds = [&](const ClaimLife& one) { return one.granted <= to && one.ended >= from; };
    return std::ranges::count_if(grants, holds) < object.limit && key_has_room(object, grants, claim, from, to);
  }
  const Grants earlier(grants.begin(), std::ranges::upper_bound(grants, from, {}, &ClaimLife::granted));
  const auto may_come_first = [&](const auto& named) {
    const ClaimLife& other = named.second;
    if (&other == &claim || other.asked > to || std::min(other.granted, other.ended) <= from) return false;
    return pauses(other) || other.key.empty() || other.key == claim.key ||
           broken_rate(object, earlier, other.key, other.units, to + clock_error) == nullptr;
  };
  return std::ranges::none_of(object.claims, may_come_first) &&
         broken_rates(object, earlier, claim, from - clock_error) == nullptr;
}

bool waits_in_vain(const Object& object, Grants grants, const ClaimLife& claim) {
  const WallTime served = std::min({claim.reserved, claim.granted, claim.ended});
  if (claim.asked == ClaimLife::never) return false;
  const WallTime last = std::min(served, claim.asked + std::chrono::minutes{5}) - seen_within;
  for (WallTime from = claim.asked; from < last; from += seen_within)
    if (could_go_on(object, grants, claim, from, from + seen_within)) return true;
  return false;
}

}  // namespace

void judge_grants(const Object& object, bool has_faults, std::vector<std::string>& broken) {
  std::vector<ClaimLife> grants;
  for (const auto& [uid, claim] : object.claims)
    if (claim.token > 0) grants.push_back(claim);
  std::ranges::sort(grants, {}, &ClaimLife::token);
  for (std::size_t i = 0; i < grants.size(); ++i) {
    if (const char* rule = broken_rule(object, Grants(grants).first(i), grants[i], has_faults))
      broken.push_back(fmt::format("the grant of {} to {} {}", object.name, grants[i].name, rule));
  }
  const bool has_quotas = object.sort == Sort::rate || object.sort == Sort::keyed || object.sort == Sort::once;
  for (const auto& [uid, claim] : object.claims) {
    if (claim.is_done_already && !has_succeeded(grants, claim.key, claim.ended))
      broken.push_back(fmt::format("{} is done already by {}, without a success", claim.name, object.name));
    if (pauses(claim) && claim.token == 0 && claim.ended != ClaimLife::never)
      broken.push_back(fmt::format("{} does not pause {}", claim.name, object.name));
    if (has_quotas && !has_faults && waits_in_vain(object, grants, claim))
      broken.push_back(fmt::format("{} waits although {} has room for it", claim.name, object.name));
  }
}

}  // namespace konductor::sim::needs
