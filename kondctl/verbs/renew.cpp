#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_target.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <string>
#include <string_view>

namespace konductor::kondctl {
namespace {

using core::Phase;

constexpr int max_conflicts = 10;  // few, because the API server retries a patch five times itself

void print_renewed(Session& session, const ClaimTarget& target, const ClaimSnapshot& snapshot) {
  const core::KindDeclaration& kind = *session.options.kind;
  const kube::Duration ttl{snapshot.claim.status.granted_ttl};
  const nlohmann::json result = {{"kind", kind.names.kind},
                                 {"name", target.primitive.name},
                                 {"namespace", target.primitive.ns},
                                 {"claim", target.claim.name},
                                 {"token", snapshot.claim.status.token},
                                 {"tokenString", std::to_string(snapshot.claim.status.token)},
                                 {"ttl", kube::to_string(ttl)},
                                 {"uid", snapshot.claim.metadata.uid},
                                 {"renewTime", snapshot.claim.spec.renew_time}};
  const std::string subject =
      fmt::format("{} {}: claim {}, token {}", kind.names.singular, kube::to_string(target.primitive),
                  target.claim.name, snapshot.claim.status.token);
  if (snapshot.claim.status.granted_lifetime != core::ClaimLifetime::pod)
    return print_claim(session, target.claim, result,
                       fmt::format("renewed {}, for {}\n", subject, kube::to_string(ttl)));
  print_claim(session, target.claim, result, fmt::format("renewed {}, until its Pod has ended\n", subject));
  session.console.warning(
      "renew has no effect, because the claim lasts until its Pod has ended. If the claim should expire when the "
      "renewals stop, acquire it with --lifetime ttl");
}

ExitCode report_renewed(Session& session, const ClaimTarget& target, const nlohmann::json& response) {
  const auto snapshot = parse_claim_snapshot(response, *session.options.kind);
  if (!snapshot) return report(session.console, snapshot.error());
  const Phase phase = snapshot->claim.status.phase;
  const bool is_deleting = snapshot->claim.metadata.deleting;
  const std::string claim = "the claim " + kube::to_string(target.claim);
  if (phase == Phase::pending) {
    session.console.error(fmt::format("{} still waits{}", claim, snapshot->because()));
    return ExitCode::not_available;
  }
  if (phase != Phase::granted || is_deleting) {
    const std::string_view state = is_deleting ? "being deleted" : to_string(phase);
    session.console.error(fmt::format("{} is {}{}", claim, state, snapshot->because()));
    return ExitCode::lost;
  }
  print_renewed(session, target, *snapshot);
  return ExitCode::done;
}

}  // namespace

ExitCode renew(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  auto target = resolve_existing_claim(session);
  if (!target) return report(session.console, target.error());
  const kube::MonoTime until = session.deadline(Session::claim_update_timeout);
  kube::WallTime renewed;   // the renewal time of the last attempt
  std::string refused_uid;  // the claim whose renewal was rejected as invalid
  int conflicts = 0;
  while (true) {
    const auto lookup = find_matching_claim(session, *target, "renew", until);
    if (const auto* failure = std::get_if<ExitCode>(&lookup)) return *failure;
    const auto& [existing, found] = std::get<MatchingClaim>(lookup);
    const core::Claim& claim = found.view.claim;
    if (core::is_terminal(claim.status.phase)) return report_renewed(session, existing, *found.object);
    renewed = renewal_time(claim.spec.renew_time, renewed, session.client->server_now());
    const auto patch =
        kube::merge_patch(kind.claim_resource(), existing.claim, compose_renewal(claim.metadata.uid, renewed));
    const std::string operation =
        fmt::format("renew {} {}", to_string(kind.claim_resource()), kube::to_string(existing.claim));
    const auto response = session.send(patch, operation, until);
    if (response) return report_renewed(session, existing, *response);
    const Errc problem = response.error().code;
    // If a new claim has taken this name, the API server rejects the UID in the patch as Invalid. So read the claim
    // again, but only once for each UID.
    if (problem == Errc::invalid && refused_uid != claim.metadata.uid) {
      refused_uid = claim.metadata.uid;
      continue;
    }
    if (problem == Errc::conflict) {
      ++conflicts;
      if (conflicts < max_conflicts) continue;
    }
    return give_up(session, response.error(), until);
  }
}

}  // namespace konductor::kondctl
