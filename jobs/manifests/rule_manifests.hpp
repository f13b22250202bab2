#pragma once

#include "core/model/kind.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <span>
#include <string>
#include <vector>

/// The admission policies of a rule.
namespace konductor::jobs {

inline constexpr const char* rule_name_label = "sync.konductor.io/rule";
/// On both policies of a rule: its terms without the key, and "namespace" or "label:KEY" if it has a key.
inline constexpr const char* rule_terms_annotation = "sync.konductor.io/terms";
inline constexpr const char* rule_key_annotation = "sync.konductor.io/key-from";

/// The values of `konductor manifests --impose` and its flags, as the user has typed them.
struct RuleFlags {
  std::string name;
  std::string selector;
  std::string list;  // of --for
  std::optional<std::string> namespace_selector = {};
  std::optional<std::string> key_from = {};
  bool until_ready = false;
  std::optional<std::string> ready_timeout = {};
  bool services = false;
};

/// Returns the policies and bindings of a rule as YAML documents. An Error names the flag that is wrong, and why.
Result<std::string> rule_manifests(const RuleFlags& flags, std::span<const core::KindDeclaration> kinds);

/// Returns the policy that keeps a rule's annotation as it is while the Pod has the rule's gate, and its binding.
std::vector<nlohmann::json> terms_guard();

}  // namespace konductor::jobs
