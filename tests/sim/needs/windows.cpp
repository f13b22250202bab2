#include "tests/sim/needs/windows.hpp"

#include "tests/sim/needs/grant_judges.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::sim::needs {
namespace {

constexpr Duration grant_lifetime = std::chrono::seconds{5};
/// Without faults a Job or Pod has given up all its claims this long after a closing.
constexpr Duration left_within = std::chrono::seconds{3};

Timetable draw_timetable(Rng& rng, WallTime now) {
  using std::chrono::minutes;
  using std::chrono::seconds;
  Timetable timetable;
  for (int minute = 0; minute < 5; ++minute)
    if (rng.chance(minute < 2 ? 700 : 400))
      timetable.closed_minutes.emplace_back(std::chrono::floor<minutes>(now) + minutes{minute});
  // Ranges have whole minutes. The end of an override lets the phase change at any second.
  timetable.is_override_open = rng.chance(700);
  timetable.override_ends = std::chrono::floor<seconds>(now) + seconds{rng.between(0, 50)};
  return timetable;
}

/// Returns whether the claim asks or holds while its work has not started, and the Window has long been closed.
bool outlasts_a_closing(const ClaimLife& claim, const Work& work, const Timetable& timetable) {
  const WallTime until = std::min(claim.ended, work.started.value_or(work.ended.value_or(claim.asked)));
  for (WallTime at = claim.asked; at < until; at += std::chrono::seconds{1})
    if (timetable.stays_closed(at - left_within, at + clock_error)) return true;
  return false;
}

void judge_claims(const Cast& cast, const Work& work, const Object& window, std::vector<std::string>& broken) {
  for (const Object& object : cast.objects) {
    for (const auto& [uid, claim] : object.claims) {
      if (claim.name.ends_with("/" + work.name) && outlasts_a_closing(claim, work, window.timetable))
        broken.push_back(fmt::format("{} has a claim on {} while {} is closed", work.name, object.name, window.name));
    }
  }
}

}  // namespace

bool Timetable::is_closed(WallTime at) const {
  if (at < override_ends) return !is_override_open;
  return std::ranges::contains(closed_minutes, WallTime{std::chrono::floor<std::chrono::minutes>(at)});
}

bool Timetable::stays_closed(WallTime from, WallTime to) const {
  // The phase changes only at whole seconds.
  for (WallTime at = std::chrono::floor<std::chrono::seconds>(from); at <= to; at += std::chrono::seconds{1})
    if (!is_closed(at)) return false;
  return true;
}

nlohmann::json Timetable::spec() const {
  const auto time_of_day = [](WallTime time) { return kube::to_rfc3339(time).substr(11, 5); };
  auto closed = nlohmann::json::array();
  for (const WallTime minute : closed_minutes)
    closed.push_back(time_of_day(minute) + "-" + time_of_day(minute + std::chrono::minutes{1}));
  return {{"closed", closed},
          {"override", {{"phase", is_override_open ? "Open" : "Closed"}, {"until", kube::to_rfc3339(override_ends)}}}};
}

void add_windows(Rng& rng, WallTime now, Cast& cast) {
  for (int left = rng.chance(300) ? 2 : 1; left > 0; --left) {
    for (Work& work : cast.works)
      if (rng.chance(700)) work.uses.push_back({cast.objects.size()});
    cast.objects.push_back(
        {.sort = Sort::window, .name = fmt::format("window{}", left), .timetable = draw_timetable(rng, now)});
  }
}

bool uses_a_window(const Cast& cast, const Work& work) {
  return std::ranges::any_of(work.uses, [&](const Use& use) { return cast.objects[use.object].sort == Sort::window; });
}

void judge_windows(const Cast& cast, std::vector<std::string>& broken) {
  for (const Object& window : cast.objects) {
    for (const auto& [uid, claim] : window.claims) {
      if (window.sort == Sort::window && claim.token > 0 && window.timetable.is_closed(claim.dated))
        broken.push_back(fmt::format("the grant of {} to {} comes while it is closed", window.name, claim.name));
    }
  }
  for (const Work& work : cast.works) {
    for (const Use& use : work.uses) {
      const Object& window = cast.objects[use.object];
      if (window.sort != Sort::window) continue;
      if (const auto at = work.started;
          at && window.timetable.stays_closed(*at - grant_lifetime - clock_error, *at + clock_error))
        broken.push_back(fmt::format("{} starts more than 5 s after {} has closed", work.name, window.name));
      if (!cast.has_faults && (work.is_job || work.is_pod)) judge_claims(cast, work, window, broken);
    }
  }
}

}  // namespace konductor::sim::needs
