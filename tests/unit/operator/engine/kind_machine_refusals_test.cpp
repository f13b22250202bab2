// Who claims stand for, where the API server refuses to say, or to have it written down.
#include "participants_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST_F(KindMachineParticipants, that_cannot_be_found_out_for_now_are_asked_for_again_and_never_guessed) {
  begin({a});
  auto question = sent.at(0);
  for (int round = 0; round < 12; ++round) {
    if (round % 3 == 0) bench.refuse(question, 500, "InternalError");
    if (round % 3 == 1) bench.throttle(question, 1);
    if (round % 3 == 2) bench.lose(question);
    EXPECT_THAT(about(work()), IsEmpty()) << "not at once";
    const auto again = within(seconds{6});
    ASSERT_THAT(about(again), ElementsAre("GET pods/pod-p1")) << round;
    question = again[0];
  }
  bench.answer(question, owned("p1", "train"));
  auto job = only();
  bench.refuse(job, 503, "ServiceUnavailable");
  const auto again = within(seconds{6});
  ASSERT_THAT(about(again), ElementsAre("GET jobs/train"));
  bench.answer(again[0], job_of(1));
  EXPECT_EQ(body(only())["status"]["participant"], "uid-train");
}

// Ticket a hears on its own status why nobody knows who it stands for.
void expect_told(KindMachineParticipants& world, const std::string& reason, const std::string& words) {
  const auto told = world.only();
  ASSERT_EQ(about(told), "PATCH tickets/a/status");
  const auto condition = body(told)["status"]["conditions"][0];
  EXPECT_FALSE(body(told)["status"].contains("participant"));
  EXPECT_EQ(condition["status"], "Unknown");
  EXPECT_EQ(condition["reason"], reason);
  EXPECT_THAT(condition["message"].get<std::string>(), HasSubstr(words));
  world.a = world.bench.store(told, world.a, 300);
}

TEST_F(KindMachineParticipants, whose_pods_may_not_be_read_are_told_so_and_counted_once_that_is_mended) {
  begin({a});
  bench.refuse(sent.at(0), 403, "Forbidden", "pods \"pod-p1\" is forbidden");
  ASSERT_NO_FATAL_FAILURE(expect_told(*this, "PodsForbidden", "pods \"pod-p1\" is forbidden"));
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(about(within(milliseconds{4900})), IsEmpty());
    const auto again = within(milliseconds{200});
    ASSERT_THAT(about(again), ElementsAre("GET pods/pod-p1")) << "and it is told once";
    i < 2 ? bench.refuse(again[0], 403, "Forbidden") : bench.answer(again[0], indexed("p1", "row", 0));
  }
  const auto write = only();
  EXPECT_EQ(body(write)["status"], json::parse(R"({"participant": "uid-row/0", "conditions": []})"));
}

TEST_F(KindMachineParticipants, in_doubt_leave_what_others_say_of_the_claim) {
  const json mine = {{"type", "Mine"}, {"status", "True"}, {"reason", "R"}, {"message", "m"}};
  a["status"]["conditions"] = json::array({mine});
  begin({a});
  bench.refuse(sent.at(0), 403, "Forbidden");
  const auto told = only();
  ASSERT_THAT(body(told)["status"]["conditions"], testing::SizeIs(2));
  EXPECT_EQ(body(told)["status"]["conditions"][0], mine);
  bench.store(told, a, 300);
  const auto again = within(seconds{6});
  bench.answer(again.at(0), indexed("p1", "row", 0));
  EXPECT_EQ(body(only())["status"]["conditions"], json::array({mine}));
}

TEST_F(KindMachineParticipants, whose_job_may_not_be_read_are_not_guessed_but_asked_for_again) {
  begin({a});
  bench.answer(sent.at(0), owned("p1", "train"));
  bench.refuse(only(), 403, "Forbidden", "jobs.batch \"train\" is forbidden");
  ASSERT_NO_FATAL_FAILURE(expect_told(*this, "JobsForbidden", "jobs.batch \"train\" is forbidden"));
  EXPECT_EQ(arrived(), 0);
  const auto b = Ticket{.name = "b", .rv = 310, .pod = "p2"}.object();
  bench.ticket(b);
  const auto other = only();
  ASSERT_EQ(about(other), "GET pods/pod-p2") << "one of an Indexed Job needs no Job";
  bench.answer(other, indexed("p2", "row", 0));
  bench.store(only(), b, 320);
  EXPECT_EQ(arrived(), 1);
  const auto again = within(seconds{6});
  ASSERT_THAT(about(again), ElementsAre("GET jobs/train"));
  bench.answer(again[0], job_of(1));
  EXPECT_EQ(body(only())["status"], json::parse(R"({"participant": "uid-train", "conditions": []})"));
}

