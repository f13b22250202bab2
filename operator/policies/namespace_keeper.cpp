#include "operator/policies/namespace_keeper.hpp"

#include "core/decision/running_pods.hpp"
#include "core/model/apply_manifests.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::engine {
namespace {

constexpr auto pods_again = std::chrono::seconds{1};    // pause between two questions whether Pods are still running
constexpr auto longest_wait = std::chrono::seconds{1};  // then the next decision no longer waits for an answer

std::int64_t units_in(const UnitsByNamespace& units, const std::string& ns) {
  const auto found = units.find(ns);
  return found == units.end() ? 0 : found->second;
}

/// Asks whether the namespace is being deleted, or whether Pods are still running there.
kube::Request question_about(const std::string& ns, bool asks_pods) {
  if (!asks_pods) return kube::get_metadata({"", "v1", "namespaces"}, {"", ns});
  return core::list_running_pod(ns, {});
}

}  // namespace

UnitsByNamespace held_elsewhere(const core::ClaimView& claims, const kube::NamespacedName& primitive,
                                const core::Ledger& ledger) {
  auto held = claims.index(primitive).held_elsewhere();
  if (!ledger.across_namespaces) return held;
  for (const auto& grant : ledger.pending) {
    const auto ns = grant.claim.substr(0, grant.claim.find('/'));
    const auto* known = claims.known(grant.claim, grant.uid);
    const bool is_in_view = known != nullptr && (core::holds(known->claim.status.phase) || !known->claim.is_for_pods());
    if (ns != primitive.ns && grant.units > 0 && !is_in_view) held[ns] += grant.units;
  }
  return held;
}

UnitsByNamespace kept_units(const core::Ledger& ledger, const UnitsByNamespace& held) {
  UnitsByNamespace kept;
  for (const auto& [ns, units] : ledger.held_elsewhere)
    if (const auto more = units - units_in(held, ns); more > 0) kept.emplace(ns, more);
  return kept;
}

/// Takes the units of the ledger that this process has just written. If they are more than before, claims got grants.
/// Such a claim may already be deleted. An answer to a question that was sent before its grant says nothing about it.
void NamespaceKeeper::add_grants(Check& check, std::int64_t recorded) {
  const auto granted = recorded - check.units;
  if (granted <= 0) return;
  check.units += granted;
  if (check.sent_with) *check.sent_with += granted;
}

bool NamespaceKeeper::account(Entry& entry, core::Ledger& ledger, Stored stored, kube::Now now) {
  auto held = held_elsewhere(use_.claims, entry.name, ledger);
  auto& known = states_[entry];
  auto& checks = known.by_namespace;
  if (held.empty() && ledger.held_elsewhere.empty() && checks.empty()) return true;
  if (known.last_token != ledger.last_token || known.recorded != ledger.held_elsewhere) {
    // If another operator has written the ledger, it may have granted more.
    if (!stored.is_own) checks.clear();
    for (auto& [ns, check] : checks) add_grants(check, units_in(ledger.held_elsewhere, ns));
    known.last_token = ledger.last_token;
    known.recorded = ledger.held_elsewhere;
  }
  for (const auto& [ns, check] : checks)
    if (check.units > 0) held.try_emplace(ns, 0);
  for (const auto& [ns, units] : ledger.held_elsewhere) held.try_emplace(ns, 0);
  // A view that lags may lack a claim that still holds. The namespace may be deleted right after the answer, and the
  // next view would never show that claim.
  const bool may_ask = stored.is_covered;
  bool may_decide = true;
  for (const auto& [ns, units] : held) {
    auto& check = checks.try_emplace(ns, Check{.units = units_in(ledger.held_elsewhere, ns)}).first->second;
    check.units = std::max(check.units, units);
    if (check.units > units && may_ask && !ask(entry, ns, units, now)) may_decide = false;
    ledger.held_elsewhere[ns] = check.units;
  }
  std::erase_if(ledger.held_elsewhere, [](const auto& one) { return one.second == 0; });
  if (!ledger.held_elsewhere.empty()) ledger.across_namespaces = true;
  // The stored ledger may still have units that an answer has freed. Without the check, they would be asked about
  // again.
  std::erase_if(checks, [&known](const auto& one) {
    return one.second.units == 0 && !one.second.sent_with && !known.recorded.contains(one.first);
  });
  if (!may_decide) return try_end_wait(entry, now);
  known.waits_since.reset();
  return true;
}

