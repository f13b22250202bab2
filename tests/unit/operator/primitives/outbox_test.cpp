#include "operator/primitives/outbox.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>

namespace konductor::engine {
namespace {

using namespace core;
using namespace kube;

using std::chrono::seconds;

constexpr MonoTime now{seconds{100}};

Outbox::Draft draft(bool ends = false) {
  Outbox::Draft made;
  made.context = ends ? InFlight{SentPodLookup{}} : InFlight{SentStatusWrite{}};
  return made;
}

/// Sends until there is no room. How many found some.
int fill(Outbox& outbox, Priority priority) {
  int sent = 0;
  while (outbox.try_send(priority, [&] { return draft(priority == Priority::end); }).sent()) ++sent;
  return sent;
}

kube::Response answer(int status, int retry_after_s = 0) {
  return {status, "{}", retry_after_s, {}};
}

TEST(Outbox, leaves_room_for_grants_where_many_claims_end) {
  Outbox outbox(16, Mode::granted);
  EXPECT_EQ(fill(outbox, Priority::cleanup), 8);
  EXPECT_EQ(fill(outbox, Priority::end), 8);
  EXPECT_FALSE(outbox.has_free_slot(Priority::grant));

  Outbox ending(16, Mode::granted);
  EXPECT_EQ(fill(ending, Priority::end), 12);
  EXPECT_EQ(fill(ending, Priority::grant), 4);
}

TEST(Outbox, lets_a_new_leader_end_claims_first_unless_they_are_only_counted) {
  for (const auto mode : {Mode::granted, Mode::counted}) {
    Outbox outbox(16, mode);
    outbox.begin_round(now, now + seconds{1});
    EXPECT_EQ(fill(outbox, Priority::end), mode == Mode::granted ? 16 : 12);
  }
}

TEST(Outbox, composes_nothing_without_room) {
  Outbox outbox(1, Mode::granted);
  EXPECT_EQ(fill(outbox, Priority::grant), 1);
  const auto attempt = outbox.try_send(Priority::grant, [] -> Outbox::Draft {
    ADD_FAILURE() << "composed";
    return {};
  });
  EXPECT_EQ(attempt.result, Attempt::Result::no_free_slot);
  EXPECT_EQ(outbox.take().size(), 1U);
}

TEST(Outbox, has_room_again_after_an_answer_and_takes_each_only_once) {
  Outbox outbox(1, Mode::granted);
  fill(outbox, Priority::grant);
  const auto id = outbox.take().front().id;
  EXPECT_TRUE(outbox.finish_request(id, answer(200), now));
  EXPECT_FALSE(outbox.finish_request(id, answer(200), now));
  EXPECT_TRUE(outbox.has_free_slot(Priority::grant));
}

TEST(Outbox, writes_a_claim_when_its_last_write_is_answered_and_its_pause_is_over) {
  Outbox outbox(16, Mode::granted);
  KnownClaim known;
  known.claim.metadata.resource_version = "5";
  const auto write = [&](MonoTime at) {
    return outbox.try_write(known, Priority::grant, [] { return Outbox::ClaimWrite{}; }, at);
  };
  EXPECT_TRUE(write(now).sent());
  EXPECT_EQ(write(now).result, Attempt::Result::not_before);
  EXPECT_EQ(write(now).at, MonoTime::max()) << "an answer comes first";

  known.notes.busy = false;
  known.notes.last_write.retry.not_before = now + seconds{3};
  EXPECT_EQ(write(now).at, now + seconds{3});
  known.notes.last_write.conflict_rv = "4";
  EXPECT_TRUE(write(now).sent()) << "it has changed since the conflict";
}

TEST(Outbox, tries_one_write_where_the_server_refuses_a_namespace) {
  Outbox outbox(16, Mode::granted);
  const Error refusal{Errc::forbidden, "you may not", 0};
  outbox.forbidden_writes().on_result("a", &refusal, now + seconds{5});
  KnownClaim known;
  known.claim.metadata.name.ns = "a";
  const auto write = [&](MonoTime at) {
    return outbox.try_write(known, Priority::grant, [] { return Outbox::ClaimWrite{}; }, at);
  };
  EXPECT_EQ(write(now).at, now + seconds{5});
  EXPECT_TRUE(write(now + seconds{5}).sent());
  KnownClaim other = known;
  other.notes = {};
  const auto second = outbox.try_write(other, Priority::grant, [] { return Outbox::ClaimWrite{}; }, now + seconds{5});
  EXPECT_EQ(second.result, Attempt::Result::not_before);
}

TEST(Outbox, pauses_for_as_long_as_the_server_asks_within_bounds) {
  Outbox outbox(16, Mode::granted);
  fill(outbox, Priority::grant);
  const auto sent = outbox.take();
  outbox.finish_request(sent[0].id, answer(429), now);
  EXPECT_FALSE(outbox.paused_until());
  outbox.finish_request(sent[1].id, answer(429, 1), now);
  EXPECT_EQ(outbox.paused_until(), now + seconds{1});
  outbox.finish_request(sent[2].id, answer(429, 3600), now);
  EXPECT_EQ(outbox.paused_until(), now + seconds{2});
  EXPECT_FALSE(outbox.has_free_slot(Priority::best_effort));
  outbox.begin_round(now + seconds{2}, std::nullopt);
  EXPECT_FALSE(outbox.paused_until());
  EXPECT_EQ(outbox.throttled(), 3U);
}

TEST(Outbox, counts_but_does_not_pause_for_a_429_of_an_event_or_a_webhook) {
  Outbox outbox(16, Mode::granted);
  outbox.send(SentEvent{}, {});
  outbox.send(SentStatusWrite{}, {});
  const auto sent = outbox.take();
  const kube::Response of_webhook{429, "admission webhook denied the request", 1, {}};
  outbox.finish_request(sent[0].id, answer(429, 1), now);
  outbox.finish_request(sent[1].id, of_webhook, now);
  EXPECT_FALSE(outbox.paused_until());
  EXPECT_EQ(outbox.throttled(), 2U);
}

}  // namespace
}  // namespace konductor::engine
