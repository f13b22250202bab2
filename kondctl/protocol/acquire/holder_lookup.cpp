#include "kondctl/protocol/acquire/holder_lookup.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

// The lookup has two steps. First `slot_` finds the holders, and on_holders() handles its response. Then `note_slot_`
// reads the claims of the named holders one by one, and on_holder_claim() handles each response. The lookup ends by
// setting `pending_until_` to the present time, which lets the caller print its message.
//
// Operation::get_primitive and Operation::recheck_primitive send the same GET, but `kondctl serve` may answer the first
// from its cache.

namespace konductor::kondctl {
namespace {

// The lookup reads the primitive again only if the claim waits for this long. `kondctl serve` caches a primitive for
// the same time.
constexpr Duration reread_after = std::chrono::seconds{1};
// How long the lookup may delay the message of a waiting claim, and the message of a denied claim.
constexpr Duration max_progress_delay = std::chrono::seconds{10};
constexpr Duration max_denial_delay = std::chrono::seconds{3};

HolderMention* first_unread(HolderList& holders) {
  const auto found =
      std::ranges::find_if(holders.first, [](const HolderMention& holder) { return !holder.unread_claim.empty(); });
  return found == holders.first.end() ? nullptr : &*found;
}

}  // namespace

void HolderLookup::start(ClaimContext& context, const core::Claim& claim) {
  const core::KindDeclaration& kind = *context.request.kind;
  const MonoTime now = context.now.mono;
  const bool is_undecided = claim.status.reason == core::queued;  // the operator may be about to grant it
  *this = {};
  reason_ = claim.status.reason;
  is_denied_ = claim.status.phase == core::Phase::denied;
  // A claim that is "only queued" has a generic reason, so any holder may block it. With a specific reason, only the
  // holders of its identity are looked up.
  identity_ = core::is_only_queued(claim) ? std::string_view{} : core::identity_of(claim, kind);
  pending_until_ = is_undecided ? now + max_progress_delay : now;
  context.occupancy = {};
  if (context.request.crosses_namespaces() || kind.consumes() || claim.status.reason.ends_with(core::not_found_suffix))
    return;  // the primitive may be unreadable, has no holders, or does not exist
  // On a busy server, the primitive that was read at the start may show a holder that has left.
  if (is_undecided) return slot_.plan(Operation::get_primitive, now + reread_after);

  // Use the primitive that was read at the start, if that was recently. The date must be set first, because
  // is_occupancy_fresh() tests it.
  context.occupancy_read_at = context.primitive_read_at;
  if (context.is_occupancy_fresh())
    context.occupancy = occupancy_of(context.primitive->object, kind, claim, identity_, context.now.server);
  const Duration max_delay = is_denied_ ? max_denial_delay : max_progress_delay;
  pending_until_ = std::min(now + max_delay, context.settings.deadline.value_or(MonoTime::max()));
  const bool has_names = !context.occupancy.holders.empty();
  const bool shows_why_claim_waits = has_names && context.occupancy.capacity != Occupancy::Capacity::enough;
  // If that copy does not explain the denial or the wait, read again. Otherwise only the notes are missing.
  if (!has_names && (is_denied_ || !identity_.empty())) {
    plan_second_look(now);
  } else if (core::is_only_queued(claim) && !shows_why_claim_waits) {
    slot_.plan(Operation::get_primitive, std::max(now, context.primitive_read_at + reread_after));
  } else {
    plan_next_note(context);
  }
}

/// Reads the primitive again, because the copy from the start is out of date. For a claim with an identity, such as a
/// key, it lists the claims instead, because the primitive's status may not name the holder of that identity.
void HolderLookup::plan_second_look(MonoTime now) {
  has_looked_again_ = true;
  slot_.plan(identity_.empty() ? Operation::recheck_primitive : Operation::list, now);
}

void HolderLookup::plan_next_note(ClaimContext& context) {
  HolderList& holders = context.occupancy.holders;
  if (first_unread(holders) == nullptr) {
    pending_until_ = context.now.mono;
    return;
  }
  // The request is always a GET of the holder's claim, and the Operation only selects the caching. `kondctl serve`
  // caches the responses to get_primitive, so a program that tries in a loop reads each claim only once a second. A
  // denial that names a single holder bypasses the cache, because it must not name a holder that has just left.
  const bool must_be_current = is_denied_ && holders.count == 1;
  note_slot_.plan(must_be_current ? Operation::recheck_primitive : Operation::get_primitive, context.now.mono);
}

void HolderLookup::on_response(const ResponseReceived& event, ClaimContext& context, const core::Claim& claim) {
  if (note_slot_.take(event.id)) return on_holder_claim(event, context);
  if (const auto sent = slot_.take(event.id)) on_holders(event, sent->op, context, claim);
}

void HolderLookup::on_holders(const ResponseReceived& event, Operation op, ClaimContext& context,
                              const core::Claim& claim) {
  const core::KindDeclaration& kind = *context.request.kind;
  Occupancy& found = context.occupancy;
  // RBAC may forbid the list. The message then names nobody.
  if (auto response = kube::parse_response(event.response, describe_operation(op, context.request))) {
    context.occupancy_read_at = context.now.mono;
    if (op == Operation::list) {
      found.holders = listed_holders(*response, kind, context.request.primitive);
      found.is_of_identity = true;
      // Nobody has the claim's identity, so the claim was denied because others use all units.
      if (is_denied_ && found.holders.empty() && found.capacity == Occupancy::Capacity::none)
        found = occupancy_of(context.primitive->object, kind, claim, /*identity=*/{}, context.now.server);
    } else {
      found = occupancy_of(std::make_shared<const nlohmann::json>(std::move(*response)), kind, claim, identity_,
                           context.now.server);
    }
  }
  // The reason Queued does not prove that the claim must wait, so then only a full primitive counts as blocking it.
  const bool is_blocked =
      claim.status.reason == core::queued ? found.capacity == Occupancy::Capacity::none : !found.is_granted;
  if (is_blocked || is_denied_) return plan_next_note(context);
  found = {};  // the grant may be on its way, so the message stays delayed
}

void HolderLookup::on_holder_claim(const ResponseReceived& event, ClaimContext& context) {
  HolderList& holders = context.occupancy.holders;
  const auto response = kube::parse_response(event.response, "get the claim of a holder");
  bool has_left = !response && response.error().code == Errc::not_found;
  if (response) {
    const auto view = parse_claim_snapshot(*response, *context.request.kind);
    const bool is_on_our_primitive = view && view->claim.spec.primitive == context.request.primitive;
    if (is_on_our_primitive && !core::is_terminal(view->claim.status.phase)) {
      *first_unread(holders) = mention_of(*view);
      return plan_next_note(context);
    }
    has_left = true;  // the claim has ended, is for another primitive, or cannot be parsed
  }
  // A denial must not name its only holder if that holder has left. The lookup searches once for the new holder.
  if (has_left && is_denied_ && holders.count == 1) {
    holders = {};
    if (!has_looked_again_) return plan_second_look(context.now.mono);
  }
  pending_until_ = context.now.mono;  // the other claims would probably fail too, so the message has no more notes
}

void HolderLookup::send_due(ClaimContext& context) {
  const ClaimRequest& request = context.request;
  context.send_due(slot_, context.settings.request_timeout, [this, &request](Operation op) {
    if (op == Operation::list) return list_holders(*request.kind, request.primitive, identity_);
    return kube::get(request.kind->primitive_resource(), request.primitive);
  });
  context.send_due(note_slot_, context.settings.request_timeout, [&context, &request](Operation) {
    const HolderMention* holder = first_unread(context.occupancy.holders);
    return kube::get(request.kind->claim_resource(), {request.primitive.ns, holder->unread_claim});
  });
}

std::optional<MonoTime> HolderLookup::wake_at(MonoTime now) const {
  const auto due = earlier(slot_.due(), note_slot_.due());
  return is_pending(now) ? earlier(due, pending_until_) : due;
}

}  // namespace konductor::kondctl
