#include "kondctl/holding/parent_call.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::kondctl {

void ParentCall::finish(WorkEnded work) {
  // Signal::interrupt withdraws a waiting claim. Signal::terminate would leave the claim queued for a restarted
  // process, which could not find the claim, because its name is random.
  if (!was_granted()) return dispatch(Signalled{Signal::interrupt});
  // The work has ended, so the parent must get no signal, not even after a later notice.
  signal_ = 0;
  parent_.cancel_signal(id_);
  release(work);
}

void ParentCall::on_acquire_step(const ClaimStep& step) {
  if (!step.waiting.empty()) parent_.say(id_, {{"event", "waiting"}, {"message", step.waiting}});
  if (step.finish) retry_after_s_ = std::max(retry_after_s_, step.finish->retry_after_s);
  if (step.finish && step.finish->is_done_already)
    parent_.say(id_, {{"event", "done"}, {"message", step.finish->message}});
}

// With --signal-parent, each notice but `overdue` moves the time at which the guard process signals the parent. So the
// work stops before the claims expire, even if kondctl is frozen.
void ParentCall::on_notice(const HoldNotice& notice) {
  if (notice.state == HoldNotice::State::overdue) {
    if (signal_ != 0) parent_.signal_now(signal_);
    return parent_.cancel_signal(id_);
  }
  nlohmann::json line = nlohmann::json::object();
  if (notice.state == HoldNotice::State::granted) {
    const std::vector<GrantedClaim> all = granted();
    line = grants_to_json(all);
    line["claimNamespace"] = all.front().request.claim.ns;
    if (std::ranges::all_of(all, &ClaimOutcome::Grant::is_used_up, &GrantedClaim::grant)) {
      line.update({{"event", "granted"}, {"usedUp", true}});
      parent_.say(id_, std::move(line));
      return end(ExitCode::done);  // nothing is held, so nothing is left to renew or release
    }
  }
  Console& console = session().console;
  if (signal_ != 0)
    if (const auto ok = parent_.signal_at(id_, notice.times.guard, signal_); !ok)
      console.note("warning: " + ok.error().detail, Topic::setup);
  line.update(line_fields(notice));
  parent_.say(id_, std::move(line));
  if (notice.allows_work() || notice.message == last_error_) return;
  last_error_ = notice.message;
  console.error(notice.message);
}

}  // namespace konductor::kondctl
