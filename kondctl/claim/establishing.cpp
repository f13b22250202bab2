#include "kondctl/claim/establishing.hpp"

#include "kondctl/claim/claim_host.hpp"
#include "kondctl/claim/claim_owner.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

// If a process finds a claim under its name more often than this, it makes pauses.
constexpr int rounds_at_once = 4;

}  // namespace

Ask Establishing::first(const ClaimWish& wish) {
  if (wish.own_only && !wish.pod) return Ask::identify;
  return wish.reserved_name.empty() ? Ask::create : Ask::search;
}

kube::Request Establishing::request_for(Ask ask, const ClaimWish& wish) const {
  if (ask != Ask::remove) return reading(ask, wish);
  return kube::delete_object(wish.kind->claim_resource(), wish.claim,
                             {existing_.metadata.uid, existing_.metadata.resource_version});
}

Establishing::Next Establishing::on_answer(Ask asked, const Result<json>& answer, ClaimWish& wish, const Judge& judge) {
  if (asked == Ask::search) return on_search(answer, wish, judge);
  if (asked == Ask::identify) {
    if (!answer && is_retryable(answer.error().code)) return Failed{asked, answer.error()};
    // Without a name the claim belongs to everybody who asks for it with the same --holder.
    if (answer) wish.user = user_in(*answer);
    return NextAsk{Ask::create, {}};
  }
  if (answer && asked != Ask::remove) {
    const auto view = view_of_claim(*answer, *wish.kind);
    if (!view) return Failed{asked, view.error()};
    if (asked == Ask::create) return EstablishedClaim{*view, EstablishedClaim::Origin::created};
    return on_existing(*answer, *view, wish, judge);
  }
  if (answer) return NextAsk{Ask::create, {}};
  const Error& error = answer.error();
  if (asked == Ask::create) {
    if (error.code == Errc::already_exists) return NextAsk{Ask::inspect, {}};
    note_failed_create(error);
    return Failed{Ask::create, error};
  }
  if (error.code == Errc::not_found) return NextAsk{Ask::create, {}};
  if (asked == Ask::remove && error.code == Errc::conflict) return NextAsk{Ask::inspect, {}};
  return Failed{Ask::inspect, error};
}

/// Takes the answer to the look at the reserved name. The Pod goes on with a claim that it has there. Otherwise it
/// takes the usual name, under which earlier releases of kondctl find the claim too.
Establishing::Next Establishing::on_search(const Result<json>& answer, ClaimWish& wish, const Judge& judge) {
  if (!answer && is_retryable(answer.error().code)) return Failed{Ask::search, answer.error()};
  const Result<ClaimSnapshot> view = answer ? view_of_claim(*answer, *wish.kind) : answer.error();
  const bool goes_on = view && other_owner(*answer, wish).empty() && !view->claim.metadata.deleting &&
                       !core::is_terminal(view->claim.status.phase);
  if (!goes_on) return NextAsk{Ask::create, {}};
  wish.claim.name = wish.reserved_name;
  return on_existing(*answer, *view, wish, judge);
}

/// Decides what to do with an existing claim of this name. This process may have created it, if the answer was lost. An
/// earlier process of the same holder may have created it. It may have ended. Or it is another's.
Establishing::Next Establishing::on_existing(const json& object, const ClaimSnapshot& view, ClaimWish& wish,
                                             const Judge& judge) {
  const core::Claim& claim = view.claim;
  const std::optional<Error> pause = ++rounds_ > rounds_at_once ? std::optional(Error{}) : std::nullopt;
  const std::string owner = other_owner(object, wish);
  if (!owner.empty() && !wish.reserved_name.empty() && wish.claim.name != wish.reserved_name) {
    wish.claim.name = wish.reserved_name;
    unsure_ = false;  // it was another's, so no request of this process has created it
    return NextAsk{Ask::create, pause};
  }
  if (claim.metadata.deleting) return NextAsk{Ask::inspect, Error{}};
  if (!owner.empty() && !core::is_terminal(claim.status.phase)) return Refused{ExitCode::usage, taken_by(owner, wish)};
  if (!claim.is_used_up() && may_have_created(object, view, wish))
    return EstablishedClaim{view, EstablishedClaim::Origin::recovered};
  ExistingClaim existing = judge(object, view);
  switch (existing.use) {
    case ExistingClaim::Use::adopt: return EstablishedClaim{view, EstablishedClaim::Origin::adopted};
    case ExistingClaim::Use::refuse: return Refused{existing.code, std::move(existing.message)};
    case ExistingClaim::Use::replace: return NextAsk{replace(claim), pause};
    case ExistingClaim::Use::unclear: break;
  }
  existing_ = claim;
  is_unclear_ = true;
  return NextAsk{Ask::look_up, pause};
}

kube::WallTime Establishing::stamp(kube::WallTime now) {
  if (!requested_at_) requested_at_ = now;
  return *requested_at_;
}

void Establishing::note_failed_create(const Error& error) {
  unsure_ = unsure_ || is_retryable(error.code);
}

Ask Establishing::replace(core::Claim old) {
  existing_ = std::move(old);
  return Ask::remove;
}

Ask Establishing::resolve(bool usable) {
  is_unclear_ = false;
  return usable ? Ask::inspect : Ask::remove;
}

// A recovered claim may still come from an earlier process of this holder. The time in requestedAt can be as coarse as
// the Date header, so two processes may write the same one. So it is unknown when this claim was granted.
bool Establishing::may_have_created(const json& object, const ClaimSnapshot& view, const ClaimWish& wish) const {
  return unsure_ && requested_at_ && view.requested_at == kube::to_rfc3339_micro(*requested_at_) &&
         other_owner(object, wish).empty() && other_container(object, wish.container).empty() &&
         !is_of_other_host(object, wish);
}

}  // namespace konductor::kondctl
