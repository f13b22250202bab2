#include "gate/compare.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <random>
#include <string>

namespace konductor::gate::compare_test {
namespace {

std::string operators_that_hold(Value found, std::string_view wanted) {
  std::string holding;
  for (const std::string op : {"=", "!=", "<", "<=", ">", ">="})
    if (compare(found, op, wanted) == Comparison::holds) holding += (holding.empty() ? "" : " ") + op;
  return holding;
}

constexpr const char* same = "= <= >=";
constexpr const char* same_size = "!= <= >=";
constexpr const char* less = "!= < <=";
constexpr const char* more = "!= > >=";

TEST(GateCompare, takes_texts_as_texts_and_units_by_size) {
  struct Row {
    const char* found;
    const char* holding;
    const char* wanted;
  };
  const Row rows[] = {{"16.1", same_size, "16.10"},
                      {"007", same_size, "7"},
                      {"1e3", same_size, "1000"},
                      {"yes\n", same, "yes"},
                      {"yes", "!=", "Yes"},
                      {"many", "!=", "9"},
                      {"", "!=", "0"},
                      {"700m", same, "0.7"},
                      {"0.7", same, "700m"},
                      {"1100m", same, "1.1"},
                      {"1Gi", same, "1024Mi"},
                      {"1.5Ki", same, "1536"},
                      {"1G", less, "1Gi"},
                      {"1Ei", same, "1152921504606846976"},
                      {"1E", same, "1e18"},
                      {"250000n", same, "250u"},
                      {"0m", same, "-0"},
                      {"5gi", "!=", "5Gi"},
                      {"9007199254740993", more, "9007199254740992"},
                      {"-2", less, "-1.5"},
                      {"-1", less, "0"},
                      {"10", more, "9"},
                      {"16.9", more, "16.10"},
                      {"16.9", less, "v16.10"},
                      {"1.9.0", less, "1.10.0"},
                      {"v1.30.2", more, "1.30"},
                      {"v1.2", same_size, "1.2.0"},
                      {"1.2.0-rc.2", less, "1.2.0"},
                      {"1.2.0-rc.2", less, "1.2.0-rc.10"},
                      {"1.2.0-alpha", less, "1.2.0-alpha.1"},
                      {"1.2.0-1", less, "1.2.0-alpha"},
                      {"v1.30.2+k3s1", same_size, "v1.30.2"},
                      {"very", "!=", "v1"},
                      {"1..2", "!=", "1.0.0"}};
  for (const auto& [found, holding, wanted] : rows)
    EXPECT_EQ(operators_that_hold({found}, wanted), holding) << found << " and " << wanted;
}

TEST(GateCompare, takes_a_number_by_its_size) {
  EXPECT_EQ(operators_that_hold({"16.1", true}, "16.10"), same);
  EXPECT_EQ(operators_that_hold({"3", true}, "3.0"), same);
  EXPECT_EQ(operators_that_hold({"1e+21", true}, "1000E"), same);
}

TEST(GateCompare, says_if_values_have_no_order) {
  EXPECT_EQ(compare({"many"}, ">", "9"), Comparison::has_no_order);
  EXPECT_EQ(compare({"1e+-5"}, ">", "9"), Comparison::has_no_order);
  EXPECT_EQ(compare({"1"}, ">", "9"), Comparison::fails);
}

TEST(GateCompare, orders_quantities_as_their_thousandths) {
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    std::mt19937_64 random(seed);
    const auto milli = static_cast<std::int64_t>(random() % 4001) - 2000;
    const auto other = milli + static_cast<std::int64_t>(random() % 3) - 1;
    const std::string decimal = std::to_string(static_cast<double>(other) / 1000);
    const char* expected = same;
    if (milli != other) expected = milli < other ? less : more;
    ASSERT_EQ(operators_that_hold({std::to_string(milli) + "m"}, decimal), expected) << "seed " << seed;
  }
}

}  // namespace
}  // namespace konductor::gate::compare_test
