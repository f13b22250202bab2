#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace konductor::kube {

using Labels = std::map<std::string, std::string, std::less<>>;

/// A LabelSelector of Kubernetes, with matchLabels and matchExpressions. All requirements must hold, so an empty one
/// selects everything.
struct LabelSelector {
  enum class Operator { in, not_in, exists, does_not_exist };
  struct Requirement {
    std::string key;
    Operator op = Operator::exists;
    std::vector<std::string> values;  // for `in` and `not_in`
    bool operator==(const Requirement&) const = default;
  };
  std::vector<Requirement> requirements;

  [[nodiscard]] bool matches(const Labels& labels) const;
  bool operator==(const LabelSelector&) const = default;
};

/// Reads a selector from an object's spec. A selector that this version does not understand is an Error.
Result<LabelSelector> parse_label_selector(const nlohmann::json& selector);

}  // namespace konductor::kube
