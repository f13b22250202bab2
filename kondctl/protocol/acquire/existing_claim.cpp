#include "kondctl/protocol/acquire/existing_claim.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kondctl/protocol/create/claim_terms.hpp"
#include "kube/values/time.hpp"

#include <fmt/format.h>
#include <string>

namespace konductor::kondctl {

ExistingClaim evaluate_existing(const nlohmann::json& object, const ClaimSnapshot& view, const ClaimContext& context) {
  using Use = ExistingClaim::Use;
  const ClaimRequest& request = context.request;
  const core::Claim& claim = view.claim;
  if (core::is_terminal(claim.status.phase)) return {Use::replace, {}, {}};
  const std::string other = other_container(object, request.container);
  if (!other.empty()) {
    return {Use::refuse, ExitCode::usage,
            fmt::format("the claim {} belongs to the container {} of this Pod: use --slot NAME to give each container "
                        "its own claim",
                        kube::to_string(claim.metadata.name), other)};
  }
  if (claim.awaits_record()) return {Use::adopt, {}, {}};  // GrantWait replaces it once the operator has ended it
  if (request.counts_once) return {Use::adopt, {}, {}};    // its name is random, so this process created it
  // An earlier process may have used this consumed grant. So a crash can waste a grant, but never uses it twice.
  if (claim.is_used_up()) return {Use::replace, {}, {}};
  const std::string differs = difference(object, request);
  const auto shortfall = find_ttl_shortfall(claim, request, *context.primitive, context.settings.default_ttl);
  if (differs.empty() && !shortfall) return {Use::adopt, {}, {}};
  if (!core::holds(claim.status.phase)) return {Use::replace, {}, {}};
  if (differs.empty()) {
    return {Use::refuse, ExitCode::failed,
            fmt::format("this holder already holds {} with a ttl of {}, and the ttl of a granted claim cannot be "
                        "raised to {}. Renew the claim in time, or release it and acquire again: {}",
                        subject_of(request), kube::to_string(shortfall->existing),
                        kube::to_string(shortfall->of_new_claim), how_to_release(request))};
  }
  return {Use::refuse, ExitCode::failed,
          fmt::format("this holder already holds {} with claim {}, which has a different {}: release that claim first, "
                      "or use another --slot or --holder",
                      subject_of(request), claim.metadata.name.name, differs)};
}

}  // namespace konductor::kondctl
