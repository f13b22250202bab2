// Claims that ask a primitive of another namespace.
#include "shared_widget.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

std::string message_of(const json& ticket) {
  return condition_of(ticket, "Granted").value("message", "");
}

TEST(KindMachineNamespaces, get_a_grant_if_the_widget_allows_all) {
  KindBench bench;
  bench.start({.widgets = {shared_widget("All")}, .tickets = {asks_shared({})}});
  const auto record = bench.only();
  EXPECT_THAT(about(record), testing::EndsWith("/namespaces/shared/widgets/w/status"));
  EXPECT_THAT(pending_of(record), ElementsAre("ns/a"));
  EXPECT_EQ(body(record)["status"]["ledger"]["acrossNamespaces"], true);
  bench.store(record, shared_widget("All"), 120);
  EXPECT_EQ(news(bench.only()), "a Granted Granted");
}

TEST(KindMachineNamespaces, get_the_same_answer_at_the_same_time_if_the_widget_is_absent_or_does_not_allow_them) {
  struct Case {
    Ticket ticket;
    std::vector<std::string> story;
  };
  const std::vector<Case> cases = {
      {{}, {"250 a Pending NotAvailable", "30000 a Denied NotAvailable"}},
      {{.wait = false}, {"250 a Denied NotAvailable"}},
  };
  for (const auto& [ticket, story] : cases) {
    for (const auto& widget : {json(), shared_widget(""), shared_widget("Same"), shared_widget("", {.ttl = "5s"})}) {
      SCOPED_TRACE(widget.dump());
      SharedWorld world(widget, {asks_shared(ticket)});
      world.run(seconds{40});
      EXPECT_EQ(world.story, story);
      EXPECT_EQ(message_of(world.tickets["a"]),
                "widget shared/w does not exist, or its spec.allowedNamespaces does not include namespace ns");
      EXPECT_EQ(world.tickets["a"]["status"].value("primitiveUID", "none"), "none");
    }
  }
}

TEST(KindMachineNamespaces, that_are_not_allowed_do_not_count_as_waiting) {
  SharedWorld world(shared_widget("Same"), {asks_shared({.name = "a"}), asks_shared({.name = "b"})});
  world.run(seconds{10});
  EXPECT_EQ(world.widget["status"]["waiting"], 0);
  EXPECT_EQ(world.bench.machine.counters().waiting, 0U);
  EXPECT_EQ(world.recorded, "");
  EXPECT_FALSE(world.widget["status"]["ledger"].contains("acrossNamespaces"));
}

TEST(KindMachineNamespaces, keep_what_they_hold_and_get_nothing_new_when_they_are_no_longer_allowed) {
  SharedWorld world(shared_widget("All", {.limit = 2}),
                    {asks_shared({.name = "a"}), asks_shared({.name = "b", .units = 2})});
  world.run(seconds{100});
  ASSERT_EQ(world.tickets["a"]["status"]["phase"], "Granted");
  ASSERT_EQ(world.tickets["b"]["status"]["phase"], "Pending");
  world.story.clear();
  world.edit({{"limit", 9}, {"allowedNamespaces", {{"from", "Same"}}}});
  world.run(seconds{40});
  EXPECT_THAT(world.story, ElementsAre("100250 b Pending NotAvailable", "130000 b Denied NotAvailable"));
  EXPECT_EQ(world.widget["status"]["inUse"], 1);
}

TEST(KindMachineNamespaces, are_served_once_the_widget_allows_them) {
  SharedWorld world(shared_widget("Same"), {asks_shared({})});
  world.run(seconds{20});
  EXPECT_EQ(world.tickets["a"]["status"]["primitiveUID"], "none");
  world.edit({{"allowedNamespaces", {{"from", "All"}}}});
  world.run(seconds{1});
  EXPECT_EQ(world.tickets["a"]["status"]["phase"], "Granted");
  EXPECT_EQ(world.tickets["a"]["status"]["primitiveUID"], "w-1");
}

/// A widget that serves the namespaces with the label tier=gold.
json for_gold() {
  auto made = shared_widget("Selector");
  made["spec"]["allowedNamespaces"]["selector"] = {{"matchLabels", {{"tier", "gold"}}}};
  return made;
}

