// What the host makes of the rarer parts of a plan: revocations, needs, Events, kinds without claims.
#include "operator/primitives/event_recorder.hpp"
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
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

core::KindDeclaration decided_by(std::function<Result<core::Plan>(const core::Observation&)> decide) {
  auto kind = widgets();
  kind.decide = std::move(decide);
  return kind;
}

/// Asks every holder to give its place back, with a grace of 30 s.
core::KindDeclaration revoking() {
  return decided_by([](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    for (std::size_t i = 0; i < seen.claims.size(); ++i)
      if (seen.claims[i].state != core::ClaimState::waiting)
        plan.verdicts.push_back({i, core::VerdictKind::revoke, "Preempted", "somebody else is more urgent",
                                 kube::Duration{seconds{30}} / kube::Duration{1}});
    return plan;
  });
}

struct KindMachineRevocation : testing::Test {
  void SetUp() override {
    bench.start({.widgets = {Widget{.status = ledger(9, "100")}.object()}, .tickets = {held}});
    const auto sent = bench.work();
    told = one_about("PATCH tickets/a/status", sent);
    for (const auto& out : sent)
      if (out.id != told.id) bench.store(out, Widget{.status = ledger(9, "100")}.object(), 119);
  }
  KindBench bench{revoking()};
  json held = Ticket{.ttl = "10m", .status = granted(9, 1, "10m")}.object();
  engine::Outgoing told;
};

TEST_F(KindMachineRevocation, is_told_to_the_holder_who_keeps_its_place_for_its_ttl) {
  const auto status = body(told)["status"];
  EXPECT_EQ(news(told), "a Revoking Preempted");
  EXPECT_EQ(status["grace"], "30s");
  EXPECT_EQ(status["conditions"][0]["status"], "True") << "it still holds";
  EXPECT_EQ(status["conditions"][0]["message"], "somebody else is more urgent");
  EXPECT_EQ(body(told)["metadata"]["resourceVersion"], "105");
  bench.store(told, held, 120);
  EXPECT_EQ(news(bench.only_after(minutes{10})), "a Revoked TTLExpired") << "told once, and not freed after its grace";
  EXPECT_THAT(bench.events, ElementsAre("Ticket/a Warning Preempted: somebody else is more urgent"));
}

TEST_F(KindMachineRevocation, met_by_a_renewal_is_told_on_the_renewed_claim) {
  bench.conflict(told);
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.ticket(
      Ticket{.rv = 120, .ttl = "10m", .renewed = "2024-01-01T00:00:30.000000Z", .status = granted(9)}.object());
  EXPECT_EQ(body(bench.only())["metadata"]["resourceVersion"], "120");
}

TEST_F(KindMachineRevocation, gives_a_whole_ttl_where_an_operator_starts_in_the_middle) {
  KindBench successor(revoking());
  const auto known = patched(held, told.request.body, 120);
  successor.start(
      {.widgets = {Widget{.status = ledger(9, "100")}.object()}, .tickets = {known}, .pods = {}, .rv = 130});
  for (const auto& out : successor.work()) {
    ASSERT_EQ(about(out), "PATCH widgets/w/status");
    successor.store(out, Widget{.status = ledger(9, "100")}.object(), 131);
  }
  EXPECT_EQ(news(successor.only_after(minutes{10})), "a Revoked TTLExpired") << "late perhaps, never early";
}

/// Serves who waits while the object named in spec.opener says that it is open.
core::KindDeclaration opened() {
  return decided_by([](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    plan.dependencies.push_back({"opener", "", "v1", "configmaps", "", "opener", "", {"data.open"}});
    const bool open = seen.observed.size() == 1 && seen.observed[0].json == R"({"data.open":"yes"})";
    for (std::size_t i = 0; i < seen.claims.size(); ++i)
      if (open && seen.claims[i].state == core::ClaimState::waiting)
        plan.verdicts.push_back({i, core::VerdictKind::grant, {}, {}, 0});
    plan.status = json{{"open", open}}.dump();
    return plan;
  });
}

