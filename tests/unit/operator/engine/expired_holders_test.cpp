#include "operator/claims/statistics.hpp"
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <fmt/format.h>
#include <map>
#include <string>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

/// It was granted at second 3000, for one minute.
json outlived_ticket(const std::string& name, const std::string& pod_uid) {
  auto status = granted(9, 1, "60s");
  status["phase"] = "Expired";
  status["conditions"] = {{{"type", "Granted"}, {"status", "False"}, {"reason", "TTLExpired"}}};
  return Ticket{.name = name, .pod = pod_uid, .status = status}.object();
}

/// A new leader finds this ticket, or this array of tickets, of widget w, and the Pods p1 to p7. Each of its writes
/// succeeds.
struct Outliving {
  explicit Outliving(const json& tickets, const json& widget_spec = json::object()) {
    const auto found = tickets.is_array() ? tickets.get<std::vector<json>>() : std::vector<json>(1, tickets);
    for (const json& one : found) stored.emplace("tickets/" + one["metadata"]["name"].get<std::string>(), one);
    json& own = stored["widgets/w"] = Widget{.status = ledger(10, "100")}.object();
    own["spec"].update(widget_spec);
    bench.start({.widgets = {own}, .tickets = found, .pods = {"p1", "p2", "p3", "p4", "p5", "p6", "p7"}});
  }

  /// Returns the message of the condition after this time, or an empty text if it is not true.
  std::string said_after(int time_s) {
    const auto until = bench.now.mono + std::chrono::seconds{time_s};
    for (auto sent = bench.work(); !sent.empty() || bench.now.mono < until;
         sent = bench.work_within(until - bench.now.mono))
      for (const auto& out : sent) execute(out);
    const json said = condition_of(stored.at("widgets/w"), "HolderExpired");
    return said.is_object() && said["status"] == "True" ? said["message"].get<std::string>() : "";
  }

  void execute(const engine::Outgoing& out) {
    const std::string request = requests.emplace_back(about(out));
    const std::string path = request.substr(0, request.find("/status")).substr(request.find(' ') + 1);
    json& object = stored.at(path);
    if (request.starts_with("DELETE")) {
      bench.answer(out, object);
      stored.erase(path);
    } else {
      object = bench.store(out, object, ++rv);
      if (path.starts_with("tickets")) bench.ticket(object);
    }
  }

  [[nodiscard]] std::int64_t gauge() const {
    return bench.machine.statistics().object_metrics(bench.now.server).at(0).holder_expired;
  }

  KindBench bench;
  std::map<std::string, json> stored;
  std::vector<std::string> requests;
  std::uint64_t rv = 500;
};

TEST(HolderExpired, comes_with_the_write_that_records_the_next_grant) {
  Outliving story(json::array(
      {Ticket{.pod = "p1", .status = granted(9, 1, "60s")}.object(), Ticket{.name = "b", .pod = "p2"}.object()}));
  EXPECT_EQ(story.said_after(59), "");
  story.requests.clear();
  EXPECT_THAT(story.said_after(10), StartsWith("pod ns/pod-p1 is still running, but its ticket has expired"));
  EXPECT_THAT(story.requests,
              ElementsAre("PATCH tickets/a/status", "PATCH widgets/w/status", "PATCH tickets/b/status"));
}

TEST(HolderExpired, lasts_until_the_pod_has_ended) {
  Outliving story(outlived_ticket("a", "p1"));
  EXPECT_THAT(story.said_after(86400), HasSubstr("lifetime: Pod"));
  EXPECT_EQ(condition_of(story.stored.at("widgets/w"), "Ready")["status"], "True");
  EXPECT_FALSE(story.stored.at("widgets/w")["status"].contains("notReady"));
  EXPECT_EQ(story.gauge(), 1);
  EXPECT_THAT(story.bench.machine.statistics().blocked(story.bench.now.server), testing::IsEmpty());
  story.bench.pod_gone("p1", 900);
  EXPECT_EQ(story.said_after(1), "");
  EXPECT_EQ(story.gauge(), 0);
  EXPECT_FALSE(story.stored.contains("tickets/a"));
}

TEST(HolderExpired, ends_with_a_late_release) {
  Outliving story(outlived_ticket("a", "p1"));
  ASSERT_NE(story.said_after(1), "");
  story.bench.ticket_gone(story.stored.at("tickets/a"), ++story.rv);
  EXPECT_EQ(story.said_after(1), "");
}

TEST(HolderExpired, leaves_other_ended_claims_to_the_clean_up) {
  for (const char* change : {R"({"spec": {"lifetime": "TTL"}})", R"({"spec": {"pod": null}})",
                             R"({"spec": {"pod": {"uid": "ended"}}})", R"({"status": {"token": null}})",
                             R"({"status": {"conditions": [{"type": "Granted", "reason": "PodEnded"}]}})"}) {
    Outliving story(patched(outlived_ticket("a", "p1"), change, 105));
    EXPECT_EQ(story.said_after(1), "") << change;
    story.said_after(600);
    EXPECT_FALSE(story.stored.contains("tickets/a")) << change;
  }
  EXPECT_EQ(Outliving(outlived_ticket("a", "p1"), {{"lifetime", "TTL"}}).said_after(1), "");
}

TEST(HolderExpired, ends_if_the_pod_has_asked_again_after_the_ttl_and_holds) {
  for (const std::int64_t priority : {-1, 1}) {  // decides which ticket the leader looks at first
    for (const std::int64_t created_s : {3030, 3061}) {
      const Ticket later{.name = "b", .created_s = created_s, .priority = priority, .pod = "p1", .status = granted(10)};
      Outliving story(json::array({outlived_ticket("a", "p1"), later.object()}));
      EXPECT_EQ(story.said_after(1).empty(), created_s > 3060);
      story.bench.ticket_gone(later.object(), ++story.rv);
      EXPECT_EQ(story.said_after(601).empty(), created_s > 3060);
      EXPECT_EQ(story.stored.contains("tickets/a"), created_s < 3060);
    }
  }
}

TEST(HolderExpired, names_five_pods_and_keeps_one_claim_of_each) {
  json found = json::array();
  for (int i = 0; i < 21; ++i) found.push_back(outlived_ticket(fmt::format("t{}", i), fmt::format("p{}", 1 + (i % 7))));
  Outliving story(found);
  EXPECT_THAT(story.said_after(3600),
              StartsWith("pods ns/pod-p1, ns/pod-p2, ns/pod-p3, ns/pod-p4, ns/pod-p5 and 2 more are still running"));
  EXPECT_EQ(story.stored.size(), 1U + 7U);
}

}  // namespace
}  // namespace konductor::test
