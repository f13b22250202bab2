#include "tests/unit/kube/client/watch_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace konductor::kube::test {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using State = WatchMachine::State;

TEST_F(WatchMachineTest, lists_then_watches_from_the_lists_version) {
  EXPECT_EQ(machine.state(), State::start);
  EXPECT_EQ(resume(WatchMachine::Started{}), first_list);
  EXPECT_EQ(machine.state(), State::listing);
  EXPECT_EQ(list(page("5", {"x", "y"})), watch_from("5"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@1", "apply y@1", "synced @5"));
  EXPECT_EQ(machine.state(), State::watching);
  EXPECT_EQ(resume(WatchMachine::StreamOpened{}), "read");
}

TEST_F(WatchMachineTest, delivers_a_list_of_pages_at_once_and_at_the_version_of_the_first) {
  resume(WatchMachine::Started{});
  EXPECT_EQ(list(page("5", {"x"}, "c1")), "list limit=500&continue=c1");
  EXPECT_THAT(deltas, IsEmpty());
  EXPECT_EQ(list(page("6", {"y"}, "c2")), "list limit=500&continue=c2");
  EXPECT_THAT(deltas, IsEmpty());
  EXPECT_EQ(list(page("6", {"z"})), watch_from("5"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@1", "apply y@1", "apply z@1", "synced @5"));
}

TEST_F(WatchMachineTest, leaves_out_who_wrote_which_field) {
  json managed = object("x", "6");
  managed["metadata"]["managedFields"] = {{{"manager", "somebody"}}};
  managed["spec"] = {{"size", 1}};
  json slim = managed;
  slim["metadata"].erase("managedFields");
  resume(WatchMachine::Started{});
  list(answer(200, {{"metadata", {{"resourceVersion", "5"}}}, {"items", json::array({managed})}}));
  EXPECT_THAT(objects, ElementsAre(slim));
  resume(WatchMachine::StreamOpened{});
  read(json{{"type", "MODIFIED"}, {"object", managed}}.dump());
  EXPECT_THAT(objects, ElementsAre(slim));
}

TEST_F(WatchMachineTest, keeps_of_bare_metadata_only_whose_it_is) {
  WatchSettings bare = settings();
  bare.metadata_only = true;
  machine = WatchMachine(bare);
  const json who = {{"metadata", {{"name", "x"}, {"namespace", "team-a"}, {"uid", "x-1"}, {"resourceVersion", "6"}}}};
  json full = who;
  full["kind"] = "PartialObjectMetadata";
  full["metadata"]["annotations"] = {{"note", "long"}};
  resume(WatchMachine::Started{});
  list(answer(200, {{"metadata", {{"resourceVersion", "5"}}}, {"items", json::array({full})}}));
  EXPECT_THAT(objects, ElementsAre(who));
  resume(WatchMachine::StreamOpened{});
  read(json{{"type", "DELETED"}, {"object", full}}.dump());
  EXPECT_THAT(objects, ElementsAre(who));
}

TEST_F(WatchMachineTest, keeps_labels_of_bare_metadata_where_they_are_wanted) {
  WatchSettings bare = settings();
  bare.metadata_only = bare.with_labels = true;
  machine = WatchMachine(bare);
  const json item = {{"metadata", {{"name", "x"}, {"resourceVersion", "6"}, {"labels", {{"tier", "gold"}}}}}};
  resume(WatchMachine::Started{});
  list(answer(200, {{"metadata", {{"resourceVersion", "5"}}}, {"items", json::array({item})}}));
  EXPECT_THAT(objects, ElementsAre(item));
}

TEST_F(WatchMachineTest, lists_all_in_one_page_when_its_continue_token_is_too_old) {
  resume(WatchMachine::Started{});
  list(page("5", {"gone"}, "c1"));
  EXPECT_EQ(list(refusal(410, "token too old")), "list ") << "without a limit";
  EXPECT_THAT(deltas, IsEmpty());
  EXPECT_EQ(list(refusal(500, "too much")), "wait 50");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list) << "by pages again";
  list(page("7", {"gone"}, "c2"));
  EXPECT_EQ(list(refusal(410, "token too old")), "list ");
  EXPECT_EQ(list(page("9", {"x"})), watch_from("9"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@1", "synced @9"));
}

TEST_F(WatchMachineTest, passes_events_on_in_order) {
  start_watching();
  EXPECT_EQ(read(line("ADDED", "y", "6")), "read");
  EXPECT_THAT(deltas, ElementsAre("apply y@6"));
  EXPECT_EQ(read(line("MODIFIED", "x", "7")), "read");
  EXPECT_THAT(deltas, ElementsAre("apply x@7"));
  EXPECT_EQ(read(line("DELETED", "x", "8")), "read");
  EXPECT_THAT(deltas, ElementsAre("remove x@8"));
  EXPECT_EQ(read(line("BOOKMARK", "", "20")), "read");
  EXPECT_THAT(deltas, ElementsAre("progress @20"));
  EXPECT_EQ(machine.resource_version(), "20");
}

TEST_F(WatchMachineTest, resumes_after_a_clean_end_from_the_last_bookmark) {
  start_watching();
  read(line("BOOKMARK", "", "20"));
  EXPECT_EQ(end(), watch_from("20"));
  EXPECT_THAT(deltas, IsEmpty());
}

TEST_F(WatchMachineTest, resumes_at_once_after_a_long_quiet_stream_and_backs_off_after_a_short_one) {
  start_watching();
  now += 290s;
  EXPECT_EQ(end(), watch_from("5"));
  EXPECT_EQ(resume(WatchMachine::StreamOpened{}), "read");
  now += 1s;
  EXPECT_EQ(end(), "wait 50");
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("ended the stream at once")));
}

TEST_F(WatchMachineTest, resumes_after_a_cut_from_the_last_event) {
  start_watching();
  read(line("MODIFIED", "x", "7"));
  EXPECT_EQ(cut(), "wait 50");
  EXPECT_EQ(machine.state(), State::waiting);
  EXPECT_THAT(deltas, ElementsAre("failed watch widgets.example.com in namespace team-a: connection reset"));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), watch_from("7"));
  EXPECT_EQ(cut(), "wait 100");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), watch_from("7"));
  EXPECT_EQ(cut(), "wait 200");
}

