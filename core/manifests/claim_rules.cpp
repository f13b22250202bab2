#include "core/manifests/claim_rules.hpp"

#include "kube/values/json_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <set>
#include <sstream>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr const char* validations = "x-kubernetes-validations";
constexpr const char* unchanged = "self == oldSelf";

/// Returns the name of a field in CEL. Kubernetes escapes the words that are reserved there.
std::string in_cel(const std::string& field) {
  static const std::set<std::string> reserved = {
      "as",  "break", "const", "continue",  "else",    "false",  "for",  "function", "if",   "import", "in",
      "let", "loop",  "null",  "namespace", "package", "return", "true", "var",      "void", "while"};
  return reserved.contains(field) ? "__" + field + "__" : field;
}

std::string cannot_be_removed(const std::string& field) {
  return fmt::format("!has(oldSelf.{0}) || has(self.{0})", field);
}

std::set<std::string> immutable_fields(const KindDeclaration& kind) {
  std::set<std::string> fields = {kind.primitive_field, "pod", "holder", "requestedAt"};
  if (kind.mode == Mode::granted) fields.insert("wait");
  if (kind.offers_namespaces()) fields.insert("namespace");
  if (!kind.units_field.empty()) fields.insert(kind.units_field);
  if (const auto own = kube::parse_object(kind.claim_spec_schema, kind.claim_spec_schema.size());
      own && own->contains("properties")) {
    for (const auto& [name, unused] : (*own)["properties"].items()) fields.insert(name);
  }
  return fields;
}

/// Returns whether every claim has this field of the spec, because the field has a default or is required.
bool is_always_there(const json& spec, const std::string& field) {
  const json required = spec.value("required", json::array());
  return spec["properties"][field].contains("default") || std::ranges::contains(required, json(field));
}

void add_immutable_spec_rules(std::vector<PlacedRule>& rules, const KindDeclaration& kind, const json& spec) {
  for (const auto& field : immutable_fields(kind)) {
    const auto message = fmt::format("spec.{} cannot be changed; delete this claim and create a new one", field);
    rules.push_back({"spec." + field, unchanged, message});
    if (is_always_there(spec, field)) continue;
    const auto name = in_cel(field);
    rules.push_back({"spec", fmt::format("has(self.{0}) == has(oldSelf.{0})", name), message});
  }
}

void add_pending_only_rules(std::vector<PlacedRule>& rules, bool with_lifetime) {
  const std::string was_pending =
      "!has(oldSelf.status) || !has(oldSelf.status.phase) || oldSelf.status.phase == 'Pending'";
  std::vector<std::string> fields = {"spec.priority", "spec.ttl"};
  if (with_lifetime) fields.emplace_back("spec.lifetime");
  for (const auto& field : fields) {
    const std::string is_unchanged =
        fmt::format("has(self.{0}) == has(oldSelf.{0}) && (!has(self.{0}) || self.{0} == oldSelf.{0})", field);
    rules.push_back({"", fmt::format("{} || ({})", was_pending, is_unchanged),
                     field + " can be changed only while the claim waits"});
  }
}

/// This rule avoids oldSelf, because Kubernetes skips rules with oldSelf when an object is created.
void add_successor_rule(std::vector<PlacedRule>& rules) {
  rules.push_back(
      {"",
       "!has(self.spec.successor) || (has(self.status) && has(self.status.phase) && self.status.phase != 'Pending')",
       "spec.successor can be set only while the claim is held"});
}

/// Lets a field of the status be set, but then neither changed nor removed. `state` is the last word of the message.
void add_write_once_rules(std::vector<PlacedRule>& rules, const std::string& field, const std::string& state) {
  const auto message = fmt::format("status.{} cannot be changed once it is {}", field, state);
  rules.push_back({"status." + field, unchanged, message});
  rules.push_back({"status", cannot_be_removed(field), message});
}

