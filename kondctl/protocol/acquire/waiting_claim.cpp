#include "kondctl/protocol/acquire/waiting_claim.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::kondctl {

// A condition's time has whole seconds, and the clocks of two operators differ by up to another one.
constexpr auto stamp_error = std::chrono::seconds{2};

kube::WallTime WaitingClaim::operator_time(Now now) const {
  const core::Claim& claim = view.claim;
  const Duration age = now.mono - created_after;
  // Slow answers set our idea of the server's time back.
  const auto time = std::max(now.server, kube::WallTime{Duration{claim.metadata.created} + age});
  if (adopted) return time;
  // The claim is older than each time that the operator has written on it.
  kube::WallTime written{Duration{claim.status.granted_time}};
  if (first_answer) written = std::min(written, *first_answer + stamp_error);
  return std::min(time, written + age);
}

}  // namespace konductor::kondctl
