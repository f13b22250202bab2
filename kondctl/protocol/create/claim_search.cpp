#include "kondctl/protocol/create/claim_search.hpp"

#include "kondctl/protocol/create/claim_owner.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <string>
#include <utility>

// `found_` starts as the error "not found", and is overwritten as the search finds something better.

namespace konductor::kondctl {

using nlohmann::json;

ClaimSearch::ClaimSearch(ClaimRequest request)
    : request_(std::move(request)),
      next_(request_.reserved_name.empty() ? Operation::get_existing : Operation::get_reserved),
      found_(std::unexpected(
          Error{Errc::not_found, fmt::format("there is no claim {} on {} {}", kube::to_string(request_.claim),
                                             request_.kind->names.singular, request_.primitive.name)})) {}

void ClaimSearch::on_response(const Result<json>& response) {
  const auto op = std::exchange(next_, std::nullopt);
  if (op == Operation::identify) {
    // If the user name cannot be read, it stays empty, and the claim then counts as ours.
    if (response) request_.user = reviewed_user(*response);
    return evaluate(std::move(claim_with_user_));
  }
  if (!response && response.error().code != Errc::not_found) {
    found_ = std::unexpected(response.error());
    return;
  }
  // After the fallback name comes the usual name, unless evaluate() finds a live claim and ends the search.
  if (op == Operation::get_reserved) next_ = Operation::get_existing;
  if (!response) return;
  auto claim = std::make_shared<const json>(*response);
  // The claim names a user, so we need our own user name to compare.
  if (request_.own_only && !request_.pod && request_.user.empty() && !user_of(*claim).empty()) {
    claim_with_user_ = std::move(claim);
    next_ = Operation::identify;
    return;
  }
  evaluate(std::move(claim));
}

void ClaimSearch::evaluate(std::shared_ptr<const json> claim) {
  auto view = parse_claim_snapshot(*claim, *request_.kind);
  if (!view) {
    found_ = std::unexpected(view.error());
    return;
  }
  if (const std::string owner = foreign_owner(*claim, request_); !owner.empty()) {
    const std::string& name = view->claim.metadata.name.name;
    is_name_taken_ = true;
    if (found_) return;  // keep our own ended claim, which was found under the other name
    found_ =
        std::unexpected(Error{Errc::not_found, fmt::format("the claim {} belongs to {}; if you mean it, use --claim {}",
                                                           kube::to_string(view->claim.metadata.name), owner, name)});
    return;
  }
  // An ended claim does not end the search, because the Pod may have a newer claim under its other name.
  if (!core::is_terminal(view->claim.status.phase)) next_.reset();
  found_ = Found{std::move(claim), std::move(*view)};
}

}  // namespace konductor::kondctl
