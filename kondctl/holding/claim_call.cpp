#include "kondctl/holding/claim_call.hpp"

#include "kondctl/holding/reentry.hpp"
#include "kondctl/os/name_lock.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

namespace {

/// Reserves the claim that the step begins to use. If another process of this holder in the same Pod or on the same
/// machine has reserved it, the step becomes an error.
void reserve_claim(NameLock& lock, ClaimStep& step, const std::string& ns) {
  if (!step.claim) return;
  const auto taken = lock.take("konductor/" + *step.claim);
  if (taken && *taken) return;
  const std::string name = fmt::format("the claim {}/{}", ns, step.claim_name);
  const std::string why =
      taken ? name + " is in use by another process of this holder: use --slot NAME to give each process its own claim"
            : name + " cannot be locked for this process: " + taken.error().detail;
  step = {};
  step.finish = ClaimOutcome{ExitCode::usage, why, std::nullopt};
}

/// Returns the end of the note about a claim that was taken over. Empty if this command does not release it.
std::string_view when_released(const ActionOptions& options) {
  const HoldingOptions& holding = options.claim.holding;
  if (options.action == core::Action::acquire) return {};
  if (holding.keep) return options.with.empty() ? "" : "unless all claims are granted";
  const bool can_keep = !holding.stdio && !options.kind->holders_report && options.with.empty();
  return can_keep ? "at the end; --keep leaves it held" : "at the end";
}

}  // namespace

ClaimCall::ClaimCall(Session& session, ClaimPlan plan) : Call(session), plan_(std::move(plan)) {
  for (RequiredClaim& need : plan_.needs) {
    // A lock takes a file, and no other process can find the random name of a claim with a process label.
    const auto lock = need.request.process.empty() ? std::make_shared<NameLock>() : nullptr;
    need.inspect = [this, lock, ns = need.request.claim.ns, of_host = std::move(need.inspect)](ClaimStep& step) {
      if (lock) reserve_claim(*lock, step, ns);
      if (of_host) of_host(step);
      inspect(step, ns);
    };
  }
}

void ClaimCall::begin() {
  if (plan_.needs.front().request.callers.empty()) return ask();
  spawn(ask_unless_reentered());
}

boost::asio::awaitable<void> ClaimCall::ask_unless_reentered() {
  for (const RequiredClaim& need : plan_.needs) {
    const auto refusal = co_await async_refusal_of_reentry(session(), need.request);
    if (has_ended()) co_return;
    if (!refusal) continue;
    session().console.error(refusal->message);
    co_return end_without_grant(refusal->code);
  }
  ask();
}

void ClaimCall::ask() {
  tenure_.emplace(std::move(plan_.needs), plan_.stop, plan_.started);
  tell(Woken{});
}

void ClaimCall::inspect(ClaimStep& step, const std::string& ns) {
  const ActionOptions& options = session().options;
  // The callers of the other verbs would take exit code 0 for a grant.
  const bool can_skip_work = options.action == core::Action::run || options.claim.holding.stdio;
  if (step.finish && !can_skip_work) step.finish->is_done_already = false;
  on_asking(step);
  if (!step.finish || !step.finish->grant) return;
  const ClaimOutcome::Grant& grant = *step.finish->grant;
  session().console.detail(fmt::format("granted claim {}/{}, token {}", ns, grant.claim, grant.token));
  if (const std::string_view when = when_released(options); grant.adopted && !grant.is_used_up && !when.empty())
    step.notes.push_back(
        {fmt::format("took over the claim {}/{} of this holder, and releases it {}", ns, grant.claim, when)});
}

MachineStep ClaimCall::resume(const MachineEvent& event, Now now) {
  if (!tenure_) {
    if (const auto* signalled = std::get_if<Signalled>(&event))
      end(signalled->signal == Signal::interrupt ? ExitCode::interrupted : ExitCode::terminated);
    return {};
  }
  HoldingSessionStep step = tenure_->resume(event, now);
  for (const ErrorCause& cause : step.causes) session().console.add_cause(cause);
  for (std::string& error : step.errors) step.notes.push_back({std::move(error), Topic::error});
  // The work's own output comes after the notes about its wait.
  if (step.granted)
    for (const Note& note : std::exchange(step.notes, {})) session().console.note(note.text, note.topic);
  for (const HoldNotice& notice : step.notices) {
    is_lost_ = !notice.allows_work() && notice.state != HoldNotice::State::expiring;
    on_notice(notice);
  }
  step.wake_at = earlier(step.wake_at, on_time(now.mono));
  if (step.finish) end_without_grant(*step.finish);
  if (step.released) end(exit_code(), *step.released);
  return std::move(static_cast<MachineStep&>(step));
}

void ClaimCall::release(WorkEnded work) {
  tenure_->release(work);
  tell(Woken{});
}

void ClaimCall::end_without_grant(ExitCode code) {
  end(code == ExitCode::not_available ? static_cast<ExitCode>(session().options.claim.conflict_exit_code) : code);
}

std::vector<GrantedClaim> ClaimCall::granted() const {
  const ActionOptions& main = session().options;
  std::vector<GrantedClaim> all;
  for (std::size_t i = 0; i <= main.with.size(); ++i) {
    const ActionOptions& one = i == 0 ? main : main.with[i - 1];
    const kube::NamespacedName primitive{one.name_ns.empty() ? session().ns() : one.name_ns, one.name};
    for (const GrantedClaim& claim : claims().granted())
      if (claim.request.kind == one.kind && claim.request.primitive == primitive) all.push_back(claim);
  }
  return all;
}

}  // namespace konductor::kondctl
