#include "kondctl/holding/claim_lock.hpp"

#include <string>

namespace konductor::kondctl {

void ClaimLock::reserve(ClaimStep& step, const kube::NamespacedName& claim) {
  if (!step.claim) return;
  const auto taken = lock_.take("konductor/" + *step.claim);
  if (taken && *taken) return;
  const std::string name = "the claim " + kube::to_string(kube::NamespacedName{claim.ns, step.claim_name});
  const std::string why =
      taken ? name + " is in use by another process of this holder: use --slot NAME to give each process its own claim"
            : name + " cannot be locked for this process: " + taken.error().detail;
  step = {};
  step.finish = ClaimOutcome{ExitCode::usage, why, std::nullopt};
}

}  // namespace konductor::kondctl
