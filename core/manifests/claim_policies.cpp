#include "core/manifests/claim_policies.hpp"

#include "core/manifests/admission.hpp"
#include "core/model/claim_lifetime.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <fmt/format.h>
#include <string>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

/// The garbage collector's user names. The second applies without --use-service-account-credentials.
constexpr std::array collector_users = {"system:serviceaccount:kube-system:generic-garbage-collector",
                                        "system:kube-controller-manager"};

/// RE2: the marks that Unicode composes with Latin, Greek and Cyrillic letters and with kana, and the parts of a
/// decomposed Hangul syllable. The vowel signs of Hindi or Thai are marks too, but they have no other spelling.
constexpr const char* combining_mark = R"([\x{0300}-\x{036F}\x{1161}-\x{11C2}\x{3099}\x{309A}])";

constexpr const char* combining_mark_hint =
    "has a combining mark, as in file names of macOS. The same word with composed letters looks alike, but is another "
    "key, so both can be held at once. Normalize it to Unicode NFC in all clients";

/// RE2: variables that a shell or a template has not expanded, such as $NAME or {{name}}. Our clients look for the same
/// with find_expansion_problem(). The blank in "<no[ ]value>" is in brackets, because Helm removes "<no value>" from
/// its output.
constexpr const char* unexpanded_text = R"(\$[A-Z_][A-Z0-9_]+\b|\$\([A-Z0-9_]+\)|\$\{[^{}]+\}|)"
                                        R"(\$\([^()]*[. \[][^()]*\)|\{\{[^{}]+\}\}|<no[ ]value>)";

}  // namespace

/// With foreground deletion, the garbage collector deletes a claim as soon as its Pod begins to terminate. The next
/// holder would then start while the Pod still works. A claim with the lifetime UntilReleased is exempt: the operator
/// does not expire it with its Pod, so it could never be deleted.
std::vector<json> held_claims_policy(std::span<const KindDeclaration> kinds) {
  json rules = json::array();
  for (const auto& kind : kinds)
    if (kind.mode == Mode::granted) rules.push_back(resource_rule(kind.claim_resource(), json::array({"DELETE"})));
  if (rules.empty()) return {};
  const json conditions = json::array(
      {named("is-garbage-collector", "request.userInfo.username in " + cel_list(collector_users)),
       named("holds", "oldObject.?status.?phase.orValue('') in ['Granted', 'Revoking']"),
       named("is-owned-by-its-pod", cel_any("oldObject.metadata.?ownerReferences.orValue([])", "o",
                                            "o.uid == oldObject.?spec.?pod.?uid.orValue('')")),
       named(
           "ends-with-its-pod",
           fmt::format(
               "!('{}' in [dyn(oldObject).?spec.?lifetime.orValue(''), dyn(oldObject).?status.?lifetime.orValue('')])",
               to_string(ClaimLifetime::until_released)))});
  // Allow the deletion in a terminating namespace. This is a validation, because match conditions cannot see that.
  const json rule = {{"expression", "has(namespaceObject.metadata.deletionTimestamp)"},
                     {"message",
                      "this claim is held until its Pod has ended. Konductor's operator then ends the claim, and the "
                      "garbage collector may delete it"}};
  return with_binding("konductor-held-claims",
                      {{"failurePolicy", "Fail"},
                       {"matchConstraints", {{"resourceRules", std::move(rules)}}},
                       {"matchConditions", conditions},
                       {"validations", json::array({rule})}},
                      "Deny");
}

std::vector<json> key_hints(std::span<const KindDeclaration> kinds) {
  json rules = json::array();
  // CEL: the identity_field of the request's kind. Each kind adds `TEST ? FIELD : `, and '' completes the chain.
  std::string field;
  for (const auto& kind : kinds) {
    if (kind.identity_field.empty()) continue;
    rules.push_back(resource_rule(kind.claim_resource(), json::array({"CREATE"})));
    field +=
        fmt::format("request.resource.group == {} && request.resource.resource == {} ? {} : ", cel_text(kind.group),
                    cel_text(kind.claim.plural), cel_text(kind.identity_field));
  }
  if (rules.empty()) return {};
  const json variables =
      json::array({named("field", field + "''"), named("key", "dyn(object).spec[?variables.field].orValue('')")});
  const json decomposed = {{"expression", fmt::format("!variables.key.matches(r'{}')", combining_mark)},
                           {"messageExpression", "'spec.' + variables.field + ' ' + " + cel_text(combining_mark_hint)}};
  // Skip Konductor's own clients, which set requestedAt. They refuse such a key unless the user marks it as verbatim.
  const json unexpanded = {
      {"expression",
       fmt::format("has(dyn(object).spec.requestedAt) || !variables.key.matches(r'{}')", unexpanded_text)},
      {"messageExpression",
       fmt::format("'spec.' + variables.field + ' contains ' + variables.key.find(r'{}') + ', which looks like a "
                   "variable that was not expanded. All claims with this text mean the same work'",
                   unexpanded_text)}};
  return with_binding("konductor-keys",
                      {{"failurePolicy", "Ignore"},
                       {"matchConstraints", {{"resourceRules", std::move(rules)}}},
                       {"variables", variables},
                       {"validations", json::array({decomposed, unexpanded})}},
                      "Warn");
}

}  // namespace konductor::core
