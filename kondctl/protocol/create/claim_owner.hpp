#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/request_slot.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

/// Finds out whose a claim is. A claim of a Pod names it in spec.pod. Any other claim has the name of its user in an
/// annotation. Claims without both count for everybody, because earlier releases of kondctl do not write the
/// annotation.
namespace konductor::kondctl {

/// Returns whose an existing claim is if it is not the wish's own, for people: "Pod web-0" or "user ann". Otherwise
/// returns an empty text, also if the wish may use the claims of others.
[[nodiscard]] std::string other_owner(const nlohmann::json& claim, const ClaimRequest& request);
/// Returns the user that the annotation names, or an empty text.
[[nodiscard]] std::string user_of(const nlohmann::json& claim);
/// Returns why the wish gets no claim: another's claim has its name. `owner` is from other_owner().
[[nodiscard]] std::string taken_by(const std::string& owner, const ClaimRequest& request);

/// Returns the request for Operation::identify, or for an Ask that reads the claim.
[[nodiscard]] kube::Request compose_read_request(Operation op, const ClaimRequest& request);
/// Returns our name from the answer to Operation::identify.
[[nodiscard]] std::string user_in(const nlohmann::json& answer);

}  // namespace konductor::kondctl
