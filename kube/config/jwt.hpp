#pragma once

#include "kube/values/time.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

/// The identity in a service account token. "Claims" here are the fields of a JWT, not Konductor's claims.
struct BoundToken {
  std::string ns;
  std::string service_account;
  std::string pod_name;  // empty, like pod_uid, if the token is not bound to a Pod
  std::string pod_uid;
  std::optional<WallTime> expiry;
};

/// Reads the JWT claims of a bound service account token, and returns nothing for any other text. The signature is not
/// verified: a program may learn its own identity this way, but must never trust another's token.
std::optional<BoundToken> bound_token_claims(std::string_view jwt);

}  // namespace konductor::kube
