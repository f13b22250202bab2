#include "kube/values/label_selector.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <optional>
#include <string_view>
#include <utility>

namespace konductor::kube {
namespace {

using nlohmann::json;
using Operator = LabelSelector::Operator;
using Requirement = LabelSelector::Requirement;

constexpr std::array<std::pair<std::string_view, Operator>, 4> operators{{{"In", Operator::in},
                                                                          {"NotIn", Operator::not_in},
                                                                          {"Exists", Operator::exists},
                                                                          {"DoesNotExist", Operator::does_not_exist}}};

bool holds_for(const Requirement& requirement, const Labels& labels) {
  const auto label = labels.find(requirement.key);
  const bool exists = label != labels.end();
  const bool listed = exists && std::ranges::contains(requirement.values, label->second);
  switch (requirement.op) {
    case Operator::in: return listed;
    case Operator::not_in: return !listed;
    case Operator::exists: return exists;
    case Operator::does_not_exist: return !exists;
  }
  return false;
}

std::optional<Requirement> parse_expression(const json& expression) {
  const auto& name = text_at(expression, "operator");
  const auto* const op = std::ranges::find(operators, name, &std::pair<std::string_view, Operator>::first);
  Requirement requirement{.key = text_at(expression, "key"), .values = {}};
  if (requirement.key.empty() || op == operators.end()) return std::nullopt;
  requirement.op = op->second;
  if (const json* values = find_field(expression, "values")) {
    if (!values->is_array()) return std::nullopt;
    for (const json& value : *values) {
      if (!value.is_string()) return std::nullopt;
      requirement.values.push_back(value.get<std::string>());
    }
  }
  const bool needs_values = requirement.op == Operator::in || requirement.op == Operator::not_in;
  const bool has_values = !requirement.values.empty();
  if (needs_values != has_values) return std::nullopt;
  return requirement;
}

Error malformed(const char* part) {
  return Error{Errc::invalid, fmt::format("the label selector's {} is malformed", part)};
}

}  // namespace

bool LabelSelector::matches(const Labels& labels) const {
  return std::ranges::all_of(requirements,
                             [&labels](const auto& requirement) { return holds_for(requirement, labels); });
}

Result<LabelSelector> parse_label_selector(const json& selector) {
  if (!selector.is_object()) return std::unexpected(malformed("value"));
  LabelSelector parsed;
  if (const json* labels = find_field(selector, "matchLabels")) {
    if (!labels->is_object()) return std::unexpected(malformed("matchLabels"));
    for (const auto& [key, value] : labels->items()) {
      if (!value.is_string()) return std::unexpected(malformed("matchLabels"));
      parsed.requirements.push_back({key, Operator::in, {value.get<std::string>()}});
    }
  }
  if (const json* expressions = find_field(selector, "matchExpressions")) {
    if (!expressions->is_array()) return std::unexpected(malformed("matchExpressions"));
    for (const auto& expression : *expressions) {
      auto requirement = parse_expression(expression);
      if (!requirement) return std::unexpected(malformed("matchExpressions"));
      parsed.requirements.push_back(std::move(*requirement));
    }
  }
  return parsed;
}

}  // namespace konductor::kube
