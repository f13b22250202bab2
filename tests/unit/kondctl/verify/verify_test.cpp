#include "kondctl/verify/decisions.hpp"
#include "kondctl/verify/declarations.hpp"
#include "kondctl/verify/schema.hpp"
#include "kondctl/verify/stored_state.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <functional>
#include <limits>
#include <string>
#include <vector>

namespace konductor::kondctl::verify {
namespace {

using core::Action;
using core::ClaimState;
using core::KindDeclaration;
using core::Observation;
using core::Plan;
using core::ResourceRole;
using core::ValueType;
using core::VerdictKind;
using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Optional;

Error not_understood() {
  return {Errc::invalid, "no such bench"};
}

// Seats claims in their order.
Result<Plan> seat(const Observation& seen) {
  const json seats = json::parse(seen.spec).value("seats", json());
  if (!seats.is_number_integer()) return std::unexpected(not_understood());
  std::int64_t used = 0;
  for (const auto& claim : seen.claims) used += claim.state == ClaimState::waiting ? 0 : 1;
  Plan plan;
  for (std::size_t i = 0; i < seen.claims.size() && plan.verdicts.size() < seen.max_grants; ++i) {
    if (seen.claims[i].state != ClaimState::waiting || used >= seats.get<std::int64_t>()) continue;
    plan.verdicts.push_back({i, VerdictKind::grant, "", ""});
    ++used;
  }
  plan.status = json({{"used", used}}).dump();
  return plan;
}

KindDeclaration bench() {
  KindDeclaration kind;
  kind.names = {"Bench", "benches", "bench", ""};
  kind.claim = {"Sitter", "sitters", "sitter", ""};
  kind.primitive_field = "bench";
  kind.spec_schema = R"({"required": ["seats"], "properties": {
    "seats": {"type": "integer", "minimum": 0, "maximum": 9},
    "planks": {"type": "array", "items": {"type": "object", "properties": {"wood": {"type": "string"}}}}}})";
  kind.status_schema =
      R"({"properties": {"used": {"type": "integer"}, "phase": {"type": "string", "enum": ["Free"]}}})";
  kind.claim_spec_schema = R"({"properties": {"pose": {"type": "string", "enum": ["Sit", "Lie"]}}})";
  kind.decide = seat;
  return kind;
}

std::vector<std::string> faults_with_flag(Action action, const std::string& name, const std::string& path,
                                          ValueType type) {
  KindDeclaration kind = bench();
  kind.commands = {{action, "do", "Do", {{name, "", "help", path, type}}, {}}};
  return check_declarations(kind);
}

TEST(VerifyTables, accepts_flags_of_the_primitive_of_the_claim_and_of_an_enum) {
  EXPECT_THAT(faults_with_flag(Action::create, "seats", "spec.seats", ValueType::integer), IsEmpty());
  EXPECT_THAT(faults_with_flag(Action::set, "wood", "spec.planks[].wood", ValueType::string), IsEmpty());
  EXPECT_THAT(faults_with_flag(Action::run, "pose", "spec.pose", ValueType::string), IsEmpty());
  EXPECT_THAT(faults_with_flag(Action::run, "lie", "spec.pose", ValueType::boolean), IsEmpty());
}

TEST(VerifyTables, finds_flags_that_lead_nowhere_or_have_another_type) {
  EXPECT_THAT(faults_with_flag(Action::run, "seats", "spec.seats", ValueType::integer),
              ElementsAre("the flag --seats of `do` names spec.seats, but the schema of Sitter has no such field"));
  EXPECT_THAT(faults_with_flag(Action::set, "seats", "spec.seats", ValueType::duration),
              ElementsAre(HasSubstr("needs a field of the type string, but spec.seats of Bench has the type integer")));
  EXPECT_THAT(faults_with_flag(Action::run, "stand", "spec.pose", ValueType::boolean),
              ElementsAre(HasSubstr(R"(to its own name, but the schema wants one of ["Sit","Lie"])")));
  EXPECT_THAT(faults_with_flag(Action::list, "pose", "spec.pose", ValueType::string),
              ElementsAre(HasSubstr("has no effect")));
}

