#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_target.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <utility>

namespace konductor::kondctl {

namespace {

using core::Phase;

constexpr int most_conflicts = 10;  // each comes after five attempts of the API server itself

// Only held claims can be renewed. A claim that is asked back cannot be kept.
Result<void> check_held(const ClaimSnapshot& view, const std::string& claim, ExitCode& code) {
  const Phase phase = view.claim.status.phase;
  if (phase == Phase::granted && !view.claim.metadata.deleting) return {};
  code = phase == Phase::pending ? ExitCode::not_available : ExitCode::lost;
  if (phase == Phase::pending) return Error{Errc::conflict, "the claim " + claim + " still waits" + view.because(), 0};
  return Error{Errc::conflict,
               "the claim " + claim + " is " +
                   (view.claim.metadata.deleting ? std::string("being deleted") : std::string(to_string(phase))) +
                   view.because(),
               0};
}

void print_renewed(Session& session, const ClaimPlace& place, const ClaimSnapshot& view) {
  const core::KindDeclaration& kind = *session.options.kind;
  const kube::Duration ttl{view.claim.status.granted_ttl};
  const nlohmann::json facts = {{"kind", kind.names.kind},
                                {"name", place.primitive.name},
                                {"namespace", place.primitive.ns},
                                {"claim", place.claim.name},
                                {"token", view.claim.status.token},
                                {"tokenString", std::to_string(view.claim.status.token)},
                                {"ttl", kube::to_string(ttl)},
                                {"uid", view.claim.metadata.uid},
                                {"renewTime", view.claim.spec.renew_time}};
  print_claim(session, place.claim, facts,
              "renewed " + kind.names.singular + " " + kube::to_string(place.primitive) + ": claim " +
                  place.claim.name + ", token " + std::to_string(view.claim.status.token) + ", for " +
                  kube::to_string(ttl) + "\n");
}

ExitCode report_renewed(Session& session, const ClaimPlace& place, const nlohmann::json& answer) {
  const auto view = parse_claim_snapshot(answer, *session.options.kind);
  if (!view) return report(session.console, view.error());
  ExitCode code = ExitCode::done;
  if (const auto held = check_held(*view, kube::to_string(place.claim), code); !held) {
    session.console.error(held.error().detail, held.error().cause);
    return code;
  }
  print_renewed(session, place, *view);
  return ExitCode::done;
}

}  // namespace

ExitCode renew(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  auto place = place_known_claim(session);
  if (!place) return report(session.console, place.error());
  const kube::MonoTime until = session.limit(Session::for_claims);
  kube::WallTime renewed;
  std::string refused;  // UID of the claim whose renewal was refused
  int conflicts = 0;
  while (true) {
    const auto found = find_claim(session, *place, until);
    if (!found && found.error().code == Errc::not_found) {
      session.console.error("nothing to renew: " + found.error().detail +
                            other_claims_of_holder(session, *place, until));
      return ExitCode::no_such_object;
    }
    if (!found) return give_up(session, found.error(), until);
    ClaimPlace there = *place;
    there.claim = found->view.claim.metadata.name;
    if (const auto meant = check_meant(session, there, *found->object, found->view); !meant) {
      return report(session.console, meant.error());
    }
    const core::Claim& claim = found->view.claim;
    if (core::is_terminal(claim.status.phase)) return report_renewed(session, there, *found->object);
    renewed = renewal_time(claim.spec.renew_time, renewed, session.client->server_now());
    const auto patch =
        kube::merge_patch(kind.claim_resource(), there.claim, compose_renewal(claim.metadata.uid, renewed));
    const std::string doing = "renew " + to_string(kind.claim_resource()) + " " + kube::to_string(there.claim);
    const auto answer = session.ask(patch, doing, until);
    if (answer) return report_renewed(session, there, *answer);
    // A new claim may have taken this name in between. The next attempt shows that.
    const Errc problem = answer.error().code;
    if (problem == Errc::invalid && std::exchange(refused, claim.metadata.uid) != claim.metadata.uid) continue;
    if (problem == Errc::conflict && ++conflicts < most_conflicts) continue;
    return give_up(session, answer.error(), until);
  }
}

}  // namespace konductor::kondctl
