#include "kondctl/protocol/wait/evaluation_machine.hpp"

#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using kube::ViewEvent;
using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr MonoTime began{seconds{1000}};
constexpr kube::WallTime wall_began{seconds{1'700'000'000}};

// Each thread is a ConfigMap: it holds while that says so, and breaks for good; the state remembers it.
Result<core::Plan> decide_mobile(const core::Observation& observation) {
  core::Plan plan;
  const json spec = json::parse(observation.spec);
  const json threads = spec.value("threads", json::array());
  std::map<std::string, std::string> seen;
  for (const auto& object : observation.observed) {
    if (!object.json.empty()) seen[object.name] = json::parse(object.json).value("data.state", "");
  }
  std::size_t holding = 0;
  bool broken = observation.state != "{}";
  for (const json& thread : threads) {
    const std::string name = thread["name"];
    if (name == "knot") return std::unexpected(Error{Errc::invalid, "a mobile can't hang by a knot", 0});
    plan.dependencies.push_back({.id = name,
                                 .group = {},
                                 .version = "v1",
                                 .plural = "configmaps",
                                 .ns = {},
                                 .object_name = name,
                                 .label_selector = {},
                                 .fields = {"data.state"},
                                 .kind = {},
                                 .malformed = {}});
    holding += seen[name] == "holds" ? 1U : 0U;
    broken = broken || seen[name] == "breaks";
  }
  if (broken) plan.state = R"({"broken": true})";
  std::string phase = "Fallen";
  if (!broken) phase = holding == spec.value("enough", threads.size()) ? "Straight" : "Swinging";
  const std::string words = std::to_string(holding) + " of " + std::to_string(threads.size()) + " threads hold";
  plan.status = json{{"phase", phase}}.dump();
  plan.conditions = {{"Straight", core::ConditionStatus::false_, "Hanging", words},
                     {"Fallen", core::ConditionStatus::false_, "Hanging", "a thread broke"}};
  if (spec.contains("wind")) plan.look_again_at = observation.now + spec["wind"].get<std::int64_t>();
  if (spec.contains("creaks")) plan.events = {{true, "Creaks", "it creaks"}, {false, "Swings", "it swings"}};
  return plan;
}

/// A machine, and the watches that it asks for.
class Mobile {
 public:
  explicit Mobile(const json& spec, const MachineSettings& settings = {}) : kind_(mobile_kind()) {
    kind_.decide = [this](const core::Observation& observation) {
      ++decisions;
      return decide_mobile(observation);
    };
    machine_ = std::make_unique<EvaluationMachine>(kind_, "team", spec, settings, now_);
    tell(Woken{});
  }

  void tell(const EvaluationEvent& event) { step = machine_->resume(event, now_); }
  void pass(Duration time) {
    now_.mono += time;
    now_.server += time;
    tell(Woken{});
  }
  /// The ConfigMap as a new list shows it; without a state there is none.
  void show(const std::string& name, const std::string& state) {
    tell_about(name, {.kind = ViewEvent::Kind::begin, .object = {}, .resource_version = {}, .message = {}});
    if (!state.empty()) {
      const json object = {{"metadata", {{"name", name}, {"namespace", "team"}, {"uid", "u-" + name}}},
                           {"data", {{"state", state}}}};
      tell_about(name, {.kind = ViewEvent::Kind::apply,
                        .object = std::make_shared<const json>(object),
                        .resource_version = "7",
                        .message = {}});
    }
    tell_about(name, {.kind = ViewEvent::Kind::synced, .object = {}, .resource_version = "7", .message = {}});
  }
  void fail(const std::string& name, Errc code, const std::string& message, const ErrorCause& cause = {}) {
    tell_about(name, {.kind = ViewEvent::Kind::failed,
                      .object = {},
                      .resource_version = {},
                      .message = message,
                      .code = code,
                      .cause = cause});
  }
  [[nodiscard]] std::vector<std::string> watched() const {
    std::vector<std::string> names;
    for (const auto& target : machine_->watch_targets()) names.push_back(target.ns + "/" + target.object_name);
    return names;
  }
  [[nodiscard]] std::vector<std::string> unchecked() const { return machine_->unchecked_namespaces(); }
  [[nodiscard]] const json& status() const { return machine_->status(); }
  [[nodiscard]] std::vector<std::string> notes() const {
    std::vector<std::string> texts;
    for (const Note& note : step.notes) texts.push_back(note.text);
    return texts;
  }

  EvaluationStep step;
  int decisions = 0;

 private:
  void tell_about(const std::string& name, const ViewEvent& event) {
    const auto targets = machine_->watch_targets();  // a copy: they may change
    for (const auto& target : targets) {
      if (target.object_name == name && !step.finish) tell(ObjectObserved{target, event});
    }
  }

  core::KindDeclaration kind_;
  Now now_{began, wall_began};
  std::unique_ptr<EvaluationMachine> machine_;
};

json by(const std::vector<std::string>& names) {
  json threads = json::array();
  for (const std::string& name : names) threads.push_back({{"name", name}});
  return {{"threads", threads}};
}

TEST(EvaluationMachine, watches_what_the_decision_asks_for_until_its_phase_is_reached) {
  Mobile mobile(by({"a", "b"}));
  EXPECT_THAT(mobile.watched(), ElementsAre("team/a", "team/b"));
  EXPECT_FALSE(mobile.step.finish);
  mobile.show("a", "holds");
  EXPECT_THAT(mobile.notes(), IsEmpty()) << "not all is known yet";
  mobile.show("b", "swings");
  EXPECT_THAT(mobile.notes(), ElementsAre("waiting: 1 of 2 threads hold"));
  mobile.show("b", "holds");
  ASSERT_TRUE(mobile.step.finish);
  EXPECT_EQ(mobile.step.finish->code, ExitCode::done);
  EXPECT_TRUE(mobile.step.finish->served);
  EXPECT_EQ(mobile.step.finish->phase, "Straight");
  EXPECT_EQ(mobile.step.finish->phase_message, "2 of 2 threads hold");
  EXPECT_EQ(mobile.status()["phase"], "Straight");
  EXPECT_EQ(mobile.status()["conditions"][0]["status"], "False");
}

TEST(EvaluationMachine, ends_at_once_with_the_reason_where_it_fails) {
  Mobile mobile(by({"a", "b"}));
  mobile.show("b", "");
  mobile.show("a", "breaks");
  ASSERT_TRUE(mobile.step.finish);
  EXPECT_EQ(mobile.step.finish->code, ExitCode::not_met);
  EXPECT_EQ(mobile.step.finish->message, "Fallen: a thread broke");
}

TEST(EvaluationMachine, does_not_wait_for_ever_for_an_answer) {
  Mobile mobile(by({"a", "b"}));
  mobile.show("a", "breaks");
  EXPECT_FALSE(mobile.step.finish) << "b is not known yet";
  ASSERT_TRUE(mobile.step.wake_at);
  EXPECT_LE(*mobile.step.wake_at, began + seconds{5});
  mobile.pass(seconds{5});
  ASSERT_TRUE(mobile.step.finish);
  EXPECT_EQ(mobile.step.finish->code, ExitCode::not_met);
}

TEST(EvaluationMachine, ends_where_waiting_mends_nothing) {
  struct Case {
    Errc code;
    ExitCode exit;
    std::string says;
  };
  const std::vector<Case> cases = {
      {Errc::forbidden, ExitCode::refused, "the missing rule is {apiGroups: [\"\"], resources: [configmaps]"},
      {Errc::not_installed, ExitCode::failed, "no such luck"}};
  for (const Case& one : cases) {
    Mobile mobile(by({"a"}));
    mobile.fail("a", one.code, "no such luck");
    ASSERT_TRUE(mobile.step.finish);
    EXPECT_EQ(mobile.step.finish->code, one.exit);
    EXPECT_THAT(mobile.step.finish->message, testing::HasSubstr(one.says));
  }
  Mobile odd(by({"knot"}));
  ASSERT_TRUE(odd.step.finish);
  EXPECT_EQ(odd.step.finish->code, ExitCode::usage);
  EXPECT_EQ(odd.step.finish->message, "a mobile can't hang by a knot");
}

TEST(EvaluationMachine, looks_up_a_namespace_without_objects_before_it_ends) {
  json spec = by({"a"});
  spec["enough"] = 0;
  for (const std::string answer : {"missing", "exists", "forbidden", "none"}) {
    SCOPED_TRACE(answer);
    Mobile mobile(spec);
    mobile.show("a", "");
    EXPECT_FALSE(mobile.step.finish);
    EXPECT_THAT(mobile.watched(), testing::Contains("/team"));
    if (answer == "none") {
      mobile.pass(seconds{5});
    } else if (answer == "forbidden") {
      mobile.fail("team", Errc::forbidden, "no");
    } else {
      mobile.show("team", answer == "exists" ? "Active" : "");
    }
    ASSERT_TRUE(mobile.step.finish);
    EXPECT_EQ(mobile.step.finish->code, ExitCode::done);
    EXPECT_EQ(mobile.step.notes.size(), answer == "missing" ? 1U : 0U);
    EXPECT_EQ(mobile.unchecked().size(), answer == "forbidden" || answer == "none" ? 1U : 0U);
  }
}

TEST(EvaluationMachine, says_that_the_namespace_is_missing_while_it_waits) {
  Mobile mobile(by({"a"}));
  mobile.show("a", "");
  mobile.show("team", "");
  EXPECT_THAT(mobile.notes(), ElementsAre(HasSubstr("namespace team does not exist")));
  EXPECT_THAT(mobile.watched(), ElementsAre("team/a"));
  EXPECT_FALSE(mobile.step.finish);
}

TEST(EvaluationMachine, says_each_warning_of_the_decision_once) {
  json spec = by({"a"});
  spec["creaks"] = true;
  Mobile mobile(spec);
  mobile.show("a", "swings");
  EXPECT_THAT(mobile.notes(), ElementsAre("warning: it creaks", HasSubstr("waiting")));
  mobile.show("a", "holds");
  EXPECT_THAT(mobile.notes(), IsEmpty());
}

TEST(EvaluationMachine, keeps_its_timeout_and_hears_signals) {
  MachineSettings settings;
  settings.deadline = began + seconds{9};
  Mobile mobile(by({"a"}), settings);
  mobile.show("a", "swings");
  mobile.pass(seconds{8});
  EXPECT_FALSE(mobile.step.finish);
  mobile.pass(seconds{1});
  ASSERT_TRUE(mobile.step.finish);
  EXPECT_EQ(mobile.step.finish->code, ExitCode::timed_out);
  EXPECT_EQ(mobile.step.finish->message, "timed out after 9s while waiting: 0 of 1 threads hold");

  for (const auto& [signal, code] : std::map<Signal, ExitCode>{{Signal::interrupt, ExitCode::interrupted},
                                                               {Signal::terminate, ExitCode::terminated}}) {
    Mobile told(by({"a"}));
    told.tell(Signalled{signal});
    ASSERT_TRUE(told.step.finish);
    EXPECT_EQ(told.step.finish->code, code);
  }
}

TEST(EvaluationMachine, says_once_that_the_server_is_away_where_that_lasts) {
  Mobile mobile(by({"a"}));
  mobile.fail("a", Errc::unavailable, "connection refused");
  mobile.pass(seconds{2});
  EXPECT_THAT(mobile.notes(), IsEmpty());
  mobile.pass(seconds{1});
  EXPECT_THAT(mobile.notes(), ElementsAre("connection refused; trying again"));
  mobile.pass(seconds{9});
  mobile.fail("a", Errc::unavailable, "connection refused");
  EXPECT_THAT(mobile.notes(), testing::Not(testing::Contains(HasSubstr("refused"))));
  mobile.show("a", "holds");
  EXPECT_EQ(mobile.step.finish->code, ExitCode::done);
}

TEST(EvaluationMachine, keeps_the_cause_of_a_temporary_refusal_when_its_time_is_over) {
  MachineSettings settings;
  settings.deadline = began + seconds{4};
  Mobile mobile(by({"a"}), settings);
  mobile.fail("a", Errc::unavailable, "Unauthorized", {ErrorReason::unauthenticated});
  mobile.pass(seconds{4});
  ASSERT_TRUE(mobile.step.finish);
  EXPECT_EQ(mobile.step.finish->cause.reason, ErrorReason::unauthenticated);
}

TEST(EvaluationMachine, says_why_the_types_cannot_be_listed) {
  MachineSettings settings;
  settings.deadline = began + seconds{4};
  Mobile mobile(by({"a"}), settings);
  mobile.tell(TypesListed{std::unexpected(Error{Errc::unavailable, "a proxy answered 404", 0})});
  mobile.pass(seconds{3});
  EXPECT_THAT(mobile.notes(), ElementsAre("a proxy answered 404; trying again"));
  mobile.pass(seconds{1});
  ASSERT_TRUE(mobile.step.finish);
  EXPECT_THAT(mobile.step.finish->message, HasSubstr("while waiting: a proxy answered 404"));
}

TEST(EvaluationMachine, decides_again_when_the_decision_asks_for_it_and_not_before) {
  json spec = by({"a"});
  spec["wind"] = 60'000'000;
  Mobile mobile(spec);
  mobile.show("a", "swings");
  const int before = mobile.decisions;
  mobile.pass(seconds{59});
  EXPECT_EQ(mobile.decisions, before);
  mobile.pass(seconds{1});
  EXPECT_EQ(mobile.decisions, before + 1);
}

TEST(EvaluationMachine, that_tries_once_ends_when_it_has_seen_all_objects) {
  MachineSettings settings;
  settings.tries_once = true;
  Mobile mobile(by({"a", "b"}), settings);
  mobile.show("a", "holds");
  EXPECT_FALSE(mobile.step.finish);
  mobile.show("b", "swings");
  const WaitOutcome outcome = mobile.step.finish.value_or(WaitOutcome{});
  EXPECT_EQ(outcome.code, ExitCode::timed_out);
  EXPECT_EQ(outcome.message, "timed out after 0s while waiting: 1 of 2 threads hold");
}

TEST(EvaluationMachine, that_tries_once_does_not_take_an_outage_for_an_answer) {
  MachineSettings settings;
  settings.tries_once = true;
  for (const bool is_silent : {false, true}) {
    Mobile mobile(by({"a"}), settings);
    if (!is_silent) mobile.fail("a", Errc::unavailable, "connection refused");
    mobile.pass(seconds{9});
    EXPECT_FALSE(mobile.step.finish);
    mobile.pass(seconds{1});
    EXPECT_EQ(mobile.step.finish.value_or(WaitOutcome{}).code, ExitCode::unreachable);
  }
}

}  // namespace
}  // namespace konductor::kondctl::test
