// Claims that are counted by a primitive of another namespace.
#include "participants_bench.hpp"
#include "shared_widget.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

SharedStart counting() {
  SharedStart start;
  start.kind = counting_widgets();
  return start;
}

TEST(CountedNamespaces, count_a_claim_once_the_uid_of_the_widget_is_recorded_on_it) {
  KindBench bench(counting_widgets());
  const auto w = shared_widget("All");
  const auto a = asks_shared({});
  bench.start({.widgets = {w}, .tickets = {a}});
  auto sent = bench.work();
  const auto record = one_about("PATCH tickets/a/status", sent);
  EXPECT_EQ(body(record)["status"], json::parse(R"({"primitiveUID": "w-1"})"));
  for (const auto& out : sent)
    if (out.id != record.id) {
      EXPECT_EQ(body(out)["status"]["arrived"], 0);
      bench.store(out, w, 119);
    }
  bench.store(record, a, 120);
  sent = bench.work_within(seconds{2});
  ASSERT_FALSE(sent.empty());
  EXPECT_EQ(body(sent[0])["status"]["phase"], "Open");
}

TEST(CountedNamespaces, say_which_claim_does_not_count_because_it_cannot_be_written) {
  KindBench bench(counting_widgets());
  const auto w = shared_widget("All");
  bench.start({.widgets = {w}, .tickets = {asks_shared({})}});
  const auto sent = bench.work();
  const auto record = one_about("PATCH tickets/a/status", sent);
  for (const auto& out : sent)
    if (out.id != record.id) bench.store(out, w, 119);
  bench.refuse(record, 422, "Invalid", "a webhook says no");
  const auto ready = condition_of(body(bench.only_within(seconds{2})), "Ready");
  EXPECT_EQ(ready["reason"], "ClaimNotMarked");
  EXPECT_THAT(ready["message"].get<std::string>(), testing::HasSubstr("ns/a is not counted"));
  EXPECT_THAT(ready["message"].get<std::string>(), testing::HasSubstr("a webhook says no"));
}

TEST(CountedNamespaces, get_the_same_answer_if_the_widget_is_absent_or_does_not_allow_them) {
  for (const auto& widget : {json(), shared_widget(""), shared_widget("Same")}) {
    SCOPED_TRACE(widget.dump());
    SharedWorld world(widget, {asks_shared({})}, counting());
    world.run(seconds{40});
    EXPECT_THAT(world.story, ElementsAre("30000 a Denied NotAvailable"));
  }
}

TEST(CountedNamespaces, stay_counted_when_they_are_no_longer_allowed) {
  SharedWorld world(shared_widget("All", {.limit = 2}), {asks_shared({})}, counting());
  world.run(seconds{10});
  ASSERT_EQ(world.widget["status"]["arrived"], 1);
  world.edit({{"allowedNamespaces", {{"from", "Same"}}}});
  world.run(seconds{60});
  EXPECT_EQ(world.widget["status"]["arrived"], 1);
  EXPECT_THAT(world.story, testing::SizeIs(1));
}

TEST(CountedNamespaces, lose_a_claim_with_the_widget_that_counted_it) {
  SharedWorld world(shared_widget("All", {.limit = 2}), {asks_shared({})}, counting());
  world.run(seconds{10});
  const auto counted = world.tickets["a"];
  world.bench.widget_gone(world.widget);
  world.widget = json();
  world.run(seconds{1});
  EXPECT_THAT(world.tickets, IsEmpty());

  for (const auto& widget : {json(), shared_widget("All", {.uid = "w-2", .limit = 2})}) {
    SCOPED_TRACE(widget.dump());
    SharedWorld restarted(widget, {counted}, counting());
    restarted.run(seconds{1});
    EXPECT_THAT(restarted.tickets, IsEmpty()) << "also if it was deleted while no operator ran";
  }
}

