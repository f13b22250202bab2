#include "kondctl/acquire/withdrawal.hpp"

#include "kondctl/acquire/claim_words.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

std::optional<NextAsk> Withdrawal::on_answer(Ask asked, const Result<nlohmann::json>& answer, const ClaimWish& wish,
                                             Establishing& establishing) {
  if (answer) {
    if (asked == Ask::withdraw) return end(Left::gone);
    const auto view = view_of_claim(*answer, *wish.kind);
    const bool ours = view && (asked == Ask::create || establishing.may_have_created(*answer, *view, wish));
    if (!ours) return end(Left::nothing);
    uid_ = view->claim.metadata.uid;
    return NextAsk{Ask::withdraw, {}};
  }
  const Error& error = answer.error();
  problem_ = error.detail;
  if (asked == Ask::create) {
    // If the claim exists already, it is ours only if an earlier request of this process may have created it.
    establishing.note_failed_create(error);
    return establishing.may_have_created() ? NextAsk{Ask::inspect, {}} : end(Left::nothing);
  }
  if (is_retryable(error.code)) return NextAsk{asked, error};
  const bool gone = error.code == Errc::not_found || error.code == Errc::conflict;
  refused_ = !gone && asked == Ask::withdraw;
  return end(gone ? Left::gone : Left::perhaps);
}

std::optional<NextAsk> Withdrawal::end(Left left) {
  left_ = left;
  return std::nullopt;
}

ClaimOutcome Withdrawal::outcome(const ClaimWish& wish) const {
  ClaimOutcome outcome = verdict_;
  if (left_ == Left::gone) outcome.message += "; the claim is withdrawn";
  if (left_ != Left::perhaps) return outcome;
  outcome.leaves_claim = true;
  outcome.message += "; the claim " + kube::to_string(wish.claim) + (refused_ ? " is" : " may be") +
                     " left behind, because it could not be withdrawn (" +
                     (problem_.empty() ? "no answer in time" : problem_) + "): " + how_to_release(wish) +
                     "; otherwise it ends " +
                     (wish.pod ? "with its Pod" : "when its TTL is over, because nobody renews it");
  return outcome;
}

}  // namespace konductor::kondctl
