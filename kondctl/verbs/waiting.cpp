#include "kondctl/verbs/waiting.hpp"

#include "kondctl/claim/claim_name.hpp"
#include "kondctl/commands/flag_value.hpp"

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

WaitWish wish_to_wait(const Session& session) {
  const Invocation& invocation = session.invocation;
  WaitWish wish;
  wish.kind = invocation.kind;
  wish.primitive = session.primitive();
  wish.round = invocation.claim.round;
  wish.round_flag = "--round";
  if (invocation.action == core::Action::evaluate) {
    wish.failure = ExitCode::not_met;
    wish.advice = if_that_is_a_kind(invocation);
  }
  if (invocation.command == nullptr) return wish;
  if (const auto* flag = invocation.command->flag_for("spec." + wish.kind->wait.round_field))
    wish.round_flag = "--" + flag->name;
  return wish;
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

WaitWish wish_to_join(const Session& session, ClaimPlace place) {
  place_joining(session, place);
  WaitWish wish = wish_to_wait(session);
  wish.wait = session.invocation.claim.wait;
  wish.awaits_warning = !session.invocation.global.quiet;
  ClaimWish claim;
  claim.kind = wish.kind;
  claim.primitive = wish.primitive;
  claim.claim = place.claim;
  claim.own_only = place.own_only;
  claim.reserved_name = place.reserved_name;
  claim.pod = place.identity.pod;
  claim.holder = place.identity.holder;
  claim.fields = session.invocation.fields;
  wish.join = std::move(claim);
  return wish;
}

std::string ending(const WaitWish& wish, const WaitOutcome& outcome) {
  const std::string subject = subject_of(wish);
  if (wish.round) return subject + " has served round " + std::to_string(*wish.round);
  return subject + " is " + outcome.phase + (outcome.words.empty() ? "" : ": " + outcome.words);
}

nlohmann::json ending_as_json(const WaitWish& wish, const WaitOutcome& outcome) {
  nlohmann::json facts = {{"kind", wish.kind->names.kind},  {"name", wish.primitive.name},
                          {"namespace", wish.primitive.ns}, {"phase", outcome.phase},
                          {"served", outcome.served},       {"message", outcome.words}};
  if (wish.round) facts["round"] = *wish.round;
  return facts;
}

}  // namespace konductor::kondctl
