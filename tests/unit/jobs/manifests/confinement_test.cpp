#include "jobs/manifests/confinement.hpp"

#include "jobs/manifests/pod_policy.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::jobs {
namespace {

using nlohmann::json;
using State = Confinement::State;

json installed_objects() {
  json all = {{"policy", pod_policy().front()}, {"binding", pod_policy().back()}};
  all["user"]["status"]["userInfo"]["username"] = "system:serviceaccount:konductor-system:konductor-pods";
  return all;
}

kube::Response response_with(int status, const json& body) {
  return {status, body.dump(), 0, ""};
}

ConfinementResponses answers_with(const json& all) {
  return {response_with(201, all["user"]), response_with(200, all["policy"]), response_with(200, all["binding"])};
}

TEST(Confinement, is_lost_by_each_change_that_lets_a_patch_pass) {
  const struct {
    const char* path;
    const char* value;
    std::string cause;  // empty: it is still confined
  } cases[] = {
      {"/policy/spec/validations/0/message", R"("ask the platform team")", ""},
      {"/policy/spec/matchConstraints/resourceRules/0/operations", R"(["*"])", ""},
      {"/binding/spec/validationActions", R"(["Audit", "Deny"])", ""},
      {"/binding/spec/matchResources", R"({"namespaceSelector": {}, "matchPolicy": "Equivalent"})", ""},
      {"/user/status/userInfo/username", R"("admin")", "is the user admin"},
      {"/user/status/userInfo/username", R"("konductor-pods")", "is the user konductor-pods"},
      {"/policy/spec/matchConditions/1", R"({"expression": "false"})", "matchConditions"},
      {"/policy/spec/failurePolicy", R"("Ignore")", "failurePolicy"},
      {"/policy/spec/paramKind", R"({"kind": "ConfigMap"})", "parameter"},
      {"/policy/spec/validations/2/expression", R"("true")", "edited"},
      {"/policy/spec/variables/0/expression", R"("object")", "edited"},
      {"/policy/spec/validations", "null", "edited"},
      {"/policy/metadata", "{}", "edited"},
      {"/policy/spec/matchConstraints/objectSelector", R"({"matchLabels": {"a": "b"}})", "matchConstraints"},
      {"/policy/spec/matchConstraints/excludeResourceRules", "[{}]", "matchConstraints"},
      {"/policy/spec/matchConstraints/resourceRules/0/operations", R"(["CREATE"])", "matchConstraints"},
      {"/policy/spec/matchConstraints/resourceRules/0/resourceNames", R"(["one"])", "matchConstraints"},
      {"/policy/spec/matchConstraints/resourceRules/0/scope", R"("Cluster")", "matchConstraints"},
      {"/binding/spec/policyName", R"("other")", "another policy"},
      {"/binding/spec/validationActions", R"(["Warn"])", "lacks Deny"},
      {"/binding/spec/matchResources/namespaceSelector", R"({"matchLabels": {"a": "b"}})", "matchResources"},
      {"/binding/spec/matchResources/resourceRules", R"([{"resources": ["jobs"]}])", "matchResources"},
  };
  for (const auto& [path, value, cause] : cases) {
    json all = installed_objects();
    all[json::json_pointer(path)] = json::parse(value);
    const auto found = confinement_of(answers_with(all));
    EXPECT_EQ(found.state, cause.empty() ? State::confined : State::unconfined) << path;
    EXPECT_THAT(found.why, testing::HasSubstr(cause)) << path;
  }
}

TEST(Confinement, accepts_the_rules_of_another_release) {
  json all = installed_objects();
  all["policy"]["spec"].erase("variables");
  all["policy"]["spec"]["validations"] = json::parse(R"([{"expression": "false"}])");
  all["policy"]["metadata"]["annotations"]["sync.konductor.io/checksum"] = "crc32-f13f4118";
  EXPECT_EQ(confinement_of(answers_with(all)).state, State::confined);
}

TEST(Confinement, is_unknown_while_the_server_is_away_or_starting) {
  const auto status = [](int code, const char* reason) {
    return response_with(code,
                         {{"kind", "Status"}, {"code", code}, {"reason", reason}, {"details", {{"name", pods_name}}}});
  };
  const struct {
    Result<kube::Response> answer;
    bool server_is_ready;
    State state;
  } cases[] = {
      {std::unexpected(Error{Errc::unavailable, "connection refused"}), false, State::unknown},
      {std::unexpected(Error{Errc::timeout, "no answer"}), true, State::unknown},
      {status(503, "ServiceUnavailable"), true, State::unknown},
      {status(429, "TooManyRequests"), true, State::unknown},
      {status(401, "Unauthorized"), true, State::unknown},
      {status(403, "Forbidden"), false, State::unknown},
      {status(403, "Forbidden"), true, State::unconfined},
      {status(404, "NotFound"), true, State::unconfined},
  };
  for (const auto& [answer, server_is_ready, state] : cases) {
    for (const auto which : {&ConfinementResponses::policy, &ConfinementResponses::binding}) {
      auto answers = answers_with(installed_objects());
      answers.*which = answer;
      answers.server_is_ready = server_is_ready;
      const auto found = confinement_of(answers);
      EXPECT_EQ(found.state, state) << found.why;
    }
  }
}

}  // namespace
}  // namespace konductor::jobs