TEST(CountedNamespaces, keep_a_claim_if_only_the_view_lacks_its_widget) {
  SharedWorld world(json(), {patched(asks_shared({}), R"({"status": {"primitiveUID": "w-1"}})", 105)}, counting());
  world.widget = shared_widget("All", {.limit = 2});
  world.run(seconds{10});
  EXPECT_THAT(world.tickets, testing::SizeIs(1));
  EXPECT_EQ(world.widget["status"]["arrived"], 1);
}

// Its owner may have no right in the widget's namespace.
TEST(CountedNamespaces, see_on_the_claim_how_the_widget_has_decided) {
  struct Case {
    json spec;
    const char* status;
    const char* reason;
  };
  const std::vector<Case> cases = {{{{"limit", 1}}, "True", "Open"},
                                   {{{"limit", 2}, {"deadline", 1}}, "False", "Failed"}};
  for (const auto& [spec, status, reason] : cases) {
    SCOPED_TRACE(reason);
    auto start = counting();
    start.kind.wait = {"Open", "Failed", {}, {}, {}};
    auto widget = shared_widget("All", {.limit = 2});
    const json doubt = {{"type", "Participant"}, {"status", "False"}, {"reason", "PodIsParticipant"}};
    SharedWorld world(widget, {patched(asks_shared({}), json{{"status", {{"conditions", {doubt}}}}}.dump(), 105)},
                      start);
    world.run(seconds{5});
    EXPECT_TRUE(condition_of(world.tickets["a"], "Served").is_null()) << "it waits";
    world.edit(spec);
    world.run(seconds{5});
    const auto served = condition_of(world.tickets["a"], "Served");
    EXPECT_EQ(served.value("status", ""), status);
    EXPECT_EQ(served.value("reason", ""), reason);
    EXPECT_EQ(condition_of(world.tickets["a"], "Participant"), doubt) << "it keeps the other conditions";
  }
}

/// A ticket that the widget has recorded, of a Pod with this name.
json recorded_with_pod(const Ticket& ticket, const std::string& ns, const std::string& pod_name) {
  auto made = asks_shared(ticket);
  made["metadata"]["namespace"] = ns;
  made["spec"]["pod"]["name"] = pod_name;
  made["status"]["primitiveUID"] = "w-1";
  return made;
}

TEST(CountedNamespaces, may_have_jobs_of_the_same_name) {
  auto theirs = recorded_with_pod({.name = "b", .pod = "p2"}, "other", "train-0-bbbbb");
  theirs["status"]["participant"] = "uid-theirs/0";
  const auto ours = recorded_with_pod({.name = "a", .pod = "p1"}, "ns", "train-0-aaaaa");
  KindBench bench(counting_widgets());
  bench.start({.widgets = {shared_widget("All", {.limit = 9})}, .tickets = {theirs, ours}, .pods = {"p1", "p2"}});
  bench.answer(one_about("GET pods/train-0-aaaaa", bench.work()), indexed("p1", "train", 0));
  auto job = job_of(1);
  job["metadata"]["ownerReferences"] = owned("p1", "set", "JobSet")["metadata"]["ownerReferences"];
  bench.answer(one_about("GET jobs/train", bench.work()), job);
  const auto write = one_about("PATCH tickets/a/status", bench.work());
  EXPECT_EQ(body(write)["status"]["participant"], "uid-set/train/0") << "it is not the participant of the other Job";
  bench.store(write, ours, 120);
  // The other namespace has no Job with this UID, so what is known of it does not count there.
  const auto forged = recorded_with_pod({.name = "c", .rv = 130, .pod = "p3"}, "other", "train-1-ccccc");
  bench.ticket(forged);
  const std::string elsewhere = "namespaces/other/";
  bench.answer(one_about("GET /api/v1/" + elsewhere + "pods/train-1-ccccc", bench.work()), indexed("p3", "train", 1));
  EXPECT_THAT(about(bench.work()), testing::Contains("GET /apis/batch/v1/" + elsewhere + "jobs/train"));
}

}  // namespace
}  // namespace konductor::test
