#include "core/manifests/deletion_hints.hpp"

#include "core/manifests/admission.hpp"
#include "core/model/claim_lifetime.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <optional>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

struct WaiterTest {
  std::string nobody_waits;  // CEL: nobody waits
  std::string finding;       // CEL: otherwise, the warning's text after the primitive's name
};

/// Returns how a policy can tell from a primitive's status that work may wait for it: by the number of waiting claims,
/// or by a phase that is not final. Returns nothing if the kind's status shows neither.
std::optional<WaiterTest> waiter_test(const KindDeclaration& kind) {
  if (counts_waiting(kind)) {
    const std::string count = fmt::format("dyn(oldObject).?status.?{}.orValue(0)", waiting_field);
    return WaiterTest{count + " <= 0",
                      fmt::format("' has ' + string({0}) + ' waiting claim' + ({0} == 1 ? '' : 's')", count)};
  }
  if (kind.mode == Mode::granted || kind.wait.open_phase.empty()) return std::nullopt;
  std::vector<std::string> final_phases{kind.wait.open_phase};
  if (!kind.wait.failed_phase.empty()) final_phases.push_back(kind.wait.failed_phase);
  return WaiterTest{"dyn(oldObject).?status.?phase.orValue('') in " + cel_list(final_phases),
                    cel_text(fmt::format(" is not {} yet", kind.wait.open_phase))};
}

/// Warns about the deletion of a held claim. A policy cannot read the Pod, but the operator ends a claim when its Pod
/// ends. So the Pod of a held claim is taken to be running.
json check_of_held_claim(const KindDeclaration& kind) {
  // CEL: no controller manages the claim, and it has no Pod, or its own Pod deletes it. Only controllers use the
  // lifetime UntilReleased.
  const std::string is_for_no_other_work = fmt::format(
      "(dyn(oldObject).?spec.?lifetime.orValue('') != '{}' && dyn(oldObject).?spec.?pod.?uid.orValue('') in ['', {}])",
      to_string(ClaimLifetime::until_released), pod_uid_of_request);
  // A holder sets spec.outcome when its work is over, so there is no work left to stop.
  const char* const has_reported_or = kind.has_outcome_field() ? "has(dyn(oldObject).spec.outcome) || " : "";
  // The API server warns if the expression is false, so each alternative is a case that needs no warning.
  return {
      {"expression", fmt::format("request.resource.resource != {} || "
                                 "!(dyn(oldObject).?status.?phase.orValue('') in ['Granted', 'Revoking']) || {}{} || "
                                 "has(namespaceObject.metadata.deletionTimestamp)",
                                 cel_text(kind.claim.plural), has_reported_or, is_for_no_other_work)},
      {"messageExpression",
       fmt::format("{} + request.namespace + '/' + oldObject.metadata.name + ' does not stop ' + "
                   "(has(dyn(oldObject).spec.pod) ? 'pod/' + string(dyn(oldObject).spec.pod.name) : "
                   "string(dyn(oldObject).spec.?holder.orValue('its holder'))) + "
                   "'. The limit no longer counts it. If it is still running, delete it too'",
                   cel_text(fmt::format("deleting {} ", kind.claim.singular)))}};
}

}  // namespace

bool counts_waiting(const KindDeclaration& kind) {
  const auto schema = json::parse(kind.status_schema, nullptr, /*allow_exceptions=*/false);
  return kind.mode == Mode::granted &&
         kube::text_at(schema, fmt::format("properties.{}.type", waiting_field)) == "integer";
}

std::string fate_of_waiters(const KindDeclaration& kind) {
  const char* const if_granted = "Waiting claims keep their places, and nothing is granted to them.";
  const char* const if_awaited =
      "Jobs and Pods that wait for it do not start while it is missing, and a waiting kondctl exits with 4.";
  const char* const fate = kind.mode == Mode::granted ? if_granted : if_awaited;
  return fmt::format(
      "{} Create the {} again, or end the work that waits. To list that work: kondctl status --waiting -n", fate,
      kind.names.kind);
}

std::vector<json> deletion_hints(std::span<const KindDeclaration> kinds) {
  json rules = json::array();
  json checks = json::array();
  for (const auto& kind : kinds) {
    if (kind.mode == Mode::granted && !kind.consumes()) {
      rules.push_back(resource_rule(kind.claim_resource(), json::array({"DELETE"})));
      checks.push_back(check_of_held_claim(kind));
    }
    const auto test = waiter_test(kind);
    if (!test) continue;
    rules.push_back(resource_rule(kind.primitive_resource(), json::array({"DELETE"})));
    checks.push_back(
        {{"expression", fmt::format("request.resource.resource != {} || {} || "
                                    "has(namespaceObject.metadata.deletionTimestamp)",
                                    cel_text(kind.names.plural), test->nobody_waits)},
         {"messageExpression",
          fmt::format("{} + request.namespace + '/' + oldObject.metadata.name + {} + {} + request.namespace",
                      cel_text(kind.names.singular + " "), test->finding,
                      cel_text(". " + fate_of_waiters(kind) + " "))}});
  }
  if (rules.empty()) return {};
  // Only check deletions without a UID precondition, as from kubectl and Helm. kondctl (which has its own warning), the
  // SDKs, our controllers and the garbage collector send one. So a normal release costs only this condition.
  const json by_name = named("has-no-precondition", "!request.?options.?preconditions.?uid.hasValue()");
  return with_binding("konductor-waiters",
                      {{"failurePolicy", "Ignore"},
                       {"matchConstraints", {{"resourceRules", std::move(rules)}}},
                       {"matchConditions", json::array({by_name})},
                       {"validations", std::move(checks)}},
                      "Warn");
}

}  // namespace konductor::core
