#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace konductor::core {

/// A CEL rule and the part of the schema that it belongs to.
struct PlacedRule {
  std::string path;  // such as "spec.holder"; empty: the root
  std::string rule;
  std::string message;
};

/// Returns the host's rules for every claim. What was asked for cannot change, what was granted cannot change, and what
/// is over stays over. A rule on a field does not run if somebody removes the field. So an optional field has a second
/// rule, on the object around it: the field stays. `spec` is the schema of the claim's spec.
/// Rationale for the paths: the API server evaluates all rules at each write, also of the status. Each step of a path
/// in a rule costs a copy of the schemas of all fields beside it (Structural.Properties in apiextensions-apiserver).
/// With all rules at the root they took half of the time of a write.
[[nodiscard]] std::vector<PlacedRule> claim_rules(const KindDeclaration& kind, const nlohmann::json& spec);

/// Adds the rules to the claim's schema.
void lay_on(nlohmann::json& schema, const std::vector<PlacedRule>& rules);

/// Returns the message of the first rule that `served` lacks, or an empty text.
[[nodiscard]] std::string first_missing(const nlohmann::json& served, const std::vector<PlacedRule>& rules);

}  // namespace konductor::core
