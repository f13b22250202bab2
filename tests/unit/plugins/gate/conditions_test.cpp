#include "world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ostream>

/// Conditions x states of what they are about: which verdict each gives, and in which words.
namespace konductor::gate_test {
namespace {

using nlohmann::json;
using testing::HasSubstr;

json condition(const char* type, const char* status = "True", const char* reason = "", const char* message = "") {
  return {{"type", type},
          {"status", status},
          {"reason", reason},
          {"message", message},
          {"lastTransitionTime", "2023-11-14T22:13:21Z"}};
}
Object with(json fields) {
  return {.fields = std::move(fields)};
}
Object job(const json& conditions, const json& more = json::object()) {
  json fields = {{"status.conditions", conditions}};
  fields.update(more);
  return with(fields);
}
Object deleted(Object object) {
  object.state = KONDUCTOR_DELETED;
  return object;
}

const json job_is = {{"job", "load"}};
const json complete = json::array({condition("SuccessCriteriaMet"), condition("Complete")});
const json failed =
    json::array({condition("FailureTarget"), condition("Failed", "True", "BackoffLimitExceeded", "too often")});
const json permits2 = {{"semaphore", "quota"}, {"permits", 2}};
const json shared_permits = {{"semaphore", "quota"}, {"namespace", "team-a"}, {"permits", 2}};
const json deployment = {{"apiVersion", "apps/v1"}, {"kind", "Deployment"}, {"name", "db"}};

json job_state(const char* state) {
  return {{"job", "load"}, {"state", state}};
}
json missing(json wanted, const char* what) {
  wanted["missing"] = what;
  return wanted;
}
json field(const char* op, const json& value) {
  json compared = {{"path", "status.n"}, {"op", op}};
  if (!value.is_null()) compared["value"] = value;
  return {{"object", deployment}, {"field", compared}};
}
Object found(json values) {
  return with({{"{.status.n}", std::move(values)}});
}

struct Row {
  const char* name;
  json condition;
  const char* about;  // as World::objects is keyed
  std::vector<Object> objects;
  const char* phase;  // of a Gate with this condition alone
  const char* words;
};
void PrintTo(const Row& row, std::ostream* out) {
  *out << row.name;
}

const char* const load = "jobs/load";
const char* const quota = "semaphores/quota";
const char* const shared_quota = "semaphores/team-a/quota";
const char* const hidden = "it does not exist, or its spec.allowedNamespaces does not include namespace ns";
const char* const db = "Deployment/db";
const char* const web = "Pod/app=web";
const json all_web = {{"object", {{"apiVersion", "v1"}, {"kind", "Pod"}, {"selector", "app=web"}}},
                      {"condition", {{"type", "Ready"}}}};

Object web_pod(const char* name, const char* ready) {
  return {
      .fields = {{"status.conditions", json::array({condition("Ready", ready, "Why")})}}, .uid = name, .name = name};
}
Object phase_is(const char* phase, const json& conditions = json::array()) {
  return with({{"status.phase", phase}, {"status.conditions", conditions}});
}

json empty_but(const char* type, const char* status) {
  return {
      {"type", type}, {"status", status}, {"reason", nullptr}, {"message", nullptr}, {"lastTransitionTime", nullptr}};
}

const Row rows[] = {
    {"job_complete", job_is, load, {job(complete)}, "Open", "Job load is complete"},
    {"job_complete_after_failures", job_is, load, {job(complete, {{"status.failed", 3}})}, "Open", "is complete"},
    {"job_running",
     job_is,
     load,
     {job(json::array(), {{"spec.completions", 5}, {"status.succeeded", 3}})},
     "Waiting",
     "Job load: 3 of 5 completions"},
    {"job_with_failed_pods",
     job_is,
     load,
     {job(json::array(), {{"status.failed", 2}})},
     "Waiting",
     "Job load: 0 of 1 completions, 2 pods failed"},
    {"job_about_to_complete", job_is, load, {job(json::array({condition("SuccessCriteriaMet")}))}, "Waiting", "0 of 1"},
    {"job_about_to_fail", job_is, load, {job(json::array({condition("FailureTarget")}))}, "Waiting", "0 of 1"},
    {"job_suspended",
     job_is,
     load,
     {job(json::array({condition("Suspended")}), {{"spec.suspend", true}})},
     "Waiting",
     "Job load is suspended"},
    {"job_without_status", job_is, load, {with(json::object())}, "Waiting", "0 of 1 completions"},
    {"job_failed", job_is, load, {job(failed)}, "Failed", "Job load failed: BackoffLimitExceeded: too often"},
    {"job_absent", job_is, load, {}, "Waiting", "there is no Job load"},
    {"job_not_known_yet", job_is, load, {answer(KONDUCTOR_UNSYNCED)}, "Waiting", "not known yet"},
    {"job_deleted_when_complete", job_is, load, {deleted(job(complete))}, "Open", "Job load is complete"},
    {"job_deleted_when_failed", job_is, load, {deleted(job(failed))}, "Failed", "BackoffLimitExceeded"},
    {"job_deleted_before", job_is, load, {deleted(job(json::array()))}, "Waiting", "there is no Job load"},
    {"job_absent_and_last_seen", job_is, load, {answer(KONDUCTOR_ABSENT), deleted(job(complete))}, "Open", "complete"},
    {"failed_wanted_and_failed", job_state("Failed"), load, {job(failed)}, "Open", "BackoffLimitExceeded"},
    {"failed_wanted_and_complete", job_state("Failed"), load, {job(complete)}, "Failed", "is complete"},
    {"finished_by_failure", job_state("Finished"), load, {job(failed)}, "Open", "BackoffLimitExceeded"},
    {"finished_by_completion", job_state("Finished"), load, {job(complete)}, "Open", "is complete"},
    {"finished_not_yet", job_state("Finished"), load, {job(json::array())}, "Waiting", "0 of 1"},
    {"exists", job_state("Exists"), load, {job(json::array())}, "Open", "Job load exists"},
    {"exists_not", job_state("Exists"), load, {}, "Waiting", "there is no Job load"},
    {"missing_passes", missing(job_is, "Pass"), load, {}, "Open", "there is no Job load"},
    {"missing_passes_but_it_is_there", missing(job_is, "Pass"), load, {job(json::array())}, "Waiting", "0 of 1"},
    {"missing_fails", missing(job_is, "Fail"), load, {}, "Failed", "there is no Job load"},
    {"missing_is_not_unknown", missing(job_is, "Fail"), load, {answer(KONDUCTOR_UNSYNCED)}, "Waiting", "not known yet"},
    {"permits_free", permits2, quota, {with({{"spec.permits", 5}, {"status.available", 2}})}, "Open", "2 of 5"},
    {"permits_in_use",
     permits2,
     quota,
     {with({{"spec.permits", 5}, {"status.available", 1}})},
     "Waiting",
     "Semaphore quota: 1 of 5 permits are free, 2 must be"},
    {"more_permits_than_there_are",
     permits2,
     quota,
     {with({{"spec.permits", 1}, {"status.available", 1}})},
     "Waiting",
     "1 of 1 permits"},
    {"one_permit_if_none_is_named",
     {{"semaphore", "quota"}},
     quota,
     {with({{"spec.permits", 5}, {"status.available", 1}})},
     "Open",
     "1 of 5"},
    {"permits_of_another_namespace",
     shared_permits,
     shared_quota,
     {with({{"spec.permits", 5}, {"status.available", 2}})},
     "Open",
     "Semaphore team-a/quota: 2 of 5"},
    {"permits_that_are_not_shared",
     shared_permits,
     shared_quota,
     {answer(KONDUCTOR_ABSENT, hidden)},
     "Waiting",
     "Semaphore team-a/quota: it does not exist, or its spec.allowedNamespaces does not include namespace ns"},
    {"permits_that_are_not_shared_are_missing",
     missing(shared_permits, "Fail"),
     shared_quota,
     {answer(KONDUCTOR_ABSENT, hidden)},
     "Failed",
     "Semaphore team-a/quota: it does not exist, or"},
    {"permits_of_another_namespace_in_short",
     {{"for", "sem/team-a/quota=2"}},
     shared_quota,
     {with({{"spec.permits", 5}, {"status.available", 1}})},
     "Waiting",
     "Semaphore team-a/quota: 1 of 5"},
    {"object_of_another_namespace",
     {{"object", {{"kind", "Widget"}, {"name", "w"}}}, {"namespace", "team-a"}},
     "Widget/team-a/w",
     {with(json::object())},
     "Open",
     "Widget team-a/w exists"},
    {"job_of_another_namespace",
     {{"for", "job/team-a/load"}},
     "jobs/team-a/load",
     {answer(KONDUCTOR_FORBIDDEN, "only in their own namespace")},
     "Waiting",
     "job/team-a/load=Complete: only in their own namespace"},
    {"new_semaphore", permits2, quota, {with({{"spec.permits", 5}})}, "Waiting", "0 of 5"},
    {"barrier_open", {{"barrier", "b"}}, "barriers/b", {phase_is("Open")}, "Open", "Barrier b is open"},
    {"barrier_waits",
     {{"barrier", "b"}},
     "barriers/b",
     {phase_is("Waiting", json::array({condition("Open", "False", "Waiting", "2 of 3 have arrived")}))},
     "Waiting",
     "Barrier b is not open: 2 of 3 have arrived"},
    {"barrier_failed",
     {{"barrier", "b"}},
     "barriers/b",
     {phase_is("Failed", json::array({condition("Failed", "True", "TimedOut", "2 of 3 had arrived")}))},
     "Failed",
     "Barrier b has failed: 2 of 3 had arrived"},
    {"lease_available", {{"lease", "l"}}, "leases/l", {phase_is("Available")}, "Open", "Lease l is not held"},
    {"lease_held",
     {{"lease", "l"}},
     "leases/l",
     {with({{"status.phase", "Held"}, {"status.holder", "ann"}})},
     "Waiting",
     "Lease l is held by ann"},
    {"lease_revoking_is_held",
     {{"lease", "l"}, {"state", "Held"}},
     "leases/l",
     {phase_is("Revoking")},
     "Open",
     "is held"},
    {"lease_held_wanted",
     {{"lease", "l"}, {"state", "Held"}},
     "leases/l",
     {phase_is("Available")},
     "Waiting",
     "not held"},
    {"gate_open", {{"gate", "other"}}, "gates/other", {phase_is("Open")}, "Open", "Gate other is open"},
    {"gate_failed", {{"gate", "other"}}, "gates/other", {phase_is("Failed")}, "Failed", "Gate other has failed"},
    {"gate_without_status", {{"gate", "other"}}, "gates/other", {with(json::object())}, "Waiting", "is not open"},
    {"condition_true",
     {{"object", deployment}, {"condition", {{"type", "available"}}}},
     db,
     {with({{"status.conditions", json::array({condition("Available", "True", "Minimum")})}})},
     "Open",
     "Minimum"},
    {"condition_whose_controller_leaves_fields_empty",
     {{"object", deployment}, {"condition", {{"type", "Available"}}}},
     db,
     {with({{"status.conditions", json::array({empty_but("Available", "True")})}})},
     "Open",
     "Deployment db: Available is True"},
    {"condition_false",
     {{"object", deployment}, {"condition", {{"type", "Available"}}}},
     db,
     {with({{"status.conditions", json::array({condition("Available", "False", "Unavailable", "secret")})}})},
     "Waiting",
     "Deployment db: Available is not True: Unavailable"},
    {"condition_false_wanted",
     {{"object", deployment}, {"condition", {{"type", "Available"}, {"status", "False"}}}},
     db,
     {with({{"status.conditions", json::array({condition("Available", "False")})}})},
     "Open",
     "is False"},
    {"condition_not_there",
     {{"object", deployment}, {"condition", {{"type", "Available"}}}},
     db,
     {with(json::object())},
     "Waiting",
     "is not True"},
    {"object_exists", {{"object", deployment}}, db, {with(json::object())}, "Open", "Deployment db exists"},
    {"all_of_a_selection", all_web, web, {web_pod("web-0", "True"), web_pod("web-1", "True")}, "Open", "Ready is True"},
    {"one_of_a_selection_is_not",
     all_web,
     web,
     {web_pod("web-0", "True"), web_pod("web-1", "False"), web_pod("web-2", "True")},
     "Waiting",
     "Pod web-1: Ready is not"},
    {"empty_selection", all_web, web, {}, "Waiting", "there is no Pod app=web"},
    {"too_many",
     all_web,
     web,
     {answer(KONDUCTOR_TOO_MANY, "more than 1000 objects")},
     "Waiting",
     "more than 1000 objects"},
    {"forbidden",
     {{"object", deployment}},
     db,
     {answer(KONDUCTOR_FORBIDDEN, "get deployments.apps")},
     "Waiting",
     "get deployments.apps"},
    {"unknown_kind",
     {{"object", deployment}},
     db,
     {answer(KONDUCTOR_NOT_INSTALLED, "no such kind")},
     "Waiting",
     "no such kind"},
    {"malformed",
     {{"object", deployment}},
     db,
     {answer(KONDUCTOR_MALFORMED, "no such path")},
     "Waiting",
     "no such path"},
    {"field_equal", field("=", "yes"), db, {found({"yes"})}, "Open", "= yes holds"},
    {"field_equal_number", field("=", 3), db, {found({3})}, "Open", "= 3 holds"},
    {"field_equal_boolean", field("=", "true"), db, {found({true})}, "Open", "holds"},
    {"field_not_equal", field("!=", "yes"), db, {found({"no"})}, "Open", "!= yes holds"},
    {"field_less", field("<", 10), db, {found({9})}, "Open", "holds"},
    {"field_not_less", field("<", 10), db, {found({10})}, "Waiting", "does not hold"},
    {"field_less_or_equal", field("<=", 10), db, {found({10})}, "Open", "holds"},
    {"field_greater", field(">", 9), db, {found({10})}, "Open", "holds"},
    {"field_greater_or_equal_quantity", field(">=", "10Gi"), db, {found({"10240Mi"})}, "Open", "holds"},
    {"field_text_has_no_size", field(">", 9), db, {found({"many"})}, "Waiting", "does not hold"},
    {"field_matches_nothing", field("!=", "x"), db, {found(json::array())}, "Waiting", "matches nothing"},
    {"field_two_values", field("=", 1), db, {found({1, 1})}, "Open", "holds"},
    {"field_two_values_one_differs", field("=", 1), db, {found({1, 2})}, "Waiting", "does not hold"},
    {"field_is_a_list", field("=", 1), db, {found(json::array({{1, 2}}))}, "Waiting", "is a list or an object"},
    {"field_exists", field("Exists", nullptr), db, {found(json::array({{1, 2}}))}, "Open", "exists"},
    {"field_exists_not", field("Exists", nullptr), db, {found(json::array())}, "Waiting", "matches nothing"},
    {"field_is_gone", field("DoesNotExist", nullptr), db, {found(json::array())}, "Open", "matches nothing"},
    {"field_is_not_gone", field("DoesNotExist", nullptr), db, {found({1})}, "Waiting", "exists"},
};

class GateCondition : public testing::TestWithParam<Row> {};

TEST_P(GateCondition, has_this_verdict) {
  const Row& row = GetParam();
  World world{.spec = {{"conditions", json::array({row.condition})}}};
  if (!row.objects.empty()) world.objects[row.about] = row.objects;
  const Shown shown = decide(world);
  ASSERT_EQ(shown.returned, 0);
  EXPECT_EQ(shown.phase(), row.phase) << shown.status;
  EXPECT_THAT(shown.status["results"][0].value("message", ""), HasSubstr(row.words));
  EXPECT_EQ(shown.status["results"][0]["met"], shown.phase() == "Open");
  EXPECT_EQ(shown.needs, std::vector<std::string>{row.about});
  EXPECT_EQ(shown.status.dump().find("secret"), std::string::npos) << "a field that its author may not read";
}

INSTANTIATE_TEST_SUITE_P(Gate, GateCondition, testing::ValuesIn(rows),
                         [](const auto& param) { return std::string(param.param.name); });

}  // namespace
}  // namespace konductor::gate_test