json opener(const char* open) {
  return {{"metadata", {{"name", "opener"}, {"namespace", "ns"}, {"uid", "o"}, {"resourceVersion", "500"}}},
          {"data", {{"open", open}}}};
}

struct KindMachineNeed : testing::Test {
  void SetUp() override {
    bench.start({.widgets = {w}});
    EXPECT_THAT(bench.machine.watch_targets(), IsEmpty());
    // The first ledger, and what is shown.
    for (int i = 0; i < 3; ++i)
      for (const auto& out : bench.work_within(seconds{1})) {
        w = bench.store(out, w, 120 + static_cast<std::uint64_t>(i));
      }
    ASSERT_THAT(bench.machine.watch_targets(), SizeIs(1));
    target = *bench.machine.watch_targets().begin();
  }
  KindBench bench{opened()};
  json w = Widget{}.object();
  core::WatchTarget target;
};

TEST_F(KindMachineNeed, is_watched_shown_and_decided_on_again) {
  EXPECT_EQ(target.resource.plural, "configmaps");
  EXPECT_EQ(target.ns, "ns");
  EXPECT_EQ(target.object_name, "opener");
  bench.ticket(Ticket{.rv = 200}.object());
  EXPECT_THAT(about(bench.work_within(milliseconds{200})), IsEmpty()) << "unsynced grants nothing";
  bench.observed(target, {opener("no")});
  const auto shown = bench.only();
  EXPECT_EQ(body(shown)["status"]["open"], false) << "and not before it was known";
  w = bench.store(shown, w, 210);
  bench.observed(target, {opener("yes")});
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("ns/a"));
}

TEST_F(KindMachineNeed, that_nobody_answers_holds_up_a_plan_for_a_while_only) {
  EXPECT_THAT(about(bench.work_within(seconds{1})), IsEmpty());
  const auto shown = bench.only_within(seconds{5});
  ASSERT_EQ(about(shown), "PATCH widgets/w/status");
  EXPECT_EQ(body(shown)["status"]["open"], false);
}

TEST(KindMachineNeeds, that_are_others_each_time_do_not_spin) {
  int asked = 0;
  KindBench bench(decided_by([&asked](const core::Observation&) -> Result<core::Plan> {
    core::Plan plan;
    plan.dependencies.push_back({"x", "", "v1", "configmaps", "", "x" + std::to_string(++asked % 2), "", {}});
    plan.status = "{}";
    return plan;
  }));
  bench.start({.widgets = {Widget{.status = ledger(9, "100")}.object()}});
  bench.work_within(seconds{4});
  EXPECT_LT(asked, 10);
}

TEST_F(KindMachineNeed, ends_with_its_primitive) {
  bench.widget_gone(patched(w, "{}", 300));
  bench.work();
  EXPECT_THAT(bench.machine.watch_targets(), IsEmpty());
}

/// Lists the widget of a kind that watches nothing else. Gives what its first decision wants to see.
core::WatchTarget begin_without_claims(KindBench& bench, const json& w, bool leading) {
  using Kind = kube::ViewEvent::Kind;
  bench.machine.on_primitive({Kind::begin, nullptr, {}, {}}, bench.now);
  bench.widget(w);
  bench.machine.on_primitive({Kind::synced, nullptr, "110", {}}, bench.now);
  bench.machine.lead(leading, bench.now);
  EXPECT_THAT(bench.work(), IsEmpty());
  const auto& targets = bench.machine.watch_targets();
  EXPECT_THAT(targets, SizeIs(1));
  return targets.empty() ? core::WatchTarget{} : *targets.begin();
}

TEST(KindMachineObserved, needs_no_claims_and_no_pods) {
  auto kind = opened();
  kind.mode = core::Mode::observed;
  kind.claim = {};
  KindBench bench(kind);
  bench.observed(begin_without_claims(bench, Widget{}.object(), true), {opener("yes")});
  const auto shown = bench.only();
  EXPECT_EQ(body(shown)["status"]["open"], true) << "never shown as closed in between";
  EXPECT_THAT(pending_of(shown), ElementsAre("no ledger"));
}

