#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(ClaimMachine, creates_and_watches_until_granted) {
  ClaimWorld world(true);
  world.primitive["status"]["holders"].push_back({{"holder", "ann"}});
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "3 of 3 are held");
    w.at(seconds{20}, [](ClaimWorld& later) { later.grant(); });
  };
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  ASSERT_TRUE(outcome.grant);
  EXPECT_EQ(outcome.grant->token, 7001);
  EXPECT_EQ(outcome.grant->ttl, std::chrono::minutes{5});
  EXPECT_FALSE(outcome.grant->adopted);
  EXPECT_THAT(world.sent, ElementsAre("GET widgets", "POST tickets"));
  EXPECT_THAT(world.notes, Contains(HasSubstr("3 of 3 are held")));
  EXPECT_LT(world.elapsed(), seconds{21});
}

TEST(ClaimMachine, creates_no_claim_for_work_that_is_done) {
  ClaimWorld world(true);
  world.settings.find_done = [](const auto&, const auto&) { return std::optional<std::string>("it has succeeded"); };
  const ClaimOutcome outcome = world.run();
  EXPECT_TRUE(outcome.is_done_already);
  EXPECT_THAT(outcome.message, testing::EndsWith(": it has succeeded"));
  EXPECT_THAT(world.sent, ElementsAre("GET widgets"));
}

TEST(ClaimMachine, lets_no_cache_answer_whether_work_is_done) {
  ClaimWorld world(true);
  const auto first_read = [&] {
    return ClaimMachine(world.request, world.settings, {}).resume(Woken{}, {}).send.at(0);
  };
  EXPECT_FALSE(first_read().must_be_current);
  EXPECT_THAT(first_reads(world.request), Contains(first_read().request));
  world.settings.find_done = [](const auto&, const auto&) { return std::optional<std::string>(); };
  EXPECT_TRUE(first_read().must_be_current);
}

TEST(ClaimMachine, names_its_pod_as_owner) {
  ClaimWorld world(true, true);
  EXPECT_EQ(world.run().code, ExitCode::done);
  const json& owner = world.claim["metadata"]["ownerReferences"][0];
  EXPECT_EQ(owner["kind"], "Pod");
  EXPECT_EQ(owner["uid"], "u-pod");
  EXPECT_EQ(owner["controller"], false);
  EXPECT_EQ(owner["blockOwnerDeletion"], false);
  EXPECT_EQ(world.claim["spec"]["pod"]["uid"], "u-pod");
}

TEST(ClaimMachine, says_how_to_install_when_the_type_is_not_served) {
  ClaimWorld world(true);
  world.refusals["GET"] = {{"kind", "Status"},
                           {"code", 404},
                           {"reason", "NotFound"},
                           {"message", "the server could not find the requested resource"},
                           {"details", json::object()}};
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::failed);
  EXPECT_THAT(outcome.message, HasSubstr("konductor manifests | kubectl apply --server-side --force-conflicts -f -"));
}

TEST(ClaimMachine, keeps_the_words_of_the_server_when_it_is_forbidden) {
  ClaimWorld world(true);
  world.refusals["POST"] = status_of(403, "Forbidden", "User \"u\" cannot create resource \"tickets\"");
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::refused);
  EXPECT_THAT(outcome.message, HasSubstr("cannot create resource \"tickets\""));
  EXPECT_TRUE(world.claim.is_null());
}

TEST(ClaimMachine, tells_not_now_from_never) {
  struct Case {
    std::string reason;
    ExitCode code;
  };
  for (const Case& one : {Case{"Unavailable", ExitCode::not_available}, Case{"ExceedsLimit", ExitCode::refused},
                          Case{"NotAllowed", ExitCode::refused}}) {
    ClaimWorld world(false);
    world.on_created = [&one](ClaimWorld& w) {
      w.set_waiting(one.reason, "in words");
      w.set_status({{"phase", "Denied"}});
    };
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, one.code) << one.reason;
    EXPECT_THAT(outcome.message, HasSubstr("in words")) << one.reason;
  }
}

