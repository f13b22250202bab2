#include "kondctl/protocol/create/claim_creator.hpp"

#include "kondctl/protocol/create/claim_host.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

// If a process finds a claim under its name more often than this, it makes pauses.
constexpr int rounds_at_once = 4;

}  // namespace

Operation ClaimCreator::first(const ClaimRequest& request) {
  if (request.own_only && !request.pod) return Operation::identify;
  return request.reserved_name.empty() ? Operation::create : Operation::search;
}

kube::Request ClaimCreator::request_for(Operation op, const ClaimRequest& request) const {
  if (op != Operation::remove) return compose_read_request(op, request);
  return kube::delete_object(request.kind->claim_resource(), request.claim,
                             {existing_.metadata.uid, existing_.metadata.resource_version});
}

ClaimCreator::Next ClaimCreator::on_response(Operation asked, const Result<json>& answer, ClaimRequest& request,
                                             const Judge& judge) {
  if (asked == Operation::search) return on_search(answer, request, judge);
  if (asked == Operation::identify) {
    if (!answer && is_retryable(answer.error().code)) return Failed{asked, answer.error()};
    // Without a name the claim belongs to everybody who asks for it with the same --holder.
    if (answer) request.user = user_in(*answer);
    return NextOperation{Operation::create, {}};
  }
  if (answer && asked != Operation::remove) {
    const auto view = parse_claim_snapshot(*answer, *request.kind);
    if (!view) return Failed{asked, view.error()};
    if (asked == Operation::create) return EstablishedClaim{*view, EstablishedClaim::Origin::created};
    return on_existing(*answer, *view, request, judge);
  }
  if (answer) return NextOperation{Operation::create, {}};
  const Error& error = answer.error();
  if (asked == Operation::create) {
    if (error.code == Errc::already_exists) return NextOperation{Operation::inspect, {}};
    note_failed_create(error);
    return Failed{Operation::create, error};
  }
  if (error.code == Errc::not_found) return NextOperation{Operation::create, {}};
  if (asked == Operation::remove && error.code == Errc::conflict) return NextOperation{Operation::inspect, {}};
  return Failed{Operation::inspect, error};
}

/// Takes the answer to the look at the reserved name. The Pod goes on with a claim that it has there. Otherwise it
/// takes the usual name, under which earlier releases of kondctl find the claim too.
ClaimCreator::Next ClaimCreator::on_search(const Result<json>& answer, ClaimRequest& request, const Judge& judge) {
  if (!answer && is_retryable(answer.error().code)) return Failed{Operation::search, answer.error()};
  const Result<ClaimSnapshot> view = answer ? parse_claim_snapshot(*answer, *request.kind) : answer.error();
  const bool goes_on = view && other_owner(*answer, request).empty() && !view->claim.metadata.deleting &&
                       !core::is_terminal(view->claim.status.phase);
  if (!goes_on) return NextOperation{Operation::create, {}};
  request.claim.name = request.reserved_name;
  return on_existing(*answer, *view, request, judge);
}

/// Decides what to do with an existing claim of this name. This process may have created it, if the answer was lost. An
/// earlier process of the same holder may have created it. It may have ended. Or it is another's.
ClaimCreator::Next ClaimCreator::on_existing(const json& object, const ClaimSnapshot& view, ClaimRequest& request,
                                             const Judge& judge) {
  const core::Claim& claim = view.claim;
  const std::optional<Error> pause = ++rounds_ > rounds_at_once ? std::optional(Error{}) : std::nullopt;
  const std::string owner = other_owner(object, request);
  if (!owner.empty() && !request.reserved_name.empty() && request.claim.name != request.reserved_name) {
    request.claim.name = request.reserved_name;
    unsure_ = false;  // it was another's, so no request of this process has created it
    return NextOperation{Operation::create, pause};
  }
  if (claim.metadata.deleting) return NextOperation{Operation::inspect, Error{}};
  if (!owner.empty() && !core::is_terminal(claim.status.phase))
    return Refused{ExitCode::usage, taken_by(owner, request)};
  if (!claim.is_used_up() && may_have_created(object, view, request))
    return EstablishedClaim{view, EstablishedClaim::Origin::recovered};
  ExistingClaim existing = judge(object, view);
  switch (existing.use) {
    case ExistingClaim::Use::adopt: return EstablishedClaim{view, EstablishedClaim::Origin::adopted};
    case ExistingClaim::Use::refuse: return Refused{existing.code, std::move(existing.message)};
    case ExistingClaim::Use::replace: return NextOperation{replace(claim), pause};
    case ExistingClaim::Use::unclear: break;
  }
  existing_ = claim;
  is_unclear_ = true;
  return NextOperation{Operation::look_up, pause};
}

kube::WallTime ClaimCreator::stamp(kube::WallTime now) {
  if (!requested_at_) requested_at_ = now;
  return *requested_at_;
}

void ClaimCreator::note_failed_create(const Error& error) {
  unsure_ = unsure_ || is_retryable(error.code);
}

Operation ClaimCreator::replace(core::Claim old) {
  existing_ = std::move(old);
  return Operation::remove;
}

Operation ClaimCreator::resolve(bool usable) {
  is_unclear_ = false;
  return usable ? Operation::inspect : Operation::remove;
}

// A recovered claim may still come from an earlier process of this holder. The time in requestedAt can be as coarse as
// the Date header, so two processes may write the same one. So it is unknown when this claim was granted.
bool ClaimCreator::may_have_created(const json& object, const ClaimSnapshot& view, const ClaimRequest& request) const {
  return unsure_ && requested_at_ && view.requested_at == kube::to_rfc3339_micro(*requested_at_) &&
         other_owner(object, request).empty() && other_container(object, request.container).empty() &&
         !is_of_other_host(object, request);
}

}  // namespace konductor::kondctl
