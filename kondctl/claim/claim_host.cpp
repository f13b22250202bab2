#include "kondctl/claim/claim_host.hpp"

#include "kondctl/claim/claim_owner.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

bool is_of_other_host(const nlohmann::json& claim, const ClaimWish& wish) {
  return !wish.host.empty() && annotation_of(claim, host_annotation) != wish.host;
}

bool is_used_on_other_host(const nlohmann::json& claim, const ClaimWish& wish) {
  if (!wish.is_exclusive || !is_of_other_host(claim, wish) || !other_owner(claim, wish).empty()) return false;
  const auto view = view_of_claim(claim, *wish.kind);
  return view && !core::is_terminal(view->claim.status.phase) && !view->claim.is_used_up();
}

std::string used_on_other_host(const nlohmann::json& claim, const ClaimWish& wish) {
  const std::string host = annotation_of(claim, host_annotation);
  const std::string where = host.empty() ? "a host that the claim does not name"
                                         : "another host, " + kube::quoted(host.substr(0, host.find('/')));
  return fmt::format("the holder {} has the claim {} on {}, until a release or one TTL after its last renewal",
                     kube::quoted(wish.holder), kube::to_string(wish.claim), where);
}

}  // namespace konductor::kondctl
