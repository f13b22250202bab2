#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;
using testing::UnorderedElementsAre;

TEST(KindMachineTtl, ends_a_grant_on_time_and_not_before) {
  auto bench = held_by(Ticket{.status = granted(9, 1, "60s")}.object());
  const auto end = bench.only_after(seconds{60});
  EXPECT_EQ(news(end), "a Expired TTLExpired");
  EXPECT_EQ(body(end)["metadata"], json({{"resourceVersion", "105"}, {"uid", "uid-a"}}));
}

TEST(KindMachineTtl, starts_again_with_a_renewal_just_before_its_end) {
  const auto held = granted(9, 1, "60s");
  auto bench = held_by(Ticket{.status = held}.object());
  EXPECT_THAT(bench.work_within(milliseconds{59'999}), IsEmpty());
  bench.ticket(Ticket{.rv = 120, .renewed = "2024-01-01T00:00:59.000000Z", .status = held}.object());
  EXPECT_EQ(news(bench.only_after(seconds{60})), "a Expired TTLExpired");
}

TEST(KindMachineTtl, of_a_grant_is_not_shortened_by_the_primitive) {
  KindBench bench;
  auto w = settled_widget({"a"});
  bench.start({.widgets = {w}, .tickets = {Ticket{.status = granted(9, 1, "60s")}.object()}});
  EXPECT_THAT(bench.work_within(seconds{10}), IsEmpty());
  w["spec"]["ttl"] = "5s";
  bench.widget(patched(w, "{}", 130));
  EXPECT_THAT(about(bench.work_within(seconds{49})), IsEmpty());
}

TEST(KindMachineTtl, of_a_revoked_claim_is_not_extended_by_a_renewal) {
  auto held = granted(9, 1, "60s");
  auto bench = held_by(Ticket{.status = held}.object());
  EXPECT_THAT(bench.work_within(seconds{30}), IsEmpty());
  held["phase"] = "Revoking";
  bench.ticket(Ticket{.rv = 120, .status = held}.object());
  bench.ticket(Ticket{.rv = 121, .renewed = "2024-01-01T00:00:30.000000Z", .status = held}.object());
  EXPECT_EQ(news(bench.only_after(seconds{30})), "a Revoked TTLExpired");
}

TEST(KindMachineTtl, ends_a_claim_whose_deletion_somebody_holds_up) {
  auto bench = held_by(Ticket{.status = granted(9, 1, "60s"), .deleting = true}.object());
  EXPECT_EQ(news(bench.only_within(seconds{60})), "a Expired TTLExpired");
}

/// A ticket of a widget that does not exist.
struct KindMachineOrphan : testing::Test {
  /// What is written on the ticket once the server has said that the widget is not there.
  engine::Outgoing answered(const json& ticket) {
    bench.start({.tickets = {ticket}});
    const auto question = bench.only_after(milliseconds{250});  // the watch of the widgets may be behind until then
    EXPECT_EQ(about(question), "GET widgets/w");
    bench.not_found(question);
    return bench.only();
  }
  KindBench bench;
};

TEST_F(KindMachineOrphan, is_told_once_that_there_is_no_such_primitive_and_ends_with_its_time) {
  const auto a = Ticket{.ttl = "60s"}.object();
  const auto told = answered(a);
  EXPECT_EQ(news(told), "a Pending WidgetNotFound");
  const auto status = body(told)["status"];
  EXPECT_FALSE(status.contains("primitiveUID")) << "a mark of nobody would hide one that counts";
  EXPECT_EQ(status["conditions"][0]["message"], "there is no widget ns/w");
  bench.store(told, a, 120);
  EXPECT_EQ(news(bench.only_after(milliseconds{59'750})), "a Expired TTLExpired") << "and nothing is said twice";
}

TEST_F(KindMachineOrphan, that_does_not_wait_is_denied) {
  EXPECT_EQ(news(answered(Ticket{.wait = false}.object())), "a Denied WidgetNotFound");
}

TEST_F(KindMachineOrphan, is_served_when_its_primitive_appears) {
  const auto a = Ticket{}.object();
  bench.ticket(bench.store(answered(a), a, 120));
  bench.widget(Widget{.rv = 130, .created_s = 2999}.object());
  EXPECT_THAT(about(bench.work()), Contains("PATCH widgets/w/status"));
}

TEST_F(KindMachineOrphan, whose_primitive_only_the_view_does_not_show_is_served) {
  bench.start({.tickets = {Ticket{.wait = false}.object()}});
  const auto asked = bench.only_within(milliseconds{250});
  ASSERT_EQ(about(asked), "GET widgets/w");
  bench.answer(asked, Widget{.status = ledger(9, "100")}.object());
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("ns/a"));
}

TEST_F(KindMachineOrphan, is_told_nothing_while_nobody_can_look) {
  bench.start({.tickets = {Ticket{.wait = false}.object()}});
  for (int i = 0; i < 3; ++i) {
    const auto asked = bench.only_within(seconds{10});
    ASSERT_EQ(about(asked), "GET widgets/w") << i;
    bench.refuse(asked, 403, "Forbidden");
    EXPECT_THAT(about(bench.work_within(seconds{4})), IsEmpty());
  }
}

TEST_F(KindMachineOrphan, that_came_later_is_not_judged_by_what_was_asked_before) {
  const auto a = Ticket{}.object();
  bench.store(answered(a), a, 120);
  bench.pass(milliseconds{1});
  bench.ticket(Ticket{.name = "b", .rv = 130}.object());
  EXPECT_EQ(about(bench.only_within(milliseconds{300})), "GET widgets/w");
}

TEST(KindMachineTtl, holds_too_where_claims_go_with_their_primitive) {
  auto kind = widgets();
  kind.claim_owner = core::ClaimOwner::primitive;
  auto bench = held_by(Ticket{.pod = "u", .status = granted(9, 1, "60s")}.object(), {}, kind);
  EXPECT_EQ(news(bench.only_after(seconds{60})), "a Expired TTLExpired")
      << "and nothing before: its Pod does not matter";
}

/// Ticket a, which holds, and whose holder is the Pod u.
json ticket_of_pod() {
  return Ticket{.pod = "u", .status = granted(9)}.object();
}

TEST(KindMachinePods, that_leave_the_watch_free_their_claims_at_once) {
  auto bench = held_by(ticket_of_pod(), {"u"});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.pod_gone("u", 130);
  EXPECT_EQ(news(bench.only()), "a Expired PodEnded");
}

TEST(KindMachinePods, that_the_watch_has_never_shown_free_their_claims_once_a_get_confirms_it) {
  auto bench = held_by(ticket_of_pod());
  const auto question = bench.only();
  EXPECT_EQ(about(question), "GET pods/pod-u");
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.not_found(question);
  EXPECT_EQ(news(bench.only()), "a Expired PodEnded");
}

TEST(KindMachinePods, free_the_claims_of_every_primitive_with_one_question) {
  KindBench bench;
  auto w1 = settled_widget({"a"});
  auto w2 = settled_widget({"b"});
  w2["metadata"]["name"] = "v";
  w2["metadata"]["uid"] = "v-1";
  bench.start({.widgets = {w1, w2},
               .tickets = {Ticket{.pod = "u", .status = granted(9)}.object(),
                           Ticket{.name = "b", .widget = "v", .pod = "u", .status = granted(9)}.object()}});
  bench.not_found(bench.only());
  EXPECT_THAT(about(bench.work()), UnorderedElementsAre("PATCH tickets/a/status", "PATCH tickets/b/status"));
}

TEST(KindMachinePods, that_finished_or_have_another_uid_free_their_claims) {
  for (const auto& answer : {pod("u", 131, "Succeeded"), pod("u", 131, "Failed"), pod("other", 131, "Running")}) {
    auto bench = held_by(ticket_of_pod());
    bench.answer(bench.only(), answer);
    EXPECT_EQ(news(bench.only()), "a Expired PodEnded") << answer;
  }
}

TEST(KindMachinePods, that_a_get_finds_alive_keep_their_claims) {
  auto bench = held_by(ticket_of_pod());
  bench.answer(bench.only(), pod("u", 500, "Running"));
  EXPECT_THAT(about(bench.work_within(minutes{9})), IsEmpty()) << "the watch is behind that answer";
}

TEST(KindMachinePods, of_a_name_that_no_pod_can_have_are_gone_without_a_question) {
  for (const char* name : {"pod-u/log", "", "..", "Pod"}) {
    auto a = ticket_of_pod();
    a["spec"]["pod"]["name"] = name;
    EXPECT_EQ(news(held_by(a).only()), "a Expired PodEnded") << name;
  }
}

TEST(KindMachinePods, of_whom_one_claim_says_an_impossible_name_are_asked_about_for_the_others) {
  KindBench bench;
  auto bad = Ticket{.name = "bad", .pod = "u", .status = granted(8)}.object();
  bad["spec"]["pod"]["name"] = "pod-u/log";
  bench.start({.widgets = {settled_widget({"a"})}, .tickets = {bad, ticket_of_pod()}});
  EXPECT_THAT(about(bench.work()),
              UnorderedElementsAre("PATCH tickets/bad/status", "GET pods/pod-u", "PATCH widgets/w/status"));
}

// Anybody may create a claim with the UID of another Pod.
TEST(KindMachinePods, of_whom_one_claim_says_a_wrong_name_keep_the_other_claims) {
  KindBench bench;
  auto bad = Ticket{.name = "0", .pod = "u", .status = granted(8)}.object();
  bad["spec"]["pod"]["name"] = "none";
  bench.start({.widgets = {settled_widget({"a"})}, .tickets = {bad, ticket_of_pod()}});
  bench.not_found(one_about("GET pods/none", bench.work()));
  const auto sent = bench.work();
  EXPECT_THAT(about(sent), UnorderedElementsAre("PATCH tickets/0/status", "GET pods/pod-u"));
  bench.answer(one_about("GET pods/pod-u", sent), pod("u", 500, "Running"));
  EXPECT_THAT(about(bench.work_within(minutes{9})), IsEmpty());
}

TEST(KindMachinePods, of_whom_the_first_claim_says_a_wrong_name_keep_the_claim_that_comes_later) {
  auto wrong = ticket_of_pod();
  wrong["spec"]["pod"]["name"] = "none";
  auto bench = held_by(wrong);
  bench.not_found(bench.only());
  EXPECT_EQ(news(bench.only()), "a Expired PodEnded");
  bench.ticket(Ticket{.name = "b", .pod = "u"}.object());
  EXPECT_THAT(about(bench.work()), Contains("GET pods/pod-u")) << "the first answer was about another name";
}

TEST(KindMachinePods, are_asked_again_later_where_the_server_cannot_say) {
  auto bench = held_by(ticket_of_pod());
  bench.refuse(bench.only(), 503, "ServiceUnavailable");
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_EQ(about(bench.only_within(seconds{1})), "GET pods/pod-u");
}

TEST(KindMachinePods, missing_from_a_new_list_are_asked_about) {
  auto bench = held_by(ticket_of_pod(), {"u"});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.machine.on_pod({kube::ViewEvent::Kind::begin, nullptr, {}, {}}, bench.now);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.machine.on_pod({kube::ViewEvent::Kind::synced, nullptr, "200", {}}, bench.now);
  EXPECT_EQ(about(bench.only()), "GET pods/pod-u");
}

TEST(KindMachineRemoval, deletes_a_terminal_claim_after_its_time_and_exactly_that_one) {
  KindBench bench;
  bench.start({.widgets = {settled_widget({})}, .tickets = {Ticket{.status = {{"phase", "Expired"}}}.object()}});
  const auto removal = bench.only_after(minutes{10});
  ASSERT_EQ(about(removal), "DELETE tickets/a");
  EXPECT_EQ(body(removal)["preconditions"], json({{"uid", "uid-a"}, {"resourceVersion", "105"}}));
  bench.answer(removal, {{"kind", "Status"}, {"status", "Success"}});
  EXPECT_EQ(bench.machine.counters().claims, 0U);
  EXPECT_THAT(bench.work_within(minutes{20}), IsEmpty());
}

TEST(KindMachineErrors, of_a_decision_become_a_condition_and_stop_nobody_else) {
  KindBench bench;
  const auto bad = Widget{.name = "bad", .uid = "bad", .limit = -1, .status = ledger(9, "100")}.object();
  const auto good = Widget{.status = ledger(9, "100")}.object();
  bench.start({.widgets = {bad, good}, .tickets = {Ticket{}.object(), Ticket{.name = "x", .widget = "bad"}.object()}});
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), ElementsAre("PATCH widgets/bad/status", "PATCH widgets/w/status"));
  const auto condition = body(sent[0])["status"]["conditions"][0];
  EXPECT_EQ(condition["type"], "Ready");
  EXPECT_EQ(condition["status"], "False");
  EXPECT_EQ(condition["reason"], "InvalidSpec");
  EXPECT_EQ(condition["message"], "spec.limit must not be negative");
  EXPECT_THAT(pending_of(sent[0]), IsEmpty());
  EXPECT_THAT(pending_of(sent[1]), ElementsAre("ns/a"));
  bench.store(sent[0], bad, 120);
  bench.store(sent[1], good, 121);
  EXPECT_THAT(about(bench.work()), ElementsAre("PATCH tickets/a/status"));
  EXPECT_THAT(about(bench.work_within(seconds{30})), Not(Contains("PATCH widgets/bad/status")));
}

TEST(KindMachineQuarantine, stops_the_one_widget_that_breaks_the_contract_until_its_spec_changes) {
  KindBench bench;
  auto bad = Widget{.name = "a-bad", .uid = "bad", .limit = -99, .status = ledger(9, "100")}.object();
  const auto good = Widget{.status = ledger(9, "100")}.object();
  bench.start({.widgets = {bad, good}, .tickets = {Ticket{}.object()}});
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), ElementsAre("PATCH widgets/a-bad/status", "PATCH widgets/w/status"));
  EXPECT_EQ(body(sent[0])["status"]["conditions"][0]["reason"], "PluginQuarantined");
  EXPECT_THAT(pending_of(sent[1]), ElementsAre("ns/a")) << "the others go on";
  bad = bench.store(sent[0], bad, 120);
  EXPECT_TRUE(bench.machine.counters().quarantined);
  EXPECT_THAT(about(bench.work_within(minutes{1})), Not(Contains("PATCH widgets/a-bad/status")));
  bad["spec"]["limit"] = 1;
  bad["metadata"]["generation"] = 2;
  bad["metadata"]["resourceVersion"] = "130";
  bench.widget(bad);
  const auto again = bench.work();
  ASSERT_THAT(about(again), Contains("PATCH widgets/a-bad/status"));
  EXPECT_EQ(body(again[0])["status"]["conditions"][0]["status"], "True");
  EXPECT_FALSE(bench.machine.counters().quarantined);
}

TEST(KindMachineQuarantine, spares_a_plugin_that_cannot_be_asked_and_asks_again) {
  auto kind = widgets();
  bool is_available = false;
  kind.decide = [&is_available, decide = kind.decide](const core::Observation& seen) -> Result<core::Plan> {
    if (!is_available) return std::unexpected(Error{Errc::unavailable, "no process", 0});
    return decide(seen);
  };
  KindBench bench(kind);
  const auto w = Widget{.status = ledger(9, "100")}.object();
  bench.start({.widgets = {w}});
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), ElementsAre("PATCH widgets/w/status"));
  EXPECT_EQ(body(sent[0])["status"]["conditions"][0]["reason"], "PluginUnavailable");
  bench.store(sent[0], w, 120);
  EXPECT_THAT(about(bench.work_within(seconds{5})), Not(Contains("PATCH widgets/w/status")));
  EXPECT_FALSE(bench.machine.counters().quarantined);
  is_available = true;
  EXPECT_THAT(about(bench.work_within(seconds{1})), Contains("PATCH widgets/w/status"));
}

