#include "jobs/claims/managed_claim.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_target.hpp"
#include "kondctl/verbs/wait_request.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

namespace {

// Returns the claim to release, for kinds that count claims. It has the name that `join` gave it.
Result<ClaimPlace> place_joined(const Session& session) {
  const ClaimOptions& asked = session.options.claim;
  auto place = place_claim(session, session.options);
  if (!place || !asked.claim.empty()) return place;
  if (!place->identity.lasting && asked.participant.empty()) {
    const std::string flag = asked.participant_flag.empty() ? "" : " or " + asked.participant_flag + " TEXT";
    return Error{
        Errc::bad_config,
        fmt::format(
            "outside of a Pod, name the claim: use --claim CLAIM, or --holder TEXT{} as it was given when joining",
            flag),
        0};
  }
  place_joining(session, *place);
  return place;
}

std::string sentence(const core::KindDeclaration& kind, const ClaimPlace& place, core::Phase phase) {
  const std::string primitive = kind.names.singular + " " + kube::to_string(place.primitive);
  if (kind.mode == core::Mode::counted) {
    return fmt::format("withdrew claim {} of {}: it no longer counts\n", place.claim.name, primitive);
  }
  if (core::is_terminal(phase)) {
    return "removed claim " + place.claim.name + " of " + primitive + ": it was " + std::string(to_string(phase)) +
           " and held nothing any more\n";
  }
  if (phase == core::Phase::pending) {
    return fmt::format("withdrew claim {} of {}: it was still waiting\n", place.claim.name, primitive);
  }
  return "released " + primitive + ": claim " + place.claim.name + "\n";
}

void print_released(Session& session, const ClaimPlace& place, const ClaimSnapshot& view) {
  const core::KindDeclaration& kind = *session.options.kind;
  nlohmann::json facts = {{"kind", kind.names.kind},
                          {"name", place.primitive.name},
                          {"namespace", place.primitive.ns},
                          {"claim", place.claim.name}};
  if (kind.mode == core::Mode::granted) {
    facts["phase"] = to_string(view.claim.status.phase);
    facts["token"] = view.claim.status.token;
    facts["tokenString"] = std::to_string(view.claim.status.token);
  }
  print_claim(session, place.claim, facts, sentence(kind, place, view.claim.status.phase));
}

/// Nothing stops a workload or a Pod whose claim somebody else deletes.
void warn_of_work(Session& session, const Identity& own, const nlohmann::json& object, const core::Claim& claim) {
  if (!core::holds(claim.status.phase) || claim.is_used_up() || claim.awaits_record()) return;
  const bool is_of_job = !kube::label_at(object, jobs::job_uid_label).empty();
  const bool is_of_other_pod = !claim.spec.pod_uid.empty() && !(own.pod && own.pod->uid == claim.spec.pod_uid);
  if (!is_of_job && !is_of_other_pod) return;
  session.console.warning(
      fmt::format("kondctl does not stop {0}. The limit no longer counts it. If {0} is still running, {1} it",
                  kube::one_line(is_of_other_pod ? "pod/" + claim.spec.pod_name : claim.spec.holder),
                  is_of_other_pod ? "delete" : "suspend or delete"));
}

}  // namespace

ExitCode release(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  auto place = kind.mode == core::Mode::counted ? place_joined(session) : place_known_claim(session);
  if (!place) return report(session.console, place.error());
  const kube::MonoTime until = session.limit(Session::for_claims);
  while (true) {
    const auto found = find_claim(session, *place, until);
    if (!found && found.error().code == Errc::not_found) {
      session.console.error("nothing to release: " + found.error().detail +
                            other_claims_of_holder(session, *place, until));
      return ExitCode::no_such_object;
    }
    if (!found) return give_up(session, found.error(), until);
    ClaimPlace there = *place;
    there.claim = found->view.claim.metadata.name;
    if (const auto meant = check_meant(session, there, *found->object, found->view); !meant) {
      return report(session.console, meant.error());
    }
    const auto gone =
        session.ask(kube::delete_object(kind.claim_resource(), there.claim, {found->view.claim.metadata.uid, {}}),
                    "delete " + to_string(kind.claim_resource()) + " " + kube::to_string(there.claim), until);
    // Another claim of this name was created in between. The next attempt shows whose it is.
    if (!gone && gone.error().code == Errc::conflict && kube::mono_now() < until) continue;
    if (!gone && gone.error().code != Errc::not_found) return give_up(session, gone.error(), until);
    print_released(session, there, found->view);
    warn_of_work(session, there.identity, *found->object, found->view.claim);
    return ExitCode::done;
  }
}

}  // namespace konductor::kondctl
