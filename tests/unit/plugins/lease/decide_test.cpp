#include "scene.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::lease {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::int64_t second = Scene::second;
constexpr std::int64_t now = 1'000 * second;
constexpr Spec never = {};
constexpr Spec by_priority = {.preempts = true};

ClaimIn holder(std::int64_t priority = 0) {
  return {.name = "h",
          .holder = "pod-h",
          .request = {.holds = true, .priority = priority, .created = 10 * second},
          .granted_at = 20 * second,
          .token = 7};
}
ClaimIn waiter(std::string_view name, std::int64_t priority = 0, std::int64_t created = 30 * second) {
  return {.name = name, .holder = name, .request = {.priority = priority, .created = created}};
}
ClaimIn now_or_never(std::int64_t priority = 0) {
  ClaimIn claim = waiter("n", priority);
  claim.request.no_wait = true;
  return claim;
}
ClaimIn revoking(ClaimIn claim) {
  claim.revoking = true;
  return claim;
}
ClaimIn unpreemptible(ClaimIn claim) {
  claim.preemptible = false;
  return claim;
}
ClaimIn gives_way_to(std::string_view successor, ClaimIn claim) {
  claim.successor = successor;
  return claim;
}

/// The reason for which a holder is asked to leave is `revocation`; nobody is where it is null.
struct Case {
  const char* what;
  Spec spec;
  std::vector<ClaimIn> claims;  // as the host sorts them
  std::optional<std::size_t> grant;
  const char* revocation;
  Phase phase;
};

void PrintTo(const Case& test, std::ostream* out) {
  *out << test.what;
}

constexpr auto nobody = std::nullopt;
constexpr const char* stays = nullptr;
constexpr Spec capped = {.order = {.max_priority = 3}, .preempts = true};
constexpr Spec aging = {.order = {.priority_aging = second}, .preempts = true};

const Case cases[] = {
    {"nobody_asks", never, {}, nobody, stays, Phase::available},
    {"free", never, {waiter("a"), waiter("b")}, 0, stays, Phase::held},
    {"free_for_one_that_does_not_wait", never, {now_or_never()}, 0, stays, Phase::held},
    {"held", never, {waiter("a"), holder()}, nobody, stays, Phase::held},
    {"revoking_still_holds", never, {waiter("a"), revoking(holder())}, nobody, "Preempted", Phase::revoking},
    {"revoking_stays_so_when_nobody_waits", never, {revoking(holder())}, nobody, "Preempted", Phase::revoking},
    {"higher_waits_where_nobody_preempts", never, {waiter("a", 9), holder()}, nobody, stays, Phase::held},
    {"higher_preempts", by_priority, {waiter("a", 1), holder(0)}, nobody, "Preempted", Phase::revoking},
    {"higher_preempts_from_below_zero", by_priority, {waiter("a"), holder(-1)}, nobody, "Preempted", Phase::revoking},
    {"equal_does_not_preempt", by_priority, {holder(1), waiter("a", 1)}, nobody, stays, Phase::held},
    {"lower_does_not_preempt", by_priority, {holder(1), waiter("a")}, nobody, stays, Phase::held},
    {"not_preemptible", by_priority, {waiter("a", 9), unpreemptible(holder())}, nobody, stays, Phase::held},
    {"equal_under_the_cap", capped, {waiter("a", 9), holder(3)}, nobody, stays, Phase::held},
    {"higher_under_the_cap", capped, {waiter("a", 9), holder(2)}, nobody, "Preempted", Phase::revoking},
    {"no_wait_preempts_nobody", by_priority, {now_or_never(9), holder()}, nobody, stays, Phase::held},
    {"aging_does_not_preempt", aging, {holder(1), waiter("a")}, nobody, stays, Phase::held},
    {"aging_does_not_come_first_only_to_be_preempted",
     aging,
     {waiter("b", 9, 999 * second), waiter("a")},
     0,
     stays,
     Phase::held},
    {"steps_down", never, {gives_way_to("*", holder(5)), waiter("a")}, nobody, "HandedOver", Phase::revoking},
    {"steps_down_once_somebody_waits", never, {gives_way_to("*", holder())}, nobody, stays, Phase::held},
    {"nobody_follows_who_does_not_wait",
     never,
     {gives_way_to("*", holder()), now_or_never()},
     nobody,
     stays,
     Phase::held},
    {"transfers",
     never,
     {gives_way_to("b", holder()), waiter("a"), waiter("b")},
     nobody,
     "HandedOver",
     Phase::revoking},
    {"transfers_to_one_that_is_gone",
     never,
     {gives_way_to("x", holder()), waiter("a")},
     nobody,
     "HandedOver",
     Phase::revoking},
    {"what_does_not_hold_hands_nothing_over",
     never,
     {holder(), gives_way_to("*", waiter("a"))},
     nobody,
     stays,
     Phase::held},
};