TEST(ClaimMachine, withdraws_a_waiting_claim_that_exceeds_the_limit) {
  ClaimWorld world(true);
  world.on_created = [](ClaimWorld& w) { w.set_waiting("ExceedsLimit", "asks for 9 of 3"); };
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::refused);
  EXPECT_EQ(outcome.message,
            "widget team/q can't grant this: asks for 9 of 3; ask for less, or have the limit raised first; the claim "
            "is withdrawn");
  EXPECT_TRUE(world.claim.is_null());
}

TEST(ClaimMachine, says_the_same_of_a_claim_that_was_denied_because_it_exceeds_the_limit) {
  ClaimWorld world(false);
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("ExceedsLimit", "asks for 9 of 3");
    w.set_status({{"phase", "Denied"}});
  };
  EXPECT_EQ(world.run().message,
            "widget team/q refused the claim: asks for 9 of 3; ask for less, or have the limit raised first");
}

TEST(ClaimMachine, tells_each_new_reason_for_which_it_waits_once) {
  ClaimWorld world(true);
  world.settings.progress_every = seconds{1};
  world.settings.repeats_progress = false;
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "its turn has not come");
    w.at(seconds{3}, [](ClaimWorld& x) { x.set_waiting("Waiting", "its turn has still not come"); });
    w.at(seconds{4}, [](ClaimWorld& x) { x.set_waiting("WidgetNotFound", "there is no widget team/q"); });
    w.at(seconds{5}, [](ClaimWorld& x) { x.grant(); });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_THAT(world.notes, ElementsAre("waiting for widget team/q: its turn has not come",
                                       "waiting for widget team/q: its turn has still not come",
                                       "there is no widget team/q; waiting for it to be created"));
}

TEST(ClaimMachine, says_once_a_minute_that_it_still_waits) {
  ClaimWorld world(true);
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "its turn has not come");
    w.at(seconds{150}, [](ClaimWorld& x) { x.grant(); });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_THAT(world.notes, ElementsAre("waiting for widget team/q: its turn has not come",
                                       "waiting for widget team/q: its turn has not come (for 1m1s so far)",
                                       "waiting for widget team/q: its turn has not come (for 2m1s so far)"));
}

TEST(ClaimMachine, asks_for_another_connection_only_while_it_waits) {
  ClaimWorld granted(true);
  EXPECT_EQ(granted.run().code, ExitCode::done);
  EXPECT_FALSE(granted.prepared);
  ClaimWorld waiting(true);
  waiting.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "3 of 3 are held");
    w.at(seconds{20}, [](ClaimWorld& later) { later.grant(); });
  };
  EXPECT_EQ(waiting.run().code, ExitCode::done);
  EXPECT_TRUE(waiting.prepared);
}

TEST(ClaimMachine, asks_for_its_place_in_line_if_the_user_sees_it) {
  ClaimWorld world(true);
  world.settings.progress_every = seconds{1};
  world.settings.repeats_progress = false;
  std::vector<std::string> uids;
  world.settings.describe_position = [&uids](const json& primitive, const json& claims, const std::string& uid) {
    EXPECT_EQ(primitive["metadata"]["uid"], "u-q");
    EXPECT_EQ(claims["items"][0]["metadata"]["uid"], uid);
    uids.push_back(uid);
    return std::to_string(4 - uids.size()) + " of 3 in line";
  };
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "its turn has not come");
    w.at(seconds{12}, [](ClaimWorld& x) { x.grant(); });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_THAT(world.notes, ElementsAre("waiting for widget team/q: its turn has not come; 3 of 3 in line",
                                       "waiting for widget team/q: its turn has not come; 2 of 3 in line",
                                       "waiting for widget team/q: its turn has not come; 1 of 3 in line"));
  EXPECT_EQ(std::ranges::count(world.sent, "LIST tickets"), 3);
}

/// Returns a world whose widget shows `count` holders. The operator grants after 90 s.
std::unique_ptr<ClaimWorld> run_behind_holders(int count) {
  auto world = std::make_unique<ClaimWorld>(true, true);
  for (int i = 1; i <= count; ++i) {
    world->primitive["status"]["holders"].push_back({{"holder", "job-" + std::to_string(i)}});
  }
  world->on_created = [](ClaimWorld& w) {
    w.at(seconds{1}, [](ClaimWorld& x) { x.set_waiting("Waiting", "full"); });
    w.at(seconds{90}, [](ClaimWorld& x) { x.grant(); });
  };
  EXPECT_EQ(world->run().code, ExitCode::done);
  return world;
}

