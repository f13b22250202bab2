#include "kondctl/history/line_scanner.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <bit>
#include <cstring>
#include <span>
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

/// Returns the position of the first quote, backslash or line break, or else `end`.
const char* find_end_of_text(const char* at, const char* end) {
  // Eight bytes are tested at once. `below` sets the high bit of the first byte that is less than `limit`, and of no
  // byte before that one.
  constexpr std::uint64_t ones = 0x0101'0101'0101'0101;
  const auto below = [](std::uint64_t bytes, std::uint64_t limit) {
    return (bytes - ones * limit) & ~bytes & (ones << 7U);
  };
  for (std::uint64_t bytes = 0; end - at >= 8; at += 8) {
    std::memcpy(&bytes, at, sizeof(bytes));
    if constexpr (std::endian::native == std::endian::big) bytes = std::byteswap(bytes);
    const std::uint64_t found =
        below(bytes ^ (ones * '"'), 1) | below(bytes ^ (ones * '\\'), 1) | below(bytes, '\r' + 1);
    if (found == 0) continue;
    at += std::countr_zero(found) / 8;  // this may also be another control character, such as a tab
    break;
  }
  while (at != end && *at != '"' && *at != '\\' && *at != '\n' && *at != '\r') ++at;
  return at;
}

const char* find_end_of_literal(const char* at, const char* end) {
  while (at != end && !is_delimiter(*at) && *at != '\r') ++at;
  return at;
}

/// `at` is a quote. Returns the position after the closing quote, or null if the string has an escape or is incomplete.
const char* find_end_of_plain_string(const char* at, const char* end) {
  const char* const quote = find_end_of_text(at + 1, end);
  return quote != end && *quote == '"' ? quote + 1 : nullptr;
}

/// Returns the position of the comma or brace that follows a plain string or a literal, or else null.
const char* find_end_of_plain_value(const char* at, const char* end) {
  const char* const after = *at == '"' ? find_end_of_plain_string(at, end) : find_end_of_literal(at, end);
  if (after == nullptr || after == at || after == end) return nullptr;
  const bool is_whole = (*after == ',' || *after == '}') && std::cmp_less(after - at, max_token_bytes);
  return is_whole ? after : nullptr;
}

}  // namespace

/// The scanner works in two layers. `state_` splits the text into strings, literals and delimiters, and a token may
/// span several calls. `containers_` is the stack of open objects and arrays, and says which token each of them expects
/// next. A token that does not fit shows that the text is not JSON here, and abandon() then empties the stack. When an
/// object with the marker closes, its line goes to the sink.
///
/// For example, in {"log": "{\"MARKER\": ...}"} the outer object has no marker. But its string contains the marker, so
/// search_string() passes the decoded string to a second scanner, which finds the line.
///
/// No line can be skipped unread, because the lines about other objects show which time the log covers. So the speed
/// comes from read_plain_fields(), which takes whole fields past the first layer, and has the same effect.
void LineScanner::feed(std::string_view text) {
  const char* const end = text.data() + text.size();
  for (const char* at = text.data(); at != end;) {
    if (*at == '\r') {
      ++at;
    } else if (state_ != State::between_tokens && state_ != State::literal) {
      at = read_string(at, end);
    } else if (is_delimiter(*at)) {
      if (state_ == State::literal) end_literal();
      const char* const next = *at == '"' && expects(Expects::name) ? read_plain_fields(at, end) : at;
      if (next == at) {
        read_delimiter(*at++);
      } else {
        at = next;
      }
    } else {
      const char* const first = at;
      at = find_end_of_literal(at, end);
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

/// Reads as many plain fields as follow each other, and returns the position at which to continue. A plain field has no
/// escapes, and its value is a string or a literal: `"name": "text"` or `"name": 12`. Such a string contains no quote,
/// and so no nested line.
const char* LineScanner::read_plain_fields(const char* at, const char* end) {
  Container& object = innermost();
  while (at != end && *at == '"') {
    const char* const colon = find_end_of_plain_string(at, end);
    if (colon == nullptr || end - colon < 3 || *colon != ':') break;
    const char* const value = colon + (colon[1] == ' ' ? 2 : 1);
    const char* const after = find_end_of_plain_value(value, end);
    if (after == nullptr) break;
    ++plain_fields_;
    const std::string_view name(at + 1, colon - 1);
    object.has_marker = object.has_marker || name == core::history_marker;
    if (*value == '"') {
      store_field(object, name, {value + 1, after - 1});
    } else if (const std::string_view literal(value, after); literal != "null") {
      store_field(object, name, literal);
    }
    if (*after == '}') {
      object.expects = Expects::comma;
      return after;
    }
    at = after + 1;
  }
  return at;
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
  at = find_end_of_text(at, end);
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
        innermost().expects = delimiter == ':' ? Expects::value : Expects::name;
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
    innermost().expects = Expects::comma;
  } else {
    take_value(token_);
  }
}

void LineScanner::end_string() {
  state_ = State::between_tokens;
  if (expects(Expects::name)) {
    Container& object = innermost();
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
      if (expects(Expects::value)) innermost().is_malformed = true;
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
  Container& object = innermost();
  object.expects = Expects::comma;
  return store_field(object, object.name, value);
}

bool LineScanner::store_field(Container& object, std::string_view name, std::string_view value) {
  const core::FieldRead read = core::read_history_field(object.line, name, value);
  object.is_malformed = object.is_malformed || read == core::FieldRead::malformed;
  return read != core::FieldRead::foreign;
}

void LineScanner::open(Expects first) {
  if (expects(Expects::value)) {
    innermost().expects = Expects::comma;
  } else if (!expects(Expects::element)) {
    abandon();
  }
  if (depth_ == max_depth) abandon();
  if (depth_ == containers_.size()) containers_.emplace_back();
  ++depth_;
  static const Container empty;
  innermost() = empty;  // a copy keeps the capacity of the strings, unlike a move
  innermost().expects = first;
}

void LineScanner::close(char delimiter) {
  const bool fits = delimiter == ']' ? expects(Expects::element) : expects(Expects::comma) || expects(Expects::name);
  if (!fits) return abandon();
  Container& object = innermost();
  if (object.has_marker && (object.is_malformed || !object.line.at)) {
    ++unreadable_;
  } else if (object.has_marker) {
    sink_(std::move(object.line));
  }
  --depth_;
}

void LineScanner::abandon() {
  for (const Container& object : std::span(containers_).first(depth_)) unreadable_ += object.has_marker ? 1 : 0;
  depth_ = 0;
}

}  // namespace konductor::kondctl
