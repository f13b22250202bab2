#include "core/loader/declarations.hpp"
#include "tests/unit/core/lamp.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <vector>

/// Kinds that need only the first claims, and sums of the others.
namespace konductor::core::testing {
namespace {

using ::testing::HasSubstr;

const MonoClock still = [] { return kube::MonoTime{}; };

core::Observation desk(const core::LeftOut& left_out = {}) {
  core::Observation observation;
  observation.ns = "home";
  observation.name = "desk";
  observation.spec = observation.state = "{}";
  observation.left_out = left_out;
  return observation;
}

TEST(FirstClaims, are_enough_only_for_kinds_that_say_so) {
  Lamp lamp;
  EXPECT_FALSE(declare_kind(lamp.kind, "plugin lamps", still)->sees_first);
  lamp.kind.sight = KONDUCTOR_SEES_FIRST;
  EXPECT_TRUE(declare_kind(lamp.kind, "plugin lamps", still)->sees_first);
  lamp.kind.struct_size = offsetof(konductor_kind, sight);  // built before there was a choice
  EXPECT_FALSE(declare_kind(lamp.kind, "plugin lamps", still)->sees_first);
}

TEST(FirstClaims, are_refused_where_claims_are_counted_and_where_the_word_is_unknown) {
  Lamp::Counted counted;
  counted.kind.sight = KONDUCTOR_SEES_FIRST;
  EXPECT_THAT(declare_kind(counted.kind, "plugin lamps", still).error().detail,
              HasSubstr("sight: KONDUCTOR_SEES_FIRST is only for"));
  Lamp lamp;
  lamp.kind.sight = KONDUCTOR_SEES_FIRST_OF_EACH;
  EXPECT_THAT(declare_kind(lamp.kind, "plugin lamps", still, 6).error().detail, HasSubstr("needs plugin ABI 1.7"));
  lamp.kind.sight = 7;
  EXPECT_THAT(declare_kind(lamp.kind, "plugin lamps", still).error().detail, HasSubstr("does not know 7"));
}

TEST(FirstClaims, come_with_what_is_left_out_and_more_can_be_asked_for) {
  Lamp lamp;
  lamp.kind.sight = KONDUCTOR_SEES_FIRST;
  lamp.kind.decide = [](const konductor_input* input, const konductor_sink*) noexcept -> std::int32_t {
    const bool all = input->left_out_units == 5 && input->left_out_waiting == 7 && input->left_out_from == 2;
    return all ? KONDUCTOR_SHOW_MORE : 0;
  };
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_TRUE(kind);
  EXPECT_FALSE(kind->decide(desk())->asks_for_more);
  EXPECT_TRUE(kind->decide(desk({5, 7, 2}))->asks_for_more);
}

TEST(FirstClaims, are_the_only_ones_that_may_be_granted) {
  Lamp lamp;
  lamp.kind.sight = KONDUCTOR_SEES_FIRST;
  lamp.kind.decide = [](const konductor_input* input, const konductor_sink* sink) noexcept -> std::int32_t {
    const konductor_verdict grant = {sizeof(grant), KONDUCTOR_GRANT, {}, {}, 0, {}};
    sink->verdict(sink->context, input->claim_count - 1, &grant);
    return 0;
  };
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_TRUE(kind);
  const std::vector<core::ClaimFacts> claims(3);
  auto observation = desk({0, 1, 3});
  observation.claims = claims;
  observation.max_grants = 8;
  EXPECT_TRUE(kind->decide(observation));
  observation.left_out.from = 2;
  EXPECT_THAT(kind->decide(observation).error().detail, HasSubstr("others come first"));
}

TEST(FirstClaims, cannot_be_asked_for_once_all_were_seen) {
  Lamp lamp;
  lamp.kind.sight = KONDUCTOR_SEES_FIRST;
  lamp.kind.decide = [](const konductor_input*, const konductor_sink*) noexcept -> std::int32_t {
    return KONDUCTOR_SHOW_MORE;
  };
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_TRUE(kind);
  EXPECT_EQ(kind->decide(desk()).error().code, Errc::invalid);
}

}  // namespace
}  // namespace konductor::core::testing
