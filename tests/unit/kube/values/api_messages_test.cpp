#include "kube/values/api_messages.hpp"

#include "kube/values/response.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <tuple>

namespace konductor::kube {
namespace {

Response forbidden(const std::string& message) {
  const nlohmann::json status = {{"kind", "Status"}, {"reason", "Forbidden"}, {"code", 403}, {"message", message}};
  return {.status = 403, .body = status.dump(), .retry_after_s = 0, .date = {}};
}

std::optional<MissingPermission> missing_permission(const Response& response) {
  return kube::missing_permission(classify(response, "get x").error().cause);
}

const std::string sentence = R"(permits.sync.konductor.io "q-1" is forbidden: User "system:serviceaccount:ci:worker" )"
                             R"(cannot patch resource "permits/status" in API group "sync.konductor.io" )";

TEST(MissingPermission, is_taken_out_of_the_servers_sentence) {
  const auto right = missing_permission(forbidden(sentence + R"(in the namespace "team": RBAC: role "x" not found)"));
  ASSERT_TRUE(right);
  EXPECT_EQ(right->user, "system:serviceaccount:ci:worker");
  EXPECT_EQ(right->verb, "patch");
  EXPECT_EQ(right->resource, "permits/status");
  EXPECT_EQ(right->group, "sync.konductor.io");
  EXPECT_EQ(right->ns, "team");
}

TEST(MissingPermission, may_be_of_the_whole_cluster) {
  const auto right = missing_permission(forbidden(sentence + "at the cluster scope"));
  ASSERT_TRUE(right);
  EXPECT_EQ(right->ns, "");
}

// Whoever can choose a user's name, or answer in the server's place, must not choose what others are asked to allow.
TEST(MissingPermission, is_in_no_other_words) {
  const std::string of_group = R"( in API group "g" in the namespace "n")";
  for (const std::string& message : {
           std::string("exceeded quota: q"),
           std::string(R"(permits "q" is forbidden: User "u" cannot get path "/x")"),
           sentence,
           sentence + "in the namespace \"a/b\"",
           sentence + "in the namespace \"te",
           R"(x is forbidden: User "u" cannot * resource "permits")" + of_group,
           R"(x is forbidden: User "u" cannot get resource "*")" + of_group,
           R"(x is forbidden: User "u" cannot get resource "")" + of_group,
           R"(x is forbidden: User "u" cannot impersonate resource "users")" + of_group,
           R"(x is forbidden: User "a\" cannot get resource \"b" cannot get resource "permits")" + of_group,
           "x is forbidden: User \"a\nb\" cannot get resource \"permits\"" + of_group,
           R"(User "u" cannot get resource "permits")" + of_group,
           std::string{},
       }) {
    EXPECT_FALSE(missing_permission(forbidden(message))) << message;
  }
}

TEST(MissingPermission, is_for_the_api_server_to_say) {
  const std::string message = sentence + "at the cluster scope";
  ASSERT_TRUE(missing_permission(forbidden(message)));
  EXPECT_FALSE(missing_permission({.status = 403, .body = message, .retry_after_s = 0, .date = {}}))
      << "a proxy's page";
  EXPECT_FALSE(missing_permission({.status = 503, .body = forbidden(message).body, .retry_after_s = 0, .date = {}}));
  EXPECT_FALSE(missing_permission({.status = 403, .body = "[]", .retry_after_s = 0, .date = {}}));
}

TEST(ApiMessages, give_each_refusal_its_cause) {
  using enum ErrorReason;
  const std::string policy = R"(x "a" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: )";
  const std::pair<std::string, ErrorCause> cases[] = {
      {sentence + R"(in the namespace "team")", {missing_permission, "team"}},
      {sentence + "at the cluster scope", {missing_permission}},
      {R"(namespaces "ci" not found)", {namespace_not_found, "ci"}},
      {R"(x "a" is forbidden: not yet ready to handle request)", {server_starting}},
      {policy + "no", {denied_by_policy, "", "p"}},
      {policy + sentence + "at the cluster scope", {denied_by_policy, "", "p"}},
      {R"(admission webhook "w" denied the request: no)", {denied_by_webhook}},
      {R"(Internal error occurred: failed calling webhook "w": EOF)", {webhook_unreachable}},
      {R"(admission webhook "w" does not support dry run)", {webhook_without_dry_run}},
      {R"(x "unauthorized-jobs" is forbidden: exceeded quota: q)", {none}}};
  for (const auto& [message, expected] : cases) {
    const ErrorCause cause = prefixed("try: ", classify(forbidden(message), "get x").error()).cause;
    EXPECT_EQ(std::tie(cause.reason, cause.ns, cause.name), std::tie(expected.reason, expected.ns, expected.name))
        << message;
  }
}

TEST(ApiMessages, are_not_sought_in_the_name_of_the_request) {
  const nlohmann::json status = {{"kind", "Status"}, {"message", "spec.size: Required value"}};
  const Error error = classify({.status = 422, .body = status.dump(), .date = {}}, "patch x team/metadata.uid").error();
  EXPECT_TRUE(lacks_required_field(error, "spec.size"));
  EXPECT_FALSE(is_about_field(error, "metadata.uid"));
}

}  // namespace
}  // namespace konductor::kube
