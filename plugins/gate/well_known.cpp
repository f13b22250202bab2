#include "gate/well_known.hpp"

#include "gate/status_checks.hpp"
#include "gate/status_parts.hpp"

#include <konductor/text.hpp>

#include <nlohmann/json.hpp>

#include <string>
#include <utility>

namespace konductor::gate {
namespace {

/// The host answers a JSONPath even if it matches nothing.
constexpr std::string_view row_marker = "{.kind}";

/// Returns `met` if the object has this sign. `why` says so, or what it has instead.
Finding judge_sign(const Sign& sign, const Object& object) {
  const std::string subject(sign.subject);
  const std::string words(sign.words);
  switch (sign.is) {
    case Sign::Is::condition:
      return judge_status_condition({.of = Check::Of::condition, .type = subject, .value = words}, object);
    case Sign::Is::part: return judge_any_part(sign.subject, sign.words, object);
    case Sign::Is::reason: {
      const StatusCondition found = object.condition(subject);
      if (plugin::one_of(words, found.reason).empty())
        return {Outcome::unmet, ": the reason of " + subject + " is not " + words};
      return {Outcome::met, ": " + subject + " is " + found.status + object.because(found), found.since};
    }
    case Sign::Is::value: break;
  }
  const nlohmann::json& value = object.value(subject);
  const std::string text = value.is_string() ? value.get<std::string>() : "";
  if (!plugin::one_of(words, text).empty()) return {Outcome::met, ": " + subject + " is " + text};
  return {Outcome::unmet, ": " + subject + " is not " + words + object.if_shown(after(" but ", text))};
}

/// Returns the finding of the first sign that has this standing. Its standing is `unknown` if there is none.
Finding first_sign(const std::vector<Sign>& signs, Outcome outcome, const Object& object) {
  for (const Sign& sign : signs)
    if (Finding finding = judge_sign(sign, object); finding.outcome == outcome) return finding;
  return {};
}

}  // namespace

std::vector<std::string_view> fields_of(const TypeRow& row) {
  std::vector<std::string_view> fields{row_marker, row.phase, row.message};
  fields.insert(fields.end(), row.fields.begin(), row.fields.end());
  for (const auto* signs : {&row.busy, &row.ready, &row.failed})
    for (const Sign& sign : *signs)
      if (sign.is == Sign::Is::value) fields.push_back(sign.subject);
  return fields;
}

bool has_row_fields(const Object& object) {
  return object.has(row_marker);
}

std::optional<Finding> why_status_is_old(const TypeRow& row, const Object& object) {
  const std::string why = row.why_old == nullptr ? "" : row.why_old(object);
  if (why.empty()) return std::nullopt;
  return Finding{Outcome::unmet, ": its controller has not seen the last change: " + why};
}

Finding judge_by_row(const TypeRow& row, const Object& object, bool may_fail) {
  if (object.is_deleting() && !row.is_run) return being_deleted();
  if (object.is_stale()) return of_a_former_spec(object);
  if (auto old = why_status_is_old(row, object)) return std::move(*old);
  if (const std::string why = row.why_busy == nullptr ? "" : row.why_busy(object); !why.empty())
    return {Outcome::unmet, ": " + why};
  const std::string message = object.if_shown(after(": ", object.text(row.message)));
  if (const Finding busy = first_sign(row.busy, Outcome::met, object); busy.outcome == Outcome::met)
    return {Outcome::unmet, busy.why + message};
  const Finding lacking = first_sign(row.ready, Outcome::unmet, object);
  const Finding failure = first_sign(row.failed, Outcome::met, object);
  const bool has_failed = may_fail && failure.outcome == Outcome::met;
  if (lacking.outcome == Outcome::unknown && !(has_failed && row.failure_wins)) {
    return {Outcome::met, row.is_run ? " has succeeded" : " is ready",
            row.ready.empty() ? "" : judge_sign(row.ready.back(), object).since};
  }
  if (has_failed) return {Outcome::never, " has failed" + failure.why + message, failure.since};
  return {Outcome::unmet, lacking.why + message};
}

bool is_ended_run(const Object& object) {
  return object.is_run() && judge_by_row(*object.row(), object).outcome != Outcome::unmet;
}

}  // namespace konductor::gate
