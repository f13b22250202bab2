#include "kondctl/protocol/machine/fair_queue.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

namespace konductor::kondctl::test {
namespace {

/// Each task writes its letter.
class CallTurns : public testing::Test {
 protected:
  void calls(const FlowKey& turn, const std::string& letters) {
    for (const char letter : letters) queue.push_call(turn, [this, letter] { order += letter; });
  }
  void requests(const FlowKey& turn, bool is_urgent, const std::string& letters) {
    for (const char letter : letters) queue.push_request(turn, is_urgent, [this, letter] { order += letter; });
  }
  std::string drain() {
    while (const auto task = queue.pop()) task();
    EXPECT_FALSE(queue.has_calls() || queue.has_requests());
    return order;
  }

  FairQueue queue;
  std::string order;
};

TEST_F(CallTurns, keys_alternate_and_each_keeps_its_order) {
  calls({"wait", "db", "x"}, "abcd");
  calls({"wait", "db", "y"}, "12");
  EXPECT_EQ(drain(), "a1b2cd");
}

TEST_F(CallTurns, an_object_with_many_keys_has_one_turn) {
  for (int i = 0; i < 400; ++i) calls({"wait", "db", std::to_string(i)}, ".");
  calls({"wait", "leader", ""}, "L");
  EXPECT_EQ(drain().find('L'), 1U);
}

TEST_F(CallTurns, calls_that_do_not_wait_pass_many_objects_and_starve_none) {
  for (int i = 0; i < 400; ++i) calls({"wait", std::to_string(i), ""}, ".");
  calls({"try", "399", ""}, "ttt");
  calls({"pause", "399", ""}, "P");
  EXPECT_EQ(drain().substr(0, 9), ".tP.t.t..");
}

TEST_F(CallTurns, a_backlog_of_requests_delays_only_its_own_flow) {
  calls({"wait", "db", "y"}, "n");
  requests({"wait", "db", "x"}, false, "ab");
  requests({"wait", "db", "x"}, true, "UVW");
  requests({"wait", "other", ""}, false, "o");
  calls({"wait", "leader", ""}, "L");
  calls({"try", "db", "x"}, "t");
  EXPECT_EQ(drain(), "LUotVWabn");
}

TEST_F(CallTurns, calls_for_many_objects_begin_no_faster_than_their_requests_are_sent) {
  int waiting = 0;
  int most = 0;
  for (int i = 0; i < 400; ++i) {
    const FlowKey turn{"wait", std::to_string(i), ""};
    queue.push_call(turn, [&, turn] {
      for (int n = 0; n < 3; ++n) queue.push_request(turn, false, [&] { --waiting; });
      waiting += 3;
      most = std::max(most, waiting);
    });
  }
  drain();
  EXPECT_EQ(waiting, 0);
  EXPECT_EQ(most, 9);
}

TEST_F(CallTurns, any_call_can_begin_in_spite_of_a_backlog) {
  requests({"wait", "db", ""}, true, "r");
  calls({"wait", "db", ""}, "n");
  queue.pop_any_call()();
  EXPECT_FALSE(queue.pop_any_call());
  EXPECT_EQ(drain(), "nr");
}

}  // namespace
}  // namespace konductor::kondctl::test
