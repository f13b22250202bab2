#include "kube/client/paged_list.hpp"

#include "kube/client/response_limit.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <string>
#include <vector>

namespace konductor::kube {
namespace {

using nlohmann::json;

const Error expired{Errc::expired, "the continue token is too old", 0};

json page(const std::string& version, const std::string& next) {
  return {{"metadata", {{"resourceVersion", version}, {"continue", next}}}, {"items", json::array()}};
}

/// Returns the size and the continue token of the next request.
std::string next_of(const PagedList& list) {
  kube::ListOptions options;
  list.set_next_page(options);
  return std::to_string(options.limit) + " " + options.continue_token;
}

TEST(PagedList, follows_the_continue_tokens_and_has_the_version_of_the_first_page) {
  PagedList list(500);
  EXPECT_EQ(next_of(list), "500 ");
  ASSERT_TRUE(list.take(page("7", "c1")));
  EXPECT_TRUE(list.has_more());
  EXPECT_EQ(next_of(list), "500 c1");
  ASSERT_TRUE(list.take(page("9", "")));
  EXPECT_FALSE(list.has_more());
  EXPECT_EQ(list.version(), "7");
}

TEST(PagedList, begins_again_once_when_a_continue_token_has_expired) {
  PagedList list(500, 1000);
  EXPECT_FALSE(list.restart_after(expired)) << "no page has come, so another attempt would fail in the same way";
  ASSERT_TRUE(list.take(page("7", "c1")));
  EXPECT_FALSE(list.restart_after({Errc::unavailable, "overloaded", 0}));
  EXPECT_TRUE(list.restart_after(expired));
  EXPECT_EQ(next_of(list), "1000 ");
  ASSERT_TRUE(list.take(page("9", "c2")));
  EXPECT_EQ(list.version(), "9");
  EXPECT_FALSE(list.restart_after(expired));
}

TEST(PagedList, takes_no_page_that_leads_to_itself) {
  PagedList list(500);
  ASSERT_TRUE(list.take(page("7", "c1")));
  EXPECT_FALSE(list.take(page("7", "c1")));
}

const Error too_large = response_too_large("https://server", max_page_bytes);
constexpr std::size_t most_answer_bytes = std::size_t{64} << 20U;

struct Reading {
  std::size_t objects = 0;
  int requests = 0;
  int given_up = 0;
  std::size_t largest_page = 0;  // in bytes, of those that were not given up
};

/// Reads objects of these sizes, until the list is complete or fails.
Reading read_all(PagedList& list, const std::vector<std::size_t>& sizes, bool ignores_limit = false) {
  Reading reading;
  while (true) {
    kube::ListOptions options;
    list.set_next_page(options);
    ++reading.requests;
    const std::size_t from = options.continue_token.empty() ? 0 : std::stoul(options.continue_token);
    const std::size_t count =
        std::min(ignores_limit ? sizes.size() : static_cast<std::size_t>(options.limit), sizes.size() - from);
    const std::size_t bytes = std::accumulate(sizes.data() + from, sizes.data() + from + count, std::size_t{0});
    if (bytes > max_response_bytes(kube::list({"", "v1", "pods"}, "", options), most_answer_bytes)) {
      ++reading.given_up;
      if (list.reduce_after(too_large)) continue;
      return reading;
    }
    json answer = page("7", from + count < sizes.size() ? std::to_string(from + count) : "");
    answer["items"] = json::array_t(count);
    EXPECT_TRUE(list.take(answer, bytes));
    reading.objects += count;
    reading.largest_page = std::max(reading.largest_page, bytes);
    if (!list.has_more()) return reading;
  }
}

std::vector<std::size_t> sized(std::size_t count, std::size_t bytes, std::vector<std::size_t> after = {}) {
  after.insert(after.begin(), count, bytes);
  return after;
}

TEST(PagedList, reads_objects_of_any_size_in_few_pages_that_fit) {
  struct Case {
    const char* what;
    std::vector<std::size_t> sizes;
    int most_requests;
    int given_up;
  };
  for (const auto& [what, sizes, most_requests, given_up] :
       {Case{"claims", sized(10'000, 1'500), 20, 0}, Case{"Pods", sized(10'000, 16'000), 20, 0},
        Case{"Workflows", sized(2'000, 100'000), 34, 1},
        Case{"the largest that etcd stores", sized(70, 1'500'000), 39, 3},
        Case{"large, then small", sized(70, 1'000'000, sized(10'000, 1'500)), 36, 2},
        Case{"small, then large", sized(10'000, 1'500, sized(70, 1'000'000)), 32, 2}}) {
    PagedList list(500);
    const Reading reading = read_all(list, sizes);
    EXPECT_EQ(reading.objects, sizes.size()) << what;
    EXPECT_LE(reading.requests, most_requests) << what;
    EXPECT_EQ(reading.given_up, given_up) << what;
    EXPECT_LE(reading.largest_page, max_page_bytes) << what;
  }
}

TEST(PagedList, takes_a_large_answer_of_a_server_that_ignores_the_limit) {
  PagedList list(500);
  EXPECT_EQ(read_all(list, sized(300, 100'000), true).objects, 300U);
  PagedList hopeless(500);
  const Reading reading = read_all(hopeless, sized(700, 100'000), true);
  EXPECT_EQ(reading.objects, 0U);
  EXPECT_EQ(reading.requests, 4);
}

TEST(PagedList, is_not_reduced_by_other_errors) {
  PagedList list(500);
  EXPECT_FALSE(list.reduce_after({Errc::protocol_violation, "the answer is not HTTP", 0}));
  EXPECT_FALSE(list.reduce_after({Errc::unavailable, too_large.detail, 0})) << "these are the words of a server";
  EXPECT_EQ(next_of(list), "500 ");
}

TEST(PagedList, keeps_its_reduced_pages_when_it_begins_again) {
  PagedList list(500);
  ASSERT_TRUE(list.reduce_after(too_large));
  ASSERT_TRUE(list.take(page("7", "c1")));
  EXPECT_EQ(next_of(list.again()), "62 ");
  ASSERT_TRUE(list.restart_after(expired));
  EXPECT_EQ(next_of(list), "62 ");
}

TEST(PagedList, returns_to_pages_if_all_objects_are_too_large_for_one) {
  PagedList list(500);
  ASSERT_TRUE(list.take(page("7", "c1")));
  ASSERT_TRUE(list.restart_after(expired));
  EXPECT_EQ(next_of(list), "0 ");
  ASSERT_TRUE(list.reduce_after(too_large));
  EXPECT_EQ(next_of(list), "500 ");
}

}  // namespace
}  // namespace konductor::kube