TEST_F(WatchMachineTest, starts_its_backoff_again_after_an_event) {
  start_watching();
  cut();
  resume(WatchMachine::WaitOver{});
  cut();
  resume(WatchMachine::WaitOver{});
  resume(WatchMachine::StreamOpened{});
  read(line("MODIFIED", "x", "7"));
  EXPECT_EQ(cut(), "wait 50");
}

TEST_F(WatchMachineTest, resumes_at_once_when_the_stream_is_silent_for_too_long) {
  start_watching();
  EXPECT_EQ(resume(WatchMachine::IdleTimeout{}), watch_from("5"));
  EXPECT_THAT(deltas, IsEmpty());
}

TEST_F(WatchMachineTest, takes_a_quiet_stream_that_is_cut_for_normal_and_one_that_cannot_be_opened_again_for_trouble) {
  start_watching();
  for (int cuts = 0; cuts < 20; ++cuts) {
    now += 20s;
    EXPECT_EQ(cut(), watch_from("5"));
    EXPECT_THAT(deltas, IsEmpty());
    EXPECT_EQ(resume(WatchMachine::StreamOpened{}), "read");
    EXPECT_THAT(deltas, IsEmpty());
  }
  now += 20s;
  EXPECT_EQ(cut(), watch_from("5"));
  EXPECT_EQ(cut(), "wait 50");
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("connection reset")));
}

TEST_F(WatchMachineTest, lists_each_time_that_a_quiet_stream_leaves_it_behind) {
  start_watching();
  for (int times = 0; times < 3; ++times) {
    now += 20s;
    cut();
    EXPECT_EQ(resume(WatchMachine::StreamRefused{refusal(410, "too old")}), first_list);
    EXPECT_THAT(deltas, IsEmpty());
    EXPECT_EQ(list(page("5", {})), watch_from("5"));
    resume(WatchMachine::StreamOpened{});
  }
}

TEST_F(WatchMachineTest, takes_a_stream_for_dead_long_before_its_end_but_not_between_two_bookmarks) {
  start_watching();
  EXPECT_GT(idle_timeout, 60s);
  EXPECT_LE(idle_timeout, 90s);
}

TEST_F(WatchMachineTest, lists_at_once_after_a_410_event_and_backs_off_the_second_time) {
  start_watching();
  EXPECT_EQ(read(error_line(410, "too old")), first_list);
  EXPECT_THAT(deltas, IsEmpty());
  EXPECT_EQ(list(page("9", {})), watch_from("9"));
  EXPECT_THAT(deltas, ElementsAre("begin", "synced @9"));
  resume(WatchMachine::StreamOpened{});
  EXPECT_EQ(read(error_line(410, "too old")), "wait 50");
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("expired: too old")));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
}

TEST_F(WatchMachineTest, lists_at_once_when_a_watch_is_refused_with_410) {
  start_watching();
  end();
  resume(WatchMachine::WaitOver{});
  EXPECT_EQ(resume(WatchMachine::StreamRefused{refusal(410, "too old")}), first_list);
}

