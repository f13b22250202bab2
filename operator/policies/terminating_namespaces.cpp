#include "operator/policies/terminating_namespaces.hpp"

#include "core/decision/running_pods.hpp"
#include "core/model/apply_manifests.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// When the claims of another namespace hold fewer units than the ledger has recorded, these steps free the difference:
// 1. The operator reads the namespace. If the namespace is active or gone, the units are free.
// 2. If the namespace is terminating, the operator lists its running Pods. If there are none, the units are free.
// 3. Otherwise the operator pauses, and continues with step 1.
//
// A response frees only the units that were released before its request was sent. Example: the ledger has 3 units for a
// namespace whose claims hold 2, so a lookup is sent. Meanwhile another claim is deleted. The response lowers the
// namespace's units to 2, and only a second lookup lowers them to 1.
namespace konductor::engine {
namespace {

constexpr auto pod_poll_interval = std::chrono::seconds{1};
constexpr auto max_lookup_wait = std::chrono::seconds{1};  // then the next decision proceeds without the response

std::int64_t units_in(const UnitsByNamespace& units, const std::string& ns) {
  const auto found = units.find(ns);
  return found == units.end() ? 0 : found->second;
}

kube::Request lookup_request(const std::string& ns, bool lists_pods) {
  if (!lists_pods) return kube::get_metadata({"", "v1", "namespaces"}, {"", ns});
  return core::list_running_pod(ns, /*label_selector=*/{});
}

}  // namespace

UnitsByNamespace held_elsewhere(const core::ClaimView& claims, const kube::NamespacedName& primitive,
                                const core::Ledger& ledger) {
  auto held = claims.index(primitive).held_elsewhere();
  if (!ledger.across_namespaces) return held;
  for (const auto& grant : ledger.pending) {
    const auto ns = grant.claim.substr(0, grant.claim.find('/'));
    const auto* known = claims.known(grant.claim, grant.uid);
    const bool is_settled = known != nullptr && (core::holds(known->claim.status.phase) || !known->claim.is_for_pods());
    if (ns != primitive.ns && grant.units > 0 && !is_settled) held[ns] += grant.units;
  }
  return held;
}

UnitsByNamespace units_without_claim(const core::Ledger& ledger, const UnitsByNamespace& held) {
  UnitsByNamespace missing;
  for (const auto& [ns, units] : ledger.held_elsewhere)
    if (const auto more = units - units_in(held, ns); more > 0) missing.emplace(ns, more);
  return missing;
}

/// Adds the units that this process has just granted; `recorded` is the namespace's new total in the ledger. Their
/// claim may already be deleted, so a lookup that was sent before the grant must not free them.
///
/// Example: 3 units count as held and claims hold 2, so a lookup is sent with `held_at_lookup` 2. The server answers
/// "active", but the response is slow. Meanwhile 1 more unit is granted, its Pod starts, and the namespace is deleted.
/// The response would lower `units` from 4 to 2, and so free that Pod's unit. With `held_at_lookup` 3, it stays in use.
void TerminatingNamespaces::add_grants(Check& check, std::int64_t recorded) {
  const auto granted = recorded - check.units;
  if (granted <= 0) return;
  check.units += granted;
  if (check.held_at_lookup) *check.held_at_lookup += granted;
}

/// Five numbers describe each other namespace:
/// - `held` is what its claims and recorded grants hold now. The function held_elsewhere() computes it. Unlike the
///   ledger's field of the same name, it lacks the released units that no lookup has freed yet.
/// - `check.units` is what counts as held. It rises with `held` at once, but falls only after a lookup.
/// - `check.held_at_lookup` is what `check.units` falls to if the lookup in flight frees the released units.
/// - `ledger.held_elsewhere` is input and output: it comes in with the stored number, and goes out with `check.units`.
/// - `state.recorded` is a copy of that input. It shows the next call whether the stored number has changed.
bool TerminatingNamespaces::account(Entry& entry, core::Ledger& ledger, Stored stored, kube::Now now) {
  auto held = held_elsewhere(use_.claims, entry.name, ledger);
  auto& state = states_[entry];
  auto& checks = state.by_namespace;
  if (held.empty() && ledger.held_elsewhere.empty() && checks.empty()) return true;
  // Handle a change of the stored ledger since the last call. If this process wrote it, the checks stay valid, and get
  // the new grants. If another process wrote it, a lookup may be older than grants that this process has not made. The
  // checks are then discarded, so add_grants() is not called, and the main loop creates them again from the ledger.
  if (state.last_token != ledger.last_token || state.recorded != ledger.held_elsewhere) {
    if (!stored.is_own) checks.clear();
    for (auto& [ns, check] : checks) add_grants(check, units_in(ledger.held_elsewhere, ns));
    state.last_token = ledger.last_token;
    state.recorded = ledger.held_elsewhere;
  }
  // Also visit the namespaces in which units count as held although no claim holds any.
  for (const auto& [ns, check] : checks)
    if (check.units > 0) held.try_emplace(ns, 0);
  for (const auto& [ns, units] : ledger.held_elsewhere) held.try_emplace(ns, 0);
  // Lookups need a current cache. A stale cache may lack a holder, so a lookup would free the holder's units. If the
  // holder's namespace and claim were deleted afterwards, nothing would count its running Pods.
  const bool may_look_up = stored.is_covered;
  bool may_decide = true;
  for (const auto& [ns, units] : held) {
    auto& check = checks.try_emplace(ns, Check{.units = units_in(ledger.held_elsewhere, ns)}).first->second;
    check.units = std::max(check.units, units);
    const bool has_released_units = check.units > units;
    if (has_released_units && may_look_up && !look_up(entry, ns, units, now)) may_decide = false;
    ledger.held_elsewhere[ns] = check.units;
  }
  std::erase_if(ledger.held_elsewhere, [](const auto& item) { return item.second == 0; });
  if (!ledger.held_elsewhere.empty()) ledger.across_namespaces = true;
  // Drop a check once it has no units, no lookup in flight, and no entry in the stored ledger. The last part matters
  // after a lookup has lowered `units` from 3 to 0: until the next write the stored ledger still says 3, so a new check
  // would start at 3 and repeat the lookup.
  std::erase_if(checks, [&state](const auto& item) {
    return item.second.units == 0 && !item.second.held_at_lookup && !state.recorded.contains(item.first);
  });
  if (!may_decide) return try_end_wait(entry, now);
  state.waits_since.reset();
  return true;
}

/// Returns true if the next decision has waited for `max_lookup_wait`, and otherwise requeues the primitive for that
/// time. Without this limit, a steady stream of releases would block decisions. Unconfirmed units count as held.
bool TerminatingNamespaces::try_end_wait(Entry& entry, kube::Now now) {
  auto& since = states_[entry].waits_since;
  if (!since) since = now.mono;
  const auto until = *since + max_lookup_wait;
  if (now.mono < until) {
    entry.requeue_at(until);
    return false;
  }
  since.reset();
  return true;
}

/// Sends the next lookup for `ns`, whose claims now hold `held` units. Returns whether the next decision may proceed.
/// It should wait unless the namespace is known to be terminating, because the response will probably free units.
bool TerminatingNamespaces::look_up(Entry& entry, const std::string& ns, std::int64_t held, kube::Now now) {
  auto& check = states_[entry].by_namespace.at(ns);
  const bool may_decide = check.is_terminating;
  if (check.held_at_lookup) return may_decide;
  // During a back-off or the pause between two polls, no response is near, so the decision does not wait.
  if (now.mono < check.retry.not_before) {
    entry.requeue_at(check.retry.not_before);
    return true;
  }
  const auto attempt = use_.outbox.try_send(Priority::grant, [&] -> Outbox::Draft {
    return {SentNamespaceLookup{entry.name, ns, lookups_ + 1}, lookup_request(ns, check.lists_pods)};
  });
  if (attempt.sent()) {
    check.held_at_lookup = held;
    check.lookup = ++lookups_;
  } else {
    entry.wait_for_slot(attempt.priority, attempt.at);
  }
  return may_decide;
}

/// For a terminating namespace the lookups alternate: GET the namespace, LIST its running Pods, pause, and again.
/// Two flags of the Check hold the state, with the steps of the list at the top of this file:
/// - Neither is set: no Pods are known to outlive their claims. The next lookup is a GET (step 1).
/// - `is_terminating` and `lists_pods`: the GET has shown a deletion. The next lookup is a LIST (step 2).
/// - Only `is_terminating`: the LIST has shown a running Pod. The next lookup is a GET, after the pause (step 3).
///
/// So `is_terminating` means "terminating, and Pods may still run". A LIST without running Pods clears both flags and
/// frees the units, although the namespace may still be terminating.
void TerminatingNamespaces::on_response(Entry& entry, const SentNamespaceLookup& sent,
                                        const Result<kube::Response>& response, kube::Now now) {
  entry.enqueue();
  auto& checks = states_[entry].by_namespace;
  const auto found = checks.find(sent.ns);
  if (found == checks.end() || !found->second.held_at_lookup || found->second.lookup != sent.number) return;
  auto& check = found->second;
  const auto held = *std::exchange(check.held_at_lookup, std::nullopt);
  const auto object =
      kube::parse_response(response, (check.lists_pods ? "list pods in " : "get namespaces ") + sent.ns);
  // If the lookup has failed, the units stay in use. A 404 is no failure: the namespace is gone.
  if (!object && object.error().code != Errc::not_found) {
    const auto& error = object.error();
    use_.back_off.after(check.retry, error, now);
    if (!is_retryable(error.code) || check.retry.failures >= kube::many_failures) {
      check.error = error.detail;
      if (kube::is_missing_permission(error)) *check.error += fmt::format(". Run {}", core::apply_manifests);
    }
    return;
  }
  check.error.reset();
  if (check.lists_pods && object && core::shows_running_pod(*object)) {
    check.lists_pods = false;  // the Pods may belong to a new namespace of this name
    check.retry = {};
    check.retry.not_before = now.mono + pod_poll_interval;
    return;
  }
  const bool is_terminating =
      object && !check.lists_pods && kube::find_path(*object, "metadata.deletionTimestamp") != nullptr;
  check.retry = {};
  check.is_terminating = is_terminating;
  check.lists_pods = is_terminating;
  if (!is_terminating) check.units = held;  // the namespace is active, gone or without running Pods: free the rest
}

std::optional<core::PlanCondition> TerminatingNamespaces::find_lookup_problem(const Entry& entry) const {
  for (const auto& [ns, check] : states_[entry].by_namespace) {
    if (!check.error) continue;
    return core::PlanCondition{
        "Ready", core::ConditionStatus::false_, core::namespace_unknown,
        fmt::format("the units that namespace {} released stay in use, because the operator cannot "
                    "check whether its Pods still run: {}",
                    ns, *check.error)};
  }
  return std::nullopt;
}

}  // namespace konductor::engine