TEST(ClaimMachine, names_the_first_holders_once_and_without_a_request) {
  const std::string waiting = "waiting for widget team/q: full";
  const auto two = run_behind_holders(2);
  EXPECT_THAT(two->notes, ElementsAre(waiting + "; held by job-1, job-2", waiting + " (for 1m1s so far)"));
  EXPECT_THAT(two->sent, ElementsAre("GET widgets", "POST tickets"));
  EXPECT_EQ(run_behind_holders(5)->notes.at(0), waiting + "; held by job-1, job-2, job-3 and 2 more");
  EXPECT_EQ(run_behind_holders(10)->notes.at(0), waiting + "; held by job-1, job-2, job-3 and at least 7 more")
      << "the status shows only ten";
}

TEST(ClaimMachine, waits_without_its_place_if_it_may_not_list) {
  ClaimWorld world(true);
  world.settings.describe_position = [](const json&, const json&, const std::string&) { return "never"; };
  world.refusals["LIST tickets"] = status_of(403, "Forbidden", "no");
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Waiting", "its turn has not come");
    w.at(seconds{30}, [](ClaimWorld& x) { x.grant(); });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_EQ(std::ranges::count(world.sent, "LIST tickets"), 1);
  EXPECT_THAT(world.notes, ElementsAre("waiting for widget team/q: its turn has not come"));
}

TEST(ClaimMachine, waits_while_paused) {
  ClaimWorld world(true);
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("Paused", "the limit is 0");
    w.at(seconds{30}, [](ClaimWorld& later) { later.grant(); });
  };
  EXPECT_EQ(world.run().code, ExitCode::done);
}

TEST(ClaimMachine, fails_when_the_claim_ends_while_it_waits) {
  for (const std::string phase : {"Expired", "Revoked"}) {
    ClaimWorld world(true);
    world.on_created = [&phase](ClaimWorld& w) { w.set_status({{"phase", phase}}); };
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, ExitCode::refused);
    EXPECT_THAT(outcome.message, HasSubstr(phase));
  }
}

TEST(ClaimMachine, releases_at_once_a_claim_that_is_revoked_before_it_is_used) {
  for (const bool wait : {true, false}) {
    ClaimWorld world(wait);
    bool was_asked_back = false;
    world.on_created = [&was_asked_back](ClaimWorld& w) {
      if (std::exchange(was_asked_back, true)) return w.grant();
      w.set_status({{"phase", "Revoking"}, {"token", 7}, {"ttl", "10m"}, {"grace", "30s"}});
    };
    const ClaimOutcome outcome = world.run();
    EXPECT_EQ(outcome.code, wait ? ExitCode::done : ExitCode::refused) << outcome.message;
    EXPECT_EQ(world.claim.is_null(), !wait);
    EXPECT_EQ(std::ranges::count(world.sent, "DELETE tickets"), 1);
    EXPECT_LT(world.elapsed(), seconds{1});
  }
}

TEST(ClaimMachine, gives_the_cause_if_the_operator_misses_its_pod_while_it_waits) {
  ClaimWorld world(true);
  world.on_created = [](ClaimWorld& w) {
    w.set_waiting("PodEnded", "its pod runner has finished, or was deleted");
    w.set_status({{"phase", "Expired"}});
  };
  EXPECT_EQ(world.run().cause.reason, ErrorReason::pod_not_found);
}

json expired_for_silence() {
  return {
      {"phase", "Expired"},
      {"conditions", {{{"type", "Granted"}, {"status", "False"}, {"reason", "TTLExpired"}, {"message", "silent"}}}}};
}

TEST(ClaimMachine, asks_anew_when_the_claim_expired_for_silence_while_it_waits) {
  ClaimWorld world(true);
  bool was_cut_off = false;
  world.on_created = [&was_cut_off](ClaimWorld& w) {
    if (std::exchange(was_cut_off, true)) return w.grant();
    w.at(seconds{100}, [](ClaimWorld& later) { later.set_status(expired_for_silence()); });
  };
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  EXPECT_EQ(std::count(world.sent.begin(), world.sent.end(), "POST tickets"), 2);
  EXPECT_THAT(world.notes, testing::Contains(HasSubstr("lost its place")));
}

