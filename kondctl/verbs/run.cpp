#include "kondctl/commands/with_flag.hpp"
#include "kondctl/holding/circle_look.hpp"
#include "kondctl/holding/command_run.hpp"
#include "kondctl/holding/reentry.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/verbs/actions.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>
#include <utility>

namespace konductor::kondctl {

ExitCode run(Session& session, std::span<const core::KindDeclaration> kinds) {
  const auto order = in_asking_order(session.invocation, session.ns());
  if (!order) return report(session.console, order.error());
  std::vector<JointNeed> parts;
  for (const Invocation* one : *order) {
    const auto place = place_claim(session, *one);
    if (!place) return report(session.console, place.error());
    parts.push_back({wish_for(*one, *place), claim_settings(session, *one), !one->claim.identity.empty()});
  }
  const bool is_nested = !parts.front().wish.enclosing.empty();
  auto guard = GroupGuard::start();
  if (!guard) return report(session.console, guard.error());
  for (const JointNeed& need : parts) {
    const auto refusal = refusal_of_reentry(session, need.wish);
    if (!refusal) continue;
    session.console.error(refusal->message);
    return code_of(session, refusal->code);
  }
  RunSettings settings;
  settings.stop_grace = session.invocation.claim.holding.stop_grace.value_or(settings.stop_grace);
  const auto main = static_cast<std::size_t>(std::ranges::find(*order, &session.invocation) - order->begin());
  CommandRun command(session, std::move(parts), main, settings, std::move(*guard));
  std::optional<CircleLook> look;
  if (is_nested) look.emplace(session, kinds, [&command] { return command.tenure().awaited(); });
  const auto code = static_cast<ExitCode>(command.run());
  return command.tenure().was_granted() ? code : code_of(session, code);
}

}  // namespace konductor::kondctl