TEST(KindMachineQuarantine, stops_only_the_widget_of_a_slow_decision_and_yields_after_it) {
  auto kind = widgets();
  kind.decide = [decide = kind.decide](const core::Observation& seen) -> Result<core::Plan> {
    if (seen.name == "a-bad") return std::unexpected(Error{Errc::timeout, "took 5 s", 0});
    return decide(seen);
  };
  KindBench bench(kind);
  const auto bad = Widget{.name = "a-bad", .uid = "bad", .status = ledger(9, "100")}.object();
  bench.start({.widgets = {bad, Widget{.status = ledger(9, "100")}.object()}, .tickets = {Ticket{}.object()}});
  const auto refusal = bench.only();
  EXPECT_EQ(about(refusal), "PATCH widgets/a-bad/status");
  EXPECT_EQ(body(refusal)["status"]["conditions"][0]["reason"], "PluginQuarantined");
  const auto record = bench.only_within(seconds{1});
  EXPECT_THAT(pending_of(record), ElementsAre("ns/a"));
  EXPECT_THAT(record.request.body, Not(testing::HasSubstr("took 5 s")));
}

TEST(KindMachineQuarantine, says_that_a_namespace_pauses_and_asks_again) {
  auto kind = widgets();
  bool pauses = true;
  kind.decide = [&pauses, decide = kind.decide](const core::Observation& seen) -> Result<core::Plan> {
    if (pauses) return std::unexpected(Error{Errc::too_many_requests, "decisions have hung", 0});
    return decide(seen);
  };
  KindBench bench(kind);
  const auto w = Widget{.status = ledger(9, "100")}.object();
  bench.start({.widgets = {w}, .tickets = {Ticket{}.object()}});
  const auto refusal = bench.only();
  EXPECT_EQ(body(refusal)["status"]["conditions"][0]["reason"], "NamespaceThrottled");
  bench.store(refusal, w, 120);
  EXPECT_THAT(about(bench.work_within(seconds{5})), Not(Contains("PATCH widgets/w/status")));
  EXPECT_FALSE(bench.machine.counters().quarantined);
  pauses = false;
  EXPECT_THAT(pending_of(one_about("PATCH widgets/w/status", bench.work_within(seconds{2}))), ElementsAre("ns/a"));
}