TEST(KindMachineObserved, decides_on_large_objects_only_at_the_rate_of_its_namespace) {
  auto kind = opened();
  kind.mode = core::Mode::observed;
  kind.claim = {};
  KindBench bench(kind);
  json w = Widget{}.object();
  const auto target = begin_without_claims(bench, w, true);
  const auto change = [&](char letter) {
    bench.observed(target, {opener(std::string(std::size_t{5} << 20U, letter).c_str())});
    for (const auto& write : bench.work()) w = bench.store(write, w, 120);
    return bench.machine.counters().decisions;
  };
  std::uint64_t decisions = 0;
  for (char letter = 'a'; letter < 'h'; ++letter) decisions = change(letter);
  EXPECT_EQ(change('z'), decisions) << "the burst is used up";
  bench.work_within(seconds{2});
  EXPECT_EQ(bench.machine.counters().decisions, decisions + 1);
}

/// Shows the limit of the widget w of namespace `shared`, if it may see that.
core::KindDeclaration looking_at_shared() {
  auto kind = decided_by([](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    plan.dependencies.push_back({"w", core::api_group, "v1", "widgets", "shared", "w", "", {"spec.limit"}});
    const std::string shown = seen.observed.empty() ? "" : std::string(seen.observed[0].json);
    plan.status = json{{"shown", shown}}.dump();
    return plan;
  });
  kind.mode = core::Mode::observed;
  kind.claim = {};
  return kind;
}

TEST(KindMachineObserved, sees_an_object_of_another_namespace_while_that_allows_it) {
  const auto kind = looking_at_shared();
  engine::KindSettings settings;
  settings.shared_types = {kind.primitive_resource()};
  KindBench bench(kind, settings);
  json w = Widget{}.object();
  const auto target = begin_without_claims(bench, w, true);
  EXPECT_EQ(target.ns, "shared");
  auto other = Widget{.limit = 7}.object();
  other["metadata"]["namespace"] = "shared";
  other["spec"]["allowedNamespaces"] = {{"from", "All"}};
  bench.observed(target, {other});
  EXPECT_THAT(bench.work(), IsEmpty()) << "its own namespace is not known yet";
  bench.labels("ns", json::object());
  const auto allowed = bench.only();
  EXPECT_EQ(body(allowed)["status"]["shown"], R"({"spec.limit":7})");
  w = bench.store(allowed, w, 120);
  other["spec"]["allowedNamespaces"] = {{"from", "Same"}};
  bench.observed(target, {other});
  const auto refused = bench.only_within(seconds{1});
  EXPECT_EQ(body(refused)["status"]["shown"], "");
}

TEST(KindMachineObserved, sees_no_object_of_another_namespace_if_its_type_cannot_be_shared) {
  KindBench bench(looking_at_shared());
  bench.start({.widgets = {Widget{}.object()}});
  EXPECT_EQ(body(bench.only_within(seconds{1}))["status"]["shown"], "");
  EXPECT_THAT(bench.machine.watch_targets(), IsEmpty());
}

/// Follows the opener, and keeps the UID of one that said that it was open when it went.
core::KindDeclaration following() {
  auto kind = decided_by([](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    plan.dependencies.push_back({"opener", "", "v1", "configmaps", "", "opener", "", {"data.open"}});
    plan.status = "{}";
    for (const auto& object : seen.observed) {
      plan.status = json{{"open", object.state == core::ObservedState::present}}.dump();
      if (object.state == core::ObservedState::deleted) plan.state = json{{"last", object.uid}}.dump();
    }
    return plan;
  });
  kind.mode = core::Mode::observed;
  kind.claim = {};
  kind.min_host_minor = 1;
  return kind;
}

struct KindMachineGone : testing::Test {
  using Event = kube::ViewEvent;
  void begin(bool leading) {
    target = begin_without_claims(bench, w, leading);
    bench.observed(target, {opener("yes")});
  }
  void remove_opener() {
    bench.machine.on_observed(target, {Event::Kind::remove, std::make_shared<const json>(opener("yes")), "501", {}},
                              bench.now);
  }
  KindBench bench{following()};
  json w = Widget{}.object();
  core::WatchTarget target;
};

