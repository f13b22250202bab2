#pragma once

#include "kube/client/clock.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

/// The patches of `pause` and `resume`, and the wait for the last holder.
namespace konductor::kondctl {

/// A primitive that is already paused keeps the time of its pause, and its note unless `note` is given.
[[nodiscard]] nlohmann::json compose_pause(const nlohmann::json& primitive, const std::string& note,
                                           kube::WallTime now);
[[nodiscard]] nlohmann::json compose_resume(kube::WallTime now);

enum class Drain {
  unconfirmed,  // no operator has seen the pause
  has_holders,
  complete,
  resumed  // somebody has ended the pause
};
[[nodiscard]] Drain drain_of(const nlohmann::json& primitive);

}  // namespace konductor::kondctl