TEST_F(KindMachineParticipants, whose_pods_may_not_be_read_hold_up_their_own_namespace_alone) {
  const auto elsewhere = [](json object) {
    object["metadata"]["namespace"] = "other";
    return object;
  };
  begin({a}, {elsewhere(Widget{.name = "z", .uid = "z-1"}.object())});
  bench.refuse(sent.at(0), 403, "Forbidden");
  work();
  bench.ticket(Ticket{.name = "b", .rv = 310, .pod = "p2"}.object());
  bench.ticket(elsewhere(Ticket{.name = "c", .rv = 320, .widget = "z", .pod = "p3"}.object()));
  std::vector<std::string> asked;
  for (const auto& out : bench.work())
    if (about(out).starts_with("GET")) asked.push_back(out.request.target);
  EXPECT_THAT(asked, ElementsAre("/api/v1/namespaces/other/pods/pod-p3"));
}

TEST_F(KindMachineParticipants, whose_pods_may_be_read_again_are_all_asked_for_once_one_was_answered) {
  begin({a});
  bench.refuse(sent.at(0), 403, "Forbidden");
  for (const char* name : {"b", "c"}) bench.ticket(Ticket{.name = name, .rv = 310, .pod = name}.object());
  const auto questions_within = [this](kube::Duration time) {
    std::vector<engine::Outgoing> questions;
    for (const auto end = bench.now.mono + time; bench.now.mono < end;) {
      for (const auto& out : within(end - bench.now.mono)) {
        if (about(out).starts_with("GET")) questions.push_back(out);
        if (about(out).starts_with("PATCH")) bench.lose(out);
      }
    }
    return questions;
  };
  const auto first = questions_within(seconds{9});
  ASSERT_THAT(first, testing::SizeIs(1)) << "one finds out for all";
  bench.not_found(first[0]);
  EXPECT_THAT(questions_within(seconds{6}), testing::SizeIs(2));
}

TEST_F(KindMachineParticipants, of_a_crowd_whose_pods_may_not_be_read_are_not_all_asked_for_all_the_time) {
  std::vector<json> tickets;
  for (int i = 0; i < 300; ++i)
    tickets.push_back(Ticket{.name = "t" + std::to_string(i), .pod = "p" + std::to_string(i)}.object());
  begin(tickets);
  const auto questions = [](const auto& all) {
    return std::ranges::count_if(all, [](const auto& out) { return about(out).starts_with("GET pods/"); });
  };
  auto asked = questions(sent);
  for (int turn = 0; turn < 1000 && !sent.empty(); ++turn) {
    for (const auto& out : sent) {
      if (about(out).starts_with("GET")) bench.refuse(out, 403, "Forbidden");
      if (about(out).starts_with("PATCH")) bench.lose(out);
    }
    sent = work();
    asked += questions(sent);
  }
  EXPECT_LE(asked, 32);
}

TEST_F(KindMachineParticipants, that_nobody_lets_be_written_down_are_told_of_where_people_wait) {
  const auto ready = [this] { return condition_of(w, "Ready"); };
  begin({a, Ticket{.name = "b"}.object()});
  bench.answer(sent.at(0), indexed("p1", "row", 3));
  bench.refuse(only(), 403, "Forbidden", "admission webhook \"no.example.com\" denied the request");
  settle(bench.work_within(seconds{2}));
  EXPECT_EQ(ready()["status"], "False");
  EXPECT_EQ(ready()["reason"], "ParticipantsUnknown");
  EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("1 ticket cannot be counted yet"));
  EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("no.example.com"));
  EXPECT_EQ(w["status"]["arrived"], 1) << "the others are counted all the same";
  const auto again = within(seconds{6});
  ASSERT_THAT(about(again), ElementsAre("PATCH tickets/a/status"));
  bench.store(again[0], a, 300);
  EXPECT_EQ(arrived(), 2);
  EXPECT_EQ(ready()["status"], "True");
}

}  // namespace
}  // namespace konductor::test
