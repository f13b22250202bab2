#include "core/decision/problems.hpp"

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "core/model/primitive_status.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr std::string_view ready_name = "Ready";  // the type of a condition, and a phase that means the same

std::vector<Problem> problems_after(const json& primitive, const std::vector<PlanCondition>& changes) {
  std::vector<Problem> problems;
  for (const ProblemCondition& rule : problem_conditions) {
    const bool is_not_ready = !problems.empty() && problems.front().type == ready_name;
    if (rule.type == "Stalled" && is_not_ready) continue;
    std::string reason;
    if (const auto change = std::ranges::find(changes, rule.type, &PlanCondition::type); change != changes.end()) {
      const auto bad_status = rule.status == "True" ? ConditionStatus::true_ : ConditionStatus::false_;
      if (change->status != bad_status) continue;
      reason = change->reason;
    } else {
      const json* stored = kube::condition_of(primitive, rule.type);
      if (stored == nullptr || kube::text_at(*stored, "status") != rule.status) continue;
      reason = kube::text_at(*stored, "reason");
    }
    problems.push_back({rule.type, reason, rule.is_named_by_reason ? reason : std::string(rule.type)});
  }
  return problems;
}

/// Returns the problem's name to show in the column PHASE instead of `phase`, or an empty string to show the phase.
std::string label_instead_of(std::string_view phase, const std::vector<Problem>& problems,
                             const KindDeclaration& kind) {
  if (problems.empty()) return {};
  if (phase.empty() || phase == ready_name) return problems.front().label;
  // If a primitive can close again, its open phase is not final, so its problems still matter.
  if (kind.closes && phase == kind.wait.open_phase) return problems.front().label;
  // These phases end all waits, so no problem replaces them.
  if (phase == kind.wait.open_phase || phase == kind.wait.failed_phase) return {};
  // Any other phase already explains the plugin's Ready=False, so only another problem replaces the phase.
  const auto unnamed =
      std::ranges::find_if(problems, [](const Problem& problem) { return problem.type != ready_name; });
  return unnamed == problems.end() ? std::string{} : unnamed->label;
}

}  // namespace

std::vector<Problem> problems_of(const json& primitive) {
  return problems_after(primitive, {});
}

std::string phase_column(const json& primitive, const KindDeclaration& kind) {
  std::string shown = shown_phase(primitive, kind);
  if (shown != kube::text_at(primitive, "status.phase")) return shown;
  const std::string label = label_instead_of(shown, problems_of(primitive), kind);
  return label.empty() ? shown : label;
}

void show_problem(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive) {
  if (kind.own_not_ready || (shown.not_ready && !shown.not_ready->empty())) return;
  const auto problems = problems_after(*primitive.object, shown.conditions);
  if (problems.empty()) return;
  json fields = {{"phase", kube::text_at(*primitive.object, "status.phase")}};
  if (const json patch = json::parse(shown.fields, nullptr, /*allow_exceptions=*/false); patch.is_object())
    fields.merge_patch(patch);
  std::string label = label_instead_of(kube::text_at(fields, "phase"), problems, kind);
  if (!label.empty()) shown.not_ready = std::move(label);
}

}  // namespace konductor::core
