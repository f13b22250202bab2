#include "kube/values/error.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace konductor {
namespace {

std::vector<Errc> all_codes() {
  std::vector<Errc> codes;
  for (int value = 1; value <= static_cast<int>(Errc::cancelled); ++value) codes.push_back(static_cast<Errc>(value));
  return codes;
}

TEST(Error, has_a_word_of_its_own_for_each_code) {
  std::set<std::string> words;
  for (const Errc code : all_codes()) words.emplace(to_string(code));
  EXPECT_EQ(words.size(), all_codes().size());
  EXPECT_FALSE(words.contains("unknown"));
  EXPECT_EQ(to_string(static_cast<Errc>(99)), "unknown");
}

TEST(Error, is_retryable_only_where_time_alone_can_help) {
  const std::set<Errc> retryable = {Errc::unavailable, Errc::timeout, Errc::too_many_requests};
  for (const Errc code : all_codes()) EXPECT_EQ(is_retryable(code), retryable.contains(code)) << to_string(code);
}

}  // namespace
}  // namespace konductor
