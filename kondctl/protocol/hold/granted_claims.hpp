#pragma once

#include "kondctl/protocol/acquire/claim_machine.hpp"

#include <span>
#include <string>
#include <vector>

/// Several claims that one command runs under.
namespace konductor::kondctl {

struct GrantedClaim {
  ClaimRequest request;
  ClaimOutcome::Grant grant;  // its lost_at follows the renewals
};

/// The times of one claim that could stand for all: by stop_times(), it stops the command no later than any of them.
struct CombinedExpiry {
  Duration ttl{0};
  MonoTime lost_at;
};
[[nodiscard]] CombinedExpiry combined_expiry(std::span<const GrantedClaim> claims);

/// Returns "NAME=VALUE" for the command, enclosing_variable first. Variables without the name of a primitive are about
/// `main`. `ns` is the namespace that these names leave out.
[[nodiscard]] std::vector<std::string> grant_variables(std::span<const GrantedClaim> claims, const GrantedClaim& main,
                                                       const std::string& ns);

/// Returns the first grant as -o json shows it. If there are several, `parts` has them all.
[[nodiscard]] nlohmann::json grants_to_json(std::span<const GrantedClaim> claims);

}  // namespace konductor::kondctl