TEST(KindMachineNamespaces, are_served_while_their_labels_are_selected) {
  SharedWorld world(for_gold(), {asks_shared({.name = "a"})});
  world.run(seconds{10});
  EXPECT_EQ(world.tickets["a"]["status"]["phase"], "Pending");
  world.bench.labels("ns", {{"tier", "gold"}});
  world.run(seconds{1});
  EXPECT_EQ(world.tickets["a"]["status"]["phase"], "Granted");
  world.bench.labels("ns", {{"tier", "lead"}});
  world.edit({{"limit", 9}});
  const auto b = asks_shared({.name = "b", .rv = ++world.rv});
  world.tickets["b"] = b;
  world.bench.ticket(b);
  world.run(seconds{60});
  EXPECT_EQ(world.tickets["a"]["status"]["phase"], "Granted") << "it keeps what it holds";
  EXPECT_EQ(world.tickets["b"]["status"]["phase"], "Denied");
}

TEST(KindMachineNamespaces, that_a_selector_allows_need_a_right_of_the_operator) {
  for (const auto& [widget, reason] :
       {std::pair{for_gold(), "NamespaceUnknown"}, std::pair{shared_widget("All"), "Serving"}}) {
    SCOPED_TRACE(widget.dump());
    SharedWorld world(widget, {});
    world.bench.machine.on_namespace(
        {kube::ViewEvent::Kind::failed, nullptr, {}, "cannot watch namespaces", Errc::forbidden}, world.bench.now);
    world.run(seconds{1});
    EXPECT_EQ(condition_of(world.widget, "Ready").value("reason", ""), reason);
    world.bench.labels("ns", {{"tier", "gold"}});
    world.run(seconds{1});
    EXPECT_EQ(condition_of(world.widget, "Ready").value("reason", ""), "Serving");
  }
}

TEST(KindMachineNamespaces, are_neither_selected_nor_denied_before_the_namespaces_were_listed) {
  for (const auto& widget : {json(), shared_widget("Same"), for_gold()}) {
    SCOPED_TRACE(widget.dump());
    SharedWorld world(widget, {asks_shared({})}, {.namespaces = {}});
    world.run(seconds{60});
    EXPECT_THAT(world.story, ElementsAre("250 a Pending NotAvailable"));
    world.bench.labels("ns", {{"tier", "gold"}});
    world.run(seconds{1});
    const bool is_selected = widget == for_gold();
    EXPECT_EQ(world.tickets["a"]["status"]["phase"], is_selected ? "Granted" : "Denied");
  }
}

TEST(KindMachineNamespaces, that_the_operator_never_sees_get_an_answer_if_they_do_not_wait) {
  SharedWorld world(for_gold(), {asks_shared({.wait = false})}, {.namespaces = {}});
  world.run(seconds{60});
  EXPECT_THAT(world.story, ElementsAre("250 a Pending NotAvailable", "30000 a Denied NotAvailable"));
}

TEST(KindMachineNamespaces, that_are_not_allowed_are_bound_to_no_widget_before_the_first_grant) {
  KindBench bench;
  const auto w = shared_widget("Same", {.created_s = 2000});
  const auto old = asks_shared({.name = "old", .created_s = 1999});
  auto young = Ticket{.name = "young", .created_s = 2001}.object();
  young["metadata"]["namespace"] = "shared";
  bench.start({.widgets = {w}, .tickets = {old, young}});
  const auto binding = bench.only_after(milliseconds{250});
  ASSERT_EQ(about(binding), "PATCH tickets/old/status") << "a suspended operator may still have a grant for it";
  EXPECT_EQ(body(binding)["status"]["primitiveUID"], "none");
  bench.store(binding, old, 120);
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("shared/young"));
}

