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

/// One ticket of one widget whose first grants are long ago, recorded but not told.
struct Recorded : testing::Test {
  KindBench bench;
  json w = Widget{.status = ledger(7000, "100")}.object();
  json a = Ticket{}.object();
  engine::Outgoing record;

  void SetUp() override {
    bench.start({.widgets = {w}, .tickets = {a}});
    record = bench.only();
    ASSERT_THAT(pending_of(record), ElementsAre("ns/a"));
  }
};

struct KindMachineTell : Recorded {
  engine::Outgoing tell;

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
  EXPECT_THAT(bench.machine.find_missing_permission().value_or(""), HasSubstr("allows patch on widgets/status"));
  EXPECT_EQ(bench.machine.counters().unwritable_namespaces, 1U);
  bench.answer(get, w);
  bench.store(bench.only_within(seconds{10}), w, 120);
  EXPECT_EQ(bench.machine.find_missing_permission(), std::nullopt);
  EXPECT_EQ(bench.machine.counters().unwritable_namespaces, 0U);
}

TEST_F(KindMachineRecord, goes_on_without_a_status_that_the_server_refuses) {
  const auto refuse = [this](const engine::Outgoing& write) {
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
  EXPECT_THAT(news(bench.work_within(seconds{1})), ElementsAre("a Pending CannotDecide", "b Pending CannotDecide"));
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

}  // namespace
}  // namespace konductor::test
