#include "kondctl/tables/status_lists.hpp"

#include "tests/unit/kondctl/table_time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;

TEST(StatusLists, have_a_row_for_each_object_and_columns_in_the_order_of_the_schema) {
  const json mobile = json::parse(R"({"status": {"names": ["x"], "threads": [
    {"thread": "left", "holds": true, "since": "2024-01-15T10:29:15Z", "knots": ["a"], "load": 5},
    {"thread": "right", "holds": false, "at": "the\nceiling"}]}})");
  EXPECT_EQ(status_lists(mobile, mobile_kind(), now),
            "THREAD   HOLDS   SINCE   LOAD   AT\n"
            "left     true    45s     5\n"
            "right    false                  the ceiling\n");
}

TEST(StatusLists, are_none_where_there_is_nothing_to_show) {
  for (const char* status : {"{}", R"({"threads": []})", R"({"threads": 5})", R"({"names": ["x"]})", "7"}) {
    EXPECT_EQ(status_lists({{"status", json::parse(status)}}, mobile_kind(), now), "") << status;
  }
  EXPECT_EQ(status_lists({{"status", {{"threads", {{{"thread", "x"}}}}}}}, widget_kind(), now), "");
}

}  // namespace
}  // namespace konductor::kondctl::test
