#include "gate/check.hpp"

#include <algorithm>
#include <cctype>

namespace konductor::gate {
namespace {

bool same_letter(unsigned char lhs, unsigned char rhs) {
  return std::tolower(lhs) == std::tolower(rhs);
}

/// Returns whether a condition, phase or field with this name says that the object has finished or is being deleted.
/// Only whole names match, because SetupComplete and failedCount are states of a live object.
bool is_terminal_name(std::string_view name) {
  constexpr std::string_view terminal_names =
      "Complete Completed Succeeded Failed Finished Terminating Terminated Deleting Deleted DisruptionTarget "
      "FailureTarget SuccessCriteriaMet completionTime finishedAt deletionTimestamp";
  const bool is_of_deleted_namespace =
      name.starts_with("NamespaceDeletion") || (name.starts_with("Namespace") && name.ends_with("Remaining"));
  return is_of_deleted_namespace || is_one_of(terminal_names, name);
}

/// Tests each field name of a JSONPath, and each value in its filters.
bool has_terminal_name(std::string_view path) {
  while (!path.empty()) {
    const std::size_t size = std::min(path.find_first_of(".[](){}=!<>'\" "), path.size());
    if (is_terminal_name(path.substr(0, size))) return true;
    path.remove_prefix(std::min(size + 1, path.size()));
  }
  return false;
}

}  // namespace

std::string Check::plain_path() const {
  constexpr std::string_view dropped = "{}$@]'\" ";
  std::string plain;
  for (const char c : path) {
    if (dropped.contains(c)) continue;
    plain += c == '[' ? '.' : c;
  }
  return plain;
}

std::optional<std::string> Check::generations_path() const {
  for (const std::string_view list : {".conditions[", "['conditions'][", "[\"conditions\"]["}) {
    const auto begin = path.rfind(list);
    if (begin == std::string::npos) continue;
    // The bracket has an index or a filter. A filter may contain brackets itself, so its end is ")]".
    const auto inside = begin + list.size();
    const auto filter_end = path[inside] == '?' ? path.find(")]", begin) : inside;
    const auto end = path.find(']', filter_end);
    if (end != std::string::npos) return path.substr(0, end + 1) + ".observedGeneration}";
  }
  return std::nullopt;
}

bool Check::reads_status() const {
  if (target != Target::field) return target != Target::existence && target != Target::deletion;
  // With the appended dot, ".status" itself matches too, but ".statusCode" does not.
  const std::string plain = plain_path() + ".";
  return plain.starts_with(".status.") || plain.starts_with("..");
}

bool Check::may_mean_ready() const {
  if (target == Target::condition) return equals_ignore_case(type, "Ready") && value == "True";
  return target == Target::readiness || (target == Target::phase && equals_ignore_case(value, "Ready"));
}

bool Check::may_mean_job_end() const {
  return target == Target::condition && value == "True" && is_one_of("Complete Failed", type);
}

bool Check::may_mean_success() const {
  constexpr std::string_view successes = "Succeeded Completed Complete";
  if (target == Target::condition) return is_one_of(successes, type) && value == "True";
  return target == Target::phase && is_one_of(successes, value);
}

bool Check::awaits_terminal_state() const {
  return is_terminal_name(type) || has_terminal_name(path) || is_terminal_name(value);
}

bool Check::is_negative() const {
  if (target == Target::condition) return value != "True";
  if (target != Target::field) return false;
  if (op == "=") return is_one_of("0 false", value);
  return is_one_of("!= < <= DoesNotExist", op);
}

bool equals_ignore_case(std::string_view lhs, std::string_view rhs) {
  return std::ranges::equal(lhs, rhs, same_letter);
}

bool is_one_of(std::string_view words, std::string_view word) {
  return !plugin::one_of(words, word).empty();
}

std::string comma_separated(std::string_view words) {
  std::string list;
  for (const char c : words) {
    if (c == ' ') list += ',';
    list += c;
  }
  return list;
}

std::string in_braces(std::string_view path) {
  std::string text = path.starts_with('{') ? std::string(path) : "{" + std::string(path) + "}";
  const bool begins_with_field_name = text.size() > 1 && text.find_first_of(".[$@ }", 1) != 1;
  if (begins_with_field_name) text.insert(1, ".");
  return text;
}

}  // namespace konductor::gate
