#include "kondctl/verbs/wait_request.hpp"

#include "kondctl/commands/flag_value.hpp"
#include "kondctl/protocol/create/claim_name.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

/// `kubectl wait` takes KIND/NAME where this command takes NAMESPACE/NAME. Without a hint the user would wait forever.
std::string kind_as_namespace_hint(const ActionOptions& options) {
  if (options.command == nullptr || !options.name_ns) return {};
  // The hint assumes that the command's first repeatable flag takes the objects to wait for.
  const auto flag = std::ranges::find_if(options.command->flags, may_repeat);
  if (flag == options.command->flags.end()) return {};
  return fmt::format(". If {} is a kind and no namespace, write --{} {}/{}", *options.name_ns, flag->name,
                     *options.name_ns, options.name);
}

}  // namespace

WaitRequest wait_request_for(const Session& session) {
  const ActionOptions& options = session.options;
  WaitRequest request;
  request.kind = options.kind;
  request.primitive = session.primitive();
  request.round = options.claim.round;
  request.round_flag = "--round";
  if (options.action == core::Action::evaluate) {
    request.failure = ExitCode::not_met;
    request.advice = kind_as_namespace_hint(options);
  }
  if (options.command == nullptr) return request;
  if (const auto* flag = options.command->flag_for("spec." + request.kind->wait.round_field))
    request.round_flag = "--" + flag->name;
  return request;
}

void name_joining_claim(const Session& session, ClaimTarget& target) {
  const ClaimOptions& flags = session.options.claim;
  const std::string round = flags.round ? std::to_string(*flags.round) : std::string{};
  if (!flags.participant.empty()) {
    // The participant's claim is adopted whoever has created it, so it needs no fallback name (`reserved_name`).
    target.claim.name = claim_name({"participant/" + flags.participant, target.primitive, round});
    target.own_only = false;
    target.reserved_name.clear();
    return;
  }
  const Identity& identity = target.identity;
  // Each round has its own slot, and so gets its own claim. A holder without a stable identity has a random slot, so
  // that each run of the command is a new participant.
  const std::string slot = identity.is_stable ? round : identity.slot + "/" + round;
  name_own_claim(target, claim_name({identity.key, target.primitive, slot}));
}

WaitRequest join_request_for(const Session& session, ClaimTarget target) {
  name_joining_claim(session, target);
  WaitRequest request = wait_request_for(session);
  request.wait = session.options.claim.wait;
  request.awaits_warning = !session.global.quiet;  // gives the operator a moment to warn about the new claim
  ClaimRequest claim;
  claim.kind = request.kind;
  claim.primitive = request.primitive;
  claim.claim = target.claim;
  claim.own_only = target.own_only;
  claim.reserved_name = target.reserved_name;
  claim.pod = target.identity.pod;
  claim.holder = target.identity.holder;
  claim.fields = session.options.fields;
  request.join = std::move(claim);
  return request;
}

}  // namespace konductor::kondctl
