#include "kondctl/protocol/create/claim_host.hpp"

#include "kondctl/protocol/create/claim_owner.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

bool is_of_other_host(const nlohmann::json& claim, const ClaimRequest& request) {
  return !request.host.empty() && annotation_of(claim, host_annotation) != request.host;
}

bool is_used_on_other_host(const nlohmann::json& claim, const ClaimRequest& request) {
  if (request.keeper == Keeper::nobody) return false;  // `acquire` does no work itself
  // The claim of another Pod or user is a different conflict, which ClaimCreator handles.
  if (!is_of_other_host(claim, request) || !foreign_owner(claim, request).empty()) return false;
  const auto view = parse_claim_snapshot(claim, *request.kind);
  // A claim that has ended, or whose grant has consumed its units, is no longer in use.
  return view && !core::is_terminal(view->claim.status.phase) && !view->claim.is_used_up();
}

std::string describe_other_host(const nlohmann::json& claim, const ClaimRequest& request) {
  const std::string host = annotation_of(claim, host_annotation);
  std::string where = "a host that the claim does not name";
  if (!host.empty()) where = "another host, " + kube::quoted(host.substr(0, host.find('/')));
  return fmt::format("the holder {} has the claim {} on {}, until a release or one TTL after its last renewal",
                     kube::quoted(request.holder), kube::to_string(request.claim), where);
}

}  // namespace konductor::kondctl
