// Who claims stand for, where that is not sure or cannot be found out.
#include "participants_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <ostream>
#include <string>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct Doubtful {
  const char* name;
  json pod;
  const char* why;
};
void PrintTo(const Doubtful& one, std::ostream* out) {
  *out << one.name;
}

struct KindMachineDoubt : KindMachineParticipants, testing::WithParamInterface<Doubtful> {};

TEST_P(KindMachineDoubt, counts_the_pod_and_says_so) {
  const auto& one = GetParam();
  begin({a});
  bench.answer(sent.at(0), one.pod);
  const auto next = only();
  ASSERT_EQ(about(next), "PATCH tickets/a/status");
  const auto status = body(next)["status"];
  EXPECT_EQ(status["participant"], "p1");
  EXPECT_EQ(status["conditions"][0]["type"], "Participant");
  EXPECT_EQ(status["conditions"][0]["status"], "False");
  EXPECT_EQ(status["conditions"][0]["reason"], "PodIsParticipant");
  EXPECT_THAT(status["conditions"][0]["message"].get<std::string>(), HasSubstr(one.why));
  bench.store(next, a, 300);
  EXPECT_EQ(arrived(), 1);
}

const Doubtful doubtful[] = {
    {"bare_pod", pod("p1", 50), "belongs to no Job"},
    {"unknown_controller", owned("p1", "web", "Workflow"), "belongs to Workflow web"},
    {"job_of_no_name", owned("p1", "train/status"), "belongs to a Job with an invalid name or UID"},
    {"job_of_no_uid", owned("p1", std::string(99, 'x')), "belongs to a Job with an invalid name or UID"},
};
INSTANTIATE_TEST_SUITE_P(Each, KindMachineDoubt, testing::ValuesIn(doubtful),
                         [](const auto& test) { return test.param.name; });

/// A claim that is not counted, and hears why once, with what to do.
struct KindMachineLost : KindMachineParticipants {
  json ready() const { return condition_of(w, "Ready"); }
  void expect_told(const engine::Outgoing& told, const std::string& why, const char* reason = "PodGone") {
    ASSERT_EQ(about(told), "PATCH tickets/a/status");
    const auto status = body(told)["status"];
    EXPECT_FALSE(status.contains("participant"));
    EXPECT_EQ(status["conditions"][0]["type"], "Participant");
    EXPECT_EQ(status["conditions"][0]["status"], "Unknown");
    EXPECT_EQ(status["conditions"][0]["reason"], reason);
    EXPECT_THAT(
        status["conditions"][0]["message"].get<std::string>(),
        testing::AllOf(HasSubstr(why), HasSubstr("create another ticket that names"), HasSubstr("spec.person")));
    a = bench.store(told, a, 300);
    EXPECT_EQ(arrived(), 0);
    EXPECT_EQ(ready()["reason"], "ParticipantsUnknown");
    EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("1 of them will never be counted"));
    EXPECT_THAT(about(within(minutes{10})), IsEmpty()) << "it is asked for and told once";
  }
};

TEST_F(KindMachineLost, is_not_counted_where_its_pod_is_gone) {
  begin({a});
  bench.not_found(sent.at(0));
  expect_told(only(), "pod pod-p1 was deleted before");
}

TEST_F(KindMachineLost, is_not_counted_where_another_pod_has_its_name) {
  begin({a});
  auto another = indexed("p1", "row", 1);
  another["metadata"]["uid"] = "p9";
  bench.answer(sent.at(0), another);
  expect_told(only(), "a new one has its name");
}

TEST_F(KindMachineLost, is_not_asked_for_by_a_name_that_no_pod_can_have) {
  for (const char* name : {"", "pod-p1/log", "..", "POD", "pod p1"}) {
    bench = KindBench(counting_widgets());
    w = Widget{.limit = 100}.object();
    a = Ticket{.name = "a", .pod = "p1"}.object();
    a["spec"]["pod"]["name"] = name;
    begin({a});
    ASSERT_THAT(about(sent), ElementsAre("PATCH tickets/a/status")) << name;
    expect_told(sent[0], "not a valid name of a Pod");
  }
}

TEST_F(KindMachineLost, is_not_lost_where_another_claim_of_its_pod_shows_who_it_was) {
  auto before = Ticket{.name = "before", .pod = "p1", .status = {{"participant", "uid-row/3"}}}.object();
  begin({before, a});
  bench.not_found(sent.at(0));
  const auto write = only();
  EXPECT_EQ(body(write)["status"], json({{"participant", "uid-row/3"}}));
  bench.store(write, a, 300);
  EXPECT_EQ(arrived(), 1);
}

