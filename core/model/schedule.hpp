#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace konductor::core {

/// The integer field with which a claim requests a Schedule.
inline constexpr const char* up_to_path = "spec.upTo";

/// Further units of a consumed grant. Its client may use one of them after each interval.
struct Schedule {
  std::int64_t units = 0;
  std::int64_t interval_ns = 0;
  bool operator==(const Schedule&) const = default;
};

[[nodiscard]] std::optional<Schedule> schedule_at(const nlohmann::json& object, std::string_view path);
[[nodiscard]] nlohmann::json to_json(const Schedule& schedule);

}  // namespace konductor::core
