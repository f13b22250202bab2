#include "kondctl/history/line_scanner.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_token_bytes = std::size_t{1} << 20U;
constexpr std::size_t max_depth = 64;
constexpr int max_nesting = 4;

bool is_delimiter(char c) {
  return c == '"' || c == '{' || c == '}' || c == '[' || c == ']' || c == ':' || c == ',' || c == ' ' || c == '\t' ||
         c == '\n';
}

void append_limited(std::string& token, const char* from, const char* to) {
  const std::size_t free_bytes = max_token_bytes - std::min(token.size(), max_token_bytes);
  token.append(from, std::min(static_cast<std::size_t>(to - from), free_bytes));
}

}  // namespace

/// The scanner works in two layers. `state_` splits the text into strings, literals and delimiters, and a token may
/// span several calls. `open_` is the stack of open objects and arrays, and says which token each of them expects next.
/// A token that does not fit shows that the text is not JSON here, and abandon() then empties the stack. When an object
/// with the marker closes, its line goes to the sink.
///
/// For example, in {"log": "{\"MARKER\": ...}"} the outer object has no marker. But its string contains the marker, so
/// search_string() passes the decoded string to a second scanner, which finds the line.
void LineScanner::feed(std::string_view text) {
  const char* const end = text.data() + text.size();
  for (const char* at = text.data(); at != end;) {
    if (*at == '\r') {
      ++at;
    } else if (state_ != State::between_tokens && state_ != State::literal) {
      at = read_string(at, end);
    } else if (is_delimiter(*at)) {
      if (state_ == State::literal) end_literal();
      read_delimiter(*at++);
    } else {
      const char* const first = at;
      while (at != end && !is_delimiter(*at) && *at != '\r') ++at;
      if (state_ != State::literal) token_.clear();  // otherwise this piece continues the literal
      state_ = State::literal;
      append_limited(token_, first, at);
    }
  }
}

void LineScanner::finish() {
  feed("\n");
  abandon();
}

/// Reads a piece of a string, and returns the position at which to continue.
const char* LineScanner::read_string(const char* at, const char* end) {
  // Only the character after a quote shows what the quote means. CSV writes a quote within a string as two quotes, so a
  // second quote continues the string. Any other character means that the string has ended.
  if (state_ == State::quote && *at != '"') {
    end_string();
    return at;
  }
  if (*at == '\n') {  // the line was cut, or the quote was part of plain text
    state_ = State::between_tokens;
    if (token_.contains(core::history_marker)) ++unreadable_;
    abandon();
    return at;
  }
  if (state_ != State::string) {  // the character after a backslash, or the second of two quotes
    is_csv_ = is_csv_ || state_ == State::quote;
    state_ = State::string;
    append_limited(token_, at, at + 1);
    return at + 1;
  }
  const char* const first = at;
  while (at != end && *at != '"' && *at != '\\' && *at != '\n' && *at != '\r') ++at;
  append_limited(token_, first, at);
  if (at == end || *at == '\n' || *at == '\r') return at;
  if (*at == '"') {
    state_ = State::quote;
  } else {
    append_limited(token_, at, at + 1);
    has_escapes_ = true;
    if (!is_csv_) state_ = State::escape;
  }
  return at + 1;
}

void LineScanner::read_delimiter(char delimiter) {
  switch (delimiter) {
    case '"':
      state_ = State::string;
      token_.clear();
      has_escapes_ = false;
      is_csv_ = false;
      break;
    case '{': open(Expects::name); break;
    case '[': open(Expects::element); break;
    case '}':
    case ']': close(delimiter); break;
    case ':':
    case ',':
      if (expects(delimiter == ':' ? Expects::colon : Expects::comma)) {
        open_.back().expects = delimiter == ':' ? Expects::value : Expects::name;
      } else if (!expects(Expects::element)) {
        abandon();
      }
      break;
    default: break;
  }
}

void LineScanner::end_literal() {
  state_ = State::between_tokens;
  // A field with the value null counts as absent.
  if (token_ == "null" && expects(Expects::value)) {
    open_.back().expects = Expects::comma;
  } else {
    take_value(token_);
  }
}

void LineScanner::end_string() {
  state_ = State::between_tokens;
  if (expects(Expects::name)) {
    Container& object = open_.back();
    object.name.assign(token_, 0, core::history_marker.size() + 1);  // no known field has a longer name
    object.has_marker = object.has_marker || token_ == core::history_marker;
    object.expects = Expects::colon;
    return;
  }
  // Search for the marker before decoding. A user's text could spell it with escapes, which the operator does not mask.
  const bool has_marker = token_.contains(core::history_marker);
  if (has_escapes_ && !is_csv_) {
    auto decoded = nlohmann::json::parse('"' + token_ + '"', nullptr, /*allow_exceptions=*/false);
    if (!decoded.is_string()) {
      unreadable_ += has_marker ? 1 : 0;
      if (expects(Expects::value)) open_.back().is_malformed = true;
      // The string cannot be decoded, but it still takes the place of a value, so that the scan can continue.
      take_value({});
      return;
    }
    token_ = std::move(decoded.get_ref<std::string&>());
  }
  // A field of a history line may be a user's text, so it is never searched for a nested line.
  const bool is_history_field = take_value(token_);
  if (!is_history_field && has_marker) search_string(token_);
}

void LineScanner::search_string(std::string_view text) {
  if (nesting_ == max_nesting) return;
  LineScanner inner(sink_, nesting_ + 1);
  inner.feed(text);
  inner.finish();
  unreadable_ += inner.unreadable_;
}

/// Stores the value in the open object. Returns whether it belongs to a field of history lines.
bool LineScanner::take_value(std::string_view value) {
  if (!expects(Expects::value)) {
    if (!expects(Expects::element)) abandon();
    return false;
  }
  Container& object = open_.back();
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
  if (open_.size() == max_depth) abandon();
  open_.push_back({first});
}

void LineScanner::close(char delimiter) {
  const bool fits = delimiter == ']' ? expects(Expects::element) : expects(Expects::comma) || expects(Expects::name);
  if (!fits) return abandon();
  Container& object = open_.back();
  if (object.has_marker && (object.is_malformed || !object.line.at)) {
    ++unreadable_;
  } else if (object.has_marker) {
    sink_(std::move(object.line));
  }
  open_.pop_back();
}

void LineScanner::abandon() {
  for (const Container& object : open_) unreadable_ += object.has_marker ? 1 : 0;
  open_.clear();
}

}  // namespace konductor::kondctl
