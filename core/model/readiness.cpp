#include "core/model/readiness.hpp"

#include "core/model/apply_manifests.hpp"
#include "core/model/reasons.hpp"
#include "core/model/tokens.hpp"
#include "core/model/unknown_field.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <vector>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr const char* ready_type = "Ready";
constexpr const char* stalled_type = "Stalled";

const PlanCondition* find(const std::vector<PlanCondition>& conditions, std::string_view type) {
  const auto found = std::ranges::find(conditions, type, &PlanCondition::type);
  return found == conditions.end() ? nullptr : &*found;
}

bool is_false(const PlanCondition* condition) {
  return condition != nullptr && condition->status == ConditionStatus::false_;
}

std::string phase_of(const ShownStatus& shown, const Primitive& primitive) {
  const json fields = json::parse(shown.fields, nullptr, /*allow_exceptions=*/false);
  const bool sets_phase = fields.is_object() && fields.contains("phase");
  return sets_phase ? kube::text_at(fields, "phase") : kube::text_at(*primitive.object, "status.phase");
}

bool needs_a_person(const std::string& reason) {
  return reason == invalid_spec || reason == ledger_unreadable || reason == plugin_quarantined ||
         reason == unknown_field || reason == tokens_exhausted;
}

bool phase_suffices(const std::string& phase, const WaitDeclaration& wait, const Plan* plan) {
  // Without a plan the phase is from an earlier decision, and the phase "Ready" would contradict Ready=False.
  if (plan == nullptr || phase.empty() || phase == ready_type) return false;
  // These two phases end the wait of a client, as a success or as a failure, so the client needs to know no more.
  if (phase == wait.open_phase || phase == wait.failed_phase) return true;
  const PlanCondition* stalled = find(plan->conditions, stalled_type);
  const bool needs_correction = stalled != nullptr && stalled->status == ConditionStatus::true_;
  return is_false(find(plan->conditions, ready_type)) && !needs_correction;  // the plugin itself said Ready=False
}

}  // namespace

bool says_true(const Primitive& primitive, const char* condition) {
  const json* stored = kube::condition_of(*primitive.object, condition);
  return stored != nullptr && kube::text_at(*stored, "status") == "True";
}

std::optional<PlanCondition> stored_refusal(const Primitive& primitive, const char* reason) {
  const json* ready = kube::condition_of(*primitive.object, ready_type);
  if (ready == nullptr || kube::text_at(*ready, "status") != "False" || kube::text_at(*ready, "reason") != reason)
    return std::nullopt;
  return PlanCondition{ready_type, ConditionStatus::false_, reason, kube::text_at(*ready, "message")};
}

std::string ledger_not_stored() {
  return fmt::format(
      "the API server did not store status.ledger; nothing is granted. Run {}; the operator tries again every few "
      "seconds",
      apply_manifests);
}

std::string unavailable_to(const std::string& ns) {
  return "does not exist, or its spec.allowedNamespaces does not include namespace " + ns;
}

std::string withheld_message(kube::WallTime until) {
  return fmt::format("nothing is granted before {}, because the operator runs with --withhold-grants",
                     kube::to_rfc3339(until));
}

std::string shown_phase(const json& primitive, const KindDeclaration& kind) {
  const json* status = kube::find_field(primitive, "status");
  const std::string not_ready = status == nullptr ? std::string{} : kube::text_at(*status, not_ready_field);
  return not_ready.empty() || kind.own_not_ready ? kube::text_at(primitive, "status.phase") : not_ready;
}

void explain_readiness(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive, const Plan* plan) {
  // Clear a Ready=False that the host stored earlier. It would stay forever if the plugin never sets Ready.
  const json* stored = kube::condition_of(*primitive.object, ready_type);
  const bool was_not_ready = stored != nullptr && kube::text_at(*stored, "status") == "False";
  const bool sets_ready = find(shown.conditions, ready_type) != nullptr;
  if (plan != nullptr && was_not_ready && !sets_ready)
    shown.conditions.push_back(
        {ready_type, ConditionStatus::true_, decided_reason, "the plugin makes decisions again"});
  const PlanCondition* ready = find(shown.conditions, ready_type);
  std::string not_ready;
  PlanCondition stalled{stalled_type, ConditionStatus::false_, not_stalled_reason, "no action is needed"};
  if (is_false(ready)) {
    const std::string phase = phase_of(shown, primitive);
    if (!phase_suffices(phase, kind.wait, plan)) not_ready = ready->reason;
    const bool failed = !phase.empty() && phase == kind.wait.failed_phase;
    if (failed || needs_a_person(ready->reason))
      stalled = {stalled_type, ConditionStatus::true_, ready->reason, ready->message};
  }
  const bool is_stored = kube::find_path(*primitive.object, std::string("status.") + not_ready_field) != nullptr;
  if ((!not_ready.empty() || is_stored) && !kind.own_not_ready) shown.not_ready = std::move(not_ready);
  if (find(shown.conditions, stalled_type) != nullptr) return;  // the plugin's own condition Stalled has priority
  // Stalled=False is written only to replace a stored Stalled=True.
  if (stalled.status == ConditionStatus::true_ || says_true(primitive, stalled_type))
    shown.conditions.push_back(std::move(stalled));
}

}  // namespace konductor::core
