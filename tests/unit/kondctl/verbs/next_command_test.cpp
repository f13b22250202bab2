// The advice that follows a missing object, a refused spec, and a plugin that is not loaded.
#include "kondctl/verbs/missing_object.hpp"
#include "kondctl/verbs/spec_warning.hpp"
#include "kondctl/verbs/unloaded_plugins.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

TEST(CreateCommand, has_the_required_flags_and_selects_the_same_cluster) {
  core::KindDeclaration kind = widget_kind();
  EXPECT_EQ(create_command(kind, {"team", "q"}, {}), "") << "the kind has no such command";
  std::vector<core::FlagDeclaration> flags = kind.commands[0].flags;
  flags.front().required = flags.back().required = true;
  kind.commands.push_back({core::Action::create, "make", "Make one", flags, {}});
  EXPECT_EQ(create_command(kind, {"team", "q"}, {}), "kondctl widget make q -n team --size N --loud");
  GlobalOptions global;
  global.kubeconfig = "my config";
  global.context = "prod";
  kind.yields_name = true;
  EXPECT_EQ(create_command(kind, {"team", "q"}, global),
            "kondctl widget.sync.konductor.io make q -n team --kubeconfig 'my config' --context prod --size N --loud");
}

std::string warning_after(const Result<core::Plan>& plan, core::KindDeclaration kind = widget_kind()) {
  kind.decide = [&plan](const core::Observation& seen) {
    EXPECT_EQ(seen.state, "{}") << "only the spec is judged";
    return plan;
  };
  const auto object = nlohmann::json::parse(R"({"spec": {"size": 0}, "status": {"state": {"old": 1}}, "metadata":
      {"namespace": "team", "name": "q", "uid": "u", "resourceVersion": "1", "generation": 1,
       "creationTimestamp": "2024-01-15T10:30:00Z"}})");
  return find_spec_warning(kind, object, {}).value_or("");
}

core::Plan plan_with_condition(core::PlanCondition condition) {
  core::Plan plan;
  plan.conditions.push_back(std::move(condition));
  return plan;
}

TEST(SpecWarning, names_the_cause_and_the_command) {
  using core::ConditionStatus;
  const std::string expected =
      "widget team/q cannot work with this spec: too small. To correct it, run `kubectl edit "
      "widgets.sync.konductor.io q -n team`";
  EXPECT_EQ(warning_after(std::unexpected(Error{Errc::invalid, "too small"})), expected);
  EXPECT_EQ(warning_after(plan_with_condition({"Stalled", ConditionStatus::true_, "Size", "too small"})), expected);
  EXPECT_EQ(warning_after(plan_with_condition({"Ready", ConditionStatus::false_, "InvalidSpec", "too small"})),
            expected);
  core::KindDeclaration kind = widget_kind();
  kind.commands.push_back({core::Action::set, "change", "Change one", {}, {}});
  EXPECT_THAT(warning_after(std::unexpected(Error{Errc::invalid, "too small"}), kind),
              testing::HasSubstr("`kondctl widget change q -n team FLAGS`"));
}

TEST(SpecWarning, is_empty_if_the_spec_is_not_the_cause) {
  using core::ConditionStatus;
  EXPECT_EQ(warning_after(core::Plan{}), "");
  EXPECT_EQ(warning_after(std::unexpected(Error{Errc::timeout, "it hangs"})), "");
  EXPECT_EQ(warning_after(plan_with_condition({"Ready", ConditionStatus::false_, "Waiting", "for others"})), "");
  EXPECT_EQ(warning_after(plan_with_condition({"Stalled", ConditionStatus::false_, "Fine", ""})), "");
}

TEST(UnloadedPlugins, are_explained_by_the_file_of_the_wanted_kind) {
  using testing::ElementsAre;
  using testing::HasSubstr;
  const std::vector<std::string> wanted{"widget"};
  core::PluginRegistry plugins;
  plugins.refused = {{"/p/party.so", "party is bad"}, {"/p/widget.so", "widget is bad"}};
  EXPECT_THAT(explain_unloaded_plugins(plugins, wanted),
              ElementsAre("widget is bad", HasSubstr("2 plugins were refused")));
  EXPECT_THAT(explain_unloaded_plugins(plugins, {}), ElementsAre("party is bad", HasSubstr("2 plugins were refused")));
  plugins.refused.erase(plugins.refused.begin());
  plugins.empty = {"/q"};
  EXPECT_THAT(explain_unloaded_plugins(plugins, {}),
              ElementsAre("widget is bad", HasSubstr("there is no plugin in /q")));
  plugins.loaded.emplace_back();
  EXPECT_THAT(explain_unloaded_plugins(plugins, wanted), ElementsAre("widget is bad"));
  EXPECT_THAT(explain_unloaded_plugins(plugins, {}), ElementsAre());
}

}  // namespace
}  // namespace konductor::kondctl::test
