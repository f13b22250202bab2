#include "kondctl/why/deadlock_search.hpp"

#include "core/model/reasons.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/why/advice/findings.hpp"
#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/graph/lookup.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr kube::Duration first_pause = std::chrono::seconds{30};
constexpr kube::Duration max_pause = std::chrono::minutes{10};
/// The most calls that one survey checks. Each check walks the graph, which delays the renewal of claims.
constexpr std::size_t max_traced = 16;
constexpr const char* cannot_search = "this wait may be a deadlock, but kondctl cannot check that: ";

/// Returns whether the call needs no further checks.
bool trace_wait(Graph& graph, const Inventory& inventory, const ClaimRequest& request, Console& console,
                kube::WallTime now) {
  const ObjectQuery query{{request.kind->claim.singular, request.claim.ns, request.claim.name}, request.kind};
  const auto subject = find_subject(graph, query, inventory);
  if (!subject) {
    if (subject.error().code == Errc::not_found) return false;  // the claim is new, or has just ended
    console.note(cannot_search + subject.error().detail);
    return true;
  }
  if (graph.deadlocks.empty()) return false;
  for (const Finding& finding : findings_for(graph, *subject, now)) {
    if (finding.cause.reason != core::deadlock_reason) continue;
    console.note(finding.cause.message, Topic::deadlock);
    console.note(finding.cause.advice, Topic::deadlock);
    console.note("to avoid this, take all at once, as `run NAME --with KIND/NAME` does", Topic::deadlock);
    return true;
  }
  return false;
}

}  // namespace

DeadlockSearch::DeadlockSearch(Session& session, std::span<const core::KindDeclaration> kinds)
    : session_(session), catalogue_{kinds, jobs::default_types()}, timer_(session.io.get_executor()) {}

void DeadlockSearch::add(Console& console, Awaited awaited) {
  waiters_[&console] = {std::move(awaited), first_pause, kube::mono_now() + first_pause};
  if (is_active_) return;
  is_active_ = true;
  search_after(first_pause);
}

void DeadlockSearch::search_after(kube::Duration pause) {
  timer_.expires_after(pause);
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) search();
  });
}

/// While any call waits, the next search is always scheduled: here, or by report() or fail() after the survey.
void DeadlockSearch::search() {
  const kube::MonoTime now = kube::mono_now();
  // Forget the due calls that no longer wait. So below, awaited() of a due call is not null.
  std::erase_if(waiters_,
                [now](const auto& entry) { return entry.second.due <= now && entry.second.awaited() == nullptr; });
  is_active_ = !waiters_.empty();
  if (!is_active_) return;
  const Waiter& first =
      std::ranges::min_element(waiters_, {}, [](const auto& entry) { return entry.second.due; })->second;
  if (first.due > now)
    return search_after(std::clamp<kube::Duration>(first.due - now, std::chrono::seconds{1}, first_pause));
  const std::string ns = first.awaited()->claim.ns;
  Inventory inventory(catalogue_, ns, initial_sources(catalogue_, ns, operator_namespace(), PodDetail::partial));
  survey_.emplace(session_, std::move(inventory), Survey::Mode::once,
                  Survey::Hooks{.changed = std::bind_front(&DeadlockSearch::report, this, ns),
                                .failed = std::bind_front(&DeadlockSearch::fail, this, ns)});
}

void DeadlockSearch::report(const std::string& ns) {
  survey_->stop();
  search_after(first_pause);
  const kube::WallTime now = session_.client->server_now();
  Graph graph = build_graph(survey_->inventory(), Workers::involved, now);
  std::set<kube::NamespacedName> deadlocked;
  for (const Link& link : graph.links)
    if (graph.nodes[link.from].is_deadlocked) deadlocked.insert(link.claim().object);
  auto calls = take_due(ns);
  // Only max_traced calls are checked, so the calls whose claim is in a deadlock go first.
  std::ranges::partition(calls, [&deadlocked](const auto& call) { return deadlocked.contains(call.second->claim); });
  calls.resize(std::min(calls.size(), max_traced));
  for (const auto& [console, request] : calls)
    if (trace_wait(graph, survey_->inventory(), *request, *console, now)) remove(*console);
}

void DeadlockSearch::fail(const std::string& ns, const Error& error) {
  search_after(first_pause);
  for (const auto& [console, request] : take_due(ns)) {
    if (is_retryable(error.code)) continue;
    console->note(cannot_search + error.detail);
    remove(*console);
  }
}

std::vector<std::pair<Console*, const ClaimRequest*>> DeadlockSearch::take_due(const std::string& ns) {
  const kube::MonoTime now = kube::mono_now();
  std::vector<std::pair<Console*, const ClaimRequest*>> due;
  for (auto& [console, waiter] : waiters_) {
    const ClaimRequest* request = waiter.awaited();
    if (waiter.due > now || request == nullptr || request->claim.ns != ns) continue;
    waiter.pause = std::min(waiter.pause * 2, max_pause);
    waiter.due = now + waiter.pause;
    due.emplace_back(console, request);
  }
  return due;
}

}  // namespace konductor::kondctl
