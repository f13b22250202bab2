#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/request_slot.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

/// Finds the owner of a claim: the Pod in spec.pod, or else the user in an annotation. Everybody may use a claim that
/// has neither, because earlier releases of kondctl do not write the annotation.
namespace konductor::kondctl {

/// Describes the owner of an existing claim, such as "user ann". Returns "" if the request may use the claim, which
/// is always so without ClaimRequest::own_only.
[[nodiscard]] std::string foreign_owner(const nlohmann::json& claim, const ClaimRequest& request);
[[nodiscard]] std::string user_of(const nlohmann::json& claim);  // from its annotation; "" if it has none
/// Returns the error for a claim whose name is taken. `owner` is from foreign_owner().
[[nodiscard]] std::string name_taken_message(const std::string& owner, const ClaimRequest& request);

/// Returns the SelfSubjectReview for Operation::identify. For other operations, returns a GET of the claim.
[[nodiscard]] kube::Request compose_read_request(Operation op, const ClaimRequest& request);
/// Returns the user name from the response to a SelfSubjectReview.
[[nodiscard]] std::string reviewed_user(const nlohmann::json& response);

}  // namespace konductor::kondctl