TEST_F(KindMachineLost, is_not_found_by_what_another_claim_of_its_pod_says_itself) {
  auto before = Ticket{.name = "before", .pod = "p1"}.object();
  before["spec"]["person"] = "ann";
  begin({before, a});
  bench.not_found(sent.at(0));
  const auto told = only();
  ASSERT_EQ(about(told), "PATCH tickets/a/status");
  EXPECT_FALSE(body(told)["status"].contains("participant")) << "its retry does not say that it is ann";
  EXPECT_EQ(body(told)["status"]["conditions"][0]["reason"], "PodGone");
  bench.store(told, a, 300);
  EXPECT_EQ(arrived(), 1);
}

TEST_F(KindMachineLost, is_not_counted_where_the_job_of_its_pod_is_gone) {
  begin({a});
  bench.answer(sent.at(0), owned("p1", "train"));
  bench.not_found(only());
  expect_told(only(), "Job train was deleted before", "JobGone");
}

TEST_F(KindMachineLost, is_not_counted_where_another_job_has_that_name) {
  begin({a});
  bench.answer(sent.at(0), owned("p1", "train"));
  bench.answer(only(), job_of(1, "x"));
  expect_told(only(), "Job train was deleted, and a new one has its name", "JobGone");
}

TEST_F(KindMachineLost, by_its_job_says_nothing_of_other_pods) {
  begin({a});
  bench.answer(sent.at(0), owned("p1", "train"));
  bench.not_found(only());
  bench.store(only(), a, 300);
  bench.ticket(Ticket{.name = "b", .rv = 310, .pod = "p2"}.object());
  bench.answer(only(), owned("p2", "train"));
  const auto question = only();
  ASSERT_EQ(about(question), "GET jobs/train");
  bench.answer(question, job_of(1));
  EXPECT_EQ(body(only())["status"]["participant"], "uid-train");
}

TEST_F(KindMachineLost, is_not_lost_where_its_job_was_counted_by_a_former_pod) {
  const auto before = Ticket{.name = "before", .pod = "p0", .status = {{"participant", "uid-train"}}}.object();
  begin({before, a});
  bench.answer(sent.at(0), owned("p1", "train"));
  bench.not_found(only());
  const auto write = only();
  EXPECT_EQ(body(write)["status"], json({{"participant", "uid-train"}}));
  bench.store(write, a, 300);
  EXPECT_EQ(arrived(), 1) << "the same one";
}

TEST_F(KindMachineLost, is_not_found_by_whoever_takes_the_uid_of_its_job_for_a_name) {
  auto before = Ticket{.name = "before", .pod = "p0"}.object();
  before["spec"]["person"] = "uid-train";
  begin({before, a});
  bench.answer(sent.at(0), owned("p1", "train"));
  bench.not_found(only());
  EXPECT_EQ(body(only())["status"]["conditions"][0]["reason"], "JobGone");
}

TEST_F(KindMachineLost, by_its_job_stays_so_for_the_next_operator) {
  a["status"] = {{"conditions", {{{"type", "Participant"}, {"status", "Unknown"}, {"reason", "JobGone"}}}}};
  begin({a});
  EXPECT_THAT(about(sent), IsEmpty());
  EXPECT_EQ(arrived(), 0);
  EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("the Job of its pod pod-p1 was deleted before"));
}

TEST_F(KindMachineLost, is_not_yet_who_was_refused_to_the_operator_before) {
  a["status"] = {{"conditions", {{{"type", "Participant"}, {"status", "Unknown"}, {"reason", "PodsForbidden"}}}}};
  begin({a});
  EXPECT_THAT(about(sent), ElementsAre("GET pods/pod-p1"));
  EXPECT_EQ(arrived(), 0);
  EXPECT_THAT(ready()["message"].get<std::string>(),
              HasSubstr("ns/a: the API server refused the lookup; the operator tries"));
}

TEST_F(KindMachineLost, is_told_again_where_that_write_failed) {
  begin({a});
  bench.not_found(sent.at(0));
  bench.lose(only());
  const auto again = within(seconds{6});
  ASSERT_THAT(about(again), ElementsAre("PATCH tickets/a/status"));
  EXPECT_EQ(body(again[0])["status"]["conditions"][0]["reason"], "PodGone");
}

TEST_F(KindMachineLost, stays_so_for_the_next_operator) {
  a["status"] = {{"conditions", {{{"type", "Participant"}, {"status", "Unknown"}, {"reason", "PodGone"}}}}};
  begin({a, Ticket{.name = "b"}.object()});
  EXPECT_THAT(about(sent), IsEmpty());
  EXPECT_EQ(arrived(), 1);
  EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("1 ticket cannot be counted yet"));
  EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("its pod pod-p1 was deleted before"));
}

