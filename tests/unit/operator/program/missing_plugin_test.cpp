#include "operator/program/missing_plugin.hpp"

#include "kube/values/json_fields.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {
namespace {

using nlohmann::json;
using Action = NoPluginStep::Action;

const UnservedType widgets{"Widget", "widgets"};
constexpr kube::WallTime today{std::chrono::hours{500'000}};

/// A widget that its plugin served.
json widget(const std::string& name) {
  return {
      {"metadata",
       {{"namespace", "team-a"}, {"name", name}, {"uid", "uid-" + name}, {"resourceVersion", "7"}, {"generation", 3}}},
      {"spec", {{"limit", 5}}},
      {"status",
       {{"observedGeneration", 3},
        {"phase", "Ready"},
        {"conditions", json::array({{{"type", "Ready"},
                                     {"status", "True"},
                                     {"reason", "Serving"},
                                     {"message", "all is well"},
                                     {"lastTransitionTime", "2024-01-01T00:00:00Z"}}})}}}};
}

std::vector<core::Primitive> read(const json& objects) {
  return primitives_in({{"items", objects}});
}

/// The object after the API server has stored this status.
json after(json object, const kube::Request& request) {
  object["status"].merge_patch(json::parse(request.body)["status"]);
  return object;
}

std::vector<std::string> names_of(const NoPluginStep& step) {
  std::vector<std::string> names;
  for (const auto* object : step.objects) names.push_back(object->name.name);
  return names;
}

TEST(MissingPlugin, concerns_types_with_a_status_that_no_plugin_serves) {
  const json types = {{"resources",
                       {{{"name", "widgets"}, {"kind", "Widget"}},
                        {{"name", "widgets/status"}, {"kind", "Widget"}},
                        {{"name", "widgets/scale"}, {"kind", "Scale"}},
                        {{"name", "gadgets"}, {"kind", "Gadget"}},
                        {{"name", "gadgets/status"}, {"kind", "Gadget"}},
                        {{"name", "notes"}, {"kind", "Note"}}}}};
  const auto found = types_without_plugin(types, "example.com", {"gadgets.example.com", "widgets.sync.konductor.io"});
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].kind, "Widget");
  EXPECT_EQ(found[0].name(), "widgets.example.com");
  EXPECT_EQ(list_types("example.com").target, "/apis/example.com/v1");
  EXPECT_EQ(no_plugin_request(found[0], read(json::array({widget("a")}))[0], today).target,
            "/apis/example.com/v1/namespaces/team-a/widgets/a/status");
}

TEST(MissingPlugin, finds_other_groups_by_the_names_of_crds) {
  json crds = {{"items", json::array()}};
  for (const char* name : {"widgets.sync.konductor.io", "widgets.example.com", "gadgets.example.com", "odd"})
    crds["items"].push_back({{"metadata", {{"name", name}}}});
  EXPECT_THAT(unserved_in_other_groups(crds, {"gadgets.example.com"}),
              testing::ElementsAre(testing::Pair("example.com", testing::ElementsAre("widgets"))));
}

TEST(MissingPlugin, leaves_claims_as_they_are) {
  json ticket = widget("a");
  ticket["status"] = {{"phase", "Granted"}};
  EXPECT_TRUE(read(json::array({ticket})).empty());
}

TEST(MissingPlugin, is_said_on_all_objects_if_no_other_operator_answers) {
  json objects = {widget("a"), widget("b")};
  auto found = read(objects);
  auto step = no_plugin_step(found, "");
  EXPECT_EQ(step.action, Action::probe);
  objects[0] = after(objects[0], probe_request(widgets, found[0]));

  found = read(objects);
  step = no_plugin_step(found, "uid-a");
  EXPECT_EQ(step.action, Action::report);
  EXPECT_THAT(names_of(step), testing::ElementsAre("a", "b"));
  for (std::size_t i = 0; i < found.size(); ++i)
    objects[i] = after(objects[i], no_plugin_request(widgets, found[i], today));

  found = read(objects);
  EXPECT_THAT(names_of(no_plugin_step(found, "")), testing::IsEmpty()) << "all is said";
}

TEST(MissingPlugin, is_not_said_if_another_operator_serves_the_kind) {
  const auto found = read({widget("a"), widget("b")});  // the other operator has set the observedGeneration again
  const auto step = no_plugin_step(found, "uid-a");
  EXPECT_EQ(step.action, Action::leave);
  EXPECT_TRUE(step.objects.empty());
}

TEST(MissingPlugin, asks_by_another_object_if_the_first_is_gone) {
  const auto found = read(json::array({widget("b")}));
  EXPECT_EQ(no_plugin_step(found, "uid-a").action, Action::probe);
}

TEST(MissingPlugin, is_said_again_after_a_change_but_not_on_objects_that_are_being_deleted) {
  json changed = widget("a");
  changed = after(changed, no_plugin_request(widgets, read(json::array({changed}))[0], today));
  changed["metadata"]["generation"] = 4;
  json deleted = widget("b");
  deleted["metadata"]["deletionTimestamp"] = "2024-01-01T00:00:00Z";
  const auto found = read({changed, deleted});
  EXPECT_THAT(names_of(no_plugin_step(found, "")), testing::ElementsAre("a"));
}

TEST(MissingPlugin, shows_in_conditions_and_in_the_column_phase) {
  const json object = widget("a");
  const auto request = no_plugin_request(widgets, read(json::array({object}))[0], today);
  EXPECT_EQ(request.target, "/apis/sync.konductor.io/v1/namespaces/team-a/widgets/a/status");
  EXPECT_EQ(json::parse(request.body)["metadata"], json({{"resourceVersion", "7"}, {"uid", "uid-a"}}));
  const json stored = after(object, request);
  for (const auto& [type, status] : {std::pair{"Ready", "False"}, std::pair{"Stalled", "True"}}) {
    const json* condition = kube::condition_of(stored, type);
    ASSERT_NE(condition, nullptr) << type;
    EXPECT_EQ((*condition)["status"], status);
    EXPECT_EQ((*condition)["reason"], "NoPlugin");
    EXPECT_THAT((*condition)["message"].get<std::string>(), testing::HasSubstr("no plugin for the kind Widget"));
  }
  EXPECT_EQ(stored["status"]["notReady"], "NoPlugin");
  EXPECT_EQ(stored["status"]["phase"], "Ready") << "what the plugin wrote stays";
}

}  // namespace
}  // namespace konductor::engine
