#include "operator/claims/statistics.hpp"

#include "core/model/upkeep.hpp"
#include "kube/values/time.hpp"
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {
namespace {

using namespace core;
using namespace kube;

using nlohmann::json;
using std::chrono::seconds;
using test::Ticket;
using test::Widget;
using testing::ElementsAre;

constexpr std::int64_t asked_s = 2000;  // when Tickets are made

KindDeclaration scaled_widgets() {
  auto kind = test::widgets();
  kind.scale = {"spec.limit", "status.limit"};
  return kind;
}

json holding(std::int64_t since_s, std::int64_t units = 1) {
  return {{"phase", "Granted"},
          {"units", units},
          {"grantedAt", kube::to_rfc3339(WallTime{seconds{since_s}})},
          {"conditions", {{{"type", "Granted"}, {"status", "True"}, {"reason", "Granted"}}}}};
}

json ended(const std::string& phase, const std::string& reason) {
  return {{"phase", phase}, {"conditions", {{{"type", "Granted"}, {"status", "False"}, {"reason", reason}}}}};
}

struct Bench {
  explicit Bench(std::size_t most_objects = 10, KindDeclaration of = scaled_widgets())
      : kind(std::move(of)), statistics(kind, most_objects) {
    statistics.lead(true);
  }
  void widget(const Widget& widget) { statistics.put(*parse_primitive(std::make_shared<const json>(widget.object()))); }
  void ticket(const Ticket& ticket, std::int64_t at_s, PodState pod = PodState::none) {
    // Without it a claim counts as made at the end of its second.
    auto object = ticket.object();
    object["spec"]["requestedAt"] = object["metadata"]["creationTimestamp"];
    statistics.put(*parse_claim(object, kind), pod, WallTime{seconds{at_s}});
  }
  void ticket_gone(const std::string& name, std::int64_t at_s) {
    statistics.forget_claim("uid-" + name, WallTime{seconds{at_s}});
  }
  ObjectNumbers only(std::int64_t at_s) {
    const auto all = statistics.numbers(WallTime{seconds{at_s}});
    EXPECT_EQ(all.size(), 1U);
    return all.empty() ? ObjectNumbers{} : all.front();
  }
  /// "NAME limit/in use/waiting", and "*" for the sum of all others.
  std::vector<std::string> shown() {
    std::vector<std::string> all;
    for (const auto& one : statistics.numbers(WallTime{seconds{3000}})) {
      all.push_back((one.name == nullptr ? "*" : one.name->name) + " " + std::to_string(one.limit) + "/" +
                    std::to_string(one.in_use) + "/" + std::to_string(one.waiting));
    }
    return all;
  }
  KindDeclaration kind;
  Statistics statistics;
};

TEST(Statistics, follow_a_claim_from_its_request_to_its_release) {
  Bench bench;
  bench.widget({.limit = 5});
  bench.ticket({.name = "late", .created_s = asked_s + 50}, asked_s + 50);
  bench.ticket({.units = 3}, asked_s);
  auto seen = bench.only(asked_s + 70);
  EXPECT_EQ(seen.limit, 5);
  EXPECT_EQ(seen.waiting, 2U);
  EXPECT_EQ(seen.oldest_wait, seconds{70});

  bench.ticket({.rv = 106, .units = 3, .status = holding(asked_s + 90, 3)}, asked_s + 90);
  seen = bench.only(asked_s + 90);
  EXPECT_EQ(seen.in_use, 3);
  EXPECT_EQ(seen.oldest_wait, seconds{40}) << "the other one";
  EXPECT_EQ(seen.totals->grants, 1U);
  EXPECT_THAT(seen.totals->waited.counts, ElementsAre(0, 0, 0, 1, 0, 0, 0));
  EXPECT_EQ(seen.totals->waited.sum, seconds{90});

  bench.ticket_gone("a", asked_s + 91);
  seen = bench.only(asked_s + 91);
  EXPECT_EQ(seen.in_use, 0);
  EXPECT_THAT(seen.totals->held.counts, ElementsAre(1, 0, 0, 0, 0, 0, 0)) << "a bucket has its bound";
}

struct End {
  std::string what;
  json before;
  json after;
  PodState pod = PodState::none;
  std::vector<std::uint64_t> expected;  // grants, denials, expiries, unrenewed, held
};

TEST(Statistics, tell_how_claims_end) {
  const auto held = holding(asked_s);
  const std::vector<End> ends = {
      {"granted", {}, held, PodState::alive, {1, 0, 0, 0, 0}},
      {"granted, and used up at once", {}, holding(asked_s, 0), PodState::alive, {1, 0, 0, 0, 0}},
      {"denied", {}, ended("Denied", "Unavailable"), PodState::alive, {0, 1, 0, 0, 0}},
      {"its Pod ended while it waited", {}, ended("Expired", pod_ended), PodState::gone, {0, 0, 1, 0, 0}},
      {"its Pod ended", held, ended("Expired", pod_ended), PodState::gone, {0, 0, 1, 0, 1}},
      {"not renewed, though its Pod runs", held, ended("Expired", ttl_expired), PodState::alive, {0, 0, 1, 1, 1}},
      {"not renewed outside of a Pod", held, ended("Expired", ttl_expired), PodState::none, {0, 0, 1, 0, 1}},
      {"not renewed after it was asked back", held, ended("Revoked", ttl_expired), PodState::alive, {0, 0, 1, 1, 1}},
      {"a change of what has ended", ended("Denied", "No"), ended("Denied", "No"), PodState::none, {0, 0, 0, 0, 0}},
  };
  for (const auto& end : ends) {
    Bench bench;
    bench.widget({});
    bench.ticket({.status = end.before}, asked_s);
    bench.ticket({.rv = 106, .status = end.after}, asked_s, end.pod);
    const auto* totals = bench.only(asked_s).totals;
    EXPECT_THAT((std::vector{totals->grants, totals->denials, totals->expiries, totals->unrenewed,
                             totals->held.counts.front()}),
                testing::ElementsAreArray(end.expected))
        << end.what;
  }
}

TEST(Statistics, show_nothing_and_count_nothing_while_another_replica_leads) {
  Bench bench;
  bench.statistics.lead(false);
  bench.widget({});
  bench.ticket({}, asked_s);
  bench.ticket({.rv = 106, .status = holding(asked_s)}, asked_s);
  EXPECT_THAT(bench.shown(), testing::IsEmpty());
  bench.statistics.lead(true);
  EXPECT_THAT(bench.shown(), ElementsAre("w 1/1/0"));
  EXPECT_EQ(bench.only(asked_s).totals->grants, 0U);
}

TEST(Statistics, sum_up_the_objects_over_the_bound) {
  Bench bench(2);
  for (const std::string name : {"a", "b", "c", "d"}) {
    bench.ticket({.name = "t" + name, .widget = name}, asked_s);  // may be seen before its object
    bench.widget({.name = name, .limit = 2});
  }
  EXPECT_THAT(bench.shown(), ElementsAre("a 2/0/1", "b 2/0/1", "* 4/0/2"));
  bench.ticket({.name = "tc", .rv = 106, .widget = "c", .status = holding(asked_s)}, asked_s);
  EXPECT_EQ(bench.statistics.numbers(WallTime{})[2].totals->grants, 1U);
  bench.statistics.remove({"ns", "a"});
  EXPECT_THAT(bench.shown(), ElementsAre("b 2/0/1", "* 4/1/1")) << "the numbers of a deleted object go";
  bench.widget({.name = "d", .limit = 3});
  EXPECT_THAT(bench.shown(), ElementsAre("b 2/0/1", "d 3/0/1", "* 2/1/0")) << "the next that changes takes its place";
}

TEST(Statistics, see_nobody_wait_for_an_object_that_serves_all_claims_at_once_and_has) {
  auto kind = test::counting_widgets();
  kind.wait.open_phase = "Open";
  kind.wait.failed_phase = "Failed";
  Bench bench(1, kind);
  for (const std::string name : {"shown", "summed"}) {
    bench.widget({.name = name, .status = {{"phase", "Waiting"}}});
    bench.ticket({.name = "t" + name, .widget = name}, asked_s);
  }
  EXPECT_THAT(bench.shown(), ElementsAre("shown 0/0/1", "* 0/0/1"));
  bench.widget({.name = "shown", .status = {{"phase", "Open"}}});
  bench.widget({.name = "summed", .status = {{"phase", "Failed"}}});
  EXPECT_THAT(bench.shown(), ElementsAre("shown 0/0/0", "* 0/0/0"));
  EXPECT_EQ(bench.statistics.numbers(WallTime{seconds{3000}})[0].oldest_wait, Duration{0});
  bench.widget({.name = "summed", .status = {{"phase", "Waiting"}}});  // its next round has begun
  EXPECT_THAT(bench.shown(), ElementsAre("shown 0/0/0", "* 0/0/1"));
}

TEST(Statistics, hear_of_all_that_their_machine_does) {
  test::KindBench bench;
  const auto widget = Widget{}.object();
  const auto ticket = Ticket{}.object();
  const auto only = [&bench] {
    const auto all = bench.machine.statistics().numbers(bench.now.server);
    return all.size() == 1 ? all.front() : ObjectNumbers{};
  };
  bench.start({.widgets = {widget}, .tickets = {ticket}});
  EXPECT_EQ(only().waiting, 1U);
  bench.store(bench.only(), widget, 120);
  bench.store(bench.only(), ticket, 121);
  EXPECT_EQ(only().waiting, 0U);
  EXPECT_EQ(only().in_use, 1);
  EXPECT_EQ(only().totals->grants, 1U);
  bench.ticket_gone(ticket, 122);
  EXPECT_EQ(only().in_use, 0);
  bench.widget_gone(test::patched(widget, "{}", 123));
  EXPECT_THAT(bench.machine.statistics().numbers(bench.now.server), testing::IsEmpty());
}

TEST(Statistics, see_a_claim_wait_no_longer_that_is_discarded) {
  test::KindBench bench(test::counting_widgets());
  const auto widget = Widget{}.object();
  bench.start({.widgets = {widget}, .tickets = {Ticket{.units = 9}.object()}});
  const auto waiting = [&bench] { return bench.machine.statistics().numbers(bench.now.server).at(0).waiting; };
  EXPECT_EQ(waiting(), 1U);
  bench.store(bench.only(), widget, 120);
  bench.work();
  EXPECT_EQ(waiting(), 0U);
}

/// Whatever happens, in whichever order: all numbers together are those of the claims that are there.
TEST(Statistics, add_up_to_what_is_there) {
  for (std::uint32_t seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    const auto pick = [&random](std::uint32_t below) { return static_cast<std::uint32_t>(random() % below); };
    Bench bench(pick(4));
    std::map<std::string, std::pair<std::string, json>> tickets;  // name: its widget and status
    std::set<std::string> widgets;
    for (int step = 0; step < 60; ++step) {
      const std::string widget = "w" + std::to_string(pick(5));
      const std::string ticket = "t" + std::to_string(pick(9));
      switch (pick(5)) {
        case 0:
          bench.widget({.name = widget, .limit = pick(9)});
          widgets.insert(widget);
          break;
        case 1:
          bench.statistics.remove({"ns", widget});
          widgets.erase(widget);
          break;
        case 2:
          bench.ticket_gone(ticket, asked_s);
          tickets.erase(ticket);
          break;
        default: {
          const json states[] = {{}, holding(asked_s, 2), ended("Denied", "No")};
          auto& known = tickets.try_emplace(ticket, widget, json{}).first->second;
          known.second = states[pick(3)];
          bench.ticket({.name = ticket, .widget = known.first, .status = known.second}, asked_s);
        }
      }
      std::int64_t in_use = 0;
      std::size_t waiting = 0;
      for (const auto& [name, of] : tickets) {
        if (!widgets.contains(of.first)) continue;
        if (of.second.is_null()) {
          ++waiting;
        } else if (of.second["phase"] == "Granted") {
          in_use += 2;
        }
      }
      for (const auto& one : bench.statistics.numbers(WallTime{})) {
        in_use -= one.in_use;
        waiting -= one.waiting;
      }
      ASSERT_EQ(in_use, 0) << "seed " << seed << ", step " << step;
      ASSERT_EQ(waiting, 0U) << "seed " << seed << ", step " << step;
    }
  }
}

}  // namespace
}  // namespace konductor::engine
