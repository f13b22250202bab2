#include "kube/client/response_limit.hpp"
#include "tests/unit/kube/client/watch_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::kube::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class WatchByPage : public WatchMachineTest {
 protected:
  WatchByPage() {
    auto by_page = settings();
    by_page.by_page = true;
    machine = WatchMachine(by_page);
  }
};

TEST_F(WatchByPage, delivers_a_list_by_pages_where_it_may_be_long_and_begins_again_after_a_failure) {
  resume(WatchMachine::Started{});
  list(page("5", {"x"}, "c1"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@1"));
  list(refusal(500, "no"));
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("failed")));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
  list(page("6", {"x"}, "c1"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@1"));
  EXPECT_EQ(list(page("7", {"y"})), watch_from("6"));
  EXPECT_THAT(deltas, ElementsAre("apply y@1", "synced @6"));
}

TEST_F(WatchByPage, goes_on_with_larger_pages_when_the_continue_token_of_a_long_list_is_too_old) {
  resume(WatchMachine::Started{});
  list(page("5", {"gone"}, "c1"));
  EXPECT_EQ(list(refusal(410, "token too old")), "list limit=5000");
  EXPECT_EQ(list(page("9", {"x"})), watch_from("9"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@1", "synced @9"));
}

TEST_F(WatchByPage, asks_at_once_for_less_of_a_page_that_is_too_large) {
  const WatchMachine::ListReceived too_large{std::unexpected(response_too_large("https://server", max_page_bytes))};
  resume(WatchMachine::Started{});
  list(page("5", {"x"}, "c1"));
  EXPECT_EQ(resume(too_large), "list limit=62&continue=c1");
  EXPECT_THAT(deltas, ElementsAre());
  EXPECT_EQ(list(page("5", {"y"}, "c2")), "list limit=248&continue=c2") << "y is small";
  EXPECT_EQ(list(page("5", {"z"})), watch_from("5"));
  EXPECT_THAT(deltas, ElementsAre("apply z@1", "synced @5"));
}

TEST_F(WatchByPage, says_when_even_one_object_is_too_large) {
  const WatchMachine::ListReceived too_large{std::unexpected(response_too_large("https://server", max_page_bytes))};
  resume(WatchMachine::Started{});
  for (const std::string limit : {"62", "7", "1"}) EXPECT_EQ(resume(too_large), "list limit=" + limit);
  EXPECT_THAT(resume(too_large), HasSubstr("wait"));
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("larger than the limit")));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), "list limit=1");
}

}  // namespace
}  // namespace konductor::kube::test
