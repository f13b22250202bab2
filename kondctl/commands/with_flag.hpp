#pragma once

#include "core/model/claim_list.hpp"
#include "kondctl/commands/options.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

/// `run --with KIND/NAME` holds further claims together with the command's main claim.
namespace konductor::kondctl {

inline constexpr std::size_t max_with_claims = 32;

/// Which kinds a flag such as --with or --try accepts in its KIND/NAME value.
struct ClaimFlag {
  const core::CommandDeclaration* (*command_of)(const core::KindDeclaration&);  // returns null for a rejected kind
  const char* which_kinds;                                                      // for errors: "that can be held"
};
/// Splits the value of such a flag into claims. Returns at least one.
[[nodiscard]] std::vector<core::ListedClaim> claims_in_flag(std::string_view value,
                                                            std::span<const core::KindDeclaration> kinds);
/// Returns the options of a separate command that would request this claim.
[[nodiscard]] Result<ActionOptions> options_for(const core::ListedClaim& claim,
                                                std::span<const core::KindDeclaration> kinds, const ClaimFlag& syntax);

/// Parses the values of --with. Each claim gets its own options, with the built-in flags copied from `run`.
[[nodiscard]] Result<std::vector<ActionOptions>> parse_with_flags(std::span<const std::string> values,
                                                                  const ActionOptions& run,
                                                                  std::span<const core::KindDeclaration> kinds);

/// Returns `run` and its --with claims in the global order of acquisition, which prevents deadlocks. `ns` is the
/// default namespace. Fails if two of the claims cannot be held together.
[[nodiscard]] Result<std::vector<const ActionOptions*>> in_acquisition_order(const ActionOptions& run,
                                                                             const std::string& ns);

}  // namespace konductor::kondctl
