#include "kondctl/history/line_scanner.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t longest_token = std::size_t{1} << 20U;
constexpr std::size_t most_open = 64;
constexpr int most_nesting = 4;

bool is_json_sign(char c) {
  return c == '"' || c == '{' || c == '}' || c == '[' || c == ']' || c == ':' || c == ',' || c == ' ' || c == '\t' ||
         c == '\n';
}

void append_limited(std::string& token, const char* from, const char* to) {
  token.append(from,
               std::min(static_cast<std::size_t>(to - from), longest_token - std::min(token.size(), longest_token)));
}

}  // namespace

void LineScanner::feed(std::string_view text) {
  const char* const end = text.data() + text.size();
  for (const char* at = text.data(); at != end;) {
    if (*at == '\r') {
      ++at;
    } else if (within_ != Within::nothing && within_ != Within::word) {
      at = read_string(at, end);
    } else if (is_json_sign(*at)) {
      if (within_ == Within::word) end_word();
      read_sign(*at++);
    } else {
      const char* const first = at;
      while (at != end && !is_json_sign(*at) && *at != '\r') ++at;
      if (std::exchange(within_, Within::word) != Within::word) token_.clear();
      append_limited(token_, first, at);
    }
  }
}

void LineScanner::finish() {
  feed("\n");
  abandon();
}

/// Reads a piece of a string, and returns where to go on.
const char* LineScanner::read_string(const char* at, const char* end) {
  if (within_ == Within::quote && *at != '"') {
    end_string();
    return at;
  }
  if (*at == '\n') {  // the line was cut, or the quote was one of plain text
    within_ = Within::nothing;
    if (token_.find(core::history_marker) != std::string::npos) ++unreadable_;
    abandon();
    return at;
  }
  if (within_ != Within::string) {
    is_csv_ = is_csv_ || within_ == Within::quote;
    within_ = Within::string;
    append_limited(token_, at, at + 1);
    return at + 1;
  }
  const char* const first = at;
  while (at != end && *at != '"' && *at != '\\' && *at != '\n' && *at != '\r') ++at;
  append_limited(token_, first, at);
  if (at == end || *at == '\n' || *at == '\r') return at;
  if (*at == '"') {
    within_ = Within::quote;
  } else {
    append_limited(token_, at, at + 1);
    has_escapes_ = true;
    if (!is_csv_) within_ = Within::escape;
  }
  return at + 1;
}

void LineScanner::read_sign(char sign) {
  switch (sign) {
    case '"':
      within_ = Within::string;
      token_.clear();
      has_escapes_ = is_csv_ = false;
      break;
    case '{': open(Expects::name); break;
    case '[': open(Expects::element); break;
    case '}':
    case ']': close(sign); break;
    case ':':
    case ',':
      if (expects(sign == ':' ? Expects::colon : Expects::comma)) {
        open_.back().expects = sign == ':' ? Expects::value : Expects::name;
      } else if (!expects(Expects::element)) {
        abandon();
      }
      break;
    default: break;
  }
}

void LineScanner::end_word() {
  within_ = Within::nothing;
  if (token_ == "null" && expects(Expects::value)) {
    open_.back().expects = Expects::comma;
  } else {
    take_value(token_);
  }
}

void LineScanner::end_string() {
  within_ = Within::nothing;
  if (expects(Expects::name)) {
    Open& object = open_.back();
    object.name.assign(token_, 0, core::history_marker.size() + 1);  // no name of a member is longer
    object.is_marked = object.is_marked || token_ == core::history_marker;
    object.expects = Expects::colon;
    return;
  }
  // The marker counts only as it is written. A user's text can have it in escapes, which the operator does not spoil.
  const bool has_marker = token_.find(core::history_marker) != std::string::npos;
  if (has_escapes_ && !is_csv_) {
    auto decoded = nlohmann::json::parse('"' + token_ + '"', nullptr, false);
    if (!decoded.is_string()) {
      unreadable_ += has_marker ? 1 : 0;
      if (expects(Expects::value)) open_.back().is_malformed = true;
      take_value({});
      return;
    }
    token_ = std::move(decoded.get_ref<std::string&>());
  }
  // A member of a history line is a user's text, and never has a line in it.
  if (!take_value(token_) && has_marker) search_string(token_);
}

void LineScanner::search_string(std::string_view text) {
  if (nesting_ == most_nesting) return;
  LineScanner inner(sink_, nesting_ + 1);
  inner.feed(text);
  inner.finish();
  unreadable_ += inner.unreadable_;
}

/// Returns whether the value is a member that history lines have.
bool LineScanner::take_value(std::string_view value) {
  if (!expects(Expects::value)) {
    if (!expects(Expects::element)) abandon();
    return false;
  }
  Open& object = open_.back();
  object.expects = Expects::comma;
  const core::FieldRead read = core::read_history_field(object.line, object.name, value);
  object.is_malformed = object.is_malformed || read == core::FieldRead::malformed;
  return read != core::FieldRead::foreign;
}

void LineScanner::open(Expects first) {
  if (expects(Expects::value)) {
    open_.back().expects = Expects::comma;
  } else if (!expects(Expects::element)) {
    abandon();
  }
  if (open_.size() == most_open) abandon();
  open_.push_back({first});
}

void LineScanner::close(char sign) {
  const bool fits = sign == ']' ? expects(Expects::element) : expects(Expects::comma) || expects(Expects::name);
  if (!fits) return abandon();
  Open& object = open_.back();
  if (object.is_marked && (object.is_malformed || !object.line.at)) {
    ++unreadable_;
  } else if (object.is_marked) {
    sink_(std::move(object.line));
  }
  open_.pop_back();
}

/// Forgets all open objects, because the text is no JSON here. The next `{` begins again.
void LineScanner::abandon() {
  for (const Open& object : open_) unreadable_ += object.is_marked ? 1 : 0;
  open_.clear();
}

bool LineScanner::expects(Expects what) const {
  return !open_.empty() && open_.back().expects == what;
}

}  // namespace konductor::kondctl
