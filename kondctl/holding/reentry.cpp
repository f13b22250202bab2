#include "kondctl/holding/reentry.hpp"

#include "kondctl/acquire/claim_words.hpp"
#include "kondctl/claim/claim_name.hpp"
#include "kondctl/tables/claim_order.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

std::vector<core::Claim> claims_of_callers(Session& session, const ClaimWish& wish, MonoTime until) {
  std::vector<core::Claim> held;
  for (const std::string& name : wish.callers) {
    if (wish.kind->consumes() || !name.starts_with(claim_name_prefix(wish.primitive.name))) continue;
    const auto object =
        session.ask(kube::get(wish.kind->claim_resource(), {wish.claim.ns, name}), "get " + name, until);
    auto claim = object ? core::parse_claim(*object, *wish.kind) : object.error();
    if (claim && claim->spec.primitive == wish.primitive && core::holds(claim->status.phase))
      held.push_back(std::move(*claim));
  }
  return held;
}

/// Returns whether the plugin would leave the claim waiting if there were only these holders.
bool waits_behind(const std::vector<core::Claim>& holders, const ClaimWish& wish, core::Primitive primitive,
                  kube::WallTime now) {
  auto object = compose_claim(wish, now);
  object["metadata"].update({{"name", "inner"},
                             {"uid", "inner"},
                             {"resourceVersion", "1"},
                             {"creationTimestamp", kube::to_rfc3339(now + std::chrono::seconds{1})}});
  const auto own = core::parse_claim(object, *wish.kind);
  if (!own) return false;
  std::vector<const core::Claim*> claims = {&*own};
  for (const core::Claim& holder : holders) claims.push_back(&holder);
  primitive.ledger.reset();
  const auto verdicts = dry_run(claims, *wish.kind, primitive, now);
  return verdicts && std::ranges::none_of(*verdicts, [&own](const auto& one) {
           return one.first == &*own && one.second != core::VerdictKind::wait;
         });
}

}  // namespace

std::optional<ClaimOutcome> refusal_of_reentry(Session& session, const ClaimWish& wish) {
  const MonoTime until = session.limit(Session::for_objects);
  const auto held = claims_of_callers(session, wish, until);
  if (held.empty()) return std::nullopt;
  const std::string fact =
      fmt::format("its own caller holds {}, with the claim {}", subject_of(wish), held.back().metadata.name.name);
  auto object =
      session.ask(kube::get(wish.kind->primitive_resource(), wish.primitive), doing(Ask::look_up, wish), until);
  const auto primitive =
      object ? core::parse_primitive(std::make_shared<const nlohmann::json>(std::move(*object))) : object.error();
  if (!primitive) {
    session.console.note(fmt::format("this may wait for ever, because {}; {}", fact, primitive.error().detail));
    return std::nullopt;
  }
  const kube::WallTime now = session.client->server_now();
  if (!waits_behind(held, wish, *primitive, now) || waits_behind({}, wish, *primitive, now)) return std::nullopt;
  // The exit code is the one with which the command would have ended anyway, if it would have ended.
  ExitCode code = session.invocation.claim.timeout ? ExitCode::timed_out : ExitCode::usage;
  if (!wish.wait) code = ExitCode::not_available;
  if (std::ranges::count(wish.callers, wish.claim.name) > 0) code = ExitCode::usage;
  return ClaimOutcome{code,
                      fmt::format("this can never be granted, because {}. Claims are not reentrant: take all that the "
                                  "work needs in the outer one",
                                  fact),
                      std::nullopt};
}

}  // namespace konductor::kondctl
