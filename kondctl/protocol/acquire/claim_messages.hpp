#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"

#include <string>

/// The messages that ClaimMachine prints, and the outcomes with which it fails.
namespace konductor::kondctl {

/// Names the primitive, such as "widget team/q".
[[nodiscard]] std::string subject_of(const ClaimRequest& request);
/// Names an API request in errors: "create tickets.sync.konductor.io team/q-1".
[[nodiscard]] std::string describe_operation(Operation op, const ClaimRequest& request);

[[nodiscard]] std::string explain_missing_reply(const ClaimContext& context);
/// Says why the claim is not usable yet. Leaves out numbers and holders, which change during the wait.
[[nodiscard]] std::string explain_wait(const ClaimContext& context, const ClaimSnapshot& view);
/// Like explain_wait(), with how much is in use and by whom, if that was read a moment ago.
[[nodiscard]] std::string explain_current_wait(const ClaimContext& context, const ClaimSnapshot& view);
/// Names the holders for the message of a denial, with their ages and notes. Empty if they are not known.
[[nodiscard]] std::string who_holds(const ClaimContext& context);
/// Says what the user waits for and why. `position` describes the queue position, and may be empty.
[[nodiscard]] std::string progress_message(const ClaimContext& context, const ClaimSnapshot& view,
                                           const std::string& why, const std::string& position);

/// Warns that the claim was granted to an earlier process of this holder, which may still rely on it.
[[nodiscard]] std::string shared_claim_warning(const ClaimRequest& request);
[[nodiscard]] ClaimOutcome used_by_other_script(const ClaimRequest& request, const ClaimSnapshot& view);

[[nodiscard]] std::string how_to_release(const ClaimRequest& request);  // names the command for that

/// Says that an adopted claim is left unchanged, in which phase it is, and how to release it.
[[nodiscard]] std::string what_stays(const ClaimRequest& request, const ClaimSnapshot& view);

// Each function below returns the outcome for one way in which a ClaimMachine fails.

[[nodiscard]] ClaimOutcome failure(const Error& error);
/// The claim has ended without a grant. `holders` is from who_holds(), and may be empty.
[[nodiscard]] ClaimOutcome outcome_of_refusal(const ClaimRequest& request, const ClaimSnapshot& view,
                                              const std::string& holders = {});
/// `because` is empty, or begins with a colon.
[[nodiscard]] ClaimOutcome not_available_now(const ClaimRequest& request, const std::string& because);
[[nodiscard]] ClaimOutcome nothing_to_do(const ClaimRequest& request, const std::string& because);  // likewise
[[nodiscard]] ClaimOutcome claim_was_deleted(const ClaimRequest& request);
/// Without --wait: reply_timeout has passed without a grant. `view` is the existing claim, or null.
[[nodiscard]] ClaimOutcome no_reply_in_time(const ClaimContext& context, const ClaimSnapshot* view);
/// --timeout has passed. `view` is the existing claim, or null. `in_flight`: an API request has no response yet.
[[nodiscard]] ClaimOutcome timed_out(const ClaimContext& context, const ClaimSnapshot* view, bool in_flight);

/// `error` says why the primitive's status does not show when the primitive closes.
[[nodiscard]] std::string explain_unknown_closing(const ClaimRequest& request, const Error& error);
[[nodiscard]] ClaimOutcome cannot_stop_at_closing(const ClaimRequest& request, const Error& error);

}  // namespace konductor::kondctl