TEST(VerifyTables, finds_wrong_names_fixed_values_columns_and_claim_fields) {
  KindDeclaration kind = bench();
  kind.names.singular = "status";
  kind.commands = {{Action::run, "do", "Do", {}, {{"spec.pose", R"("Sit")"}, {"spec.pose", "1"}, {"spec.hat", "1"}}}};
  kind.columns = {{ResourceRole::primitive, 0, "SEATS", "string", ".spec.seats", ""},
                  {ResourceRole::primitive, 0, "NOTE", "string", R"(.metadata.annotations.example\.com/note)", ""},
                  {ResourceRole::primitive, 0, "READY", "string", ".status.conditions[?(@.type=='Ready')].status", ""},
                  {ResourceRole::claim, 0, "TOKEN", "integer", ".status.token", ""},
                  {ResourceRole::primitive, 0, "LOST", "string", ".status.lost", ""},
                  {ResourceRole::claim, 0, "POSE", "integer", ".spec.pose", ""}};
  kind.claim_fields = {{"spec.pose", ValueType::integer}};
  EXPECT_THAT(check_declarations(kind), ElementsAre(HasSubstr("the name status is a command of kondctl"),
                                                    HasSubstr("spec.pose is 1, but the schema wants the type string"),
                                                    HasSubstr("a fixed value of `do` names spec.hat"),
                                                    HasSubstr("column LOST names .status.lost"),
                                                    HasSubstr("column POSE needs a field of the type integer"),
                                                    HasSubstr("a claim field needs a field of the type integer")));
}

TEST(VerifySchema, generated_values_fit_their_schema) {
  const json schema = json::parse(R"({"type": "object", "required": ["n"], "properties": {
    "n": {"type": "integer", "minimum": 7, "maximum": 8}, "at": {"type": "string", "format": "date-time"},
    "list": {"type": "array", "maxItems": 1, "items": {"type": "string", "enum": ["x", "y"]}},
    "on": {"type": "boolean", "default": true}}})");
  RandomSource dice(1);
  for (int i = 0; i < 100; ++i) {
    const json value = generate(schema, dice, 50);
    EXPECT_EQ(find_schema_violation(value, schema, "spec"), std::nullopt);
    EXPECT_TRUE(value.contains("n") && value.contains("on")) << value;
  }
}

/// Returns the fault without its details, or an empty string if there is no fault.
std::string broken_rule(const DecisionReport& report) {
  return report.fault ? report.fault->substr(0, report.fault->find(':')) : "";
}

TEST(VerifyDecisions, finds_grants_beyond_the_limit_that_the_facts_state) {
  struct Case {
    std::int64_t limit;  // a bench has three seats
    bool counts_holders;
    bool is_fault;
  };
  for (const Case test : {Case{1, true, true}, Case{0, true, true}, Case{2, true, true}, Case{3, true, false},
                          Case{core::Usage::no_limit, true, false}, Case{1, false, false}}) {
    KindDeclaration kind = bench();
    kind.facts.describe = [test](const core::FactsInput& asked) -> Result<core::Facts> {
      const auto holders = std::ranges::count(asked.primitive.claims, ClaimState::granted, &core::ClaimFacts::state);
      core::Facts facts;
      facts.usage = {true, test.limit, test.counts_holders ? holders : 5};
      return facts;
    };
    EXPECT_EQ(broken_rule(check_decisions(kind, 1, R"({"seats": 3})")),
              test.is_fault ? "decide grants beyond its limit" : "")
        << test.limit;
  }
}

TEST(VerifyDecisions, finds_grants_beyond_the_scale_of_a_kind_without_facts) {
  KindDeclaration kind = bench();
  kind.scale = {"spec.limit", "status.inUse"};
  kind.status_schema = R"({"properties": {"inUse": {"type": "integer"}}})";
  kind.decide = [](const Observation& seen) {
    auto plan = seat(seen);
    if (plan) plan->status = json({{"inUse", json::parse(*plan->status)["used"]}}).dump();
    return plan;
  };
  EXPECT_THAT(check_decisions(kind, 1, R"({"seats": 3, "limit": 2})").fault, Optional(HasSubstr("3 of 2 are in use")));
  EXPECT_EQ(check_decisions(kind, 1, R"({"seats": 3, "limit": 3})").fault, std::nullopt);
}

DecisionReport report_with(const std::function<void(const Observation&, Plan&)>& spoil) {
  KindDeclaration kind = bench();
  kind.decide = [spoil](const Observation& seen) {
    auto plan = seat(seen);
    if (plan) spoil(seen, *plan);
    return plan;
  };
  return check_decisions(kind, 1);
}

TEST(VerifyDecisions, passes_a_good_kind_with_the_same_worlds_for_a_seed) {
  const DecisionReport report = check_decisions(bench(), 7);
  EXPECT_EQ(report.fault, std::nullopt);
  EXPECT_GT(report.worlds, 10U);
  EXPECT_EQ(check_decisions(bench(), 7).decisions, report.decisions);
}

