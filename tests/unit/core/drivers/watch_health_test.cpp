#include "core/drivers/watch_health.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace konductor::core {
namespace {

using Kind = kube::ViewEvent::Kind;

std::optional<std::string> why_after(WatchHealth& trouble, Kind kind, const std::string& message = {}) {
  trouble.see({.kind = kind, .object = nullptr, .resource_version = {}, .message = message});
  return trouble.why();
}

TEST(WatchHealth, lasts_until_a_list_is_complete) {
  WatchHealth trouble;
  EXPECT_EQ(why_after(trouble, Kind::failed, "page 2 timed out"), "page 2 timed out");
  EXPECT_EQ(why_after(trouble, Kind::begin), "page 2 timed out");
  EXPECT_EQ(why_after(trouble, Kind::apply), "page 2 timed out");
  EXPECT_EQ(why_after(trouble, Kind::synced), std::nullopt);
}

TEST(WatchHealth, names_the_last_failure_until_the_watch_goes_on) {
  WatchHealth trouble;
  EXPECT_EQ(why_after(trouble, Kind::failed, "connection refused"), "connection refused");
  EXPECT_EQ(why_after(trouble, Kind::failed, "forbidden"), "forbidden");
  EXPECT_EQ(why_after(trouble, Kind::progress), std::nullopt);
}

}  // namespace
}  // namespace konductor::core
