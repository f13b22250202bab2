// Integer and duration fields of claims, as Jobs, Pods and rules set them.
#include "jobs/claims/claim_fields.hpp"

#include "jobs/claims/managed_claim.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::jobs::fields_test {
namespace {

using core::Action;
using core::ValueType;
using nlohmann::json;
using testing::HasSubstr;

/// A stair's claim needs a step. Only the verb `skip` sets the debt. A heap has units that are called like the step.
std::vector<core::KindDeclaration> make_kinds() {
  std::vector<core::KindDeclaration> kinds(2);
  auto& stair = kinds[0];
  stair.names.singular = stair.primitive_field = "stair";
  stair.claim_spec_schema = R"({"required": ["step", "load"], "properties": {"step": {"minimum": 1},
      "load": {"default": 5}, "rest": {}, "timeout": {}, "debt": {"title": "ttl"}}})";
  stair.claim_fields = {{"spec.step", ValueType::integer},  {"spec.load", ValueType::integer},
                        {"spec.rest", ValueType::duration}, {"spec.timeout", ValueType::duration},
                        {"spec.debt", ValueType::integer},  {"spec.ttl", ValueType::duration}};
  const std::vector<core::FlagDeclaration> flags = {
      {"nth", "", "", "spec.step", ValueType::integer, true, 0, 99},
      {"load", "", "", "spec.load", ValueType::integer},
      {"rest", "", "", "spec.rest", ValueType::duration, false, 1'000'000, 172'800'000'000},
      {"limit", "", "", "spec.timeout", ValueType::duration},
      {"life", "", "", "spec.ttl", ValueType::duration}};
  stair.commands = {{Action::acquire, "skip", "", {flags[0], {"debt", "", "", "spec.debt", ValueType::integer}}, {}},
                    {Action::run, "run", "", flags, {}}};
  kinds[1].names.singular = "heap";
  kinds[1].units_field = "step";
  return kinds;
}
const auto kinds = make_kinds();

/// The keys of `annotations` lack the prefix.
Workload job(const StringMap& annotations) {
  Workload made;
  made.name = {"ns", "j"};
  made.uid = "j1";
  made.suspended = true;
  made.labels[annotations.contains("for") ? wait_label : "sync.konductor.io/stair"] = "s";
  for (const auto& [key, value] : annotations) made.annotations[prefix + key] = value;
  return made;
}

std::string summary_of(const Workload& workload) {
  const Requirements found = requirements_of(workload, kinds);
  std::string text = found.event ? found.event->message : "";
  for (const auto& requirement : found.all)
    for (const auto& [name, value] : requirement.fields) text.append(name).append("=").append(value).append(";");
  for (const auto& setting : found.overruled) text += " not " + setting;
  return text;
}

json claim_of(const StringMap& annotations) {
  const Workload workload = job(annotations);
  json claim = json::parse(create_claim(workload, requirements_of(workload, kinds).all.at(0), {}, {}).body);
  claim["metadata"].update({{"uid", "c1"}, {"resourceVersion", "1"}, {"creationTimestamp", "2030-01-01T00:00:00Z"}});
  return claim;
}

bool matches(const json& claim, const StringMap& annotations) {
  const auto managed = parse_managed_claim(claim, kinds[0]);
  EXPECT_TRUE(managed);
  return managed && is_for(*managed, requirements_of(job(annotations), kinds).all.at(0));
}

TEST(ClaimNumbers, come_from_annotations_and_list_items) {
  const std::vector<std::pair<StringMap, std::string>> cases = {
      {{{"step", " +02\n"}, {"rest", "1D"}, {"load", "-5000000000"}}, "load=-5000000000;rest=24h;step=2;"},
      {{{"step", "2"}, {"stair-step", "3"}, {"rest", "5m"}, {"stair-rest", ""}}, "step=3;"},
      {{{"for", "stair/s,step=4, stair/t,--nth=5,rest=90s"}, {"step", "2"}}, "step=4;rest=1m30s;step=5;"},
      {{{"step", "2"}, {"debt", "7"}, {"stair-debt", "x"}, {"ttl", "1h"}}, "step=2;"},
      {{{"step", "2"}, {"timeout", "1h"}}, "step=2;"},
      {{{"step", "2"}, {"timeout", "1h"}, {"stair-timeout", "1m"}}, "step=2;timeout=1m;"},
      {{{"for", "stair/s,step=1, heap/h"}, {"step", "500"}}, "step=1;"}};
  for (const auto& [annotations, expected] : cases) EXPECT_EQ(summary_of(job(annotations)), expected);
}

