#include "kondctl/protocol/machine/shared_watch.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <map>
#include <random>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using kube::WatchEventType;

MonoTime second_of_stream(int number) {
  return MonoTime{std::chrono::seconds{1000 + number}};
}

MachineStep::StartWatch watching_after(const std::string& name, int version) {
  return {.id = 7, .request = {}, .object = {"ns", name}, .resource_version = std::to_string(version)};
}

kube::WatchEvent stream_event(const std::string& name, int version, WatchEventType type = WatchEventType::modified) {
  const nlohmann::json object = {{"metadata", {{"name", name}}}, {"version", version}};
  return {type, std::make_shared<nlohmann::json>(object), std::to_string(version)};
}

/// Returns "KEY:VERSION", "KEY:gone" or "KEY:ended" for each event, and "open".
std::string told_by(const SharedWatch::Step& step) {
  std::string text;
  for (const auto& [key, event] : step.events) {
    const auto* seen = std::get_if<ObjectUpdated>(&event);
    const char* other = std::holds_alternative<ObjectDeleted>(event) ? "gone" : "ended";
    text += std::to_string(key) + ":" + (seen != nullptr ? seen->object->at("version").dump() : other) + " ";
  }
  return text + (step.open ? "open" : "");
}

TEST(SharedWatch, shows_each_machine_only_what_is_newer_than_its_own_answer) {
  SharedWatch watch;
  const MonoTime now = second_of_stream(0);
  EXPECT_EQ(told_by(watch.subscribe(1, watching_after("a", 10), now)), "open");
  EXPECT_EQ(told_by(watch.on_event(stream_event("a", 10), now)), "");
  EXPECT_EQ(told_by(watch.on_event(stream_event("b", 12), now)), "");
  EXPECT_EQ(told_by(watch.subscribe(2, watching_after("b", 11), now)), "2:12 ");
  EXPECT_EQ(told_by(watch.subscribe(3, watching_after("b", 12), now)), "");
  EXPECT_EQ(told_by(watch.on_event(stream_event("b", 13, WatchEventType::deleted), now)), "2:gone 3:gone ");
  EXPECT_EQ(told_by(watch.on_time(second_of_stream(60))), "");
}

TEST(SharedWatch, ends_a_watch_whose_object_was_deleted_between_two_streams) {
  SharedWatch watch;
  for (const auto& [key, name] : {std::pair(1U, "a"), std::pair(2U, "b")}) {
    static_cast<void>(watch.subscribe(key, watching_after(name, 10), second_of_stream(0)));
    static_cast<void>(watch.on_event(stream_event(name, 10), second_of_stream(0)));
  }
  EXPECT_EQ(told_by(watch.on_end(std::nullopt, second_of_stream(290))), "open");
  EXPECT_EQ(told_by(watch.on_event(stream_event("a", 10), second_of_stream(291))), "");
  EXPECT_EQ(told_by(watch.on_time(second_of_stream(294))), "");
  EXPECT_EQ(told_by(watch.on_time(second_of_stream(295))), "2:ended ");
}

TEST(SharedWatch, replaces_a_stream_that_is_silent_about_a_new_claim) {
  SharedWatch watch;
  static_cast<void>(watch.subscribe(1, watching_after("a", 10), second_of_stream(0)));
  static_cast<void>(watch.on_event(stream_event("a", 10), second_of_stream(0)));
  EXPECT_EQ(told_by(watch.subscribe(2, watching_after("b", 20), second_of_stream(30))), "");
  EXPECT_EQ(told_by(watch.on_time(second_of_stream(35))), "2:ended open");
}

TEST(SharedWatch, leaves_the_pause_after_a_failure_to_the_machines) {
  for (const auto& error : {std::optional<Error>{}, std::optional(Error{Errc::forbidden, "no"})}) {
    SharedWatch watch;
    static_cast<void>(watch.subscribe(1, watching_after("a", 10), second_of_stream(0)));
    const auto step = watch.on_end(error, second_of_stream(0));
    ASSERT_EQ(told_by(step), "1:ended ");
    EXPECT_EQ(std::get<WatchEnded>(step.events[0].second).error.has_value(), error.has_value());
    EXPECT_FALSE(watch.is_unused(second_of_stream(59)));
    EXPECT_TRUE(watch.is_unused(second_of_stream(60)));
    EXPECT_EQ(told_by(watch.subscribe(2, watching_after("a", 10), second_of_stream(1))), "open");
  }
}

TEST(SharedWatch, brings_each_machine_to_the_last_version_whenever_it_subscribes) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    SharedWatch watch;
    std::vector<std::pair<std::string, int>> written;
    std::map<std::string, int> latest;
    std::map<SharedWatch::Key, std::pair<std::string, int>> known;
    std::size_t streamed = 0;
    const auto take = [&](const SharedWatch::Step& step) {
      if (step.open) streamed = 0;  // the oldest state that a server may begin with
      for (const auto& [key, event] : step.events) {
        const int version = std::get<ObjectUpdated>(event).object->at("version");
        EXPECT_GT(version, std::exchange(known[key].second, version)) << seed;
      }
    };
    const auto stream_one = [&](int turn) {
      const auto [name, version] = written[streamed++];
      take(watch.on_event(stream_event(name, version), second_of_stream(turn)));
    };
    for (int turn = 1; turn < 60; ++turn) {
      const std::string name(1, static_cast<char>('a' + (random() % 3)));
      written.emplace_back(name, latest[name] = turn);
      if (random() % 8 == 0 && !known.empty()) take(watch.on_end(std::nullopt, second_of_stream(turn)));
      while (!known.empty() && streamed < written.size() && random() % 4 != 0) stream_one(turn);
      const auto& answer = known[static_cast<unsigned>(turn)] = written[random() % written.size()];
      take(watch.subscribe(static_cast<unsigned>(turn), watching_after(answer.first, answer.second),
                           second_of_stream(turn)));
    }
    while (streamed < written.size()) stream_one(60);
    for (const auto& [key, state] : known) EXPECT_EQ(state.second, latest[state.first]) << seed;
  }
}

}  // namespace
}  // namespace konductor::kondctl::test
