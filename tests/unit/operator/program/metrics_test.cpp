#include "operator/program/metrics.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace konductor::engine {
namespace {

using testing::HasSubstr;

/// The lines from the first one that begins with `name`, for as long as they do.
std::string lines_of(const std::string& text, const std::string& name) {
  std::string lines;
  for (std::size_t at = 0; at < text.size();) {
    const auto end = text.find('\n', at);
    if (text.compare(at, name.size(), name) == 0) lines += text.substr(at, end + 1 - at);
    at = end + 1;
  }
  return lines;
}

struct MetricsTest : testing::Test {
  void SetUp() override {
    totals.grants = 2;
    totals.unrenewed = 1;
    totals.waited.add(std::chrono::milliseconds{1500});
    totals.waited.add(std::chrono::hours{7});
    Metrics metrics;
    metrics.kinds.push_back(
        {"Widget",
         "widget",
         "1.0.0",
         {.grants = 12},
         true,
         {{&name, 5, 3, 4, std::chrono::milliseconds{70'500}, &totals}, {nullptr, 9, 8, 7, {}, &others}}});
    metrics.kinds.push_back({"Gadget", "widget", "1.0.0", {}, false, {{&name, 0, 1, 0, {}, &others}}});
    text = render(metrics);
  }
  const kube::NamespacedName name{"team-a", "api"};
  engine::ClaimTotals totals;
  engine::ClaimTotals others;
  std::string text;
};

TEST_F(MetricsTest, of_kinds_have_no_other_label_as_before) {
  EXPECT_EQ(lines_of(text, "konductor_grants_total"),
            "konductor_grants_total{kind=\"Widget\"} 12\nkonductor_grants_total{kind=\"Gadget\"} 0\n");
}

TEST_F(MetricsTest, count_each_429_once) {
  Metrics metrics;
  metrics.throttled = 7;
  metrics.kinds.push_back({"Widget", "widget", "1.0.0", {.throttled = 2}});
  EXPECT_EQ(lines_of(render(metrics), "konductor_throttled_total"),
            "konductor_throttled_total{kind=\"Widget\"} 2\nkonductor_throttled_total{kind=\"\"} 5\n");
}

TEST_F(MetricsTest, of_objects_have_their_kind_namespace_and_name) {
  const std::string of_one = "{kind=\"Widget\",namespace=\"team-a\",name=\"api\"} ";
  const std::string of_rest = "{kind=\"Widget\",namespace=\"\",name=\"\"} ";
  const std::string of_gadget = "{kind=\"Gadget\",namespace=\"team-a\",name=\"api\"} ";
  struct Case {
    std::string name;
    std::string one;
    std::string rest;
    std::string gadget;
  };
  for (const Case& metric :
       {Case{"konductor_object_in_use", "3", "8", "1"}, Case{"konductor_object_waiting", "4", "7", "0"},
        Case{"konductor_object_oldest_wait_seconds", "70.5", "0", "0"},
        Case{"konductor_object_grants_total", "2", "0", "0"},
        Case{"konductor_object_unrenewed_total", "1", "0", "0"}}) {
    EXPECT_EQ(lines_of(text, metric.name), metric.name + of_one + metric.one + "\n" + metric.name + of_rest +
                                               metric.rest + "\n" + metric.name + of_gadget + metric.gadget + "\n");
    EXPECT_THAT(text, HasSubstr("# TYPE " + metric.name + " "));
  }
  EXPECT_EQ(lines_of(text, "konductor_object_limit"),
            "konductor_object_limit" + of_one + "5\nkonductor_object_limit" + of_rest + "9\n")
      << "a kind that cannot be scaled has none that the host knows";
}

TEST_F(MetricsTest, of_time_are_histograms_whose_buckets_include_the_shorter_times) {
  const std::string labels = R"({kind="Widget",namespace="team-a",name="api")";
  for (const auto* bucket :
       {"0.1\"} 0", "1\"} 0", "10\"} 1", "60\"} 1", "600\"} 1", "3600\"} 1", "21600\"} 1", "86400\"} 2", "+Inf\"} 2"})
    EXPECT_THAT(text, HasSubstr("\nkonductor_object_wait_seconds_bucket" + labels + ",le=\"" + bucket + "\n"));
  EXPECT_THAT(text, HasSubstr("\nkonductor_object_wait_seconds_sum" + labels + "} 25201.5\n"));
  EXPECT_THAT(text, HasSubstr("\nkonductor_object_wait_seconds_count" + labels + "} 2\n"));
  EXPECT_THAT(text, HasSubstr("\nkonductor_object_hold_seconds_count" + labels + "} 0\n")) << "they begin at zero";
}

TEST(Metrics, of_a_missing_object_say_how_claims_wait_for_it) {
  Metrics metrics;
  metrics.kinds.emplace_back().kind = "Widget";
  metrics.kinds[0].blocked = {{{"n", "a\"b"}, {Blockage::not_found}, 1, true, 2, std::chrono::seconds{70}}};
  const std::string labels = R"({kind="Widget",namespace="n",name="a\"b")";
  EXPECT_EQ(lines_of(render(metrics), "konductor_object_"),
            "konductor_object_waiting" + labels + "} 2\nkonductor_object_oldest_wait_seconds" + labels +
                "} 70\nkonductor_object_blocked" + labels + ",cause=\"NotFound\",reason=\"\"} 1\n");
}

TEST(Metrics, call_an_object_without_a_limit_full_while_it_is_held) {
  const kube::NamespacedName name{"n", "w"};
  const ClaimTotals totals;
  const std::vector<std::pair<core::Usage, std::string>> cases = {{{true, 4, 1}, "0.25"},
                                                                  {{true, core::Usage::no_limit, 3}, "1"},
                                                                  {{true, core::Usage::no_limit, 0}, "0"},
                                                                  {{true, 0, 0}, "0"}};
  for (const auto& [usage, expected] : cases) {
    Metrics metrics;
    metrics.kinds.emplace_back().objects = {{.name = &name, .totals = &totals, .usage = usage}};
    EXPECT_THAT(lines_of(render(metrics), "konductor_object_utilization"), testing::EndsWith("} " + expected + "\n"));
  }
}

}  // namespace
}  // namespace konductor::engine
