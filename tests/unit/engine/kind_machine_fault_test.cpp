#include "tests/support/kind_bench.hpp"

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

/// One ticket of one widget whose first grants are long ago, recorded but not told.
struct Recorded : testing::Test {
  KindBench bench;
  json w = Widget{.status = ledger(7000, "100")}.object();
  json a = Ticket{}.object();
  runtime::Outgoing record;

  void SetUp() override {
    bench.start({.widgets = {w}, .tickets = {a}});
    record = bench.only();
    ASSERT_THAT(pending_of(record), ElementsAre("ns/a"));
  }
};

struct KindMachineTell : Recorded {
  runtime::Outgoing tell;

  void SetUp() override {
    Recorded::SetUp();
    w = bench.store(record, w, 120);
    tell = bench.only();
    ASSERT_EQ(about(tell), "PATCH tickets/a/status");
  }
};

using KindMachineRecord = Recorded;

TEST_F(KindMachineRecord, is_read_and_decided_again_after_a_conflict) {
  bench.conflict(record);
  const auto get = bench.only();
  EXPECT_EQ(about(get), "GET widgets/w");
  EXPECT_THAT(bench.work(), IsEmpty()) << "no decision on what is known to be old";
  const auto changed = Widget{.rv = 130, .limit = 0, .status = ledger(7000, "100")}.object();
  bench.answer(get, changed);
  const auto write = bench.only();
  EXPECT_THAT(pending_of(write), IsEmpty()) << "the limit is 0 now";
  EXPECT_EQ(body(write)["metadata"]["resourceVersion"], "130");
}

TEST_F(KindMachineRecord, that_was_lost_but_committed_is_told_with_its_token) {
  const auto token = body(record)["status"]["ledger"]["lastToken"];
  bench.lose(record);
  const auto get = bench.only_within(seconds{1});
  ASSERT_EQ(about(get), "GET widgets/w");
  bench.answer(get, patched(w, record.request.body, 120));
  const auto tell = bench.only();
  EXPECT_EQ(about(tell), "PATCH tickets/a/status");
  EXPECT_EQ(body(tell)["status"]["token"], token);
}

TEST_F(KindMachineRecord, that_was_lost_and_not_committed_is_made_again) {
  bench.lose(record);
  const auto get = bench.only_within(seconds{1});
  ASSERT_EQ(about(get), "GET widgets/w");
  bench.answer(get, w);
  const auto again = bench.only();
  EXPECT_EQ(body(again)["metadata"], body(record)["metadata"]);
  EXPECT_EQ(body(again)["status"]["ledger"], body(record)["status"]["ledger"]);
}

TEST_F(KindMachineRecord, shown_by_the_watch_before_its_answer_is_told_once) {
  const auto committed = patched(w, record.request.body, 120);
  bench.widget(committed);
  const auto tell = bench.only();
  EXPECT_EQ(about(tell), "PATCH tickets/a/status");
  bench.answer(record, committed);
  EXPECT_THAT(about(bench.work()), IsEmpty());
}

TEST_F(KindMachineRecord, retries_a_refused_one_slowly) {
  bench.refuse(record, 422, "Invalid", "status.ledger.pending[0].uid: Invalid value");
  EXPECT_THAT(bench.work_within(milliseconds{4900}), IsEmpty());
  EXPECT_EQ(about(bench.only_within(milliseconds{200})), "GET widgets/w");
  EXPECT_EQ(bench.machine.counters().conflicts, 0U);
}

TEST_F(KindMachineRecord, that_lacks_a_right_names_it_until_a_status_is_stored) {
  bench.refuse(
      record, 403, "Forbidden",
      "widgets.sync.konductor.io \"w\" is forbidden: User \"op\" cannot patch resource \"widgets/status\" in API "
      "group \"sync.konductor.io\" in the namespace \"ns\"");
  const auto get = bench.only_within(seconds{10});
  ASSERT_EQ(about(get), "GET widgets/w");
  EXPECT_THAT(bench.machine.missing_right(), HasSubstr("allows patch on widgets/status"));
  EXPECT_EQ(bench.machine.counters().unwritable_namespaces, 1U);
  bench.answer(get, w);
  bench.store(bench.only_within(seconds{10}), w, 120);
  EXPECT_EQ(bench.machine.missing_right(), "");
  EXPECT_EQ(bench.machine.counters().unwritable_namespaces, 0U);
}

