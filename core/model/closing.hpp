#pragma once

#include "core/model/kind.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace konductor::core {

/// When work must stop, if it has asked to be stopped at the closing of a primitive whose kind `closes`. The status
/// states that time in advance, so the work is also stopped while no operator runs. The default stops nothing.
struct Closing {
  bool is_closed = false;
  std::optional<kube::WallTime> until;  // when it closes or, if it is closed, opens; absent: never by itself

  /// Returns the time of the closing, if the primitive is open.
  [[nodiscard]] std::optional<kube::WallTime> closes_at() const { return is_closed ? std::nullopt : until; }
  /// A status that is closed until a time in the past is outdated, and stops nothing.
  [[nodiscard]] bool stops_work_at(kube::WallTime now) const { return is_closed != (until && *until <= now); }
  bool operator==(const Closing&) const = default;
};

/// Returns whether the operator cannot decide on the primitive, as with an invalid spec. Its status then keeps the
/// phase of the last decision.
[[nodiscard]] bool is_undecidable(const nlohmann::json& primitive);

/// Reads the last decision from the status, even if the spec has changed since. A primitive that is undecidable or is
/// being deleted stops nothing.
[[nodiscard]] Closing closing_of(const nlohmann::json& primitive, const KindDeclaration& kind);

}  // namespace konductor::core
