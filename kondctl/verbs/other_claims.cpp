#include "kondctl/verbs/other_claims.hpp"

#include "kondctl/protocol/create/same_holder.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <utility>
#include <vector>

namespace konductor::kondctl {

std::string other_claims_of_holder(Session& session, const ClaimPlace& place, kube::MonoTime until) {
  const core::KindDeclaration& kind = *session.options.kind;
  if (!session.options.claim.holder) return {};
  const std::string selector = "spec." + kind.primitive_field + "=" + session.options.name;
  const auto listed = session.list(kind.claim_resource(), session.ns(), selector, until);
  if (!listed) return {};
  std::vector<ClaimSnapshot> claims;
  for (const nlohmann::json& object : *listed) {
    auto view = parse_claim_snapshot(object, kind);
    // A claim for another value than the typed one is not what the user means.
    const std::string& typed = session.options.claim.identity;
    if (!typed.empty() && kube::text_at(object, "spec." + kind.identity_field) != typed) continue;
    if (view && view->claim.spec.primitive == session.primitive()) claims.push_back(std::move(*view));
  }
  std::string hint = describe_claims_of_holder(claims, *session.options.claim.holder, place.claim.name);
  const auto* flag =
      kind.identity_field.empty() ? nullptr : session.options.command->flag_for("spec." + kind.identity_field);
  if (!hint.empty() && flag != nullptr && session.options.claim.identity.empty())
    hint += ", or give its --" + flag->name + " if it has one";
  return hint;
}

}  // namespace konductor::kondctl
