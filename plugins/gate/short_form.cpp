#include "gate/short_form.hpp"

#include <konductor/duration.hpp>
#include <konductor/text.hpp>

#include <algorithm>

namespace konductor::gate {
namespace {

using plugin::one_of;
using plugin::take_until;

constexpr auto npos = std::string_view::npos;
constexpr std::string_view cron_job_names = "cronjob cronjobs cj";
/// The separator is "+" because a shell leaves it alone. After an unquoted "|" or ";", a shell would take "failOn=X"
/// for an assignment, and exit with 0.
constexpr std::string_view fail_on_mark = "+failOn";
constexpr std::size_t max_failures = 8;  // each reads up to 2 fields, and the host observes at most 64
constexpr const char* several_conditions =
    "this is more than one condition: add an entry to conditions for each (kondctl: repeat --for)";

/// A type whose states a Gate knows. `names` and `states` are space-separated, and the first state is the default. A
/// type without states takes a number of permits instead.
struct KnownType {
  std::string_view kind;
  std::string_view plural;
  std::string_view names;
  std::string_view group;
  std::string_view states;
};
constexpr KnownType known_types[] = {{"Job", "jobs", "job jobs", "batch", "Complete Failed Finished Exists"},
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
  return npos;
}

/// Reads "{PATH}" or "{PATH}=VALUE". Returns an error message if the text is invalid.
std::optional<std::string> read_field(std::string_view text, Check& check) {
  const auto end = end_of_path(text);
  if (end == npos) return "the path has a { or a quotation mark that is not closed";
  check = {.target = Check::Target::field, .path = in_braces(text.substr(0, end + 1)), .op = "Exists"};
  text = trimmed(text.substr(end + 1));
  if (text.empty()) return std::nullopt;
  const std::string_view op = text.substr(0, text.find_first_not_of("=!<>"));
  check.op = op == "==" ? "=" : one_of("= != < <= > >=", op);
  if (check.op.empty()) return "after the path write =, !=, <, <=, > or >=, and a value";
  text = trimmed(text.substr(op.size()));
  const bool is_quoted =
      text.size() > 1 && text.front() == text.back() && (text.front() == '\'' || text.front() == '"');
  check.value = is_quoted ? text.substr(1, text.size() - 2) : text;
  if (is_quoted) return std::nullopt;
  if (text.contains(',')) return several_conditions + std::string(", or put the value in quotation marks");
  if (text.empty()) return "add a value after " + check.op + ": an empty one is \"\"";
  return std::nullopt;
}

/// Reads the text after the name: nothing, ":…" or "=…". Returns an error message if the text is invalid.
std::optional<std::string> read_check(std::string_view text, Check& check) {
  if (text.empty()) {
    check = {.target = Check::Target::readiness, .asks_plugin = true};
    return std::nullopt;
  }
  std::string_view wanted = trimmed(text.substr(1));
  if (wanted.empty()) return "add what to wait for: :CONDITION, :{PATH}, =PHASE, =Exists or =Deleted";
  if (text.starts_with(":{")) return read_field(wanted, check);
  if (wanted.starts_with('{') || wanted.starts_with('.'))
    return "write a path after a colon, in braces: KIND/NAME:{PATH}=VALUE";
  if (text.starts_with(':')) {
    check = {.target = Check::Target::condition, .type = std::string(trimmed(take_until('=', wanted)))};
    check.value = one_of("True False Unknown", wanted.empty() ? "True" : trimmed(wanted));
    if (check.type.empty() || check.value.empty()) return "a condition is True, False or Unknown";
    return std::nullopt;
  }
  if (equals_ignore_case(wanted, "Deleted")) {
    check.target = Check::Target::deletion;
  } else if (!equals_ignore_case(wanted, "Exists")) {  // existence is the default target
    check = {.target = Check::Target::phase, .path = "{.status.phase}", .op = "=", .value = std::string(wanted)};
    check.asks_plugin = !check.may_mean_ready();
  }
  return std::nullopt;
}

/// Returns the state in the spelling of its type, or an empty string if the type does not have it.
std::string_view state_of(const KnownType& type, std::string_view wanted) {
  const bool takes_number = type.states.empty();
  if (wanted.empty()) return takes_number ? "1" : type.states.substr(0, type.states.find(' '));
  if (!takes_number) return one_of(type.states, wanted);
  constexpr std::size_t max_digits = 9;  // fits an int
  const bool is_number = wanted.size() <= max_digits && wanted.find_first_not_of("0123456789") == npos;
  return is_number && wanted.find_first_not_of('0') != npos ? wanted : "";
}

/// Reinterprets the text after the name for a KnownType. read_check() has already stored its generic meaning. For
/// example, "=Complete" generically names a phase, but for a Job it names the state Complete.
void read_known(const KnownType& type, std::string_view text, Condition& condition) {
  const std::string_view wanted = trimmed(text.substr(std::min<std::size_t>(text.size(), 1)));
  const std::string_view state = state_of(type, wanted);
  const Check::Target target = condition.check.target;
  // A type written with its version, such as job.v1.batch, keeps a generic condition. Konductor's kinds keep any check.
  const bool has_version = condition.kind.contains(".v1.");
  const bool takes_any_check = has_version && (target == Check::Target::condition || type.group == own_group);
  if (state.empty() && takes_any_check) return;
  condition.group = type.group;
  condition.version = "v1";
  condition.plural = type.plural;
  condition.kind = type.kind;
  const bool names_a_state = target == Check::Target::condition || target == Check::Target::phase;
  if (state.empty() && !names_a_state) return;  // such as a JSONPath or =Deleted, which keep their generic meaning
  condition.check = {.target = Check::Target::state, .value = std::string(state)};
  condition.text = type.names.substr(0, type.names.find(' '));
  condition.text += prefixed("/", condition.full_name()) + "=" + std::string(state.empty() ? wanted : state);
  // An error from read_check() was about the generic meaning, which no longer applies.
  condition.error.reset();
  if (!state.empty()) return;
  if (type.states.empty()) {
    condition.error = "for a " + condition.kind + " write how many permits must be free";
  } else {
    condition.error = "for a " + condition.kind + " write one of " + comma_separated(type.states);
  }
}

/// `head` is the part before ":" or "=".
std::optional<std::string> find_short_form_problem(std::string_view text, std::string_view head,
                                                   const Condition& condition) {
  if (text.substr(0, text.find(":{")).contains(',')) return several_conditions;
  if (is_one_of("condition jsonpath delete create", head))
    return "this is kubectl's form: write KIND/NAME:CONDITION, KIND/NAME:{PATH}=VALUE, KIND/NAME=Deleted or =Exists";
  const bool names_objects = !condition.name.empty() || !condition.selector.empty();
  if (!condition.kind.empty() && names_objects) return std::nullopt;
  return "this is neither KIND/NAME=STATE nor KIND/NAME:CONDITION; without /NAME it needs a selector (kondctl: -l)";
}

/// Removes "@2h" from the name, and returns "2h". A CronJob with a duration stands for its newest Job.
std::string take_within(Condition& condition) {
  const auto at = condition.name.find('@');
  if (at == npos) return {};
  std::string duration = condition.name.substr(at + 1);
  condition.name.resize(at);
  condition.within = plugin::parse_typed_duration(duration).value_or(0);
  condition.of_cron_job = names_type(condition.kind, cron_job_names, "batch");
  if (condition.of_cron_job) condition.kind = "job";
  if (!names_type(condition.kind, "job jobs", "batch")) {
    condition.error = "only a Job or a CronJob takes @ and a duration";
  } else if (condition.within <= 0) {
    condition.error = "after @ write a duration such as 90m, 2h or 1d";
  }
  return duration;
}

void add_duration_to_text(const std::string& duration, std::string_view check, Condition& condition) {
  const bool has_state = condition.check.target == Check::Target::state;
  const char* const type = condition.of_cron_job ? "cronjob/" : "job/";
  const std::string check_text = has_state ? "=" + condition.check.value : std::string(check);
  condition.text = type + condition.full_name() + "@" + duration + check_text;
  if (condition.check.target == Check::Target::deletion)
    condition.error = "=Deleted takes no duration: leave out @" + duration;
}

std::size_t start_of_failure(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size() && !equals_ignore_case(text.substr(at, fail_on_mark.size()), fail_on_mark)) ++at;
  return at;
}

/// Returns an error message if the text is invalid.
std::optional<std::string> read_failures(std::string_view text, Condition& condition) {
  while (!text.empty()) {
    text.remove_prefix(fail_on_mark.size());
    const std::string_view check_text = text.substr(0, start_of_failure(text));
    text.remove_prefix(check_text.size());
    Check& check = condition.fail_on.emplace_back();
    const bool has_check = check_text.size() > 1 && check_text.find_first_of(":=") == 0;
    if (has_check) {
      if (const auto error = read_check(check_text, check)) return "in +failOn: " + *error;
    }
    check.is_fail_on = true;
    check.asks_plugin = false;
    // A "+failOn" without a check still has the default target, existence, and so is refused here too.
    if (check.target == Check::Target::existence || check.target == Check::Target::deletion)
      return "after +failOn write =PHASE, :CONDITION or :{PATH}=VALUE";
    if (check.target != Check::Target::field && check_text.contains(',')) return "repeat +failOn for each failure";
    if (check.target == Check::Target::phase && names_type(condition.kind, "job jobs", "batch"))
      return "a Job has no phase: write +failOn:" + check.value + " for its condition";
  }
  if (condition.fail_on.size() > max_failures) return "a condition takes +failOn at most 8 times";
  return std::nullopt;
}

}  // namespace

