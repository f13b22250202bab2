// Joining a primitive in another namespace, where the user has no right.
#include "kondctl/protocol/wait/remote_join_machine.hpp"
#include "kube/values/time.hpp"
#include "tests/unit/kondctl/protocol/machine_world.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;

const core::KindDeclaration kind = party_kind();

/// A server with one name for a guest, and a status that the guest has after some time. Answers take a millisecond.
struct GuestServer {
  json guest = nullptr;   // null: there is none
  json status = nullptr;  // of the guest, from `status_at` on
  Duration status_at = seconds{1};
  std::optional<Duration> gone_at = {};  // somebody deletes the guest then
  json decision = nullptr;               // the condition Served, which the guest has half an hour after its watch began
  std::vector<std::string> sent = {};    // "POST", "GET", ...
  std::vector<std::string> targets = {};
  Duration elapsed{0};
  std::optional<Error> error = {};  // the result of every request from `error_from` until `error_until`
  Duration error_from{0};
  Duration error_until = Duration::max();
  std::vector<std::string> retry_notes = {};

  Result<kube::Response> execute(const kube::Request& request) {
    if (error && elapsed >= error_from && elapsed < error_until) return std::unexpected(*error);
    sent.emplace_back(to_string(request.method));
    targets.push_back(request.target);
    if (gone_at && elapsed >= *gone_at) {
      guest = nullptr;
      gone_at.reset();
    }
    if (request.method == kube::Method::post) {
      if (!guest.is_null()) return answer(409, status_of(409, "AlreadyExists", "guests \"p-1\" already exists"));
      guest = json::parse(request.body);
      guest["metadata"].update(
          {{"uid", "u-new"}, {"resourceVersion", "7"}, {"creationTimestamp", kube::to_rfc3339(epoch)}});
      return answer(201, guest);
    }
    if (guest.is_null()) return answer(404, not_found("guests \"p-1\""));
    if (elapsed >= status_at && !status.is_null()) guest["status"] = status;
    return answer(200, guest);
  }

  WaitOutcome run(const WaitRequest& request, const MachineSettings& settings = {}) {
    const MonoTime start{seconds{1000}};
    RemoteJoinMachine machine(request, settings, start);
    const auto now = [&] { return Now{start + elapsed, epoch + elapsed}; };
    WaitStep step = machine.resume(Woken{}, now());
    std::uint64_t watch = 0;
    while (!step.finish && elapsed < std::chrono::hours{1}) {
      if (step.watch) {
        watch = step.watch->id;
        targets.push_back(step.watch->request.target);
      }
      for (const Note& note : step.notes)
        if (note.topic == Topic::retry) retry_notes.push_back(note.text);
      if (step.send.empty() && watch != 0 && error && elapsed < error_from) {
        elapsed = error_from;
        step = machine.resume(WatchEnded{std::exchange(watch, 0), error}, now());
      } else if (step.send.empty() && watch != 0 && !decision.is_null()) {
        elapsed += std::chrono::minutes{30};
        guest["status"]["conditions"] = json::array({decision});
        step = machine.resume(ObjectUpdated{watch, std::make_shared<const json>(guest)}, now());
      } else if (step.send.empty()) {
        elapsed = *step.wake_at - start;
        step = machine.resume(Woken{}, now());
      } else {
        const MachineStep::SendRequest sending = step.send.front();
        elapsed += hop;
        step = machine.resume(ResponseReceived{sending.id, execute(sending.request)}, now());
      }
    }
    return step.finish.value_or(WaitOutcome{});
  }
};

WaitRequest to_join() {
  WaitRequest request;
  request.kind = &kind;
  request.primitive = {"shared", "p"};
  ClaimRequest claim;
  claim.kind = &kind;
  claim.primitive = request.primitive;
  claim.claim = {"team", "p-1"};
  claim.holder = "tester";
  claim.pod = PodReference{"pod-1", "u-pod"};
  claim.fields = {{"spec.seat", "\"7\""}};
  request.join = std::move(claim);
  request.wait = false;
  return request;
}

json denied(const std::string& reason, const std::string& message) {
  const json condition = {{"type", "Granted"}, {"status", "False"}, {"reason", reason}, {"message", message}};
  return {{"phase", "Denied"}, {"conditions", json::array({condition})}};
}

