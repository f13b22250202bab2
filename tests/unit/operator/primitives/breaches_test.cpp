#include "operator/primitives/breaches.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::engine {
namespace {

using testing::HasSubstr;

const Error breach{Errc::plugin_incompatible, "it speaks twice", 0};

TEST(Breaches, stop_the_primitive_that_caused_them_until_its_spec_changes) {
  Breaches breaches;
  for (int i = 0; i < 100; ++i) breaches.add({"team", "w" + std::to_string(i)}, breach);
  EXPECT_THAT(breaches.why_stopped({"team", "w7"}),
              HasSubstr("it speaks twice; the operator tries again when the object's spec"));
  EXPECT_EQ(breaches.why_stopped({"team", "other"}), "") << "the user of one namespace stops nobody else";
  EXPECT_FALSE(breaches.stops_kind());
  EXPECT_FALSE(breaches.forget({"team", "w7"}));
  EXPECT_EQ(breaches.why_stopped({"team", "w7"}), "");
  EXPECT_TRUE(breaches.any());
}

TEST(Breaches, stop_the_kind_while_they_concern_several_namespaces) {
  Breaches breaches;
  breaches.add({"a", "w"}, breach);
  breaches.add({"b", "w"}, breach);
  EXPECT_EQ(breaches.why_stopped({"d", "w"}), "");
  breaches.add({"c", "w"}, breach);
  EXPECT_TRUE(breaches.stops_kind());
  EXPECT_THAT(breaches.why_stopped({"d", "w"}),
              HasSubstr("it speaks twice; the operator decides nothing for this kind"));
  EXPECT_TRUE(breaches.forget({"b", "w"}));
  EXPECT_EQ(breaches.why_stopped({"d", "w"}), "");
  EXPECT_NE(breaches.why_stopped({"a", "w"}), "");
}

TEST(Breaches, of_time_stop_the_kind_for_good) {
  Breaches breaches;
  breaches.add({"a", "w"}, Error{Errc::timeout, "took 5 s", 0});
  EXPECT_THAT(breaches.why_stopped({"d", "w"}), HasSubstr("took 5 s"));
  EXPECT_FALSE(breaches.forget({"a", "w"}));
  EXPECT_TRUE(breaches.stops_kind());
}

}  // namespace
}  // namespace konductor::engine
