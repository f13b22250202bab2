#include "core/model/failures.hpp"

#include "core/model/pause.hpp"
#include "core/model/primitive_status.hpp"
#include "core/model/work_result.hpp"
#include "tests/support/objects.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

/// A Widget that stores the result of each count(), as the operator does.
class FailureCount : public testing::Test {
 protected:
  FailureCount() {
    kind_.counts_failures = true;
    kind_.pauses = true;
  }

  [[nodiscard]] Primitive primitive() const { return parse_primitive(std::make_shared<const json>(widget_)).value(); }
  [[nodiscard]] std::optional<Pause> pause() const { return pause_of(kind_, primitive(), failures_of(widget_)); }
  void resume(const char* value) { widget_["metadata"]["annotations"][resumed_annotation] = value; }

  /// Each failed holder is named by its version.
  std::int64_t count(const std::vector<std::uint64_t>& failed, std::uint64_t last_success = 0) {
    std::vector<Claim> claims(failed.size());
    std::vector<NewFailure> added;
    for (std::size_t i = 0; i < failed.size(); ++i) {
      claims[i].spec.holder = "job/" + std::to_string(failed[i]);
      added.push_back({&claims[i], failed[i]});
    }
    const Failures next = next_failures(kind_, primitive(), added, last_success, {});
    ShownStatus shown;
    show_failures(shown, kind_, primitive(), next, pause_of(kind_, primitive(), next));
    widget_.merge_patch({{"status", *difference(primitive(), shown, {}).status}});
    return failures_of(widget_).count;
  }

  KindDeclaration kind_ = test::widgets();
  json widget_ = test::Widget{.rv = 1000}.object();
};

TEST_F(FailureCount, has_only_the_failures_after_the_last_success) {
  EXPECT_EQ(count({10, 11}), 2);
  EXPECT_EQ(count({}, 9), 2) << "an older success";
  EXPECT_EQ(count({14, 12}, 13), 1);
  EXPECT_EQ(count({15}, 13), 2) << "the same success again";
  EXPECT_EQ(count({}, 16), 0);
  EXPECT_FALSE(widget_["status"].contains("failures"));
}

TEST_F(FailureCount, is_reset_by_a_success_in_a_store_with_lower_versions) {
  EXPECT_EQ(count({5000}), 1);
  EXPECT_EQ(count({}, 20), 0);
}

TEST_F(FailureCount, names_the_last_holders_from_the_third_failure_on) {
  count({1, 2});
  EXPECT_TRUE(test::condition_of(widget_, "HoldersFailing").is_null());
  count({3});
  EXPECT_EQ(test::condition_of(widget_, "HoldersFailing")["message"],
            "the last 3 holders have failed: job/1, job/2, job/3");
  count({7, 6, 5, 4});
  EXPECT_EQ(test::condition_of(widget_, "HoldersFailing")["message"],
            "the last 7 holders have failed, among them: job/3, job/4, job/5, job/6, job/7");
  EXPECT_FALSE(pause());
  count({}, 8);
  EXPECT_EQ(test::condition_of(widget_, "HoldersFailing")["status"], "False");
}

TEST_F(FailureCount, pauses_until_a_resume_whatever_succeeds) {
  widget_["spec"]["pauseAfterFailures"] = 2;
  resume("earlier");
  count({1});
  EXPECT_FALSE(pause());
  count({2});
  EXPECT_EQ(count({4}, 5), 3);
  widget_["metadata"].erase("annotations");
  EXPECT_EQ(count({}, 5), 3);
  EXPECT_THAT(pause().value().message, HasSubstr("since 1970-01-01T00:00:00Z, because 2 holders in a row have failed"));
  resume("now");
  EXPECT_EQ(count({6}, 5), 1);
  EXPECT_EQ(count({}, 5), 1);
  EXPECT_EQ(test::condition_of(widget_, "Paused")["status"], "False");
}

TEST_F(FailureCount, ends_its_pause_if_the_limit_is_raised_or_removed) {
  for (const int limit : {0, 9}) {
    widget_["spec"]["pauseAfterFailures"] = 1;
    count({1});
    ASSERT_TRUE(pause());
    widget_["spec"]["pauseAfterFailures"] = limit;
    count({});
    EXPECT_FALSE(pause()) << limit;
  }
}

TEST_F(FailureCount, keeps_the_note_of_a_pause_from_other_namespaces_and_revokes_only_for_a_hand_over) {
  widget_["spec"]["pause"] = {{"since", "2024-01-15T10:30:00Z"}, {"note", "secret"}};
  std::array<ClaimFacts, 5> claims{};
  claims[0].key = "home/waits";
  claims[1].key = "far/waits";
  claims[2].key = "home/too-large";
  claims[3].state = claims[4].state = ClaimState::granted;
  claims[4].successor = "*";
  Observation observation;
  observation.ns = "home";
  observation.claims = claims;
  Plan plan;
  plan.verdicts = {{0, VerdictKind::wait, "Waiting", ""},
                   {2, VerdictKind::wait, exceeds_limit, ""},
                   {3, VerdictKind::revoke, "Preempted", ""},
                   {4, VerdictKind::revoke, "HandedOver", ""}};
  apply_pause(plan, observation, pause().value());
  std::array<std::string, 5> verdicts;
  for (const Verdict& verdict : plan.verdicts) verdicts.at(verdict.claim) += verdict.reason + verdict.message;
  EXPECT_THAT(verdicts, testing::ElementsAre(HasSubstr("since 2024-01-15T10:30:00Z: secret"),
                                             testing::AllOf(HasSubstr(paused_by_user), Not(HasSubstr("secret"))),
                                             exceeds_limit, "", "HandedOver"));
}

TEST(WorkResult, of_a_pod_is_unknown_if_somebody_has_stopped_it) {
  using enum WorkResult;
  const std::vector<std::pair<const char*, WorkResult>> cases = {
      {R"({"status": {"phase": "Succeeded"}})", succeeded},
      {R"({"status": {"phase": "Failed"}})", failed},
      {R"({"status": {"phase": "Running"}})", unknown},
      {R"({"status": {"phase": "Failed", "reason": "DeadlineExceeded"}})", failed},
      {R"({"status": {"phase": "Failed", "reason": "Evicted"}})", unknown},
      {R"({"status": {"phase": "Failed", "conditions": [{"type": "DisruptionTarget", "status": "True"}]}})", unknown},
      {R"({"metadata": {"deletionGracePeriodSeconds": 30}, "status": {"phase": "Succeeded"}})", unknown},
      {R"({"metadata": {"deletionGracePeriodSeconds": 0}, "status": {"phase": "Failed"}})", failed}};
  for (const auto& [pod, expected] : cases) EXPECT_EQ(result_of_pod(json::parse(pod)), expected) << pod;
}

TEST(WorkResult, reaches_the_operator_as_the_holder_meant_it) {
  KindDeclaration kind = test::widgets();
  for (const WorkResult result : {WorkResult::unknown, WorkResult::succeeded, WorkResult::failed}) {
    for (const bool takes_outcome : {false, true}) {
      Claim claim;
      claim.status.phase = Phase::granted;
      claim.status.takes_outcome = takes_outcome;
      const char* const report = outcome_to_report(kind, takes_outcome, result);
      EXPECT_EQ(report != nullptr, takes_outcome && result != WorkResult::succeeded);
      if (report != nullptr) claim.spec.outcome = report;
      EXPECT_EQ(result_of_deletion(claim), takes_outcome ? result : WorkResult::unknown);
    }
  }
}

}  // namespace
}  // namespace konductor::core
