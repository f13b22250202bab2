#pragma once

#include "kondctl/why/graph/graph.hpp"

#include <string>
#include <string_view>
#include <vector>

/// Names the rules that impose limits on Pods. A rule is an admission policy, so no edit of a Pod changes its terms. It
/// gives each Pod a scheduling gate, and an annotation of the same name with the rule's terms.
namespace konductor::kondctl {

using Rules = std::vector<std::string>;  // names of rules; they are not safe to print

[[nodiscard]] std::string name_rules(const Rules& rules);  // "rule a", or "rules a and b"; empty without rules
[[nodiscard]] const Rules& rules_of(const Link& link);     // those that impose its claim
/// Returns the rules because of which a worker or one of its Pods waits or holds, or those of a primitive's claims.
[[nodiscard]] Rules rules_of(const Graph& graph, NodeId node);

/// Returns "rule a: TEXT" if a rule imposes the claim of this link, else the text alone.
[[nodiscard]] std::string after_rules(const Link& link, const std::string& text);

[[nodiscard]] std::string by_rules(const Link& link);  // " (rule a)", or an empty string

/// Returns the fix "CONDITION ask the owner of the rule a REQUEST", with a command that shows the rules.
[[nodiscard]] Fix ask_owner_of(const Rules& rules, std::string_view condition, std::string_view request);

/// Returns how to let such claims end after their Pod has started. `pods` says which gated Pods need an annotation.
[[nodiscard]] Fix limit_only_starts(const Link& link, std::string_view pods);

inline constexpr const char* what_a_rule_is = "A rule is an admission policy by which your platform team limits Pods";

}  // namespace konductor::kondctl
