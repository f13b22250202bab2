#pragma once

#include "core/model/primitive.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"

#include <optional>

/// How long a claim lasts: the defaults of a new claim, and what a command may do with a claim that it finds.
namespace konductor::kondctl {

/// Completes a request so that its claim lasts as long as its work, and no longer. An explicit lifetime stays.
[[nodiscard]] ClaimRequest with_default_terms(ClaimRequest request);

/// Returns whether `run` or `hold` must leave this claim held, if it was granted before the command found it.
[[nodiscard]] bool outlasts_command(const ClaimSnapshot& found, const ClaimRequest& request);

struct TtlShortfall {
  kube::Duration existing;
  kube::Duration of_new_claim;
};
/// Returns both TTLs if `acquire` asks for a longer TTL than this claim has, and a new claim would get a longer one.
[[nodiscard]] std::optional<TtlShortfall> find_ttl_shortfall(const core::Claim& claim, const ClaimRequest& request,
                                                             const core::Primitive& primitive,
                                                             kube::Duration default_ttl);

}  // namespace konductor::kondctl
