// How often the operator writes a status that changes again and again, and how often it decides.
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <iterator>
#include <map>
#include <string>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

/// Grants everything, and shows the time in this status field.
core::KindDeclaration showing_the_time(const std::string& field) {
  auto kind = widgets();
  kind.decide = [field](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    for (std::size_t i = 0; i < seen.claims.size(); ++i)
      if (seen.claims[i].state == core::ClaimState::waiting)
        plan.verdicts.push_back({i, core::VerdictKind::grant, {}, {}, 0});
    plan.status = json{{field, std::to_string(seen.now)}}.dump();
    return plan;
  };
  return kind;
}

/// Shows spec.limit as its phase.
core::KindDeclaration showing_its_limit() {
  auto kind = widgets();
  kind.decide = [](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    plan.status = json{{"phase", "Limit" + json::parse(seen.spec)["limit"].dump()}}.dump();
    return plan;
  };
  return kind;
}

/// A widget, and an API server that stores each write 5 ms after the operator has sent it.
struct PacedWidget {
  explicit PacedWidget(const core::KindDeclaration& kind) : bench(kind) { bench.start({.widgets = {w}}); }

  /// Returns how many writes the operator sends in this time.
  int writes_within(kube::Duration time) {
    const auto end = bench.now.mono + time;
    int writes = 0;
    while (bench.now.mono < end) {
      for (const auto& out : bench.work_within(end - bench.now.mono)) {
        EXPECT_EQ(about(out), "PATCH widgets/w/status");
        bench.pass(milliseconds{5});
        w = bench.store(out, w, ++rv);
        ++writes;
      }
    }
    return writes;
  }

  std::vector<std::string> warnings() {
    std::vector<std::string> all;
    for (const auto& line : bench.machine.take_log())
      if (line.level == engine::KindMachine::LogLine::Level::warning) all.push_back(line.text);
    return all;
  }

  KindBench bench;
  json w = Widget{.status = ledger(9, "100")}.object();
  std::uint64_t rv = 1000;
};

TEST(KindMachinePace, limits_a_status_that_changes_in_every_decision) {
  struct Case {
    std::string field;
    int least, most;  // writes in 20 s
  };
  for (const auto& [field, least, most] : {Case{"phase", 20, 25}, Case{"left", 50, 67}}) {
    PacedWidget widget(showing_the_time(field));
    const int writes = widget.writes_within(seconds{20});
    EXPECT_GE(writes, least) << field;
    EXPECT_LE(writes, most) << field;
    EXPECT_THAT(widget.warnings(), ElementsAre(HasSubstr("ns/w: each write of its status leads to a decision that "
                                                         "changes status." +
                                                         field + " again")));
    widget.writes_within(seconds{20});
    EXPECT_THAT(widget.warnings(), IsEmpty()) << "said once";
  }
}

TEST(KindMachinePace, delays_no_grant) {
  PacedWidget widget(showing_the_time("phase"));
  widget.writes_within(seconds{10});
  EXPECT_THAT(widget.bench.work(), IsEmpty()) << "the phase has to wait";
  widget.bench.ticket(Ticket{.rv = 5000}.object());
  EXPECT_THAT(pending_of(widget.bench.only()), ElementsAre("ns/a"));
}

TEST(KindMachinePace, writes_a_few_changes_at_once_and_the_last_one_in_any_case) {
  PacedWidget widget(showing_its_limit());
  auto& bench = widget.bench;
  widget.writes_within(seconds{10});
  const auto change = [&](int limit) {
    widget.w = patched(widget.w, json{{"spec", {{"limit", limit}}}}.dump(), ++widget.rv);
    bench.widget(widget.w);
  };
  for (int limit = 11; limit <= 15; ++limit) {
    change(limit);
    const auto shown = bench.only();
    EXPECT_EQ(body(shown)["status"]["phase"], "Limit" + std::to_string(limit));
    widget.w = bench.store(shown, widget.w, ++widget.rv);
  }
  for (int limit = 16; limit <= 40; ++limit) {
    change(limit);
    EXPECT_THAT(bench.work(), IsEmpty()) << limit;
  }
  const auto last = bench.only_after(seconds{1});
  EXPECT_EQ(body(last)["status"]["phase"], "Limit40");
  widget.w = bench.store(last, widget.w, ++widget.rv);
  EXPECT_THAT(bench.work_within(seconds{10}), IsEmpty());
  for (int limit = 41; limit <= 45; ++limit) {
    change(limit);
    const auto shown = bench.work();
    ASSERT_THAT(shown, SizeIs(1)) << "it was calm meanwhile";
    widget.w = bench.store(shown.front(), widget.w, ++widget.rv);
  }
  EXPECT_THAT(widget.warnings(), IsEmpty());
}

TEST(KindMachinePace, decides_for_few_primitives_after_an_answer_however_many_wait_for_room) {
  constexpr std::size_t count = 200;
  std::map<std::string, json> objects;  // by the request that writes them
  KindBench::Start start;
  for (std::size_t i = 0; i < count; ++i) {
    const auto name = std::to_string(i);
    start.widgets.push_back(Widget{.name = name, .uid = "w-" + name, .limit = 0, .status = ledger(1, "100")}.object());
    start.tickets.push_back(Ticket{.name = name, .widget = name}.object());
    objects["PATCH widgets/" + name + "/status"] = start.widgets.back();
    objects["PATCH tickets/" + name + "/status"] = start.tickets.back();
  }
  KindBench bench;
  bench.start(start);
  std::deque<engine::Outgoing> in_flight;
  const auto work = [&] { std::ranges::copy(bench.work(), std::back_inserter(in_flight)); };
  work();
  bench.pass(seconds{1});  // each claim is now to be told why it waits
  std::uint64_t answers = 0;
  std::size_t told = 0;
  for (work(); !in_flight.empty(); work()) {
    const auto write = std::move(in_flight.front());
    in_flight.pop_front();
    auto& object = objects.at(about(write));
    object = bench.store(write, object, 1000 + ++answers);
    if (about(write).starts_with("PATCH tickets/")) ++told;
  }
  EXPECT_EQ(told, count);
  EXPECT_LE(bench.machine.counters().decisions, 4 * answers);
}

}  // namespace
}  // namespace konductor::test
