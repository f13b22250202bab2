// The places of Pods whose namespace is being deleted. Their claims are already gone.
#include "operator/policies/terminating_namespaces.hpp"
#include "shared_widget.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::seconds;
using testing::IsEmpty;

/// A ticket of the widget's own namespace.
json at_home(const Ticket& ticket) {
  auto made = ticket.object();
  made["metadata"]["namespace"] = "shared";
  return made;
}

json deleted_namespace() {
  return {{"metadata", {{"name", "ns"}, {"deletionTimestamp", "2024-01-01T00:00:00Z"}}}};
}

json existing_namespace() {
  return {{"metadata", {{"name", "ns"}}}};
}

/// The status of a widget of which a Pod of namespace `ns` held a unit at the last write.
json held_by_ns(const std::string& seen) {
  auto status = ledger(9, seen);
  status["ledger"]["acrossNamespaces"] = true;
  status["ledger"]["heldElsewhere"] = json::parse(R"([{"namespace": "ns", "units": 1}])");
  return status;
}

TEST(DeletedNamespaces, keep_their_places_when_an_earlier_question_is_answered_late) {
  auto w = shared_widget("All", {.status = held_by_ns("100")});
  KindBench bench;
  bench.start({.widgets = {w}, .tickets = {at_home({.name = "c", .created_s = 2001})}});
  bench.answer(bench.only(), deleted_namespace());
  const auto sent = bench.work();
  const auto pods = one_about("LIST pods", sent);
  for (const auto& out : sent)
    if (out.id != pods.id) w = bench.store(out, w, 120);
  // Another operator writes the ledger, so this one asks about the namespace again.
  bench.widget(patched(w, R"({"status": {"ledger": {"lastToken": 10}}})", 130));
  const auto again = bench.only();
  ASSERT_THAT(about(again), testing::EndsWith("/api/v1/namespaces/ns"));
  bench.answer(pods, page_of(json::array({pod("p1", 50)}), "130"));
  EXPECT_THAT(about(bench.work()), IsEmpty()) << "a list of Pods does not say that the namespace exists";
}

TEST(DeletedNamespaces, keep_a_place_whose_claim_got_its_grant_and_was_deleted_since_the_last_look) {
  SharedWorld world(shared_widget("All"), {asks_shared({.name = "a", .pod = "p1"})}, {.pods = {"p1"}});
  world.run(seconds{1});
  world.remove("a");
  world.run(seconds{1});
  const auto b = asks_shared({.name = "b", .rv = ++world.rv, .pod = "p1"});
  world.tickets["b"] = b;
  world.bench.ticket(b);
  world.answer(world.bench.only());
  ASSERT_EQ(world.recorded, "ns/b");
  for (const auto& out : world.bench.machine.work(world.bench.now)) world.answer(out);
  ASSERT_EQ(world.phase("b"), "Granted");
  const auto c = at_home({.name = "c", .rv = ++world.rv, .created_s = 2001});
  world.tickets = {{"c", c}};
  world.is_deleted = true;
  world.bench.list_tickets({c}, ++world.rv);
  world.run(seconds{10});
  EXPECT_EQ(world.phase("c"), "Pending");
  world.pods.clear();
  world.run(seconds{2});
  EXPECT_EQ(world.phase("c"), "Granted");
}

TEST(DeletedNamespaces, are_free_when_they_exist_again_with_other_pods) {
  SharedWorld world(shared_widget("All"), {asks_shared({.name = "a", .pod = "p1"})}, {.pods = {"p1"}});
  world.run(seconds{1});
  ASSERT_EQ(world.phase("a"), "Granted");
  const auto c = at_home({.name = "c", .rv = ++world.rv, .created_s = 2001});
  world.tickets["c"] = c;
  world.bench.ticket(c);
  world.is_deleted = true;
  world.remove("a");
  world.run(seconds{5});
  EXPECT_EQ(world.phase("c"), "Pending");
  world.pods = {"p2"};
  world.is_deleted = false;
  world.run(seconds{3});
  EXPECT_EQ(world.phase("c"), "Granted");
}

/// A new leader whose view lacks the claim that holds. The namespace is deleted before the next list.
TEST(DeletedNamespaces, are_not_asked_about_with_a_view_that_lags) {
  KindBench bench;
  bench.start({.widgets = {shared_widget("All", {.status = held_by_ns("150")})},
               .tickets = {at_home({.name = "c", .created_s = 2001})},
               .rv = 120});
  for (const auto& out : bench.work())
    EXPECT_THAT(about(out), testing::Not(testing::EndsWith("/api/v1/namespaces/ns")));
  const auto list = bench.only_within(seconds{1});
  ASSERT_EQ(about(list), "GET /apis/sync.konductor.io/v1/tickets");
  bench.answer(list, page_of(json::array({at_home({.name = "c", .created_s = 2001})}), "160"));
  EXPECT_THAT(about(bench.work()), testing::Contains(testing::EndsWith("/api/v1/namespaces/ns")));
}

