#include "kondctl/protocol/create/claim_owner.hpp"

#include "core/model/user_annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

using kube::text_at;
using nlohmann::json;

std::string foreign_owner(const json& claim, const ClaimRequest& request) {
  if (!request.own_only) return {};
  const std::string& pod_uid = text_at(claim, "spec.pod.uid");
  const std::string user = user_of(claim);
  if (request.pod && pod_uid == request.pod->uid) return {};
  if (!pod_uid.empty()) return fmt::format("Pod {} (UID {})", text_at(claim, "spec.pod.name"), pod_uid);
  if (request.pod) return user.empty() ? "no Pod" : "user " + user;  // a Pod uses only claims that name it
  const bool are_both_users_known = !user.empty() && !request.user.empty();
  if (are_both_users_known && user != request.user) return "user " + user;
  return {};
}

std::string user_of(const json& claim) {
  return annotation_of(claim, core::user_annotation);
}

std::string name_taken_message(const std::string& owner, const ClaimRequest& request) {
  const std::string claim = kube::to_string(request.claim);
  // A Pod gets this error only for its fallback name, which ends with the Pod's UID.
  if (request.pod)
    return fmt::format("the claim {} belongs to {}, but its name is reserved for this Pod's claim: delete it", claim,
                       owner);
  return fmt::format("the claim {} belongs to {}: use another --holder to get your own claim", claim, owner);
}

kube::Request compose_read_request(Operation op, const ClaimRequest& request) {
  if (op == Operation::identify) {
    const json review = {{"apiVersion", "authentication.k8s.io/v1"}, {"kind", "SelfSubjectReview"}};
    return kube::create({"authentication.k8s.io", "v1", "selfsubjectreviews"}, {}, review);
  }
  const std::string& name = op == Operation::get_reserved ? request.reserved_name : request.claim.name;
  return kube::get(request.kind->claim_resource(), {request.claim.ns, name});
}

std::string reviewed_user(const json& response) {
  return text_at(response, "status.userInfo.username");
}

}  // namespace konductor::kondctl
