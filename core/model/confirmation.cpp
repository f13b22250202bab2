#include "core/model/confirmation.hpp"

namespace konductor::core {

// A grant that comes this soon after the creation needs no confirmation, so a free lock costs no additional write.
// The creation time has whole seconds, so up to one second of this is rounding.
constexpr kube::Duration immediate_grant = std::chrono::seconds{3};

std::string confirms_value(const std::string& renew_time) {
  return renew_time.empty() ? "created" : renew_time;
}

bool needs_confirmation(const Claim& claim) noexcept {
  if (!claim.spec.confirms || !holds(claim.status.phase)) return false;
  const kube::Duration waited{claim.status.granted_time - claim.metadata.created};
  // A TTL that is no longer than confirm_within already expires the grant of a dead client soon enough.
  return waited > immediate_grant && kube::Duration{claim.status.granted_ttl} > confirm_within;
}

}  // namespace konductor::core
