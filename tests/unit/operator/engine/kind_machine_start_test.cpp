#include "tests/support/kind_bench.hpp"
#include "tests/support/view_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

TEST(KindMachineRestart, tells_what_was_recorded_and_grants_no_more) {
  KindBench bench;
  const auto w = Widget{.status = ledger(100009, "100", {{.name = "b", .token = 100009}})}.object();
  const auto a = Ticket{.name = "a"}.object();
  const auto b = Ticket{.name = "b", .created_s = 2001}.object();
  bench.start({.widgets = {w}, .tickets = {a, b}});
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), UnorderedElementsAre("PATCH tickets/b/status", "PATCH widgets/w/status"));
  for (const auto& one : sent) {
    if (about(one) == "PATCH tickets/b/status") {
      EXPECT_EQ(body(one)["status"]["token"], 100009);
    } else {
      EXPECT_THAT(pending_of(one), ElementsAre("ns/b")) << "the limit of 1 is taken by b";
      EXPECT_EQ(body(one)["status"]["inUse"], 1);
    }
  }
}

TEST(KindMachineRestart, counts_what_the_claims_say_when_nothing_is_pending) {
  KindBench bench;
  const auto w = Widget{.limit = 2, .status = ledger(100009, "108")}.object();
  bench.start({.widgets = {w},
               .tickets = {Ticket{.name = "h", .rv = 108, .status = granted(100009, 2)}.object(), Ticket{}.object()}});
  const auto write = bench.only();
  EXPECT_THAT(pending_of(write), IsEmpty());
  EXPECT_EQ(body(write)["status"]["inUse"], 2);
}

TEST(KindMachineView, older_than_seen_is_waited_for_and_then_replaced_by_one_consistent_list) {
  KindBench bench;
  const auto w = Widget{.rv = 200, .status = ledger(100009, "150")}.object();
  const auto a = Ticket{}.object();
  bench.start({.widgets = {w}, .tickets = {a}});
  const auto list = bench.only_after(milliseconds{100});
  ASSERT_EQ(about(list), "LIST tickets");
  EXPECT_THAT(list.request.target, HasSubstr("fieldSelector=spec.widget%3Dw"));
  EXPECT_THAT(list.request.target, testing::Not(HasSubstr("resourceVersion")));
  EXPECT_THAT(bench.work_within(seconds{1}), IsEmpty()) << "one list is enough";

  const auto held = Ticket{.name = "h", .rv = 150, .status = granted(100009)}.object();
  bench.answer(list, page_of({a, held}, "160"));
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), ElementsAre("PATCH widgets/w/status", "PATCH tickets/a/status"));
  EXPECT_THAT(pending_of(sent[0]), IsEmpty()) << "what the old view lacked takes the limit";
  EXPECT_EQ(body(sent[0])["status"]["inUse"], 1);
  EXPECT_EQ(news(sent[1]), "a Pending LimitReached");
}

TEST(KindMachineView, that_catches_up_needs_no_list) {
  KindBench bench;
  const auto w = Widget{.rv = 200, .status = ledger(100009, "150")}.object();
  bench.start({.widgets = {w}, .tickets = {Ticket{}.object()}});
  EXPECT_THAT(bench.work_within(milliseconds{50}), IsEmpty());
  bench.tickets_until(150);
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("ns/a"));
}

TEST(KindMachineView, is_not_complete_because_of_a_malformed_claim_in_an_unfinished_list) {
  KindBench bench;
  bench.start({.widgets = {Widget{.rv = 200, .status = ledger(100009, "150")}.object()}});
  bench.machine.on_claim(mark(kube::ViewEvent::Kind::begin), bench.now);
  bench.ticket(Ticket{.name = "bad", .rv = 160, .widget = ""}.object());
  bench.ticket(Ticket{}.object());
  bench.machine.on_claim(mark(kube::ViewEvent::Kind::synced, 140), bench.now);
  EXPECT_THAT(bench.work_within(milliseconds{50}), IsEmpty());
}

/// A bench at rest with one widget, whose last state it gives.
nlohmann::json settle(KindBench& bench) {
  const auto w = Widget{.status = ledger(9, "100")}.object();
  bench.start({.widgets = {w}});
  const auto after = bench.store(bench.only(), w, 111);
  EXPECT_THAT(bench.work(), IsEmpty());
  return after;
}

TEST(KindMachineView, of_half_a_list_decides_nothing) {
  using Kind = kube::ViewEvent::Kind;
  KindBench bench;
  settle(bench);
  bench.machine.on_claim(mark(Kind::begin), bench.now);
  bench.ticket(Ticket{.rv = 120}.object());
  EXPECT_THAT(bench.work_within(seconds{1}), IsEmpty());
  EXPECT_FALSE(bench.machine.wake_at()) << "it would spin";
  // Lists are sorted by name, so the holder of the only unit comes after the waiting ticket.
  bench.ticket(Ticket{.name = "b", .rv = 115, .status = granted(9)}.object());
  bench.machine.on_claim(mark(Kind::synced, 130), bench.now);
  bench.pass(seconds{1});  // a claim that has just come is not told yet that it waits
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), ElementsAre("PATCH widgets/w/status", "PATCH tickets/a/status"));
  EXPECT_THAT(pending_of(sent[0]), IsEmpty());
  EXPECT_EQ(body(sent[0])["status"]["inUse"], 1);
  EXPECT_EQ(news(sent[1]), "a Pending LimitReached");
}

