#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "kube/values/time.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// A core::Pause for a user who may read the primitive. All strings are safe to print.
struct PresentPause {
  const char* reason = nullptr;
  std::string text;            // "paused since ...", with the user's note
  std::string resume_command;  // empty if the kind declares none
};

/// Returns the pause as the operator would see it now, so a `pause` or `resume` counts before the status shows it.
[[nodiscard]] std::optional<PresentPause> present_pause(const core::KindDeclaration& kind,
                                                        const core::Primitive& primitive, kube::WallTime now);

}  // namespace konductor::kondctl