TEST_F(KindMachineRecord, goes_on_without_a_status_that_the_server_refuses) {
  const auto refuse = [this](const runtime::Outgoing& write) {
    bench.refuse(write, 422, "Invalid", "status.inUse: Invalid value: 1: should be less than or equal to 0");
    const auto get = bench.only();
    ASSERT_EQ(about(get), "GET widgets/w");
    bench.answer(get, w);
  };
  refuse(record);
  const auto without = bench.only();
  EXPECT_THAT(pending_of(without), ElementsAre("ns/a")) << "at once";
  const auto status = body(without)["status"];
  EXPECT_FALSE(status.contains("inUse"));
  EXPECT_EQ(status["conditions"][0]["type"], "Ready");
  EXPECT_EQ(status["conditions"][1]["type"], "StatusStored");
  EXPECT_EQ(status["conditions"][1]["status"], "False");
  EXPECT_THAT(status["conditions"][1]["message"], HasSubstr("status.inUse: Invalid value: 1"));
  w = bench.store(without, w, 120);
  bench.store(bench.only(), a, 121);

  const auto again = bench.only_within(minutes{1});
  ASSERT_EQ(about(again), "PATCH widgets/w/status");
  EXPECT_EQ(body(again)["status"]["inUse"], 1) << "perhaps it fits by now";
  refuse(again);
  const auto later = bench.only_within(minutes{1});
  ASSERT_EQ(about(later), "PATCH widgets/w/status");
  w = bench.store(later, w, 140);
  EXPECT_EQ(w["status"]["conditions"][1]["status"], "True");
  EXPECT_EQ(w["status"]["inUse"], 1);
  EXPECT_THAT(about(bench.work_within(minutes{5})), IsEmpty());
}

TEST_F(KindMachineRecord, has_the_whole_status_again_when_the_leader_has_changed_twice) {
  bench.refuse(record, 422, "Invalid", "status.inUse: Invalid value: 1: should be less than or equal to 0");
  bench.answer(bench.only(), w);
  w = bench.store(bench.only(), w, 120);
  ASSERT_FALSE(w["status"].contains("inUse"));
  bench.store(bench.only(), a, 121);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.machine.lead(false, bench.now);
  bench.machine.lead(true, bench.now);
  EXPECT_EQ(body(bench.only())["status"]["inUse"], 1);
}

TEST_F(KindMachineRecord, of_a_deleted_primitive_ends_with_it) {
  bench.not_found(record);
  const auto get = bench.only();
  EXPECT_EQ(about(get), "GET widgets/w");
  bench.not_found(get);
  EXPECT_EQ(news(bench.only_within(seconds{10})), "a Pending WidgetNotFound");
}

TEST_F(KindMachineRecord, answered_after_the_watch_told_the_end_of_its_primitive_revives_nothing) {
  const auto committed = patched(w, record.request.body, 120);
  bench.widget_gone(patched(committed, "{}", 121));
  bench.answer(record, committed);
  const auto get = bench.only_within(seconds{10});
  ASSERT_EQ(about(get), "GET widgets/w");
  bench.not_found(get);
  EXPECT_EQ(news(bench.only()), "a Pending WidgetNotFound");
  EXPECT_EQ(bench.machine.counters().primitives, 0U);
}

TEST_F(KindMachineRecord, grants_nothing_where_the_server_prunes_the_ledger) {
  auto pruned = patched(w, record.request.body, 120);
  pruned["status"].erase("ledger");
  bench.answer(record, pruned);
  const auto write = bench.only();
  EXPECT_THAT(pending_of(write), ElementsAre("no ledger"));
  EXPECT_EQ(body(write)["status"]["conditions"][0]["reason"], "LedgerNotStored");
  bench.store(write, pruned, 121);
  bench.ticket(Ticket{.name = "b", .rv = 130}.object());
  for (int i = 0; i < 5; ++i) {
    const auto again = bench.only_within(seconds{10});
    ASSERT_EQ(about(again), "PATCH widgets/w/status") << i;
    EXPECT_THAT(pending_of(again), IsEmpty()) << "tried, and nobody is granted anything";
    bench.answer(again, pruned);
  }
}

TEST_F(KindMachineTell, waits_for_a_newer_claim_after_a_conflict) {
  const auto token = body(tell)["status"]["token"];
  bench.conflict(tell);
  EXPECT_THAT(bench.work_within(seconds{4}), IsEmpty()) << "nothing new is known of the claim";
  bench.ticket(Ticket{.rv = 125, .renewed = "2024-01-01T00:00:00.000001Z"}.object());
  const auto again = bench.only();
  EXPECT_EQ(body(again)["metadata"]["resourceVersion"], "125");
  EXPECT_EQ(body(again)["status"]["token"], token);
}

TEST_F(KindMachineTell, is_tried_again_in_the_end_where_a_conflict_was_none) {
  bench.conflict(tell);
  EXPECT_EQ(about(bench.only_within(seconds{6})), "PATCH tickets/a/status");
}

TEST_F(KindMachineTell, never_writes_over_a_terminal_phase) {
  bench.conflict(tell);
  bench.ticket(Ticket{.rv = 125, .status = {{"phase", "Denied"}}}.object());
  const auto sent = bench.work();
  for (const auto& one : sent) EXPECT_NE(about(one), "PATCH tickets/a/status");
}

TEST_F(KindMachineTell, that_was_lost_is_repeated_on_the_same_claim) {
  bench.lose(tell);
  EXPECT_THAT(bench.work(), IsEmpty()) << "not at once";
  const auto again = bench.only_within(seconds{1});
  ASSERT_EQ(about(again), "PATCH tickets/a/status");
  EXPECT_EQ(body(again)["metadata"], body(tell)["metadata"]);
  EXPECT_EQ(body(again)["status"]["token"], body(tell)["status"]["token"]);
  // It had been executed.
  bench.conflict(again);
  bench.ticket(patched(a, tell.request.body, 121));
  EXPECT_THAT(bench.work_within(minutes{5}), IsEmpty());
  EXPECT_EQ(bench.machine.counters().holding, 1U);
}