void add_outcome_rules(std::vector<PlacedRule>& rules) {
  const std::string once_message = "spec.outcome cannot be changed once it is set";
  rules.push_back({"spec.outcome", unchanged, once_message});
  rules.push_back({"spec", cannot_be_removed("outcome"), once_message});
  // The first rule is for new objects, on which Kubernetes skips rules with oldSelf.
  const std::string held_message = "spec.outcome can be set only while the claim is held";
  rules.push_back(
      {"", "!has(self.spec.outcome) || (has(self.status) && has(self.status.phase) && self.status.phase != 'Pending')",
       held_message});
  rules.push_back({"",
                   "!has(self.spec.outcome) || has(oldSelf.spec.outcome) || (has(oldSelf.status) && "
                   "has(oldSelf.status.phase) && oldSelf.status.phase in ['Granted', 'Revoking'])",
                   held_message});
}

void add_trait_rules(std::vector<PlacedRule>& rules, const KindDeclaration& kind) {
  if (kind.has_outcome_field()) add_outcome_rules(rules);
  if (kind.records_outcomes())
    rules.push_back({"status.phase", "self == oldSelf || oldSelf != 'Finished'",
                     "the phase Finished is final; delete this claim and create a new one"});
  if (!kind.given_word.empty()) add_write_once_rules(rules, "given", "granted");
  if (kind.identity_field.empty()) return;
  const std::string path = "spec." + kind.identity_field;
  rules.push_back({path, fmt::format("size(self) > 0 && size(bytes(self)) <= {}", max_identity_bytes),
                   fmt::format("{} must have from 1 to {} bytes", path, max_identity_bytes)});
  // A padded value would look like another identity. kondctl and `konductor jobs` trim it.
  rules.push_back({path, "self.trim() == self", path + " must not begin or end with a blank or a line break"});
}

/// Returns where the rules of the field `path` are in a schema.
json::json_pointer rules_at(const std::string& path) {
  json::json_pointer at;
  std::istringstream steps(path);
  for (std::string step; std::getline(steps, step, '.');) at = at / "properties" / step;
  return at / validations;
}

}  // namespace

std::vector<PlacedRule> claim_rules(const KindDeclaration& kind, const json& spec) {
  const bool granted = kind.mode == Mode::granted;
  std::vector<PlacedRule> rules;
  add_immutable_spec_rules(rules, kind, spec);
  if (granted) add_pending_only_rules(rules, kind.offers_lifetime());
  if (granted && !kind.own_successor) add_successor_rule(rules);
  std::string final_message = "the phases Denied and Expired are final; delete this claim and create a new one";
  if (granted)
    final_message = "the phases Denied, Expired and Revoked are final; delete this claim and create a new one";
  rules.push_back({"status.phase", "self == oldSelf || !(oldSelf in ['Denied', 'Expired', 'Revoked'])", final_message});
  rules.push_back({"status", cannot_be_removed("phase"), final_message});
  rules.push_back({"", cannot_be_removed("status"),
                   "the status cannot be removed once it is set; delete this claim and create a new one"});
  if (granted)
    for (const char* field : {"token", "units", "ttl"}) add_write_once_rules(rules, field, "granted");
  if (kind.offers_lifetime()) {
    add_write_once_rules(rules, "lifetime", "granted");
    rules.push_back({"spec", "!has(self.lifetime) || self.lifetime != 'Pod' || has(self.pod)",
                     "a claim with lifetime Pod must name its Pod in spec.pod"});
  }
  add_trait_rules(rules, kind);
  if (!kind.participant_field.empty()) add_write_once_rules(rules, "participant", "known");
  // Kinds that grant claims have status.primitiveUID too, but there the operator may replace it: see bind_to_none().
  if (!granted && kind.offers_namespaces()) add_write_once_rules(rules, "primitiveUID", "recorded");
  return rules;
}

void add_rules_to_schema(json& schema, const std::vector<PlacedRule>& rules) {
  for (const auto& [path, rule, message] : rules)
    schema[rules_at(path)].push_back({{"rule", rule}, {"message", message}});
}

std::optional<std::string> find_missing_rule(const json& served, const std::vector<PlacedRule>& rules) {
  for (const auto& [path, rule, message] : rules) {
    const auto has_same_rule = [&text = rule](const json& other) { return other.value("rule", "") == text; };
    const json served_rules = served.value(rules_at(path), json::array());
    if (std::ranges::none_of(served_rules, has_same_rule)) return message;
  }
  return std::nullopt;
}

}  // namespace konductor::core