TEST(ClaimMachine, asks_anew_while_an_answer_about_the_expired_claim_is_under_way) {
  ClaimWorld world(true, true);
  bool was_cut_off = false;
  world.on_created = [&was_cut_off](ClaimWorld& w) {
    if (std::exchange(was_cut_off, true)) return w.grant();
    // The grant comes so long after the create that the machine renews first. The end overtakes the answer.
    w.at(std::chrono::minutes{8}, [](ClaimWorld& later) {
      later.grant();
      later.at(milliseconds{1}, [](ClaimWorld& w2) { w2.set_status(expired_for_silence()); });
    });
  };
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done) << outcome.message;
  EXPECT_EQ(std::count(world.sent.begin(), world.sent.end(), "POST tickets"), 2);
}

TEST(ClaimMachine, asks_only_once_without_wait) {
  ClaimWorld world(false);
  world.on_created = [](ClaimWorld& w) { w.set_status(expired_for_silence()); };
  EXPECT_EQ(world.run().code, ExitCode::refused);
  EXPECT_EQ(std::count(world.sent.begin(), world.sent.end(), "POST tickets"), 1);
}

TEST(ClaimMachine, fails_when_somebody_deletes_the_claim) {
  ClaimWorld world(true);
  world.on_created = [](ClaimWorld& w) { w.delete_claim(); };
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::failed);
  EXPECT_THAT(outcome.message, HasSubstr("somebody deleted"));
}

TEST(ClaimMachine, polls_if_it_may_not_watch) {
  ClaimWorld world(true);
  world.watch_forbidden = true;
  world.on_created = [](ClaimWorld& w) { w.at(seconds{60}, [](ClaimWorld& later) { later.grant(); }); };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_LT(world.elapsed(), seconds{66});
  EXPECT_LT(world.sent.size(), 40U);
}

TEST(ClaimMachine, renews_at_a_third_of_the_ttl_while_it_waits_outside_of_pods) {
  ClaimWorld world(true);
  world.request.ttl = seconds{30};
  world.on_created = [](ClaimWorld& w) { w.at(seconds{95}, [](ClaimWorld& later) { later.grant(); }); };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_EQ(std::count(world.sent.begin(), world.sent.end(), "PATCH tickets"), 9);
}

// The operator does not count a renewal that changes nothing.
TEST(ClaimMachine, renews_with_another_time_each_time_even_if_the_clock_of_the_server_stands) {
  ClaimWorld world(true);
  world.request.ttl = seconds{30};
  world.clock_stands = true;
  world.on_created = [](ClaimWorld& w) { w.at(seconds{95}, [](ClaimWorld& later) { later.grant(); }); };
  EXPECT_EQ(world.run().code, ExitCode::done);
  std::set<std::string> times;
  std::size_t renewals = 0;
  for (const json& body : world.bodies) {
    if (!body.is_object() || !body.contains(json::json_pointer("/spec/renewTime"))) continue;
    times.insert(body["spec"]["renewTime"]);
    ++renewals;
  }
  EXPECT_EQ(renewals, 9U);
  EXPECT_EQ(times.size(), renewals);
}

TEST(RenewalTime, follows_a_clock_that_was_set_back_and_repeats_no_value) {
  const std::string shown = "2026-01-31T12:00:00.000000Z";
  const kube::WallTime noon = kube::parse_rfc3339(shown).value();
  const std::chrono::microseconds tick{1};
  EXPECT_EQ(renewal_time(shown, noon, noon + seconds{10}), noon + seconds{10});
  EXPECT_EQ(renewal_time(shown, noon, noon - seconds{70}), noon - seconds{70});
  EXPECT_EQ(renewal_time(shown, {}, noon - seconds{60}), noon - seconds{60});
  EXPECT_EQ(renewal_time(shown, {}, noon), noon + tick);
  EXPECT_EQ(renewal_time(shown, noon + tick, noon), noon + 2 * tick);
}