TEST_F(KindMachineGone, object_is_shown_until_the_decision_that_saw_it_is_stored) {
  begin(true);
  const auto shown = bench.only();
  w = bench.store(shown, w, 120);
  EXPECT_THAT(bench.work(), IsEmpty());
  remove_opener();
  const auto lost = bench.only();
  EXPECT_EQ(body(lost)["status"]["state"]["last"], "o");
  bench.refuse(lost, 500, "InternalError", "try again");
  const auto again = bench.only_within(seconds{10});
  EXPECT_EQ(about(again), "GET widgets/w");
  bench.answer(again, w);
  const auto stored = bench.only_within(seconds{10});
  ASSERT_EQ(about(stored), "PATCH widgets/w/status");
  EXPECT_EQ(body(stored)["status"]["state"]["last"], "o") << "it is still shown";
  w = bench.store(stored, w, 130);
  EXPECT_THAT(bench.work(), IsEmpty());
}

TEST_F(KindMachineGone, object_that_went_under_the_leader_before_is_shown_to_a_standby_that_takes_over) {
  begin(false);
  EXPECT_THAT(bench.work(), IsEmpty());
  remove_opener();
  EXPECT_THAT(bench.work(), IsEmpty()) << "a standby writes nothing";
  bench.machine.lead(true, bench.now);
  EXPECT_EQ(body(bench.only())["status"]["state"]["last"], "o");
}

TEST_F(KindMachineGone, object_that_went_long_before_a_standby_takes_over_is_absent) {
  begin(false);
  remove_opener();
  for (int i = 0; i < 3; ++i) {
    bench.pass(seconds{31});
    EXPECT_THAT(bench.work(), IsEmpty());
  }
  bench.machine.lead(true, bench.now);
  const auto shown = bench.only();
  EXPECT_FALSE(body(shown)["status"].contains("state"));
}

TEST(KindMachineEvents, that_are_refused_are_counted_and_hold_up_nothing) {
  const auto a = Ticket{.status = granted(9, 1, "60s")}.object();
  auto bench = held_by(a);
  const auto end = bench.only_after(seconds{60});
  EXPECT_EQ(news(end), "a Expired TTLExpired");
  bench.store(end, a, 120);
  for (const auto& out : bench.machine.work(bench.now))
    if (about(out) == "POST events") bench.refuse(out, 403, "Forbidden", "events is forbidden");
  EXPECT_EQ(bench.machine.counters().failed_events, 2U);
  EXPECT_EQ(bench.machine.counters().failed_writes, 0U);
}

TEST(KindMachineEvents, of_one_namespace_leave_room_for_those_of_another) {
  engine::Outbox outbox(16, core::Mode::granted);
  engine::EventRecorder announcer("konductor", outbox);
  const auto written = [&](const std::string& ns) {
    std::size_t count = 0;
    for (int i = 0; i < 200; ++i) {
      announcer.publish({{{"Widget", {ns, "w"}, "uid", "1", "v1"}, {true, "Reason", "message"}}}, {});
      for (const auto& sent : outbox.take()) count += outbox.finish_request(sent.id, kube::Response{}, {}) ? 1U : 0U;
    }
    return count;
  };
  EXPECT_EQ(written("noisy"), 50U);
  EXPECT_EQ(written("other"), 50U);
  EXPECT_EQ(written("third"), 0U);
}

TEST(KindMachineEvents, tell_that_a_silent_holder_lost_its_place_on_it_and_on_its_primitive) {
  const auto a = Ticket{.status = granted(9, 1, "60s")}.object();
  auto bench = held_by(a);
  const auto end = bench.only_after(seconds{60});
  EXPECT_EQ(news(end), "a Expired TTLExpired");
  EXPECT_THAT(bench.events, IsEmpty()) << "not before it is so";
  bench.store(end, a, 120);
  bench.work();
  EXPECT_THAT(bench.events,
              ElementsAre("Ticket/a Warning TTLExpired: not renewed for its TTL of 1m",
                          "Widget/w Warning TTLExpired: ns/a of holder-a: not renewed for its TTL of 1m"));
}