TEST(VerifyDecisions, finds_grant_of_kind_that_closes_although_it_rarely_closes) {
  static constexpr std::int64_t closes_at = 1'900'000'000'000'000;
  for (const bool is_faulty : {true, false}) {
    KindDeclaration kind = bench();
    kind.closes = true;
    kind.wait.open_phase = "Open";
    kind.status_schema = R"({"properties": {"phase": {"type": "string"}}})";
    kind.decide = [is_faulty](const Observation& seen) {
      auto plan = seat(seen);
      if (!plan) return plan;
      const bool is_open = seen.now < closes_at;
      plan->status = json({{"phase", is_open ? "Open" : "Wet"}}).dump();
      if (is_open) plan->look_again_at = closes_at;
      if (!is_open && !is_faulty) plan->verdicts.clear();
      return plan;
    };
    const DecisionReport report = check_decisions(kind, 1);
    EXPECT_TRUE(report.was_closed);
    EXPECT_EQ(broken_rule(report), is_faulty ? R"(decide grants while status.phase is "Wet")" : "");
  }
}

// A bench that grants nothing before `opens_at`. Until then it asks for a decision at least once in each `interval`.
// Its facts state the limit 1, whatever its spec says.
KindDeclaration late_bench(std::int64_t opens_at, std::int64_t interval) {
  KindDeclaration kind = bench();
  kind.decide = [opens_at, interval](const Observation& seen) {
    auto plan = seat(seen);
    if (!plan || seen.now >= opens_at) return plan;
    Plan closed;
    closed.look_again_at = seen.now + std::min(opens_at - seen.now, interval);
    return Result<Plan>(closed);
  };
  kind.facts.describe = [](const core::FactsInput& asked) -> Result<core::Facts> {
    core::Facts facts;
    facts.usage = {true, 1, std::ranges::count(asked.primitive.claims, ClaimState::granted, &core::ClaimFacts::state)};
    return facts;
  };
  return kind;
}

constexpr std::int64_t first_decision = 1'800'000'000'000'000;
constexpr std::int64_t one_hour = 3'600'000'000;
constexpr std::int64_t far_future = std::numeric_limits<std::int64_t>::max();

TEST(VerifyDecisions, checks_the_limit_of_a_kind_that_grants_only_later) {
  for (const auto& [hours, interval] : {std::pair{14, far_future}, {300 * 24, far_future}, {40, one_hour}}) {
    const KindDeclaration kind = late_bench(first_decision + hours * one_hour, interval);
    EXPECT_THAT(check_decisions(kind, 1, R"({"seats": 2})").fault, Optional(HasSubstr("2 of 1 are in use"))) << hours;
    const DecisionReport correct = check_decisions(kind, 1, R"({"seats": 1})");
    EXPECT_EQ(correct.fault, std::nullopt) << hours;
    EXPECT_GT(correct.grants, 0U) << hours;
  }
}

TEST(VerifyDecisions, checks_the_limit_of_grants_that_come_a_moment_after_their_claims) {
  KindDeclaration kind = late_bench(first_decision, far_future);
  kind.decide = [](const Observation& seen) {
    auto plan = seat(seen);
    if (!plan) return plan;
    // It grants only once, in the first of the decisions that check whether it stays idle.
    if (seen.now == first_decision + 100'000 && seen.state == "{}") {
      plan->state = R"({"done": true})";
    } else {
      *plan = {};
    }
    return plan;
  };
  EXPECT_THAT(check_decisions(kind, 1, R"({"seats": 2})").fault, Optional(HasSubstr("2 of 1 are in use")));
}

TEST(VerifyDecisions, counts_no_grant_and_stays_in_this_decade_if_a_kind_asks_for_the_end_of_time) {
  KindDeclaration kind = late_bench(far_future, far_future);
  std::int64_t latest = 0;
  kind.decide = [&latest, decide = kind.decide](const Observation& seen) {
    latest = std::max(latest, seen.now);
    return decide(seen);
  };
  const DecisionReport report = check_decisions(kind, 1);
  EXPECT_EQ(report.fault, std::nullopt);
  EXPECT_EQ(report.grants, 0U);
  EXPECT_LT(latest, first_decision + one_hour * 24 * 366 * 10);
}

// The stored numbers are those that Kubernetes 1.34 returned.
TEST(VerifyState, rounds_integers_as_the_api_server_does) {
  for (const auto& [written, stored] :
       {std::pair<std::string, std::string>{"9223372036854775807", "9223372036854775807"},
        {"9223372036854775808", "9223372036854776000"},
        {"10000000000000000000", "10000000000000000000"},
        {"12345678901234567890", "12345678901234567000"},
        {"18446744073709551615", "18446744073709552000"},
        {R"("18446744073709551615")", R"("18446744073709551615")"}}) {
    const StoredState state = stored_state(fmt::format(R"({{"a": [1, {{"b": {}}}]}})", written));
    EXPECT_EQ(state.json, json::parse(fmt::format(R"({{"a": [1, {{"b": {}}}]}})", stored)).dump());
    EXPECT_EQ(state.rounded.has_value(), written != stored) << written;
    if (!state.rounded) continue;
    EXPECT_EQ(state.rounded->path, "status.state.a[1].b");
    EXPECT_EQ(state.rounded->written, written);
    EXPECT_EQ(state.rounded->stored, stored);
  }
}

