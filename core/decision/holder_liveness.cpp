#include "core/decision/holder_liveness.hpp"

#include "core/decision/claim_notes.hpp"
#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "core/model/primitive_status.hpp"
#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr const char* unreachable_taint = "node.kubernetes.io/unreachable";
constexpr const char* out_of_service = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";

struct Holders {
  std::size_t count = 0;
  const KnownClaim* first = nullptr;

  void add(const KnownClaim& known) {
    if (count == 0) first = &known;
    ++count;
  }
  /// Returns " (and 2 more)" for three holders, and an empty string for a single holder.
  [[nodiscard]] std::string others() const {
    return count < 2 ? std::string{} : fmt::format(" (and {} more)", count - 1);
  }
  /// Returns "pod NAME on node NODE" for the first holder, or "pod NAME" while its node is unknown.
  [[nodiscard]] std::string pod() const {
    const auto& node = first->notes.liveness.node;
    if (!node) return fmt::format("pod {}", first->claim.spec.pod_name);
    return fmt::format("pod {} on node {}", first->claim.spec.pod_name, *node);
  }
};

std::string lost_message(const KindDeclaration& kind, const Holders& lost) {
  const HolderLiveness& liveness = lost.first->notes.liveness;
  const std::string finding =
      fmt::format("{} holds {} {} and {}{}. Its containers may still run, so the claim does not expire", lost.pod(),
                  kind.claim.singular, lost.first->claim.metadata.key, *liveness.problem, lost.others());
  if (!liveness.node) return fmt::format("{}. If they have stopped, delete the Pod with --force", finding);
  return fmt::format(
      "{}. If the node is permanently lost, delete it (`kubectl delete node {}`), or set the taint: `kubectl taint "
      "nodes {} {}`",
      finding, *liveness.node, *liveness.node, out_of_service);
}

void show_asked_back(const KindDeclaration& kind, const Primitive& primitive, const Holders& asked,
                     ShownStatus& shown) {
  const bool is_stored = says_true(primitive, holder_asked_back);
  if (asked.count == 0) {
    if (is_stored)
      shown.conditions.push_back(
          {holder_asked_back, ConditionStatus::false_, released_reason, "no holder is asked to leave"});
    return;
  }
  // Only the stored message has the name of the Pod's node until a new leader has read the Pod.
  if (is_stored && !asked.first->notes.liveness.known) return;
  shown.conditions.push_back(
      {holder_asked_back, ConditionStatus::true_, waits_for_pod_reason,
       fmt::format("{} was asked to release {} {}{}. The claim is held until it is released or the Pod has ended",
                   asked.pod(), kind.claim.singular, asked.first->claim.metadata.key, asked.others())});
}

void show_silence(const KindDeclaration& kind, const Primitive& primitive, const Holders& silent, ShownStatus& shown) {
  if (silent.count > 0) {
    const Claim& claim = silent.first->claim;
    const std::string message = fmt::format(
        "{} {} of {}{} {} for {}. The claim is held until it is deleted. Start the controller again, for example "
        "konductor jobs",
        kind.claim.singular, claim.metadata.key, claim.spec.holder, silent.others(),
        *silent.first->notes.liveness.problem, kube::to_string(controller_silence));
    shown.conditions.push_back({controller_silent, ConditionStatus::true_, not_renewed_reason, message});
    shown.events.push_back({/*warning=*/true, controller_silent, message});
  } else if (says_true(primitive, controller_silent)) {
    shown.conditions.push_back(
        {controller_silent, ConditionStatus::false_, renewed_reason, "controllers renew all claims"});
  }
}

}  // namespace

void HolderLiveness::forget_result() {
  known = false;
  node_is_next = false;
  problem.reset();
}

std::optional<std::string> find_overdue_deletion(const json& pod, kube::Duration ttl, kube::WallTime now) {
  // The deletionTimestamp is the time when the Pod should be gone. It includes the grace period.
  const auto due = kube::parse_rfc3339(kube::text_at(pod, "metadata.deletionTimestamp"));
  if (!due || now < *due + ttl) return std::nullopt;
  return "should have been gone since " + kube::to_rfc3339(*due);
}

bool is_unreachable(const json& node) {
  const json* ready = kube::condition_of(node, "Ready");
  if (ready != nullptr && kube::text_at(*ready, "status") == "Unknown") return true;
  const json* taints = kube::find_path(node, "spec.taints");
  if (taints == nullptr || !taints->is_array()) return false;
  return std::ranges::any_of(*taints,
                             [](const json& taint) { return kube::text_at(taint, "key") == unreachable_taint; });
}

void show_holders(const KindDeclaration& kind, const Primitive& primitive, const std::vector<KnownClaim*>& claims,
                  ShownStatus& shown) {
  if (!kind.offers_lifetime()) return;
  Holders lost;
  Holders asked;
  Holders silent;
  bool all_known = true;  // this leader has granted or checked each holder with `lifetime: Pod`
  for (const auto* known : claims) {
    const Claim& claim = known->claim;
    if (!holds(claim.status.phase)) continue;
    const auto lifetime = lifetime_of(claim, primitive.lifetime);
    if (lifetime == ClaimLifetime::until_released && known->notes.liveness.problem) silent.add(*known);
    if (lifetime != ClaimLifetime::pod) continue;
    if (known->notes.liveness.problem) lost.add(*known);
    if (claim.status.phase == Phase::revoking) asked.add(*known);
    all_known = all_known && known->notes.liveness.known;
  }
  show_silence(kind, primitive, silent, shown);
  const bool is_stored = says_true(primitive, holder_unreachable);
  const bool may_change = all_known || !is_stored;  // a new leader checks all holders before it changes the condition
  if (may_change && lost.count > 0) {
    const std::string message = lost_message(kind, lost);
    shown.conditions.push_back({holder_unreachable, ConditionStatus::true_, pod_may_be_lost_reason, message});
    shown.events.push_back({/*warning=*/true, holder_unreachable, message});
  } else if (may_change && is_stored) {
    shown.conditions.push_back(
        {holder_unreachable, ConditionStatus::false_, reachable_reason, "no holder is unreachable"});
  }
  show_asked_back(kind, primitive, asked, shown);
}

}  // namespace konductor::core