TEST(ClaimNumbers, that_are_missing_or_malformed_are_named_with_their_annotation) {
  const std::vector<std::pair<StringMap, std::string>> cases = {
      {{}, "stair s needs the field step: set the annotation sync.konductor.io/step to a whole number from 1 to 99"},
      {{{"step", "2"}, {"stair-step", ""}}, "set the annotation sync.konductor.io/stair-step to"},
      {{{"for", "stair/s, heap/h"}, {"step", "2"}}, "set the annotation sync.konductor.io/stair-step to"},
      {{{"for", "stair/s,step="}, {"step", "2"}}, "set step= in the annotation sync.konductor.io/for to"},
      {{{"step", "0"}}, "annotation sync.konductor.io/step is \"0\": write a whole number from 1 to 99"},
      {{{"step", "100"}}, "step is \"100\""},
      {{{"step", "2.0"}}, "step is \"2.0\""},
      {{{"step", ""}}, "step is \"\""},
      {{{"step", "1"}, {"load", "99999999999999999999"}}, "write a whole number"},
      {{{"step", "1"}, {"rest", "30"}}, "rest is \"30\": write a duration from 1s to 48h"},
      {{{"for", "stair/s,step=two"}}, "with \"step=two\": the step is \"two\": write a whole number"},
      {{{"for", "stair/s,step=1,debt=1"}}, "takes only step=VALUE, load=VALUE, rest=VALUE, timeout=VALUE here"}};
  for (const auto& [annotations, words] : cases) EXPECT_THAT(summary_of(job(annotations)), HasSubstr(words));
}

TEST(ClaimNumbers, need_a_flag_in_every_verb_that_claims_if_there_is_no_run) {
  auto kind = kinds[0];
  kind.commands[1].action = Action::hold;
  EXPECT_THAT(settable_fields(kind), testing::ElementsAre(testing::Field(&SettableField::name, "step")));
}

TEST(ClaimNumbers, are_written_with_their_type_and_matched_by_their_value) {
  const json claim = claim_of({{"step", "2"}, {"rest", "60m"}});
  EXPECT_EQ(claim["spec"]["step"], 2);
  EXPECT_EQ(claim["spec"]["rest"], "1h");
  EXPECT_FALSE(claim["spec"].contains("load"));
  EXPECT_TRUE(matches(claim, {{"step", "02"}, {"rest", "3600s"}}));
  EXPECT_FALSE(matches(claim, {{"step", "3"}, {"rest", "1h"}}));
  EXPECT_FALSE(matches(claim, {{"step", "2"}}));
  EXPECT_FALSE(matches(claim, {{"step", "2"}, {"rest", "1h"}, {"load", "1"}}));
}

TEST(ClaimNumbers, keep_claims_across_an_upgrade_and_a_rollback) {
  json claim = claim_of({{"step", "2"}, {"rest", "1h"}});
  json& annotations = claim["metadata"]["annotations"];
  for (const json& value : json::parse(annotations[job_fields_annotation].get<std::string>()))
    EXPECT_FALSE(value.is_string()) << "release 0.5.0 compares all strings";
  annotations.erase(job_fields_annotation);  // as release 0.5.0 wrote it
  EXPECT_TRUE(matches(claim, {{"step", "7"}}));
}

/// A Pod with the rules a and b. Its author asks for the stair too, unless `annotations` is empty.
std::string under_rules(const StringMap& annotations, const std::vector<std::string>& rules) {
  Workload pod = job(annotations);
  pod.type = &pod_type();
  pod.labels.clear();
  if (!annotations.empty()) pod.scheduling_gates = {"stair.sync.konductor.io/s"};
  char name = 'a';
  for (const std::string& terms : rules)
    pod.annotations[pod.scheduling_gates.emplace_back(std::string(imposed_prefix) + name++)] = terms;
  return summary_of(pod);
}

TEST(ClaimNumbers, of_a_rule_never_fall_back_to_the_default) {
  EXPECT_EQ(under_rules({{"step", "1"}}, {"stair/s,step=1,load=9"}), "load=9;step=1;");
  EXPECT_EQ(under_rules({{"step", "1"}, {"load", "1"}}, {"stair/s,step=1,load=9"}),
            "load=9;step=1; not load=1 for stair s");
  EXPECT_EQ(under_rules({{"step", "1"}, {"load", "1"}}, {"stair/s,step=1"}), "step=1; not load=1 for stair s");
  EXPECT_EQ(under_rules({}, {"stair/s,step=1,load=9", "stair/s,step=1,rest=1m"}), "load=9;rest=1m;step=1;");
}

TEST(ClaimNumbers, that_rules_cannot_agree_on_keep_the_pod_gated) {
  EXPECT_THAT(under_rules({}, {"stair/s"}), HasSubstr("rule a: stair s needs the field step: add ,step=VALUE"));
  EXPECT_THAT(under_rules({{"step", "2"}}, {"stair/s,step=1"}),
              HasSubstr(R"(this rule sets step to "1", and the Pod to "2". Give the Pod the rule's value)"));
  EXPECT_THAT(under_rules({}, {"stair/s,step=1,load=1", "stair/s,step=1,load=2"}),
              HasSubstr(R"(rule b: a Pod takes stair s once, but this rule sets load to "2", and rule a to "1". Ask)"));
}

}  // namespace
}  // namespace konductor::jobs::fields_test
