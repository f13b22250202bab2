#pragma once

#include "kondctl/history/collector.hpp"
#include "kondctl/history/log_reader.hpp"
#include "operator/history/history_log.hpp"
#include "tests/support/objects.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

/// Logs as the operator's own code writes them, and what `history` makes of them. Times are seconds.
namespace konductor::test {

inline kube::WallTime wall(std::int64_t seconds) {
  return kube::WallTime{std::chrono::seconds{seconds}};
}

inline engine::HistoryEntry entry(core::HistoryEvent event, const std::string& holder, std::int64_t granted,
                                  std::int64_t at, std::int64_t token = 0) {
  engine::HistoryEntry made{event, wall(at), {}};
  core::append_fields(made.fields, {.object = "ns/w",
                                    .uid = "uid-" + holder,
                                    .holder = holder,
                                    .units = 1,
                                    .token = token,
                                    .requested_at = wall(granted - 3),
                                    .granted_at = wall(granted),
                                    .end = event == core::HistoryEvent::ended ? core::end_released : ""});
  return made;
}

/// One process of the operator.
struct Replica {
  Replica(const std::string& name, bool is_leader, std::int64_t at) : log("Widget", name), leads(is_leader) {
    pass(at);
  }

  void pass(std::int64_t to, std::vector<engine::HistoryEntry> entries = {}) {
    log.on_watch_event(false, wall(to));
    text += log.advance(std::move(entries), {leads, true, true}, {kube::MonoTime{std::chrono::seconds{to}}, wall(to)});
  }
  void grant(const std::string& holder, std::int64_t at) {
    pass(at, {entry(core::HistoryEvent::granted, holder, at, at)});
  }
  void end(const std::string& holder, std::int64_t granted, std::int64_t at) {
    pass(at, {entry(core::HistoryEvent::ended, holder, granted, at)});
  }
  void hold(const std::string& holder, std::int64_t from, std::int64_t to) {
    grant(holder, from);
    end(holder, from, to);
  }

  engine::HistoryLog log;
  bool leads;
  std::string text;
};

inline std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

inline kondctl::HistoryQuery query_of_widget() {
  static const core::KindDeclaration kind = widgets();
  return {&kind, {"ns", "w"}};
}

inline kondctl::HistoryQuery moment(std::int64_t second) {
  kondctl::HistoryQuery query = query_of_widget();
  query.from = wall(second);
  query.to = wall(second + 1);
  return query;
}

struct Reading {
  kondctl::HistoryQuery query = query_of_widget();
  kondctl::PresentClaims present = {wall(1'000'000), {}, "no cluster"};
  bool is_live = false;
  std::size_t piece = 4096;  // bytes
  std::vector<std::string> unread = {};

  [[nodiscard]] kondctl::HistoryReport of(std::string_view text) const {
    kondctl::HistoryCollector collector(query);
    kondctl::LogReader reader([&](core::HistoryLine&& line) { collector.add(std::move(line)); });
    for (std::size_t at = 0; at < text.size(); at += piece) EXPECT_TRUE(reader.feed(text.substr(at, piece)));
    reader.finish();
    collector.end_log(is_live);
    return std::move(collector).report(present, unread);
  }
};

inline std::vector<std::string> holders_in(const kondctl::HistoryReport& answer) {
  std::vector<std::string> all;
  all.reserve(answer.rows.size());
  for (const kondctl::HistoryRow& row : answer.rows) all.push_back(row.line.holder);
  return all;
}

}  // namespace konductor::test
