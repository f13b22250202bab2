#include "tests/sim/needs/play.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fmt/format.h>
#include <ranges>

// The order and the throughput of work that needs several things. The API server is about 20 ms away.
namespace konductor::sim::needs {
namespace {

using namespace std::chrono_literals;

enum class As { job, pod, command };

Work& add_work(Cast& cast, As as, std::vector<Use> uses, Duration arrives = 0s, Duration takes = 1s) {
  Work& work = cast.works.emplace_back();
  work.name = fmt::format("w{}", cast.works.size());
  work.is_job = as == As::job;
  work.is_pod = as == As::pod;
  work.uses = std::move(uses);
  work.arrives = arrives;
  work.takes = takes;
  return work;
}

Object keyed(std::string name, std::int64_t limit, int keys, std::int64_t per_key) {
  Object object{Sort::keyed, std::move(name), limit};
  for (int key = 0; per_key > 1 && key < keys; ++key) object.overrides[fmt::format("k{}", key)] = per_key;
  return object;
}

Object window_until(WallTime opens) {
  return {.sort = Sort::window,
          .name = "nights",
          .timetable = {.closed_minutes = {}, .override_ends = std::chrono::floor<std::chrono::seconds>(opens)}};
}

Played play_without_violation(const std::function<Cast(WallTime)>& draw, std::uint64_t seed = 1) {
  Played played = play_cast(seed, draw);
  EXPECT_EQ(played.outcome.violations, std::vector<std::string>{}) << "seed " << seed << "\n" << played.outcome.trace;
  return played;
}

std::vector<std::string> order_of_starts(Cast cast) {
  std::erase_if(cast.works, [](const Work& work) { return !work.started; });
  std::ranges::sort(cast.works, {}, &Work::started);
  return cast.works | std::views::transform(&Work::name) | std::ranges::to<std::vector>();
}

struct Flow {
  double starts_per_second = 0;
  double requests_per_start = 0;
};

/// All works are created within a second, and need all of `locks`. They have `keys` different keys.
Flow flow_through(const std::vector<Object>& locks, As as, int works, int keys = 1, Duration takes = 1s) {
  const Played played = play_without_violation([&](WallTime) {
    Cast cast{locks, /*works=*/{}};
    for (int number = 0; number < works; ++number) {
      std::vector<Use> uses;
      for (std::size_t i = 0; i < locks.size(); ++i)
        uses.push_back({i, 1, locks[i].sort == Sort::keyed ? fmt::format("k{}", number % keys) : ""});
      add_work(cast, as, uses, number * Duration{1s} / works, takes);
    }
    return cast;
  });
  const WallTime first = *played.cast.works.front().created;
  const WallTime last = *std::ranges::max(played.cast.works, {}, &Work::ended).ended;
  return {works / std::chrono::duration<double>(last - first).count(),
          static_cast<double>(played.outcome.operations) / works};
}

TEST(OneQueue, several_locks_start_nearly_as_much_as_the_scarcest_alone_whatever_their_names) {
  constexpr int works = 40;
  struct Row {
    std::vector<Object> others;
    int keys = 1;
  };
  const Object scarce{Sort::semaphore, "m", 5};
  const Flow alone = flow_through({scarce}, As::pod, works);
  for (const char* name : {"a", "z"}) {
    const std::vector<Row> rows = {{{{Sort::semaphore, name, 6}, {Sort::semaphore, "b", 20}}},
                                   {{keyed(name, 10, works, 1)}, works},
                                   {{keyed(name, 100, 5, 2)}, 5}};
    for (auto [locks, keys] : rows) {
      locks.push_back(scarce);
      const Flow flow = flow_through(locks, As::pod, works, keys);
      const std::string row = fmt::format("{} {} and {} more", name, locks.front().spec().dump(), locks.size() - 1);
      EXPECT_GE(flow.starts_per_second, 0.8 * alone.starts_per_second) << row;
      EXPECT_LE(flow.requests_per_start, 1.5 * static_cast<double>(locks.size()) * alone.requests_per_start) << row;
    }
  }
}

TEST(OneQueue, jobs_that_all_fit_start_side_by_side) {
  const Object a{Sort::semaphore, "a", 1000};
  const Flow one = flow_through({a}, As::job, 40, 1, 1ms);
  const Flow two = flow_through({a, {Sort::semaphore, "b", 1000}}, As::job, 40, 1, 1ms);
  EXPECT_GE(two.starts_per_second, one.starts_per_second / 2);
}

TEST(OneQueue, the_first_permits_after_an_opening_go_by_priority_and_age) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const bool has_second_lock = seed > 2;
    const auto draw = [&](WallTime now) {
      Cast cast{{window_until(now + 20s), {Sort::semaphore, "reboots", 1}, {Sort::semaphore, "api", 3}}, /*works=*/{}};
      for (int number = 0; number < 6; ++number) {
        Work& work = add_work(cast, seed % 2 == 0 ? As::job : As::pod, {{0}, {1}}, number * 300ms);
        if (has_second_lock) work.uses.push_back({2});
      }
      cast.works.back().priority = 100;
      return cast;
    };
    EXPECT_EQ(order_of_starts(play_without_violation(draw, seed).cast),
              (std::vector<std::string>{"w6", "w1", "w2", "w3", "w4", "w5"}))
        << "seed " << seed;
  }
}

