#include "kondctl/protocol/machine/absence.hpp"

#include "tests/unit/kondctl/protocol/claim_world.hpp"
#include "tests/unit/kondctl/protocol/wait_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr const char* announced = "does not exist yet; waiting for it to be created";

TEST(AbsenceTimer, lasts_for_30_seconds_or_until_the_deadline) {
  struct Case {
    std::optional<seconds> deadline;
    seconds began;
    seconds until;
    std::string said;
  };
  for (const Case& one :
       {Case{std::nullopt, seconds{0}, seconds{30}, "30s"}, Case{std::nullopt, seconds{70}, seconds{100}, "30s"},
        Case{seconds{20}, seconds{0}, seconds{20}, "20s"}, Case{seconds{20}, seconds{15}, seconds{20}, "5s"},
        Case{seconds{60}, seconds{1}, seconds{31}, "30s"}}) {
    MachineSettings settings;
    if (one.deadline) settings.deadline = MonoTime{*one.deadline};
    AbsenceTimer absence(settings);
    EXPECT_EQ(absence.until(), std::nullopt);
    EXPECT_TRUE(absence.begin(MonoTime{one.began}, AbsenceTimer::Kind::being_deleted));
    EXPECT_EQ(absence.timeout_message("widget q"),
              "widget q is being deleted: no new one was created within " + one.said);
    EXPECT_FALSE(absence.begin(MonoTime{one.began + seconds{3}}, AbsenceTimer::Kind::missing))
        << "it counts from the first";
    EXPECT_EQ(absence.until(), MonoTime{one.until});
    EXPECT_EQ(absence.timeout_message("widget q"), "widget q does not exist: it was not created within " + one.said);
    absence.end();
    EXPECT_FALSE(absence.is_absent());
  }
}

struct Creation {
  std::optional<seconds> created;  // none: never
  std::optional<seconds> timeout;
  ExitCode code;
  seconds at_least, at_most;
};

const Creation creations[] = {{seconds{2}, std::nullopt, ExitCode::done, seconds{2}, seconds{6}},
                              {seconds{27}, std::nullopt, ExitCode::done, seconds{27}, seconds{30}},
                              {seconds{2}, seconds{20}, ExitCode::done, seconds{2}, seconds{6}},
                              {std::nullopt, std::nullopt, ExitCode::no_such_object, seconds{30}, seconds{31}},
                              {std::nullopt, seconds{4}, ExitCode::no_such_object, seconds{4}, seconds{5}},
                              {std::nullopt, seconds{90}, ExitCode::no_such_object, seconds{30}, seconds{31}}};

TEST(ClaimMachine, waits_for_a_primitive_that_is_created_later) {
  for (const Creation& one : creations) {
    ClaimWorld world(true);
    const json widget = std::exchange(world.primitive, nullptr);
    if (one.created) world.at(*one.created, [&widget](ClaimWorld& w) { w.primitive = widget; });
    if (one.timeout) world.settings.deadline = world.start + *one.timeout;
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, one.code) << outcome.message;
    EXPECT_GE(world.elapsed(), one.at_least);
    EXPECT_LE(world.elapsed(), one.at_most);
    EXPECT_THAT(world.notes, ElementsAre("widget team/q " + std::string(announced)));
    EXPECT_LT(world.sent.size(), 25U) << "it does not flood the API server";
    const std::string sentence = one.code == ExitCode::done ? "" : "widget team/q does not exist: it was not created";
    EXPECT_THAT(outcome.message, HasSubstr(sentence));
  }
}

json being_deleted(json primitive) {
  primitive["metadata"]["deletionTimestamp"] = "2024-01-15T10:30:00Z";
  return primitive;
}

TEST(ClaimMachine, waits_for_the_next_primitive_while_one_is_being_deleted) {
  ClaimWorld world(true);
  const json widget = std::exchange(world.primitive, being_deleted(world.primitive));
  world.at(seconds{2}, [](ClaimWorld& w) { w.primitive = nullptr; });
  world.at(seconds{5}, [&widget](ClaimWorld& w) { w.primitive = widget; });
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_GE(world.elapsed(), seconds{5});
  EXPECT_THAT(world.notes, ElementsAre("widget team/q is being deleted; waiting for a new one to be created"));

  ClaimWorld stuck(true);
  stuck.primitive = being_deleted(stuck.primitive);
  const ClaimOutcome outcome = stuck.run();
  EXPECT_EQ(outcome.code, ExitCode::no_such_object);
  EXPECT_EQ(outcome.message, "widget team/q is being deleted: no new one was created within 30s");
  EXPECT_THAT(stuck.sent, Not(Contains("POST tickets")));
  EXPECT_LT(stuck.sent.size(), 25U) << "it does not flood the API server";

  ClaimWorld hasty(false);
  hasty.primitive = being_deleted(hasty.primitive);
  EXPECT_EQ(hasty.run().message, "widget team/q is being deleted");
  EXPECT_THAT(hasty.sent, ElementsAre("GET widgets"));
}

TEST(ClaimMachine, waits_for_no_primitive_without_being_told) {
  ClaimWorld world(false);
  world.primitive = nullptr;
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::no_such_object);
  EXPECT_EQ(outcome.message, "widget team/q does not exist");
  EXPECT_EQ(outcome.cause.reason, ErrorReason::primitive_not_found);
  EXPECT_EQ(outcome.cause.ns, "team");
  EXPECT_THAT(world.sent, ElementsAre("GET widgets"));
  EXPECT_THAT(world.notes, IsEmpty());
}

TEST(Join, waits_for_a_primitive_that_is_created_later) {
  for (const Creation& one : creations) {
    WaitWorld world(WaitWorld::Do::join);
    world.delete_party();
    if (one.created) world.at(*one.created, [](WaitWorld& w) { w.create_party(); });
    if (one.timeout) world.settings.deadline = world.start + *one.timeout;
    const WaitOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, one.code) << outcome.message;
    EXPECT_GE(world.elapsed(), one.at_least);
    EXPECT_LE(world.elapsed(), one.at_most);
    EXPECT_THAT(world.notes, Contains("party team/p " + std::string(announced)));
    EXPECT_EQ(world.created(), one.created ? 1 : 0);
  }
}

TEST(ClaimMachine, says_which_field_allows_no_longer_ttl) {
  const std::string cut = "asked for a ttl of 3h, got 5m: spec.ttl of widget team/q is the limit";
  for (const auto& [asked, notes] : std::vector<std::pair<std::optional<Duration>, std::vector<std::string>>>{
           {std::chrono::hours{3}, {cut}}, {std::chrono::minutes{5}, {}}, {seconds{90}, {}}, {std::nullopt, {}}}) {
    ClaimWorld world(true);
    world.request.ttl = asked;
    EXPECT_EQ(world.run().code, ExitCode::done);
    EXPECT_EQ(world.notes, notes);
  }
  ClaimWorld unlimited(true);
  unlimited.primitive["spec"].erase("ttl");
  unlimited.request.ttl = std::chrono::hours{3};
  EXPECT_EQ(unlimited.run().code, ExitCode::done);
  EXPECT_THAT(unlimited.notes, IsEmpty());
}

}  // namespace
}  // namespace konductor::kondctl::test