TEST(KindMachineNeighbours, get_the_next_free_request_although_another_namespace_has_a_backlog) {
  KindBench bench;
  std::vector<json> backlog;
  for (int i = 0; i < 200; ++i) backlog.push_back(Widget{.name = "w" + std::to_string(i)}.object());
  bench.start({.widgets = backlog});
  const auto in_flight = bench.work();
  ASSERT_THAT(in_flight, testing::SizeIs(16));
  auto theirs = Widget{.name = "theirs", .uid = "theirs"}.object();
  theirs["metadata"]["namespace"] = "quiet";
  bench.widget(theirs);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.lose(in_flight[0]);
  bench.lose(in_flight[1]);
  EXPECT_THAT(about(bench.work()), Contains(testing::EndsWith("/quiet/widgets/theirs/status")));
}

TEST(KindMachineNeighbours, do_not_pay_for_the_annotations_of_a_primitive) {
  KindBench bench;
  bench.start({});
  auto w = std::make_shared<json>(Widget{}.object());
  (*w)["metadata"]["annotations"]["example.com/notes"] = "long";
  bench.machine.on_primitive({kube::ViewEvent::Kind::apply, w, "120", {}}, bench.now);
  EXPECT_EQ(w.use_count(), 1) << "the operator keeps the whole object";
  EXPECT_EQ(about(bench.only()), "PATCH widgets/w/status");
}

