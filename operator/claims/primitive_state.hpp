#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>

/// What the metrics read from a stored primitive, for every kind.
namespace konductor::engine {

/// Why an object does not serve, as the labels of konductor_object_blocked. Alerts select by `cause`.
struct Blockage {
  static constexpr std::string_view cannot_write = "CannotWrite";
  static constexpr std::string_view not_found = "NotFound";
  static constexpr std::string_view not_ready = "NotReady";
  static constexpr std::string_view dependency = "Dependency";  // it waits for another closed object of its kind

  std::string_view cause;   // one of the above, or the type of a condition about a holder
  std::string reason = {};  // of the condition that says so, if there is one

  bool operator==(const Blockage&) const = default;
};

/// Returns the most urgent problem in the primitive's conditions. A primitive that has opened or failed has none,
/// because it keeps no claim waiting.
[[nodiscard]] std::optional<Blockage> blockage_in_status(const core::KindDeclaration& kind,
                                                         const nlohmann::json& primitive);

/// Returns whether the primitive has opened or failed. Claims that are only counted do not show that themselves.
[[nodiscard]] bool has_verdict(const core::KindDeclaration& kind, const nlohmann::json& primitive);

/// Returns when the primitive has opened, in whole seconds. Absent if it is not open, or no condition has that time.
[[nodiscard]] std::optional<kube::WallTime> opened_at(const core::KindDeclaration& kind,
                                                      const nlohmann::json& primitive);

/// Returns since when a primitive without claims has waited to open: its creation or its last reset. Absent if it does
/// not wait.
[[nodiscard]] std::optional<kube::WallTime> closed_since(const core::KindDeclaration& kind,
                                                         const core::Primitive& primitive);

}  // namespace konductor::engine