TEST_F(KindMachineTell, that_lacks_a_right_counts_its_namespace_where_it_leads_and_while_there_are_claims) {
  const auto unwritable = [this] { return bench.machine.counters().unwritable_namespaces; };
  bench.refuse(
      tell, 403, "Forbidden",
      "tickets.sync.konductor.io \"a\" is forbidden: User \"op\" cannot patch resource \"tickets/status\" in API "
      "group \"sync.konductor.io\" in the namespace \"ns\"");
  EXPECT_EQ(unwritable(), 1U);
  bench.machine.lead(false, bench.now);
  EXPECT_EQ(unwritable(), 0U);
  bench.machine.lead(true, bench.now);
  EXPECT_EQ(unwritable(), 1U);
  bench.ticket_gone(a, 125);
  EXPECT_EQ(unwritable(), 0U);
}

TEST_F(KindMachineTell, frees_the_place_of_a_claim_that_is_gone) {
  bench.not_found(tell);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.ticket(Ticket{.name = "b", .rv = 130}.object());
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("ns/b"));
}

TEST_F(KindMachineTell, answered_after_the_watch_told_the_end_of_the_claim_holds_nothing) {
  const auto told = patched(a, tell.request.body, 121);
  bench.ticket(told);
  bench.ticket_gone(told, 122);
  bench.answer(tell, told);
  bench.ticket(Ticket{.name = "b", .rv = 130}.object());
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("ns/b"));
  EXPECT_EQ(bench.machine.counters().claims, 1U);
}

TEST_F(KindMachineTell, that_finds_nothing_frees_the_place_once_the_view_shows_it) {
  // The claim was changed by us at 119, ahead of the view; its end comes later, while the view still is behind.
  KindBench late;
  const auto w9 = Widget{.status = ledger(7000, "100", {{.name = "a", .token = 7000, .rv = "119"}})}.object();
  const auto b = Ticket{.name = "b", .created_s = 2001}.object();
  late.start({.widgets = {w9}, .tickets = {a, b}});
  auto sent = late.work();
  ASSERT_THAT(about(sent), testing::Contains("PATCH tickets/a/status"));
  for (const auto& one : sent) {
    if (about(one) == "PATCH tickets/a/status")
      late.not_found(one);
    else
      late.store(one, w9, 125);
  }
  for (const auto& one : late.work()) EXPECT_THAT(pending_of(one), testing::Not(testing::Contains("ns/b")));
  late.ticket_gone(a, 120);
  EXPECT_THAT(pending_of(late.only()), ElementsAre("ns/b"));
}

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
  bench.machine.on_claim({runtime::ViewEvent::Kind::begin, nullptr, {}, {}}, bench.now);
  bench.ticket(Ticket{.name = "bad", .rv = 160, .widget = ""}.object());
  bench.ticket(Ticket{}.object());
  bench.machine.on_claim({runtime::ViewEvent::Kind::synced, nullptr, "140", {}}, bench.now);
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
  using Kind = runtime::ViewEvent::Kind;
  KindBench bench;
  settle(bench);
  bench.machine.on_claim({Kind::begin, nullptr, {}, {}}, bench.now);
  bench.ticket(Ticket{.rv = 120}.object());
  EXPECT_THAT(bench.work_within(seconds{1}), IsEmpty());
  EXPECT_FALSE(bench.machine.wake_at()) << "it would spin";
  // Who holds the one place comes later in the list: lists are in the order of names.
  bench.ticket(Ticket{.name = "b", .rv = 115, .status = granted(9)}.object());
  bench.machine.on_claim({Kind::synced, nullptr, "130", {}}, bench.now);
  bench.pass(seconds{1});  // a claim that has just come is not told yet that it waits
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), ElementsAre("PATCH widgets/w/status", "PATCH tickets/a/status"));
  EXPECT_THAT(pending_of(sent[0]), IsEmpty());
  EXPECT_EQ(body(sent[0])["status"]["inUse"], 1);
  EXPECT_EQ(news(sent[1]), "a Pending LimitReached");
}

TEST(KindMachineView, of_half_a_list_of_primitives_decides_nothing) {
  using Kind = runtime::ViewEvent::Kind;
  KindBench bench;
  const auto w = settle(bench);
  bench.machine.on_primitive({Kind::begin, nullptr, {}, {}}, bench.now);
  bench.ticket(Ticket{.rv = 120}.object());
  EXPECT_THAT(bench.work_within(seconds{1}), IsEmpty());
  bench.widget(w);
  bench.machine.on_primitive({Kind::synced, nullptr, "130", {}}, bench.now);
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
  runtime::KindSettings settings;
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
  runtime::KindSettings settings;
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
