#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"

#include <cstddef>
#include <span>

namespace konductor::kondctl {

struct ClosingPrimitive {
  const core::KindDeclaration* kind = nullptr;
  const core::Primitive* primitive = nullptr;
};

/// The first time at which several primitives that close are all open, if nobody changes them.
struct CommonOpening {
  enum class Outcome {
    found,       // all are open at `time`
    not_found,   // the search has reached its limit at `time`
    never,       // the `culprit` does not open by itself after `time`
    no_opening,  // the `culprit` is closed now, and does not open by itself
    not_stated   // the plugin of the `culprit` fails, or does not say whether the primitive is open
  };
  Outcome outcome = Outcome::found;
  kube::WallTime time;
  std::size_t culprit = 0;  // index of a primitive
};

/// Asks the plugins about successive times. Two primitives that open every day take four questions for each day.
[[nodiscard]] CommonOpening find_common_opening(std::span<const ClosingPrimitive> primitives, kube::WallTime now,
                                                int max_questions);

}  // namespace konductor::kondctl
