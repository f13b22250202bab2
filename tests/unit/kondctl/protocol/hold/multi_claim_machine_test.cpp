#include "kondctl/protocol/create/enclosing.hpp"
#include "kube/values/json_fields.hpp"
#include "tests/unit/kondctl/protocol/joint_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>

namespace konductor::kondctl::test::joint {
namespace {

using testing::HasSubstr;
using Kind = JointWorld::Kind;
using Widget = JointWorld::Widget;
using Widgets = std::vector<Widget>;

constexpr Duration forever = std::chrono::hours{48};
const Widget unlocked{Kind::held};
const Widget locked{Kind::held, forever};
const Widget keyed{Kind::keyed};
const Widget rate{Kind::rate};

struct Row {
  const char* name;
  Widgets widgets;
  const char* history;
};

TEST(MultiClaimMachine, gets_all_claims_in_order_and_releases_them) {
  const std::vector<Row> rows = {
      {"one lock", {unlocked}, "create a, grant a, start, delete a"},
      {"a wait of several TTLs for the second lock",
       {unlocked, {Kind::held, seconds{100}}},
       "create a, grant a, create b, grant b, start, delete a, delete b"},
      {"a brief wait announces nothing",
       {{Kind::held, milliseconds{400}}, keyed},
       "create a, grant a, create b, grant b, start, delete a, delete b"},
      {"a longer wait announces only the key",
       {{Kind::held, seconds{2}}, unlocked, keyed},
       "create a, announce c, grant a, create b, grant b, confirm c, grant c, start, delete a, delete b, delete c"},
      {"one rate needs no reservation", {unlocked, rate}, "create a, grant a, create b, grant b, start, delete a"},
      {"two rates are confirmed together",
       {rate, {Kind::rate, seconds{25}}},
       "reserve a, reserve b, confirm a, confirm b, grant a, grant b, start"},
      {"a rate with a key comes first",
       {rate, {Kind::keyed_rate}},
       "reserve b, reserve a, confirm b, confirm a, grant b, grant a, start"},
      {"a reservation goes back during a long wait",
       {rate, {Kind::rate, seconds{45}}},
       "reserve a, reserve b, delete a, reserve a, confirm a, confirm b, grant a, grant b, start"}};
  for (const Row& row : rows) {
    SCOPED_TRACE(row.name);
    JointWorld world(row.widgets);
    world.run();
    EXPECT_EQ(world.history, row.history);
    EXPECT_EQ(world.released, "");
    EXPECT_EQ(world.errors, "");
  }
}

TEST(MultiClaimMachine, withdraws_before_it_releases_after_timeout_or_signal) {
  const std::vector<Row> rows = {
      {"the first lock", {locked, unlocked}, "create a, delete a"},
      {"the second lock", {unlocked, locked}, "create a, grant a, create b, delete b, delete a"},
      {"an unused grant is reported",
       {{Kind::reports_unused_grants}, locked},
       "create a, grant a, create b, delete b, Unused a, delete a"}};
  for (const Row& row : rows) {
    for (const ExitCode code : {ExitCode::timed_out, ExitCode::interrupted, ExitCode::terminated}) {
      SCOPED_TRACE(row.name);
      JointWorld world(row.widgets);
      const Signal sent = code == ExitCode::interrupted ? Signal::interrupt : Signal::terminate;
      if (code == ExitCode::timed_out) world.timeout = seconds{3};
      world.after(seconds{5}, [&] { world.signal(sent); });
      world.run();
      EXPECT_EQ(world.history, row.history);
      EXPECT_EQ(world.failure, code);
    }
  }
}

TEST(MultiClaimMachine, blames_timeout_only_on_awaited_claim) {
  for (const Widgets& widgets : {Widgets{unlocked, locked, keyed}, Widgets{rate, {Kind::rate, forever}}}) {
    JointWorld world(widgets);
    world.timeout = seconds{3};
    world.run();
    EXPECT_EQ(world.failure, ExitCode::timed_out);
    EXPECT_THAT(world.errors, HasSubstr("widget team/b"));
    EXPECT_EQ(std::ranges::count(world.errors, '\n'), 1) << world.errors;
  }
}

TEST(MultiClaimMachine, keeps_waiting_claim_of_terminated_pod_only_if_it_is_the_only_one) {
  const std::vector<Row> rows = {{"one", {locked}, "create a"},
                                 {"two", {unlocked, locked}, "create a, grant a, create b, delete b, delete a"}};
  for (const Row& row : rows) {
    JointWorld world(row.widgets);
    world.pod = PodReference{"pod-1", "u-pod"};
    world.after(seconds{3}, [&] { world.signal(Signal::terminate); });
    world.run();
    EXPECT_EQ(world.history, row.history) << row.name;
    EXPECT_EQ(world.failure, ExitCode::terminated) << row.name;
  }
}

TEST(MultiClaimMachine, gives_up_when_announced_claim_is_denied) {
  JointWorld world(Widgets{unlocked, locked, keyed});
  world.after(seconds{3}, [&] { world.deny("c"); });
  world.run();
  EXPECT_EQ(world.history, "create a, grant a, create b, announce c, deny c, delete b, delete a");
  EXPECT_EQ(world.failure, ExitCode::refused);
}

TEST(MultiClaimMachine, starts_nothing_after_loss_during_wait) {
  JointWorld world(Widgets{unlocked, {Kind::held, seconds{5}}});
  world.after(seconds{3}, [&] { world.delete_claim("a"); });
  world.run();
  EXPECT_EQ(world.history, "create a, grant a, create b, lose a, delete b");
  EXPECT_EQ(world.failure, ExitCode::lost);
  EXPECT_THAT(world.errors, HasSubstr("widget team/a: somebody deleted"));
}

TEST(MultiClaimMachine, names_lost_claim_and_holds_the_other_until_work_ends) {
  JointWorld world(Widgets{unlocked, unlocked});
  world.after(milliseconds{500}, [&] { world.delete_claim("a"); });
  world.run();
  ASSERT_EQ(world.losses.size(), 1U);
  EXPECT_THAT(world.losses.front().why, testing::StartsWith("widget team/a: "));
  EXPECT_THAT(world.history, testing::EndsWith("start, lose a, delete b"));
  EXPECT_GT(world.elapsed(), world.work_time);
}

TEST(MultiClaimMachine, takes_deadline_from_claim_that_expires_first) {
  const Widget brief{Kind::held, seconds{0}, seconds{6}};
  for (const Widgets& widgets : {Widgets{brief, unlocked}, Widgets{unlocked, brief}}) {
    JointWorld world(widgets);
    world.work_time = seconds{60};
    std::vector<Duration> left;
    for (int second = 1; second < 60; ++second)
      world.after(seconds{second}, [&] { left.push_back(world.term.value().lost_at - world.now()); });
    world.run();
    ASSERT_EQ(left.size(), 59U);
    EXPECT_GT(std::ranges::min(left), brief.ttl / 2);
    EXPECT_LE(std::ranges::max(left), brief.ttl);
  }
}

TEST(MultiClaimMachine, reports_grant_as_unused_only_if_work_did_not_begin) {
  for (const bool begins : {true, false}) {
    JointWorld world(Widgets{Widget{Kind::reports_unused_grants}});
    world.work_begins = begins;
    world.run();
    EXPECT_THAT(world.history, testing::EndsWith(begins ? "start, delete a" : "start, Unused a, delete a"));
  }
}

TEST(MultiClaimMachine, names_each_claim_that_it_cannot_release) {
  JointWorld world(Widgets{unlocked, unlocked});
  world.refusals["DELETE"] = status_of(403, "Forbidden", "no deletes");
  world.run();
  EXPECT_THAT(world.released.value_or(""), HasSubstr("team/a could not be released"));
  EXPECT_THAT(world.released.value_or(""), HasSubstr("team/b could not be released"));
}

TEST(MultiClaimMachine, writes_held_claims_on_waiting_claim) {
  JointWorld world(Widgets{unlocked, locked});
  world.timeout = seconds{3};
  world.refusals["DELETE"] = status_of(403, "Forbidden", "no deletes");
  world.run();
  ASSERT_TRUE(world.is_granted("a"));
  EXPECT_EQ(annotation_of(world.claim("b"), enclosing_annotation), kube::text_at(world.claim("a"), "metadata.uid"));
}

// ---- primitives that close

Widget closed_between(Duration from, Duration until) {
  return {.kind = Kind::closes, .busy_from = from, .busy_until = until};
}

TEST(MultiClaimMachine, holds_and_requests_nothing_else_while_a_primitive_is_closed) {
  const Widget open{Kind::closes};
  const Widget closes_soon = closed_between(seconds{3}, seconds{100});
  const std::vector<Row> rows = {
      {"alone it needs no reservation", {{Kind::closes, seconds{100}}}, "create a, grant a, start"},
      {"a lock is requested after the opening",
       {unlocked, {Kind::closes, seconds{100}}},
       "reserve b, create a, grant a, confirm b, grant b, start, delete a"},
      {"it closes during the wait for a second lock",
       {unlocked, {Kind::held, seconds{50}}, closes_soon},
       "reserve c, create a, grant a, create b, delete b, delete a, create a, grant a, create b, grant b, confirm c, "
       "grant c, start, delete a, delete b"},
      {"a key is announced again",
       {{Kind::held, seconds{110}}, keyed, closes_soon},
       "reserve c, create a, announce b, delete a, delete b, announce b, create a, grant a, confirm b, grant b, "
       "confirm c, grant c, start, delete a, delete b"},
      {"it closes during the wait for a rate",
       {{Kind::rate, seconds{50}}, closes_soon},
       "reserve b, reserve a, delete a, reserve a, confirm b, grant b, confirm a, grant a, start"},
      {"a long wait for a rate keeps the lock and the reservation",
       {unlocked, {Kind::rate, seconds{100}}, open},
       "reserve c, create a, grant a, reserve b, confirm c, grant c, confirm b, grant b, start, delete a"},
      {"the second of two is closed",
       {open, {Kind::closes, seconds{100}}},
       "reserve a, reserve b, delete a, reserve a, confirm a, confirm b, grant a, grant b, start"}};
  for (const Row& row : rows) {
    SCOPED_TRACE(row.name);
    JointWorld world(row.widgets);
    std::ptrdiff_t claims = 0;
    world.after(seconds{90}, [&] {
      for (std::size_t i = 0; i < row.widgets.size(); ++i)
        claims += world.claim(std::string(1, static_cast<char>('a' + i))).is_null() ? 0 : 1;
    });
    world.run();
    EXPECT_EQ(world.history, row.history);
    EXPECT_EQ(claims, row.widgets.back().free_after + row.widgets.back().busy_until > Duration{0} ? 1 : 3);
    EXPECT_EQ(world.released, "");
    EXPECT_EQ(world.errors, "");
  }
}

TEST(MultiClaimMachine, announces_its_keys_and_pauses_only_after_an_opening) {
  struct Case {
    Row row;
    const char* after_opening;  // the claims with the annotation
    int start_s;
  };
  const Widget opens{Kind::closes, seconds{100}};
  const Widget slow_answer{.kind = Kind::closes, .busy_until = seconds{2}, .busy_reason = core::queued};
  const char* const in_order =
      "reserve c, create a, grant a, create b, grant b, confirm c, grant c, start, delete a, delete b";
  const std::vector<Case> cases = {
      {{"it was always open", {unlocked, keyed, {Kind::closes}}, in_order}, "", 0},
      {{"it was open, but the decision was late", {unlocked, keyed, slow_answer}, in_order}, "", 2},
      {{"no key", {unlocked, unlocked, opens}, in_order}, "a", 100},
      {{"the second lock has a key",
        {unlocked, keyed, opens},
        "reserve c, announce b, create a, grant a, confirm b, grant b, confirm c, grant c, start, delete a, delete b"},
       "a",
       101},
      {{"both have a key",
        {keyed, keyed, opens},
        "reserve c, announce a, announce b, confirm a, grant a, confirm b, grant b, confirm c, grant c, start, "
        "delete a, delete b"},
       "a",
       101}};
  for (const auto& [row, after_opening, start_s] : cases) {
    SCOPED_TRACE(row.name);
    JointWorld world(row.widgets);
    world.on_change = [&] {
      if (!world.history.ends_with("start")) return;
      EXPECT_EQ(world.elapsed() / seconds{1}, start_s);
      std::string annotated;
      for (const char* name : {"a", "b", "c"})
        if (annotation_of(world.claim(name), core::after_opening_annotation) == "true") annotated += name;
      EXPECT_EQ(annotated, after_opening);
    };
    world.run();
    EXPECT_EQ(world.history, row.history);
  }
}

TEST(MultiClaimMachine, requests_no_lock_if_the_pause_after_an_opening_is_cut_short) {
  const std::vector<std::pair<ExitCode, void (*)(JointWorld&)>> endings = {
      {ExitCode::refused, [](JointWorld& world) { world.deny("b"); }},
      {ExitCode::interrupted, [](JointWorld& world) { world.signal(Signal::interrupt); }},
      {ExitCode::timed_out, [](JointWorld&) {}}};
  for (const auto& [code, end] : endings) {
    JointWorld world(Widgets{unlocked, keyed, keyed, {Kind::closes, seconds{100}}});
    world.timeout = milliseconds{100'800};
    world.after(milliseconds{100'500}, [&] { end(world); });
    world.run();
    EXPECT_EQ(world.failure, code);
    EXPECT_THAT(world.history, testing::Not(HasSubstr("create a")));
    EXPECT_EQ(std::ranges::count(world.errors, '\n'), 1) << world.errors;
  }
}

TEST(MultiClaimMachine, uses_nothing_up_if_closed_primitive_refuses_at_once) {
  JointWorld world(Widgets{unlocked, rate, {Kind::closes, forever}});
  world.waits = false;
  world.run();
  EXPECT_EQ(world.history, "reserve c, deny c");
  EXPECT_EQ(world.failure, ExitCode::not_available);
}

TEST(MultiClaimMachine, blames_timeout_on_closed_primitive_or_else_on_the_lock) {
  for (const bool is_closed : {true, false}) {
    JointWorld world(Widgets{locked, {Kind::closes, is_closed ? forever : Duration{0}}});
    world.timeout = seconds{3};
    world.run();
    EXPECT_EQ(world.failure, ExitCode::timed_out);
    EXPECT_THAT(world.errors, HasSubstr(is_closed ? "widget team/b" : "widget team/a"));
    EXPECT_EQ(std::ranges::count(world.errors, '\n'), 1) << world.errors;
    EXPECT_TRUE(world.claim("a").is_null() && world.claim("b").is_null()) << world.history;
  }
}

TEST(MultiClaimMachine, holds_no_lock_after_closing_at_any_moment) {
  int interrupted = 0;
  for (int moment = 1; moment < 60; ++moment) {
    SCOPED_TRACE(moment);
    JointWorld world(Widgets{unlocked, unlocked, rate, closed_between(milliseconds{moment}, seconds{100})});
    world.after(seconds{50}, [&] {
      ++interrupted;
      for (const char* name : {"a", "b", "c"}) EXPECT_TRUE(world.claim(name).is_null()) << world.history;
      EXPECT_THAT(world.history, testing::Not(HasSubstr("grant c")));
    });
    world.run();
    EXPECT_EQ(world.released, "") << world.history << world.errors;
  }
  EXPECT_GT(interrupted, 5);
  EXPECT_LT(interrupted, 59);
}

// ---- primitives that cannot decide

/// The widget is busy for `free_after`, and the operator cannot decide on it from the third second until the hundredth.
Widget undecidable(Kind kind, Duration free_after = seconds{4}, const char* reason = core::cannot_decide) {
  return {.kind = kind,
          .free_after = free_after,
          .busy_from = seconds{3},
          .busy_until = seconds{100},
          .busy_reason = reason};
}

TEST(MultiClaimMachine, holds_nothing_else_while_a_primitive_cannot_decide_and_then_starts_over) {
  const Widget busy{Kind::held, seconds{50}};
  const std::vector<Row> rows = {
      {"alone it simply waits", {undecidable(Kind::rate)}, "create a, grant a, start"},
      {"the first lock keeps its place",
       {undecidable(Kind::held), keyed},
       "create a, announce b, delete b, grant a, create b, grant b, start, delete a, delete b"},
      {"a later lock goes back before the first is requested",
       {unlocked, undecidable(Kind::held)},
       "create a, grant a, create b, delete a, grant b, delete b, create a, grant a, create b, grant b, start, "
       "delete a, delete b"},
      {"an unknown field",
       {unlocked, undecidable(Kind::held, seconds{4}, core::unknown_field)},
       "create a, grant a, create b, delete a, grant b, delete b, create a, grant a, create b, grant b, start, "
       "delete a, delete b"},
      {"an announced lock",
       {busy, undecidable(Kind::keyed)},
       "create a, announce b, delete a, delete b, create a, grant a, create b, grant b, start, delete a, delete b"},
      {"a rate is only reserved meanwhile",
       {unlocked, undecidable(Kind::rate)},
       "create a, grant a, create b, delete b, delete a, reserve b, delete b, create a, grant a, create b, grant b, "
       "start, delete a"},
      {"the second of two rates",
       {rate, undecidable(Kind::rate)},
       "reserve a, reserve b, delete a, delete b, reserve a, reserve b, confirm a, confirm b, grant a, grant b, start"},
      {"a primitive that closes",
       {busy, undecidable(Kind::closes, seconds{0})},
       "reserve b, create a, delete a, create a, grant a, confirm b, grant b, start, delete a"}};
  for (const Row& row : rows) {
    SCOPED_TRACE(row.name);
    JointWorld world(row.widgets);
    world.after(seconds{90}, [&] {
      const bool has_two = row.widgets.size() == 2;
      EXPECT_FALSE(has_two && !world.claim("a").is_null() && !world.claim("b").is_null());
      EXPECT_EQ(world.said.contains("is given up until the operator can decide on widget team/"), has_two);
    });
    world.run();
    EXPECT_EQ(world.history, row.history);
    EXPECT_EQ(world.released, "");
    EXPECT_EQ(world.errors, "");
  }
}

TEST(MultiClaimMachine, blames_timeout_on_the_primitive_that_cannot_decide) {
  for (const Kind kind : {Kind::held, Kind::rate, Kind::closes}) {
    JointWorld world(Widgets{unlocked, undecidable(kind)});
    world.timeout = seconds{10};
    world.run();
    EXPECT_EQ(world.failure, ExitCode::timed_out);
    EXPECT_THAT(world.errors, HasSubstr("widget team/b: CannotDecide"));
    EXPECT_TRUE(world.claim("a").is_null() && world.claim("b").is_null()) << world.history;
  }
}

// ---- properties

/// Half of the times fall among the first requests, where events race.
Duration random_time(std::mt19937& dice) {
  const unsigned most = dice() % 2 == 0 ? 25 : 40'000;
  return milliseconds{static_cast<int>(dice() % most)};
}

Widgets random_widgets(std::mt19937& dice) {
  Widgets widgets(1 + dice() % 4);
  for (Widget& widget : widgets) widget = {static_cast<Kind>(dice() % 5), random_time(dice)};
  std::ranges::stable_partition(widgets, [](const Widget& widget) { return widget.kind < Kind::rate; });
  return widgets;
}

/// No claim is granted without the locks before it, and the work starts only with all grants.
void expect_order(const JointWorld& world, const Widgets& widgets) {
  bool has_earlier_locks = true;
  std::string name = "a";
  for (const Widget& widget : widgets) {
    EXPECT_TRUE(has_earlier_locks || !world.history.ends_with("grant " + name)) << world.history;
    EXPECT_TRUE(world.is_granted(name) || !world.history.ends_with("start")) << world.history;
    if (widget.kind < Kind::rate && !world.is_granted(name)) has_earlier_locks = false;
    ++name.front();
  }
}

/// The operator deletes the grants of rates.
void expect_no_claim_left(const JointWorld& world, const Widgets& widgets) {
  std::string name = "a";
  for (const Widget& widget : widgets) {
    EXPECT_TRUE(world.claim(name).is_null() || (widget.kind >= Kind::rate && world.is_granted(name))) << world.history;
    ++name.front();
  }
}

TEST(MultiClaimMachine, keeps_order_and_leaves_no_claim_with_lost_answers_timeouts_and_signals) {
  std::map<ExitCode, int> endings;
  for (unsigned seed = 0; seed < 150; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 dice(seed);
    const Widgets widgets = random_widgets(dice);
    JointWorld world(widgets);
    for (int i = 0; i < 3; ++i) world.faults[static_cast<int>(dice() % 20)] = JointWorld::Fault::answer_lost;
    const ExitCode planned = std::array{ExitCode::done, ExitCode::timed_out, ExitCode::terminated}.at(seed % 3);
    if (planned == ExitCode::timed_out) world.timeout = random_time(dice);
    world.after(random_time(dice), [&] {
      if (planned == ExitCode::terminated && !world.term) world.signal(Signal::terminate);
    });
    world.on_change = [&] { expect_order(world, widgets); };
    world.run();
    EXPECT_TRUE(world.term ? world.released == "" : world.failure == planned) << world.history << world.errors;
    expect_no_claim_left(world, widgets);
    ++endings[world.failure.value_or(ExitCode::done)];
  }
  EXPECT_EQ(endings.size(), 3U);
}

}  // namespace
}  // namespace konductor::kondctl::test::joint
