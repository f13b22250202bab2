#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>

/// Reads the state of a stored primitive, for the metrics and for the detection of stalls. Kinds without grants serve
/// all waiters at once: such a primitive is closed until its phase says that it has opened or failed.
namespace konductor::engine {

/// Why a primitive cannot serve its claims: the labels of konductor_object_blocked. Alerts select by `cause`.
struct Blockage {
  static constexpr std::string_view cannot_write = "CannotWrite";
  static constexpr std::string_view not_found = "NotFound";
  static constexpr std::string_view not_ready = "NotReady";
  static constexpr std::string_view dependency = "Dependency";  // it waits for another closed object of its kind

  std::string_view cause;   // one of the above, or the type of a condition about holders or a pause
  std::string reason = {};  // the reason of the underlying condition, if there is one

  bool operator==(const Blockage&) const = default;
};

/// Returns the most serious problem in the primitive's conditions. Nullopt once it has opened or failed: nobody waits.
[[nodiscard]] std::optional<Blockage> blockage_in_status(const core::KindDeclaration& kind,
                                                         const nlohmann::json& primitive);

/// Returns whether the primitive's phase ends all waits. Always false for kinds that grant claims one by one.
[[nodiscard]] bool is_open_or_failed(const core::KindDeclaration& kind, const nlohmann::json& primitive);

/// Returns when the primitive opened, in whole seconds. Nullopt: it is not open, or no condition has that time.
[[nodiscard]] std::optional<kube::WallTime> opened_at(const core::KindDeclaration& kind,
                                                      const nlohmann::json& primitive);

/// For a kind without claims: returns the time of the primitive's creation or last reset. Nullopt: it is not closed.
[[nodiscard]] std::optional<kube::WallTime> closed_since(const core::KindDeclaration& kind,
                                                         const core::Primitive& primitive);

}  // namespace konductor::engine
