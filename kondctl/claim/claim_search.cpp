#include "kondctl/claim/claim_search.hpp"

#include "kondctl/claim/claim_owner.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <utility>

namespace konductor::kondctl {

using nlohmann::json;

ClaimSearch::ClaimSearch(ClaimWish wish)
    : wish_(std::move(wish)),
      next_(wish_.reserved_name.empty() ? Ask::inspect : Ask::search),
      found_(Error{Errc::not_found,
                   "there is no claim " + kube::to_string(wish_.claim) + " on " + wish_.kind->names.singular + " " +
                       wish_.primitive.name,
                   0}) {}

void ClaimSearch::on_answer(const Result<json>& answer) {
  const auto asked = std::exchange(next_, std::nullopt);
  if (asked == Ask::identify) {
    if (answer) wish_.user = user_in(*answer);
    return judge(std::move(of_user_));
  }
  if (!answer && answer.error().code != Errc::not_found) {
    found_ = answer.error();
    return;
  }
  if (asked == Ask::search) next_ = Ask::inspect;
  if (!answer) return;
  auto claim = std::make_shared<const json>(*answer);
  if (wish_.own_only && !wish_.pod && wish_.user.empty() && !user_of(*claim).empty()) {
    of_user_ = std::move(claim);
    next_ = Ask::identify;
    return;
  }
  judge(std::move(claim));
}

void ClaimSearch::judge(std::shared_ptr<const json> claim) {
  auto view = view_of_claim(*claim, *wish_.kind);
  if (!view) {
    found_ = view.error();
    return;
  }
  if (const std::string owner = other_owner(*claim, wish_); !owner.empty()) {
    const std::string& name = view->claim.metadata.name.name;
    if (found_) return;
    found_ = Error{Errc::not_found,
                   "the claim " + kube::to_string(view->claim.metadata.name) + " belongs to " + owner +
                       "; if you mean it, use --claim " + name,
                   0};
    return;
  }
  // A claim that is over does not end the search, because the Pod may have made another one under its other name.
  if (!core::is_terminal(view->claim.status.phase)) next_.reset();
  found_ = Found{std::move(claim), std::move(*view)};
}

}  // namespace konductor::kondctl
