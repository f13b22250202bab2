#include "gate/short_form.hpp"

#include "gate/codec.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

/// "KIND/NAME=STATE" and "KIND/NAME:CONDITION", also as people mistype them.
namespace konductor::gate {
namespace {

struct Written {
  const char* text;
  const char* kind;
  const char* name;
  const char* wanted;  // the condition, the field, or the state, and its value
};

TEST(GateShortForm, reads_what_people_write) {
  const Written cases[] = {
      {"job/data-loader=Complete", "Job", "data-loader", "Complete"},
      {"job/data-loader", "Job", "data-loader", "Complete"},
      {"jobs/data-loader=failed", "Job", "data-loader", "Failed"},
      {"Job/data-loader:Complete", "Job", "data-loader", "Complete"},
      {"job.batch/data-loader=FINISHED", "Job", "data-loader", "Finished"},
      {"jobs.v1.batch/a=Complete", "Job", "a", "Complete"},
      {"Job.Batch/a", "Job", "a", "Complete"},
      {" job/a\r\n", "Job", "a", "Complete"},
      {"jobs.v1.batch/a:Suspended", "jobs.v1.batch", "a", "Suspended=True"},
      {"gates.v1.sync.konductor.io/g=Waiting", "gates.v1.sync.konductor.io", "g", "{.status.phase}=Waiting"},
      {"job/a:{.status.succeeded}=1", "Job", "a", "{.status.succeeded}=1"},
      {"cm/a:{data.x}=='a, b'", "cm", "a", "{.data.x}=a, b"},
      {"cm/a:{.data['}=']}=a=b", "cm", "a", "{.data['}=']}=a=b"},
      {"deploy/a: Available = true", "deploy", "a", "Available=True"},
      {"cm/a:{.data.x}=v1+b+failOn:{.data.y}", "cm", "a", "{.data.x}=v1+b"},
      {"job/a=Exists", "Job", "a", "Exists"},
      {"semaphore/api-quota=2", "Semaphore", "api-quota", "2"},
      {"sem/api-quota", "Semaphore", "api-quota", "1"},
      {"semaphore.sync.konductor.io/q=12", "Semaphore", "q", "12"},
      {"barrier/b", "Barrier", "b", "Open"},
      {"gate/g:Open", "Gate", "g", "Open"},
      {"lease/l", "Lease", "l", "Available"},
      {"lease/l=held", "Lease", "l", "Held"},
      {"lease.coordination.k8s.io/l=Exists", "lease.coordination.k8s.io", "l", ""},
      {"deployment/db:Available", "deployment", "db", "Available=True"},
      {"deployment.apps/db:Available=false", "deployment.apps", "db", "Available=False"},
      {"deployments.v1.apps/db:Available=Unknown", "deployments.v1.apps", "db", "Available=Unknown"},
      {"pvc/data=Bound", "pvc", "data", "{.status.phase}=Bound"},
      {"pvc/data=exists", "pvc", "data", ""},
      {"cluster/db.example:cnpg.io/Ready", "cluster", "db.example", "cnpg.io/Ready=True"},
  };
  for (const Written& written : cases) {
    const Condition read = parse_condition(written.text);
    const std::string tested = read.check.type + read.check.path;
    EXPECT_EQ(read.error, std::nullopt) << written.text;
    EXPECT_EQ(read.kind, written.kind) << written.text;
    EXPECT_EQ(read.name, written.name) << written.text;
    EXPECT_EQ(tested + (tested.empty() ? "" : "=") + read.check.value, written.wanted) << written.text;
  }
}

TEST(GateShortForm, has_another_namespace_before_the_name) {
  const Written cases[] = {
      {"semaphore/team-a/api-quota=2", "team-a", "api-quota", "semaphore/team-a/api-quota=2"},
      {"Gates/team-a/loaded", "team-a", "loaded", "gate/team-a/loaded=Open"},
      {"widget/team-a/w:Ready", "team-a", "w", "widget/team-a/w:Ready"},
      {"widget/w:example.com/Ready", "", "w", "widget/w:example.com/Ready"},
      {"widget/team-a/w/x=Exists", "team-a", "w/x", "widget/team-a/w/x=Exists"},
      {"widget//w=Exists", "", "/w", "widget//w=Exists"},
  };
  for (const auto& [written, ns, name, text] : cases) {
    const Condition read = parse_condition(written);
    EXPECT_EQ(read.ns, ns) << written;
    EXPECT_EQ(read.name, name) << written;
    EXPECT_EQ(read.text, text) << written;
    EXPECT_EQ(read.error, std::nullopt) << written;
  }
  EXPECT_THAT(parse_condition("semaphore/team-a/=2").error, testing::Optional(testing::HasSubstr("neither")));
}

TEST(GateShortForm, says_what_is_wrong) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "neither KIND/NAME=STATE nor KIND/NAME:CONDITION"},
      {"data-loader", "neither"},
      {"/data-loader", "neither"},
      {"job/", "neither"},
      {"job/=Complete", "neither"},
      {"job=Complete", "neither"},
      {"job/a=Done", "for a Job write one of Complete, Failed, Finished, Exists"},
      {"job/a:Suspended", "for a Job write one of"},
      {"semaphore/q=two", "for a Semaphore write how many permits must be free"},
      {"semaphore/q=0", "how many permits"},
      {"semaphore/q=99999999999999999999", "how many permits"},
      {"barrier/b=Waiting", "for a Barrier write one of Open"},
      {"jobs.v1.batch/a=Done", "for a Job write one of"},
      {"cronjob/nightly", "a CronJob is never ready or complete"},
      {"cj/nightly:Ready", "a CronJob is never ready or complete"},
      {"pod:Ready", "without /NAME it needs a selector"},
      {"condition=Ready", "this is kubectl's form"},
      {"delete", "this is kubectl's form"},
      {"cm/a:{.data.x", "a { or a quotation mark that is not closed"},
      {"cm/a:{.data['x]}", "a quotation mark that is not closed"},
      {"cm/a:{.data.x}=", "add a value after ="},
      {"cm/a:{.data.x}=>1", "after the path write"},
      {"cm/a:{.data.x}yes", "after the path write"},
      {"cm/a={.data.x}", "write a path after a colon, in braces"},
      {"cm/a:.data.x=1", "write a path after a colon, in braces"},
      {"cm/a:{.data.x}=1,job/b", "more than one condition"},
      {"deployment/db:", "add what to wait for"},
      {"deployment/db=", "add what to wait for"},
      {"deployment/db:Available=Yes", "True, False or Unknown"},
      {"deployment/db:=True", "True, False or Unknown"},
      {"job/a,job/b", "more than one condition: add an entry to conditions for each (kondctl: repeat --for)"},
      {"job/a=Complete,job/b=Complete", "more than one condition"},
      {"pvc/a=Bound, pvc/b=Bound", "more than one condition"},
      {"a,b", "more than one condition"},
      {"+failOn=Lost", "neither"},
      {"widget/w+failOn", "after +failOn write =PHASE"},
      {"widget/w+failOn=", "after +failOn write =PHASE"},
      {"widget/w+failOnLost", "after +failOn write =PHASE"},
      {"widget/w+failOn=Deleted", "after +failOn write =PHASE"},
      {"widget/w+failOn:Synced=No", "in +failOn: a condition is True, False or Unknown"},
      {"widget/w:{.a}+failOn=Lost,Failed", "repeat +failOn"},
      {"job/a=Finished+failOn=Failed", "a Job has no phase: write +failOn:Failed"},
      {"w/w+failOn=1+failOn=2+failOn=3+failOn=4+failOn=5+failOn=6+failOn=7+failOn=8+failOn=9", "at most 8 times"},
  };
  for (const auto& [text, words] : cases)
    EXPECT_THAT(parse_condition(text).error, testing::Optional(testing::HasSubstr(words))) << text;
}

