#include "kondctl/protocol/hold/serve_lines.hpp"

#include "kube/values/json_text.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

bool is_string_list(const json& value) {
  return value.is_array() && std::ranges::all_of(value, [](const json& item) { return item.is_string(); });
}

ServeLine parse_begin(CallId id, const json& line) {
  const json with = line.value("with", json::array());
  const json callers = line.value("callers", json::array());
  const json inside = line.value("inside", json::array());
  if (!is_string_list(line.at("args"))) return RejectedLine{id, "args must be a list of texts"};
  if (!is_string_list(callers)) return RejectedLine{id, "callers must be a list of texts"};
  if (!is_string_list(inside)) return RejectedLine{id, "inside must be a list of texts"};
  if (!with.is_array() || !std::ranges::all_of(with, is_string_list))
    return RejectedLine{id, "with must be a list of lists of texts"};
  BeginCall call{.id = id, .args = {}};
  line.at("args").get_to(call.args);
  with.get_to(call.with);
  callers.get_to(call.callers);
  inside.get_to(call.inside);
  return call;
}

ServeLine parse_serve_line(std::string_view text) {
  const auto line = kube::parse_object(text, ServeReader::max_line_bytes);
  if (!line) return RejectedLine{0, "the line " + line.error().detail};
  const json number = line->value("id", json());
  const CallId id = number.is_number_unsigned() ? number.get<CallId>() : 0;
  if (id == 0) return RejectedLine{0, "the line needs an id, which is a whole number of at least 1"};
  if (line->contains("args") == line->contains("end")) return RejectedLine{id, "the line needs either args or end"};
  if (line->contains("args")) return parse_begin(id, *line);
  const json& end_value = line->at("end");
  const auto end = end_value.is_string() ? parse_stdio_line(end_value.get<std::string>()) : std::nullopt;
  if (!end) return RejectedLine{id, R"(end must be "release", "succeeded" or "failed")"};
  return EndCall{id, *end};
}

}  // namespace

std::vector<ServeLine> ServeReader::feed(std::string_view bytes) {
  std::vector<ServeLine> lines;
  if (bytes.empty()) bytes = "\n";
  while (true) {
    const std::string_view piece = bytes.substr(0, bytes.find('\n'));
    const bool completes_line = piece.size() < bytes.size();
    if (!is_skipping_ && piece.size() > max_line_bytes - partial_line_.size()) {
      lines.emplace_back(RejectedLine{0, fmt::format("the line has more than {} bytes", max_line_bytes)});
      partial_line_.clear();
      is_skipping_ = true;
    }
    if (!is_skipping_) partial_line_ += piece;
    if (!completes_line) return lines;
    bytes.remove_prefix(piece.size() + 1);
    if (!kube::trimmed(partial_line_).empty()) lines.push_back(parse_serve_line(partial_line_));
    partial_line_.clear();
    is_skipping_ = false;
  }
}

void ServeBacklog::add(CallId id, json fields, MonoTime now) {
  if (id != 0) fields["id"] = id;
  const auto [backlog, is_new] = lines_.try_emplace(id);
  if (is_new) order_.push_back(id);
  backlog->second.add(std::move(fields), now);
}

std::string ServeBacklog::take() {
  if (order_.empty()) return {};
  const CallId id = order_.front();
  order_.pop_front();
  StdioBacklog& backlog = lines_.at(id);
  std::string text = backlog.take();
  if (backlog.is_empty()) {
    lines_.erase(id);
  } else {
    order_.push_back(id);
  }
  return text;
}

}  // namespace konductor::kondctl
