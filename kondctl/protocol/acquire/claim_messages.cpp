#include "kondctl/protocol/acquire/claim_messages.hpp"

#include "core/decision/decision.hpp"
#include "core/model/reasons.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

// The messages are built from three inputs:
// - `request` is the claim that the user wants. `request.tries_once` means --wait with --timeout 0.
// - `view` is the claim as it was last seen. `has_status` means that an operator has written its status. why() is the
//   operator's explanation of the phase, and because() is the same text after a colon. may_be_undecided() means that
//   the claim has only the reason Queued, which the operator also writes before its first decision.
// - `context` is what ClaimMachine has learned (claim_context.hpp). `not_ready` says why the primitive is not Ready,
//   and `last_error` why the last API request failed. `occupancy` has the primitive's holders, and its usage as text,
//   such as "2 of 2 in use". `other_host_message` is set while the same holder uses the claim on another host.

namespace konductor::kondctl {
namespace {

using core::Phase;

/// Returns whether the operator has not decided on the claim because the primitive is not ready.
bool awaits_readiness(const ClaimContext& context, const ClaimSnapshot& view) {
  return view.may_be_undecided() && !context.not_ready.empty();
}

/// Returns whether others hold the primitive, and the claim has only the operator's default message.
bool waits_for_holders(const ClaimContext& context, const ClaimSnapshot& view) {
  return !context.occupancy.usage.empty() && view.claim.status.has_default_message;
}

/// Says why there is no grant yet. `view` is the existing claim, or null.
std::string explain_delay(const ClaimContext& context, const ClaimSnapshot* view, bool in_flight) {
  if (context.last_error) return context.last_error->detail;
  if (view != nullptr) return explain_current_wait(context, *view);
  if (!context.other_host_message.empty()) return context.other_host_message;
  return in_flight ? "no answer from " + context.settings.server_description : std::string{};
}

}  // namespace

std::string subject_of(const ClaimRequest& request) {
  return request.kind->names.singular + " " + kube::to_string(request.primitive);
}

std::string describe_operation(Operation op, const ClaimRequest& request) {
  const std::string claims = to_string(request.kind->claim_resource());
  const std::string claim = claims + " " + kube::to_string(request.claim);
  const std::string primitive =
      to_string(request.kind->primitive_resource()) + " " + kube::to_string(request.primitive);
  switch (op) {
    case Operation::get_primitive:
    case Operation::recheck_primitive:
    case Operation::read_closing: return "get " + primitive;
    case Operation::list_closing: return "list " + primitive;
    case Operation::identify: return "create selfsubjectreviews.authentication.k8s.io";
    case Operation::get_reserved:
      return fmt::format("get {} {}", claims,
                         kube::to_string(kube::NamespacedName{request.claim.ns, request.reserved_name}));
    case Operation::create: return "create " + claim;
    case Operation::delete_existing:
    case Operation::withdraw: return "delete " + claim;
    case Operation::renew: return "renew " + claim;
    case Operation::report: return "patch " + claim;
    case Operation::list: return "list " + claims;
    case Operation::get_existing:
    case Operation::refresh: break;
  }
  return "get " + claim;
}

std::string explain_missing_reply(const ClaimContext& context) {
  if (!context.not_ready.empty())
    return fmt::format("{} is not ready: {}", subject_of(context.request), context.not_ready);
  return "no operator has answered yet";
}

std::string explain_wait(const ClaimContext& context, const ClaimSnapshot& view) {
  // A granted claim is still awaited only while kondctl renews it before its first use.
  if (view.claim.status.phase == Phase::granted) return "it was granted, but no renewal was answered in time";
  if (awaits_readiness(context, view)) return explain_missing_reply(context);
  if (waits_for_holders(context, view)) return "in use";
  if (!view.why().empty()) return view.why();
  return view.has_status ? core::default_wait_message : explain_missing_reply(context);
}

std::string explain_current_wait(const ClaimContext& context, const ClaimSnapshot& view) {
  const Occupancy& found = context.occupancy;
  const bool knows_holders = !found.holders.empty() && context.is_occupancy_fresh();
  const bool is_queued = view.claim.status.phase == Phase::pending && !awaits_readiness(context, view);
  if (!knows_holders || !is_queued || view.is_undecidable()) return explain_wait(context, view);
  const std::string why = waits_for_holders(context, view) ? found.usage : explain_wait(context, view);
  return fmt::format("{}; held by {}", why, found.holders.text(context.now.server));
}

std::string who_holds(const ClaimContext& context) {
  const Occupancy& found = context.occupancy;
  if (found.holders.empty()) return {};
  const std::string names = found.holders.text(context.now.server);
  // `found` then has only the holders that share the claim's identity, such as its key.
  if (found.is_of_identity) return fmt::format("its {} is held by {}", context.request.kind->identity_field, names);
  if (found.holders.count == 1) return fmt::format("its holder is {}", names);
  return fmt::format("its holders are {}", names);
}

std::string progress_message(const ClaimContext& context, const ClaimSnapshot& view, const std::string& why,
                             const std::string& position) {
  // With these two reasons the primitive is missing, or is not shared with the claim's namespace.
  if (view.claim.status.reason.ends_with(core::not_found_suffix)) return why + "; waiting for it to be created";
  if (view.claim.status.reason == core::not_available) return why + "; waiting for that to change";
  const std::string subject = subject_of(context.request);
  if (position.empty() || view.is_undecidable()) return fmt::format("waiting for {}: {}", subject, why);
  // A kind that `closes` grants only while its primitive is open. `position` then has the same reason as `why`, and
  // also says when the primitive opens.
  if (context.request.kind->closes) return fmt::format("waiting for {}: {}", subject, position);
  return fmt::format("waiting for {}: {}; {}", subject, why, position);
}

std::string shared_claim_warning(const ClaimRequest& request) {
  const char* who = request.pod ? "Pod" : "holder";
  return fmt::format(
      "this {} already held {}. Its processes share that claim and do not exclude each other: use --slot NAME to give "
      "each its own claim",
      who, subject_of(request));
}

ClaimOutcome used_by_other_script(const ClaimRequest& request, const ClaimSnapshot& view) {
  const std::string pid = kube::one_line(view.script.substr(0, view.script.find('/')));
  return {ExitCode::usage,
          fmt::format("the claim {} is in use by another script of this container, process {}: use --slot NAME to give "
                      "each script its own claim",
                      kube::to_string(request.claim), pid)};
}

std::string how_to_release(const ClaimRequest& request) {
  return fmt::format("`{}` releases it", release_command(*request.kind, request.primitive, request.claim));
}

std::string what_stays(const ClaimRequest& request, const ClaimSnapshot& view) {
  return fmt::format("the claim {} existed before and stays {}: {}", kube::to_string(request.claim),
                     to_string(view.claim.status.phase), how_to_release(request));
}

ClaimOutcome failure(const Error& error) {
  return {.code = exit_code_for(error), .message = message_with_advice(error), .cause = error.cause};
}

std::string explain_unknown_closing(const ClaimRequest& request, const Error& error) {
  const std::string advice = error.code == Errc::forbidden ? "; ask for the permission to get, list and watch it" : "";
  return fmt::format("kondctl cannot tell when {} closes: {}{}", subject_of(request), error.detail, advice);
}

ClaimOutcome cannot_stop_at_closing(const ClaimRequest& request, const Error& error) {
  return {exit_code_for(error),
          fmt::format("--on-close stop is not possible, because {}", explain_unknown_closing(request, error))};
}

ClaimOutcome nothing_to_do(const ClaimRequest& request, const std::string& because) {
  return {ExitCode::refused, fmt::format("nothing to do for {}{}", subject_of(request), because),
          /*grant=*/std::nullopt,
          /*is_done_already=*/true};
}

ClaimOutcome outcome_of_refusal(const ClaimRequest& request, const ClaimSnapshot& view, const std::string& holders) {
  const core::Claim& claim = view.claim;
  const std::string subject = subject_of(request);
  const std::string why = view.because();
  if (claim.status.phase != Phase::denied)
    return {ExitCode::refused, fmt::format("the claim {} became {} while waiting for {}{}", claim.metadata.name.name,
                                           to_string(claim.status.phase), subject, why)};
  if (core::is_done_already(claim, *request.kind)) return nothing_to_do(request, why);
  if (claim.status.reason == request.kind->names.kind + core::not_found_suffix)
    return {ExitCode::no_such_object, fmt::format("{}; create it, or check the name and the namespace", view.why())};
  if (claim.status.reason == core::not_available)  // in another namespace: missing, or not shared with ours
    return {ExitCode::no_such_object,
            fmt::format("{}; check the name, or ask the owner of namespace {}", view.why(), request.primitive.ns)};
  // `not_now` is the reason for a claim that may not wait, and cannot be granted at once.
  if (!request.wait && claim.status.reason == core::not_now)
    return not_available_now(request, holders.empty() ? why : fmt::format("{}; {}", why, holders));
  const std::string advice = claim.status.reason == core::exceeds_limit ? "; " + over_limit_advice(*request.kind) : "";
  return {ExitCode::refused, fmt::format("{} refused the claim{}{}", subject, why, advice)};
}

ClaimOutcome not_available_now(const ClaimRequest& request, const std::string& because) {
  const char* const remedy = request.tries_once ? "a longer --timeout" : "--wait";
  return {.code = ExitCode::not_available,
          .message = fmt::format("{} is not available now{} ({} waits for it)", subject_of(request), because, remedy),
          .cause = {ErrorReason::would_wait}};
}

ClaimOutcome claim_was_deleted(const ClaimRequest& request) {
  return {.code = ExitCode::failed,
          .message = fmt::format("somebody deleted the claim {} while it waited for {}", kube::to_string(request.claim),
                                 subject_of(request)),
          .cause = {ErrorReason::claim_deleted}};
}

ClaimOutcome no_reply_in_time(const ClaimContext& context, const ClaimSnapshot* view) {
  const std::string timeout = kube::to_string(context.settings.reply_timeout);
  const std::string subject = subject_of(context.request);
  if (view != nullptr && view->claim.status.phase == Phase::granted)  // but its renewal got no response
    return {ExitCode::unreachable,
            fmt::format("no answer within {}: {}", timeout, explain_delay(context, view, /*in_flight=*/false))};
  if (view != nullptr && view->has_status && !awaits_readiness(context, *view))  // the operator has queued the claim
    return {ExitCode::not_available,
            fmt::format("{} is not available now: {}", subject, explain_delay(context, view, /*in_flight=*/false))};
  if (context.last_error)
    return {ExitCode::unreachable, fmt::format("no answer within {}: {}", timeout, context.last_error->detail)};
  if (view == nullptr)
    return {ExitCode::unreachable,
            fmt::format("no answer from {} within {}", context.settings.server_description, timeout)};
  if (context.not_ready.empty())
    return {ExitCode::unreachable, fmt::format("no operator answered within {}: is `konductor` running?", timeout)};
  return {ExitCode::unreachable,
          fmt::format("no operator answered within {}: {} is not ready: {}", timeout, subject, context.not_ready)};
}

ClaimOutcome timed_out(const ClaimContext& context, const ClaimSnapshot* view, bool in_flight) {
  const std::string why = explain_delay(context, view, in_flight);
  // This is the value of --timeout. `waited` is the part of it that had passed before this machine started.
  const std::string timeout = kube::to_string(*context.settings.deadline - context.started + context.settings.waited);
  std::string message = fmt::format("timed out after {} waiting for {}", timeout, subject_of(context.request));
  if (!why.empty()) message += ": " + why;
  return {ExitCode::timed_out, std::move(message)};
}

}  // namespace konductor::kondctl
