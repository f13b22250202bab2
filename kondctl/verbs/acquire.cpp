#include "kondctl/acquire/claim_machine.hpp"
#include "kondctl/acquire/lifetime_words.hpp"
#include "kondctl/client/dialogue_driver.hpp"
#include "kondctl/dialogue/advice.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/holding/claim_lock.hpp"
#include "kondctl/holding/reentry.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <utility>

namespace konductor::kondctl {

namespace {

using core::KindDeclaration;

std::string how_to_release(const KindDeclaration& kind, const ClaimPlace& place) {
  return release_command(kind, place.primitive, place.claim);
}

std::string sentence(const KindDeclaration& kind, const ClaimPlace& place, const ClaimOutcome::Grant& grant) {
  std::string text = grant.adopted && !grant.is_used_up ? "still granted " : "granted ";
  text += kind.names.singular + " " + kube::to_string(place.primitive) + ": claim " + place.claim.name;
  if (!kind.units_field.empty()) text += ", " + kind.units_field + " " + std::to_string(grant.units);
  if (!grant.given.empty()) text += ", " + kind.given_word + " " + kube::visible(grant.given);
  if (grant.is_used_up) return text + ", token " + std::to_string(grant.token) + "\n";
  const bool with_pod = grant.lifetime == core::ClaimLifetime::pod;
  return text + ", token " + std::to_string(grant.token) +
         (with_pod ? ", until its Pod has ended\n" : ", ttl " + kube::to_string(grant.ttl) + "\n");
}

// Prints the result of a claim that has taken no units.
void print_acceptance(Session& session, const ClaimPlace& place, const ClaimOutcome::Grant& grant) {
  const Invocation& invocation = session.invocation;
  nlohmann::json facts = facts_of_grant(*invocation.kind, place, grant);
  facts.erase("units");
  facts["spec"] = compose_change(invocation.fields).value("spec", nlohmann::json::object());
  const std::string asked = described(invocation.fields);
  print_claim(session, place, facts,
              "accepted by " + invocation.kind->names.singular + " " + kube::to_string(place.primitive) + ": " +
                  (asked.empty() ? invocation.command->verb : asked) + "\n");
}

// The operator can only see that a Pod works, and no other process.
Result<void> check_lifetime(const Session& session, const ClaimPlace& place) {
  if (session.invocation.claim.lifetime != core::ClaimLifetime::pod || place.identity.pod) return {};
  const std::string why =
      session.invocation.claim.holder ? "with --holder the claim belongs to no Pod" : "this process runs in no Pod";
  return Error{Errc::bad_config, "--lifetime pod is not possible: " + why + ". Without it the claim lasts for its TTL",
               0};
}

// Releases a claim if its grant could not be printed. Nobody knows of it, so nobody else would release it.
ExitCode withdraw_unheard(Session& session, const ClaimPlace& place, const ClaimOutcome::Grant& grant) {
  const KindDeclaration& kind = *session.invocation.kind;
  const std::string why =
      "the result could not be written to standard output; the claim " + kube::to_string(place.claim);
  if (grant.adopted) {
    session.console.error(why + " existed before and stays: `" + how_to_release(kind, place) + "` releases it");
    return ExitCode::failed;
  }
  // The dialogue has closed the connections of the old session.
  const auto second = Session::open(session.invocation, session.console, session.started);
  if (!second) return report(session.console, second.error());
  const auto gone = (*second)->ask(kube::delete_object(kind.claim_resource(), place.claim, {grant.uid, {}}),
                                   "delete " + to_string(kind.claim_resource()) + " " + kube::to_string(place.claim),
                                   kube::mono_now() + withdrawal_patience);
  const bool left = !gone && gone.error().code != Errc::not_found && gone.error().code != Errc::conflict;
  session.console.error(left ? why + " is left behind (" + gone.error().detail + "): `" + how_to_release(kind, place) +
                                   "` releases it"
                             : why + " is released");
  return ExitCode::failed;
}

}  // namespace

nlohmann::json facts_of_grant(const KindDeclaration& kind, const ClaimPlace& place, const ClaimOutcome::Grant& grant) {
  nlohmann::json facts = {{"kind", kind.names.kind},
                          {"name", place.primitive.name},
                          {"namespace", place.primitive.ns},
                          {"claim", place.claim.name},
                          {"uid", grant.uid},
                          {"token", grant.token},
                          {"tokenString", std::to_string(grant.token)},
                          {"units", grant.units},
                          {"ttl", kube::to_string(grant.ttl)},
                          {"lifetime", to_string(grant.lifetime)},
                          {"holder", place.identity.holder},
                          {"adopted", grant.adopted},
                          {"release", how_to_release(kind, place)}};
  if (!grant.given.empty()) facts["given"] = grant.given;
  if (grant.is_used_up)
    for (const char* member : {"ttl", "lifetime", "release"}) facts.erase(member);
  return facts;
}

void print_grant(Session& session, const ClaimPlace& place, const ClaimOutcome::Grant& grant) {
  const KindDeclaration& kind = *session.invocation.kind;
  print_claim(session, place, facts_of_grant(kind, place, grant), sentence(kind, place, grant));
}

ExitCode acquire(Session& session) {
  auto place = place_claim(session, session.invocation);
  if (!place) return report(session.console, place.error());
  if (const auto ok = check_lifetime(session, *place); !ok) return report(session.console, ok.error());
  std::signal(SIGPIPE, SIG_IGN);  // if nobody can read the grant, we must release the claim
  ClaimLock lock;
  const ClaimWish wish = wish_for(session.invocation, *place);
  const auto refusal = refusal_of_reentry(session, wish);
  const ClaimOutcome outcome =
      refusal ? *refusal
              : drive(session, ClaimMachine(wish, claim_settings(session, session.invocation), session.ready()),
                      [&](ClaimStep& step) { lock.reserve(step, place->claim); });
  if (!outcome.message.empty()) session.console.error(outcome.message);
  if (outcome.grant) {
    place->claim.name = outcome.grant->claim;
    if (!wish.starts_work) {
      print_acceptance(session, *place, *outcome.grant);
      return outcome.code;
    }
    print_grant(session, *place, *outcome.grant);
    if (session.console.has_failed()) return withdraw_unheard(session, *place, *outcome.grant);
    if (outcome.grant->is_used_up) return outcome.code;
    if (place->identity.pod) {
      const auto ends = session.client->server_now() + (outcome.grant->lost_at - kube::mono_now());
      const bool is_near = place->primitive.ns == place->claim.ns;
      const auto named = is_near ? place->primitive.name : kube::to_string(place->primitive);
      const auto words =
          about_end(*session.invocation.kind, named, *outcome.grant, session.invocation.claim.lifetime, ends);
      if (!words.empty()) session.console.note(words);
    } else {
      session.console.note("not in a Pod: only its TTL (" + kube::to_string(outcome.grant->ttl) +
                           ") or a release frees the claim: " + how_to_release(*session.invocation.kind, *place));
    }
  }
  return code_of(session, outcome.code);
}

}  // namespace konductor::kondctl