TEST(RemoteJoin, keeps_the_cause_of_a_temporary_refusal_when_its_time_is_over) {
  for (const ExitCode code : {ExitCode::unreachable, ExitCode::timed_out}) {
    MachineSettings settings;
    if (code == ExitCode::timed_out) settings.deadline = MonoTime{seconds{1005}};
    const WaitOutcome outcome = GuestServer{.error = temporary_refusal}.run(to_join(), settings);
    EXPECT_EQ(outcome.code, code);
    EXPECT_EQ(outcome.cause.reason, ErrorReason::unauthenticated) << outcome.message;
  }
}

TEST(RemoteJoin, reports_an_outage_once_unless_it_is_brief) {
  WaitRequest request = to_join();
  request.wait = true;
  for (const seconds from : {seconds{0}, seconds{60}}) {  // before the claim exists, and during its watch
    for (const seconds length : {seconds{1}, seconds{20}}) {
      SCOPED_TRACE(testing::Message() << length.count() << "s from " << from.count() << "s");
      GuestServer server{.status = {{"primitiveUID", "u-party"}},
                         .decision = {{"type", "Served"}, {"status", "True"}, {"reason", "Begun"}},
                         .error = Error{Errc::unavailable, "connection refused"},
                         .error_from = from,
                         .error_until = from + length};
      EXPECT_EQ(server.run(request).code, ExitCode::done);
      if (length == seconds{1}) {
        EXPECT_THAT(server.retry_notes, testing::IsEmpty());
      } else {
        EXPECT_THAT(server.retry_notes, ElementsAre(testing::EndsWith("connection refused; trying again")));
      }
    }
  }
}

TEST(RemoteJoin, is_done_when_the_primitive_counts_the_claim) {
  GuestServer server{.status = {{"primitiveUID", "u-party"}}};
  const WaitOutcome outcome = server.run(to_join());
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  ASSERT_TRUE(outcome.joined);
  EXPECT_FALSE(outcome.joined->adopted);
  EXPECT_GE(server.elapsed, seconds{1});
  EXPECT_LT(server.elapsed, seconds{3});
  EXPECT_THAT(server.targets, Each(HasSubstr("/namespaces/team/guests"))) << "there is no right in the other one";
  EXPECT_EQ(server.guest["spec"]["namespace"], "shared");
  EXPECT_FALSE(server.guest["metadata"].contains("ownerReferences")) << "the garbage collector would delete it";
}

TEST(RemoteJoin, waits_for_the_decision_that_the_claim_shows) {
  struct Case {
    const char* status;
    ExitCode code;
    const char* phase;
  };
  for (const auto& [status, code, phase] :
       {Case{"True", ExitCode::done, "Begun"}, Case{"False", ExitCode::refused, "CalledOff"}}) {
    SCOPED_TRACE(phase);
    GuestServer server{.status = {{"primitiveUID", "u-party"}}};
    server.decision = {{"type", "Served"}, {"status", status}, {"reason", phase}, {"message", "9 guests"}};
    WaitRequest request = to_join();
    request.wait = true;
    const WaitOutcome outcome = server.run(request);
    EXPECT_EQ(outcome.code, code) << outcome.message;
    EXPECT_EQ(outcome.served, code == ExitCode::done);
    EXPECT_EQ(outcome.phase, phase);
    EXPECT_EQ(outcome.phase_message, "9 guests");
    EXPECT_TRUE(outcome.joined);
    EXPECT_THAT(server.targets, Each(HasSubstr("/namespaces/team/guests"))) << "there is no right in the other one";
    EXPECT_LT(server.sent.size(), 20U) << "it does not ask again and again";
  }
}

TEST(RemoteJoin, waits_until_it_is_known_for_whom_its_pod_stands) {
  WaitRequest request = to_join();
  request.join->fields.clear();
  GuestServer known{.status = {{"primitiveUID", "u-party"}, {"participant", "job/3"}}};
  EXPECT_EQ(known.run(request).code, ExitCode::done);
  const json condition = {{"type", "Participant"}, {"status", "Unknown"}, {"reason", "PodGone"}, {"message", "gone"}};
  GuestServer unknown{.status = {{"primitiveUID", "u-party"}, {"conditions", json::array({condition})}}};
  const WaitOutcome outcome = unknown.run(request);
  EXPECT_EQ(outcome.code, ExitCode::refused);
  EXPECT_EQ(outcome.message, "party shared/p does not count this Pod: gone");
}