TEST_F(WatchMachineTest, resumes_after_one_error_event_and_lists_after_two_without_a_good_one) {
  start_watching();
  EXPECT_EQ(read(error_line(500, "stumbled")), "wait 50");
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("the server failed: stumbled")));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), watch_from("5"));
  resume(WatchMachine::StreamOpened{});
  EXPECT_EQ(read(error_line(500, "stumbled")), "wait 100");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
}

TEST_F(WatchMachineTest, lists_again_after_a_line_that_it_cannot_trust) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"garbage", "is not JSON"},
      {R"({"type":"ODD","object":{}})", "unknown type"},
      {line("MODIFIED", "x", ""), "not a decimal integer"},
      {line("MODIFIED", "x", "7a"), "not a decimal integer"},
      {line("BOOKMARK", "", ""), "not a decimal integer"},
      {line("MODIFIED", "x", "4"), "went back from 5 to 4"},
  };
  for (const auto& [text, why] : cases) {
    machine = WatchMachine(settings());
    start_watching();
    EXPECT_EQ(read(text), "wait 50") << text;
    EXPECT_THAT(deltas, ElementsAre(HasSubstr(why)));
    EXPECT_EQ(machine.resource_version(), "5");
    EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list) << text;
  }
}

TEST_F(WatchMachineTest, does_not_take_a_list_that_it_cannot_trust_for_an_empty_one) {
  const std::vector<std::pair<kube::Response, std::string>> cases = {
      {answer(200, json::object()), "no resourceVersion"},
      {page("", {"x"}), "no resourceVersion"},
      {answer(200, {{"metadata", {{"resourceVersion", "5"}}}}), "no items"},
      {answer(200, {{"metadata", {{"resourceVersion", "5"}}}, {"items", 7}}), "no items"},
      {answer(200, {{"metadata", {{"resourceVersion", "5"}}}, {"items", {1}}}), "not an object"},
      {kube::Response{.status = 200, .body = "<html>", .date = {}}, "not a JSON object"},
  };
  for (const auto& [response, why] : cases) {
    machine = WatchMachine(settings());
    resume(WatchMachine::Started{});
    EXPECT_EQ(list(response), "wait 50") << why;
    EXPECT_THAT(deltas, ElementsAre(HasSubstr(why)));
    EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
  }
}

TEST_F(WatchMachineTest, does_not_follow_a_continue_token_that_leads_to_itself) {
  resume(WatchMachine::Started{});
  list(page("5", {"x"}, "c1"));
  EXPECT_EQ(list(page("5", {"x"}, "c1")), "wait 50");
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("same continue token")));
}

TEST_F(WatchMachineTest, waits_as_long_as_the_server_asks) {
  resume(WatchMachine::Started{});
  EXPECT_EQ(list(refusal(429, "busy", 7)), "wait 7000");
  resume(WatchMachine::WaitOver{});
  list(page("5", {}));
  EXPECT_EQ(resume(WatchMachine::StreamRefused{refusal(503, "starting", 3)}), "wait 3000");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), watch_from("5"));
}

TEST_F(WatchMachineTest, lists_again_after_it_was_forbidden_for_a_while) {
  start_watching();
  EXPECT_EQ(end(), "wait 50");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), watch_from("5"));
  EXPECT_EQ(resume(WatchMachine::StreamRefused{refusal(403, "not any more")}), "wait 100");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
  EXPECT_EQ(list(page("9", {"x"})), watch_from("9"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply x@1", "synced @9"));
  EXPECT_EQ(resume(WatchMachine::StreamOpened{}), "read");
  EXPECT_THAT(deltas, IsEmpty()) << "the list has said that all is well";
}

TEST_F(WatchMachineTest, says_at_once_that_it_goes_on_where_all_is_quiet) {
  start_watching();
  EXPECT_EQ(cut(), "wait 50");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), watch_from("5"));
  EXPECT_THAT(deltas, IsEmpty());
  EXPECT_EQ(resume(WatchMachine::StreamOpened{}), "read");
  EXPECT_THAT(deltas, ElementsAre("progress @5"));
}

TEST_F(WatchMachineTest, passes_the_servers_words_on_when_it_is_forbidden) {
  resume(WatchMachine::Started{});
  EXPECT_EQ(list(refusal(403, "no list for you")), "wait 50");
  EXPECT_THAT(deltas, ElementsAre("failed list widgets.example.com in namespace team-a: forbidden: no list for you"));
}

