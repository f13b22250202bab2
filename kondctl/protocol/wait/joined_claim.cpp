#include "kondctl/protocol/wait/joined_claim.hpp"

#include "kondctl/protocol/wait/wait_messages.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

constexpr Duration first_pause_if_waiting = std::chrono::seconds{1};
constexpr Duration first_pause_if_only_joining = std::chrono::milliseconds{50};
constexpr Duration max_pause = std::chrono::minutes{5};

}  // namespace

JoinedClaim::JoinedClaim(bool waits) : pause_(waits ? first_pause_if_waiting : first_pause_if_only_joining) {}

JoinedClaim::Next JoinedClaim::on_poll(const Result<nlohmann::json>& response, const WaitRequest& request, bool served,
                                       MonoTime now) {
  pause_ = std::min(pause_ * 2, max_pause);
  poll_at_ = now + pause_;
  const Result<ClaimSnapshot> view =
      response ? parse_claim_snapshot(*response, *request.kind) : std::unexpected(response.error());
  if (!view) {
    if (view.error().code == Errc::not_found) return Gone{};
    if (view.error().code != Errc::forbidden) return {};
    poll_at_.reset();  // RBAC forbids the GET, so assume that the claim counts
    return request.wait ? Next{} : WaitEnd{};
  }
  if (core::is_terminal(view->claim.status.phase))
    return WaitEnd{ExitCode::refused, explain_refused_join(request, *view), view->cause()};
  if (!request.wait && is_certain_to_count(*view, request, served)) return WaitEnd{};
  if (!view->claim.participant.empty()) return {};  // the operator knows which participant this is
  // The operator may have written on the claim why it cannot identify the participant. A command that only joins then
  // fails. A command that waits prints each new problem once, and continues.
  auto problem = find_participant_problem(*response);
  if (!problem) return {};
  if (!request.wait)
    return WaitEnd{ExitCode::refused,
                   fmt::format("{} does not count this Pod: {}", subject_of(request), *problem),
                   {ErrorReason::pod_not_found}};
  if (*problem == last_note_) return {};
  last_note_ = *problem;
  return std::move(*problem);
}

bool is_certain_to_count(const ClaimSnapshot& view, const WaitRequest& request, bool served) {
  return request.kind->participant_field.empty() || !view.claim.participant.empty() || served;
}

}  // namespace konductor::kondctl
