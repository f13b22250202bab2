#include "kondctl/protocol/create/claim_search.hpp"

#include "kondctl/protocol/create/claim_owner.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <utility>

namespace konductor::kondctl {

using nlohmann::json;

ClaimSearch::ClaimSearch(ClaimRequest request)
    : request_(std::move(request)),
      next_(request_.reserved_name.empty() ? Operation::inspect : Operation::search),
      found_(Error{Errc::not_found,
                   "there is no claim " + kube::to_string(request_.claim) + " on " + request_.kind->names.singular +
                       " " + request_.primitive.name,
                   0}) {}

void ClaimSearch::on_response(const Result<json>& answer) {
  const auto asked = std::exchange(next_, std::nullopt);
  if (asked == Operation::identify) {
    if (answer) request_.user = user_in(*answer);
    return judge(std::move(of_user_));
  }
  if (!answer && answer.error().code != Errc::not_found) {
    found_ = answer.error();
    return;
  }
  if (asked == Operation::search) next_ = Operation::inspect;
  if (!answer) return;
  auto claim = std::make_shared<const json>(*answer);
  if (request_.own_only && !request_.pod && request_.user.empty() && !user_of(*claim).empty()) {
    of_user_ = std::move(claim);
    next_ = Operation::identify;
    return;
  }
  judge(std::move(claim));
}

void ClaimSearch::judge(std::shared_ptr<const json> claim) {
  auto view = parse_claim_snapshot(*claim, *request_.kind);
  if (!view) {
    found_ = view.error();
    return;
  }
  if (const std::string owner = other_owner(*claim, request_); !owner.empty()) {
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
