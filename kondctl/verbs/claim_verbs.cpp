#include "kondctl/verbs/claim_verbs.hpp"

#include "core/manifests/crd.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kondctl/commands/work_created.hpp"
#include "kondctl/holding/command_call.hpp"
#include "kondctl/holding/parent.hpp"
#include "kondctl/os/lineage.hpp"
#include "kondctl/tables/claim_order.hpp"
#include "kondctl/verbs/claim_target.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/why/deadlock_search.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <optional>
#include <utility>

namespace konductor::kondctl {
namespace {

/// The time of the closing can cost a request, so kondctl looks it up only if a program can see it.
ClosingUse closing_use_of(const Session& session) {
  const HoldingOptions& holding = session.options.claim.holding;
  if (holding.stops_at_closing) return ClosingUse::stops;
  const bool is_shown =
      session.options.action == core::Action::run || holding.stdio || is_structured(session.global.output);
  return is_shown ? ClosingUse::shows : ClosingUse::none;
}

ClaimSettings claim_settings(Session& session, const ActionOptions& options) {
  ClaimSettings settings;
  if (options.kind->closes) settings.closing_use = closing_use_of(session);
  static_cast<MachineSettings&>(settings) = session.machine_settings();
  settings.delete_orphans = std::bind_front(&OrphanSweeper::sweep, &session.orphans());
  settings.state_of_script = state_of_script;
  if (options.kind->holders_report) {
    settings.find_done = [&session](const ClaimRequest& request, const core::Primitive& primitive) {
      const auto schemas = [&] {
        return core::spec_schemas(/*served=*/{}, *request.kind, core::ResourceRole::primitive);
      };
      return find_done(request, primitive, schemas, session.client->server_now());
    };
  }
  // A log needs no queue position. The exception is a kind that `closes`: there the log should say when the primitive
  // opens.
  const bool shows_position = session.global.stderr_is_terminal || options.kind->closes;
  if (session.global.quiet || !shows_position) return settings;
  settings.describe_position = [&session, &options](const nlohmann::json& primitive, const nlohmann::json& claims,
                                                    const std::string& uid) {
    return describe_queue_position(claims, *options.kind, primitive, uid, session.client->server_now());
  };
  return settings;
}

}  // namespace

Result<ClaimPlan> plan_claims(Session& session) {
  const HoldingOptions& holding = session.options.claim.holding;
  if (const auto ok = check_parent(holding.parent, holding.parent_signal); !ok) return std::unexpected(ok.error());
  const auto order = in_acquisition_order(session.options, session.ns());
  if (!order) return std::unexpected(order.error());
  if (const auto ok = check_work_created(*order, session.client->server_now()); !ok) return std::unexpected(ok.error());
  // A late renewal lets the work continue, except with --stdio, where the parent watches the clock itself.
  ClaimPlan plan{/*claims=*/{}, {.recovers = !holding.stdio}, session.ready_at()};
  plan.stop.stops_at_closing = holding.stops_at_closing;
  if (holding.stop_grace) plan.stop.stop_grace = *holding.stop_grace;
  for (const ActionOptions* options : *order) {
    const auto target = resolve_claim_target(session, *options);
    if (!target) return std::unexpected(target.error());
    ClaimRequest request = claim_request_for(*options, *target);
    // With --timeout 0 the claim does not wait. The operator denies such a claim if it cannot grant it at once, so the
    // claim cannot be granted after kondctl has given up.
    if (session.options.claim.tries_once) {
      request.tries_once = request.wait;
      request.wait = false;
    }
    const bool has_identity = !options->claim.identity.empty();
    ClaimSettings settings = claim_settings(session, *options);
    // The kubelet restarts a container, but nothing restarts a cancelled script, whose grant would only block others.
    settings.stays_queued = target->is_container;
    plan.claims.push_back({std::move(request), std::move(settings), has_identity});
  }
  return plan;
}

ExitCode run_claim_verb(Session& session, std::span<const core::KindDeclaration> kinds) {
  auto plan = plan_claims(session);
  if (!plan) return report(session.console, plan.error());
  const auto run = [&session, kinds, is_nested = plan->is_nested()](ClaimCall& call) {
    std::signal(SIGPIPE, SIG_IGN);  // the claims must be released even if nobody reads our output
    std::optional<DeadlockSearch> search;
    if (is_nested) {
      search.emplace(session, kinds);
      search->add(session.console, [&call] { return call.awaited(); });
    }
    return run_standalone(call);
  };
  if (session.options.action == core::Action::acquire) return acquire(session, std::move(*plan), run);
  session.console.never_block();  // claims must be renewed in time, even if nobody reads the output
  if (session.options.action == core::Action::hold) return hold(session, std::move(*plan), run);
  auto guard = GroupGuard::start();
  if (!guard) return report(session.console, guard.error());
  CommandCall command(session, std::move(*plan), std::move(*guard));
  const ExitCode code = run(command);
  command.outlive_survivors();
  command.pass_on_interrupt();
  return code;
}

}  // namespace konductor::kondctl