TEST(KindMachineNamespaces, are_not_denied_while_the_server_does_not_say_how_the_widget_stands) {
  KindBench bench;
  const auto a = asks_shared({.wait = false});
  bench.start({.tickets = {a}});
  auto question = bench.only_after(milliseconds{250});
  for (int i = 0; i < 3; ++i) {
    ASSERT_THAT(about(question), testing::EndsWith("/namespaces/shared/widgets/w"));
    bench.refuse(question, 500, "InternalError");
    EXPECT_THAT(bench.work(), IsEmpty());
    question = bench.only_within(seconds{6});
  }
  bench.answer(question, shared_widget("All"));
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("ns/a")) << "the watch had not shown the widget yet";
}

/// A ticket of the widget's own namespace.
json local(const Ticket& ticket) {
  auto made = ticket.object();
  made["metadata"]["namespace"] = "shared";
  return made;
}

// Before the first grant, each claim that may be older than the widget must be bound.
TEST(KindMachineNamespaces, that_are_not_allowed_do_not_hold_up_the_first_grant_for_ever) {
  struct Case {
    const char* what;
    Ticket old;
    std::vector<std::string> namespaces;
  };
  const std::vector<Case> cases = {
      {"a finalizer keeps the claim", {.name = "old", .created_s = 1999, .deleting = true}, {"ns"}},
      {"the namespaces were not listed", {.name = "old", .created_s = 1999, .wait = false}, {}},
  };
  for (const auto& [what, old, namespaces] : cases) {
    SCOPED_TRACE(what);
    SharedWorld world(shared_widget("Same", {.created_s = 2000}),
                      {asks_shared(old), local({.name = "young", .created_s = 2001})}, {.namespaces = namespaces});
    world.run(seconds{1});
    EXPECT_EQ(world.recorded, "shared/young");
  }
}

TEST(KindMachineNamespaces, that_are_not_allowed_do_not_delay_the_first_grant_by_new_claims) {
  KindBench bench;
  const auto w = shared_widget("Same", {.created_s = 2000});
  bench.start({.widgets = {w}});
  bench.store(bench.only(), w, 115);
  bench.ticket(
      asks_shared({.name = "renewed", .rv = 120, .created_s = 2001, .renewed = "2023-11-14T22:13:20.000000Z"}));
  bench.ticket(asks_shared({.name = "backdated", .rv = 121, .created_s = 1999}));
  bench.ticket(local({.name = "young", .rv = 122, .created_s = 2001}));
  EXPECT_THAT(pending_of(bench.only()), ElementsAre("shared/young"));
}

TEST(KindMachineNamespaces, that_are_not_allowed_are_bound_to_no_widget_even_if_they_change_all_the_time) {
  KindBench bench;
  const auto w = shared_widget("Same", {.created_s = 2000});
  auto old = asks_shared({.name = "old", .created_s = 1999});
  bench.start({.widgets = {w}, .tickets = {old, local({.name = "young", .created_s = 2001})}});
  bench.conflict(bench.only_after(milliseconds{250}));
  old = patched(old, R"({"spec": {"renewTime": "2023-11-14T22:13:20.000000Z"}})", 130);
  bench.ticket(old);
  const auto binding = bench.only();
  ASSERT_EQ(about(binding), "PATCH tickets/old/status");
  EXPECT_EQ(body(binding)["status"], json::parse(R"({"primitiveUID": "none"})"));
  EXPECT_FALSE(body(binding)["metadata"].contains("resourceVersion")) << "the next renewal would be a conflict again";
  bench.store(binding, old, 140);
  std::vector<std::string> recorded;
  for (const auto& out : bench.work())
    if (about(out).ends_with("widgets/w/status")) recorded = pending_of(out);
  EXPECT_THAT(recorded, ElementsAre("shared/young"));
}

TEST(KindMachineNamespaces, leave_a_readable_ledger_when_they_ask_for_no_unit) {
  KindBench bench;
  bench.start({.widgets = {shared_widget("All")}, .tickets = {asks_shared({.units = 0, .pod = "p1"})}, .pods = {"p1"}});
  const auto record = bench.only();
  EXPECT_THAT(pending_of(record), ElementsAre("ns/a"));
  EXPECT_EQ(body(record)["status"]["ledger"]["heldElsewhere"], json::array());
}

