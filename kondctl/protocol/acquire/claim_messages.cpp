#include "kondctl/protocol/acquire/claim_messages.hpp"

#include "core/decision/decision.hpp"
#include "core/model/released_messages.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

namespace {

using core::Phase;

/// Returns whether the operator has not decided on the claim because the primitive is not ready.
bool is_held_up(const ClaimContext& known, const ClaimSnapshot& view) {
  return view.may_be_undecided() && !known.not_ready.empty();
}

/// Returns whether others hold the primitive, and the claim has only the operator's default message.
bool waits_for_holders(const ClaimContext& known, const ClaimSnapshot& view) {
  return !known.occupancy.usage.empty() && view.message == core::default_wait_message;
}

/// Says why there is no grant yet. `view` is the existing claim, or null.
std::string why_not_yet(const ClaimContext& known, const ClaimSnapshot* view, bool asking) {
  if (known.last_error) return known.last_error->detail;
  if (view != nullptr) return why_waiting_now(known, *view);
  if (!known.used_elsewhere.empty()) return known.used_elsewhere;
  return asking ? "no answer from " + known.settings.server_description : std::string{};
}

}  // namespace

std::string subject_of(const ClaimRequest& request) {
  return request.kind->names.singular + " " + kube::to_string(request.primitive);
}

std::string describe_operation(Operation op, const ClaimRequest& request) {
  const std::string claims = to_string(request.kind->claim_resource());
  const std::string claim = claims + " " + kube::to_string(request.claim);
  switch (op) {
    case Operation::look_up:
    case Operation::look_again:
      return "get " + to_string(request.kind->primitive_resource()) + " " + kube::to_string(request.primitive);
    case Operation::identify: return "create selfsubjectreviews.authentication.k8s.io";
    case Operation::search:
      return "get " + claims + " " + kube::to_string(kube::NamespacedName{request.claim.ns, request.reserved_name});
    case Operation::create: return "create " + claim;
    case Operation::remove:
    case Operation::withdraw: return "delete " + claim;
    case Operation::renew: return "renew " + claim;
    case Operation::report: return "patch " + claim;
    case Operation::list: return "list " + claims;
    case Operation::inspect:
    case Operation::refresh: break;
  }
  return "get " + claim;
}

std::string why_silent(const ClaimContext& known) {
  if (!known.not_ready.empty()) return subject_of(known.request) + " is not ready: " + known.not_ready;
  return "no operator has answered yet";
}

std::string why_waiting(const ClaimContext& known, const ClaimSnapshot& view) {
  if (view.claim.status.phase == Phase::granted) return "it was granted, but no renewal was answered in time";
  if (is_held_up(known, view)) return why_silent(known);
  if (waits_for_holders(known, view)) return "in use";
  if (!view.why().empty()) return view.why();
  return view.has_status ? core::default_wait_message : why_silent(known);
}

std::string why_waiting_now(const ClaimContext& known, const ClaimSnapshot& view) {
  const Occupancy& found = known.occupancy;
  if (found.holders.empty() || !known.is_occupancy_fresh() || view.claim.status.phase != Phase::pending ||
      is_held_up(known, view))
    return why_waiting(known, view);
  return fmt::format("{}; {}", waits_for_holders(known, view) ? found.usage : why_waiting(known, view), found.holders);
}

std::string progress_words(const ClaimContext& known, const ClaimSnapshot& view, const std::string& why,
                           const std::string& place) {
  if (view.claim.status.reason.ends_with("NotFound")) return why + "; waiting for it to be created";
  if (view.claim.status.reason == core::not_available) return why + "; waiting for that to change";
  return "waiting for " + subject_of(known.request) + ": " + why + (place.empty() ? "" : "; " + place);
}

std::string shared_claim_warning(const ClaimRequest& request) {
  const char* who = request.pod ? "Pod" : "holder";
  return fmt::format(
      "this {} already held {}. Its processes share that claim and do not exclude each other: use --slot NAME to give "
      "each its own claim",
      who, subject_of(request));
}

std::string how_to_release(const ClaimRequest& request) {
  return "`" + release_command(*request.kind, request.primitive, request.claim) + "` releases it";
}

