#include "kondctl/protocol/acquire/holder_lookup.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

namespace konductor::kondctl {
namespace {

// A shorter wait causes no extra API request. `kondctl serve` also caches a primitive for this long.
constexpr Duration reread_after = std::chrono::seconds{1};
constexpr Duration max_progress_delay = std::chrono::seconds{10};
constexpr Duration max_denial_delay = std::chrono::seconds{3};

}  // namespace

void HolderLookup::start(ClaimContext& context, const core::Claim& claim) {
  const core::KindDeclaration& kind = *context.request.kind;
  const MonoTime now = context.now.mono;
  const bool is_undecided = claim.status.reason == core::queued;  // the operator may be about to grant it
  slot_.clear();
  reason_ = claim.status.reason;
  identity_ = core::is_only_queued(claim) ? std::string_view{} : core::identity_of(claim, kind);
  pending_until_ = is_undecided ? now + max_progress_delay : now;
  context.occupancy = {};
  if (context.request.crosses_namespaces() || kind.consumes() || claim.status.reason.ends_with(core::not_found_suffix))
    return;  // the primitive may be unreadable, has no holders, or does not exist
  // On a busy server, the primitive that was read at the start may show a holder that has left.
  if (is_undecided) return slot_.plan(Operation::get_primitive, now + reread_after);

  context.occupancy_read_at = context.primitive_read_at;
  if (context.is_occupancy_fresh())
    context.occupancy = occupancy_of(context.primitive->object, kind, claim, context.now.server);
  const bool has_names = !context.occupancy.holders.empty();
  if (!identity_.empty() && !has_names) {
    slot_.plan(Operation::list, now);  // the primitive's status lists only some of its holders
  } else if (core::is_only_queued(claim) && (!has_names || context.occupancy.capacity == Occupancy::Capacity::enough)) {
    // The claim waits, but the primitive as read at the start does not show why.
    slot_.plan(Operation::get_primitive, std::max(now, context.primitive_read_at + reread_after));
  } else {
    return;
  }
  const Duration max_delay = claim.status.phase == core::Phase::denied ? max_denial_delay : max_progress_delay;
  pending_until_ = std::min(now + max_delay, context.settings.deadline.value_or(MonoTime::max()));
}

void HolderLookup::on_response(const ResponseReceived& event, ClaimContext& context, const core::Claim& claim) {
  const auto sent = slot_.take(event.id);
  if (!sent) return;
  const core::KindDeclaration& kind = *context.request.kind;
  Occupancy& found = context.occupancy;
  // RBAC may forbid the list, and the CRDs of 0.4.0 cannot select by identity. The message then names nobody.
  if (auto response = kube::parse_response(event.response, describe_operation(sent->op, context.request))) {
    context.occupancy_read_at = context.now.mono;
    if (sent->op == Operation::list) {
      found.holders = held_by_claims(*response, kind, context.request.primitive);
    } else {
      found =
          occupancy_of(std::make_shared<const nlohmann::json>(std::move(*response)), kind, claim, context.now.server);
    }
  }
  const bool is_blocked =
      claim.status.reason == core::queued ? found.capacity == Occupancy::Capacity::none : !found.is_granted;
  if (is_blocked) {
    pending_until_ = context.now.mono;
  } else {
    found = {};  // the grant may be on its way, so the message stays delayed
  }
}

void HolderLookup::send_due(ClaimContext& context) {
  context.send_due(slot_, context.settings.request_timeout, [this, &context](Operation op) {
    const ClaimRequest& request = context.request;
    if (op == Operation::list) return list_holders(*request.kind, request.primitive, identity_);
    return kube::get(request.kind->primitive_resource(), request.primitive);
  });
}

std::optional<MonoTime> HolderLookup::wake_at(MonoTime now) const {
  return is_pending(now) ? earlier(slot_.due(), pending_until_) : slot_.due();
}

}  // namespace konductor::kondctl
