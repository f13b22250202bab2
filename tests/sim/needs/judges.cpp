#include "tests/sim/needs/judges.hpp"

#include "tests/sim/needs/grant_judges.hpp"
#include "tests/sim/needs/windows.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::sim::needs {
namespace {

using std::chrono::seconds;
using Broken = std::vector<std::string>;

constexpr Duration use_within = seconds{5} + clock_error;
constexpr Duration long_wait = seconds{10};  // of docs/reference/order.md
constexpr Duration longest_outage = std::chrono::minutes{4};

struct User {
  const Work& work;
  const Use& use;
};
using Users = std::vector<User>;

Duration into_minute(WallTime time) {
  return time.time_since_epoch() % seconds{60};
}

bool exceeds_limit(const Object& object, const Users& users, const User& starter, WallTime at) {
  std::int64_t units = 0;
  std::int64_t of_key = 0;
  bool has_writer = false;
  for (const auto& [work, use] : users) {
    if (!work.started || *work.started > at || work.ended.value_or(WallTime::max()) <= at) continue;
    if (!use.key.empty() && use.key == starter.use.key && ++of_key > object.limit_of(use.key, at)) return true;
    units += use.units;
    has_writer = has_writer || !use.reads;
  }
  return has_writer && units > object.limit;
}

/// The second bound of docs/kinds/ratelimit.md, for each span that begins with the start of `first`.
bool exceeds_rate(const Object& object, const Users& users, const User& first) {
  const WallTime from = *first.work.started;
  return std::ranges::any_of(users, [&](const User& last) {
    const WallTime to = std::max(last.work.started.value_or(from), from);
    std::int64_t units = 0;
    std::int64_t of_key = 0;
    for (const auto& [work, use] : users) {
      if (work.started < from || work.started > to) continue;
      units += use.units;
      if (!use.key.empty() && use.key == first.use.key) of_key += use.units;
    }
    const std::int64_t returned = (to - from + use_within) / seconds{object.seconds};
    return units > object.limit + returned || of_key > object.key_burst + returned / object.key_share;
  });
}

bool start_exceeds_limit(const Object& object, const Users& users, const User& user) {
  const WallTime at = *user.work.started;
  if (object.sort == Sort::market)
    return into_minute(at + clock_error) > seconds{object.seconds} + use_within + clock_error;
  if (object.sort == Sort::rate) return exceeds_rate(object, users, user);
  return exceeds_limit(object, users, user, at);
}

void judge_limits(const Object& object, const Users& users, Broken& broken) {
  for (const User& user : users) {
    if (!user.work.started || object.sort == Sort::budget || object.sort == Sort::window) continue;
    if (start_exceeds_limit(object, users, user))
      broken.push_back(fmt::format("the start of {} exceeds the limit of {}", user.work.name, object.name));
  }
}

/// Two objects cannot be written at once. So a grant is lost if the work loses another need at that very moment.
bool lost_a_need_at(const Cast& cast, const Work& work, WallTime time) {
  static constexpr Duration moment = std::chrono::milliseconds{200};
  const auto closes = [&](const Use& use) {
    const Object& object = cast.objects[use.object];
    for (const auto& [uid, claim] : object.claims) {
      const bool pauses_it =
          claim.pause > Duration{0} && claim.token > 0 && (claim.key.empty() || claim.key == use.key);
      if (pauses_it && std::chrono::abs(claim.granted - time) < moment) return true;
    }
    return object.sort == Sort::market &&
           std::chrono::abs(into_minute(time) - seconds{object.seconds}) < 2 * clock_error;
  };
  return (work.superseded && std::chrono::abs(*work.superseded - time) < moment) ||
         std::ranges::any_of(work.uses, closes);
}

void judge_waste(const Cast& cast, const Object& object, const Users& users, Broken& broken) {
  for (const User& user : users) {
    const auto charged =
        std::ranges::count_if(user.use.charges, [&](WallTime at) { return !lost_a_need_at(cast, user.work, at); });
    if (!cast.has_faults && charged > (user.work.started ? 1 : 0))
      broken.push_back(fmt::format("{} has used up {} without a start", user.work.name, object.name));
    if (user.work.started && user.use.charges.empty())
      broken.push_back(fmt::format("{} has started without using {}", user.work.name, object.name));
  }
}

void judge_refusal(const Object& object, const Work& work, Broken& broken) {
  constexpr int leaders = 2;  // each learns of a refusal by itself
  int grants = 0;
  for (const auto& [uid, claim] : object.claims) {
    if (!claim.name.ends_with("/" + work.name)) continue;
    if (claim.was_freed_unmarked)
      broken.push_back(fmt::format("{} has freed {} without a mark", work.name, object.name));
    if (claim.asked == ClaimLife::never) continue;
    // If the first dry run is lost, the work asks so that it keeps its position. The next one shows the refusal.
    const WallTime known = claim.asked + longest_outage;
    if (work.is_refused(*work.created) && !work.refusal->of_each_write && work.is_refused(known) && claim.ended > known)
      broken.push_back(fmt::format("{} asks for {}, and could never start", work.name, object.name));
    if (!work.is_refused(claim.granted)) continue;
    if (object.sort == Sort::rate && ++grants > leaders)
      broken.push_back(fmt::format("{} uses up {} while its start is refused", work.name, object.name));
    if (claim.granted == ClaimLife::never) continue;
    const WallTime latest = claim.granted + longest_outage;
    if (work.uses.size() == 1 && !work.refusal->of_each_write && work.is_refused(latest) && claim.ended > latest)
      broken.push_back(fmt::format("{} keeps {} while its start is refused", work.name, object.name));
  }
}

/// Returns the claims of a Job or Pod on the objects whose grants are consumed, or on the others.
std::vector<const ClaimLife*> claims_of(const Cast& cast, const Work& work, bool consumed) {
  std::vector<const ClaimLife*> found;
  for (const Object& object : cast.objects)
    for (const auto& [uid, claim] : object.claims)
      if (object.kind().consumes() == consumed && claim.name.ends_with("/" + work.name)) found.push_back(&claim);
  return found;
}

bool anybody_waits_long(const Object& object) {
  return object.kind().consumes() && std::ranges::any_of(object.claims, [](const auto& named) {
           return std::min(named.second.granted, named.second.ended) - named.second.asked >= long_wait;
         });
}

/// A Job or Pod gives its permits back during a long wait for a rate, until it insists. During a short one it does not.
void judge_idle_permits(const Cast& cast, const Work& work, Broken& broken) {
  if (!(work.is_job || work.is_pod) || !work.created || work.refusal) return;
  const WallTime calm = *work.created + (cast.has_faults ? longest_outage : Duration{0});
  const auto locks =
      std::ranges::count_if(work.uses, [&cast](const Use& use) { return !cast.objects[use.object].kind().consumes(); });
  auto permits = claims_of(cast, work, false);
  std::erase_if(permits, [](const ClaimLife* one) { return one->token == 0; });
  for (const ClaimLife* rate : claims_of(cast, work, true)) {
    for (const ClaimLife* permit : permits) {
      const WallTime from = std::max({calm, permit->granted, rate->asked});
      const WallTime to = std::min({permit->ended, rate->reserved, rate->granted, rate->ended});
      const auto given_back =
          std::ranges::count_if(permits, [from](const ClaimLife* one) { return one->ended <= from; });
      if (to - from > long_wait + seconds{2} && given_back < 3 * locks)
        broken.push_back(work.name + " keeps a permit while it waits long for a rate");
    }
  }
  if (uses_a_window(cast, work)) return;  // a closing takes its permits too
  if (!cast.has_faults && locks == 1 && permits.size() > 1 && std::ranges::none_of(cast.objects, anybody_waits_long))
    broken.push_back(work.name + " gives a permit back during a short wait");
}

WallTime second_of(const Work& work) {
  return std::chrono::floor<seconds>(work.created.value_or(WallTime{}));
}

void judge_order(const Cast& cast, const Object& object, const Work& older, const Work& newer, Broken& broken) {
  const bool are_jobs = older.is_job && newer.is_job;
  const bool is_order_seen = second_of(older) < second_of(newer) || (are_jobs && !cast.has_faults);
  if (!older.started || !newer.created || older.created >= newer.created || !is_order_seen) return;
  // A command that has ended no longer exists, and a command knows no Job that has ended.
  if (newer.started && *older.started > *newer.started && (are_jobs || !cast.has_faults))
    broken.push_back(fmt::format("{} starts after the newer {}", older.name, newer.name));
  const WallTime soon = *newer.created + seconds{5};
  if (cast.has_faults || newer.ended.value_or(soon) < soon) return;
  if (uses_a_window(cast, newer)) return;  // while that is closed, the newer work has no claim that could displace
  if (object.sort == Sort::replace && older.ended > soon)
    broken.push_back(fmt::format("{} is not displaced by the newer {}", older.name, newer.name));
}

bool may_be_displaced(const Cast& cast, const Work& work) {
  for (const Work& other : cast.works) {
    // Two commands of one second are in the order of their own clocks.
    const bool is_newer =
        work.is_job || other.is_job ? other.created > work.created : second_of(other) >= second_of(work);
    if (&other == &work || !is_newer) continue;
    const auto is_rival = [&cast](const Use& one, const Use& two) {
      return one.object == two.object && one.key == two.key && cast.objects[one.object].displaces();
    };
    if (std::ranges::find_first_of(work.uses, other.uses, is_rival) != work.uses.end()) return true;
  }
  return false;
}

void judge_end(const Cast& cast, const Work& work, Broken& broken) {
  if (work.superseded && !may_be_displaced(cast, work)) broken.push_back(work.name + " is displaced by older work");
  const bool is_excused = work.superseded || work.is_done_already || (cast.has_faults && !work.failure.empty());
  if (!work.ended || !(work.started || is_excused)) broken.push_back(work.name + " could run, and does not");
}

}  // namespace

