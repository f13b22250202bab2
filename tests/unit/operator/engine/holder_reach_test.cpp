#include "core/decision/holder_liveness.hpp"
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace konductor::test {
namespace {

using core::find_overdue_deletion;
using core::is_unreachable;
using kube::WallTime;
using nlohmann::json;
using std::chrono::seconds;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(HolderLiveness, a_deletion_is_overdue_one_ttl_after_the_pod_should_be_gone) {
  const json pod = {{"metadata", {{"deletionTimestamp", "1970-01-01T00:01:00Z"}}}};
  const auto overdue = [&](const json& of, int now) {
    return find_overdue_deletion(of, seconds{10}, WallTime{seconds{now}}).has_value();
  };
  EXPECT_FALSE(overdue(pod, 69));
  EXPECT_TRUE(overdue(pod, 70));
  EXPECT_FALSE(overdue({{"metadata", json::object()}}, 70)) << "nobody deleted it";
}

json node(const char* ready, const json& taints = json::array()) {
  return {{"spec", {{"taints", taints}}}, {"status", {{"conditions", {{{"type", "Ready"}, {"status", ready}}}}}}};
}

TEST(HolderLiveness, a_node_is_unreachable_by_its_condition_or_its_taint) {
  EXPECT_FALSE(is_unreachable(node("True")));
  EXPECT_FALSE(is_unreachable(node("False"))) << "its kubelet says so itself";
  EXPECT_TRUE(is_unreachable(node("Unknown")));
  EXPECT_TRUE(is_unreachable(node("True", {{{"key", "node.kubernetes.io/unreachable"}, {"effect", "NoExecute"}}})));
  EXPECT_FALSE(is_unreachable(node("True", {{{"key", "node.kubernetes.io/unschedulable"}}})));
  EXPECT_FALSE(is_unreachable(json::object()));
}

json pod_on_node(const json& metadata = json::object()) {
  json object = pod("p1", 200);
  object["metadata"].update(metadata);
  object["spec"]["nodeName"] = "n1";
  return object;
}

/// Ticket a holds a unit of a widget as long as its Pod runs. The widget has room for another holder, and a TTL of a
/// minute.
struct Story {
  explicit Story(const char* phase = "Granted") {
    auto status = granted(9, 1, "8760h");
    status["phase"] = phase;
    status["lifetime"] = "Pod";
    ticket = Ticket{.pod = "p1", .status = status}.object();
    shown = Widget{.limit = 2, .ttl = "60s", .status = ledger(9, "100")}.object();
    begin();
  }

  void begin() {
    bench.start({.widgets = {shown}, .tickets = {ticket}, .pods = {"p1", "p2"}});
    for (const auto& out : bench.work()) store(out);
  }

  /// Another replica leads now. It knows only what is stored.
  void change_leader() {
    const auto now = bench.now;
    bench = KindBench();
    bench.now = now;
    bench.pass(seconds{10});
    begin();
  }

  /// This replica loses the lead, the next leader writes the condition HolderUnreachable, and this replica leads again.
  json lead_again_after(const char* status_of_other_leader) {
    bench.machine.lead(false, bench.now);
    json condition = {{"type", "HolderUnreachable"}, {"status", status_of_other_leader},
                      {"reason", "ByTheOther"},      {"message", "it has looked"},
                      {"observedGeneration", 1},     {"lastTransitionTime", "1970-01-01T00:40:00Z"}};
    auto& conditions = shown["status"]["conditions"];
    conditions = json::array({conditions[0], condition});
    touch();
    bench.machine.lead(true, bench.now);
    return condition;
  }

  /// Changes the widget, so that the operator decides again.
  void touch() {
    shown = patched(shown, "{}", ++rv);
    bench.widget(shown);
  }

  void store(const engine::Outgoing& out) {
    if (about(out) != "PATCH widgets/w/status") return;
    shown = bench.store(out, shown, ++rv);
  }

  /// Returns the next request other than a write of the widget's status. Those are answered.
  engine::Outgoing next(kube::Duration most) {
    for (int i = 0; i < 10; ++i) {
      std::optional<engine::Outgoing> other;
      for (const auto& out : bench.work_within(most)) {
        store(out);
        if (!other && about(out) != "PATCH widgets/w/status") other = out;
      }
      if (other) return *other;
    }
    ADD_FAILURE() << "it asks for nothing";
    return {};
  }

  json condition(const std::string& type = "HolderUnreachable") {
    for (const auto& out : bench.work_within(seconds{1})) store(out);
    for (const auto& out : bench.work()) store(out);  // Events follow what they tell of
    return condition_of(shown, type);
  }

  /// The operator reads the Pod, and its node with this status of the condition Ready. Returns the widget's condition
  /// after that.
  json look(const char* node_ready) {
    bench.answer(next(seconds{61}), pod_on_node());
    bench.answer(next(seconds{1}), node(node_ready));
    return condition();
  }

  KindBench bench;
  json ticket;
  json shown;
  std::uint64_t rv = 500;
};

TEST(HolderUnreachable, names_pod_node_and_cure_and_goes_when_the_node_is_back) {
  Story story;
  auto question = story.next(seconds{61});
  ASSERT_EQ(about(question), "GET pods/pod-p1");
  story.bench.answer(question, pod_on_node());
  question = story.next(seconds{1});
  ASSERT_THAT(about(question), HasSubstr("nodes/n1"));
  story.bench.answer(question, node("Unknown"));
  const auto condition = story.condition();
  ASSERT_TRUE(condition.is_object());
  EXPECT_EQ(condition["status"], "True");
  EXPECT_THAT(condition["message"].get<std::string>(),
              AllOf(HasSubstr("pod pod-p1 on node n1"), HasSubstr("kubectl delete node n1"),
                    HasSubstr("node.kubernetes.io/out-of-service")));
  EXPECT_THAT(story.bench.events, Contains(HasSubstr("HolderUnreachable")));
  EXPECT_EQ(story.look("True")["status"], "False");
}

TEST(HolderUnreachable, stays_as_it_is_until_a_new_leader_has_seen_the_node) {
  Story story;
  const auto stored = story.look("Unknown");
  ASSERT_EQ(stored["status"], "True");
  story.change_leader();
  EXPECT_EQ(story.condition(), stored);

  story.bench.lose(story.next(seconds{61}));
  story.touch();
  EXPECT_EQ(story.condition(), stored) << "the Pod could not be read";

  story.bench.answer(story.next(seconds{61}), pod_on_node());
  story.bench.refuse(story.next(seconds{1}), 500, "InternalError");
  story.touch();
  EXPECT_EQ(story.condition(), stored) << "the node could not be read";

  EXPECT_EQ(story.look("Unknown"), stored);
}

TEST(HolderUnreachable, goes_when_a_new_leader_sees_that_the_node_is_back) {
  Story story;
  story.look("Unknown");
  story.change_leader();
  EXPECT_EQ(story.look("True")["status"], "False");
}

TEST(HolderUnreachable, does_not_depend_on_what_a_leader_saw_before_another_one_led) {
  for (const auto& [seen, stored] : {std::pair{"True", "True"}, std::pair{"Unknown", "False"}}) {
    Story story;
    story.look(seen);
    const auto condition = story.lead_again_after(stored);
    EXPECT_EQ(story.condition(), condition) << seen;
  }
}

TEST(HolderUnreachable, goes_with_its_holder_although_nobody_has_looked_at_a_newer_one) {
  Story story;
  ASSERT_EQ(story.look("Unknown")["status"], "True");
  auto b = Ticket{.name = "b", .rv = 600, .pod = "p2"}.object();
  b["spec"]["lifetime"] = "Pod";
  story.bench.ticket(b);
  const auto grant = story.next(seconds{1});
  ASSERT_EQ(news(grant), "b Granted Granted");
  story.bench.ticket(story.bench.store(grant, b, 700));
  story.bench.pod_gone("p1", 710);
  const auto end = story.next(seconds{1});
  ASSERT_EQ(news(end), "a Expired PodEnded");
  story.bench.store(end, story.ticket, 720);
  EXPECT_EQ(story.condition()["status"], "False");
}

TEST(HolderUnreachable, needs_no_right_to_read_nodes_where_a_deletion_is_overdue) {
  Story story;
  story.bench.answer(story.next(seconds{61}), pod_on_node());
  story.bench.refuse(story.next(seconds{1}), 403, "Forbidden");
  EXPECT_TRUE(story.condition().is_null());
  story.bench.answer(story.next(seconds{61}), pod_on_node({{"deletionTimestamp", "1970-01-01T00:00:00Z"}}));
  const auto condition = story.condition();
  ASSERT_TRUE(condition.is_object());
  EXPECT_THAT(condition["message"].get<std::string>(), HasSubstr("should have been gone since 1970-01-01T00:00:00Z"));
}

TEST(HolderUnreachable, clears_when_the_operator_may_no_longer_read_nodes) {
  Story story;
  ASSERT_EQ(story.look("Unknown")["status"], "True");
  story.bench.answer(story.next(seconds{61}), pod_on_node());
  story.bench.refuse(story.next(seconds{1}), 403, "Forbidden");
  EXPECT_EQ(story.condition()["status"], "False");
}

TEST(HolderAskedBack, names_whom_the_next_one_waits_for) {
  Story story("Revoking");
  const auto condition = story.condition("HolderAskedBack");
  ASSERT_TRUE(condition.is_object());
  EXPECT_THAT(condition["message"].get<std::string>(), AllOf(HasSubstr("pod pod-p1"), HasSubstr("ticket ns/a")));
}

TEST(HolderAskedBack, goes_on_naming_the_node_when_the_leader_changes) {
  Story story("Revoking");
  story.look("True");
  story.touch();
  const auto stored = story.condition("HolderAskedBack");
  ASSERT_THAT(stored["message"].get<std::string>(), HasSubstr("pod pod-p1 on node n1"));
  story.change_leader();
  EXPECT_EQ(story.condition("HolderAskedBack"), stored);
}

TEST(KindMachineEvents, tell_the_working_pod_that_its_claim_is_over) {
  const auto ticket = Ticket{.pod = "p1", .status = granted(9, 1, "5s")}.object();
  auto bench = held_by(ticket, {"p1"});
  bench.store(bench.only_after(seconds{5}), ticket, 300);
  bench.work();
  EXPECT_THAT(bench.events, Contains(AllOf(HasSubstr("Pod/pod-p1 Warning TTLExpired"), HasSubstr("lifetime Pod"))));
}

}  // namespace
}  // namespace konductor::test
