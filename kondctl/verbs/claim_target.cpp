#include "kondctl/verbs/claim_target.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/protocol/create/same_holder.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <functional>
#include <random>
#include <utility>

namespace konductor::kondctl {

Result<ClaimPlace> place_claim(const Session& session, const ActionOptions& options) {
  auto identity = session.identity();
  if (!identity) return identity.error();
  const auto ns = session.claim_ns(*identity);
  if (!ns) return ns.error();
  ClaimPlace place;
  place.primitive = {options.name_ns.empty() ? session.ns() : options.name_ns, options.name};
  place.claim = {*ns, options.claim.claim};
  place.identity = std::move(*identity);
  if (place.claim.name.empty()) {
    // A consumed grant is for one process, and so is one for a parent. So each gets a claim of its own, also in one
    // Pod.
    const ClaimOptions& asked = options.claim;
    const bool has_own_claim = asked.holding.stdio && asked.slot.empty() && (!asked.holder || asked.holding.is_served);
    if (options.kind->consumes() || has_own_claim) {
      std::random_device random;
      place.identity.slot += "/" + random_slot(std::uint64_t{random()} << 32U | random());
    }
    name_own_claim(place, claim_name({place.identity.key, place.primitive, place.identity.slot, asked.identity}));
    if (has_own_claim) place.reserved_name.clear();  // nobody can guess the name, so no request need look for it
    if (has_own_claim && place.identity.pod && !options.kind->consumes())
      place.mark = session.orphans().mark_of_parent();
  }
  return place;
}

void name_own_claim(ClaimPlace& place, const std::string& name) {
  place.claim.name = name;
  place.own_only = true;
  if (place.identity.pod) place.reserved_name = reserved_claim_name(name, place.identity.pod->uid);
}

Result<ClaimPlace> place_known_claim(const Session& session) {
  auto place = place_claim(session, session.options);
  if (!place || !session.options.claim.claim.empty() || place->identity.lasting) return place;
  return Error{Errc::bad_config,
               "outside of a Pod, name the claim: use --claim CLAIM as `acquire` printed it, or --holder TEXT as it "
               "was given to `acquire`",
               0};
}

Result<ClaimSearch::Found> find_claim(Session& session, ClaimPlace& place, kube::MonoTime until) {
  ClaimSearch search(wish_for(session.options, place));
  while (const auto ask = search.next()) {
    search.on_response(
        session.ask(compose_read_request(*ask, search.request()), describe_operation(*ask, search.request()), until));
  }
  place.user = search.request().user;
  return search.found();
}

Result<void> check_meant(const Session& session, const ClaimPlace& place, const nlohmann::json& object,
                         const ClaimSnapshot& view) {
  const std::string claim = "the claim " + kube::to_string(place.claim);
  if (view.claim.spec.primitive != place.primitive) {
    return Error{Errc::bad_config,
                 fmt::format("{} is for {} {}, not for {}", claim, session.options.kind->names.singular,
                             kube::to_string(view.claim.spec.primitive), kube::to_string(place.primitive)),
                 0};
  }
  if (session.options.kind->mode == core::Mode::granted) {
    if (const auto field = difference_of_joining(object, wish_for(session.options, place)); !field.empty())
      return Error{Errc::bad_config, claim + " has another " + field + " than the flags say; check the flags", 0};
  }
  if (!session.options.claim.claim.empty()) return {};
  const std::string other = other_container(object, place.identity.container);
  if (other.empty()) return {};
  return Error{
      Errc::bad_config,
      claim + " belongs to the container " + other + " of this Pod; if you mean it, use --claim " + place.claim.name,
      0};
}

ClaimRequest wish_for(const ActionOptions& options, const ClaimPlace& place) {
  ClaimRequest request;
  request.kind = options.kind;
  request.primitive = place.primitive;
  request.claim = place.claim;
  request.pod = place.identity.pod;
  request.container = place.identity.container;
  request.host = place.identity.host;
  request.is_exclusive = options.action != core::Action::acquire;
  request.own_only = place.own_only;
  request.reserved_name = place.reserved_name;
  request.user = place.user;
  request.mark = place.mark;
  request.holder = place.identity.holder;
  request.ttl = options.claim.ttl;
  // `run` and `hold` end their work if they cannot renew. So the next holder need not wait for the end of the Pod.
  const bool renews = options.action != core::Action::acquire && options.kind->offers_lifetime();
  request.lifetime = renews ? core::ClaimLifetime::ttl : options.claim.lifetime;
  request.priority = options.claim.priority;
  if (request.kind->orders_work) request.work_created = options.claim.work_created;
  request.wait = options.claim.wait;
  request.starts_work = options.command == nullptr || !asks_for_no_units(*options.kind, *options.command);
  request.counts_once = !request.starts_work && spent_units_flag(*options.kind, *options.command) != nullptr;
  request.keeps_denied_claim = !options.claim.holding.stdio;  // a program may try in a loop, each time with a new claim
  request.may_truncate = options.claim.retry_after.has_value();
  request.fields = options.fields;
  request.enclosing = parse_enclosing(kube::system_environment().variable(enclosing_variable).value_or(""));
  request.callers = parse_enclosing(kube::system_environment().variable(callers_variable).value_or(""));
  return request;
}

std::string other_claims_of_holder(Session& session, const ClaimPlace& place, kube::MonoTime until) {
  const core::KindDeclaration& kind = *session.options.kind;
  if (!session.options.claim.holder) return {};
  const std::string selector = "spec." + kind.primitive_field + "=" + session.options.name;
  const auto listed = session.list(kind.claim_resource(), session.ns(), selector, until);
  if (!listed) return {};
  std::vector<ClaimSnapshot> claims;
  for (const nlohmann::json& object : *listed) {
    auto view = parse_claim_snapshot(object, kind);
    // A claim for another value than the typed one is not what the user means.
    const std::string& typed = session.options.claim.identity;
    if (!typed.empty() && kube::text_at(object, "spec." + kind.identity_field) != typed) continue;
    if (view && view->claim.spec.primitive == session.primitive()) claims.push_back(std::move(*view));
  }
  std::string hint = describe_claims_of_holder(claims, *session.options.claim.holder, place.claim.name);
  const auto* flag =
      kind.identity_field.empty() ? nullptr : session.options.command->flag_for("spec." + kind.identity_field);
  if (!hint.empty() && flag != nullptr && session.options.claim.identity.empty())
    hint += ", or give its --" + flag->name + " if it has one";
  return hint;
}

}  // namespace konductor::kondctl
