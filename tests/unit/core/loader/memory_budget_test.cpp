#include "core/loader/memory_budget.hpp"

#include <gtest/gtest.h>

namespace konductor::core {
namespace {

TEST(MemoryBudget, follows_the_largest_input) {
  struct Step {
    std::size_t input;  // all sizes in MiB
    bool changes;
    std::size_t kept;
    std::size_t limit;
  };
  auto budget = MemoryBudget::for_child(2 * mebibyte);
  ASSERT_TRUE(budget);
  for (const Step step : {Step{1, true, 46, 142}, Step{10, true, 154, 250}, Step{1, false, 154, 250}}) {
    EXPECT_EQ(budget->note_input(step.input * mebibyte), step.changes);
    EXPECT_EQ(budget->limit(), step.limit * mebibyte);
    EXPECT_FALSE(budget->is_outgrown_by(step.kept * mebibyte));
    EXPECT_TRUE(budget->is_outgrown_by(step.kept * mebibyte + 1));
  }
}

TEST(MemoryBudget, is_left_out_without_sizes) {
  EXPECT_FALSE(MemoryBudget::for_child(0));
}

}  // namespace
}  // namespace konductor::core