TEST(KindMachineEvents, tell_of_a_refusal_and_not_of_who_merely_was_not_served) {
  struct Case {
    std::int64_t units;
    std::vector<std::string> events;
  };
  for (const auto& [units, events] : {Case{1, {}}, Case{7, {"Ticket/b Warning ExceedsLimit: all are in use"}}}) {
    KindBench bench;
    const auto w = Widget{.status = ledger(9, "100")}.object();
    const auto b = Ticket{.name = "b", .units = units, .wait = false}.object();
    bench.start({.widgets = {w}, .tickets = {Ticket{.status = granted(9)}.object(), b}});
    const auto sent = bench.work();
    const auto denial = one_about("PATCH tickets/b/status", sent);
    EXPECT_EQ(body(denial)["status"]["phase"], "Denied");
    for (const auto& out : sent) bench.store(out, out.id == denial.id ? b : w, 120);
    bench.work();
    EXPECT_EQ(bench.events, events);
  }
}

TEST(KindMachineEvents, tell_that_a_primitive_is_not_ready_and_that_it_is_again) {
  KindBench bench;
  const auto bad = Widget{.limit = -1, .status = ledger(9, "100")}.object();
  bench.start({.widgets = {bad}});
  const auto shown = bench.store(bench.only(), bad, 120);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre("Widget/w Warning InvalidSpec: spec.limit must not be negative"));
  auto mended = patched(shown, R"({"spec": {"limit": 1}})", 130);
  bench.widget(mended);
  bench.store(bench.only(), mended, 131);
  bench.work();
  EXPECT_THAT(bench.events, SizeIs(2));
  EXPECT_THAT(bench.events.back(), HasSubstr("Widget/w Normal Serving"));
}

TEST(KindMachineLedger, that_was_not_stored_is_tried_again_until_the_server_keeps_it) {
  KindBench bench;
  auto w = Widget{.created_s = 1000}.object();
  bench.start({.widgets = {w}, .tickets = {Ticket{}.object()}});
  const auto first = bench.only();
  auto pruned = patched(w, first.request.body, 120);
  pruned["status"].erase("ledger");
  bench.answer(first, pruned);
  const auto complaint = bench.only();
  EXPECT_EQ(body(complaint)["status"]["conditions"][0]["reason"], "LedgerNotStored");
  pruned = bench.store(complaint, pruned, 121);
  const auto told = bench.only_within(seconds{1});
  EXPECT_EQ(news(told), "a Pending CannotDecide");
  bench.store(told, Ticket{}.object(), 122);
  const auto again = bench.work_within(seconds{10});
  ASSERT_THAT(about(again), Contains("PATCH widgets/w/status"));
  for (const auto& out : again) {
    if (about(out) != "PATCH widgets/w/status") continue;
    EXPECT_THAT(pending_of(out), IsEmpty()) << "nobody is granted anything before it is known to be kept";
    bench.store(out, pruned, 130);
  }
  bench.tickets_until(200);
  const auto next = bench.work();
  ASSERT_THAT(about(next), Contains("PATCH widgets/w/status"));
  EXPECT_THAT(pending_of(next.at(0)), ElementsAre("ns/a"));
}

TEST(KindMachineLedger, that_was_not_stored_is_tried_by_a_new_leader_before_it_says_that_all_is_well) {
  KindBench bench;
  const json refusal = {{"type", "Ready"}, {"status", "False"}, {"reason", "LedgerNotStored"}};
  const auto w = Widget{.status = {{"conditions", json::array({refusal})}}}.object();
  bench.start({.widgets = {w}, .tickets = {Ticket{}.object()}});
  const auto attempt = bench.only();
  EXPECT_THAT(pending_of(attempt), IsEmpty());
  EXPECT_FALSE(body(attempt)["status"].contains("conditions"));
  bench.store(attempt, w, 111);
  bench.tickets_until(111);
  const auto next = bench.only();
  EXPECT_THAT(pending_of(next), ElementsAre("ns/a"));
  EXPECT_EQ(body(next)["status"]["conditions"][0]["status"], "True");
}

}  // namespace
}  // namespace konductor::test
