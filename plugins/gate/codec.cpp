#include "gate/codec.hpp"

#include "gate/keys.hpp"
#include "gate/runs.hpp"
#include "gate/short_form.hpp"

#include <konductor/duration.hpp>
#include <konductor/text.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>

// This file has three parts: the JSON of the stored State, the parser of the spec, and the JSON of the status.
//
// Condition::text is a key in the stored state, so a change of that text loses what the Gate remembers about the
// condition.
namespace konductor::gate {

using nlohmann::json;
using plugin::one_of;

inline void to_json(json& to, const Finding& finding) {  // stored states have these keys, so they must not change
  to = {
      {"standing", finding.outcome}, {"why", finding.why}, {"since", finding.since}, {"uid", finding.uid.value_or("")}};
  if (finding.object) to["object"] = *finding.object;
}

inline void from_json(const json& from, Finding& finding) {
  from.at("standing").get_to(finding.outcome);
  from.at("why").get_to(finding.why);
  from.at("since").get_to(finding.since);
  finding.uid = if_not_empty(from.at("uid").get<std::string>());
  finding.object = if_not_empty(from.value("object", ""));
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Verdict, phase, reason, message)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(State, generation, changed, opened, verdict, reached, met_in_time, uids,
                                                since, guesses, created, judged_jobs, replaced_jobs)

namespace {

constexpr std::size_t max_conditions = 64;

std::optional<Check> read_status_check(const json& entry) {
  if (const auto status = entry.find("condition"); status != entry.end())
    return Check{
        .target = Check::Target::condition, .type = status->at("type"), .value = status->value("status", "True")};
  const auto field = entry.find("field");
  if (field == entry.end()) return std::nullopt;
  const json value = field->value("value", json(""));
  return Check{.target = Check::Target::field,
               .path = in_braces(field->at("path").get<std::string>()),
               .op = field->value("op", "="),
               .value = value.is_string() ? value.get<std::string>() : value.dump()};
}

std::string short_text(const Check& check) {
  if (check.target == Check::Target::condition) return ":" + check.type + "=" + check.value;
  return " " + check.path + " " + check.op + prefixed(" ", check.value);
}

Condition read_object(const json& entry) {
  const json& object = entry.at("object");
  const std::string api_version = object.value("apiVersion", "");
  const auto slash = api_version.rfind('/');
  Condition condition;
  condition.group = slash == std::string::npos ? "" : api_version.substr(0, slash);
  condition.version = api_version.substr(slash + 1);
  condition.kind = object.at("kind");
  condition.ns = entry.value("namespace", "");
  condition.name = object.value("name", "");
  condition.selector = object.value("selector", "");
  condition.count = object.value("count", std::size_t{0});
  condition.text =
      condition.kind + (condition.selector.empty() ? "/" : " ") + condition.full_name() + condition.selector;
  const std::string state = entry.value("state", "");
  if (state == "Ready") condition.check.target = Check::Target::readiness;
  if (state == "Deleted") condition.check.target = Check::Target::deletion;
  condition.text += prefixed("=", state);
  if (entry.contains("value")) {
    condition.check = {.target = Check::Target::availability, .value = entry.at("value"), .asks_plugin = true};
    condition.text += prefixed(" value ", condition.check.value);
  }
  if (auto check = read_status_check(entry)) {
    condition.text += short_text(*check);
    condition.check = std::move(*check);
  }
  return condition;
}

/// Reads an entry of spec.conditions in any of its three forms: `object`, a known kind such as `job`, or `for`. A `for`
/// without a name takes the selector and the count of `spec`.
Condition read_form(const json& entry, const json& spec) {
  if (entry.contains("object")) return read_object(entry);
  for (const std::string kind : {"job", "cronJob", "semaphore", "barrier", "lease", "gate"}) {
    if (!entry.contains(kind)) continue;
    const std::string ns = entry.value("namespace", "");
    const std::string name = (ns.empty() ? "" : ns + "/") + entry.at(kind).get<std::string>();
    const std::string permits = entry.contains("permits") ? entry.at("permits").dump() : "";
    // Rewrite the entry in the short form KIND/NAME@WITHIN=STATE, so that one parser serves both forms.
    const std::string within = prefixed("@", entry.value("within", ""));
    const std::string state = entry.value("state", permits);
    return parse_condition(kind + "/" + name + within + "=" + state);
  }
  Condition condition = parse_condition(entry.value("for", ""), trimmed(spec.value("selector", "")));
  if (!condition.selector.empty()) condition.count = spec.value("count", std::size_t{0});
  return condition;
}

Condition read_condition(const json& entry, const json& spec) {
  Condition condition = read_form(entry, spec);
  condition.missing = entry.value("missing", "Wait");
  condition.since = parse_time(spec.value("since", "")).value_or(0);
  if (condition.count > 0) {
    condition.text += " --count " + std::to_string(condition.count);
    if (condition.check.target == Check::Target::deletion)
      condition.error = "Deleted waits until no object has the labels: leave out count";
  }
  if (auto failure = read_status_check(entry.value("failOn", json::object()))) {
    failure->is_fail_on = true;
    condition.text += " failOn" + short_text(*failure);
    condition.fail_on.push_back(std::move(*failure));
  }
  refuse_secret_values(condition);
  join_dotted_keys(condition);
  return condition;
}

std::optional<std::string> find_unused_field_problem(const json& spec, const std::vector<Condition>& conditions) {
  if (spec.value("selector", "").empty()) {
    if (spec.contains("count")) return "count says how many objects of a selection are enough: add a selector (-l)";
    return std::nullopt;
  }
  const auto may_select = [](const Condition& condition) { return condition.name.empty(); };
  if (std::ranges::any_of(conditions, may_select)) return std::nullopt;
  if (conditions.size() != 1)
    return "no condition uses the selector (-l): it is for a condition without /NAME, such as pod:Ready";
  return conditions.front().text + " has a name and a selector (-l): leave out one of them";
}

/// Returns the condition's text as it appears in status.results.
std::string shown_text(const Condition& condition) {
  return plugin::one_line(condition.text, /*max_bytes=*/120);
}

konductor_progress progress_of(const plugin::JsonObject& result) {
  const auto met = result.boolean("met");
  if (!met) return KONDUCTOR_NOT_JUDGED;
  if (*met) return KONDUCTOR_MET;
  return result.boolean("failed") == true ? KONDUCTOR_FAILED : KONDUCTOR_UNMET;
}

/// The status stores the subject only as the start of the message, so "SUBJECT: " is part of the stored format.
std::string without_subject(const std::string& message, const Condition& condition, std::string_view object) {
  for (const std::string& subject : {condition.text + ": ", condition.subject(object) + ": "})
    if (message.starts_with(subject)) return message.substr(subject.size());
  return message;
}

}  // namespace

// If a spec has several problems, Spec::error reports the one that this function checks last.
Spec parse_spec(std::string_view text) try {
  const json object = json::parse(text);
  Spec spec;
  for (const json& entry : object.at("conditions")) spec.conditions.push_back(read_condition(entry, object));
  spec.error = find_unused_field_problem(object, spec.conditions);
  const std::size_t count = spec.conditions.size();
  const std::string_view policy = one_of("All Any AtLeast", object.value("policy", "All"));
  spec.needed = policy == "Any" ? 1 : object.value("atLeast", count);
  spec.fail_fast = object.value("failFast", true);
  spec.latch = object.value("latch", true);
  spec.since = object.value("since", "");
  spec.is_for_one_job = object.contains("workload");
  spec.follows_jobs = !object.contains("latch") && !spec.is_for_one_job;
  spec.forgets_failures = object.value("workload", "").starts_with("pod/");
  if (!spec.since.empty() && !parse_time(spec.since)) spec.error = "since must be a time such as 2026-01-15T03:00:00Z";
  spec.timeout_text = object.value("timeout", "");
  spec.timeout = plugin::parse_duration(spec.timeout_text.empty() ? "0s" : spec.timeout_text).value_or(-1);
  if (spec.timeout < 0) spec.error = "timeout must be a duration such as 90s, 5m or 1h30m";
  if (spec.needed < 1 || spec.needed > count) spec.error = "atLeast must be from 1 to the number of conditions";
  if ((policy == "AtLeast") != object.contains("atLeast"))
    spec.error = "policy AtLeast needs atLeast, and other policies must not have it";
  if (policy.empty()) spec.error = "policy must be All, Any or AtLeast";
  if (count < 1 || count > max_conditions) spec.error = "a Gate has 1 to 64 conditions, not " + std::to_string(count);
  return spec;
} catch (const json::exception&) {
  Spec none;
  none.error = "this is not a valid spec of a Gate";
  return none;
}

std::optional<State> parse_state(std::string_view text) try {
  return json::parse(text).get<State>();
} catch (const json::exception&) {
  return std::nullopt;
}

std::string to_json(const State& state) {
  return json(state).dump();
}

std::string status_json(const Spec& spec, const Decision& decision) {
  constexpr std::size_t max_chain_bytes = 8192;  // of status.waitsFor; a cycle with longer names goes undetected
  constexpr std::string_view phases[] = {"Waiting", "Open", "Failed"};
  json status = {{"phase", phases[static_cast<std::size_t>(decision.verdict.phase)]}};
  // The status is a merge patch: null removes a field, and an omitted field keeps its stored value.
  // An open Gate has a message only to warn that a Job whose result it remembers was replaced.
  if (decision.verdict.phase == Phase::open)
    status["message"] = decision.warns_of_replaced_job() ? json(decision.warning->message) : json();
  if (decision.findings.empty()) return status.dump();
  // Other Gates detect cycles by these chains. Without chains the value stays null, which removes the field.
  json waits_for;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < decision.findings.size(); ++i) {
    const Finding& finding = decision.findings[i];
    json result = {{"condition", shown_text(spec.conditions[i])},
                   {"met", finding.outcome == Outcome::met},
                   {"message", finding.why}};
    if (!finding.since.empty()) result["since"] = finding.since;
    if (finding.object) result["object"] = *finding.object;
    if (finding.outcome == Outcome::never) result["failed"] = true;
    status["results"].push_back(std::move(result));
    for (const auto& chain : finding.waits_for) {
      bytes += chain.size();
      if (bytes < max_chain_bytes) waits_for.push_back(chain);
    }
  }
  const auto met = std::ranges::count(decision.findings, Outcome::met, &Finding::outcome);
  status["met"] = std::to_string(met) + "/" + std::to_string(decision.findings.size());
  if (decision.verdict.phase != Phase::open) status["message"] = decision.verdict.message;
  status["waitsFor"] = waits_for;
  return status.dump();
}

std::vector<StoredResult> parse_results(const Spec& spec, const plugin::JsonObject& status) {
  auto entries = status.objects("results").value_or(std::vector<plugin::JsonObject>{});
  entries.resize(spec.conditions.size());
  std::vector<StoredResult> results(entries.size());
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Condition& condition = spec.conditions[i];
    StoredResult& result = results[i];
    // The status may be from a previous spec.
    if (entries[i].string("condition") != shown_text(condition)) entries[i] = {};
    result.progress = progress_of(entries[i]);
    result.object = condition.is_selection() ? entries[i].string("object").value_or("") : condition.name;
    result.message = without_subject(entries[i].string("message").value_or(""), condition, result.object);
  }
  return results;
}

}  // namespace konductor::gate
