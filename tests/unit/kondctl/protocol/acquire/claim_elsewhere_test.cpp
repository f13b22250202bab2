// Claims on a primitive in another namespace, where the user has no right.
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using core::ClaimLifetime;
using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// The claim is in namespace team, and its primitive in namespace shared.
ClaimWorld elsewhere(bool wait, bool in_pod = true) {
  ClaimWorld world(wait, in_pod);
  world.request.primitive = {"shared", "q"};
  return world;
}

const std::string not_for_us = "widget shared/q does not exist, or does not let team in";

void refuse(ClaimWorld& world, const std::string& phase) {
  const json condition = {
      {"type", "Granted"}, {"status", "False"}, {"reason", "NotAvailable"}, {"message", not_for_us}};
  world.set_status({{"phase", phase}, {"conditions", json::array({condition})}});
}

TEST(ClaimElsewhere, is_created_without_a_look_at_the_other_namespace) {
  for (const bool wait : {true, false}) {
    ClaimWorld world = elsewhere(wait);
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
    EXPECT_THAT(world.sent, ElementsAre("POST tickets"));
    EXPECT_THAT(world.targets, Each(HasSubstr("/namespaces/team/")));
    EXPECT_EQ(world.claim["spec"]["namespace"], "shared");
    EXPECT_EQ(world.claim["metadata"]["namespace"], "team");
  }
}

TEST(ClaimElsewhere, names_the_namespace_only_if_it_is_another_one) {
  ClaimWorld world(true);
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_FALSE(world.claim["spec"].contains("namespace"));
}

TEST(ClaimElsewhere, holds_for_the_time_that_the_claim_shows) {
  ClaimWorld world = elsewhere(true);
  world.on_created = [](ClaimWorld& w) { w.grant("90s"); };
  const ClaimOutcome outcome = world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_EQ(outcome.grant->ttl, seconds{90});
}

TEST(ClaimElsewhere, reports_the_lifetime_that_the_primitive_has_allowed) {
  for (const ClaimLifetime granted : {ClaimLifetime::ttl, ClaimLifetime::pod}) {
    ClaimWorld world = elsewhere(true);
    world.request.lifetime = ClaimLifetime::pod;
    world.on_created = [granted](ClaimWorld& w) {
      w.set_status({{"phase", "Granted"}, {"token", 7}, {"units", 1}, {"ttl", "5m"}, {"lifetime", to_string(granted)}});
    };
    const ClaimOutcome outcome = world.run();
    ASSERT_TRUE(outcome.grant) << outcome.message;
    EXPECT_EQ(outcome.grant->lifetime, granted);
  }
}

TEST(ClaimElsewhere, is_refused_like_a_claim_on_nothing) {
  for (const bool wait : {true, false}) {
    ClaimWorld world = elsewhere(wait);
    world.on_created = [wait](ClaimWorld& w) {
      if (wait) refuse(w, "Pending");
      w.at(wait ? seconds{30} : seconds{0}, [](ClaimWorld& later) { refuse(later, "Denied"); });
    };
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, ExitCode::no_such_object);
    EXPECT_EQ(outcome.message, not_for_us + "; check the name, or ask the owner of namespace shared");
    const std::vector<std::string> notes(wait ? 1 : 0, not_for_us + "; waiting for that to change");
    EXPECT_EQ(world.notes, notes);
    EXPECT_THAT(world.sent, Not(Contains("GET widgets")));
  }
}

TEST(ClaimElsewhere, does_not_look_at_the_primitive_if_no_operator_answers) {
  for (const bool wait : {true, false}) {
    ClaimWorld world = elsewhere(wait);
    world.on_created = nullptr;
    if (wait) world.settings.deadline = world.start + seconds{60};
    EXPECT_EQ(world.run().code, wait ? ExitCode::timed_out : ExitCode::unreachable);
    EXPECT_THAT(world.sent, Not(Contains("GET widgets")));
  }
}

// Outside of a Pod a waiting claim ends if it is not renewed within the TTL of its primitive, which nobody tells.
TEST(ClaimElsewhere, is_renewed_in_time_while_it_waits) {
  ClaimWorld world = elsewhere(true, false);
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "3 of 3 are held");
    w.at(seconds{60}, [](ClaimWorld& later) { later.grant(); });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_GE(std::count(world.sent.begin(), world.sent.end(), "PATCH tickets"), 5);
}

TEST(ClaimElsewhere, is_renewed_more_often_after_it_lost_its_place) {
  ClaimWorld world = elsewhere(true, false);
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "3 of 3 are held");
    w.at(seconds{5}, [](ClaimWorld& later) {
      later.set_waiting("TTLExpired", "not renewed for its TTL of 5s");
      later.set_status({{"phase", "Expired"}});
      later.on_created = [](ClaimWorld& second) {
        second.sent.clear();
        second.set_waiting("Waiting", "3 of 3 are held");
        second.at(seconds{20}, [](ClaimWorld& last) { last.grant(); });
      };
    });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_THAT(world.notes, Contains("the claim expired: not renewed for its TTL of 5s, and it lost its place; "
                                    "asking again for widget shared/q"));
  EXPECT_GE(std::count(world.sent.begin(), world.sent.end(), "PATCH tickets"), 7) << "at least every 2.5 seconds";
}

TEST(ClaimElsewhere, does_not_look_for_its_place_in_a_line_that_it_may_not_see) {
  ClaimWorld world = elsewhere(true);
  world.settings.describe_position = [](const json&, const json&, const std::string&) { return std::string("1 of 1"); };
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "3 of 3 are held");
    w.at(seconds{20}, [](ClaimWorld& later) { later.grant(); });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_THAT(world.sent, Not(Contains("LIST tickets")));
}

TEST(ClaimElsewhere, differs_from_a_claim_on_the_same_name_at_home) {
  const ClaimWorld away = elsewhere(true);
  const ClaimWorld home(true, true);
  struct Case {
    const ClaimRequest& request;
    const ClaimRequest& there;
    std::string differs;
  };
  for (const Case& one :
       {Case{away.request, away.request, ""}, Case{home.request, home.request, ""},
        Case{away.request, home.request, "spec.namespace"}, Case{home.request, away.request, "spec.namespace"}}) {
    const json there = compose_claim(one.there, epoch);
    EXPECT_EQ(difference(there, one.request), one.differs);
    EXPECT_EQ(difference_ignoring_pod(there, one.request), one.differs);
    EXPECT_EQ(parse_claim_snapshot(there, *one.there.kind)->claim.spec.primitive, one.there.primitive);
  }
  EXPECT_NE(claim_name({"u-pod", away.request.primitive, ""}), claim_name({"u-pod", home.request.primitive, ""}));
}

TEST(ReleaseCommand, says_where_the_claim_is_and_where_its_primitive) {
  const auto kind = widget_kind();
  auto without = kind;
  without.commands.clear();
  struct Case {
    kube::NamespacedName primitive;
    const core::KindDeclaration& kind;
    std::string command;
  };
  for (const Case& one : {Case{{"team", "q"}, kind, "kondctl widget giveback q -n team --claim q-1"},
                          Case{{"shared", "q"}, kind, "kondctl widget giveback shared/q -n team --claim q-1"},
                          Case{{"shared", "q"}, without, "kubectl delete tickets.sync.konductor.io -n team q-1"}}) {
    EXPECT_EQ(release_command(one.kind, one.primitive, {"team", "q-1"}), one.command);
  }
}

}  // namespace
}  // namespace konductor::kondctl::test
