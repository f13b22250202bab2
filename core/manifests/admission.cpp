#include "core/manifests/admission.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <string_view>
#include <utility>

namespace konductor::core {

using nlohmann::json;

namespace {

/// Returns a CEL expression that is always true, and keeps a loop linear. cel-go's cost tracker leaks two values on its
/// stack in each iteration, and searches that stack at each variable (interpreter/runtimecost.go). The argument of
/// orValue() also stays on the stack; the next iteration finds it, and pops everything above it. This works in map()
/// and filter(), but not in exists() or all().
std::string trim_cost_stack(const char* item) {
  return fmt::format("optional.of(optional.none().orValue({})).hasValue()", item);
}

}  // namespace

json admission_object(const char* kind, const std::string& name, json spec) {
  for (const char* field : {"matchConstraints", "matchResources"}) {
    const auto match = spec.find(field);
    if (match == spec.end()) continue;
    match->emplace("matchPolicy", "Equivalent");
    match->emplace("namespaceSelector", json::object());
    match->emplace("objectSelector", json::object());
    if (match->contains("resourceRules"))
      for (json& rule : match->at("resourceRules")) rule.emplace("scope", "*");
  }
  // The default reason is Invalid. `kubectl apply --force` and Flux take that for a change of an immutable field, and
  // delete the object. A policy that denies and has another failurePolicy must set the reason itself.
  if (spec.contains("validations") && spec.at("failurePolicy") == "Fail")
    for (json& validation : spec.at("validations")) validation["reason"] = "Forbidden";
  return {{"apiVersion", "admissionregistration.k8s.io/v1"},
          {"kind", kind},
          {"metadata", {{"name", name}, {"labels", {{"app.kubernetes.io/part-of", "konductor"}}}}},
          {"spec", std::move(spec)}};
}

std::vector<json> with_binding(const std::string& name, json policy, const char* action) {
  return {admission_object("ValidatingAdmissionPolicy", name, std::move(policy)),
          admission_object("ValidatingAdmissionPolicyBinding", name,
                           {{"policyName", name}, {"validationActions", json::array({action})}})};
}

std::vector<json> mutating_with_binding(const std::string& name, json policy) {
  policy["reinvocationPolicy"] = "IfNeeded";
  return {admission_object("MutatingAdmissionPolicy", name, std::move(policy)),
          admission_object("MutatingAdmissionPolicyBinding", name, {{"policyName", name}})};
}

std::string with_mutating_version(std::string documents, const std::string& version) {
  // The printer sorts the fields, and escapes the line breaks in strings. So only the head of a document can match.
  constexpr std::string_view old_version = "v1";
  constexpr std::string_view head = "/v1\nkind: MutatingAdmissionPolicy";
  for (auto at = documents.find(head); at != std::string::npos; at = documents.find(head, at + 1))
    documents.replace(at + 1, old_version.size(), version);
  return documents;
}

json named(const char* name, const std::string& expression) {
  return {{"name", name}, {"expression", expression}};
}

json resource_rule(const kube::Resource& type, json operations) {
  return {{"apiGroups", json::array({type.group})},
          {"apiVersions", json::array({type.version})},
          {"operations", std::move(operations)},
          {"resources", json::array({type.plural})}};
}

std::string cel_text(const std::string& text) {
  std::string literal = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\') literal += '\\';
    const auto byte = static_cast<unsigned char>(c);
    literal += byte < ' ' ? fmt::format("\\x{:02x}", byte) : std::string(1, c);
  }
  return literal + "'";
}

std::string cel_map(const std::string& range, const char* item, const std::string& result) {
  return fmt::format("{}.map({}, {}, {})", range, item, trim_cost_stack(item), result);
}

std::string cel_filter(const std::string& range, const char* item, const std::string& test) {
  return fmt::format("{}.filter({}, {} && ({}))", range, item, trim_cost_stack(item), test);
}

std::string cel_any(const std::string& range, const char* item, const std::string& test) {
  return fmt::format("(size({}) > 0)", cel_filter(range, item, test));
}

}  // namespace konductor::core
