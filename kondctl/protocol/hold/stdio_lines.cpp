#include "kondctl/protocol/hold/stdio_lines.hpp"

#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <sstream>
#include <utility>

namespace konductor::kondctl {

namespace {

constexpr int stdio_version = 1;

double seconds_since_boot(MonoTime time) {
  return std::chrono::duration<double>(time.time_since_epoch()).count();
}

std::string_view name_of(HoldNotice::State state) {
  switch (state) {
    case HoldNotice::State::granted: return "granted";
    case HoldNotice::State::renewed: return "renewed";
    case HoldNotice::State::revoking: return "revoking";
    default: return "lost";
  }
}

std::pair<std::string_view, std::string_view> level_and_name_of(Topic topic) {
  switch (topic) {
    case Topic::none: return {"info", ""};
    case Topic::waiting: return {"info", "waiting"};
    case Topic::retry: return {"warning", "retry"};
    case Topic::deadlock: return {"warning", "deadlock"};
    case Topic::permission: return {"warning", "permission"};
    case Topic::setup: return {"warning", "setup"};
    case Topic::error: break;
  }
  return {"error", ""};
}

}  // namespace

nlohmann::json line_fields(const HoldNotice& notice) {
  nlohmann::json members = {{"event", name_of(notice.state)}, {"deadline", seconds_since_boot(notice.times.kill)}};
  if (notice.allows_work()) members["stopAt"] = seconds_since_boot(notice.times.terminate);
  if (!notice.message.empty()) members["message"] = notice.message;
  return members;
}

nlohmann::json line_fields(const Note& note) {
  const auto [level, topic] = level_and_name_of(note.topic);
  nlohmann::json members = {{"event", "note"}, {"level", level}, {"message", kube::trimmed(note.text)}};
  if (!topic.empty()) members["topic"] = topic;
  return members;
}

nlohmann::json line_fields(const CallOutcome& ending) {
  std::string message = ending.code == ExitCode::interrupted ? ending.how_interrupted : "";
  std::istringstream errors(ending.errors);
  for (std::string line; std::getline(errors, line);) message += (message.empty() ? "" : "; ") + line;
  nlohmann::json members = {{"event", "ended"}, {"exitCode", static_cast<int>(ending.exit_code())}};
  if (!message.empty()) members["message"] = message;
  if (ending.retry_after_s > 0) members["retryAfter"] = ending.retry_after_s;
  if (!ending.warning.empty()) members["warning"] = ending.warning;
  return members;
}

std::optional<WorkEnded> parse_stdio_line(std::string_view line) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";  // .NET and PowerShell begin a stream with it
  if (line.starts_with(byte_order_mark)) line.remove_prefix(byte_order_mark.size());
  const std::string word = kube::in_lower_case(kube::trimmed(line));
  if (word != "release" && word != "succeeded") return std::nullopt;
  return WorkEnded{word == "succeeded"};
}

void StdioBacklog::add(nlohmann::json members, MonoTime now) {
  members["version"] = stdio_version;
  members["now"] = seconds_since_boot(now);
  Line line{members.at("event").get<std::string>(),
            members.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace) + "\n"};
  constexpr std::size_t room_for_notes = 8;
  const std::size_t room = line.event == "note" ? room_for_notes : 1;
  if (lines_.size() >= room && lines_.back().event == line.event) lines_.pop_back();
  lines_.push_back(std::move(line));
}

std::string StdioBacklog::take() {
  if (lines_.empty()) return {};
  std::string text = std::move(lines_.front().text);
  lines_.pop_front();
  return text;
}

}  // namespace konductor::kondctl
