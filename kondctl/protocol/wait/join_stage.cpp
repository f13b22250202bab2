#include "kondctl/protocol/wait/join_stage.hpp"

#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/protocol/wait/wait_messages.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

ExistingClaim evaluate_participant(const json& object, const ClaimSnapshot& view, const WaitRequest& request,
                                   const kube::ObjectMeta& primitive) {
  using Use = ExistingClaim::Use;
  // The claim may have joined an earlier primitive of this name. The caller then reads the primitive again to find out.
  if (!request.join->crosses_namespaces() && !belongs_to_primitive(view.claim, primitive))
    return {Use::unclear, {}, {}};
  if (core::is_terminal(view.claim.status.phase)) return {Use::replace, {}, {}};
  const std::string differs = difference_ignoring_pod(object, *request.join);
  if (differs.empty()) return {Use::adopt, {}, {}};
  return {Use::refuse, ExitCode::failed,
          fmt::format("the same participant has already joined {} with claim {}, which has a different {}",
                      subject_of(request), view.claim.metadata.name.name, differs)};
}

}  // namespace

Operation JoinStage::begin(const WaitRequest& request, const kube::ObjectMeta& primitive) {
  const core::Claim* unclear = creator_.unclear();
  if (unclear == nullptr) return ClaimCreator::first_operation(*request.join);
  return creator_.resolve(belongs_to_primitive(*unclear, primitive));
}

kube::Request JoinStage::compose_request(Operation op, const WaitRequest& request, const kube::ObjectMeta& primitive,
                                         bool is_open, kube::WallTime now) {
  const ClaimRequest& claim = *request.join;
  if (op != Operation::create) return creator_.request_for(op, claim);
  is_create_in_flight_ = true;
  json object = compose_counted_claim(claim, primitive.uid, creator_.requested_at(now));
  // A claim for a round is never marked as late, because a restarted participant may repeat a round.
  if (request.awaits_warning && is_open && !request.round)
    object["metadata"]["annotations"][core::late_annotation] = "true";
  return kube::strict(kube::create(request.kind->claim_resource(), claim.claim.ns, object));
}

JoinStage::Next JoinStage::on_response(Operation op, const Result<json>& response, WaitRequest& request,
                                       const kube::ObjectMeta& primitive) {
  is_create_in_flight_ = false;
  const auto evaluate = [&](const json& object, const ClaimSnapshot& view) {
    return evaluate_participant(object, view, request, primitive);
  };
  ClaimCreator::Next next = creator_.on_response(op, response, *request.join, evaluate);
  if (auto* own = std::get_if<OwnClaim>(&next)) {
    const core::Claim& claim = own->view.claim;
    const bool adopted = own->origin == OwnClaim::Origin::adopted;
    if (!core::is_terminal(claim.status.phase))
      joined_ = WaitOutcome::Joined{claim.metadata.uid, adopted, claim.metadata.name.name};
    return std::move(*own);
  }
  if (const auto* follow_up = std::get_if<NextOperation>(&next)) return *follow_up;
  if (const auto* refused = std::get_if<ClaimCreator::Refused>(&next)) return WaitEnd{refused->code, refused->message};
  const auto& failed = std::get<ClaimCreator::Failed>(next);
  if (!is_retryable(failed.error.code)) return end_by_error(failed.error, request);
  return NextOperation{failed.next, failed.error};
}

std::string JoinStage::what_stays(const WaitRequest& request) const {
  if (!request.join) return {};
  const std::string claim = kube::to_string(request.join->claim);
  if (joined_ && request.wait) return fmt::format("; the claim {} stays, and still counts", claim);
  if (joined_) return fmt::format("; the claim {} stays, and is counted if its Pod is still there then", claim);
  if (is_create_in_flight_ || creator_.may_have_created())
    return fmt::format("; kondctl does not know whether the claim {} was created", claim);
  return "; nothing has joined";
}

WaitEnd JoinStage::end_by_error(const Error& error, const WaitRequest& request) const {
  // A create has no resourceVersion to conflict with. So the conflict has another source, such as a ResourceQuota.
  const ExitCode code = error.code == Errc::conflict ? ExitCode::refused : exit_code_for(error);
  const std::string& ns = request.join ? request.join->claim.ns : request.primitive.ns;
  std::string message = message_with_advice(error, *request.kind, ns);
  if (joined_ || creator_.may_have_created()) message += what_stays(request);
  return {code, std::move(message), error.cause};
}

WaitEnd JoinStage::end_by_signal(Signal signal, const WaitRequest& request) const {
  const std::string circumstances = while_waiting(request) + what_stays(request);
  if (signal == Signal::terminate) return {ExitCode::terminated, "terminated " + circumstances};
  return {ExitCode::interrupted, "interrupted " + circumstances};
}

}  // namespace konductor::kondctl
