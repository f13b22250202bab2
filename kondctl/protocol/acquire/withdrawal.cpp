#include "kondctl/protocol/acquire/withdrawal.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

// The machine may give up while a create has no response, so that it is unknown whether a claim exists. The withdrawal
// then waits for that response (Operation::create), or GETs the claim (Operation::get_existing). If the claim is ours,
// it DELETEs the claim (Operation::withdraw). It never repeats a create.

namespace konductor::kondctl {

std::optional<NextOperation> Withdrawal::on_response(Operation op, const Result<nlohmann::json>& response,
                                                     const ClaimRequest& request, ClaimCreator& creator) {
  if (response) {
    if (op == Operation::withdraw) return end(ClaimState::gone);
    const auto view = parse_claim_snapshot(*response, *request.kind);
    const bool ours = view && (op == Operation::create || creator.may_have_created(*response, *view, request));
    if (!ours) return end(ClaimState::never_created);
    uid_ = view->claim.metadata.uid;
    return NextOperation{Operation::withdraw, {}};
  }
  const Error& error = response.error();
  last_error_ = error.detail;
  if (op == Operation::create) {
    // If the claim exists already, it is ours only if an earlier request of this process may have created it.
    creator.note_failed_create(error);
    if (creator.may_have_created()) return NextOperation{Operation::get_existing, {}};
    return end(ClaimState::never_created);
  }
  if (is_retryable(error.code)) return NextOperation{op, error};
  // The DELETE has the claim's UID as its precondition. So a conflict means that another claim has the name now.
  const bool gone = error.code == Errc::not_found || error.code == Errc::conflict;
  refused_ = !gone && op == Operation::withdraw;
  return end(gone ? ClaimState::gone : ClaimState::may_exist);
}

std::optional<NextOperation> Withdrawal::end(ClaimState state) {
  state_ = state;
  return std::nullopt;
}

ClaimOutcome Withdrawal::outcome(const ClaimRequest& request) const {
  ClaimOutcome outcome = outcome_;
  if (state_ == ClaimState::gone) outcome.message += "; the claim is withdrawn";
  if (state_ != ClaimState::may_exist) return outcome;
  outcome.leaves_claim = true;
  const char* const is_or_may_be = refused_ ? "is" : "may be";
  const std::string why = last_error_.value_or("no answer in time");
  const char* const when = request.pod ? "with its Pod" : "when its TTL is over, because nobody renews it";
  outcome.message +=
      fmt::format("; the claim {} {} left behind, because it could not be withdrawn ({}): {}; otherwise it ends {}",
                  kube::to_string(request.claim), is_or_may_be, why, how_to_release(request), when);
  return outcome;
}

}  // namespace konductor::kondctl
