#include "kondctl/claim/claim_owner.hpp"

#include "core/model/user_annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

using kube::text_at;
using nlohmann::json;

std::string other_owner(const json& claim, const ClaimWish& wish) {
  if (!wish.own_only) return {};
  const std::string& pod = text_at(claim, "spec.pod.uid");
  const std::string user = user_of(claim);
  if (wish.pod && pod == wish.pod->uid) return {};
  if (!pod.empty()) return "Pod " + text_at(claim, "spec.pod.name") + " (UID " + pod + ")";
  if (wish.pod) return user.empty() ? "no Pod" : "user " + user;
  return user.empty() || wish.user.empty() || user == wish.user ? std::string{} : "user " + user;
}

std::string user_of(const json& claim) {
  return annotation_of(claim, core::user_annotation);
}

std::string taken_by(const std::string& owner, const ClaimWish& wish) {
  return "the claim " + kube::to_string(wish.claim) + " belongs to " + owner +
         (wish.pod ? ", but its name is reserved for this Pod's claim: delete it"
                   : ": use another --holder to get your own claim");
}

kube::Request reading(Ask ask, const ClaimWish& wish) {
  if (ask == Ask::identify) {
    const json review = {{"apiVersion", "authentication.k8s.io/v1"}, {"kind", "SelfSubjectReview"}};
    return kube::create({"authentication.k8s.io", "v1", "selfsubjectreviews"}, {}, review);
  }
  const std::string& name = ask == Ask::search ? wish.reserved_name : wish.claim.name;
  return kube::get(wish.kind->claim_resource(), {wish.claim.ns, name});
}

std::string user_in(const json& answer) {
  return text_at(answer, "status.userInfo.username");
}

}  // namespace konductor::kondctl
