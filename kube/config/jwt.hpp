#pragma once

#include "kube/values/time.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

/// The bearer of a service account token, as its claims name it.
struct BoundToken {
  std::string ns;
  std::string service_account;
  std::string pod_name;  // empty, like pod_uid, if the token is not bound to a Pod
  std::string pod_uid;
  std::optional<WallTime> expiry;
};

/// Reads the claims of a bound service account token, and returns nothing for any other text. It does not verify the
/// signature: a program may learn its own identity from the claims, but must never trust somebody else's.
std::optional<BoundToken> bound_token_claims(std::string_view jwt);

}  // namespace konductor::kube
