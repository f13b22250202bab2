#include "kondctl/holding/sidecar_call.hpp"

#include <csignal>
#include <utility>

// The state goes from `waiting` to `held`, and a signal then leads to `releasing`. A HoldNotice can lead to three
// further states:
// - In the state `expiring`, a late renewal leads back to `held`.
// - In the states `revoking` and `lost`, the other processes have until the notice's `ends_at` to stop, and on_time()
//   then releases the claims.
//
// The ready file exists, and /readyz succeeds, only in the state `held`. release({}) reports no success, because
// kondctl does not know how the work of the other processes has ended.

namespace konductor::kondctl {

SidecarCall::SidecarCall(Session& session, ClaimPlan plan, OnGrant on_grant)
    : ClaimCall(session, std::move(plan)),
      options_(session.options.claim.holding),
      on_grant_(std::move(on_grant)),
      ready_file_(options_.ready_file) {}

Result<void> SidecarCall::open() {
  if (!options_.ready_file.empty())
    if (const auto cleared = ready_file_.clear(); !cleared)
      return std::unexpected(prefixed("--ready-file: ", cleared.error()));
  if (options_.probe_address.empty() || options_.probe_address == "off") return {};
  auto probe = kube::ProbeServer::listen(session().io.get_executor(), options_.probe_address,
                                         std::bind_front(&SidecarCall::probe_response, this), "--probe-address");
  if (!probe) return std::unexpected(probe.error());
  probe_ = std::move(*probe);
  session().console.detail("probes on port " + std::to_string(probe_->port()));
  return {};
}

void SidecarCall::on_notice(const HoldNotice& notice) {
  // A further notice can only move the release to an earlier time.
  if (state_ == State::revoking || state_ == State::lost) release_at_ = earlier(release_at_, notice.ends_at);
  if (state_ != State::waiting && !is_held()) return;  // a claim that is lost or being released never comes back
  if (notice.allows_work()) {
    set_state(State::held);
    // If set_state() could not write the ready file, it has begun the release, and is_held() is false.
    if (notice.state == HoldNotice::State::granted && is_held()) on_grant_(granted());
    return;
  }
  if (notice.state == HoldNotice::State::expiring) {
    set_state(State::expiring);
  } else {
    set_state(notice.state == HoldNotice::State::revoking ? State::revoking : State::lost);
    release_at_ = notice.ends_at;
  }
  session().console.error(notice.message);
}

std::optional<MonoTime> SidecarCall::on_time(MonoTime now) {
  if (now < release_at_.value_or(MonoTime::max())) return release_at_;
  release_at_.reset();
  release({});
  return std::nullopt;
}

void SidecarCall::on_signal(int number) {
  if (state_ == State::waiting) return ClaimCall::on_signal(number);
  // Kubernetes signals all containers of a Pod at once, and the others can work on after their sidecar has exited.
  const bool is_sidecar = granted().front().request.keeper == Keeper::sidecar;
  const bool keeps = options_.keep || (is_sidecar && number != SIGINT);
  // In the later states a release is already planned or running. Ctrl-C then exits without waiting for it, and any
  // other signal starts it at once.
  const bool skips_release = is_held() ? keeps : number == SIGINT;
  if (is_held()) set_state(State::releasing);
  if (skips_release) return end(exit_code());
  release({});
}

void SidecarCall::set_state(State state) {
  if (state == state_) return;
  state_ = state;
  if (options_.ready_file.empty()) return;
  if (state != State::held) return ready_file_.remove();
  const ClaimOutcome::Grant grant = granted().front().grant;
  std::string content = grant.claim + "\n";
  if (!grant.given.empty()) content += grant.given + "\n";
  const auto written = ready_file_.write(content);
  if (written) return;
  // Without the file the other processes cannot know that the claim is held, so kondctl releases the claim and fails.
  session().console.error(written.error().detail);
  failure_ = exit_code_for(written.error());
  state_ = State::releasing;
  release({});
}

kube::ProbeResponse SidecarCall::probe_response(std::string_view path) const {
  if (path == "/healthz") return {.status = 200, .body = "ok\n"};
  if (path != "/readyz") return {.status = 404, .body = "not found: use /healthz or /readyz\n"};
  switch (state_) {
    case State::held: return {.status = 200, .body = "held\n"};
    case State::waiting: return {.status = 503, .body = "waiting\n"};
    case State::expiring: return {.status = 503, .body = "held, but could not be renewed in time\n"};
    case State::revoking: return {.status = 503, .body = "asked to leave\n"};
    case State::lost: return {.status = 503, .body = "lost\n"};
    case State::releasing: break;
  }
  return {.status = 503, .body = "releasing\n"};
}

}  // namespace konductor::kondctl
