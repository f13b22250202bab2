#pragma once

#include "core/model/failures.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::core {

struct ShownStatus;

/// A *paused* primitive grants nothing, because of spec.pause or spec.pauseAfterFailures. Its holders keep their
/// grants, and its waiting claims keep their order.
struct Pause {
  const char* reason = nullptr;  // paused_by_user or paused_after_failures
  std::string message;           // since when, and why
  std::string public_message;    // the same for other namespaces, without the note
  bool operator==(const Pause&) const = default;
};

[[nodiscard]] bool is_pause_reason(std::string_view reason) noexcept;

[[nodiscard]] std::optional<Pause> pause_of(const KindDeclaration& kind, const Primitive& primitive,
                                            const Failures& failures);

/// Changes a plan that was made without grants: the pause explains each wait, and no holder has to make room for a
/// claim that could not be granted.
void apply_pause(Plan& plan, const Observation& observation, const Pause& pause);

/// Adds status.failures, and the conditions Paused and HoldersFailing.
void show_failures(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive,
                   const Failures& failures, const std::optional<Pause>& pause);

}  // namespace konductor::core