TEST(KindMachineNamespaces, give_a_place_back_by_deleting_the_claim_while_the_pod_runs) {
  SharedWorld world(shared_widget("All"),
                    {asks_shared({.name = "a", .pod = "p1"}), local({.name = "c", .created_s = 2001})},
                    {.pods = {"p1"}});
  world.run(seconds{1});
  ASSERT_EQ(world.phase("a"), "Granted");
  EXPECT_EQ(world.widget["status"]["ledger"]["heldElsewhere"], json::parse(R"([{"namespace": "ns", "units": 1}])"));
  world.remove("a");
  world.run(milliseconds{1});
  EXPECT_EQ(world.phase("c"), "Granted");
  world.run(seconds{1});
  EXPECT_EQ(world.widget["status"]["ledger"]["heldElsewhere"], json::array());
}

// Kubernetes deletes the claims of such a namespace at once, and gives the Pods time to end.
TEST(KindMachineNamespaces, that_are_deleted_keep_their_places_until_their_pods_have_ended) {
  SharedWorld world(shared_widget("All"),
                    {asks_shared({.name = "a", .pod = "p1"}), local({.name = "c", .created_s = 2001})},
                    {.pods = {"p1"}});
  world.run(seconds{1});
  ASSERT_EQ(world.phase("a"), "Granted");
  world.is_deleted = true;
  world.remove("a");
  world.run(seconds{10});
  EXPECT_EQ(world.phase("c"), "Pending");
  EXPECT_EQ(world.widget["status"]["inUse"], 1);

  SharedWorld restarted(world.widget, {world.tickets["c"]}, {.pods = {"p1"}, .rv = world.rv});
  restarted.is_deleted = true;
  restarted.run(seconds{10});
  EXPECT_EQ(restarted.phase("c"), "Pending");
  restarted.pods.clear();
  restarted.run(seconds{2});
  EXPECT_EQ(restarted.phase("c"), "Granted");
}

// `konductor jobs` keeps such a claim for the Pods of a Job.
TEST(KindMachineNamespaces, that_are_deleted_keep_the_places_of_claims_that_last_until_they_are_released) {
  auto kept = asks_shared({.name = "a"});
  kept["spec"]["lifetime"] = "UntilReleased";
  SharedWorld world(shared_widget("All"), {kept, local({.name = "c", .created_s = 2001})}, {.pods = {"p1"}});
  world.run(seconds{1});
  ASSERT_EQ(world.phase("a"), "Granted");
  world.is_deleted = true;
  world.remove("a");
  world.run(seconds{10});
  EXPECT_EQ(world.phase("c"), "Pending");
  world.pods.clear();
  world.run(seconds{2});
  EXPECT_EQ(world.phase("c"), "Granted");
}

TEST(KindMachineNamespaces, that_were_deleted_while_no_operator_ran_keep_their_places_too) {
  SharedWorld world(shared_widget("All"), {asks_shared({.name = "a", .pod = "p1"})}, {.pods = {"p1"}});
  world.run(seconds{1});
  ASSERT_EQ(world.phase("a"), "Granted");
  SharedWorld later(world.widget, {local({.name = "c", .rv = world.rv})}, {.pods = {"p1"}, .rv = world.rv});
  later.is_deleted = true;
  later.run(seconds{10});
  EXPECT_EQ(later.recorded, "");
  later.pods.clear();
  later.run(seconds{2});
  EXPECT_EQ(later.phase("c"), "Granted");
}

TEST(KindMachineNamespaces, are_listed_everywhere_when_the_view_is_too_old) {
  for (const auto& [from, target] : {std::pair{"All", "/apis/sync.konductor.io/v1/tickets?"},
                                     std::pair{"Same", "/apis/sync.konductor.io/v1/namespaces/shared/tickets?"}}) {
    KindBench bench;
    bench.start({.widgets = {shared_widget(from, {.rv = 500, .status = ledger(9, "500")})}, .rv = 110});
    const auto list = bench.only_within(seconds{1});
    EXPECT_THAT(list.request.target, testing::StartsWith(target));
  }
}

}  // namespace
}  // namespace konductor::test
