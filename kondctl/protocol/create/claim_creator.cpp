#include "kondctl/protocol/create/claim_creator.hpp"

#include "kondctl/protocol/create/claim_host.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

// A process that finds an existing claim more often than this backs off between attempts.
constexpr int max_finds_without_pause = 4;

}  // namespace

Operation ClaimCreator::first_operation(const ClaimRequest& request) {
  if (request.own_only && !request.pod && request.user.empty()) return Operation::identify;
  return request.reserved_name.empty() ? Operation::create : Operation::get_reserved;
}

kube::Request ClaimCreator::request_for(Operation op, const ClaimRequest& request) const {
  if (op != Operation::delete_existing) return compose_read_request(op, request);
  return kube::delete_object(request.kind->claim_resource(), request.claim,
                             {existing_.metadata.uid, existing_.metadata.resource_version});
}

ClaimCreator::Next ClaimCreator::on_response(Operation op, const Result<json>& response, ClaimRequest& request,
                                             const Evaluate& evaluate) {
  if (op == Operation::get_reserved) return on_reserved_claim(response, request, evaluate);
  if (op == Operation::identify) {
    if (!response && is_retryable(response.error().code)) return Failed{op, response.error()};
    // Without a user name, all users with the same --holder share the claim.
    if (response) request.user = reviewed_user(*response);
    return NextOperation{Operation::create, {}};
  }
  // The remaining operations are create, get_existing and delete_existing. Their successes come first.
  if (response && op != Operation::delete_existing) {
    const auto view = parse_claim_snapshot(*response, *request.kind);
    if (!view) return Failed{op, view.error()};
    if (op == Operation::create) return OwnClaim{*view, OwnClaim::Origin::created};
    return on_existing(*response, *view, request, evaluate);
  }
  if (response) return NextOperation{Operation::create, {}};  // the existing claim is deleted
  const Error& error = response.error();
  if (op == Operation::create) {
    if (error.code == Errc::already_exists) return NextOperation{Operation::get_existing, {}};
    note_failed_create(error);
    return Failed{Operation::create, error};
  }
  // get_existing or delete_existing has failed: the existing claim may have gone or changed meanwhile.
  if (error.code == Errc::not_found) return NextOperation{Operation::create, {}};
  if (op == Operation::delete_existing && error.code == Errc::conflict)
    return NextOperation{Operation::get_existing, {}};
  return Failed{Operation::get_existing, error};
}

ClaimCreator::Next ClaimCreator::on_reserved_claim(const Result<json>& response, ClaimRequest& request,
                                                   const Evaluate& evaluate) {
  if (!response && is_retryable(response.error().code)) return Failed{Operation::get_reserved, response.error()};
  const Result<ClaimSnapshot> view =
      response ? parse_claim_snapshot(*response, *request.kind) : std::unexpected(response.error());
  const bool is_usable = view && foreign_owner(*response, request).empty() && !view->claim.metadata.deleting &&
                         !core::is_terminal(view->claim.status.phase);
  if (!is_usable) return NextOperation{Operation::create, {}};
  request.claim.name = request.reserved_name;
  return on_existing(*response, *view, request, evaluate);
}

/// Handles an existing claim with the requested name. It may come from this process after a lost response, from an
/// earlier process of the same holder, or from another owner. It may also have ended.
ClaimCreator::Next ClaimCreator::on_existing(const json& object, const ClaimSnapshot& view, ClaimRequest& request,
                                             const Evaluate& evaluate) {
  const core::Claim& claim = view.claim;
  ++times_found_;
  // An empty Error in a NextOperation only asks for a back-off.
  const std::optional<Error> pause = times_found_ > max_finds_without_pause ? std::optional(Error{}) : std::nullopt;
  const std::string owner = foreign_owner(object, request);
  const bool has_untried_fallback = !request.reserved_name.empty() && request.claim.name != request.reserved_name;
  if (!owner.empty() && has_untried_fallback) {
    request.claim.name = request.reserved_name;
    may_have_created_ = false;  // the claim has another owner, so this process has not created it
    return NextOperation{Operation::create, pause};
  }
  // Poll until the claim is gone.
  if (claim.metadata.deleting) return NextOperation{Operation::get_existing, Error{}};
  // Another owner's claim that has ended is not refused here, so that `evaluate` can replace it.
  if (!owner.empty() && !core::is_terminal(claim.status.phase))
    return Refused{ExitCode::usage, name_taken_message(owner, request)};
  // A consumed grant is never recovered, because an earlier process may have used it: see may_have_created().
  if (!claim.is_used_up() && may_have_created(object, view, request))
    return OwnClaim{view, OwnClaim::Origin::recovered};
  ExistingClaim existing = evaluate(object, view);
  switch (existing.use) {
    case ExistingClaim::Use::adopt: return OwnClaim{view, OwnClaim::Origin::adopted};
    case ExistingClaim::Use::refuse: return Refused{existing.code, std::move(existing.message)};
    case ExistingClaim::Use::replace: return NextOperation{replace(claim), pause};
    case ExistingClaim::Use::unclear: break;
  }
  existing_ = claim;
  is_unclear_ = true;
  return NextOperation{Operation::get_primitive, pause};
}

kube::WallTime ClaimCreator::requested_at(kube::WallTime now) {
  if (!requested_at_) requested_at_ = now;
  return *requested_at_;
}

void ClaimCreator::note_failed_create(const Error& error) {
  // After a retryable error, such as a timeout, the API server may still have created the claim.
  may_have_created_ = may_have_created_ || is_retryable(error.code);
}

Operation ClaimCreator::replace(core::Claim claim) {
  existing_ = std::move(claim);
  return Operation::delete_existing;
}

Operation ClaimCreator::resolve(bool usable) {
  is_unclear_ = false;
  return usable ? Operation::get_existing : Operation::delete_existing;
}

// Even a match may come from an earlier process of this holder: requestedAt can be as coarse as the Date header, so two
// processes may write the same value. The caller therefore cannot know when a recovered claim was granted.
bool ClaimCreator::may_have_created(const json& object, const ClaimSnapshot& view, const ClaimRequest& request) const {
  if (!may_have_created_ || !requested_at_) return false;
  if (view.requested_at != kube::to_rfc3339_micro(*requested_at_)) return false;
  return foreign_owner(object, request).empty() && other_container(object, request.container).empty() &&
         !is_of_other_host(object, request);
}

}  // namespace konductor::kondctl
