#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

namespace konductor::core {

/// A CEL rule and the part of the schema that it belongs to.
struct PlacedRule {
  std::string path;  // such as "spec.holder"; empty: the root
  std::string rule;
  std::string message;
};

/// Returns the CEL rules that every claim's CRD gets: the request and the grant are immutable, and terminal phases are
/// final. `spec` is the schema of the claim's spec. A rule on a field does not run when the field is removed, so an
/// optional field gets a second rule on its parent.
/// Each rule is placed as deep as possible: rules at the root took half of a write's time. The API server evaluates all
/// rules at each write, and each step of a path copies the schemas of all sibling fields (Structural.Properties).
[[nodiscard]] std::vector<PlacedRule> claim_rules(const KindDeclaration& kind, const nlohmann::json& spec);

void add_rules_to_schema(nlohmann::json& schema, const std::vector<PlacedRule>& rules);

/// If `served`, the schema in the cluster, lacks one of the rules, returns the message of the first such rule.
[[nodiscard]] std::optional<std::string> find_missing_rule(const nlohmann::json& served,
                                                           const std::vector<PlacedRule>& rules);

}  // namespace konductor::core
