#include "kondctl/verbs/wait_request.hpp"

#include "kondctl/commands/flag_value.hpp"
#include "kondctl/protocol/create/claim_name.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::kondctl {

namespace {

/// `kubectl wait` takes KIND/NAME where this command takes NAMESPACE/NAME. Without advice the user would wait for ever.
std::string if_that_is_a_kind(const Invocation& invocation) {
  if (invocation.command == nullptr || invocation.name_ns.empty()) return {};
  const auto flag = std::ranges::find_if(invocation.command->flags, may_repeat);
  if (flag == invocation.command->flags.end()) return {};
  return ". If " + invocation.name_ns + " is a kind and no namespace, write --" + flag->name + " " +
         invocation.name_ns + "/" + invocation.name;
}

}  // namespace

WaitRequest wish_to_wait(const Session& session) {
  const Invocation& invocation = session.invocation;
  WaitRequest request;
  request.kind = invocation.kind;
  request.primitive = session.primitive();
  request.round = invocation.claim.round;
  request.round_flag = "--round";
  if (invocation.action == core::Action::evaluate) {
    request.failure = ExitCode::not_met;
    request.advice = if_that_is_a_kind(invocation);
  }
  if (invocation.command == nullptr) return request;
  if (const auto* flag = invocation.command->flag_for("spec." + request.kind->wait.round_field))
    request.round_flag = "--" + flag->name;
  return request;
}

void place_joining(const Session& session, ClaimPlace& place) {
  const ClaimOptions& asked = session.invocation.claim;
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
  request.wait = session.invocation.claim.wait;
  request.awaits_warning = !session.invocation.global.quiet;
  ClaimRequest claim;
  claim.kind = request.kind;
  claim.primitive = request.primitive;
  claim.claim = place.claim;
  claim.own_only = place.own_only;
  claim.reserved_name = place.reserved_name;
  claim.pod = place.identity.pod;
  claim.holder = place.identity.holder;
  claim.fields = session.invocation.fields;
  request.join = std::move(claim);
  return request;
}

std::string ending(const WaitRequest& request, const WaitOutcome& outcome) {
  const std::string subject = subject_of(request);
  if (request.round) return subject + " has served round " + std::to_string(*request.round);
  return subject + " is " + outcome.phase + (outcome.phase_message.empty() ? "" : ": " + outcome.phase_message);
}

nlohmann::json ending_as_json(const WaitRequest& request, const WaitOutcome& outcome) {
  nlohmann::json facts = {{"kind", request.kind->names.kind},  {"name", request.primitive.name},
                          {"namespace", request.primitive.ns}, {"phase", outcome.phase},
                          {"served", outcome.served},          {"message", outcome.phase_message}};
  if (request.round) facts["round"] = *request.round;
  return facts;
}

}  // namespace konductor::kondctl
