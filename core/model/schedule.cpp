#include "core/model/schedule.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {

std::optional<Schedule> schedule_at(const nlohmann::json& object, std::string_view path) {
  const nlohmann::json* found = kube::find_path(object, path);
  if (found == nullptr) return std::nullopt;
  const auto units = kube::integer_at(*found, "units");
  const auto interval = kube::integer_at(*found, "intervalNanoseconds");
  if (!units || !interval || *units <= 0 || *interval <= 0) return std::nullopt;
  return Schedule{*units, *interval};
}

nlohmann::json to_json(const Schedule& schedule) {
  return {{"units", schedule.units}, {"intervalNanoseconds", schedule.interval_ns}};
}

}  // namespace konductor::core
