#include "kondctl/protocol/wait/joined_claim.hpp"

#include "kondctl/protocol/wait/wait_messages.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {

namespace {

constexpr Duration first_look = std::chrono::seconds{1};
constexpr Duration first_look_for_participant = std::chrono::milliseconds{50};
constexpr Duration longest_pause = std::chrono::minutes{5};

}  // namespace

ExistingClaim evaluate_participant(const nlohmann::json& object, const ClaimSnapshot& view, const WaitRequest& request,
                                   const kube::ObjectMeta& primitive) {
  using Use = ExistingClaim::Use;
  if (!request.join->crosses_namespaces() && !belongs_to_primitive(view.claim, primitive))
    return {Use::unclear, {}, {}};
  if (core::is_terminal(view.claim.status.phase)) return {Use::replace, {}, {}};
  const std::string differs = difference_of_joining(object, *request.join);
  if (differs.empty()) return {Use::adopt, {}, {}};
  return {Use::refuse, ExitCode::failed,
          fmt::format("the same participant has already joined {} with claim {}, which has a different {}",
                      subject_of(request), view.claim.metadata.name.name, differs)};
}

JoinedClaim::JoinedClaim(bool waits) : pause_(waits ? first_look : first_look_for_participant) {}

JoinedClaim::Next JoinedClaim::on_look(const Result<nlohmann::json>& answer, const WaitRequest& request, bool served,
                                       MonoTime now) {
  pause_ = std::min(pause_ * 2, longest_pause);
  look_at_ = now + pause_;
  const Result<ClaimSnapshot> view = answer ? parse_claim_snapshot(*answer, *request.kind) : answer.error();
  if (!view) {
    if (view.error().code == Errc::not_found) return Gone{};
    if (view.error().code != Errc::forbidden) return {};
    look_at_.reset();
    return request.wait ? Next{} : End{};
  }
  if (core::is_terminal(view->claim.status.phase))
    return End{ExitCode::refused, why_refused(request, *view), view->cause()};
  if (!request.wait && is_certain(*view, request, served)) return End{};
  if (!view->claim.participant.empty()) return {};
  std::string why = why_unresolved(*answer);
  if (!request.wait && !why.empty()) {
    return End{
        ExitCode::refused, subject_of(request) + " does not count this Pod: " + why, {ErrorReason::pod_not_found}};
  }
  if (why.empty() || why == said_) return {};
  said_ = why;
  return why;
}

bool is_certain(const ClaimSnapshot& view, const WaitRequest& request, bool served) {
  return request.kind->participant_field.empty() || !view.claim.participant.empty() || served;
}

}  // namespace konductor::kondctl