TEST(RemoteJoin, is_refused_as_if_there_were_no_such_object) {
  GuestServer server{.status = denied("NotAvailable", "it is not there, or not for team"), .status_at = seconds{30}};
  const WaitOutcome outcome = server.run(to_join());
  EXPECT_EQ(outcome.code, ExitCode::no_such_object);
  EXPECT_EQ(outcome.message, "it is not there, or not for team; check the name, or ask the owner of namespace shared");
  EXPECT_FALSE(outcome.joined);
  EXPECT_LT(server.elapsed, seconds{32});
}

TEST(RemoteJoin, gives_up_later_than_the_operator_may_refuse) {
  GuestServer silent;
  const WaitOutcome outcome = silent.run(to_join());
  EXPECT_EQ(outcome.code, ExitCode::unreachable);
  EXPECT_EQ(silent.elapsed, seconds{40});
  EXPECT_THAT(outcome.message, HasSubstr("no operator has counted the claim yet"));
  EXPECT_THAT(outcome.message, HasSubstr("the claim team/p-1 stays"));

  MachineSettings settings;
  settings.deadline = MonoTime{seconds{1005}};
  GuestServer hasty;
  EXPECT_EQ(hasty.run(to_join(), settings).code, ExitCode::timed_out);
  EXPECT_EQ(hasty.elapsed, seconds{5});
}

// The operator deletes a claim that an earlier primitive of this name has counted.
TEST(RemoteJoin, joins_again_if_the_claim_of_an_earlier_process_is_deleted) {
  GuestServer server{.status = {{"primitiveUID", "u-party"}}, .gone_at = milliseconds{500}};
  server.guest = {{"metadata", {{"name", "p-1"}, {"namespace", "team"}, {"uid", "u-old"}, {"resourceVersion", "5"}}},
                  {"spec", {{"party", "p"}, {"namespace", "shared"}, {"seat", "7"}}}};
  const WaitOutcome outcome = server.run(to_join());
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  ASSERT_TRUE(outcome.joined);
  EXPECT_EQ(outcome.joined->uid, "u-new");
  EXPECT_EQ(std::count(server.sent.begin(), server.sent.end(), "POST"), 2);
}

TEST(RemoteJoin, says_that_the_claim_was_deleted) {
  GuestServer server{.gone_at = seconds{2}};
  const WaitOutcome outcome = server.run(to_join());
  EXPECT_EQ(outcome.code, ExitCode::no_such_object);
  EXPECT_EQ(outcome.message,
            "the claim team/p-1 was deleted while joining party shared/p, directly or together with the party");
}

TEST(RemoteJoin, says_what_the_server_refuses) {
  RemoteJoinMachine machine(to_join(), {}, MonoTime{});
  const WaitStep asked = machine.resume(Woken{}, {});
  ASSERT_EQ(asked.send.size(), 1U);
  const kube::Response no = answer(403, status_of(403, "Forbidden", "cannot create guests"));
  const WaitStep step = machine.resume(ResponseReceived{asked.send[0].id, no}, {});
  ASSERT_TRUE(step.finish);
  EXPECT_EQ(step.finish->code, ExitCode::refused);
  EXPECT_THAT(step.finish->message, HasSubstr("cannot create guests"));
}

TEST(RemoteJoin, that_tries_once_times_out_only_if_its_claim_counts) {
  WaitRequest request = to_join();
  request.wait = true;
  MachineSettings settings;
  settings.tries_once = true;
  GuestServer counting{.status = {{"primitiveUID", "u-party"}}};
  EXPECT_EQ(counting.run(request, settings).code, ExitCode::timed_out);
  EXPECT_LT(counting.elapsed, seconds{3});
  GuestServer silent;
  EXPECT_EQ(silent.run(request, settings).code, ExitCode::unreachable);
  EXPECT_EQ(silent.elapsed, seconds{10});
}

}  // namespace
}  // namespace konductor::kondctl::test
