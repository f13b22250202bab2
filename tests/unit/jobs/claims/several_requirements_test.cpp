#include "jobs/claims/blocked_locks.hpp"
#include "jobs/claims/wait_queues.hpp"
#include "jobs/controller/next_step.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <gtest/gtest.h>

namespace konductor::test {
namespace {

/// The step of a Job that needs the widgets a, b and c, in words. Each letter of `phases` is about one of them:
/// Granted, Pending, New, or eXceeds the limit.
std::string step_with(std::string_view phases, const jobs::StepContext& situation) {
  const std::vector kinds = {widgets()};
  const auto job = *jobs::parse_workload(JobObject{
      .labels = {{jobs::wait_label, "true"}}, .annotations = {{jobs::for_annotation, "widget/c, widget/a, widget/b"}}}
                                             .object());
  std::vector<jobs::ManagedClaim> claims;
  for (std::size_t i = 0; i < phases.size(); ++i) {
    const std::string name(1, "abc"[i]);
    KeptTicket ticket{.uid = name,
                      .widget = name,
                      .phase = phases[i] == 'G' ? "Granted" : "Pending",
                      .reason = phases[i] == 'X' ? "ExceedsLimit" : "Queued"};
    if (phases[i] == 'N') ticket.phase.clear();
    if (phases[i] != '-') claims.push_back(*jobs::parse_managed_claim(ticket.object(), kinds.front()));
  }
  const auto needs = jobs::requirements_of(job, kinds);
  const auto step = jobs::next_step(&job, claims, needs, situation);
  if (step.kind == jobs::Step::Kind::create_claim) return "ask " + step.requirement->primitive;
  if (step.kind == jobs::Step::Kind::give_back) return "give back " + step.claim->claim.metadata.uid;
  if (step.kind == jobs::Step::Kind::remove) return "withdraw " + step.claim->claim.metadata.uid;
  return step.kind == jobs::Step::Kind::none ? "rest" : "other";
}

TEST(SeveralNeeds, are_given_back_while_one_is_lacking) {
  const jobs::StepContext waited{.has_waited = true};
  const jobs::StepContext insists{.insists = true, .has_waited = true};
  const jobs::StepContext brief{.has_waited = true, .waits_briefly = true};
  const jobs::StepContext queued{.has_queued = true};
  const jobs::StepContext behind{.may_ask = false};
  const jobs::StepContext misplaced{.may_ask = false, .is_misplaced = true};
  const std::vector<std::tuple<const char*, jobs::StepContext, const char*>> cases = {{"---", {}, "ask a"},
                                                                                      {"GP-", {}, "rest"},
                                                                                      {"GP-", waited, "give back a"},
                                                                                      {"-P-", waited, "rest"},
                                                                                      {"-G-", waited, "ask a"},
                                                                                      {"PG-", waited, "give back b"},
                                                                                      {"GGP", insists, "rest"},
                                                                                      {"GPG", insists, "give back c"},
                                                                                      {"-GP", insists, "give back b"},
                                                                                      {"GX-", insists, "give back a"},
                                                                                      {"---", behind, "rest"},
                                                                                      {"-G-", behind, "ask a"},
                                                                                      {"P--", behind, "rest"},
                                                                                      {"GP-", brief, "rest"},
                                                                                      {"PG-", brief, "give back b"},
                                                                                      {"GX-", brief, "give back a"},
                                                                                      {"GN-", queued, "ask c"},
                                                                                      {"GN-", {}, "rest"},
                                                                                      {"GP-", queued, "rest"},
                                                                                      {"P--", misplaced, "withdraw a"},
                                                                                      {"PG-", misplaced, "rest"}};
  for (const auto& [phases, situation, expected] : cases) EXPECT_EQ(step_with(phases, situation), expected) << phases;
}

/// The step of a Job that needs the widget a and the consumed meter b, in words. Each letter of `states` is about one
/// of them: Granted, Pending, Deferred, Reserved or Confirmed.
std::string step_at_meter(std::string_view states, const jobs::StepContext& situation) {
  using Kind = jobs::Step::Kind;
  std::vector kinds = {widgets(), widgets()};
  kinds[1].names = {"Meter", "meters", "meter", {}};
  kinds[1].use_within = 5'000'000;
  const auto job = *jobs::parse_workload(
      JobObject{.labels = {{"sync.konductor.io/widget", "a"}, {"sync.konductor.io/meter", "b"}}}.object());
  std::vector<jobs::ManagedClaim> claims;
  for (std::size_t i = 0; i < states.size(); ++i) {
    const char state = states[i];
    const std::string name(1, "ab"[i]);
    auto ticket = KeptTicket{.uid = name,
                             .widget = name,
                             .phase = state == 'G' ? "Granted" : "Pending",
                             .reason = state == 'R' || state == 'C' ? "UnitsReserved" : "Queued"}
                      .object();
    if (state == 'D' || state == 'R') core::describe_work(ticket, core::Intent::reserve, {});
    if (state != '-') claims.push_back(*jobs::parse_managed_claim(ticket, kinds[i]));
  }
  const auto needs = jobs::requirements_of(job, kinds);
  const auto step = jobs::next_step(&job, claims, needs, situation);
  if (step.kind == Kind::create_claim)
    return (step.intent == core::Intent::reserve ? "reserve " : "ask ") + step.requirement->primitive;
  const std::map<Kind, std::string> verbs = {
      {Kind::defer, "defer "}, {Kind::give_back, "give back "}, {Kind::confirm, "confirm "}, {Kind::remove, "remove "}};
  return step.kind == Kind::none ? "rest" : verbs.at(step.kind) + step.claim->claim.metadata.uid;
}

TEST(SeveralNeeds, are_given_back_only_while_the_turn_for_a_consumed_one_is_far) {
  const jobs::StepContext brief{.has_waited = true};
  const jobs::StepContext far{.has_waited = true, .expects_long_wait = true, .is_throttled = true};
  const jobs::StepContext first{.is_throttled = true};
  const jobs::StepContext second{.may_ask = false, .is_throttled = true, .follows_throttled = true};
  const jobs::StepContext newcomer{.has_waited = true, .expects_long_wait = true};
  jobs::StepContext insists = far;
  insists.insists_while_throttled = true;
  const std::vector<std::tuple<const char*, jobs::StepContext, const char*>> cases = {
      {"--", {}, "ask a"},         {"G-", {}, "ask b"},       {"GP", brief, "rest"},      {"GP", far, "defer b"},
      {"GP", newcomer, "defer b"}, {"GP", insists, "rest"},   {"GD", first, "rest"},      {"GD", brief, "give back a"},
      {"-D", far, "rest"},         {"-D", second, "rest"},    {"-P", first, "remove b"},  {"-R", first, "ask a"},
      {"-R", second, "remove b"},  {"--", second, "rest"},    {"--", first, "reserve b"}, {"PR", first, "rest"},
      {"PR", brief, "remove b"},   {"PD", first, "remove b"}, {"P-", far, "rest"},        {"GR", first, "confirm b"},
      {"GC", far, "rest"},         {"-C", first, "remove b"}};
  for (const auto& [states, situation, expected] : cases)
    EXPECT_EQ(step_at_meter(states, situation), expected) << states;
}

TEST(SeveralNeeds, keep_no_grant_for_a_primitive_that_is_closed) {
  auto door = widgets();
  door.names = {"Door", "doors", "door", {}};
  door.mode = core::Mode::observed;
  const std::vector kinds = {widgets(), door};
  const auto job = *jobs::parse_workload(
      JobObject{.labels = {{"sync.konductor.io/widget", "w"}, {"sync.konductor.io/door", "d"}}}.object());
  const auto step_in = [&](const char* phase) {
    const std::vector claims = {*jobs::parse_managed_claim(KeptTicket{.phase = phase}.object(), kinds.front())};
    return jobs::next_step(&job, claims, jobs::requirements_of(job, kinds)).kind;
  };
  EXPECT_EQ(step_in("Granted"), jobs::Step::Kind::mark_spent);
  EXPECT_EQ(step_in("Pending"), jobs::Step::Kind::remove);
}

using Keys = jobs::WaitQueues::Keys;

jobs::Demand demand_in(const char* queue, std::int64_t priority, std::int64_t since) {
  return {.queue = queue, .primitives = {}, .priority = priority, .since = since};
}

std::string askers_among(const jobs::WaitQueues& lines, std::string_view keys) {
  return keys | std::views::filter([&](char key) { return lines.may_ask({key}); }) | std::ranges::to<std::string>();
}

TEST(Lines, let_the_first_job_of_each_line_ask_by_priority_and_age) {
  jobs::WaitQueues lines;
  lines.put("z", demand_in("x", 0, 1));
  lines.put("a", demand_in("x", 0, 2));
  lines.put("o", demand_in("y", 0, 9));
  EXPECT_EQ(lines.put("z", demand_in("x", 0, 1)), Keys{});
  EXPECT_EQ(askers_among(lines, "zao"), "zo");
  EXPECT_TRUE(lines.has_peers("a") && !lines.has_peers("o"));
  EXPECT_EQ(lines.put("u", demand_in("x", 5, 7)), Keys{"z"});
  EXPECT_EQ(askers_among(lines, "zau"), "u");
  EXPECT_EQ(lines.put("u", std::nullopt), Keys{"z"});
  lines.put("z", demand_in("y", 0, 1));
  EXPECT_EQ(askers_among(lines, "zao"), "za");
}

TEST(Lines, widen_with_each_success_and_narrow_at_a_give_back) {
  jobs::WaitQueues lines(/*first_width=*/2);
  for (const char key : std::string_view("abcdefg")) lines.put({key}, demand_in("x", 0, key));
  EXPECT_EQ(askers_among(lines, "abcdefg"), "ab");
  EXPECT_EQ(lines.widen("a"), (Keys{"c", "d"}));
  EXPECT_EQ(lines.bottleneck_of("g"), std::nullopt);
  EXPECT_EQ(lines.narrow("c", "db"), (Keys{"d", "c"}));
  EXPECT_EQ(askers_among(lines, "bcdefg"), "b");
  EXPECT_EQ(lines.bottleneck_of("g"), "db");
}

TEST(Lines, let_the_oldest_job_ask_when_many_of_a_higher_priority_have_passed_it) {
  jobs::WaitQueues lines;
  lines.put("old", demand_in("x", 0, 1));
  for (int number = 0; number < 100; ++number) lines.put(std::to_string(number), demand_in("x", 5, 2 + number));
  for (int number = 0; number < jobs::WaitQueues::max_passed; ++number) {
    EXPECT_FALSE(lines.may_ask("old"));
    const auto changed = lines.widen(std::to_string(number));
    EXPECT_EQ(std::ranges::contains(changed, "old"), lines.may_ask("old"));
  }
  EXPECT_TRUE(lines.may_ask("old"));
}

TEST(BlockedLocks, show_the_first_waiter_that_has_waited_long_enough) {
  const auto at = [](int second) { return kube::MonoTime{std::chrono::seconds{second}}; };
  jobs::BlockedLocks locks;
  locks.put({"db"}, {0, 10, "all", at(5)});
  locks.put({"db", "k1"}, {0, 8, "one key", at(5)});
  const auto first = [&](const jobs::BlockedLocks::Lock& lock, int by) {
    return locks.first_waiter(lock, at(by)).value_or(jobs::BlockedLocks::Waiter{}).key;
  };
  EXPECT_EQ(first({"db", "k1"}, 5), "one key");
  EXPECT_EQ(first({"db", "k2"}, 5), "all");
  EXPECT_EQ(first({"db"}, 4), "");
  EXPECT_EQ(first({"api"}, 5), "");
  locks.put({"db"}, {-1, 20, "urgent", at(5)});
  EXPECT_EQ(first({"db", "k1"}, 5), "urgent");
  locks.remove("urgent");
  locks.remove("all");
  EXPECT_EQ(first({"db"}, 5), "");
}

TEST(Lines, let_the_oldest_starved_job_insist_among_those_that_share_a_primitive) {
  jobs::WaitQueues lines;
  lines.put("young", jobs::Demand{.queue = "1", .primitives = {"a", "b"}, .since = 3, .is_starved = true});
  lines.put("old", jobs::Demand{.queue = "2", .primitives = {"b", "c"}, .since = 2, .is_starved = true});
  lines.put("patient", jobs::Demand{.queue = "3", .primitives = {"a", "c"}, .since = 1});
  lines.put("apart", jobs::Demand{.queue = "4", .primitives = {"d", "e"}, .since = 4, .is_starved = true});
  EXPECT_TRUE(lines.insists("old") && lines.insists("apart"));
  EXPECT_FALSE(lines.insists("young") || lines.insists("patient"));
  lines.put("old", std::nullopt);
  EXPECT_TRUE(lines.insists("young"));
}

}  // namespace
}  // namespace konductor::test
