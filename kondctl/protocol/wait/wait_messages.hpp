#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// Messages of WaitMachine for the user. Each depends only on what the machine knows.
namespace konductor::kondctl {

/// Returns the end of a message, such as "while waiting for widget team/q".
[[nodiscard]] std::string while_waiting(const WaitRequest& request);
/// Why the wait is not over. Progress compares `reason`, and shows `words`. Both are empty if there is nothing to say.
struct WhyWaiting {
  std::string reason;
  std::string words;
};
[[nodiscard]] WhyWaiting why_waiting(const WaitRequest& request, const nlohmann::json& primitive,
                                     const core::WaitVerdict& verdict);
/// Returns an error if the user named a round and the primitive has none, or the other way round. Otherwise it is
/// empty.
[[nodiscard]] std::string why_not_round(const WaitRequest& request, const nlohmann::json& primitive);
[[nodiscard]] std::string why_failed(const WaitRequest& request, const core::WaitVerdict& verdict);
/// Returns a warning for each condition which says that the primitive may have opened too early.
[[nodiscard]] std::vector<std::string> doubts_about(const WaitRequest& request, const nlohmann::json& primitive);
/// Returns the operator's warning about a claim that has joined, or an empty text.
[[nodiscard]] std::string warning_about(const WaitRequest& request, const core::Claim& claim);
/// Returns the message for a claim that was denied.
[[nodiscard]] std::string why_refused(const WaitRequest& request, const ClaimSnapshot& view);
/// Returns the end of a message, which says what has become of the claim. `perhaps`: the claim may have been created.
[[nodiscard]] std::string what_stays(const WaitRequest& request, bool joined, bool perhaps);

}  // namespace konductor::kondctl