TEST_F(KindMachineLost, stays_explained_until_the_next_operator_has_found_out_itself) {
  const json stored = {{"type", "Ready"},
                       {"status", "False"},
                       {"reason", "ParticipantsUnknown"},
                       {"message", "get pods ns/pod-p1: the server failed"},
                       {"observedGeneration", 1},
                       {"lastTransitionTime", "1970-01-01T00:40:00Z"}};
  w["status"]["conditions"] = json::array({stored});
  begin({a});
  ASSERT_THAT(about(sent), ElementsAre("GET pods/pod-p1"));
  EXPECT_EQ(arrived(), 0);
  EXPECT_EQ(ready(), stored);
  bench.answer(sent[0], indexed("p1", "row", 3));
  bench.store(only(), a, 300);
  EXPECT_EQ(arrived(), 1);
  EXPECT_EQ(ready()["status"], "True");
}

TEST_F(KindMachineLost, holds_up_no_time) {
  w["spec"] = {{"limit", 1}, {"deadline", 3001 * std::int64_t{1'000'000}}};
  begin({a});
  bench.not_found(sent.at(0));
  bench.store(only(), a, 300);
  EXPECT_THAT(about(within(seconds{5})), IsEmpty());
  EXPECT_EQ(w["status"]["phase"], "Failed");
}

TEST_F(KindMachineLost, is_heard_of_once_it_is_deleted_no_more) {
  begin({a});
  bench.not_found(sent.at(0));
  a = bench.store(only(), a, 300);
  EXPECT_THAT(about(within(seconds{3})), IsEmpty());
  EXPECT_EQ(ready()["status"], "False");
  bench.ticket_gone(a, 400);
  EXPECT_THAT(about(within(seconds{3})), IsEmpty());
  EXPECT_EQ(ready()["status"], "True");
}

constexpr const char* no_right =
    "tickets.sync.konductor.io \"a\" is forbidden: User \"op\" cannot patch resource \"tickets/status\" in API group "
    "\"sync.konductor.io\" in the namespace \"ns\"";

/// Twenty that are found out, and none that may be written down.
struct KindMachineUnwritable : KindMachineLost {
  static constexpr int size = 20;
  std::vector<std::string> patched_within(kube::Duration time, const std::string& words) {
    std::vector<std::string> patches;
    const auto end = bench.now.mono + time;
    while (bench.now.mono < end) {
      for (const auto& out : settle(bench.work_within(end - bench.now.mono))) answer(out, words, patches);
    }
    return patches;
  }
  void answer(const engine::Outgoing& out, const std::string& words, std::vector<std::string>& patches) {
    const auto what = about(out);
    if (what.starts_with("GET pods/pod-")) {
      const auto uid = what.substr(std::string("GET pods/pod-").size());
      return bench.answer(out, indexed(uid, "row", std::stoi(uid)));
    }
    patches.push_back(what);
    const auto name = what.substr(std::string("PATCH tickets/").size(), 3);
    if (!words.empty()) return bench.refuse(out, 403, "Forbidden", words);
    bench.store(out, tickets.at(name), ++rv);
  }
  KindMachineUnwritable() {
    std::vector<json> all;
    for (int i = 0; i < size; ++i) {
      const auto name = std::to_string(100 + i);
      all.push_back(Ticket{.name = name, .pod = name}.object());
      tickets[name] = all.back();
    }
    begin(all);
    for (const auto& out : sent) answer(out, no_right, first);
  }
  std::map<std::string, json> tickets;
  std::vector<std::string> first;
};

TEST_F(KindMachineUnwritable, are_not_all_written_again_and_again) {
  patched_within(seconds{10}, no_right);
  EXPECT_LE(patched_within(seconds{60}, no_right).size(), 13U) << "one each five seconds";
  EXPECT_EQ(ready()["reason"], "ParticipantsUnknown");
  EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("20 tickets cannot be counted yet"));
  EXPECT_THAT(ready()["message"].get<std::string>(), HasSubstr("allows patch on tickets/status"));
}

TEST_F(KindMachineUnwritable, are_all_written_soon_after_that_was_mended) {
  patched_within(seconds{10}, no_right);
  EXPECT_EQ(patched_within(seconds{7}, "").size(), std::size_t{size});
  EXPECT_EQ(arrived(), size);
}

TEST_F(KindMachineUnwritable, one_by_one_hold_up_no_other) {
  patched_within(seconds{7}, "");
  std::vector<std::string> patches;
  for (const char* name : {"200", "201"}) {
    tickets[name] = Ticket{.name = name, .rv = 5000, .pod = name}.object();
    bench.ticket(tickets[name]);
  }
  for (const auto& out : work()) answer(out, "", patches);
  const auto writes = work();
  ASSERT_THAT(about(writes), ElementsAre("PATCH tickets/200/status", "PATCH tickets/201/status"));
  answer(writes[0], "admission webhook \"no.example.com\" denied the request", patches);
  tickets["202"] = Ticket{.name = "202", .rv = 5001, .pod = "202"}.object();
  bench.ticket(tickets["202"]);
  for (const auto& out : work()) answer(out, "", patches);
  EXPECT_THAT(about(work()), testing::Contains("PATCH tickets/202/status"));
}

}  // namespace
}  // namespace konductor::test
