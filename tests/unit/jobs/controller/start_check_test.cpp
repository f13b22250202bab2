// Jobs whose start the API server refuses.
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test::starts {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;
using namespace std::chrono_literals;

constexpr const char* no_dry_run = R"(admission webhook "old.example.com" does not support dry run)";
constexpr const char* unreachable = R"(Internal error occurred: failed calling webhook "w": connection refused)";
constexpr const char* removal = "DELETE tickets/nightly-w-j1";

core::KindDeclaration rates() {
  auto kind = widgets();
  kind.use_within = kube::Duration{5s}.count();
  return kind;
}

json fresh_grant() {
  json ticket = KeptTicket{.phase = "Granted"}.object();
  ticket["spec"]["requestedAt"] = "1970-01-01T00:50:00.000000Z";
  return ticket;
}

class RefusingBench : public JobBench {
 public:
  explicit RefusingBench(const core::KindDeclaration& kind = widgets()) : JobBench({kind}) { passes_dry_runs = false; }

  /// Lets the time pass, and refuses each start. Returns the other writes, of which a create gets no answer.
  std::vector<std::string> refuse_for(kube::Duration time) {
    std::vector<std::string> writes;
    for (const auto end = now.mono + time; now.mono < end; pass(100ms)) {
      for (const auto& out : work()) {
        const json patch = body(out);
        if (is_dry_run(out)) {
          refuse(out, status, "", dry_run_words);
        } else if (out.request.method == kube::Method::get) {
          answer(out, fresh_grant());
        } else if (about(out) != "PATCH jobs/nightly") {
          writes.push_back(about(out));
          if (out.request.method != kube::Method::post)
            answer(out, patched(fresh_grant(), patch.is_object() ? patch.dump() : "{}", 301));
        } else if (patch.contains("spec") || refuses_marks) {
          refuse(out, status, "", start_words);
        } else {
          writes.push_back("mark " + patch["metadata"]["annotations"][jobs::started_annotation].get<std::string>());
          const json marked = patched(JobObject{}.object(), out.request.body, 400);
          job(marked);
          answer(out, marked);
        }
      }
    }
    return writes;
  }

  int status = 403;
  std::string dry_run_words = "not today";
  std::string start_words = "not today";
  bool refuses_marks = false;
};

TEST(StartCheck, comes_before_the_claim_and_adds_nothing_to_the_handoff) {
  RefusingBench bench;
  bench.start({JobObject{}.object()});
  const auto dry = bench.only();
  ASSERT_TRUE(is_dry_run(dry));
  EXPECT_FALSE(body(dry)["metadata"].contains("resourceVersion"));
  bench.answer(dry, patched(JobObject{}.object(), dry.request.body, 200));
  const auto asks = bench.only();
  ASSERT_EQ(about(asks), "POST tickets") << "the answer shows a running Job, which is not stored";
  bench.answer(asks, fresh_grant());
  bench.answer(bench.only(), fresh_grant());
  const auto real = bench.only();
  EXPECT_FALSE(is_dry_run(real));
  for (const json& change : json::diff(body(dry), body(real)))
    EXPECT_TRUE(change["op"] == "replace" || change["path"] == "/metadata/resourceVersion") << change;
}

TEST(StartCheck, keeps_a_refused_job_from_asking_until_a_dry_run_passes) {
  for (const auto& [status, words] :
       {std::pair(403, "no constraint"), {422, "too long"}, {500, R"(admission webhook "w" denied)"}}) {
    RefusingBench bench;
    bench.status = status;
    bench.dry_run_words = words;
    bench.start({JobObject{}.object()});
    EXPECT_THAT(bench.refuse_for(2s), IsEmpty());
    EXPECT_THAT(bench.events, IsEmpty());
    EXPECT_THAT(bench.refuse_for(2min), IsEmpty());
    EXPECT_THAT(bench.events, ElementsAre(AllOf(StartsWith("Warning StartRefused: "), HasSubstr(words))));
    EXPECT_THAT(bench.notes, ElementsAre(AllOf(StartsWith("StartRefused: "), HasSubstr(words))));
    EXPECT_THAT(bench.machine.blocked_workloads(),
                ElementsAre(testing::Field(&jobs::BlockedWorkloads::refusal, HasSubstr(words))));
    bench.passes_dry_runs = true;
    EXPECT_THAT(bench.refuse_for(31s), ElementsAre("POST tickets"));
  }
}

TEST(StartCheck, lets_a_job_ask_in_its_order_after_a_dry_run_without_a_verdict) {
  for (const auto& [status, words] : {std::pair(500, unreachable), {503, "starting"}, {429, "too many"}}) {
    RefusingBench bench;
    bench.start({JobObject{}.object(), JobObject{.name = "newer", .uid = "j2", .rv = 201}.object()});
    const auto dry = bench.work();
    ASSERT_EQ(dry.size(), 2U);
    bench.answer(dry[1], json::object());
    bench.refuse(dry[0], status, "", words);
    std::string holders;
    for (const auto& out : bench.work()) holders += body(out)["spec"]["holder"].get<std::string>() + ";";
    EXPECT_EQ(holders, "job/nightly;job/newer;") << words;
  }
}

TEST(StartCheck, only_reserves_a_rate_while_a_webhook_is_unreachable) {
  RefusingBench bench(rates());
  bench.start({JobObject{}.object()});
  bench.refuse(bench.only(), 500, "InternalError", unreachable);
  EXPECT_EQ(body(bench.only())["metadata"]["annotations"][core::intent_annotation], "Reserve");
}

TEST(StartCheck, keeps_a_grant_for_a_minute_while_a_webhook_is_unreachable) {
  RefusingBench bench;
  bench.status = 500;
  bench.start_words = bench.dry_run_words = unreachable;
  bench.start({JobObject{}.object()}, {fresh_grant()});
  EXPECT_THAT(bench.refuse_for(59s), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre(AllOf(StartsWith("Warning RequestFailed"), HasSubstr("connection refused"))));
  EXPECT_THAT(bench.refuse_for(11s), ElementsAre("mark t1", removal));
  EXPECT_THAT(bench.events.back(), StartsWith("Warning StartRefused"));
}

TEST(StartCheck, starts_within_two_seconds_when_the_webhook_is_back) {
  RefusingBench bench;
  bench.status = 500;
  bench.start_words = bench.dry_run_words = unreachable;
  bench.start({JobObject{}.object()}, {fresh_grant()});
  bench.refuse_for(30s);
  bench.passes_dry_runs = true;
  bench.pass(2s);
  EXPECT_EQ(body(bench.only())["spec"]["suspend"], false);
}

TEST(StartCheck, keeps_a_grant_during_an_outage_of_the_api_server_of_any_length) {
  RefusingBench bench;
  bench.start({JobObject{}.object()}, {fresh_grant()});
  bench.refuse_for(100ms);
  bench.status = 503;
  EXPECT_THAT(bench.refuse_for(4min), IsEmpty());
}

TEST(StartCheck, quotes_new_words_only_if_they_stay) {
  RefusingBench bench;
  bench.start({JobObject{}.object()});
  bench.refuse_for(1min);
  for (const char* words : {"request 1", "request 2", "too long", "too long", "too long"}) {
    bench.dry_run_words = words;
    bench.refuse_for(30s);
  }
  EXPECT_THAT(bench.notes, ElementsAre(HasSubstr("not today"), HasSubstr("too long")));
}

TEST(StartCheck, lets_a_job_ask_if_a_webhook_allows_no_dry_run) {
  RefusingBench bench;
  bench.start({JobObject{}.object()});
  bench.refuse(bench.only(), 400, "BadRequest", no_dry_run);
  EXPECT_EQ(about(bench.only()), "POST tickets");
}

TEST(StartCheck, keeps_the_order_of_jobs_unless_an_answer_takes_a_second) {
  for (const bool is_slow : {false, true}) {
    RefusingBench bench;
    bench.start({JobObject{}.object(), JobObject{.name = "newer", .uid = "j2", .rv = 201}.object()});
    const auto dry = bench.work();
    ASSERT_EQ(dry.size(), 2U);
    bench.answer(dry[1], json::object());
    EXPECT_THAT(bench.work(), IsEmpty());
    if (is_slow) bench.pass(1s);
    if (!is_slow) bench.answer(dry[0], json::object());
    std::string holders;
    for (const auto& out : bench.work()) holders += body(out)["spec"]["holder"].get<std::string>() + ";";
    EXPECT_EQ(holders, is_slow ? "job/newer;" : "job/nightly;job/newer;");
  }
}

TEST(StartCheck, lets_the_next_job_with_the_same_needs_pass_a_refused_one) {
  RefusingBench bench;
  JobObject job{.labels = {{jobs::wait_label, "true"}}, .annotations = {{jobs::for_annotation, "widget/v, widget/w"}}};
  const json first = job.object();
  job.name = job.uid = "newer";
  bench.start({first, job.object()});
  const auto dry = bench.work();
  ASSERT_EQ(dry.size(), 2U) << "the second Job has its dry run before its turn";
  bench.refuse(dry[0], 403, "Forbidden");
  bench.answer(dry[1], json::object());
  EXPECT_THAT(bench.refuse_for(5s), ElementsAre("POST tickets"));
}

TEST(StartCheck, gives_a_grant_back_only_when_the_mark_is_stored) {
  RefusingBench bench;
  bench.refuses_marks = true;
  bench.start({JobObject{}.object()}, {fresh_grant()});
  EXPECT_THAT(bench.refuse_for(6min), ElementsAre("PATCH tickets/nightly-w-j1")) << "it is renewed";
  EXPECT_THAT(bench.events, ElementsAre(StartsWith("Warning StartRefused")));
  bench.pass(20min);
  bench.refuse_for(1s);
  EXPECT_EQ(bench.events.size(), 2U) << "Events expire";
  bench.refuses_marks = false;
  EXPECT_THAT(bench.refuse_for(2min), ElementsAre("mark t1", removal));
}

TEST(StartCheck, takes_no_further_unit_of_a_rate_whatever_dry_runs_say) {
  for (const std::string words : {"not today", no_dry_run, ""}) {
    RefusingBench bench(rates());
    bench.dry_run_words = words;
    bench.passes_dry_runs = words.empty();
    bench.start({JobObject{}.object()}, {fresh_grant()});
    EXPECT_THAT(bench.refuse_for(1min), ElementsAre("mark t1", removal)) << words;
    bench.pass(24h);
    EXPECT_THAT(bench.refuse_for(1min), IsEmpty()) << words;
    EXPECT_THAT(bench.notes, AllOf(Not(IsEmpty()), Each(HasSubstr("not today"))));
    EXPECT_EQ(testing::Value(bench.notes, Contains(HasSubstr("create it again"))), words != "not today");
  }
}

TEST(StartCheck, tries_again_after_a_pause_if_only_real_starts_are_refused) {
  RefusingBench bench;
  bench.passes_dry_runs = true;
  bench.start({JobObject{}.object()}, {fresh_grant()});
  EXPECT_THAT(bench.refuse_for(30s), ElementsAre("mark t1", removal));
  EXPECT_THAT(bench.refuse_for(1min), ElementsAre("POST tickets"));
}

TEST(StartCheck, lets_a_refused_job_fail_at_its_timeout_with_the_words_of_the_refusal) {
  RefusingBench bench;
  bench.start({JobObject{.created_s = 3000, .annotations = {{jobs::timeout_annotation, "1m"}}}.object()});
  bench.refuse_for(1min);
  const auto end = bench.only();
  EXPECT_EQ(about(end), "PATCH jobs/nightly/status");
  EXPECT_THAT(end.request.body, AllOf(HasSubstr("WaitTimedOut"), HasSubstr("not today")));
}

}  // namespace
}  // namespace konductor::test::starts
