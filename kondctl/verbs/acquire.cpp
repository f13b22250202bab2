// `kondctl KIND acquire`: gets a claim, prints the grant, and exits while the claim stays held.
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;

class AcquireCall : public ClaimCall {
 public:
  using ClaimCall::ClaimCall;

 private:
  // No notice comes before all claims are granted.
  void on_notice(const HoldNotice& /*notice*/) override { end(ExitCode::done); }
};

std::string grant_message(const ClaimRequest& request, const ClaimOutcome::Grant& grant) {
  const KindDeclaration& kind = *request.kind;
  std::string text = grant.adopted && !grant.is_used_up ? "still granted " : "granted ";
  text += fmt::format("{} {}: claim {}", kind.names.singular, kube::to_string(request.primitive), request.claim.name);
  if (!kind.units_field.empty()) text += fmt::format(", {} {}", kind.units_field, grant.units);
  if (!grant.given.empty()) text += fmt::format(", {} {}", kind.given_word, kube::visible(grant.given));
  text += fmt::format(", token {}", grant.token);
  if (grant.is_used_up) return text + "\n";
  if (grant.lifetime == core::ClaimLifetime::pod) return text + ", until its Pod has ended\n";
  return fmt::format("{}, ttl {}\n", text, kube::to_string(grant.ttl));
}

// Prints the result of a claim that starts no work, such as a report of spent units.
void print_acceptance(Session& session, std::span<const GrantedClaim> claims) {
  const auto& [request, grant] = claims.front();
  const ActionOptions& options = session.options;
  nlohmann::json result = grants_to_json(claims);
  result.erase("units");
  result["spec"] = compose_change(options.fields).value("spec", nlohmann::json::object());
  const std::string requested = describe_fields(options.fields);
  const std::string subject = options.kind->names.singular + " " + kube::to_string(request.primitive);
  std::string text = fmt::format("accepted by {}: {}", subject, requested.empty() ? options.command->verb : requested);
  if (grant.remainder > 0) {
    text += ", remainder " + std::to_string(grant.remainder);
    if (options.claim.identity.empty()) {
      session.console.note(fmt::format("warning: {} had no room for {} of the units, and has not counted them", subject,
                                       grant.remainder));
    } else {
      session.console.note(fmt::format(
          "warning: {} had no room for {} of the units in its total or for this {}; each has counted as many as fit",
          subject, grant.remainder, options.kind->identity_field));
    }
  }
  print_claim(session, request.claim, result, text + "\n");
}

// --lifetime pod needs a Pod: the operator cannot see whether any other process is still running.
Result<void> check_lifetime(const Session& session, const ClaimRequest& request) {
  if (session.options.claim.lifetime != core::ClaimLifetime::pod || request.pod) return {};
  const std::string why =
      session.options.claim.holder ? "with --holder the claim belongs to no Pod" : "this process runs in no Pod";
  return std::unexpected(
      Error{Errc::bad_config,
            fmt::format("--lifetime pod is not possible: {}. Without it the claim lasts for its TTL", why)});
}

void warn_of_expiry(Session& session, const ClaimRequest& request, const ClaimOutcome::Grant& grant) {
  if (session.options.claim.lifetime == core::ClaimLifetime::pod)
    session.console.note(
        fmt::format("asked for lifetime Pod, got TTL: spec.lifetime of {} says so", subject_of(request)));
  const auto expires_at = session.client->server_now() + (grant.lost_at - kube::mono_now());
  session.console.note(fmt::format("the claim ends at {} (ttl {}) unless it is renewed, even if this Pod still works",
                                   kube::to_rfc3339(expires_at), kube::to_string(grant.ttl)));
}

// The user does not know the name of a claim whose grant could not be printed, and so cannot release that claim.
ExitCode release_unreported(Session& session, const ClaimRequest& request, const ClaimOutcome::Grant& grant) {
  const KindDeclaration& kind = *session.options.kind;
  const std::string why =
      "the result could not be written to standard output; the claim " + kube::to_string(request.claim);
  if (grant.adopted) {
    session.console.error(fmt::format("{} existed before and stays: {}", why, how_to_release(request)));
    return ExitCode::failed;
  }
  // The call has closed the connections of the old session.
  const auto new_session = Session::open(session.global, session.options, session.console, session.started);
  if (!new_session) return report(session.console, new_session.error());
  const auto deleted =
      (*new_session)
          ->send(kube::delete_object(kind.claim_resource(), request.claim, {grant.uid, {}}),
                 fmt::format("delete {} {}", to_string(kind.claim_resource()), kube::to_string(request.claim)),
                 kube::mono_now() + withdrawal_timeout);
  // After NotFound the claim is gone. After a conflict it is gone too, and a claim with another UID has its name.
  const bool is_left_behind =
      !deleted && deleted.error().code != Errc::not_found && deleted.error().code != Errc::conflict;
  if (is_left_behind) {
    session.console.error(
        fmt::format("{} is left behind ({}): {}", why, deleted.error().detail, how_to_release(request)));
  } else {
    session.console.error(why + " is released");
  }
  return ExitCode::failed;
}

}  // namespace

void print_grants(Session& session, std::span<const GrantedClaim> claims) {
  std::string text;
  for (const auto& [request, grant] : claims) text += grant_message(request, grant);
  print_claim(session, claims.front().request.claim, grants_to_json(claims), text);
}

ExitCode acquire(Session& session, ClaimPlan plan, const RunClaimCall& run) {
  if (const auto ok = check_lifetime(session, plan.claims.front().request); !ok)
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
  if (session.console.could_not_write()) return release_unreported(session, request, grant);
  if (grant.is_used_up) return ExitCode::done;
  if (request.pod) {
    if (grant.lifetime != core::ClaimLifetime::pod) warn_of_expiry(session, request, grant);
  } else {
    session.console.note(fmt::format("not in a Pod: only its TTL ({}) or a release frees the claim: {}",
                                     kube::to_string(grant.ttl),
                                     release_command(*request.kind, request.primitive, request.claim)));
  }
  return ExitCode::done;
}

}  // namespace konductor::kondctl
