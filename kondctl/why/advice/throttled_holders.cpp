#include "jobs/claims/claim_step.hpp"
#include "kondctl/why/advice/queue_fixes.hpp"
#include "kondctl/why/advice/wait_analysis.hpp"
#include "kondctl/why/graph/reasons.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <set>

namespace konductor::kondctl {
namespace {

/// `konductor jobs` and `konductor pods` release a workload's other grants if it has to wait long for a consumable one.
bool releases_by_itself(const Graph& graph, const Link& waits) {
  return waits.claim().is_of_gate || graph.nodes[waits.from].is_managed_workload();
}

bool is_long_throttled(const Graph& graph, const Link& link, kube::WallTime now) {
  const core::KindDeclaration* kind = graph.nodes[link.to].kind();
  if (!link.is<WaitLink>() || !link.has_claim_object() || kind == nullptr || !kind->consumes()) return false;
  const bool has_waited_long = now >= link.since.value_or(now) + 2 * jobs::long_wait;
  // Such a workload releases its other grants after long_wait, so it is reported only after twice that time.
  if (releases_by_itself(graph, link) && !has_waited_long) return false;
  const auto granted_at = link.as<WaitLink>().granted_at;
  return granted_at ? *granted_at >= now + jobs::long_wait : has_waited_long;
}

Cause cause_of_throttled_holder(const Graph& graph, const Link& held, const Link& waits, kube::WallTime now) {
  const auto granted_at = waits.as<WaitLink>().granted_at;
  std::string message = fmt::format("{} keeps {} while it waits for {}", graph.label(held.to), graph.subject(held.from),
                                    graph.subject(waits.to));
  if (granted_at) message += ", where its turn comes in " + age_of(now, *granted_at);

  const char* advice =
      "A command keeps its locks while it waits. Give it a --timeout, or let a suspended Job or a gated "
      "Pod ask for both: those give their locks back";
  if (releases_by_itself(graph, waits))
    advice = "A Job or Pod that has given its locks back three times keeps them, so that it starts in the end";
  return {holder_throttled_reason, std::move(message), {hint(advice), how_to_free(graph, held)}};
}

}  // namespace

std::vector<Finding> throttled_holders(const Graph& graph, const std::vector<LinkId>& links, kube::WallTime now) {
  std::map<NodeId, LinkId> throttled;
  for (const LinkId id : links)
    if (is_long_throttled(graph, graph.links[id], now)) throttled.emplace(graph.links[id].from, id);
  if (throttled.empty()) return {};
  // Nested `kondctl run` calls outside of Pods have a node each. The outer one is throttled if the inner one is.
  for (const Link& link : graph.links)
    if (link.is<ChildLink>() && graph.nodes[link.from].ref.type == holder_type && throttled.contains(link.to))
      throttled.emplace(link.from, throttled.at(link.to));
  std::vector<Finding> found;
  std::set<NodeId> named;
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    const Link& held = graph.links[id];
    if (!held.is<HoldLink>() || !throttled.contains(held.to) || named.contains(held.from)) continue;
    const Node& primitive = graph.nodes[held.from];
    const auto is_delayed = [&](LinkId waits) { return graph.is_blocked_by(graph.links[waits], id); };
    if (primitive.kind()->consumes() || std::ranges::none_of(primitive.queue(), is_delayed)) continue;
    named.insert(held.from);
    found.push_back({cause_of_throttled_holder(graph, held, graph.links[throttled.at(held.to)], now), {held.to}});
  }
  return found;
}

}  // namespace konductor::kondctl
