#include "kondctl/tables/claim_order.hpp"

#include "core/decision/claim_view.hpp"
#include "core/decision/decision.hpp"
#include "core/decision/description.hpp"
#include "core/decision/turns.hpp"
#include "kondctl/protocol/acquire/occupancy.hpp"
#include "kondctl/tables/present_pause.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <fmt/format.h>
#include <limits>
#include <memory>
#include <set>

namespace konductor::kondctl {
namespace {

/// Returns the holders, followed by the waiting claims.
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

/// Returns "; behind NAME" if a waiting claim is among the blockers, and otherwise "; held by NAMES". The indexes in
/// `blockers.behind` are those of live_claims(), and `is_cut` means that the plugin has truncated that list.
std::string describe_blockers(const core::Blockers& blockers, const GroupedClaims& claims) {
  if (blockers.behind.empty()) return {};
  HolderList holders;
  holders.is_complete = !blockers.is_cut;
  for (const std::size_t index : blockers.behind) {
    if (index >= claims.holding.size())
      return "; behind " + kube::one_line(mention_of(claims.waiting[index - claims.holding.size()].view).name);
    holders.add(mention_of(claims.holding[index].view));
  }
  return "; held by " + holders.text(/*now=*/std::nullopt);
}

struct LocalDecision {
  core::Plan plan;
  std::vector<const core::Claim*> claims;  // by Verdict::claim; null: a pending grant whose claim was not passed in
};

/// Calls the plugin without limits, observed objects or deadlines of claims. Returns nothing if the plugin cannot
/// decide.
std::optional<LocalDecision> decide_locally(std::span<const core::Claim* const> claims,
                                            const core::KindDeclaration& kind, const core::Primitive& primitive,
                                            kube::WallTime now) {
  if (!kind.decide) return std::nullopt;
  core::ClaimView view;
  std::map<std::string_view, const core::Claim*> by_key;
  for (const core::Claim* claim : claims) {
    view.apply(*claim);
    by_key.emplace(claim->metadata.key, claim);
  }
  view.set_default_priority(primitive.name, core::default_priority(kind, primitive));
  const core::Ledger no_grants;
  const core::Ledger& ledger = primitive.ledger ? *primitive.ledger : no_grants;
  const auto& by_age = view.of(primitive.name);  // by priority, and then by age
  // The claims must be in the order in which the operator would pass them to the plugin.
  const auto time = core::plan_time(primitive, now);
  const bool is_fair = primitive.takes_turns && kind.offers_fairness();
  const auto ordered = is_fair ? core::in_turn(by_age, kind, ledger, time) : by_age;
  constexpr auto unlimited = std::numeric_limits<std::uint32_t>::max();
  auto decision = core::decide({.kind = kind,
                                .primitive = primitive,
                                .claims = ordered,
                                .ledger = ledger,
                                .max_grants = unlimited,
                                .max_claims = unlimited,
                                .now = time,
                                .observed = {},
                                .may_be_served = [](const core::KnownClaim&) { return true; },
                                .deadline = [](const core::KnownClaim&) { return std::int64_t{0}; }});
  if (!decision) return std::nullopt;
  LocalDecision local{std::move(decision->plan), {}};
  for (const core::KnownClaim* known : decision->claims)
    local.claims.push_back(known == nullptr ? nullptr : by_key.at(known->claim.metadata.key));
  return local;
}

/// Returns whether the operator leaves the claim out of the plugin's input.
bool is_left_out(const core::Claim& claim) {
  const std::string& reason = claim.status.reason;
  return claim.status.phase == core::Phase::pending &&
         (claim.metadata.deleting || reason == core::not_available || reason == core::unknown_field);
}

/// Returns the message of a local verdict, but only if its reason is the one that the operator keeps up to date in the
/// claim. If the reasons differ, kondctl may know less than the operator, or have another version of the plugin.
std::optional<PresentQueue::Message> confirmed_message(const core::Claim& claim, const core::Verdict& verdict) {
  if (verdict.kind != core::VerdictKind::wait || core::reason_of(&verdict) != claim.status.reason) return std::nullopt;
  if (!verdict.message.empty()) return PresentQueue::Message{verdict.message, /*is_own=*/true};
  return PresentQueue::Message{core::is_only_queued(claim) ? core::default_wait_message : claim.status.reason};
}

}  // namespace

std::optional<DryRunVerdicts> dry_run(std::span<const core::Claim* const> claims, const core::KindDeclaration& kind,
                                      const core::Primitive& primitive, kube::WallTime now) {
  const auto decision = decide_locally(claims, kind, primitive, now);
  if (!decision) return std::nullopt;
  DryRunVerdicts verdicts;
  for (const core::Verdict& verdict : decision->plan.verdicts)
    if (const core::Claim* claim = decision->claims[verdict.claim]) verdicts.emplace_back(claim, verdict.kind);
  return verdicts;
}

std::optional<std::string> find_done(const ClaimRequest& request, const core::Primitive& primitive,
                                     const std::function<core::SpecSchemas()>& schemas, kube::WallTime now) {
  nlohmann::json object = compose_claim(request, now);
  object["metadata"].update({{"uid", "trial"}, {"resourceVersion", "1"}, {"creationTimestamp", kube::to_rfc3339(now)}});
  const auto claim = core::parse_claim(object, *request.kind);
  if (!claim) return std::nullopt;
  const auto decision = decide_locally(std::array{&*claim}, *request.kind, primitive, now);
  // A verdict that comes with a new state applies only once the operator has stored that state.
  if (!decision || decision->plan.state || !decision->plan.dependencies.empty()) return std::nullopt;
  const auto done = std::ranges::find(decision->plan.verdicts, core::VerdictKind::satisfied, &core::Verdict::kind);
  if (done == decision->plan.verdicts.end()) return std::nullopt;
  // The operator's plugin may be newer, and a field that this one ignores could make the work run again.
  const auto* spec = kube::find_path(*primitive.object, "spec");
  if (spec != nullptr && !core::first_unknown(*spec, schemas(), core::CrdRead::before_object).empty())
    return std::nullopt;
  return kube::one_line(done->message);
}

PresentQueue::PresentQueue(std::span<const core::Claim* const> claims, const core::KindDeclaration& kind,
                           core::Primitive primitive, kube::WallTime now) {
  std::vector<const core::Claim*> shown(claims.begin(), claims.end());
  std::erase_if(shown, [](const core::Claim* claim) { return is_left_out(*claim); });
  if (primitive.ledger && !primitive.ledger->pending.empty()) {
    // The ledger can still list a grant whose claim has ended. The plugin would take it for an unknown holder.
    std::set<std::string_view> uids;
    for (const core::Claim* claim : shown) uids.insert(claim->metadata.uid);
    std::erase_if(primitive.ledger->pending, [&uids](const auto& grant) { return !uids.contains(grant.uid); });
  }
  const auto decision = decide_locally(shown, kind, primitive, now);
  if (!decision) return;
  const core::Plan& plan = decision->plan;
  const bool has_whole_input = plan.dependencies.empty();  // a dry run shows the plugin no other objects
  for (const core::Verdict& verdict : plan.verdicts)
    if (const core::Claim* claim = decision->claims[verdict.claim])
      entries_.emplace(claim->metadata.key,
                       Entry{entries_.size(), has_whole_input ? confirmed_message(*claim, verdict) : std::nullopt});
  // The plugin knows nothing of a pause. So its order is the one after the pause, but its messages do not apply.
  if (const auto pause = present_pause(kind, primitive, now)) {
    for (const core::Claim* claim : shown) {
      if (claim->status.phase != core::Phase::pending) continue;
      Entry& entry = entries_.try_emplace(claim->metadata.key, Entry{entries_.size(), std::nullopt}).first->second;
      entry.message = Message{pause->text, /*is_own=*/true};
    }
  }
  if (plan.look_again_at) valid_until_ = kube::WallTime{kube::Duration{*plan.look_again_at}};
}

std::size_t PresentQueue::position_of(const core::Claim& claim) const {
  const auto found = entries_.find(claim.metadata.key);
  return found == entries_.end() ? std::numeric_limits<std::size_t>::max() : found->second.position;
}

std::optional<PresentQueue::Message> PresentQueue::message_of(const core::Claim& claim) const {
  const auto found = entries_.find(claim.metadata.key);
  return found == entries_.end() ? std::nullopt : found->second.message;
}

void sort_by_plugin_order(GroupedClaims& claims, const core::KindDeclaration& kind, const nlohmann::json& primitive,
                          kube::WallTime now) {
  if (kind.mode != core::Mode::granted || !kind.decide || claims.waiting.empty()) return;
  const auto parsed = core::parse_primitive(std::make_shared<const nlohmann::json>(primitive));
  if (!parsed) return;
  const PresentQueue queue(live_claims(claims), kind, *parsed, now);
  for (ListedClaim& shown : claims.waiting) {
    if (auto message = queue.message_of(shown.view.claim)) shown.present_message = std::move(message->text);
    if (auto& spec = shown.view.claim.spec; spec.by_default) spec.priority = core::default_priority(kind, *parsed);
  }
  std::ranges::stable_sort(claims.waiting, {},
                           [&queue](const ListedClaim& shown) { return queue.position_of(shown.view.claim); });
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
  return fmt::format("{} of {} in line{}", ahead + 1, claims.waiting.size(), describe_blockers(blockers, claims));
}

}  // namespace konductor::kondctl
