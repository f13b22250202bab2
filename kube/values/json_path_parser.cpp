#include "kube/values/json_path.hpp"
#include "kube/values/text.hpp"

#include <charconv>
#include <cmath>
#include <fmt/format.h>
#include <initializer_list>
#include <optional>
#include <system_error>
#include <utility>

namespace konductor::kube {
namespace {

using Steps = std::vector<json_path::Step>;
using json_path::Comparison;

constexpr std::string_view path_blanks = " \t\r\n";
constexpr std::string_view ends_name = " \t\r\n.,[]$@{}";
constexpr std::string_view ends_name_in_filter = " \t\r\n.,[]$@{}()!<>=~&|";

/// A recursive descent parser. Only the first error is kept. It ends the loop in read_steps(), and the steps are then
/// meaningless.
class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text) {}

  Steps parse() {
    Steps steps;
    expect('{', "a path begins with '{'");
    skip_blanks();
    // A path may begin with '$' or '@'. Here both stand for the whole object.
    if (!skip('$')) skip('@');
    read_steps(steps, /*in_filter=*/false);
    if (steps.empty()) fail("a path begins with '.' or '[', and names a field");
    skip_blanks();
    expect('}', "'.', '[' or '}' is expected");
    skip_blanks();
    if (at_ != text_.size()) fail("there is more after the path; only one in braces is possible");
    return steps;
  }

  [[nodiscard]] const std::optional<std::string>& problem() const { return problem_; }

 private:
  [[nodiscard]] bool failed() const { return problem_.has_value(); }
  [[nodiscard]] char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  [[nodiscard]] bool is_next(std::string_view token) const { return text_.substr(at_).starts_with(token); }

  void fail(std::string_view what) {
    if (failed()) return;
    problem_ = fmt::format("JSONPath {}, character {}: {}", kube::quoted(text_), at_ + 1, what);
  }

  bool skip(char c) {
    if (peek() != c || at_ == text_.size()) return false;
    ++at_;
    return true;
  }

  bool skip(std::string_view token) {
    if (!is_next(token)) return false;
    at_ += token.size();
    return true;
  }

  void expect(char c, std::string_view otherwise) {
    if (!failed() && !skip(c)) fail(otherwise);
  }

  void skip_blanks() {
    while (at_ < text_.size() && path_blanks.contains(text_[at_])) ++at_;
  }

  void read_steps(Steps& steps, bool in_filter) {
    while (!failed()) {
      if (is_next("..")) {
        read_descent(steps, in_filter);
      } else if (skip(".*")) {
        steps.push_back({json_path::All{}});
      } else if (skip('.')) {
        steps.push_back({json_path::Field{read_name(in_filter ? ends_name_in_filter : ends_name)}});
      } else if (skip('[')) {
        skip_blanks();
        steps.push_back(read_bracket(in_filter));
        skip_blanks();
        if (peek() == ',') return fail("a list in brackets is not supported: write one path for each field");
        expect(']', "']' is expected");
      } else {
        return;
      }
    }
  }

  /// Only one `..` is allowed: with a second one, a path would visit a value once for each object above it.
  void read_descent(Steps& steps, bool in_filter) {
    if (in_filter || has_descent_)
      return fail("a path can have only one '..', and none in a filter: write the rest of the path out");
    has_descent_ = true;
    steps.push_back({json_path::Descent{}});
    ++at_;  // the second dot begins the next step, unless that is a bracket
    if (is_next(".[")) ++at_;
  }

  /// Like kubectl, takes the character after a backslash into the name.
  std::string read_name(std::string_view ends) {
    std::string name;
    while (at_ < text_.size() && !ends.contains(text_[at_])) {
      if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;
      name += text_[at_++];
    }
    if (name.empty()) fail("the name of a field is missing");
    return name;
  }

  json_path::Step read_bracket(bool in_filter) {
    if (peek() == '\'' || peek() == '"') return {json_path::Field{read_quoted()}};
    if (skip('*')) return {json_path::All{}};
    if (is_next("?") && in_filter) fail("a filter in a filter is not supported");
    if (skip('?')) return {read_filter()};
    return {read_slice()};
  }

  std::string read_quoted() {
    const auto begin = at_;
    const char quote = text_[at_++];
    std::string value;
    while (at_ < text_.size() && text_[at_] != quote) {
      if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;
      value += text_[at_++];
    }
    if (skip(quote)) return value;
    at_ = begin;
    fail("this quotation mark is not closed");
    return value;
  }

  json_path::Slice read_slice() {
    const auto begin = read_integer();
    if (!skip(':')) {
      // kubectl takes [] for [0].
      if (!begin && peek() != ']') fail("a number, a name in quotation marks, '*' or a filter ?(...) is expected");
      const auto index = begin.value_or(0);
      if (index == -1) return {index, std::nullopt};  // the slice of the last element has no end
      return {index, index + 1};
    }
    const auto end = read_integer();
    if (peek() == ':') fail("a slice with steps is not supported");
    return {begin.value_or(0), end};
  }

  std::optional<std::int64_t> read_integer() {
    std::int32_t value = 0;
    const char* const from = text_.data() + at_;
    const auto [end, error] = std::from_chars(from, text_.data() + text_.size(), value);
    if (error == std::errc::result_out_of_range) fail("this number is too large");
    if (error != std::errc{}) return std::nullopt;
    at_ += static_cast<std::size_t>(end - from);
    return value;
  }

  json_path::Filter read_filter() {
    json_path::Filter filter;
    expect('(', "a filter is written as ?(@.field==\"value\")");
    skip_blanks();
    skip('@');
    read_steps(filter.path, /*in_filter=*/true);
    skip_blanks();
    if (!failed() && peek() != ')') {
      filter.comparison = read_comparison();
      skip_blanks();
      filter.constant = read_constant();
      skip_blanks();
    }
    expect(')', "')' is expected: a filter has one comparison");
    return filter;
  }

  Comparison read_comparison() {
    if (skip("==")) return Comparison::equal;
    if (skip("!=")) return Comparison::unequal;
    if (skip("<=")) return Comparison::less_or_equal;
    if (skip(">=")) return Comparison::greater_or_equal;
    if (skip("<")) return Comparison::less;
    if (skip(">")) return Comparison::greater;
    fail("a filter compares with ==, !=, <, <=, > or >=");
    return Comparison::equal;
  }

  json_path::Constant read_constant() {
    if (peek() == '\'' || peek() == '"') return read_quoted();
    if (skip("true")) return true;
    if (skip("false")) return false;
    double value = 0;
    const char* const from = text_.data() + at_;
    const auto [end, error] = std::from_chars(from, text_.data() + text_.size(), value);
    // from_chars() also accepts ".5", "inf" and "-nan".
    const bool is_number = error == std::errc{} && *from != '.' && std::isfinite(value);
    if (is_number) {
      at_ += static_cast<std::size_t>(end - from);
    } else {
      fail("a number, true, false or text in quotation marks is expected");
    }
    return value;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  bool has_descent_ = false;
  std::optional<std::string> problem_;
};

}  // namespace

Result<JsonPath> JsonPath::parse(std::string_view text) {
  if (text.size() > max_length) {
    return std::unexpected(
        Error{Errc::invalid, fmt::format("a JSONPath has at most {} bytes, this one has {}", max_length, text.size())});
  }
  Parser parser(text);
  auto steps = parser.parse();
  if (parser.problem()) return std::unexpected(Error{Errc::invalid, *parser.problem()});
  return JsonPath(std::move(steps));
}

}  // namespace konductor::kube
