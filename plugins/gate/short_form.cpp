#include "gate/short_form.hpp"

#include <konductor/duration.hpp>
#include <konductor/text.hpp>

#include <algorithm>

namespace konductor::gate {
namespace {

using plugin::one_of;
using plugin::take_until;

constexpr auto nowhere = std::string_view::npos;
constexpr std::string_view cron_job_names = "cronjob cronjobs cj";
/// A shell leaves "+" alone. After an unquoted "|" or ";" it would assign a variable, and exit with 0.
constexpr std::string_view fail_on_mark = "+failOn";
constexpr std::size_t max_failures = 8;  // each takes up to two of the 64 fields of a need
constexpr const char* several_conditions =
    "this is more than one condition: add an entry to conditions for each (kondctl: repeat --for)";

/// A type whose states a Gate knows. If a condition names no state, the first one counts. A type without states has a
/// number of permits instead.
struct Known {
  std::string_view kind;
  std::string_view plural;
  std::string_view names;
  std::string_view group;
  std::string_view states;
};
constexpr Known known_types[] = {{"Job", "jobs", "job jobs", "batch", "Complete Failed Finished Exists"},
                                 {"Semaphore", "semaphores", "semaphore semaphores sem", own_group, ""},
                                 {"Barrier", "barriers", "barrier barriers bar", own_group, "Open"},
                                 {"Lease", "leases", "lease leases klease", own_group, "Available Held"},
                                 {"Gate", "gates", "gate gates", own_group, "Open"}};

/// Returns the position of the brace that closes the path at the beginning of `text`.
std::size_t end_of_path(std::string_view text) {
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '\\') {
      ++i;
    } else if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (c == '}') {
      return i;
    }
  }
  return nowhere;
}

/// Reads "{PATH}" or "{PATH}=VALUE". Returns what is wrong with it, or an empty text.
std::string read_field(std::string_view text, Check& check) {
  const auto end = end_of_path(text);
  if (end == nowhere) return "the path has a { or a quotation mark that is not closed";
  check = {.of = Check::Of::field, .path = in_braces(text.substr(0, end + 1)), .op = "Exists"};
  text = trimmed(text.substr(end + 1));
  if (text.empty()) return {};
  const std::string_view op = text.substr(0, text.find_first_not_of("=!<>"));
  check.op = op == "==" ? "=" : one_of("= != < <= > >=", op);
  if (check.op.empty()) return "after the path write =, !=, <, <=, > or >=, and a value";
  text = trimmed(text.substr(op.size()));
  const bool is_quoted =
      text.size() > 1 && text.front() == text.back() && (text.front() == '\'' || text.front() == '"');
  check.value = is_quoted ? text.substr(1, text.size() - 2) : text;
  if (is_quoted) return {};
  if (text.find(',') != nowhere) return several_conditions + std::string(", or put the value in quotation marks");
  return text.empty() ? "add a value after " + check.op + ": an empty one is \"\"" : "";
}

/// Reads the text after the name, which is empty or begins with ":" or "=". Returns what is wrong with it, or an empty
/// text.
std::string read_check(std::string_view text, Check& check) {
  if (text.empty()) {
    check = {.of = Check::Of::readiness, .asks_kind = true};
    return {};
  }
  std::string_view wanted = trimmed(text.substr(1));
  if (wanted.empty()) return "add what to wait for: :CONDITION, :{PATH}, =PHASE, =Exists or =Deleted";
  if (text.starts_with(":{")) return read_field(wanted, check);
  if (wanted.starts_with('{') || wanted.starts_with('.'))
    return "write a path after a colon, in braces: KIND/NAME:{PATH}=VALUE";
  if (text.starts_with(':')) {
    check = {.of = Check::Of::condition, .type = std::string(trimmed(take_until('=', wanted)))};
    check.value = one_of("True False Unknown", wanted.empty() ? "True" : trimmed(wanted));
    return check.type.empty() || check.value.empty() ? "a condition is True, False or Unknown" : "";
  }
  if (same_word(wanted, "Deleted")) {
    check.of = Check::Of::deletion;
  } else if (!same_word(wanted, "Exists")) {
    check = {.of = Check::Of::phase, .path = "{.status.phase}", .op = "=", .value = std::string(wanted)};
    check.asks_kind = !check.may_mean_ready();
  }
  return {};
}

/// Returns the state in the spelling of its type, or an empty text if the type does not have it.
std::string_view state_of(const Known& type, std::string_view wanted) {
  const bool counts = type.states.empty();
  if (wanted.empty()) return counts ? "1" : type.states.substr(0, type.states.find(' '));
  const bool is_count = wanted.size() < 10 && wanted.find_first_not_of("0123456789") == nowhere &&
                        wanted.find_first_not_of('0') != nowhere;
  return !counts ? one_of(type.states, wanted) : is_count ? wanted : "";
}

/// Reads the text after the name of a type whose states a Gate knows. `condition` already has what this text means for
/// any other type.
void read_known(const Known& type, std::string_view text, Condition& condition) {
  const std::string_view wanted = trimmed(text.substr(std::min<std::size_t>(text.size(), 1)));
  const std::string_view state = state_of(type, wanted);
  const Check::Of of = condition.check.of;
  // Only a type that is named with its version takes any condition, and any phase. A Job has no phase.
  const bool has_version = condition.kind.find(".v1.") != nowhere;
  const bool is_free = has_version && (of == Check::Of::condition || type.group == own_group);
  if (state.empty() && is_free) return;
  condition.group = type.group;
  condition.version = "v1";
  condition.plural = type.plural;
  condition.kind = type.kind;
  if (state.empty() && of != Check::Of::condition && of != Check::Of::phase) return;
  condition.check = {.of = Check::Of::state, .value = std::string(state)};
  condition.text = type.names.substr(0, type.names.find(' '));
  condition.text += after("/", condition.full_name()) + "=" + std::string(state.empty() ? wanted : state);
  condition.error.clear();
  if (!state.empty()) return;
  condition.error =
      "for a " + condition.kind + " write " + (type.states.empty() ? "how many permits must be free" : "one of ");
  for (const char c : type.states) condition.error += c == ' ' ? ", " : std::string(1, c);
}