TEST(VerifyDecisions, names_a_rounded_integer_and_finds_a_fault_only_if_the_kind_stalls) {
  for (const bool writes_once : {true, false}) {
    const DecisionReport report = report_with([writes_once](const Observation& seen, Plan& plan) {
      if (!writes_once || seen.state == "{}") plan.state = R"({"hash": 12345678901234567890})";
    });
    EXPECT_EQ(broken_rule(report), writes_once ? "" : "decide never comes to rest");
    EXPECT_EQ(report.rounded.value_or(RoundedInteger{}).path, "status.state.hash");
  }
}

TEST(VerifyDecisions, finds_a_static_variable) {
  int calls = 0;
  EXPECT_THAT(report_with([&calls](const Observation&, Plan& plan) { plan.look_again_at = ++calls; }).fault,
              Optional(HasSubstr("two answers to the same input")));
}

TEST(VerifyDecisions, finds_grants_after_its_own_result) {
  const auto one_at_a_time = [](const Observation&, Plan& plan) {
    if (plan.verdicts.size() > 1) plan.verdicts.pop_back();
  };
  const DecisionReport report = report_with(one_at_a_time);
  EXPECT_THAT(report.fault, Optional(HasSubstr("grants more when it sees its own result")));
  EXPECT_THAT(report.input, HasSubstr(R"("seats":)"));
}

TEST(VerifyDecisions, finds_a_state_or_status_that_never_comes_to_rest) {
  const auto counts = [](const Observation& seen, Plan& plan) {
    plan.state = json({{"calls", json::parse(seen.state).value("calls", 0) + 1}}).dump();
  };
  EXPECT_THAT(report_with(counts).fault, Optional(HasSubstr("never comes to rest")));
  const auto shows_time = [](const Observation& seen, Plan& plan) { plan.status = json({{"used", seen.now}}).dump(); };
  EXPECT_THAT(report_with(shows_time).fault, Optional(HasSubstr("with time alone")));
}

TEST(VerifyDecisions, finds_a_deadline_that_stays_in_the_past) {
  const auto late = [](const Observation& seen, Plan& plan) { plan.look_again_at = seen.now - 1; };
  EXPECT_THAT(report_with(late).fault, Optional(HasSubstr("a time that has passed")));
}

TEST(VerifyDecisions, finds_a_status_that_does_not_fit) {
  const auto fault_of = [](const std::string& status) {
    return report_with([&status](const Observation&, Plan& plan) { plan.status = status; }).fault;
  };
  EXPECT_THAT(fault_of(R"({"used": "1"})"),
              Optional(HasSubstr(R"(status.used is "1", but the schema wants the type integer)")));
  EXPECT_THAT(fault_of(R"({"phase": "Full"})"), Optional(HasSubstr(R"(wants one of ["Free"])")));
  EXPECT_THAT(fault_of(R"({"free": 1})"), Optional(HasSubstr("the schema has no field status.free")));
  EXPECT_EQ(fault_of(R"({"used": null})"), std::nullopt);
}

TEST(VerifyDecisions, finds_rubbish_that_is_understood) {
  KindDeclaration kind = bench();
  kind.decide = [](const Observation&) -> Result<Plan> { return Plan{}; };
  EXPECT_THAT(check_decisions(kind, 1).fault, Optional(HasSubstr("accepts a wrong type in spec.seats")));
}

TEST(VerifyDecisions, finds_its_own_state_not_understood) {
  KindDeclaration kind = bench();
  kind.decide = [](const Observation& seen) -> Result<Plan> {
    if (seen.state != "{}") return std::unexpected(not_understood());
    Plan plan;
    plan.state = R"({"a": 1})";
    return plan;
  };
  EXPECT_THAT(check_decisions(kind, 1).fault, Optional(HasSubstr("but not after its own decisions")));
}

TEST(VerifyDecisions, checks_nothing_until_it_has_a_spec_that_is_understood) {
  KindDeclaration kind = bench();
  kind.decide = [](const Observation& seen) -> Result<Plan> {
    if (!seen.spec.contains("oak")) return std::unexpected(not_understood());
    return seat(seen);
  };
  const DecisionReport generated = check_decisions(kind, 1);
  EXPECT_EQ(generated.worlds, 0U);
  EXPECT_EQ(generated.refusal, "no such bench");
  const DecisionReport given = check_decisions(kind, 1, R"({"seats": 2, "planks": [{"wood": "oak"}]})");
  EXPECT_GT(given.worlds, 0U);
  EXPECT_EQ(given.fault, std::nullopt);
}

}  // namespace
}  // namespace konductor::kondctl::verify
