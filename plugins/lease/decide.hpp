#pragma once

#include "lease/reasons.hpp"
#include "lease/types.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::lease {

struct Revocation {
  std::string_view reason;  // `preempted` or `handed_over`
  std::string message;
};

struct Wait {
  std::size_t claim = 0;
  std::string message;  // empty, unless the claim is denied now
};

struct Decision {
  std::optional<std::size_t> grant;
  std::optional<std::size_t> revoke;     // the holder to revoke in this decision
  std::optional<Revocation> revocation;  // set while a holder is asked to leave
  /// Claims that are not granted, in the order in which they are served. Empty if the lease is free and stays so.
  std::vector<Wait> waits;
  State state;
  Status status;
};

/// Grants the lease to one claim at a time: to the successor that the last holder named, or else by priority and age.
/// Revokes the holder if it is preempted, or if it hands over and a claim is waiting. A revoked holder keeps the lease
/// until its claim ends.
Decision decide(const Spec& spec, const State& before, std::span<const ClaimIn> claims, bool may_grant,
                std::int64_t now);

}  // namespace konductor::lease
