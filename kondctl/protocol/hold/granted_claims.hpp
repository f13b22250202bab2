#pragma once

#include "kondctl/protocol/acquire/claim_machine.hpp"

#include <span>
#include <string>
#include <vector>

/// The granted claims of one command, and how they are shown to the command and to the user.
namespace konductor::kondctl {

struct GrantedClaim {
  ClaimRequest request;
  ClaimOutcome::Grant grant;  // its lost_at follows the renewals
};

/// One TTL and expiry that stand for several claims. Work that is killed in time for it is killed in time for each.
struct CombinedExpiry {
  Duration ttl{0};
  MonoTime lost_at;
};
[[nodiscard]] CombinedExpiry combined_expiry(std::span<const GrantedClaim> claims);

/// Returns the command's environment variables as "NAME=VALUE", KONDUCTOR_HELD first. Unqualified variables such as
/// KONDUCTOR_TOKEN describe `main`. The others have a primitive in their name, with its namespace unless that is `ns`.
/// An entry without "=" names a variable that the command must not inherit.
[[nodiscard]] std::vector<std::string> grant_variables(std::span<const GrantedClaim> claims, const GrantedClaim& main,
                                                       const std::string& ns);

/// Returns the first grant as -o json shows it. If there are several grants, the field "parts" lists them all.
[[nodiscard]] nlohmann::json grants_to_json(std::span<const GrantedClaim> claims);

}  // namespace konductor::kondctl
