#include "kondctl/holding/claim_call.hpp"

#include "kondctl/holding/reentry.hpp"
#include "kondctl/os/name_lock.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <set>
#include <utility>

// A ClaimCall goes through these stages:
// 1. It refuses a reentry.
// 2. The HoldingSession acquires the claims. Each step of each claim passes through the hook `inspect`.
// 3. The subclass does its work, and learns from each HoldNotice whether the claims are still held.
// 4. The subclass calls release(), and the call ends when the HoldingSession has released the claims.

namespace konductor::kondctl {
namespace {

/// Takes a host-local lock on the claim that the step begins to use. If another process of this holder in the same Pod
/// or on the same machine has that lock, the step is replaced by an error.
void reserve_claim(NameLock& lock, ClaimStep& step, const std::string& ns) {
  if (!step.claim) return;
  const auto taken = lock.take("konductor/" + *step.claim);
  if (taken && *taken) return;
  const std::string name = fmt::format("the claim {}/{}", ns, step.claim_name);
  std::string why;
  if (taken) {
    why = fmt::format(
        "{} is in use by another process of this holder: use --slot NAME to give each process its own claim", name);
  } else {
    why = fmt::format("{} cannot be locked for this process: {}", name, taken.error().detail);
  }
  step = {};
  step.finish = ClaimOutcome{ExitCode::usage, why, std::nullopt};
}

/// Each read needs a connection of its own. That costs nothing if the watches of the claims need these connections
/// later. A lone `acquire` needs only one connection, and so does a command whose work is done already.
void read_ahead(const Session& session, const ClaimPlan& plan) {
  constexpr Duration max_age = std::chrono::seconds{5};  // long enough to get several free locks from far away
  const auto needs_one_connection = [](const RequiredClaim& required) {
    return required.settings.find_done || required.request.keeper == Keeper::nobody;
  };
  if (std::ranges::any_of(plan.claims, needs_one_connection)) return;
  std::set<kube::Request> planned;
  for (const RequiredClaim& required : plan.claims)
    for (const kube::Request& read : first_reads(required.request))
      if (planned.insert(read).second)
        session.reads().plan({.request = read, .timeout = required.settings.request_timeout, .max_age = max_age});
}

}  // namespace

ClaimCall::ClaimCall(Session& session, ClaimPlan plan) : Call(session), plan_(std::move(plan)) {
  for (RequiredClaim& required : plan_.claims) {
    // `kondctl serve` sets `process` on claims with a random name. They need no lock, which saves a file descriptor.
    const auto lock = required.request.process.empty() ? std::make_shared<NameLock>() : nullptr;
    required.inspect = [this, lock, ns = required.request.claim.ns, keeper = required.request.keeper,
                        outer_inspect = std::move(required.inspect)](ClaimStep& step) {
      if (lock) reserve_claim(*lock, step, ns);
      if (outer_inspect) outer_inspect(step);
      inspect(step, ns, keeper);
    };
  }
}

void ClaimCall::begin() {
  if (plan_.claims.front().request.callers.empty()) return start_acquiring();
  spawn(acquire_unless_reentrant());
}

boost::asio::awaitable<void> ClaimCall::acquire_unless_reentrant() {
  for (const RequiredClaim& required : plan_.claims) {
    const auto refusal = co_await async_refusal_of_reentry(session(), required.request);
    if (has_ended()) co_return;
    if (!refusal) continue;
    session().console.error(refusal->message);
    co_return end_without_grant(refusal->code);
  }
  start_acquiring();
}

void ClaimCall::start_acquiring() {
  if (!session().options.claim.holding.is_served) read_ahead(session(), plan_);  // `serve` has a cache instead
  holding_.emplace(std::move(plan_.claims), plan_.stop, plan_.started);
  dispatch(Woken{});
}

void ClaimCall::inspect(ClaimStep& step, const std::string& ns, Keeper keeper) {
  const ActionOptions& options = session().options;
  // Only `run` and --stdio can skip work that is done already. For other verbs, exit code 0 would look like a grant.
  const bool can_skip_work = options.action == core::Action::run || options.claim.holding.stdio;
  if (step.finish && !can_skip_work) step.finish->is_done_already = false;
  on_acquire_step(step);
  if (!step.finish || !step.finish->grant) return;
  const ClaimOutcome::Grant& grant = *step.finish->grant;
  session().console.detail(fmt::format("granted claim {}/{}, token {}", ns, grant.claim, grant.token));
  if (!grant.adopted || grant.is_used_up || keeper != Keeper::process || options.claim.holding.keep) return;
  if (grant.outlasts_command) {
    step.notes.push_back({fmt::format("uses the claim {}/{} of this holder, and leaves it held", ns, grant.claim)});
  } else {
    step.notes.push_back(
        {fmt::format("took over the claim {}/{} of this holder, and releases it at the end", ns, grant.claim)});
  }
}

MachineStep ClaimCall::resume(const MachineEvent& event, Now now) {
  if (!holding_) {  // the check for reentry still runs
    if (const auto* signalled = std::get_if<Signalled>(&event))
      end(signalled->signal == Signal::interrupt ? ExitCode::interrupted : ExitCode::terminated);
    return {};
  }
  HoldingSessionStep step = holding_->resume(event, now);
  for (const ErrorCause& cause : step.causes) session().console.add_cause(cause);
  for (std::string& error : step.errors) step.notes.push_back({std::move(error), Topic::error});
  // Print the notes about the wait before the work starts, so that they precede its output.
  if (step.granted)
    for (const Note& note : std::exchange(step.notes, {})) session().console.note(note.text, note.topic);
  if (step.closed) on_closing(*step.closed);
  for (const HoldNotice& notice : step.notices) {
    // An `expiring` claim is not lost yet, because a late renewal can still save it.
    is_lost_ = !notice.allows_work() && notice.state != HoldNotice::State::expiring;
    on_notice(notice);
  }
  step.wake_at = earlier(step.wake_at, on_time(now.mono));
  if (step.finish) end_without_grant(*step.finish);
  if (step.released) end(exit_code(), *step.released);
  return std::move(static_cast<MachineStep&>(step));
}

void ClaimCall::release(WorkEnded work) {
  holding_->release(work);
  dispatch(Woken{});
}

void ClaimCall::end_without_grant(ExitCode code) {
  end(code == ExitCode::not_available ? static_cast<ExitCode>(session().options.claim.conflict_exit_code) : code);
}

std::vector<GrantedClaim> ClaimCall::granted() const {
  const ActionOptions& main = session().options;
  std::vector<GrantedClaim> result;
  for (std::size_t i = 0; i <= main.with.size(); ++i) {
    const ActionOptions& options = i == 0 ? main : main.with[i - 1];
    const kube::NamespacedName primitive{options.name_ns.value_or(session().ns()), options.name};
    for (const GrantedClaim& claim : claims().granted())
      if (claim.request.kind == options.kind && claim.request.primitive == primitive) result.push_back(claim);
  }
  return result;
}

}  // namespace konductor::kondctl
