#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"

#include <string>

/// Messages of ClaimMachine for the user. Each depends only on what the machine knows.
namespace konductor::kondctl {

/// Names the primitive, such as "widget team/q".
[[nodiscard]] std::string subject_of(const ClaimRequest& request);
/// Names a request in errors: "create tickets.sync.konductor.io team/q-1".
[[nodiscard]] std::string describe_operation(Operation op, const ClaimRequest& request);

/// Says why no operator has replied.
[[nodiscard]] std::string why_silent(const ClaimContext& known);
/// Says why the existing claim cannot be used yet, in words that stay true while it waits.
[[nodiscard]] std::string why_waiting(const ClaimContext& known, const ClaimSnapshot& view);
/// Like why_waiting(), with how much is in use and by whom, if that was read a moment ago.
[[nodiscard]] std::string why_waiting_now(const ClaimContext& known, const ClaimSnapshot& view);
/// Says what the user waits for and why, with the place in line if that is known.
[[nodiscard]] std::string progress_words(const ClaimContext& known, const ClaimSnapshot& view, const std::string& why,
                                         const std::string& place);

/// Warns that the claim was granted to an earlier process of this holder, which may still rely on it.
[[nodiscard]] std::string shared_claim_warning(const ClaimRequest& request);

/// Names the command that releases the claim.
[[nodiscard]] std::string how_to_release(const ClaimRequest& request);

/// Says that the claim stays as it was found, in which phase it is, and how to release it.
[[nodiscard]] std::string what_stays(const ClaimRequest& request, const ClaimSnapshot& view);

// The functions below return how a ClaimMachine ends, each for one reason.

[[nodiscard]] ClaimOutcome failure(const Error& error);
/// The claim has ended without a grant. `holders` is held_by() for the claim's identity.
[[nodiscard]] ClaimOutcome decided_against(const ClaimRequest& request, const ClaimSnapshot& view,
                                           const std::string& holders = {});
/// `because` is empty, or begins with a colon.
[[nodiscard]] ClaimOutcome not_available_now(const ClaimRequest& request, const std::string& because);
[[nodiscard]] ClaimOutcome deleted_by_somebody(const ClaimRequest& request);
/// Without --wait: nothing was granted in time. `view` is the existing claim, or null.
[[nodiscard]] ClaimOutcome out_of_patience(const ClaimContext& known, const ClaimSnapshot* view);
/// The time of --timeout is over. `view` is the existing claim, or null. `asking` says whether a request is in flight.
[[nodiscard]] ClaimOutcome timed_out(const ClaimContext& known, const ClaimSnapshot* view, bool asking);

}  // namespace konductor::kondctl
