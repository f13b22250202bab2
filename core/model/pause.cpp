#include "core/model/pause.hpp"

#include "core/model/primitive_status.hpp"
#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>
#include <vector>

namespace konductor::core {
namespace {

using nlohmann::json;

/// Single failures are common, so only this many in a row are reported. But each failure of work that must succeed once
/// is reported, because nobody may try again.
constexpr std::int64_t reported_failures = 3;

bool keeps_verdict(const ClaimFacts& claim, const Verdict& verdict) {
  if (verdict.kind == VerdictKind::revoke) return !claim.successor.empty();
  return verdict.kind != VerdictKind::wait || verdict.reason == exceeds_limit || claim.intent == Intent::announce;
}

}  // namespace

bool is_pause_reason(std::string_view reason) noexcept {
  return reason == paused_by_user || reason == paused_after_failures;
}

std::optional<Pause> pause_of(const KindDeclaration& kind, const Primitive& primitive, const Failures& failures) {
  if (!kind.pauses) return std::nullopt;
  const auto advice = [&] {
    return fmt::format(". To end the pause, run `kondctl {} resume {} -n {}`", kind.display_name(), primitive.name.name,
                       primitive.name.ns);
  };
  if (const json* pause = kube::find_path(*primitive.object, "spec.pause")) {
    const std::string what = "paused by a user since " + kube::one_line(kube::text_at(*pause, "since"));
    const std::string& note = kube::text_at(*pause, "note");
    return Pause{paused_by_user, what + (note.empty() ? "" : ": " + kube::one_line(note)) + advice(), what};
  }
  if (!failures.paused_since) return std::nullopt;
  const std::int64_t limit = failures_until_pause(kind, primitive);
  const std::string what = fmt::format("paused since {}, because {} failed", *failures.paused_since,
                                       limit == 1 ? "a holder has" : fmt::format("{} holders in a row have", limit));
  return Pause{paused_after_failures, what + advice(), what};
}

void apply_pause(Plan& plan, const Observation& observation, const Pause& pause) {
  const auto claims = observation.claims;
  std::erase_if(plan.verdicts, [&](const Verdict& verdict) { return !keeps_verdict(claims[verdict.claim], verdict); });
  std::vector<bool> has_verdict(claims.size());
  for (const Verdict& verdict : plan.verdicts) has_verdict[verdict.claim] = true;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (has_verdict[i] || claims[i].state != ClaimState::waiting) continue;
    const bool is_local = claims[i].key.substr(0, claims[i].key.find('/')) == observation.ns;
    plan.verdicts.push_back({i, VerdictKind::wait, pause.reason, is_local ? pause.message : pause.public_message});
  }
}

void show_failures(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive,
                   const Failures& failures, const std::optional<Pause>& pause) {
  shown.failures = failures;
  if (failures.paused_since || failures.count >= (kind.holders_report ? 1 : reported_failures)) {
    shown.conditions.push_back(
        {holders_failing, ConditionStatus::true_, failed_in_a_row_reason, describe_failures(failures, kind)});
  } else if (says_true(primitive, holders_failing)) {
    shown.conditions.push_back(
        {holders_failing, ConditionStatus::false_, not_failing_reason, "the count of failures was reset"});
  }
  if (pause) {
    shown.conditions.push_back({paused_condition, ConditionStatus::true_, pause->reason, pause->message});
    shown.events.push_back({/*warning=*/failures.paused_since.has_value(), pause->reason, pause->message});
  } else if (kind.pauses && says_true(primitive, paused_condition)) {
    shown.conditions.push_back({paused_condition, ConditionStatus::false_, resumed_reason, "the pause is over"});
  }
}

}  // namespace konductor::core
