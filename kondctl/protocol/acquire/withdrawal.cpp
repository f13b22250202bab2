#include "kondctl/protocol/acquire/withdrawal.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

std::optional<NextOperation> Withdrawal::on_response(Operation asked, const Result<nlohmann::json>& answer,
                                                     const ClaimRequest& request, ClaimCreator& establishing) {
  if (answer) {
    if (asked == Operation::withdraw) return end(Left::gone);
    const auto view = parse_claim_snapshot(*answer, *request.kind);
    const bool ours = view && (asked == Operation::create || establishing.may_have_created(*answer, *view, request));
    if (!ours) return end(Left::nothing);
    uid_ = view->claim.metadata.uid;
    return NextOperation{Operation::withdraw, {}};
  }
  const Error& error = answer.error();
  problem_ = error.detail;
  if (asked == Operation::create) {
    // If the claim exists already, it is ours only if an earlier request of this process may have created it.
    establishing.note_failed_create(error);
    return establishing.may_have_created() ? NextOperation{Operation::inspect, {}} : end(Left::nothing);
  }
  if (is_retryable(error.code)) return NextOperation{asked, error};
  const bool gone = error.code == Errc::not_found || error.code == Errc::conflict;
  refused_ = !gone && asked == Operation::withdraw;
  return end(gone ? Left::gone : Left::perhaps);
}

std::optional<NextOperation> Withdrawal::end(Left left) {
  left_ = left;
  return std::nullopt;
}

ClaimOutcome Withdrawal::outcome(const ClaimRequest& request) const {
  ClaimOutcome outcome = verdict_;
  if (left_ == Left::gone) outcome.message += "; the claim is withdrawn";
  if (left_ != Left::perhaps) return outcome;
  outcome.leaves_claim = true;
  outcome.message += "; the claim " + kube::to_string(request.claim) + (refused_ ? " is" : " may be") +
                     " left behind, because it could not be withdrawn (" +
                     (problem_.empty() ? "no answer in time" : problem_) + "): " + how_to_release(request) +
                     "; otherwise it ends " +
                     (request.pod ? "with its Pod" : "when its TTL is over, because nobody renews it");
  return outcome;
}

}  // namespace konductor::kondctl