class LeaseTable : public testing::TestWithParam<Case> {};
INSTANTIATE_TEST_SUITE_P(, LeaseTable, testing::ValuesIn(cases),
                         [](const auto& test) { return std::string(test.param.what); });

TEST_P(LeaseTable, grants_and_asks_back_as_the_case_says) {
  const Case& test = GetParam();
  Decision decision = decide(test.spec, {}, test.claims, true, now);
  EXPECT_EQ(decision.grant, test.grant);
  EXPECT_EQ(decision.revocation ? decision.revocation->reason : "", test.revocation == nullptr ? "" : test.revocation);
  EXPECT_EQ(decision.status.phase, test.phase);
  EXPECT_EQ(decision.waits.size(), static_cast<std::size_t>(decision.status.waiting));
  if (!test.grant) decision = decide(test.spec, decision.state, test.claims, true, now);  // as soon as it is on record
  const auto held = std::ranges::find_if(test.claims, [](const ClaimIn& claim) { return claim.request.holds; });
  const bool asked_now = test.revocation != nullptr && !held->revoking;
  EXPECT_EQ(decision.revoke, asked_now ? std::optional<std::size_t>(held - test.claims.begin()) : std::nullopt);
}

TEST(LeaseDecide, grants_nothing_where_it_may_not_and_says_nothing_of_who_waits) {
  const Decision decision = decide(never, {}, std::vector{waiter("a")}, false, now);
  EXPECT_FALSE(decision.grant);
  EXPECT_EQ(decision.status.phase, Phase::available);
  EXPECT_EQ(decision.status.waiting, 1);
  EXPECT_THAT(decision.waits, IsEmpty());
}

TEST(LeaseDecide, shows_the_state_after_its_grant) {
  const State before{.holder = "pod-old", .transitions = 4, .hand_overs = {}};
  const Decision decision = decide(never, before, std::vector{waiter("a"), waiter("b")}, true, now);
  EXPECT_EQ(decision.status, (Status{Phase::held, "a", now, 0, 5, 1}));
  const Decision same = decide(never, {"a", 4, {}}, std::vector{waiter("a"), waiter("b")}, true, now);
  EXPECT_EQ(same.status.transitions, 4) << "the same holder again";
  const Decision first = decide(never, {}, std::vector{waiter("a")}, true, now);
  EXPECT_EQ(first.status.transitions, 0) << "nobody held it before";
  const Decision held = decide(never, before, std::vector{holder()}, true, now);
  EXPECT_EQ(held.status, (Status{Phase::held, "pod-h", 20 * second, 7, 4, 0}));
}

TEST(LeaseDecide, counts_a_holder_of_the_same_name_in_another_namespace_as_another) {
  ClaimIn claim = waiter("a");
  claim.request.ns = "team-b";
  const auto transitions = [&claim](const std::optional<std::string>& last_ns) {
    const State before{.holder = "a", .transitions = 4, .hand_overs = {}, .holder_ns = last_ns};
    const Decision decision = decide(never, before, std::vector{claim}, true, now);
    EXPECT_EQ(decision.state.holder_ns, "team-b");
    return decision.status.transitions;
  };
  EXPECT_EQ(transitions("team-a"), 5);
  EXPECT_EQ(transitions("team-b"), 4);
  EXPECT_EQ(transitions(std::nullopt), 4) << "an earlier release stored only the name";
}