/// Returns what is wrong with a text as a whole, or an empty text. `head` is the part before ":" or "=".
std::string why_no_form(std::string_view text, std::string_view head, const Condition& condition) {
  if (text.substr(0, text.find(":{")).find(',') != nowhere) return several_conditions;
  if (!one_of("condition jsonpath delete create", head).empty())
    return "this is kubectl's form: write KIND/NAME:CONDITION, KIND/NAME:{PATH}=VALUE, KIND/NAME=Deleted or =Exists";
  if (!condition.kind.empty() && !(condition.name.empty() && condition.selector.empty())) return {};
  return "this is neither KIND/NAME=STATE nor KIND/NAME:CONDITION; without /NAME it needs a selector (kondctl: -l)";
}

/// Takes "@2h" off the name. A CronJob with a duration stands for its newest Job. Returns the duration as it is typed.
std::string take_within(Condition& condition) {
  const auto at = condition.name.find('@');
  if (at == nowhere) return {};
  std::string typed = condition.name.substr(at + 1);
  condition.name.resize(at);
  condition.within = plugin::parse_typed_duration(typed).value_or(0);
  condition.of_cron_job = names_type(condition.kind, cron_job_names, "batch");
  if (condition.of_cron_job) condition.kind = "job";
  if (!names_type(condition.kind, "job jobs", "batch")) {
    condition.error = "only a Job or a CronJob takes @ and a duration";
  } else if (condition.within <= 0) {
    condition.error = "after @ write a duration such as 90m, 2h or 1d";
  }
  return typed;
}

/// Completes a condition whose name had a duration. Its text must differ from that of one without.
void note_within(const std::string& typed, std::string_view check, Condition& condition) {
  const bool has_state = condition.check.of == Check::Of::state;
  condition.text = (condition.of_cron_job ? "cronjob/" : "job/") + condition.full_name() + "@" + typed +
                   (has_state ? "=" + condition.check.value : std::string(check));
  if (condition.check.of == Check::Of::deletion) condition.error = "=Deleted takes no duration: leave out @" + typed;
}

/// Returns the position of the first "+failOn" in any letter case, or the size of `text`.
std::size_t start_of_failure(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size() && !same_word(text.substr(at, fail_on_mark.size()), fail_on_mark)) ++at;
  return at;
}

/// Reads each "+failOn" and its check. Returns what is wrong with them, or an empty text.
std::string read_failures(std::string_view text, Condition& condition) {
  while (!text.empty()) {
    text.remove_prefix(fail_on_mark.size());
    const std::string_view typed = text.substr(0, start_of_failure(text));
    text.remove_prefix(typed.size());
    Check& check = condition.fail_on.emplace_back();
    if (typed.size() > 1 && typed.find_first_of(":=") == 0)
      if (const std::string error = read_check(typed, check); !error.empty()) return "in +failOn: " + error;
    check.is_fail_on = true;
    check.asks_kind = false;
    if (check.of == Check::Of::existence || check.of == Check::Of::deletion)
      return "after +failOn write =PHASE, :CONDITION or :{PATH}=VALUE";
    if (check.of != Check::Of::field && typed.find(',') != nowhere) return "repeat +failOn for each failure";
    if (check.of == Check::Of::phase && names_type(condition.kind, "job jobs", "batch"))
      return "a Job has no phase: write +failOn:" + check.value + " for its condition";
  }
  return condition.fail_on.size() > max_failures ? "a condition takes +failOn at most 8 times" : "";
}

}  // namespace

bool names_type(std::string_view typed, std::string_view names, std::string_view group) {
  if (one_of(names, take_until('.', typed)).empty()) return false;
  if (typed.starts_with("v1.")) typed.remove_prefix(3);
  return typed.empty() || same_word(typed, group);
}

Condition parse_condition(std::string_view text, std::string_view selector) {
  text = trimmed(text);
  Condition condition;
  const std::string_view failures = text.substr(start_of_failure(text));
  text = trimmed(text.substr(0, text.size() - failures.size()));
  condition.text = text;
  const std::string_view head = text.substr(0, text.find_first_of(":="));
  std::string_view name = head;
  condition.kind = take_until('/', name);
  if (condition.kind == head) condition.selector = selector;
  if (const auto slash = name.find('/'); slash != nowhere && slash > 0) condition.ns = take_until('/', name);
  condition.name = name;
  const std::string within = take_within(condition);
  if (condition.error.empty()) condition.error = why_no_form(text, head, condition);
  if (!condition.error.empty()) return condition;

  text.remove_prefix(head.size());
  condition.error = read_check(text, condition.check);
  const auto* known = std::ranges::find_if(
      known_types, [&](const Known& one) { return names_type(condition.kind, one.names, one.group); });
  if (known != std::end(known_types)) read_known(*known, text, condition);
  if (!within.empty()) note_within(within, text, condition);
  const Check& check = condition.check;
  const bool means_its_job = check.may_mean_ready() || check.may_mean_job_end() || check.of == Check::Of::phase;
  if (means_its_job && names_type(condition.kind, cron_job_names, "batch")) condition.error = cron_job_never_ends;
  if (std::string error = read_failures(failures, condition); !error.empty()) condition.error = std::move(error);
  condition.text += std::string(failures) + after(" -l ", condition.selector);
  return condition;
}

}  // namespace konductor::gate
