#include "kondctl/holding/reentry.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/tables/claim_order.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

// The check has three steps:
// 1. Read the callers' claims.
// 2. If any of them holds the requested primitive, read the primitive.
// 3. Run the kind's plugin locally (a dry run) on the new claim, once with these holders and once without them. The
//    claim is refused only if it waits in the first run, and not in the second.

namespace konductor::kondctl {
namespace {

bool may_be_on_primitive(const ClaimRequest& request, const std::string& claim) {
  return !request.kind->consumes() && claim.starts_with(claim_name_prefix(request.primitive.name));
}

boost::asio::awaitable<std::vector<core::Claim>> claims_of_callers(Session& session, const ClaimRequest& request,
                                                                   MonoTime until) {
  std::vector<core::Claim> held;
  for (const std::string& name : request.callers) {
    if (!may_be_on_primitive(request, name)) continue;
    const auto object = co_await session.async_send(kube::get(request.kind->claim_resource(), {request.claim.ns, name}),
                                                    "get " + name, until);
    auto claim = object ? core::parse_claim(*object, *request.kind) : std::unexpected(object.error());
    if (claim && claim->spec.primitive == request.primitive && core::holds(claim->status.phase))
      held.push_back(std::move(*claim));
  }
  co_return held;
}

bool waits_behind(const std::vector<core::Claim>& holders, const ClaimRequest& request, core::Primitive primitive,
                  kube::WallTime now) {
  auto object = compose_claim(request, now);  // never sent, so the server's metadata is made up
  object["metadata"].update({{"name", "inner"},
                             {"uid", "inner"},
                             {"resourceVersion", "1"},
                             {"creationTimestamp", kube::to_rfc3339(now + std::chrono::seconds{1})}});
  const auto inner = core::parse_claim(object, *request.kind);
  if (!inner) return false;
  std::vector<const core::Claim*> claims = {&*inner};
  for (const core::Claim& holder : holders) claims.push_back(&holder);
  primitive.ledger.reset();  // so that only `holders` count
  const auto verdicts = dry_run(claims, *request.kind, primitive, now);
  if (!verdicts) return false;
  const auto ends_the_wait = [&inner](const auto& claim_and_verdict) {
    return claim_and_verdict.first == &*inner && claim_and_verdict.second != core::VerdictKind::wait;
  };
  return std::ranges::none_of(*verdicts, ends_the_wait);
}

/// `object` is the primitive.
std::optional<ClaimOutcome> evaluate_reentry(Session& session, const ClaimRequest& request,
                                             const std::vector<core::Claim>& held, Result<nlohmann::json> object) {
  const std::string reason =
      fmt::format("its own caller holds {}, with the claim {}", subject_of(request), held.back().metadata.name.name);
  const auto primitive = object ? core::parse_primitive(std::make_shared<const nlohmann::json>(std::move(*object)))
                                : std::unexpected(object.error());
  if (!primitive) {
    session.console.note(fmt::format("this may wait for ever, because {}; {}", reason, primitive.error().detail));
    return std::nullopt;
  }
  const kube::WallTime now = session.client->server_now();
  if (!waits_behind(held, request, *primitive, now)) return std::nullopt;
  const bool waits_even_without_callers = waits_behind(/*holders=*/{}, request, *primitive, now);
  if (waits_even_without_callers) return std::nullopt;
  // Use the exit code that the command would have had without this check. An endless wait becomes a usage error.
  ExitCode code = session.options.claim.timeout ? ExitCode::timed_out : ExitCode::usage;
  if (!request.wait) code = request.tries_once ? ExitCode::timed_out : ExitCode::not_available;
  // A caller uses the very claim that this process would use, and two processes cannot share a claim.
  if (std::ranges::contains(request.callers, request.claim.name)) code = ExitCode::usage;
  return ClaimOutcome{code,
                      fmt::format("this can never be granted, because {}. Claims are not reentrant: take all that the "
                                  "work needs in the outer one",
                                  reason),
                      std::nullopt};
}

}  // namespace

boost::asio::awaitable<std::optional<ClaimOutcome>> async_refusal_of_reentry(Session& session,
                                                                             const ClaimRequest& request) {
  const MonoTime until = session.deadline(Session::default_timeout);
  const auto held = co_await claims_of_callers(session, request, until);
  if (held.empty()) co_return std::nullopt;
  auto object = co_await session.async_send(kube::get(request.kind->primitive_resource(), request.primitive),
                                            describe_operation(Operation::get_primitive, request), until);
  co_return evaluate_reentry(session, request, held, std::move(object));
}

}  // namespace konductor::kondctl
