#include "kondctl/tables/claim_order.hpp"

#include "core/decision/claim_view.hpp"
#include "core/decision/decision.hpp"
#include "core/decision/description.hpp"
#include "kondctl/protocol/acquire/occupancy.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <fmt/format.h>
#include <limits>
#include <memory>

namespace konductor::kondctl {
namespace {

std::vector<const core::Claim*> live_claims(const GroupedClaims& claims) {
  std::vector<const core::Claim*> all;
  for (const auto* group : {&claims.holding, &claims.waiting})
    for (const ListedClaim& shown : *group) all.push_back(&shown.view.claim);
  return all;
}

/// Returns the claims that block the claim at `index`: those that the plugin names, or else all holders.
core::Blockers blockers_of(std::size_t index, core::AllClaims claims, const core::KindDeclaration& kind,
                           const nlohmann::json& object, kube::WallTime now) {
  if (const auto facts = core::describe(kind, std::make_shared<const nlohmann::json>(object), now, claims)) {
    const auto stated = std::ranges::find(facts->blocked, index, &core::Blockers::claim);
    if (stated != facts->blocked.end()) return *stated;
  }
  core::Blockers holders{index};  // `claims` begins with the holders
  for (std::size_t i = 0; i < claims.size() && core::holds(claims[i]->status.phase); ++i) holders.behind.push_back(i);
  return holders;
}

std::string describe_blockers(const core::Blockers& blockers, core::AllClaims claims) {
  if (blockers.behind.empty()) return {};
  std::vector<std::string> names;
  for (const std::size_t index : blockers.behind) {
    const core::Claim& claim = *claims[index];
    names.push_back(claim.spec.holder.empty() ? claim.metadata.name.name : claim.spec.holder);
    if (!core::holds(claim.status.phase)) return "; behind " + kube::one_line(names.back());
  }
  return "; " + held_by(names, !blockers.is_cut);
}

}  // namespace

std::optional<DryRunVerdicts> dry_run(std::span<const core::Claim* const> claims, const core::KindDeclaration& kind,
                                      const core::Primitive& primitive, kube::WallTime now) {
  if (!kind.decide) return std::nullopt;
  core::ClaimView view;
  std::map<std::string_view, const core::Claim*> by_key;
  for (const core::Claim* claim : claims) {
    view.apply(*claim);
    by_key.emplace(claim->metadata.key, claim);
  }
  view.set_default_priority(primitive.name, core::default_priority(kind, primitive));
  const core::Ledger no_grants;  // a ledger is the operator's record of grants in the primitive's status
  constexpr auto unlimited = std::numeric_limits<std::uint32_t>::max();
  const auto decision = core::decide({.kind = kind,
                                      .primitive = primitive,
                                      .claims = view.of(primitive.name),
                                      .ledger = primitive.ledger ? *primitive.ledger : no_grants,
                                      .max_grants = unlimited,
                                      .max_claims = unlimited,
                                      .now = core::plan_time(primitive, now),
                                      .observed = {},
                                      .may_be_served = [](const core::KnownClaim&) { return true; },
                                      .deadline = [](const core::KnownClaim&) { return std::int64_t{0}; }});
  if (!decision) return std::nullopt;
  DryRunVerdicts verdicts;
  for (const core::Verdict& verdict : decision->plan.verdicts) {
    const core::KnownClaim* known = decision->claims[verdict.claim];
    if (known != nullptr) verdicts.emplace_back(by_key.at(known->claim.metadata.key), verdict.kind);
  }
  return verdicts;
}

QueueOrder::QueueOrder(std::span<const core::Claim* const> claims, const core::KindDeclaration& kind,
                       const core::Primitive& primitive, kube::WallTime now) {
  for (const auto& [claim, verdict] : dry_run(claims, kind, primitive, now).value_or(DryRunVerdicts{}))
    positions_.emplace(claim->metadata.key, positions_.size());
}

std::size_t QueueOrder::of(const core::Claim& claim) const {
  const auto found = positions_.find(claim.metadata.key);
  return found == positions_.end() ? std::numeric_limits<std::size_t>::max() : found->second;
}

void sort_by_plugin_order(GroupedClaims& claims, const core::KindDeclaration& kind, const nlohmann::json& primitive,
                          kube::WallTime now) {
  if (kind.mode != core::Mode::granted || !kind.decide || claims.waiting.empty()) return;
  const auto parsed = core::parse_primitive(std::make_shared<const nlohmann::json>(primitive));
  if (!parsed) return;
  const QueueOrder order(live_claims(claims), kind, *parsed, now);
  for (ListedClaim& shown : claims.waiting)
    if (auto& spec = shown.view.claim.spec; spec.by_default) spec.priority = core::default_priority(kind, *parsed);
  std::ranges::stable_sort(claims.waiting, {},
                           [&order](const ListedClaim& shown) { return order.of(shown.view.claim); });
}

std::string describe_queue_position(const nlohmann::json& list, const core::KindDeclaration& kind,
                                    const nlohmann::json& primitive, const std::string& uid, kube::WallTime now) {
  const auto* items = kube::find_path(list, "items");
  if (items == nullptr || !items->is_array() || core::may_be_held_elsewhere(primitive)) return {};
  GroupedClaims claims = sorted_claims({items->begin(), items->end()}, kind, name_of(primitive));
  sort_by_plugin_order(claims, kind, primitive, now);
  const auto ours = std::ranges::find_if(
      claims.waiting, [&uid](const ListedClaim& shown) { return shown.view.claim.metadata.uid == uid; });
  if (ours == claims.waiting.end()) return {};
  const auto ahead = static_cast<std::size_t>(ours - claims.waiting.begin());
  const auto all = live_claims(claims);
  const auto blockers = blockers_of(claims.holding.size() + ahead, all, kind, primitive, now);
  return fmt::format("{} of {} in line{}", ahead + 1, claims.waiting.size(), describe_blockers(blockers, all));
}

}  // namespace konductor::kondctl
