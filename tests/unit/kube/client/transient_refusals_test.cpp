#include "kube/client/transient_refusals.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <string>

namespace konductor::kube {
namespace {

kube::Response status_answer(int code, const std::string& reason, const std::string& message) {
  const nlohmann::json body = {{"kind", "Status"}, {"code", code}, {"reason", reason}, {"message", message}};
  return {.status = code, .body = body.dump(), .retry_after_s = 0, .date = {}};
}

class TransientRefusal : public testing::Test {
 protected:
  bool passes(const kube::Request& request, const kube::Response& response) {
    const auto refusal = refusals.on_response(request, response, now);
    return refusal && is_retryable(refusal->error.code);
  }
  void allow(const kube::Request& request) { EXPECT_FALSE(passes(request, {200, "{}", 0, {}})); }

  const kube::Resource tickets{"example.com", "v1", "tickets"};
  const kube::Request get = kube::get(tickets, {"team", "a"});
  const kube::Request create = kube::strict(kube::create(tickets, "team", nlohmann::json::object()));
  const kube::Request remove = kube::delete_object(tickets, {"team", "a"}, {});
  const kube::Request watch =
      kube::watch(tickets, "team", {.field_selector = "metadata.name=a", .label_selector = {}, .resource_version = {}});
  const kube::Response no_right = status_answer(
      403, "Forbidden",
      R"(tickets is forbidden: User "u" cannot get resource "tickets" in API group "example.com" in the namespace "team")");
  const kube::Response unknown_user = status_answer(401, "Unauthorized", "Unauthorized");
  TransientRefusals refusals;
  MonoTime now{std::chrono::hours{1}};
};

TEST_F(TransientRefusal, is_final_at_the_start) {
  refusals.on_disconnect(now);
  EXPECT_FALSE(passes(get, no_right));
  EXPECT_FALSE(passes(create, unknown_user));
}

TEST_F(TransientRefusal, passes_for_five_minutes_after_a_success_and_is_said) {
  allow(get);
  now += std::chrono::hours{24};
  EXPECT_THAT(refusals.on_response(get, no_right, now).value().warning,
              testing::Optional(testing::HasSubstr("trying again for up to 5m")));
  now += std::chrono::seconds{299};
  EXPECT_TRUE(passes(get, unknown_user));
  now += std::chrono::seconds{1};
  EXPECT_FALSE(passes(get, no_right));
  allow(get);
  EXPECT_TRUE(passes(get, no_right));
}

TEST_F(TransientRefusal, is_final_for_another_verb_name_namespace_or_resource) {
  allow(get);
  allow(kube::get({"", "v1", "namespaces"}, {"", "team"}));
  for (const kube::Request& other :
       {remove, create, watch, kube::list(tickets, "team", {}), kube::get(tickets, {"team", "b"}),
        kube::get(tickets, {"other", "a"}), kube::get({"", "v1", "pods"}, {"team", "a"})}) {
    EXPECT_FALSE(passes(other, no_right)) << other.target;
  }
}

TEST_F(TransientRefusal, passes_for_the_get_of_a_watched_object) {
  allow(watch);
  EXPECT_FALSE(passes(kube::get(tickets, {"team", "b"}), no_right));
  EXPECT_TRUE(passes(get, no_right));
}

TEST_F(TransientRefusal, passes_for_a_new_verb_only_soon_after_a_disconnect) {
  allow(create);
  EXPECT_FALSE(passes(watch, no_right));
  refusals.on_disconnect(now);
  EXPECT_FALSE(passes(watch, no_right)) << "it was refused before";
  EXPECT_FALSE(passes(kube::get({"", "v1", "pods"}, {"team", "a"}), no_right));
  EXPECT_TRUE(passes(remove, no_right));
  now += std::chrono::minutes{2};
  EXPECT_FALSE(passes(get, no_right));
}

TEST_F(TransientRefusal, passes_for_credentials_that_were_accepted) {
  allow(get);
  EXPECT_TRUE(passes(create, unknown_user));
}

TEST_F(TransientRefusal, is_final_by_admission_unless_that_is_not_ready) {
  allow(create);
  for (const std::string why :
       {"ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no", "exceeded quota: q"})
    EXPECT_FALSE(passes(create, status_answer(403, "Forbidden", "tickets \"a\" is forbidden: " + why))) << why;
  EXPECT_TRUE(passes(create, status_answer(403, "Forbidden", "tickets is forbidden: not yet ready to handle request")));
}

TEST_F(TransientRefusal, is_the_conflict_of_a_create_only) {
  const auto conflict = status_answer(409, "Conflict", "Operation cannot be fulfilled on resourcequotas \"q\"");
  EXPECT_TRUE(passes(create, conflict));
  EXPECT_FALSE(passes(create, status_answer(409, "AlreadyExists", "tickets \"a\" already exists")));
  EXPECT_FALSE(passes(remove, conflict));
}

}  // namespace
}  // namespace konductor::kube
