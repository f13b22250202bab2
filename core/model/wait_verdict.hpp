#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::core {

/// The round that a workload waits for. Absent if the primitive has no rounds.
using Round = std::optional<std::int64_t>;

/// The meaning of a primitive's status for a wait.
struct WaitVerdict {
  enum class Kind {
    waiting,
    served,
    failed  // this wait can never succeed
  } kind = Kind::waiting;
  std::string message;       // message of the condition that explains the status
  std::string warning = {};  // for one claim with the reason `surplus`; only the operator knows it
};
[[nodiscard]] WaitVerdict wait_verdict(const nlohmann::json& primitive, const WaitDeclaration& wait, Round round);

/// Returns whether the phase is that of a former spec, and so ends no wait.
[[nodiscard]] bool has_stale_phase(const nlohmann::json& primitive, const WaitDeclaration& wait);

/// Returns whether this primitive serves in rounds.
[[nodiscard]] bool has_rounds(const nlohmann::json& primitive, const WaitDeclaration& wait);

/// Returns whether an operator has written a status.
[[nodiscard]] bool has_status(const nlohmann::json& primitive);

}  // namespace konductor::core