TEST(ClaimMachine, renews_nothing_while_it_waits_in_a_pod) {
  ClaimWorld world(true, true);
  world.on_created = [](ClaimWorld& w) { w.at(seconds{80}, [](ClaimWorld& later) { later.grant(); }); };
  EXPECT_EQ(world.run().code, ExitCode::done);
  EXPECT_THAT(world.sent, testing::Not(Contains("PATCH tickets")));
}

// The holder's TTL counts from its last request that showed no grant. Here that is the create, 200 s ago, which is too
// old for a TTL of five minutes.
TEST(ClaimMachine, renews_before_it_reports_a_grant_that_may_be_old) {
  ClaimWorld world(true, true);
  world.on_created = [](ClaimWorld& w) { w.at(seconds{200}, [](ClaimWorld& later) { later.grant(); }); };
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::done);
  EXPECT_EQ(world.sent.back(), "PATCH tickets");
  ASSERT_TRUE(outcome.grant);
  EXPECT_GE(outcome.grant->lost_at, world.start + seconds{200} + std::chrono::minutes{5});
  EXPECT_LE(outcome.grant->lost_at, world.now() + std::chrono::minutes{5});
}

TEST(ClaimMachine, counts_the_deadline_of_a_fresh_grant_from_its_create) {
  ClaimWorld world(true, true);
  const ClaimOutcome outcome = world.run();
  ASSERT_TRUE(outcome.grant);
  EXPECT_THAT(world.sent, testing::Not(Contains("PATCH tickets")));
  EXPECT_LE(outcome.grant->lost_at, world.start + milliseconds{2} + std::chrono::minutes{5});
}

// Of the server's time a process knows the Date of one answer: an earlier life may have asked at the very same time.
TEST(ClaimMachine, renews_before_it_reports_a_grant_that_an_earlier_life_may_have_asked_for) {
  ClaimWorld world(true, true);
  world.on_created = [](ClaimWorld& w) { w.grant(); };
  world.faults[1] = ClaimWorld::Fault::answer_lost;
  const ClaimOutcome outcome = world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_THAT(world.sent, ElementsAre("GET widgets", "POST tickets", "POST tickets", "GET tickets", "PATCH tickets"));
  EXPECT_GE(outcome.grant->lost_at, world.start + std::chrono::minutes{5} + milliseconds{100});
}

TEST(ClaimMachine, does_not_take_for_its_own_what_was_there_before_its_first_create) {
  ClaimWorld earlier(true, true);
  earlier.on_created = [](ClaimWorld& w) { w.grant(); };
  earlier.run();
  ClaimWorld world(true, true);
  world.claim = earlier.claim;  // asked for at the very same time of the server
  world.claim["status"]["phase"] = "Expired";
  world.on_created = [](ClaimWorld& w) { w.grant(); };
  const ClaimOutcome outcome = world.run();
  EXPECT_TRUE(outcome.grant) << outcome.message;
}

TEST(ClaimMachine, does_not_report_a_grant_that_is_over_when_it_renews) {
  ClaimWorld world(true, true);
  world.on_created = [](ClaimWorld& w) {
    w.at(seconds{200}, [](ClaimWorld& later) {
      later.grant();
      later.claim["status"]["phase"] = "Expired";  // the watch has not shown it yet
    });
  };
  const ClaimOutcome outcome = world.run();
  EXPECT_EQ(outcome.code, ExitCode::refused);
  EXPECT_FALSE(outcome.grant);
}

TEST(ClaimMachine, that_tries_once_times_out_only_if_the_operator_says_not_now) {
  for (const auto& [reason, code] :
       {std::pair("Unavailable", ExitCode::timed_out), std::pair("ExceedsLimit", ExitCode::refused),
        std::pair("", ExitCode::unreachable)}) {
    ClaimWorld world(false);
    world.request.tries_once = true;
    world.on_created = [why = std::string(reason)](ClaimWorld& w) {
      if (why.empty()) return;
      w.set_waiting(why, "in words");
      w.set_status({{"phase", "Denied"}});
    };
    EXPECT_EQ(world.run().code, code) << reason;
    EXPECT_LE(world.elapsed(), seconds{10});
  }
}

}  // namespace
}  // namespace konductor::kondctl::test
