#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

/// The messages of a wait for a primitive to open.
namespace konductor::kondctl {

/// Returns the end of a message, such as "while waiting for widget team/q".
[[nodiscard]] std::string while_waiting(const WaitRequest& request);
/// Why the wait is not over: the arguments of ProgressReporter::set(). Both are empty if there is nothing to report.
struct WhyWaiting {
  std::string reason;
  std::string message;
};
[[nodiscard]] WhyWaiting explain_wait(const WaitRequest& request, const nlohmann::json& primitive,
                                      const core::WaitVerdict& verdict);
/// A reusable primitive opens once in each round. Returns an error if the user named a round and the primitive has
/// none, or vice versa.
[[nodiscard]] std::optional<std::string> find_round_problem(const WaitRequest& request,
                                                            const nlohmann::json& primitive);
[[nodiscard]] std::string explain_failed_wait(const WaitRequest& request, const core::WaitVerdict& verdict);
/// Returns a warning for each condition which says that the primitive may have opened too early.
[[nodiscard]] std::vector<std::string> early_open_warnings(const WaitRequest& request, const nlohmann::json& primitive);
/// Returns the operator's warning about a claim that has joined, if there is one.
[[nodiscard]] std::optional<std::string> find_join_warning(const WaitRequest& request, const core::Claim& claim);
[[nodiscard]] std::string explain_refused_join(const WaitRequest& request, const ClaimSnapshot& view);

}  // namespace konductor::kondctl
