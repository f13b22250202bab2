// Claims whose participant is a Pod that a controller can replace.
#include "participants_bench.hpp"
#include "tests/support/view_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct ReplacedPods : KindMachineParticipants {
  void begin_with(const char* reason) {
    a["status"] = {{"participant", "p1"}, {"conditions", {{{"type", "Participant"}, {"reason", reason}}}}};
    begin({a});
  }
  void watch_shows(const json& object) {
    bench.machine.on_pod(event_about(kube::ViewEvent::Kind::apply, object), bench.now);
  }
};

TEST_F(ReplacedPods, count_without_a_warning_once_the_watch_shows_their_pod) {
  begin({a});
  const auto replica = patched(owned("p1", "web", "ReplicaSet"), "{}", 200);
  bench.answer(sent.at(0), replica);
  const auto write = only();
  EXPECT_EQ(body(write)["status"]["participant"], "p1");
  EXPECT_EQ(body(write)["status"]["conditions"][0]["status"], "True");
  bench.store(write, a, 300);
  bench.answer(only(), replica);
  EXPECT_THAT(about(within(std::chrono::seconds{5})), IsEmpty());
  EXPECT_EQ(arrived(), 0);
  watch_shows(replica);
  EXPECT_EQ(arrived(), 1);
  watch_shows(patched(replica, R"({"metadata": {"deletionTimestamp": "1970-01-01T00:50:00Z"}})", 210));
  const auto denial = only();
  EXPECT_EQ(news(denial), "a Denied PodReplaced");
  bench.store(denial, a, 310);
  EXPECT_EQ(arrived(), 0);
}

TEST_F(ReplacedPods, record_a_success) {
  begin_with("PodOfJob");
  bench.answer(sent.at(0), pod("p1", 50, "Succeeded"));
  EXPECT_EQ(body(only())["status"]["conditions"][0]["reason"], "PodFinished");
  EXPECT_EQ(arrived(), 1);
}

TEST_F(ReplacedPods, need_no_request_after_a_recorded_success) {
  begin_with("PodFinished");
  EXPECT_THAT(about(sent), IsEmpty());
  EXPECT_EQ(arrived(), 1);
}

TEST_F(ReplacedPods, include_stored_claims_that_have_only_the_warning) {
  begin_with("PodIsParticipant");
  bench.answer(sent.at(0), patched(owned("p1", "train"), R"({"status": {"phase": "Failed"}})", 50));
  EXPECT_EQ(news(only()), "a Denied PodReplaced");
}

TEST_F(ReplacedPods, are_left_alone_after_the_opening) {
  auto kind = counting_widgets();
  kind.wait.open_phase = "Open";
  bench = KindBench(kind);
  w["status"] = {{"phase", "Open"}, {"state", {{"phase", "Open"}}}};
  begin_with("PodIsReplica");
  EXPECT_THAT(about(sent), IsEmpty());
}

TEST_F(ReplacedPods, are_reported_if_their_pod_cannot_be_read) {
  begin_with("PodOfJob");
  for (int attempt = 0; attempt < kube::many_failures; ++attempt) {
    ASSERT_THAT(about(sent), ElementsAre("GET pods/pod-p1"));
    bench.refuse(sent[0], 500, "InternalError");
    sent = within(std::chrono::seconds{30});
  }
  EXPECT_THAT(condition_of(w, "Ready")["message"].get<std::string>(), HasSubstr("whether its Pod was replaced"));
}

}  // namespace
}  // namespace konductor::test
