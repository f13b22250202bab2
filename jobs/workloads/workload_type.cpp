#include "jobs/workloads/workload_type.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::jobs {
namespace {

const nlohmann::json* subject_of(const nlohmann::json& object, const Sign& sign) {
  if (sign.source == Sign::Source::field) return kube::find_path(object, sign.name);
  const bool is_label = sign.source == Sign::Source::label;
  const auto* owner = is_label ? kube::find_path(object, "metadata.labels") : kube::condition_of(object, sign.name);
  return owner == nullptr ? nullptr : kube::find_field(*owner, is_label ? sign.name : "status");
}

}  // namespace

nlohmann::json to_json(const FieldValue& value) {
  if (const auto* flag = std::get_if<bool>(&value)) return *flag;
  if (const auto* text = std::get_if<std::string>(&value)) return *text;
  return nullptr;
}

std::string to_string(const FieldValue& value) {
  const auto* text = std::get_if<std::string>(&value);
  return text != nullptr && *text != "true" && *text != "false" ? *text : to_json(value).dump();
}

bool has_value(const nlohmann::json& object, const std::string& path, const FieldValue& value) {
  const auto* found = kube::find_path(object, path);
  return found == nullptr ? std::holds_alternative<std::monostate>(value) : *found == to_json(value);
}

bool shows(const nlohmann::json& object, const Sign& sign) {
  if (!sign.if_set.empty() && has_value(object, sign.if_set, FieldValue{})) return false;
  const auto* found = subject_of(object, sign);
  return found != nullptr &&
         std::ranges::any_of(sign.values, [found](const FieldValue& value) { return *found == to_json(value); });
}

std::string requirement_of(const Sign& sign) {
  std::vector<std::string> values;
  values.reserve(sign.values.size());
  for (const auto& value : sign.values) values.push_back(to_string(value));
  return sign.name + " must be " + joined(values, " or ");
}

}  // namespace konductor::jobs