TEST(OneQueue, urgent_jobs_with_two_locks_stay_ahead_of_jobs_with_one) {
  const auto draw = [](WallTime) {
    Cast cast{{{Sort::lease, "a"}, {Sort::semaphore, "z", 1}}, /*works=*/{}};
    add_work(cast, As::job, {{1}}, 0s, 10s);
    for (int number = 0; number < 3; ++number)
      add_work(cast, As::job, {{0}, {1}}, 1s + number * 100ms, 3s).priority = 100;
    for (int number = 0; number < 2; ++number) add_work(cast, As::job, {{1}}, 2s + number * 100ms, 3s);
    return cast;
  };
  EXPECT_EQ(order_of_starts(play_without_violation(draw).cast),
            (std::vector<std::string>{"w1", "w2", "w3", "w4", "w5", "w6"}));
}

TEST(OneQueue, only_the_newest_work_runs_after_a_freeze) {
  // The claims of 40 Jobs do not all come at once.
  for (const auto& [as, works] : {std::pair(As::job, 4), std::pair(As::command, 4), std::pair(As::job, 40)}) {
    for (const bool has_earlier_lock : {false, true}) {
      const auto draw = [&](WallTime now) {
        Cast cast{{window_until(now + 60s), {Sort::keep_newest, "deploys", 5}, {Sort::lease, "database"}},
                  /*works=*/{}};
        for (int number = 0; number < works; ++number) {
          Work& work = add_work(cast, as, {{0}, {1, 1, "main"}}, number * 1100ms);
          if (has_earlier_lock) work.uses.push_back({2});
        }
        return cast;
      };
      EXPECT_EQ(order_of_starts(play_without_violation(draw).cast), std::vector{fmt::format("w{}", works)});
    }
  }
}

TEST(OneQueue, work_whose_window_is_closed_supersedes_no_waiting_hotfix) {
  for (const As as : {As::job, As::command}) {
    const auto draw = [as](WallTime now) {
      Cast cast{{window_until(now + 40s), {Sort::keep_newest, "deploys", 5}}, /*works=*/{}};
      add_work(cast, as, {{1, 1, "main"}}, 0s, 10s);
      add_work(cast, as, {{1, 1, "main"}}, 2s);
      add_work(cast, as, {{0}, {1, 1, "main"}}, 4s);
      return cast;
    };
    EXPECT_EQ(order_of_starts(play_without_violation(draw).cast), (std::vector<std::string>{"w1", "w2", "w3"}));
  }
}

/// Each lock gets more work than it can do, so its queue only grows. Some of the first works need several locks.
Cast draw_overload(Rng& rng) {
  Cast cast;
  cast.has_faults = rng.chance(300);
  for (int number = 0; number < 3; ++number)
    cast.objects.push_back({rng.chance(300) ? Sort::keyed : Sort::semaphore,
                            fmt::format("{}{}", static_cast<char>(rng.between('a', 'z')), number), rng.between(1, 2)});
  const auto use_of = [&](std::size_t object) {
    return Use{object, 1, cast.objects[object].sort == Sort::keyed ? fmt::format("k{}", rng.between(1, 3)) : ""};
  };
  const auto any_workload = [&rng] { return rng.chance(500) ? As::job : As::pod; };
  for (int number = 0; number < 4; ++number) {
    std::vector uses = {use_of(0), use_of(1), use_of(2)};
    if (rng.chance(700)) uses.erase(uses.begin() + rng.between(0, 2));
    add_work(cast, any_workload(), uses, rng.between(Duration{5s}, Duration{10s}), 3s);
  }
  for (Duration at = 0s; at < 100s; at += 4s)
    for (std::size_t object = 0; object < cast.objects.size(); ++object)
      add_work(cast, any_workload(), {use_of(object)}, at, rng.between(Duration{8s}, Duration{14s}));
  return cast;
}

TEST(OneQueue, work_with_several_locks_is_not_starved_by_later_work) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Rng rng(seed);
    const Cast cast = play_without_violation([&rng](WallTime) { return draw_overload(rng); }, seed).cast;
    // A lock with one permit needs about five minutes for its queue. A fault can stop a program for 90 s.
    const Duration limit = cast.has_faults ? 270s : 180s;
    for (const Work& work : std::span(cast.works).first(4))
      EXPECT_TRUE(!work.failure.empty() || (work.started && *work.started < *work.created + limit)) << story_of(cast);
  }
}

}  // namespace
}  // namespace konductor::sim::needs