std::string what_stays(const ClaimRequest& request, const ClaimSnapshot& view) {
  return fmt::format("the claim {} existed before and stays {}: {}", kube::to_string(request.claim),
                     to_string(view.claim.status.phase), how_to_release(request));
}

ClaimOutcome failure(const Error& error) {
  return {.code = exit_code_for(error), .message = message_with_advice(error), .cause = error.cause};
}

ClaimOutcome decided_against(const ClaimRequest& request, const ClaimSnapshot& view, const std::string& holders) {
  const core::Claim& claim = view.claim;
  const std::string subject = subject_of(request);
  const std::string why = view.because();
  if (claim.status.phase != Phase::denied) {
    return {ExitCode::refused,
            "the claim " + claim.metadata.name.name + " became " + std::string(to_string(claim.status.phase)) +
                " while waiting for " + subject + why,
            std::nullopt};
  }
  if (core::is_done_already(claim, *request.kind))
    return {ExitCode::refused, "nothing to do for " + subject + why, std::nullopt, true};
  if (claim.status.reason == request.kind->names.kind + core::not_found_suffix) {
    return {ExitCode::no_such_object, fmt::format("{}; create it, or check the name and the namespace", view.why()),
            std::nullopt};
  }
  if (claim.status.reason == core::not_available) {
    return {ExitCode::no_such_object,
            fmt::format("{}; check the name, or ask the owner of namespace {}", view.why(), request.primitive.ns),
            std::nullopt};
  }
  if (!request.wait && claim.status.reason == core::not_now) {
    return not_available_now(
        request, holders.empty() ? why : fmt::format("{}; its {} is {}", why, request.kind->identity_field, holders));
  }
  const std::string advice = claim.status.reason == core::exceeds_limit ? "; " + exceeding_advice(*request.kind) : "";
  return {ExitCode::refused, subject + " refused the claim" + why + advice, std::nullopt};
}

ClaimOutcome not_available_now(const ClaimRequest& request, const std::string& because) {
  return {.code = ExitCode::not_available,
          .message = subject_of(request) + " is not available now" + because + " (--wait waits for it)",
          .cause = {ErrorReason::would_wait}};
}

ClaimOutcome deleted_by_somebody(const ClaimRequest& request) {
  return {.code = ExitCode::failed,
          .message = "somebody deleted the claim " + kube::to_string(request.claim) + " while it waited for " +
                     subject_of(request),
          .cause = {ErrorReason::claim_deleted}};
}

ClaimOutcome out_of_patience(const ClaimContext& known, const ClaimSnapshot* view) {
  const std::string span = kube::to_string(known.settings.patience);
  const std::string subject = subject_of(known.request);
  if (view != nullptr && view->claim.status.phase == Phase::granted) {
    return {ExitCode::unreachable, "no answer within " + span + ": " + why_not_yet(known, view, false), std::nullopt};
  }
  if (view != nullptr && view->has_status && !is_held_up(known, *view)) {
    return {ExitCode::not_available, subject + " is not available now: " + why_not_yet(known, view, false),
            std::nullopt};
  }
  if (known.last_error) {
    return {ExitCode::unreachable, "no answer within " + span + ": " + known.last_error->detail, std::nullopt};
  }
  if (view == nullptr) {
    return {ExitCode::unreachable, "no answer from " + known.settings.server_description + " within " + span,
            std::nullopt};
  }
  const std::string why =
      known.not_ready.empty() ? "is `konductor` running?" : subject + " is not ready: " + known.not_ready;
  return {ExitCode::unreachable, "no operator answered within " + span + ": " + why, std::nullopt};
}

ClaimOutcome timed_out(const ClaimContext& known, const ClaimSnapshot* view, bool asking) {
  const std::string why = why_not_yet(known, view, asking);
  return {ExitCode::timed_out,
          "timed out after " + kube::to_string(*known.settings.deadline - known.started + known.settings.waited) +
              " waiting for " + subject_of(known.request) + (why.empty() ? "" : ": " + why),
          std::nullopt};
}

}  // namespace konductor::kondctl