bool names_type(std::string_view type_name, std::string_view names, std::string_view group) {
  if (!is_one_of(names, take_until('.', type_name))) return false;
  if (type_name.starts_with("v1.")) type_name.remove_prefix(std::string_view("v1.").size());
  return type_name.empty() || equals_ignore_case(type_name, group);
}

// The form is KIND[/[NAMESPACE/]NAME[@DURATION]][CHECK][+failOn CHECK]..., where a CHECK begins with ":" or "=".
Condition parse_condition(std::string_view text, std::string_view selector) {
  text = trimmed(text);
  Condition condition;
  const std::string_view failures = text.substr(start_of_failure(text));
  text = trimmed(text.substr(0, text.size() - failures.size()));
  condition.text = text;

  const std::string_view head = text.substr(0, text.find_first_of(":="));
  std::string_view name = head;
  condition.kind = take_until('/', name);
  if (condition.kind == head) condition.selector = selector;  // there is no /NAME
  if (const auto slash = name.find('/'); slash != npos && slash > 0) condition.ns = take_until('/', name);
  condition.name = name;
  const std::string within = take_within(condition);
  if (!condition.error) condition.error = find_short_form_problem(text, head, condition);
  if (condition.error) return condition;

  text.remove_prefix(head.size());
  condition.error = read_check(text, condition.check);
  const auto* known = std::ranges::find_if(
      known_types, [&](const KnownType& type) { return names_type(condition.kind, type.names, type.group); });
  if (known != std::end(known_types)) read_known(*known, text, condition);
  if (!within.empty()) add_duration_to_text(within, text, condition);
  const Check& check = condition.check;
  // A CronJob without a duration has no result. A user who waits for one means a Job of that CronJob.
  const bool means_its_job = check.may_mean_ready() || check.may_mean_job_end() || check.target == Check::Target::phase;
  if (means_its_job && names_type(condition.kind, cron_job_names, "batch")) condition.error = cron_job_never_ends;
  if (auto error = read_failures(failures, condition)) condition.error = std::move(error);
  condition.text += std::string(failures) + prefixed(" -l ", condition.selector);
  return condition;
}

}  // namespace konductor::gate
