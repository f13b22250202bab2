#include "jobs/workloads/workload_type.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::jobs {
namespace {

const nlohmann::json* subject_of(const nlohmann::json& object, const MatchRule& rule) {
  if (rule.source == MatchRule::Source::field) return kube::find_path(object, rule.name);
  if (rule.source == MatchRule::Source::label) {
    const auto* labels = kube::find_path(object, "metadata.labels");
    return labels == nullptr ? nullptr : kube::find_field(*labels, rule.name);
  }
  const auto* condition = kube::condition_of(object, rule.name);
  return condition == nullptr ? nullptr : kube::find_field(*condition, "status");
}

}  // namespace

nlohmann::json to_json(const FieldValue& value) {
  if (const auto* flag = std::get_if<bool>(&value)) return *flag;
  if (const auto* text = std::get_if<std::string>(&value)) return *text;
  return nullptr;
}

nlohmann::json hold_patch(const WorkloadType& type, const FieldValue& value) {
  auto patch = nlohmann::json::object();
  kube::set_path(patch, type.hold.path, to_json(value));
  return patch;
}

std::string to_string(const FieldValue& value) {
  const auto* text = std::get_if<std::string>(&value);
  // The strings "true" and "false" need quotes, because YAML would otherwise read them as booleans.
  return text != nullptr && *text != "true" && *text != "false" ? *text : to_json(value).dump();
}

bool has_value(const nlohmann::json& object, const std::string& path, const FieldValue& value) {
  const auto* found = kube::find_path(object, path);
  return found == nullptr ? std::holds_alternative<std::monostate>(value) : *found == to_json(value);
}

bool matches(const nlohmann::json& object, const MatchRule& rule) {
  if (!rule.if_set.empty() && has_value(object, rule.if_set, FieldValue{})) return false;
  const auto* found = subject_of(object, rule);
  return found != nullptr &&
         std::ranges::any_of(rule.values, [found](const FieldValue& value) { return *found == to_json(value); });
}

std::string describe_rule(const MatchRule& rule) {
  std::vector<std::string> values;
  values.reserve(rule.values.size());
  for (const auto& value : rule.values) values.push_back(to_string(value));
  return fmt::format("{} must be {}", rule.name, fmt::join(values, " or "));
}

}  // namespace konductor::jobs
