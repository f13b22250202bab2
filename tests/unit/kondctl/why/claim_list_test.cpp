// One list, as `kondctl run --with` and as the annotation `for` read it.
#include "jobs/claims/requirements.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::kondctl::test {
namespace {

using ListCases = std::vector<std::pair<std::string, std::string>>;

std::vector<core::KindDeclaration> kinds_for_lists() {
  core::KindDeclaration kind = widget_kind();
  kind.identity_field = "tag";
  kind.claim_spec_schema =
      R"({"properties": {"tag": {"type": "string"}, "side": {"type": "string", "enum": ["Left", "FarRight"]}}})";
  kind.claim_fields = {{"spec.tag"}, {"spec.side", core::ValueType::string, {"Left", "FarRight"}}};
  auto& flags = kind.commands.at(1).flags;
  flags.push_back({"tag", "TAG", "whose", "spec.tag"});
  for (const char* side : {"left", "far-right"})
    flags.push_back({side, "", "where", "spec.side", core::ValueType::boolean});
  core::KindDeclaration observing = mobile_kind();
  observing.for_job.word = "below";
  return {kind, observing};
}

/// Returns "NAME UNITS [TAG] [SIDE]".
std::string claim_in_short(const kube::NamespacedName& name, std::int64_t units, const nlohmann::json& spec) {
  std::string text = fmt::format("{} {}", kube::to_string(name), units);
  for (const char* field : {"tag", "side"})
    if (spec.contains(field)) text += " [" + spec.at(field).get<std::string>() + "]";
  return text;
}

std::string read_as_flag(const std::string& list) {
  const auto declared = kinds_for_lists();
  const std::vector<std::string> args = {"widget", "run", "m", "--with", list, "--", "true"};
  const CommandLine line = parse_command_line(args, declared);
  if (const auto* early_exit = std::get_if<EarlyExit>(&line)) return early_exit->err;
  std::vector<std::string> all;
  for (const ActionOptions& one : std::get<Invocation>(line).if_action()->with) {
    const nlohmann::json spec = compose_change(one.fields).value("spec", nlohmann::json::object());
    all.push_back(claim_in_short({one.name_ns.value_or(""), one.name}, spec.value("size", 1), spec));
  }
  return fmt::to_string(fmt::join(all, "; "));
}

std::string read_as_annotation(const std::string& list) {
  const auto declared = kinds_for_lists();
  jobs::Workload listing;
  listing.suspended = true;
  listing.pods = 7;
  listing.labels[jobs::wait_label] = "true";
  listing.annotations[jobs::for_annotation] = list;
  const jobs::Requirements found = jobs::requirements_of(listing, declared);
  std::vector<std::string> all;
  for (const jobs::Requirement& one : found.all)
    all.push_back(claim_in_short({one.ns, one.primitive}, one.units, nlohmann::json(one.fields)));
  return (found.event ? found.event->message : "") + fmt::to_string(fmt::join(all, "; "));
}

TEST(ClaimList, means_the_same_in_the_flag_and_in_the_annotation) {
  const ListCases cases = {// Release 0.4.0 took these in both places,
                           {"widget/a", "a 1"},
                           {" widget/team/a=2\r\n,", "team/a 2"},
                           {"widget/a=2, tag=X/y=z", "a 2 [X/y=z]"},
                           {"widget/a,tag=widget/b", "a 1 [widget/b]"},
                           {"widget/a,tag=verbatim:$X", "a 1 [$X]"},
                           // these only in the flag,
                           {"Widgets/a,left", "a 1 [Left]"},
                           {"wg/a,--far-right=true,size=3", "a 3 [FarRight]"},
                           {"widget.sync.konductor.io/a", "a 1"},
                           // and these only in the annotation.
                           {"widget/a,side=left", "a 1 [Left]"},
                           {"widget/a,Side=FarRight,TAG=x", "a 1 [x] [FarRight]"},
                           {"widget/a,tag=x, widget/b=2,tag=y", "a 1 [x]; b 2 [y]"}};
  for (const auto& [list, meaning] : cases) {
    EXPECT_EQ(read_as_flag(list), meaning) << list;
    EXPECT_EQ(read_as_annotation(list), meaning) << list;
  }
}

TEST(ClaimList, keeps_the_forms_that_only_the_flag_has) {
  const ListCases cases = {{"widget / a = +2 , tag = x y", "a 2 [x y]"},
                           {"widget/a,tag=x widget/b", "a 1 [x widget/b]"},
                           {"widget/a,tag={x,left", "a 1 [{x] [Left]"},
                           {"widget/a,left=false", "a 1"}};
  for (const auto& [list, meaning] : cases) EXPECT_EQ(read_as_flag(list), meaning) << list;
}

TEST(ClaimList, keeps_the_forms_that_only_the_annotation_has) {
  const ListCases cases = {{",widget/a tag=x\nwidget/b,,", "a 1 [x]; b 1"},
                           {"widget/a,tag=x widget/b", "a 1 [x]; b 1"},
                           {"widget/a,tag={x, y}", "a 1 [{x, y}]"},
                           {"widget/a=pods,tag=,side=", "a 7"}};
  for (const auto& [list, meaning] : cases) EXPECT_EQ(read_as_annotation(list), meaning) << list;
}

TEST(ClaimList, is_refused_with_the_cause) {
  struct Refusal {
    const char* list;
    const char* of_flag;
    const char* of_annotation;
  };
  for (const auto& [list, of_flag, of_annotation] :
       std::vector<Refusal>{{" ", "write KIND/NAME", "is empty"},
                            {"left,widget/a", "write KIND/NAME", "must follow"},
                            {"widget/a,job/x", "can be held", "move it to the annotation sync.konductor.io/below"},
                            {"widget/a,b", "comes KIND/NAME", "as KIND/NAME"},
                            {"widget/a,tag", "tag=VALUE", "tag=VALUE"},
                            {"widget/a,size", "size=VALUE", "a whole number"},
                            {"widget/a,side=up", "left, far-right", "Left or FarRight"},
                            {"widget/a,left=no", "true or false", "side=VALUE"},
                            {"widget/a,left,side=FarRight", "exclude each other", "has one already"}}) {
    EXPECT_THAT(read_as_flag(list), testing::HasSubstr(of_flag)) << list;
    EXPECT_THAT(read_as_annotation(list), testing::HasSubstr(of_annotation)) << list;
  }
  EXPECT_THAT(read_as_annotation("widget/a=2,size=3"), testing::HasSubstr("has one already"));
}

}  // namespace
}  // namespace konductor::kondctl::test
