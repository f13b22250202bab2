#include "kondctl/verbs/spec_warning.hpp"

#include "core/model/command_roles.hpp"
#include "core/model/primitive.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <memory>
#include <optional>

namespace konductor::kondctl {
namespace {

// Returns whether the condition says that the plugin refuses the spec. Ready=False alone does not: the plugin may be
// waiting for other objects, and decide_as_new() shows the plugin no other objects.
bool refuses_spec(const core::PlanCondition& condition) {
  if (condition.type == "Stalled") return condition.status == core::ConditionStatus::true_;
  return condition.type == "Ready" && condition.status == core::ConditionStatus::false_ &&
         condition.reason == core::invalid_spec;
}

std::optional<std::string> cause_of_refusal(const Result<core::Plan>& plan) {
  if (!plan && plan.error().code == Errc::invalid) return plan.error().detail;
  if (!plan) return std::nullopt;  // the plugin has crashed or hung, which PluginWarnings reports
  const auto refusal = std::ranges::find_if(plan->conditions, refuses_spec);
  if (refusal == plan->conditions.end()) return std::nullopt;
  return refusal->message.empty() ? refusal->reason : refusal->message;
}

std::string correcting_command(const core::KindDeclaration& kind, const kube::NamespacedName& name) {
  if (const auto* set = core::command_for(kind, core::Action::set))
    return fmt::format("kondctl {} {} {} -n {} FLAGS", kind.display_name(), set->verb, name.name, name.ns);
  return fmt::format("kubectl edit {} {} -n {}", to_string(kind.primitive_resource()), name.name, name.ns);
}

constexpr std::size_t max_cause_bytes = 500;  // leaves room for the command in a warning

// Calls the plugin as if the primitive had just been created: without claims, and without the state that the plugin
// keeps between decisions.
Result<core::Plan> decide_as_new(const core::KindDeclaration& kind, const core::Primitive& primitive,
                                 kube::WallTime now) {
  core::Observation as_new = core::observation_of(primitive, now);
  as_new.state = "{}";
  as_new.created = as_new.now;
  return kind.decide(as_new);
}

}  // namespace

std::optional<std::string> find_spec_problem(const core::KindDeclaration& kind, const nlohmann::json& object,
                                             kube::WallTime now) {
  const auto primitive = core::parse_primitive(std::make_shared<const nlohmann::json>(object));
  if (!primitive || !kind.decide) return std::nullopt;
  const auto plan = decide_as_new(kind, *primitive, now);
  if (plan || plan.error().code != Errc::invalid) return std::nullopt;
  std::string message = kube::one_line(plan.error().detail, max_cause_bytes);
  if (message.empty()) return std::nullopt;
  return message;
}

std::optional<std::string> find_spec_warning(const core::KindDeclaration& kind, const nlohmann::json& object,
                                             kube::WallTime now) {
  const auto primitive = core::parse_primitive(std::make_shared<const nlohmann::json>(object));
  if (!primitive || !kind.decide) return std::nullopt;
  const auto cause = cause_of_refusal(decide_as_new(kind, *primitive, now));
  if (!cause) return std::nullopt;
  std::string warning = fmt::format("{} {} cannot work with this spec: {}", kind.names.singular,
                                    kube::to_string(primitive->name), kube::one_line(*cause, max_cause_bytes));
  if (primitive->uid.empty()) return warning;  // it is not stored
  return fmt::format("{}. To correct it, run `{}`", warning, correcting_command(kind, primitive->name));
}

}  // namespace konductor::kondctl
