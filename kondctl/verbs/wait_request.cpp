#include "kondctl/verbs/wait_request.hpp"

#include "kondctl/commands/flag_value.hpp"
#include "kondctl/protocol/create/claim_name.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::kondctl {

namespace {

/// `kubectl wait` takes KIND/NAME where this command takes NAMESPACE/NAME. Without advice the user would wait for ever.
std::string if_that_is_a_kind(const ActionOptions& options) {
  if (options.command == nullptr || options.name_ns.empty()) return {};
  const auto flag = std::ranges::find_if(options.command->flags, may_repeat);
  if (flag == options.command->flags.end()) return {};
  return ". If " + options.name_ns + " is a kind and no namespace, write --" + flag->name + " " + options.name_ns +
         "/" + options.name;
}

}  // namespace

WaitRequest wish_to_wait(const Session& session) {
  const ActionOptions& options = session.options;
  WaitRequest request;
  request.kind = options.kind;
  request.primitive = session.primitive();
  request.round = options.claim.round;
  request.round_flag = "--round";
  if (options.action == core::Action::evaluate) {
    request.failure = ExitCode::not_met;
    request.advice = if_that_is_a_kind(options);
  }
  if (options.command == nullptr) return request;
  if (const auto* flag = options.command->flag_for("spec." + request.kind->wait.round_field))
    request.round_flag = "--" + flag->name;
  return request;
}

void place_joining(const Session& session, ClaimPlace& place) {
  const ClaimOptions& asked = session.options.claim;
  const std::string round = asked.round ? std::to_string(*asked.round) : std::string{};
  if (!asked.participant.empty()) {
    place.claim.name = claim_name({"participant/" + asked.participant, place.primitive, round});
    place.own_only = false;
    place.reserved_name.clear();
    return;
  }
  const Identity& identity = place.identity;
  name_own_claim(place,
                 claim_name({identity.key, place.primitive, (identity.lasting ? "" : identity.slot + "/") + round}));
}

WaitRequest wish_to_join(const Session& session, ClaimPlace place) {
  place_joining(session, place);
  WaitRequest request = wish_to_wait(session);
  request.wait = session.options.claim.wait;
  request.awaits_warning = !session.global.quiet;
  ClaimRequest claim;
  claim.kind = request.kind;
  claim.primitive = request.primitive;
  claim.claim = place.claim;
  claim.own_only = place.own_only;
  claim.reserved_name = place.reserved_name;
  claim.pod = place.identity.pod;
  claim.holder = place.identity.holder;
  claim.fields = session.options.fields;
  request.join = std::move(claim);
  return request;
}

}  // namespace konductor::kondctl