std::vector<std::string> broken_promises(const Cast& cast) {
  Broken broken;
  judge_windows(cast, broken);
  for (std::size_t i = 0; i < cast.objects.size(); ++i) {
    const Object& object = cast.objects[i];
    Users users;
    for (const Work& work : cast.works)
      if (const auto use = std::ranges::find(work.uses, i, &Use::object); use != work.uses.end())
        users.push_back({work, *use});
    judge_limits(object, users, broken);
    for (const auto& [uid, claim] : object.claims)
      if (claim.name.starts_with("pod/") && !claim.is_deleted)
        broken.push_back("a claim of " + claim.name + " is left");
    judge_grants(object, cast.has_faults, broken);
    if (object.sort == Sort::rate || object.sort == Sort::budget) judge_waste(cast, object, users, broken);
    for (const User& one : users)
      for (const User& other : users)
        if (object.displaces() && one.use.key == other.use.key) judge_order(cast, object, one.work, other.work, broken);
  }
  for (const Work& work : cast.works) judge_end(cast, work, broken);
  for (const Work& work : cast.works)
    for (const Use& use : work.uses) judge_refusal(cast.objects[use.object], work, broken);
  for (const Work& work : cast.works) judge_idle_permits(cast, work, broken);
  return broken;
}

}  // namespace konductor::sim::needs