/// A kind whose widgets show how many claims there are.
core::KindDeclaration counted() {
  auto kind = widgets();
  kind.mode = core::Mode::counted;
  kind.claim_owner = core::ClaimOwner::primitive;
  kind.decide = [](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    plan.status = json{{"arrived", seen.claims.size()}}.dump();
    return plan;
  };
  return kind;
}

TEST(KindMachineCounted, writes_no_ledger_and_tells_nobody) {
  KindBench bench(counted());
  const auto w = Widget{}.object();
  bench.start(
      {.widgets = {w}, .tickets = {Ticket{.created_s = 1000, .pod = "u"}.object(), Ticket{.name = "b"}.object()}});
  const auto write = bench.only();
  EXPECT_EQ(body(write)["status"]["arrived"], 2) << "also one of the same second: marks are of grants";
  EXPECT_THAT(pending_of(write), ElementsAre("no ledger"));
  bench.store(write, w, 120);
  EXPECT_THAT(about(bench.work_within(minutes{30})), IsEmpty());
}

TEST(KindMachineCounted, leaves_out_claims_of_a_former_life) {
  const auto owned_by = [](const char* name, const char* uid) {
    auto ticket = Ticket{.name = name, .created_s = 1500}.object();
    ticket["metadata"]["ownerReferences"] = {
        {{"apiVersion", "sync.konductor.io/v1"}, {"kind", "Widget"}, {"name", "w"}, {"uid", uid}}};
    return ticket;
  };
  KindBench bench(counted());
  bench.start({.widgets = {Widget{.uid = "w-2", .created_s = 1500}.object()},
               .tickets = {Ticket{.name = "old", .created_s = 1499}.object(),
                           Ticket{.name = "ended", .created_s = 1499, .status = {{"phase", "Expired"}}}.object(),
                           Ticket{.name = "same", .created_s = 1500}.object(), owned_by("theirs", "w-1"),
                           owned_by("ours", "w-2")}});
  const auto sent = bench.work();
  ASSERT_THAT(about(sent), UnorderedElementsAre("PATCH tickets/old/status", "PATCH widgets/w/status"));
  for (const auto& out : sent) {
    if (about(out) == "PATCH widgets/w/status") {
      EXPECT_EQ(body(out)["status"]["arrived"], 2);
    }
  }
}

}  // namespace
}  // namespace konductor::test