TEST(LeaseDecide, tells_who_is_denied_how_things_stand) {
  const auto message = [](const std::vector<ClaimIn>& claims) {
    return decide(never, {}, claims, true, now).waits.back().message;
  };
  EXPECT_EQ(message({holder(), now_or_never()}), "held by pod-h");
  EXPECT_EQ(message({holder(), waiter("a"), now_or_never()}), "held by pod-h; 1 waits before it");
  EXPECT_EQ(message({waiter("a"), waiter("b"), waiter("c"), now_or_never()}), "held by a; 2 wait before it");
}

// Its holder may release, and its claim be gone, as soon as it is asked.
TEST(LeaseDecide, asks_a_holder_back_once_it_is_on_record_who_follows) {
  const std::vector<ClaimIn> claims = {waiter("a", 9), gives_way_to("b", holder()), waiter("b")};
  const Decision first = decide(never, {}, claims, true, now);
  EXPECT_FALSE(first.revoke);
  EXPECT_EQ(first.status.phase, Phase::revoking);
  const Decision second_one = decide(never, first.state, claims, true, now);
  EXPECT_EQ(second_one.revoke, 1);
  EXPECT_EQ(second_one.state, first.state);
  const Decision after = decide(never, first.state, std::vector{claims[0], claims[2]}, true, now);
  EXPECT_EQ(after.grant, 1) << "before any priority";
}

// ---- stories

TEST(LeaseHandOver, goes_the_usual_way_where_the_successor_is_gone) {
  Scene scene;
  for (const char* name : {"h", "a", "b", "c"}) scene.ask(name);
  EXPECT_EQ(scene.settle(), "h");
  scene.hand_over("c");
  scene.settle();
  EXPECT_TRUE(scene.is_revoking());
  scene.end("c");
  scene.end("h");
  EXPECT_EQ(scene.settle(), "a");
  EXPECT_THAT(scene.state().hand_overs, IsEmpty());
}

TEST(LeaseHandOver, lets_all_that_waited_go_first_whatever_the_old_holders_priority) {
  Scene scene(by_priority);
  scene.ask("h", 5);
  scene.settle();
  scene.ask("a", 2);
  scene.ask("b", 1);
  scene.hand_over("*");
  scene.settle();
  scene.end("h");
  EXPECT_EQ(scene.settle(), "a");
  scene.ask("h2", {.priority = 5, .holder = "h"});
  scene.ask("late", 1);
  EXPECT_EQ(scene.settle(), "a");
  EXPECT_FALSE(scene.is_revoking()) << "it does not take back what it gave";
  scene.end("a");
  EXPECT_EQ(scene.settle(), "b");
  EXPECT_FALSE(scene.is_revoking());
  scene.end("b");
  EXPECT_EQ(scene.settle(), "h2") << "before who came later";
  EXPECT_THAT(scene.state().hand_overs, IsEmpty()) << "needed no longer";
}

TEST(LeaseHandOver, keeps_its_word_to_several_that_stepped_down) {
  Scene scene;
  scene.ask("p1", 3);
  scene.settle();
  scene.ask("p2", 2);
  scene.ask("p3", 1);
  for (const char* next : {"p2", "p3", "p1", "p2"}) {
    const std::string leaves = scene.holding()->name;
    scene.hand_over("*");
    scene.settle();
    ASSERT_TRUE(scene.is_revoking());
    const std::int64_t priority = scene.holding()->request.priority;
    scene.end(leaves);
    scene.ask(leaves, priority);
    ASSERT_EQ(scene.settle(), next) << "after " << leaves;
  }
}

