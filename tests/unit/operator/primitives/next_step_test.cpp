#include "operator/primitives/next_step.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace konductor::engine {
namespace {

struct Row {
  bool Obstacles::* obstacle;
  Step step;
};

// In the order in which they count.
const std::vector<Row> rows = {{&Obstacles::cooling_down, Step::cool_down},
                               {&Obstacles::no_free_slot, Step::wait_for_slot},
                               {&Obstacles::quarantined, Step::report_quarantine},
                               {&Obstacles::ledger_unreadable, Step::report_unreadable_ledger},
                               {&Obstacles::ledger_dropped, Step::report_dropped_ledger},
                               {&Obstacles::no_tokens, Step::report_no_tokens},
                               {&Obstacles::stale_view, Step::refresh_view},
                               {&Obstacles::bindings_missing, Step::bind_claims},
                               {&Obstacles::batch_in_flight, Step::wait_for_responses}};

TEST(NextStep, is_a_decision_where_nothing_stands_in_its_way) {
  EXPECT_EQ(next_step({}), Step::decide);
}

TEST(NextStep, is_about_the_first_obstacle_whatever_others_there_are) {
  for (std::size_t first = 0; first < rows.size(); ++first) {
    Obstacles all;
    for (std::size_t i = first; i < rows.size(); ++i) all.*rows[i].obstacle = true;
    EXPECT_EQ(next_step(all), rows[first].step) << first;
    Obstacles one;
    one.*rows[first].obstacle = true;
    EXPECT_EQ(next_step(one), rows[first].step) << first;
  }
}

TEST(NextStep, stores_a_ledger_before_anything_depends_on_it) {
  Obstacles obstacles{.stale_view = true, .bindings_missing = true};
  obstacles.no_ledger = true;
  EXPECT_EQ(next_step(obstacles), Step::store_ledger);
  obstacles.stale_view = false;
  EXPECT_EQ(next_step(obstacles), Step::bind_claims) << "the first grant will store it";
  obstacles.large_version = true;
  EXPECT_EQ(next_step(obstacles), Step::store_ledger);
}

TEST(NextStep, finds_out_now_and_then_whether_the_server_stores_a_ledger_again) {
  EXPECT_EQ(next_step({.ledger_dropped = true, .may_try_store = true}), Step::store_ledger);
  EXPECT_EQ(next_step({.ledger_dropped = true}), Step::report_dropped_ledger);
  EXPECT_EQ(next_step({.may_try_store = true}), Step::decide);
}

}  // namespace
}  // namespace konductor::engine
