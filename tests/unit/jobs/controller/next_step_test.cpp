#include "jobs/controller/next_step.hpp"

#include "tests/unit/jobs/job_bench.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

namespace konductor::test {
namespace {

const Annotations started_with_t1 = {{"sync.konductor.io/started", "t1"}};

/// The step in words, such as "remove t1".
std::string step_of(const std::optional<JobObject>& object, const std::vector<KeptTicket>& tickets,
                    const std::vector<core::KindDeclaration>& kinds) {
  std::optional<jobs::Workload> job;
  jobs::Requirements needs;
  if (object) job = *jobs::parse_workload(object->object());
  if (job) needs = jobs::requirements_of(*job, kinds);
  std::vector<jobs::ManagedClaim> claims;
  for (const auto& ticket : tickets) claims.push_back(*jobs::parse_managed_claim(ticket.object(), kinds.front()));
  const auto step = jobs::next_step(job ? &*job : nullptr, claims, needs);
  switch (step.kind) {
    case jobs::Step::Kind::none: return "rest";
    case jobs::Step::Kind::create_claim: return "ask " + step.requirement->primitive;
    case jobs::Step::Kind::start: return "start";
    case jobs::Step::Kind::set_priority: return "reorder " + step.claim->claim.metadata.uid;
    case jobs::Step::Kind::mark_spent: return "spend " + step.claim->claim.metadata.uid;
    case jobs::Step::Kind::remove: return "remove " + step.claim->claim.metadata.uid;
    default: return "?";
  }
}

struct Case {
  const char* what;
  std::optional<JobObject> job;
  std::vector<KeptTicket> tickets;
  const char* expected;
};

void expect_steps(const std::vector<Case>& cases) {
  const std::vector kinds = {widgets()};
  for (const auto& [what, job, tickets, expected] : cases) EXPECT_EQ(step_of(job, tickets, kinds), expected) << what;
}

const KeptTicket granted_ticket{.phase = "Granted"};

TEST(NextStep, of_a_suspended_job_leads_to_its_start) {
  expect_steps({
      {"no claim", JobObject{}, {}, "ask w"},
      {"the operator has not answered", JobObject{}, {KeptTicket{}}, "rest"},
      {"it waits for its turn", JobObject{}, {KeptTicket{.phase = "Pending"}}, "rest"},
      {"refused: the operator deletes the claim later", JobObject{}, {KeptTicket{.phase = "Denied"}}, "rest"},
      {"granted", JobObject{}, {granted_ticket}, "start"},
      {"granted, and somebody deletes the claim",
       JobObject{},
       {KeptTicket{.phase = "Granted", .deleting = true}},
       "rest"},
      {"a phase that this version does not know", JobObject{}, {KeptTicket{.phase = "Strange"}}, "rest"},
      {"its priority has changed",
       JobObject{.annotations = {{jobs::priority_annotation, "-5"}}},
       {KeptTicket{.phase = "Pending"}},
       "reorder t1"},
      {"asks for nothing", JobObject{.labels = {}}, {}, "rest"},
      {"started by hand", JobObject{.suspended = false}, {}, "rest"},
  });
}

TEST(NextStep, of_a_job_that_has_started_is_to_give_back_when_it_is_over_or_suspended) {
  const JobObject runs{.suspended = false, .annotations = started_with_t1};
  auto complete = runs;
  complete.condition = "Complete";
  auto failed = runs;
  failed.condition = "Failed";
  auto deleting = runs;
  deleting.deleting = true;
  expect_steps({
      {"runs", runs, {granted_ticket}, "rest"},
      {"runs, and its labels have changed",
       JobObject{.suspended = false, .labels = {}, .annotations = started_with_t1},
       {granted_ticket},
       "rest"},
      {"complete", complete, {granted_ticket}, "remove t1"},
      {"failed", failed, {granted_ticket}, "remove t1"},
      {"being deleted", deleting, {granted_ticket}, "remove t1"},
      {"gone", std::nullopt, {granted_ticket}, "remove t1"},
      {"gone while it waited", std::nullopt, {KeptTicket{.phase = "Pending"}}, "remove t1"},
      {"suspended again", JobObject{.annotations = started_with_t1}, {granted_ticket}, "remove t1"},
      {"given back", JobObject{.annotations = started_with_t1}, {}, "ask w"},
  });
}

TEST(NextStep, reports_each_end_of_a_job_but_a_success_if_the_operator_takes_outcomes) {
  auto kind = widgets();
  kind.counts_failures = true;
  auto ticket = granted_ticket.object();
  const auto outcome_at = [&](const char* condition) {
    const std::vector claims = {*jobs::parse_managed_claim(ticket, kind)};
    const auto job = *jobs::parse_workload(JobObject{.annotations = started_with_t1, .condition = condition}.object());
    return jobs::next_step(&job, claims, {}).outcome;
  };
  EXPECT_EQ(outcome_at("Failed"), nullptr);
  ticket["status"]["takesOutcome"] = true;
  EXPECT_EQ(outcome_at("Complete"), nullptr);
  EXPECT_STREQ(outcome_at("Failed"), core::work_failed);
  EXPECT_STREQ(outcome_at(""), core::work_unknown) << "it was suspended";
}

TEST(NextStep, reports_the_outcome_of_a_suspended_job_unless_this_program_has_ended_it) {
  auto kind = widgets();
  kind.holders_report = true;
  const std::vector claims = {*jobs::parse_managed_claim(granted_ticket.object(), kind)};
  struct End {
    const char* condition;
    const char* reason;
    const char* outcome;
  };
  for (const auto& [condition, reason, outcome] : {End{"Complete", "CompletionsReached", core::work_succeeded},
                                                   {"Complete", "", core::work_succeeded},
                                                   {"FailureTarget", "BackoffLimitExceeded", core::work_failed},
                                                   {"Complete", "DoneAlready", nullptr},
                                                   {"FailureTarget", "DependencyFailed", nullptr},
                                                   {"FailureTarget", "Superseded", nullptr},
                                                   {"FailureTarget", "WaitTimedOut", nullptr}}) {
    auto object = JobObject{.annotations = started_with_t1, .condition = condition}.object();
    object["status"]["conditions"][0]["reason"] = reason;
    const auto job = *jobs::parse_workload(object);
    EXPECT_STREQ(jobs::next_step(&job, claims, {}).outcome, outcome) << reason;
  }
}

// Another replica may be about to start the Job with the same claim.
TEST(NextStep, marks_a_granted_claim_before_it_is_given_back_unused) {
  const Annotations stopped = {{"sync.konductor.io/stop", ""}};
  const JobObject wants_another{.labels = {{"sync.konductor.io/widget", "v"}}};
  expect_steps({
      {"another widget", wants_another, {granted_ticket}, "spend t1"},
      {"another widget, and not granted yet", wants_another, {KeptTicket{.phase = "Pending"}}, "remove t1"},
      {"more units", JobObject{.annotations = {{"sync.konductor.io/units", "2"}}}, {granted_ticket}, "spend t1"},
      {"stopped by its user", JobObject{.annotations = stopped}, {granted_ticket}, "spend t1"},
      {"asked back before the start", JobObject{}, {KeptTicket{.phase = "Revoking"}}, "spend t1"},
  });
}

TEST(NextStep, asks_for_several_widgets_one_after_the_other) {
  const JobObject both{.labels = {{"sync.konductor.io/wait", "true"}},
                       .annotations = {{"sync.konductor.io/for", "widget/b, widget/a"}}};
  const KeptTicket a{.uid = "ta", .widget = "a", .phase = "Granted"};
  const KeptTicket b{.uid = "tb", .widget = "b", .phase = "Granted"};
  auto b_waits = b;
  b_waits.phase = "Pending";
  auto again = both;
  again.annotations.emplace_back("sync.konductor.io/started", "ta,tb");
  const KeptTicket new_b{.uid = "tb2", .widget = "b", .phase = "Granted"};
  expect_steps({
      {"nothing", both, {}, "ask a"},
      {"the first waits", both, {KeptTicket{.uid = "ta", .widget = "a", .phase = "Pending"}}, "rest"},
      {"the first is granted", both, {a}, "ask b"},
      {"the second waits", both, {a, b_waits}, "rest"},
      {"both", both, {a, b}, "start"},
      {"suspended after a start", again, {a, b}, "remove ta"},
      {"suspended, and somebody has deleted the first", again, {b}, "remove tb"},
      {"suspended, and one was asked for again", again, {new_b}, "ask a"},
      {"suspended, and the view of one kind is old", again, {a, new_b}, "remove ta"},
  });
}

TEST(NextStep, waits_until_a_primitive_that_grants_nothing_is_open) {
  auto kind = counting_widgets();
  kind.wait.open_phase = "Open";
  const auto job = *jobs::parse_workload(JobObject{}.object());
  auto ticket = KeptTicket{}.object();
  const std::vector claims = {*jobs::parse_managed_claim(ticket, kind)};
  jobs::Requirement need{.kind = &kind, .primitive = "w"};
  using Kind = jobs::Step::Kind;
  EXPECT_EQ(jobs::next_step(&job, {}, {.all = {need}}).kind, Kind::none) << "there is no such widget yet";
  need.primitive_uid = "w-1";
  EXPECT_EQ(jobs::next_step(&job, {}, {.all = {need}}).kind, Kind::create_claim);
  EXPECT_EQ(jobs::next_step(&job, claims, {.all = {need}}).kind, Kind::none);
  need.is_open = true;
  EXPECT_EQ(jobs::next_step(&job, claims, {.all = {need}}).kind, Kind::start);
  kind.mode = core::Mode::observed;
  EXPECT_EQ(jobs::next_step(&job, {}, {.all = {need}}).kind, Kind::start);
}

TEST(NextStep, follows_the_answer_on_the_claim_that_a_widget_of_another_namespace_counts) {
  auto kind = counting_widgets();
  kind.wait.open_phase = "Open";
  const auto job = *jobs::parse_workload(JobObject{}.object());
  const jobs::Requirement need{.kind = &kind, .ns = "team-a", .primitive = "w"};
  using Kind = jobs::Step::Kind;
  EXPECT_EQ(jobs::next_step(&job, {}, {.all = {need}}).kind, Kind::create_claim)
      << "the Job cannot see whether there is such a widget";
  struct Answer {
    const char* status;
    Kind expected;
  };
  const std::vector<Answer> answers = {
      {"{}", Kind::none},
      {R"({"primitiveUID": "w-1"})", Kind::none},
      {R"({"primitiveUID": "w-1", "conditions": [{"type": "Served", "status": "False"}]})", Kind::none},
      {R"({"primitiveUID": "w-1", "conditions": [{"type": "Served", "status": "True"}]})", Kind::start},
      {R"({"phase": "Denied"})", Kind::none},
  };
  for (const auto& [status, expected] : answers) {
    auto ticket = KeptTicket{}.object();
    ticket["spec"]["namespace"] = "team-a";
    ticket["status"] = nlohmann::json::parse(status);
    const std::vector claims = {*jobs::parse_managed_claim(ticket, kind)};
    EXPECT_EQ(jobs::next_step(&job, claims, {.all = {need}}).kind, expected) << status;
  }
}

}  // namespace
}  // namespace konductor::test
