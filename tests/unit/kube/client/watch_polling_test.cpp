#include "tests/unit/kube/client/watch_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::kube::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class WatchPolling : public WatchMachineTest {
 protected:
  void start(const std::string& object_name) {
    auto polling = settings();
    polling.poll_every = std::chrono::seconds{1};
    polling.object_name = object_name;
    machine = WatchMachine(polling);
    resume(WatchMachine::Started{});
  }
  static constexpr const char* get = "list ";  // a request without a query
};

TEST_F(WatchPolling, lists_again_and_again_if_the_watch_is_forbidden) {
  start("");
  list(page("5", {"x"}));
  EXPECT_EQ(resume(WatchMachine::StreamRefused{refusal(403, "no watch")}), first_list);
  EXPECT_EQ(list(page("6", {})), "wait 1000");
  EXPECT_THAT(deltas, ElementsAre("begin", "synced @6"));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
}

TEST_F(WatchPolling, gets_one_object_if_the_list_is_forbidden) {
  start("x");
  EXPECT_EQ(list(refusal(403, "no list")), get);
  EXPECT_EQ(list(answer(404, {{"kind", "Status"}, {"details", {{"name", "x"}}}})), "wait 1000");
  EXPECT_THAT(deltas, ElementsAre("begin", "synced @"));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), get);
  EXPECT_EQ(list(answer(200, object("x", "7"))), "wait 1000");
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@7", "synced @"));
}

TEST_F(WatchPolling, takes_no_other_answer_for_an_absent_object) {
  for (const auto& other :
       {refusal(403, "no get"), refusal(404, "no such type"), refusal(500, "no"), answer(200, object("y", "7"))}) {
    start("x");
    list(refusal(403, "no list"));
    list(other);
    EXPECT_THAT(deltas, ElementsAre(HasSubstr("failed get widgets"))) << other.body;
  }
}

TEST_F(WatchPolling, reports_a_proxy_that_refuses_each_connection_and_backs_off) {
  start("x");
  const WatchMachine::ListReceived refused{std::unexpected(Error{Errc::forbidden, "the proxy refuses the tunnel"})};
  EXPECT_EQ(resume(refused), get);
  EXPECT_THAT(resume(refused), testing::StartsWith("wait "));
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("the proxy refuses the tunnel")));
}

TEST_F(WatchPolling, fails_if_a_selection_may_not_be_listed) {
  start("");
  list(refusal(403, "no list"));
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("no list")));
}

}  // namespace
}  // namespace konductor::kube::test
