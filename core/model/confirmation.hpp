#pragma once

#include "core/model/claim.hpp"
#include "kube/client/clock.hpp"

#include <chrono>
#include <string>

/// Keeps a client that died in the queue from holding its grant for a long TTL. The client promises to renew a late
/// grant before it uses that grant, and the operator expires the grant early if no renewal comes. See
/// docs/internals/design.md#a-waiter-that-has-died.
namespace konductor::core {

/// The annotation with which a client makes that promise. Its value repeats spec.renewTime. So if a client that does
/// not know the annotation renews the claim, the two values differ and the promise no longer applies.
inline constexpr const char* confirms_annotation = "sync.konductor.io/confirms";

/// A client needs up to 30 s to find out that its watch is dead, and must then still have time to renew.
inline constexpr kube::Duration confirm_within = std::chrono::seconds{45};

/// Returns the value of the confirms_annotation for a claim with this spec.renewTime, which may be empty.
[[nodiscard]] std::string confirms_value(const std::string& renew_time);

/// Returns whether a client must renew this grant before it uses the grant. The client and the operator compute this
/// from the same object, so they agree whatever their clocks show.
[[nodiscard]] bool needs_confirmation(const Claim& claim) noexcept;

}  // namespace konductor::core