TEST(GateShortForm, results_name_each_condition_once) {
  for (const char* text : {"Job/a", "jobs/a=complete", "job.batch/a:Complete"})
    EXPECT_EQ(parse_condition(text).text, "job/a=Complete") << text;
  EXPECT_EQ(parse_condition("Job/a+failOn:Suspended").text, "job/a=Complete+failOn:Suspended");
  EXPECT_EQ(parse_condition("widget+failOn=Lost", "a=b").text, "widget+failOn=Lost -l a=b");
  const auto spec = parse_spec(R"({"conditions": [{"job": "a"}, {"semaphore": "q", "permits": 2}, {"lease": "l"},
    {"object": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "db"}, "field": {"path": "status.n", "op": ">=", "value": 2}},
    {"object": {"kind": "Secret", "name": "db"}, "field": {"path": "data.x", "op": "Exists"}}]})");
  EXPECT_EQ(spec.error, std::nullopt);
  std::vector<std::string> texts;
  for (const Condition& condition : spec.conditions) texts.push_back(condition.text);
  EXPECT_THAT(texts, testing::ElementsAre("job/a=Complete", "semaphore/q=2", "lease/l=Available",
                                          "Deployment/db {.status.n} >= 2", "Secret/db {.data.x} Exists"));
}

}  // namespace
}  // namespace konductor::gate
