#include "gate/check.hpp"

#include <konductor/text.hpp>

#include <algorithm>
#include <cctype>

namespace konductor::gate {
namespace {

bool same_letter(unsigned char left, unsigned char right) {
  return std::tolower(left) == std::tolower(right);
}

/// Only whole names count: SetupComplete and failedCount are states of an object that lives on.
bool names_an_end(std::string_view name) {
  constexpr std::string_view ends =
      "Complete Completed Succeeded Failed Finished Terminating Terminated Deleting Deleted DisruptionTarget "
      "FailureTarget SuccessCriteriaMet completionTime finishedAt deletionTimestamp";
  const bool is_of_deleted_namespace =
      name.starts_with("NamespaceDeletion") || (name.starts_with("Namespace") && name.ends_with("Remaining"));
  return is_of_deleted_namespace || !plugin::one_of(ends, name).empty();
}

/// Looks at the fields of a path, and at the values in its filters.
bool path_names_an_end(std::string_view path) {
  while (!path.empty()) {
    const std::size_t size = std::min(path.find_first_of(".[](){}=!<>'\" "), path.size());
    if (names_an_end(path.substr(0, size))) return true;
    path.remove_prefix(std::min(size + 1, path.size()));
  }
  return false;
}

}  // namespace

std::string Check::plain_path() const {
  constexpr std::string_view left_out = "{}$@]'\" ";
  std::string plain;
  for (const char c : path)
    if (left_out.find(c) == std::string_view::npos) plain += c == '[' ? '.' : c;
  return plain;
}

std::string Check::generations_path() const {
  for (const std::string_view list : {".conditions[", "['conditions'][", "[\"conditions\"]["}) {
    const auto begin = path.rfind(list);
    if (begin == std::string::npos) continue;
    const auto filter_end = path[begin + list.size()] == '?' ? path.find(")]", begin) : begin + list.size();
    const auto end = path.find(']', filter_end);
    if (end != std::string::npos) return path.substr(0, end + 1) + ".observedGeneration}";
  }
  return {};
}

bool Check::reads_status() const {
  if (of != Of::field) return of != Of::existence && of != Of::deletion;
  const std::string plain = plain_path() + ".";
  return plain.starts_with(".status.") || plain.starts_with("..");
}

bool Check::may_mean_ready() const {
  if (of == Of::condition) return same_word(type, "Ready") && value == "True";
  return of == Of::readiness || (of == Of::phase && same_word(value, "Ready"));
}

bool Check::may_mean_job_end() const {
  return of == Of::condition && value == "True" && !plugin::one_of("Complete Failed", type).empty();
}

bool Check::may_mean_success() const {
  constexpr std::string_view successes = "Succeeded Completed Complete";
  if (of == Of::condition) return !plugin::one_of(successes, type).empty() && value == "True";
  return of == Of::phase && !plugin::one_of(successes, value).empty();
}

bool Check::asks_for_an_end() const {
  return names_an_end(type) || path_names_an_end(path) || names_an_end(value);
}

bool Check::is_negative() const {
  if (of == Of::condition) return value != "True";
  if (of != Of::field) return false;
  return op == "=" ? !plugin::one_of("0 false", value).empty() : !plugin::one_of("!= < <= DoesNotExist", op).empty();
}

bool same_word(std::string_view left, std::string_view right) {
  return std::ranges::equal(left, right, same_letter);
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(blanks)));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

std::string in_braces(std::string_view path) {
  std::string text = path.starts_with('{') ? std::string(path) : "{" + std::string(path) + "}";
  if (text.size() > 1 && text.find_first_of(".[$@ }", 1) != 1) text.insert(1, ".");
  return text;
}

}  // namespace konductor::gate
