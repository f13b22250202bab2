// If the primitive has a `stored` copy, each claim with a position has one too.
#include "kondctl/why/advice/forecast.hpp"

#include "kondctl/tables/claim_order.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

namespace konductor::kondctl {
namespace {

/// Returns the primitive with another value at `path`, such as "spec.size". The field must exist.
core::Primitive with_integer(core::Primitive primitive, std::string path, std::int64_t value) {
  std::ranges::replace(path, '.', '/');
  nlohmann::json object = *primitive.object;
  object[nlohmann::json::json_pointer("/" + path)] = value;
  primitive.spec =
      object["spec"].dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, nlohmann::json::error_handler_t::replace);
  return primitive;
}

}  // namespace

Forecast::Forecast(const Graph& graph, LinkId waits, kube::WallTime now)
    : graph_(&graph), primitive_(&graph.nodes[graph.links[waits].to]), waits_(waits), now_(now) {
  // The queue begins with the claims that have a position, in that order.
  ahead_.assign(primitive_->queue().begin(), std::ranges::find(primitive_->queue(), waits));
}

std::optional<Forecast> Forecast::of(const Graph& graph, LinkId waits, kube::WallTime now) {
  const Link& link = graph.links[waits];
  if (link.position() == 0 || graph.nodes[link.to].as<PrimitiveNode>().stored == nullptr) return std::nullopt;
  Forecast forecast(graph, waits, now);
  const auto outcome = forecast.decide({});
  if (!outcome) return std::nullopt;
  forecast.unchanged_ = *outcome;
  forecast.predictions_.emplace_back(Change{}, *outcome);
  return forecast;
}

Forecast::Outcome Forecast::after(const Change& change) const {
  for (const auto& [known, outcome] : predictions_)
    if (known == change) return outcome;
  return predictions_.emplace_back(change, decide(change).value_or(unchanged_)).second;
}

std::int64_t Forecast::highest_priority() const {
  const std::int64_t usual = core::default_priority(*primitive_->kind(), *primitive_->as<PrimitiveNode>().stored);
  const auto priority_of = [&](LinkId id) {
    const core::Claim::Spec& spec = graph_->links[id].claim().stored->spec;
    return spec.by_default ? usual : spec.priority;
  };
  std::int64_t highest = priority_of(waits_);
  for (const LinkId id : ahead_) highest = std::max(highest, priority_of(id));
  return highest;
}

std::optional<std::int64_t> Forecast::limit() const {
  const core::KindDeclaration& kind = *primitive_->kind();
  if (!kind.scales()) return std::nullopt;
  return kube::integer_at(*primitive_->as<PrimitiveNode>().stored->object, kind.scale.spec);
}

std::optional<Forecast::Outcome> Forecast::decide(const Change& change) const {
  core::Claim ours = *graph_->links[waits_].claim().stored;
  if (change.priority) {
    ours.spec.priority = *change.priority;
    ours.spec.by_default = false;
  }
  const std::unordered_set<LinkId> ended(change.without.begin(), change.without.end());
  std::vector<const core::Claim*> claims = {&ours};
  std::unordered_map<const core::Claim*, LinkId> link_of;
  for (const auto* group : {&primitive_->links, &ahead_}) {
    for (const LinkId id : *group) {
      const core::Claim* claim = graph_->links[id].claim().stored.get();
      if (claim == nullptr || ended.contains(id)) continue;  // null: the link has no claim, as that of a dependency
      claims.push_back(claim);
      link_of.emplace(claim, id);
    }
  }
  const core::KindDeclaration& kind = *primitive_->kind();
  const core::Primitive& stored = *primitive_->as<PrimitiveNode>().stored;
  const auto verdicts =
      dry_run(claims, kind, change.limit ? with_integer(stored, kind.scale.spec, *change.limit) : stored, now_);
  if (!verdicts) return std::nullopt;
  using core::VerdictKind;
  Outcome outcome;
  bool is_past_ours = false;  // the verdicts are in the order of the queue
  for (const auto& [claim, verdict] : *verdicts) {
    const bool is_grant = verdict == VerdictKind::grant || verdict == VerdictKind::grant_consume;
    outcome.moves = outcome.moves || is_grant;
    is_past_ours = is_past_ours || claim == &ours;
    if (claim == &ours) {
      outcome.is_served = is_grant;
    } else if (verdict == VerdictKind::revoke) {
      outcome.revoked = link_of.at(claim);
    } else if (verdict == VerdictKind::wait && !is_past_ours) {
      ++outcome.ahead;
    }
  }
  return outcome;
}

}  // namespace konductor::kondctl
