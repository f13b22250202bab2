#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::core {

/// The round that a workload waits for. Absent if the primitive has no rounds.
using Round = std::optional<std::int64_t>;

/// The state of a client's wait for a primitive to open, as the primitive's status shows it.
struct WaitVerdict {
  enum class Kind {
    waiting,
    served,
    failed  // this wait can never succeed
  } kind = Kind::waiting;
  std::string message;       // message of the condition that explains the status
  std::string warning = {};  // only set by the operator, for a claim with the reason `surplus`
};
[[nodiscard]] WaitVerdict wait_verdict(const nlohmann::json& primitive, const WaitDeclaration& wait, Round round);

/// Returns whether the phase was computed for a previous spec. Such a phase ends no wait.
[[nodiscard]] bool has_stale_phase(const nlohmann::json& primitive, const WaitDeclaration& wait);

/// Returns whether this primitive opens repeatedly, once for each round.
[[nodiscard]] bool has_rounds(const nlohmann::json& primitive, const WaitDeclaration& wait);

/// Returns whether an operator has written a status.
[[nodiscard]] bool has_status(const nlohmann::json& primitive);

}  // namespace konductor::core