TEST_F(WatchMachineTest, tries_again_until_the_type_is_installed) {
  resume(WatchMachine::Started{});
  const kube::Response missing{.status = 404, .body = "404 page not found\n", .date = {}};
  EXPECT_EQ(list(missing), "wait 50");
  EXPECT_THAT(deltas, ElementsAre(HasSubstr("CustomResourceDefinition is not installed")));
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
  list(page("5", {}));
  // It was removed again: what comes back is a new world.
  EXPECT_EQ(resume(WatchMachine::StreamRefused{missing}), "wait 100");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
}

TEST_F(WatchMachineTest, leaves_a_version_behind_that_the_server_does_not_take) {
  start_watching();
  read(line("MODIFIED", "x", "7"));
  end();
  EXPECT_EQ(resume(WatchMachine::StreamRefused{refusal(400, "bad version")}), "wait 50");
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
}

TEST_F(WatchMachineTest, backs_off_when_a_list_is_not_answered) {
  resume(WatchMachine::Started{});
  EXPECT_EQ(resume(WatchMachine::ListReceived{std::unexpected(Error{Errc::timeout, "no answer"})}), "wait 50");
  EXPECT_THAT(deltas, ElementsAre("failed list widgets.example.com in namespace team-a: no answer"));
}

TEST_F(WatchMachineTest, lists_when_its_consumer_asks_while_a_stream_is_read) {
  start_watching();
  machine.relist();
  EXPECT_EQ(read(line("MODIFIED", "x", "7")), first_list);
  EXPECT_THAT(deltas, ElementsAre("apply x@7"));
  EXPECT_EQ(list(page("9", {})), watch_from("9"));
  machine.relist();
  EXPECT_EQ(resume(WatchMachine::StreamOpened{}), first_list);
  list(page("10", {}));
  machine.relist();
  EXPECT_EQ(end(), first_list);
}

TEST_F(WatchMachineTest, delivers_no_list_that_began_before_its_consumer_asked) {
  resume(WatchMachine::Started{});
  list(page("5", {"x"}, "c1"));
  machine.relist();
  EXPECT_EQ(list(page("5", {"y"})), first_list);
  EXPECT_THAT(deltas, IsEmpty());
  EXPECT_EQ(list(page("6", {"y"})), watch_from("6"));
  EXPECT_THAT(deltas, ElementsAre("begin", "apply y@1", "synced @6"));
}

TEST_F(WatchMachineTest, lists_after_a_wait_when_its_consumer_asked) {
  start_watching();
  cut();
  machine.relist();
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
}

TEST_F(WatchMachineTest, recovers_from_a_failure_at_each_step) {
  const std::vector<WatchMachine::Event> script = {
      WatchMachine::ListReceived{page("5", {"x"}, "c1")}, WatchMachine::ListReceived{page("5", {"y"})},
      WatchMachine::StreamOpened{}, WatchMachine::Line{line("MODIFIED", "x", "7")},
      WatchMachine::Line{line("BOOKMARK", "", "8")}};
  for (std::size_t good = 0; good <= script.size(); ++good) {
    machine = WatchMachine(settings());
    resume(WatchMachine::Started{});
    for (std::size_t i = 0; i < good; ++i) resume(script[i]);
    const Error lost{Errc::unavailable, "lost"};
    const bool listing = machine.state() == State::listing;
    const std::string before = machine.resource_version();
    EXPECT_EQ(
        listing ? resume(WatchMachine::ListReceived{std::unexpected(lost)}) : resume(WatchMachine::StreamEnded{lost}),
        "wait 50");
    EXPECT_EQ(resume(WatchMachine::WaitOver{}), listing ? first_list : watch_from(before)) << good;
  }
}

TEST_F(WatchMachineTest, backs_off_and_lists_after_an_event_out_of_turn) {
  const std::vector<WatchMachine::Event> events = {WatchMachine::ListReceived{page("5", {})},
                                                   WatchMachine::StreamOpened{},
                                                   WatchMachine::StreamRefused{},
                                                   WatchMachine::Line{},
                                                   WatchMachine::StreamEnded{},
                                                   WatchMachine::IdleTimeout{},
                                                   WatchMachine::WaitOver{}};
  for (const auto& event : events) {
    machine = WatchMachine(settings());
    EXPECT_EQ(resume(event), "wait 50");
    EXPECT_THAT(deltas, ElementsAre(HasSubstr("out of turn")));
    EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
  }
}

TEST_F(WatchMachineTest, lists_after_an_outage_and_follows_versions_that_went_back) {
  WatchSettings careful = settings();
  careful.lists_after_outage = true;
  machine = WatchMachine(careful);
  start_watching();
  cut();
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), watch_from("5")) << "a cut is no outage";
  cut();
  EXPECT_EQ(resume(WatchMachine::WaitOver{}), first_list);
  EXPECT_EQ(list(page("3", {"x"})), watch_from("3"));
}

}  // namespace
}  // namespace konductor::kube::test
