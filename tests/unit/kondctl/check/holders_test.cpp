#include "kondctl/check/holders.hpp"

#include "jobs/claims/managed_claim.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/check/all_checks.hpp"
#include "tests/unit/kondctl/table_time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>

namespace konductor::kondctl::holders_test {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

constexpr const char* long_ago = "2024-01-15T10:18:00Z";

json named(const std::string& name, const std::string& ns, const char* rest, const char* patch) {
  json object = json::parse(rest);
  object["metadata"].update({{"name", name},
                             {"namespace", ns},
                             {"uid", "uid-" + name},
                             {"resourceVersion", "7"},
                             {"creationTimestamp", long_ago}});
  object.merge_patch(json::parse(patch));
  return object;
}

/// The Job or Pod of this name has held widget db for 12 minutes.
void add_claim(Evidence& seen, const std::string& name, bool is_pod, const char* patch = "{}",
               const std::string& ns = "team") {
  static const core::KindDeclaration kind = test::widget_kind();
  json claim = named("t", ns, R"({"spec": {"widget": "db"}, "status": {"phase": "Granted"}})", "{}");
  claim["status"]["grantedAt"] = long_ago;
  claim["metadata"]["labels"][is_pod ? jobs::pod_uid_label : jobs::job_uid_label] = "uid-" + name;
  claim["metadata"]["annotations"][jobs::job_name_annotation] = name;
  claim["spec"]["lifetime"] = is_pod ? "Pod" : "UntilReleased";
  if (is_pod) claim["spec"]["pod"] = {{"name", name}, {"uid", "uid-" + name}};
  claim.merge_patch(json::parse(patch));
  seen.now = test::now;
  seen.holders.add_claim(claim, kind);
}

void add_job(Evidence& seen, const std::string& name, const char* patch) {
  seen.holders.add_job(named(name, "team", R"({"status": {"startTime": "2024-01-15T10:18:00Z", "active": 1}})", patch));
}

void add_pod(Evidence& seen, const char* patch) {
  seen.holders.add_pod(named("p", "team", R"({"metadata": {"labels": {"batch.kubernetes.io/controller-uid": "uid-j"}},
      "status": {"phase": "Pending", "containerStatuses": [{"name": "c", "state": {"waiting": {"reason": "ImagePullBackOff"}}}]}})",
                             patch));
}

void expect_warning(const Evidence& seen, const std::string& words) {  // empty: no warning
  const CheckLines lines = check_holders(seen);
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_EQ(lines[0].status, words.empty() ? CheckStatus::ok : CheckStatus::warning) << lines[0].message;
  EXPECT_THAT(lines[0].message, HasSubstr(words));
}

TEST(CheckHolders, warns_of_a_job_unless_it_has_started_or_waits_on_purpose) {
  struct Case {
    const char *claim, *job, *pod;  // merge patches; without a patch there is no Pod
    const char* words = "";
  };
  const Case cases[] = {
      {"{}", "{}", "{}",
       "job team/j holds widget db, but has started no container after 12m. Its Pod p cannot run its container c: "
       "ImagePullBackOff"},
      {"{}", R"({"status": {"active": 0}})", nullptr, "It has no Pod"},
      {R"({"status": {"phase": "Revoking"}})", "{}", "{}", "job team/j"},
      {"{}", R"({"metadata": {"labels": {"kueue.x-k8s.io/queue-name": "q"}}})", "{}", "job team/j"},
      {R"({"status": {"grantedAt": "2024-01-15T10:20:01Z"}})", "{}", "{}"},
      {R"({"status": {"phase": "Denied"}})", "{}", "{}"},
      {"{}", R"({"status": {"startTime": "2024-01-15T10:25:00Z"}})", "{}"},
      {"{}", R"({"spec": {"suspend": true}, "status": {"active": 0}})", nullptr},
      {"{}", R"({"spec": {"managedBy": "example.com/far"}, "status": {"active": 0}})", nullptr},
      {"{}", R"({"spec": {"parallelism": 0}, "status": {"active": 0}})", nullptr},
      {"{}", R"({"status": {"failed": 1}})", "{}"},
      {"{}", R"({"status": {"active": 0, "terminating": 1}})", nullptr},
      {"{}", R"({"status": {"active": 2}})", "{}"},
      {"{}", R"({"metadata": {"uid": "of-a-later-job"}})", "{}"},
      {"{}", "{}", R"({"spec": {"schedulingGates": [{"name": "example.com/g"}]}})"},
      {"{}", "{}", R"({"status": {"initContainerStatuses": [{"name": "i", "state": {"running": {}}}]}})"},
      {"{}", "{}", R"({"metadata": {"annotations": {"sync.konductor.io/opened-at": "2024-01-15T10:25:00Z"}}})"},
      {"{}", "{}", R"({"metadata": {"creationTimestamp": "2024-01-15T10:29:00Z"}})"}};
  for (const Case& one : cases) {
    SCOPED_TRACE(&one - cases);
    Evidence seen;
    add_claim(seen, "j", /*is_pod=*/false, one.claim);
    add_job(seen, "j", one.job);
    if (one.pod != nullptr) add_pod(seen, one.pod);
    expect_warning(seen, one.words);
  }
}