/// The server answers so late that decisions go on without the answer. In the meantime a claim of that namespace gets
/// its grant, and is deleted.
TEST(DeletedNamespaces, keep_a_place_that_was_granted_after_the_question) {
  auto w = shared_widget("All", {.limit = 2, .status = held_by_ns("100")});
  const auto d = asks_shared({.name = "d", .pod = "p1"});
  KindBench bench;
  bench.start({.widgets = {w}, .tickets = {d}, .pods = {"p1"}});
  const auto question = bench.only();
  ASSERT_THAT(about(question), testing::EndsWith("/api/v1/namespaces/ns"));
  const auto record = bench.only_after(seconds{1});
  ASSERT_THAT(pending_of(record), testing::ElementsAre("ns/d")) << "a place without an answer counts as taken";
  EXPECT_EQ(body(record)["status"]["ledger"]["heldElsewhere"], json::parse(R"([{"namespace": "ns", "units": 2}])"));
  w = bench.store(record, w, 120);
  const auto granted = bench.store(bench.only(), d, 121);
  bench.ticket_gone(granted, 125);
  bench.ticket(at_home({.name = "c", .rv = 126, .created_s = 2001, .units = 2}));
  bench.answer(question, existing_namespace());
  EXPECT_THAT(about(bench.only()), testing::EndsWith("/api/v1/namespaces/ns")) << "one of two places is free";
}

TEST(DeletedNamespaces, say_why_their_places_stay_taken_if_the_server_refuses_to_show_them) {
  auto w = shared_widget("All", {.status = held_by_ns("100")});
  const auto c = at_home({.name = "c", .created_s = 2001});
  KindBench bench;
  bench.start({.widgets = {w}, .tickets = {c}});
  bench.refuse(bench.only(), 403, "Forbidden");
  w = bench.store(bench.only(), w, 120);
  EXPECT_EQ(condition_of(w, "Ready").value("reason", ""), "NamespaceUnknown");
  const auto event = bench.only_within(seconds{1});
  ASSERT_THAT(about(event), testing::EndsWith("/events"));
  bench.answer(event, json::object());
  const auto explained = bench.only_within(seconds{1});
  ASSERT_THAT(news(explained), testing::EndsWith("c Pending LimitReached"));
  bench.store(explained, c, 121);
  bench.answer(bench.only_within(seconds{6}), existing_namespace());
  const auto record = bench.only();
  EXPECT_THAT(pending_of(record), testing::ElementsAre("shared/c"));
  EXPECT_EQ(condition_of(bench.store(record, w, 130), "Ready").value("reason", ""), "Serving");
}

TEST(DeletedNamespaces, are_shown_before_other_holders) {
  std::vector<json> tickets;
  for (int i = 1; i <= 10; ++i) tickets.push_back(at_home({.name = "t" + std::to_string(i), .status = granted(i)}));
  KindBench bench;
  bench.start({.widgets = {shared_widget("All", {.limit = 20, .status = held_by_ns("100")})}, .tickets = tickets});
  bench.answer(bench.only(), deleted_namespace());
  const auto sent = bench.work();
  ASSERT_EQ(sent.size(), 2U);
  const auto holders = body(about(sent[0]) == "LIST pods" ? sent[1] : sent[0])["status"]["holders"];
  ASSERT_EQ(holders.size(), 10U);
  EXPECT_EQ(holders[0]["name"], "ns/deleted");
}

TEST(DeletedNamespaces, are_forgotten_when_they_hold_nothing) {
  const kube::Now now{kube::MonoTime{seconds{50}}, kube::WallTime{seconds{3000}}};
  core::ClaimView claims;
  claims.finish_list(200);
  engine::Outbox outbox(16, core::Mode::granted);
  engine::Journal journal("widget");
  engine::TerminatingNamespaces keeper({claims, outbox, engine::BackOff({seconds{1}, seconds{5}}, journal)});
  engine::Entry entry(kube::NamespacedName{"shared", "w"});
  const auto look_at = [&](const json& status) {
    entry.primitive = *core::parse_primitive(std::make_shared<const json>(shared_widget("All", {.status = status})));
    auto stored = *entry.primitive->ledger;
    keeper.account(entry, stored, {.is_own = true, .is_covered = true}, now);
  };
  look_at(held_by_ns("100"));
  const auto sent = outbox.take();
  ASSERT_EQ(sent.size(), 1U);
  const Result<kube::Response> answer = kube::Response{200, existing_namespace().dump(), 0, {}};
  const auto question = outbox.finish_request(sent.front().id, answer, now.mono);
  ASSERT_TRUE(question);
  keeper.on_response(entry, std::get<engine::SentNamespaceLookup>(*question), answer, now);
  look_at(held_by_ns("100"));
  EXPECT_THAT(outbox.take(), IsEmpty()) << "the answer counts until the ledger is written";
  look_at(ledger(9, "100"));
  EXPECT_EQ(keeper.remembered(entry), 0U);
}

}  // namespace
}  // namespace konductor::test
