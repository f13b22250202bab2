#pragma once

#include "kube/client/watch_machine.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace konductor::kube::test {

inline kube::Response answer(int status, const nlohmann::json& body, int retry_after_s = 0) {
  return {.status = status, .body = body.dump(), .retry_after_s = retry_after_s, .date = {}};
}

inline kube::Response refusal(int status, const std::string& message, int retry_after_s = 0) {
  return answer(status, {{"kind", "Status"}, {"code", status}, {"message", message}}, retry_after_s);
}

inline nlohmann::json object(const std::string& name, const std::string& version) {
  return {{"metadata", {{"name", name}, {"resourceVersion", version}}}};
}

inline kube::Response page(const std::string& version, const std::vector<std::string>& names,
                           const std::string& next = {}) {
  nlohmann::json list = {{"metadata", {{"resourceVersion", version}, {"continue", next}}},
                         {"items", nlohmann::json::array()}};
  for (const std::string& name : names) list["items"].push_back(object(name, "1"));
  return answer(200, list);
}

inline std::string line(const std::string& type, const std::string& name, const std::string& version) {
  return nlohmann::json{{"type", type}, {"object", object(name, version)}}.dump();
}

inline std::string error_line(int code, const std::string& message) {
  return nlohmann::json{{"type", "ERROR"}, {"object", {{"kind", "Status"}, {"code", code}, {"message", message}}}}
      .dump();
}

/// "apply x@7", "begin", "synced @5", ...
inline std::string text_of(const ViewEvent& event) {
  const std::string name = event.object ? (*event.object)["metadata"]["name"].get<std::string>() : "";
  switch (event.kind) {
    case ViewEvent::Kind::begin: return "begin";
    case ViewEvent::Kind::apply: return "apply " + name + '@' + event.resource_version;
    case ViewEvent::Kind::remove: return "remove " + name + '@' + event.resource_version;
    case ViewEvent::Kind::synced: return "synced @" + event.resource_version;
    case ViewEvent::Kind::progress: return "progress @" + event.resource_version;
    case ViewEvent::Kind::failed: return "failed " + event.message;
  }
  return "?";
}

/// Drives a WatchMachine. Each step returns the next action as text, and keeps its events in `deltas`.
class WatchMachineTest : public testing::Test {
 protected:
  static WatchSettings settings() {
    WatchSettings settings;
    settings.resource = {"example.com", "v1", "widgets"};
    settings.ns = "team-a";
    return settings;
  }

  std::string resume(const WatchMachine::Event& event) {
    WatchMachine::Step step = machine.resume(event, now, 0);
    deltas.clear();
    objects.clear();
    for (const ViewEvent& delta : step.deltas) {
      deltas.push_back(text_of(delta));
      if (delta.object) objects.push_back(*delta.object);
    }
    if (const auto* list = std::get_if<WatchMachine::SendList>(&step.action)) return "list " + query(list->request);
    if (const auto* wait = std::get_if<WatchMachine::Wait>(&step.action)) {
      return "wait " + std::to_string(wait->duration / std::chrono::milliseconds{1});
    }
    if (std::holds_alternative<WatchMachine::KeepReading>(step.action)) return "read";
    const auto& watch = std::get<WatchMachine::OpenWatch>(step.action);
    idle_timeout = watch.idle_timeout;
    return "watch " + query(watch.request);
  }

  std::string list(kube::Response response) { return resume(WatchMachine::ListReceived{std::move(response)}); }
  std::string read(const std::string& text) { return resume(WatchMachine::Line{text}); }
  std::string cut() { return resume(WatchMachine::StreamEnded{Error{Errc::unavailable, "connection reset"}}); }
  std::string end() { return resume(WatchMachine::StreamEnded{}); }

  /// With x known at version 5 and a stream open.
  void start_watching() {
    ASSERT_EQ(resume(WatchMachine::Started{}), first_list);
    ASSERT_EQ(list(page("5", {"x"})), watch_from("5"));
    ASSERT_EQ(resume(WatchMachine::StreamOpened{}), "read");
  }

  static std::string watch_from(const std::string& version) {
    return "watch watch=true&allowWatchBookmarks=true&resourceVersion=" + version + "&timeoutSeconds=290";
  }
  static std::string query(const kube::Request& request) {
    const std::size_t mark = request.target.find('?');
    return mark == std::string::npos ? "" : request.target.substr(mark + 1);
  }

  const std::string first_list = "list limit=500";
  WatchMachine machine{settings()};
  MonoTime now{std::chrono::seconds{1000}};
  std::vector<std::string> deltas;
  std::vector<nlohmann::json> objects;  // of the deltas
  Duration idle_timeout{};
};

}  // namespace konductor::kube::test
