#include "core/decision/reserving.hpp"

#include "core/model/reservation.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::core::reserving_test {
namespace {

using namespace std::chrono_literals;

/// Takes a letter for each claim: r reserves, a asks. Returns R for reserved and G for granted, and then the state.
std::string decided(const std::string& intents, std::uint32_t units, std::uint32_t max_grants = 10) {
  KindDeclaration kind;
  kind.use_within = 5'000'000;
  kind.decide = [units](const Observation& seen) -> Result<Plan> {
    Plan plan;
    for (std::size_t i = 0; i < std::min<std::size_t>({seen.claims.size(), units, seen.max_grants}); ++i)
      plan.verdicts.push_back({i, VerdictKind::grant_consume, {}, {}});
    plan.state = " used " + std::to_string(plan.verdicts.size());
    return plan;
  };
  std::vector<ClaimFacts> claims;
  for (const char intent : intents) claims.emplace_back().intent = intent == 'r' ? Intent::reserve : Intent::acquire;
  Observation observation;
  observation.claims = claims;
  observation.max_grants = max_grants;
  const Plan plan = decide_with_reservations(kind, observation).value();
  std::string result(intents.size(), '.');
  for (const Verdict& verdict : plan.verdicts) result[verdict.claim] = verdict.reason == units_reserved ? 'R' : 'G';
  return result + plan.state.value_or("");
}

TEST(Reserving, keeps_units_from_others_and_stores_only_grants) {
  EXPECT_EQ(decided("ra", 1), "R. used 0");
  EXPECT_EQ(decided("raar", 2), "RG.. used 1");
  EXPECT_EQ(decided("ar", 1), "G. used 1");
  EXPECT_EQ(decided("rra", 5, 1), "RRG used 1");
  EXPECT_EQ(decided("aar", 5, 1), "G.. used 1");
  EXPECT_EQ(decided("ra", 5, 0), ".. used 0");
}

TEST(Reserving, owner_reserves_in_order_and_then_confirms_all) {
  using enum ReservationState;
  using Kind = ReservationStep::Kind;
  struct Case {
    std::vector<ReservationState> needs;
    ReservationStep step;
    kube::Duration waited = 0s;
    int yields = 0;
  };
  const std::vector<Case> cases = {
      {{absent, absent}, {Kind::reserve, 0}},       {{waiting, absent}, {}, 1h},
      {{reserved, absent}, {Kind::reserve, 1}},     {{reserved, waiting}, {Kind::wait, 0, 20s}, 10s},
      {{reserved, waiting}, {Kind::yield, 0}, 30s}, {{reserved, waiting}, {Kind::wait, 0, 90s}, 30s, 2},
      {{absent, reserved}, {Kind::reserve, 0}},     {{waiting, reserved}, {Kind::drop, 1}, 1s, 9},
      {{confirmed, reserved}, {Kind::confirm, 1}},  {{granted, confirmed}, {}},
      {{lost, granted}, {Kind::drop, 0}},           {{granted, granted}, {Kind::start}}};
  for (const Case& one : cases)
    EXPECT_EQ(next_reservation_step(one.needs, one.waited, one.yields), one.step) << "case " << &one - cases.data();
}

TEST(WorkAge, is_read_as_it_was_written) {
  for (const std::int64_t sequence : {0, 7, -1}) {
    const WorkAge age{1'700'000'000'000'001, sequence};
    EXPECT_EQ(parse_work_age(to_string(age)), age);
  }
  EXPECT_EQ(parse_work_age("yesterday #3"), std::nullopt);
}

}  // namespace
}  // namespace konductor::core::reserving_test
