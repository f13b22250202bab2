#include "gate/well_known.hpp"

#include "gate/status_checks.hpp"
#include "gate/status_parts.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <utility>

namespace konductor::gate {
namespace {

/// fields_of() requests this path so that has_row_fields() can recognize objects that were observed with a row's
/// fields. That always works, because the host returns a JSONPath even if it matches nothing.
constexpr std::string_view row_marker = "{.kind}";

Finding evaluate_rule(const MatchRule& rule, const Object& object) {
  const std::string subject(rule.subject);
  const std::string values(rule.values);
  switch (rule.type) {
    case MatchRule::Type::condition:
      return evaluate_status_condition({.target = Check::Target::condition, .type = subject, .value = values}, object);
    case MatchRule::Type::part: return evaluate_any_part(rule.subject, rule.values, object);
    case MatchRule::Type::reason: {
      const StatusCondition found = object.condition(subject);
      if (!is_one_of(values, found.reason))
        return after_colon({Outcome::unmet, "the reason of " + subject + " is not " + values});
      return after_colon({Outcome::met, subject + " is " + found.status + object.because(found), found.since});
    }
    case MatchRule::Type::value: break;
  }
  const nlohmann::json& value = object.value(subject);
  const std::string text = value.is_string() ? value.get<std::string>() : "";
  if (is_one_of(values, text)) return after_colon({Outcome::met, subject + " is " + text});
  return after_colon({Outcome::unmet, subject + " is not " + values + object.if_shown(prefixed(" but ", text))});
}

/// Returns the finding of the first rule with this outcome. If there is none, the result's outcome is `unknown`.
Finding first_with_outcome(const std::vector<MatchRule>& rules, Outcome outcome, const Object& object) {
  for (const MatchRule& rule : rules)
    if (Finding finding = evaluate_rule(rule, object); finding.outcome == outcome) return finding;
  return {};
}

}  // namespace

std::vector<std::string_view> fields_of(const TypeRow& row) {
  std::vector<std::string_view> fields{row_marker, row.phase, row.message};
  fields.append_range(row.fields);
  for (const auto* rules : {&row.busy, &row.ready, &row.failed})
    for (const MatchRule& rule : *rules)
      if (rule.type == MatchRule::Type::value) fields.push_back(rule.subject);
  return fields;
}

bool has_row_fields(const Object& object) {
  return object.has(row_marker);
}

std::optional<Finding> find_outdated_status(const TypeRow& row, const Object& object) {
  if (row.find_unseen_change == nullptr) return std::nullopt;
  const auto change = row.find_unseen_change(object);
  if (!change) return std::nullopt;
  return after_colon({Outcome::unmet, "its controller has not seen the last change: " + *change});
}

Finding evaluate_by_row(const TypeRow& row, const Object& object, bool may_fail) {
  // A run is judged by its status even while it is being deleted.
  if (object.is_deleting() && !row.is_run) return being_deleted();
  if (object.is_stale()) return stale_status(object);
  if (auto old = find_outdated_status(row, object)) return std::move(*old);
  if (row.find_busy_reason != nullptr) {
    if (const auto reason = row.find_busy_reason(object)) return after_colon({Outcome::unmet, *reason});
  }
  const std::string message = object.if_shown(prefixed(": ", object.text(row.message)));
  const auto unmet_because = [&](const Finding& rule) {
    return Finding{.outcome = Outcome::unmet, .why = rule.why + message, .needs_colon = rule.needs_colon};
  };
  if (const Finding busy = first_with_outcome(row.busy, Outcome::met, object); busy.outcome == Outcome::met)
    return unmet_because(busy);
  const Finding not_ready = first_with_outcome(row.ready, Outcome::unmet, object);
  Finding failure = first_with_outcome(row.failed, Outcome::met, object);
  const bool has_failed = may_fail && failure.outcome == Outcome::met;
  const bool is_ready = not_ready.outcome == Outcome::unknown;  // no `ready` rule is unmet
  if (is_ready && !(has_failed && row.failure_wins)) {
    // The last `ready` rule gives the time since when the object is ready. A row without such rules is always ready.
    const std::string since = row.ready.empty() ? "" : evaluate_rule(row.ready.back(), object).since;
    return {Outcome::met, row.is_run ? " has succeeded" : " is ready", since};
  }
  if (!has_failed) return unmet_because(not_ready);
  failure.prepend(" has failed");
  return {Outcome::never, failure.why + message, failure.since};
}

bool is_ended_run(const Object& object) {
  // runs_to_completion() is true only for an object that has a row.
  return object.runs_to_completion() && evaluate_by_row(*object.row(), object).outcome != Outcome::unmet;
}

}  // namespace konductor::gate
