#include "fuzz.hpp"
#include "kondctl/history/collector.hpp"
#include "kondctl/history/log_reader.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

using namespace konductor;
using fuzz::expect;

namespace {

std::vector<core::HistoryLine> lines_in(std::string_view log, std::size_t piece) {
  std::vector<core::HistoryLine> lines;
  kondctl::LogReader reader([&lines](core::HistoryLine&& line) { lines.push_back(std::move(line)); });
  for (std::size_t at = 0; at < log.size(); at += piece)
    if (!reader.feed(log.substr(at, piece))) break;
  reader.finish();
  return lines;
}

std::string answer_to(const kondctl::HistoryQuery& query, std::vector<core::HistoryLine> lines) {
  kondctl::HistoryCollector collector(query);
  for (core::HistoryLine& line : lines) collector.add(std::move(line));
  collector.end_log(true);
  auto answer = std::move(collector).report({kube::WallTime{std::chrono::days{20'000}}, {}, {}}, {});
  std::string text = as_text(answer, true);
  const std::string claims = as_json(answer).dump();
  answer.query.is_summary = true;
  text += as_text(answer, true);
  for (const std::string& line : fuzz::split(text)) expect(kube::visible(line) == line, "a terminal gets only text");
  return text + claims + as_json(answer).dump();
}

}  // namespace

/// The bytes are a log, a holder's name, and a typed time.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(fuzz::text_of(data, size));
  std::vector<core::KindDeclaration> kinds(1);
  kinds[0].names = {"Widget", "widgets", "widget", ""};
  const kube::WallTime now{std::chrono::days{20'000}};
  const kondctl::HistoryQuery all{kinds.data(), {"ns", "w"}};
  const auto typed = kondctl::parse_history_query("widget/ns/w", {{}, fuzz::split(text).front(), {}, {}}, kinds, now);
  const kondctl::HistoryQuery& query = typed ? *typed : all;
  expect(answer_to(query, lines_in(text, 1)) == answer_to(query, lines_in(text, size + 1)),
         "the size of the pieces changes nothing");

  std::string members;
  core::append_fields(members, {.at = now, .holder = text});
  const std::string line = core::history_text(core::HistoryEvent::granted, members, now);
  expect(std::all_of(line.begin(), line.end() - 1, [](char c) { return c >= ' ' && c <= '~'; }),
         "a line is printable ASCII");
  const auto read = lines_in(line, line.size());
  expect(read.size() == 1, "a holder forges no line");
  expect(!kube::is_text(text) || size > 1024 || read[0].holder == text, "a holder is read as it was written");
  const std::string message = "warning " + kube::one_line(core::without_marker(text), size * 6);
  expect(lines_in(message, message.size()).empty(), "a message forges no line");
  return 0;
}