TEST(LeaseHandOver, is_not_taken_back_by_whom_it_passed_over) {
  Scene scene(by_priority);
  scene.ask("h", 5);
  scene.settle();
  scene.ask("a", 4);
  scene.ask("x", 1);
  scene.hand_over("x");
  scene.settle();
  scene.end("h");
  scene.ask("h", 5);
  EXPECT_EQ(scene.settle(), "x");
  EXPECT_FALSE(scene.is_revoking());
  scene.ask("new", 2);
  scene.settle();
  EXPECT_TRUE(scene.is_revoking()) << "who came later asks for more";
}

TEST(LeaseHandOver, puts_no_holder_of_the_same_name_in_another_namespace_behind) {
  Scene scene;
  scene.ask("h", {.priority = 5, .holder = "pod-0", .ns = "team-a"});
  scene.settle();
  scene.ask("low", {.priority = 1, .ns = "team-a"});
  scene.ask("other", {.priority = 5, .holder = "pod-0", .ns = "team-b"});
  scene.hand_over("*");
  scene.settle();
  scene.end("h");
  scene.ask("h2", {.priority = 5, .holder = "pod-0", .ns = "team-a"});
  for (const char* next : {"other", "low", "h2"}) {
    EXPECT_EQ(scene.settle(), next);
    scene.end(next);
  }
}

TEST(LeaseHandOver, lets_a_holder_of_the_same_name_in_another_namespace_preempt) {
  Scene scene(by_priority);
  scene.ask("h", {.priority = 5, .holder = "pod-0", .ns = "team-a"});
  scene.settle();
  scene.ask("low", 1);
  scene.hand_over("*");
  scene.settle();
  scene.end("h");
  EXPECT_EQ(scene.settle(), "low");
  scene.ask("h2", {.priority = 5, .holder = "pod-0", .ns = "team-a"});
  scene.settle();
  EXPECT_FALSE(scene.is_revoking()) << "it gave the lease up";
  scene.ask("other", {.priority = 5, .holder = "pod-0", .ns = "team-b"});
  scene.settle();
  EXPECT_TRUE(scene.is_revoking());
}

// So a holder that stepped down before an upgrade still comes after the others.
TEST(LeaseHandOver, of_an_earlier_release_counts_by_the_name_alone) {
  const State before{.holder = "pod-0", .transitions = 0, .hand_overs = {{"pod-0", "*", 40 * second}}};
  std::vector<ClaimIn> claims = {waiter("h", 5), waiter("a")};
  claims[0].holder = "pod-0";
  claims[0].request.ns = "team-a";
  EXPECT_EQ(decide(never, before, claims, true, now).grant, 1);
}

TEST(LeasePreemption, never_lets_two_take_turns) {
  for (const std::int64_t aged : {std::int64_t{0}, second}) {
    Scene scene({.order = {.priority_aging = aged}, .preempts = true});
    scene.ask("low", 1);
    scene.settle();
    scene.ask("high", 2);
    int changes = 0;
    for (int round = 0; round < 100; ++round) {
      scene.wait(100 * second);
      const std::string held = scene.settle();
      if (!scene.is_revoking()) continue;
      ++changes;
      const std::int64_t priority = scene.holding()->request.priority;
      scene.end(held);
      scene.settle();
      scene.ask(held, priority);  // as a sidecar does, at once
    }
    EXPECT_EQ(changes, 1);
    EXPECT_EQ(scene.settle(), "high");
  }
}

TEST(LeaseDecide, tells_the_holder_who_asked_for_the_lease) {
  Scene scene(by_priority);
  scene.ask("a");
  scene.settle();
  scene.ask("b", {.priority = 5, .holder = "urgent"});
  EXPECT_EQ(scene.decide().revocation->message, "urgent (claim b) waits with a higher priority");
  scene.end("b");
  EXPECT_EQ(scene.decide().revocation->message, "a claim with a higher priority asked for the lease");
  scene.ask("c", {.holder = "standby"});
  scene.hand_over("c");
  EXPECT_EQ(scene.decide().revocation->message, "a hand-over to standby (claim c) was requested");
  scene.hand_over("*");
  EXPECT_EQ(scene.decide().revocation->message, "a hand-over to the next claim in line was requested");
}

}  // namespace
}  // namespace konductor::lease