TEST(CheckHolders, names_the_first_pod_with_a_reason_or_else_the_last_pod) {
  Evidence seen;
  add_claim(seen, "j", /*is_pod=*/false);
  add_job(seen, "j", "{}");
  add_pod(seen, R"({"metadata": {"name": "a"}, "status": {"containerStatuses": null}})");
  add_pod(seen, R"({"metadata": {"name": "b"}, "status": {"containerStatuses": null}})");
  expect_warning(seen, "Its Pod b ");
  add_pod(seen, R"({"metadata": {"name": "c"}})");
  add_pod(seen, R"({"metadata": {"name": "d"}})");
  expect_warning(seen, "Its Pod c ");
}

TEST(CheckHolders, warns_of_a_pod_unless_it_is_gated_or_runs) {
  const std::pair<const char*, const char*> cases[] = {
      {"{}", "pod team/p holds widget db, but has started no container after 12m. It cannot run its container c"},
      {R"({"spec": {"schedulingGates": [{"name": "example.com/g"}]}})", ""},
      {R"({"metadata": {"deletionTimestamp": "2024-01-15T10:29:00Z"}})", ""},
      {nullptr, ""}};
  for (const auto& [pod, words] : cases) {
    Evidence seen;
    add_claim(seen, "p", /*is_pod=*/true);
    if (pod != nullptr) add_pod(seen, pod);
    expect_warning(seen, words);
  }
}

TEST(CheckHolders, lists_work_only_for_old_claims_and_with_few_requests) {
  Evidence seen;
  add_claim(seen, "young", /*is_pod=*/false, R"({"status": {"grantedAt": "2024-01-15T10:29:00Z"}})");
  EXPECT_TRUE(seen.holders.lists_of_jobs(seen.now).empty());
  add_claim(seen, "j", /*is_pod=*/false);
  EXPECT_EQ(seen.holders.lists_of_jobs(seen.now).at(0).ns, "team");
  add_job(seen, "j", R"({"status": {"ready": 1}})");
  EXPECT_TRUE(seen.holders.lists_of_pods(seen.now).empty());
  for (int i = 0; i < 100; ++i) add_claim(seen, "p", /*is_pod=*/true, "{}", "team-" + std::to_string(i));
  const auto lists = seen.holders.lists_of_pods(seen.now);
  ASSERT_EQ(lists.size(), 1U);
  EXPECT_EQ(lists[0].ns, "");
}

TEST(CheckHolders, counts_what_it_does_not_name_and_says_what_it_has_not_read) {
  Evidence seen;
  for (int i = 0; i < 23; ++i) {
    add_claim(seen, "j" + std::to_string(i), /*is_pod=*/false);
    add_job(seen, "j" + std::to_string(i), R"({"status": {"active": 0}})");
  }
  seen.holders.claim_gaps.too_many = "tickets";
  seen.holders.work_gaps.error = Error{Errc::forbidden, "forbidden"};
  const std::string text = report_text(check_holders(seen), false);
  for (const char* words : {"3 more Jobs or Pods", "only a part of the tickets", "2 not checked, 21 warnings"})
    EXPECT_THAT(text, HasSubstr(words));
}

}  // namespace
}  // namespace konductor::kondctl::holders_test
