#include "kondctl/holding/hold_run.hpp"
#include "kondctl/holding/stdio_run.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/os/process.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <fmt/format.h>
#include <functional>
#include <utility>

namespace konductor::kondctl {

namespace {

ExitCode hold_for_parent(Session& session, const ClaimPlace& place) {
  const HoldingOptions& asked = session.invocation.claim.holding;
  if (const auto ok = check_parent(asked); !ok) return report(session.console, ok.error());
  auto guard = asked.parent_signal == 0 ? std::unique_ptr<GroupGuard>{} : GroupGuard::start();
  if (!guard) return report(session.console, guard.error());
  RunSettings settings;
  settings.stop_grace = asked.stop_grace.value_or(settings.stop_grace);
  const auto describe = std::bind_front(members_of_grant, std::cref(*session.invocation.kind), place);
  StdioRun holding(session, wish_for(session.invocation, place), settings, describe, std::move(*guard));
  return static_cast<ExitCode>(holding.run(claim_settings(session, session.invocation)));
}

}  // namespace

// After its parent's death a process gets another parent, which must not get the signal.
Result<void> check_parent(const HoldingOptions& asked) {
  if (asked.parent && *asked.parent != kube::parent_process()) {
    return Error{Errc::bad_config,
                 fmt::format("--parent-pid is {}, but the parent of kondctl is process {}: either the parent has "
                             "ended, or a script between them must start kondctl with exec",
                             *asked.parent, kube::parent_process()),
                 0};
  }
  if (asked.parent == 1 && asked.parent_signal == SIGKILL) {
    return Error{Errc::bad_config,
                 "--signal-parent KILL cannot end process 1, which gets only signals that it handles: name a signal "
                 "whose handler exits, or start the program under an init process",
                 0};
  }
  return {};
}

nlohmann::json members_of_grant(const core::KindDeclaration& kind, ClaimPlace place, const ClaimOutcome::Grant& grant) {
  place.claim.name = grant.claim;
  nlohmann::json facts = facts_of_grant(kind, place, grant);
  facts["claimNamespace"] = place.claim.ns;
  return facts;
}

ExitCode hold(Session& session) {
  auto place = place_claim(session, session.invocation);
  if (!place) return report(session.console, place.error());
  const HoldingOptions& asked = session.invocation.claim.holding;
  if (asked.stdio) return hold_for_parent(session, *place);
  HoldOptions options;
  options.ready_file = asked.ready_file;
  options.probe_address = asked.probe_address;
  options.stop_grace = asked.stop_grace.value_or(options.stop_grace);
  options.keep = asked.keep;
  HoldRun holding(session, wish_for(session.invocation, *place), std::move(options),
                  [&](const ClaimOutcome::Grant& grant) {
                    place->claim.name = grant.claim;
                    print_grant(session, *place, grant);
                  });
  const auto code = static_cast<ExitCode>(holding.run(claim_settings(session, session.invocation)));
  return holding.was_granted() ? code : code_of(session, code);
}

}  // namespace konductor::kondctl