TEST(KindMachineView, serves_known_primitives_while_they_are_listed_again) {
  KindBench bench;
  settle(bench);
  bench.machine.on_primitive(mark(kube::ViewEvent::Kind::begin), bench.now);
  bench.ticket(Ticket{.rv = 120}.object());
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("ns/a"));
}

TEST(KindMachineView, with_a_list_that_cannot_be_compared_fails_closed_and_does_not_spin) {
  KindBench bench;
  bench.start({.widgets = {Widget{.rv = 200, .status = ledger(9, "x150")}.object()}, .tickets = {Ticket{}.object()}});
  const auto list = bench.only_within(seconds{1});
  ASSERT_EQ(about(list), "LIST tickets");
  bench.answer(list, page_of(json::array({Ticket{}.object()}), "x160"));
  EXPECT_THAT(bench.work_within(seconds{4}), IsEmpty());
}

TEST(KindMachineLedger, that_cannot_be_read_is_shown_and_left_alone) {
  KindBench bench;
  const auto w = Widget{.status = {{"ledger", {{"seen", "100"}}}}}.object();
  bench.start({.widgets = {w}, .tickets = {Ticket{}.object()}});
  const auto write = bench.only();
  EXPECT_THAT(pending_of(write), ElementsAre("no ledger"));
  EXPECT_EQ(body(write)["status"]["conditions"][0]["reason"], "LedgerUnreadable");
  EXPECT_EQ(body(write)["status"]["conditions"][0]["status"], "False");
  bench.store(write, w, 120);
  const auto told = bench.only_within(seconds{1});
  EXPECT_EQ(news(told), "a Pending CannotDecide");
  bench.store(told, Ticket{}.object(), 122);
  EXPECT_THAT(bench.work_within(minutes{9}), IsEmpty());
}

TEST(KindMachineStandby, sends_nothing_and_keeps_its_clocks_warm) {
  KindBench bench;
  bench.start({.widgets = {Widget{.status = ledger(9, "100")}.object()},
               .tickets = {Ticket{.status = granted(9, 1, "60s")}.object()}});
  bench.machine.lead(false, bench.now);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_FALSE(bench.machine.wake_at());
  bench.pass(seconds{61});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.machine.lead(true, bench.now);
  EXPECT_THAT(about(bench.work()), testing::Contains("PATCH tickets/a/status")) << "its TTL was over long ago";
}

TEST(KindMachineStart, withholds_grants_and_tells_after_a_restore) {
  engine::KindSettings settings;
  settings.withhold_grants = minutes{1};
  KindBench bench(widgets(), settings);
  const auto w = Widget{.limit = 2, .status = ledger(9, "100", {{.name = "b", .token = 9}})}.object();
  bench.start({.widgets = {w}, .tickets = {Ticket{}.object(), Ticket{.name = "b", .wait = false}.object()}});
  const auto write = bench.only();
  EXPECT_THAT(pending_of(write), ElementsAre("ns/b"));
  const auto ready = body(write)["status"]["conditions"][0];
  EXPECT_EQ(ready["status"], "False");
  EXPECT_EQ(ready["reason"], "GrantsWithheld");
  EXPECT_THAT(ready["message"].get<std::string>(), HasSubstr("nothing is granted before 1970-01-01T00:51:00Z,"))
      << "until when";
  EXPECT_EQ(body(write)["status"]["notReady"], "GrantsWithheld") << "kubectl get shows it";
  bench.store(write, w, 120);
  const auto why = bench.only_within(seconds{59});
  ASSERT_EQ(about(why), "PATCH tickets/a/status");
  EXPECT_EQ(body(why)["status"]["phase"], "Pending");
  bench.store(why, Ticket{}.object(), 121);
  EXPECT_TRUE(bench.machine.counters().withholds_grants);
  EXPECT_EQ(bench.machine.take_log().size(), 1U);
  const auto late = bench.work_within(seconds{60});
  EXPECT_THAT(about(late), UnorderedElementsAre("PATCH tickets/b/status", "PATCH widgets/w/status"));
  EXPECT_FALSE(bench.machine.counters().withholds_grants);
  EXPECT_EQ(bench.machine.take_log().at(0).text, "widget: grants are no longer withheld");
}

TEST(KindMachineStart, says_that_grants_are_no_longer_withheld_although_there_are_none) {
  engine::KindSettings settings;
  settings.withhold_grants = minutes{1};
  KindBench bench(widgets(), settings);
  bench.start({});
  bench.machine.lead(false, bench.now);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_TRUE(bench.machine.counters().withholds_grants);
  ASSERT_TRUE(bench.machine.wake_at());
  bench.now.mono = *bench.machine.wake_at();
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_FALSE(bench.machine.counters().withholds_grants);
  EXPECT_FALSE(bench.machine.wake_at());
}

}  // namespace
}  // namespace konductor::test
