#pragma once

#include "core/model/claim_list.hpp"
#include "kondctl/commands/options.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

inline constexpr std::size_t max_with_claims = 32;

/// A flag whose value describes a claim.
struct ClaimFlag {
  const core::CommandDeclaration* (*command_of)(const core::KindDeclaration&);  // null for a kind that it refuses
  const char* which_kinds;                                                      // in errors, after "a kind"
};
/// Returns the claims in the value of such a flag, at least one.
[[nodiscard]] std::vector<core::ListedClaim> claims_in_flag(std::string_view value,
                                                            std::span<const core::KindDeclaration> kinds);
/// Returns the command line that would ask for this claim.
[[nodiscard]] Result<ActionOptions> options_for(const core::ListedClaim& claim,
                                                std::span<const core::KindDeclaration> kinds, const ClaimFlag& syntax);

/// Reads the values of --with. Each claim becomes the command line that would run a command under that claim alone,
/// with the host's flags of `run`.
[[nodiscard]] Result<std::vector<ActionOptions>> parse_with_flags(std::span<const std::string> values,
                                                                  const ActionOptions& run,
                                                                  std::span<const core::KindDeclaration> kinds);

/// Returns `run` and those of its --with in the order in which they ask. `ns` is the namespace of names without one.
/// Fails if two of them cannot be held together.
[[nodiscard]] Result<std::vector<const ActionOptions*>> in_acquisition_order(const ActionOptions& run,
                                                                             const std::string& ns);

}  // namespace konductor::kondctl
