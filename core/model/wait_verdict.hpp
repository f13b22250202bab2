#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::core {

/// The round that a workload waits for, if any.
using Round = std::optional<std::int64_t>;

/// The state of a client's wait for a primitive to open, as the primitive's status shows it.
struct WaitVerdict {
  enum class Kind {
    waiting,
    served,  // the primitive has opened, so the wait is over
    failed   // this wait can never succeed
  } kind = Kind::waiting;
  std::string message;                      // message of the condition that explains the status
  std::optional<std::string> warning = {};  // only set by the operator: the primitive opened without this claim
};
[[nodiscard]] WaitVerdict wait_verdict(const nlohmann::json& primitive, const WaitDeclaration& wait, Round round);

/// Returns whether the phase was computed for a previous spec. Such a phase ends no wait.
[[nodiscard]] bool has_stale_phase(const nlohmann::json& primitive, const WaitDeclaration& wait);

[[nodiscard]] bool has_rounds(const nlohmann::json& primitive, const WaitDeclaration& wait);

[[nodiscard]] bool has_status(const nlohmann::json& primitive);  // whether an operator has written a status

}  // namespace konductor::core