/// Lets the next decision go on without the answers if it has waited for `longest_wait`, and returns true. Otherwise
/// wakes the primitive at that time. Without this limit the decision would wait for as long as places keep coming back.
/// Units without an answer count as held.
bool NamespaceKeeper::try_end_wait(Entry& entry, kube::Now now) {
  auto& since = states_[entry].waits_since;
  if (!since) since = now.mono;
  const auto until = *since + longest_wait;
  if (now.mono < until) {
    entry.wake_by(until);
    return false;
  }
  since.reset();
  return true;
}

/// Finds out whether the places of ended claims are free. Returns false if the answer will come at once, so that the
/// next decision should wait for it. `held`: the units that claims of this namespace hold now.
bool NamespaceKeeper::ask(Entry& entry, const std::string& ns, std::int64_t held, kube::Now now) {
  auto& check = states_[entry].by_namespace.at(ns);
  if (check.sent_with) return check.is_deleted;
  if (now.mono < check.retry.not_before) {
    entry.wake_by(check.retry.not_before);
    return true;
  }
  const auto attempt = use_.outbox.try_send(Urgency::grant, [&]() -> Outbox::Draft {
    return {SentNamespaceQuestion{entry.name, ns, questions_ + 1}, question_about(ns, check.asks_pods)};
  });
  if (attempt.sent()) {
    check.sent_with = held;
    check.question = ++questions_;
  } else {
    entry.wait_for_room(attempt.urgency, attempt.at);
  }
  return check.is_deleted;
}

void NamespaceKeeper::on_response(Entry& entry, const SentNamespaceQuestion& about,
                                  const Result<kube::Response>& answer, kube::Now now) {
  entry.ask_for_turn();
  auto& checks = states_[entry].by_namespace;
  const auto found = checks.find(about.ns);
  if (found == checks.end() || !found->second.sent_with || found->second.question != about.number) return;
  auto& check = found->second;
  const auto held = *std::exchange(check.sent_with, std::nullopt);
  const auto object = kube::parse_response(answer, (check.asks_pods ? "list pods in " : "get namespaces ") + about.ns);
  if (!object && object.error().code != Errc::not_found) {
    const auto& error = object.error();
    use_.back_off.after(check.retry, error, now);
    if (!is_retryable(error.code) || check.retry.failures >= kube::many_failures)
      check.trouble =
          error.detail + (kube::is_missing_permission(error) ? std::string(". Run ") + core::apply_manifests : "");
    return;
  }
  check.trouble.clear();
  if (check.asks_pods && object && core::shows_running_pod(*object)) {
    check.asks_pods = false;  // they may belong to a new namespace of this name
    check.retry = {};
    check.retry.not_before = now.mono + pods_again;
    return;
  }
  const bool is_deleted =
      object && !check.asks_pods && kube::find_path(*object, "metadata.deletionTimestamp") != nullptr;
  check.retry = {};
  check.is_deleted = check.asks_pods = is_deleted;
  if (!is_deleted) check.units = held;
}

std::optional<core::PlanCondition> NamespaceKeeper::why_unknown(const Entry& entry) const {
  for (const auto& [ns, check] : states_[entry].by_namespace) {
    if (check.trouble.empty()) continue;
    return core::PlanCondition{
        "Ready", core::ConditionStatus::false_, core::namespace_unknown,
        fmt::format("the units that namespace {} released stay in use, because the operator cannot "
                    "check whether its Pods still run: {}",
                    ns, check.trouble)};
  }
  return std::nullopt;
}

}  // namespace konductor::engine
