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
    default: return "lost";  // `expiring` does not occur with --stdio, and `overdue` is not printed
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
  nlohmann::json fields = {{"event", name_of(notice.state)}, {"deadline", seconds_since_boot(notice.times.kill)}};
  if (notice.allows_work()) fields["stopAt"] = seconds_since_boot(notice.times.terminate);
  if (!notice.message.empty()) fields["message"] = notice.message;
  return fields;
}

nlohmann::json line_fields(const Note& note) {
  const auto [level, topic] = level_and_name_of(note.topic);
  nlohmann::json fields = {{"event", "note"}, {"level", level}, {"message", kube::trimmed(note.text)}};
  if (!topic.empty()) fields["topic"] = topic;
  return fields;
}

nlohmann::json line_fields(const CallOutcome& outcome) {
  std::string message = outcome.code == ExitCode::interrupted ? outcome.how_interrupted : "";
  std::istringstream errors(outcome.errors);
  for (std::string line; std::getline(errors, line);) {
    if (!message.empty()) message += "; ";
    message += line;
  }
  nlohmann::json fields = {{"event", "ended"}, {"exitCode", static_cast<int>(outcome.exit_code())}};
  if (!message.empty()) fields["message"] = message;
  if (outcome.retry_after_s > 0) fields["retryAfter"] = outcome.retry_after_s;
  if (!outcome.warning.empty()) fields["warning"] = outcome.warning;
  return fields;
}

std::optional<WorkEnded> parse_stdio_line(std::string_view line) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";  // .NET and PowerShell begin a stream with it
  if (line.starts_with(byte_order_mark)) line.remove_prefix(byte_order_mark.size());
  const std::string command = kube::in_lower_case(kube::trimmed(line));
  if (command == "succeeded") return WorkEnded{core::WorkResult::succeeded};
  if (command == "failed") return WorkEnded{core::WorkResult::failed};
  if (command == "release") return WorkEnded{};
  return std::nullopt;
}

void StdioBacklog::add(nlohmann::json fields, MonoTime now) {
  fields["version"] = stdio_version;
  fields["now"] = seconds_since_boot(now);
  Line line{fields.at("event").get<std::string>(),
            fields.dump(/*indent=*/-1, ' ', /*ensure_ascii=*/true, nlohmann::json::error_handler_t::replace) + "\n"};
  constexpr std::size_t max_notes = 8;
  const std::size_t capacity = line.event == "note" ? max_notes : 1;
  if (lines_.size() >= capacity && lines_.back().event == line.event) lines_.pop_back();
  lines_.push_back(std::move(line));
}

std::string StdioBacklog::take() {
  if (lines_.empty()) return {};
  std::string text = std::move(lines_.front().text);
  lines_.pop_front();
  return text;
}

}  // namespace konductor::kondctl
