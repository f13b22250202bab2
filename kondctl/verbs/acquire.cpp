#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/acquire/expiry_warning.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

namespace {

using core::KindDeclaration;

/// Ends at the grant, and leaves the claim held.
class AcquireCall : public ClaimCall {
 public:
  using ClaimCall::ClaimCall;

 private:
  void on_notice(const HoldNotice& /*notice*/) override { end(ExitCode::done); }
};

std::string sentence(const ClaimRequest& request, const ClaimOutcome::Grant& grant) {
  const KindDeclaration& kind = *request.kind;
  std::string text = grant.adopted && !grant.is_used_up ? "still granted " : "granted ";
  text += kind.names.singular + " " + kube::to_string(request.primitive) + ": claim " + request.claim.name;
  if (!kind.units_field.empty()) text += ", " + kind.units_field + " " + std::to_string(grant.units);
  if (!grant.given.empty()) text += ", " + kind.given_word + " " + kube::visible(grant.given);
  if (grant.is_used_up) return text + ", token " + std::to_string(grant.token) + "\n";
  const bool with_pod = grant.lifetime == core::ClaimLifetime::pod;
  return text + ", token " + std::to_string(grant.token) +
         (with_pod ? ", until its Pod has ended\n" : ", ttl " + kube::to_string(grant.ttl) + "\n");
}

// Prints the result of a claim that has taken no units.
void print_acceptance(Session& session, std::span<const GrantedClaim> claims) {
  const auto& [request, grant] = claims.front();
  const ActionOptions& options = session.options;
  nlohmann::json facts = grants_to_json(claims);
  facts.erase("units");
  facts["spec"] = compose_change(options.fields).value("spec", nlohmann::json::object());
  const std::string asked = describe_fields(options.fields);
  const std::string subject = options.kind->names.singular + " " + kube::to_string(request.primitive);
  std::string text = "accepted by " + subject + ": " + (asked.empty() ? options.command->verb : asked);
  if (grant.remainder > 0) {
    text += ", remainder " + std::to_string(grant.remainder);
    const std::string outcome =
        options.claim.identity.empty()
            ? ", and has not counted them"
            : " in its total or for this " + options.kind->identity_field + "; each has counted as many as fit";
    session.console.note("warning: " + subject + " had no room for " + std::to_string(grant.remainder) +
                         " of the units" + outcome);
  }
  print_claim(session, request.claim, facts, text + "\n");
}

// The operator can only see that a Pod works, and no other process.
Result<void> check_lifetime(const Session& session, const ClaimRequest& request) {
  if (session.options.claim.lifetime != core::ClaimLifetime::pod || request.pod) return {};
  const std::string why =
      session.options.claim.holder ? "with --holder the claim belongs to no Pod" : "this process runs in no Pod";
  return Error{Errc::bad_config, "--lifetime pod is not possible: " + why + ". Without it the claim lasts for its TTL",
               0};
}

// Releases a claim if its grant could not be printed. Nobody knows of it, so nobody else would release it.
ExitCode withdraw_unheard(Session& session, const ClaimRequest& request, const ClaimOutcome::Grant& grant) {
  const KindDeclaration& kind = *session.options.kind;
  const std::string why =
      "the result could not be written to standard output; the claim " + kube::to_string(request.claim);
  if (grant.adopted) {
    session.console.error(why + " existed before and stays: " + how_to_release(request));
    return ExitCode::failed;
  }
  // The call has closed the connections of the old session.
  const auto second = Session::open(session.global, session.options, session.console, session.started);
  if (!second) return report(session.console, second.error());
  const auto gone = (*second)->ask(kube::delete_object(kind.claim_resource(), request.claim, {grant.uid, {}}),
                                   "delete " + to_string(kind.claim_resource()) + " " + kube::to_string(request.claim),
                                   kube::mono_now() + withdrawal_timeout);
  const bool left = !gone && gone.error().code != Errc::not_found && gone.error().code != Errc::conflict;
  session.console.error(left ? why + " is left behind (" + gone.error().detail + "): " + how_to_release(request)
                             : why + " is released");
  return ExitCode::failed;
}

}  // namespace

void print_grants(Session& session, std::span<const GrantedClaim> claims) {
  std::string text;
  for (const auto& [request, grant] : claims) text += sentence(request, grant);
  print_claim(session, claims.front().request.claim, grants_to_json(claims), text);
}

ExitCode acquire(Session& session, ClaimPlan plan, const RunClaimCall& run) {
  if (const auto ok = check_lifetime(session, plan.needs.front().request); !ok)
    return report(session.console, ok.error());
  AcquireCall call(session, std::move(plan));
  if (const ExitCode code = run(call); !call.was_granted()) return code;
  const std::vector<GrantedClaim> claims = call.granted();
  const auto& [request, grant] = claims.front();
  if (!request.starts_work) {
    print_acceptance(session, claims);
    return ExitCode::done;
  }
  print_grants(session, claims);
  if (session.console.has_failed()) return withdraw_unheard(session, request, grant);
  if (grant.is_used_up) return ExitCode::done;
  if (request.pod) {
    const auto ends = session.client->server_now() + (grant.lost_at - kube::mono_now());
    const auto named = request.crosses_namespaces() ? kube::to_string(request.primitive) : request.primitive.name;
    const auto words = expiry_warning(*request.kind, named, grant, session.options.claim.lifetime, ends);
    if (!words.empty()) session.console.note(words);
  } else {
    session.console.note(
        "not in a Pod: only its TTL (" + kube::to_string(grant.ttl) +
        ") or a release frees the claim: " + release_command(*request.kind, request.primitive, request.claim));
  }
  return ExitCode::done;
}

}  // namespace konductor::kondctl
