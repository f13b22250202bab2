// advise_on_queue() tries three kinds of fix: a higher priority, a higher limit, and the end of a holder or of a claim
// ahead.
#include "kondctl/why/advice/queue_fixes.hpp"

#include "core/decision/description.hpp"
#include "jobs/workloads/keys.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/why/advice/forecast.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <functional>
#include <ranges>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_tried = 8;              // waiters, and holders, to try; each costs a dry run
constexpr std::int64_t max_priority = 1'000'000;  // the CRDs allow no more

/// Returns the lowest number from `low` to `high` that is enough. Each higher number must be enough too.
///
/// Each probe is a dry run on the whole queue, so the usual results are tried before the binary search. A claim at the
/// front of the queue needs one of the two lowest numbers, and a claim at the end needs the highest.
std::optional<std::int64_t> lowest_sufficient(std::int64_t low, std::int64_t high,
                                              const std::function<bool(std::int64_t)>& is_enough) {
  for (const std::int64_t last = std::min(low + 1, high); low <= last; ++low)
    if (is_enough(low)) return low;
  if (low > high || !is_enough(high)) return std::nullopt;
  if (low == high || !is_enough(high - 1)) return high;
  --high;
  while (low < high) {
    const std::int64_t middle = low + (high - low) / 2;
    if (is_enough(middle))
      high = middle;
    else
      low = middle + 1;
  }
  return low;
}

/// If capacity is free for this claim, returns a claim ahead that would block it even if all others ahead were gone.
std::optional<LinkId> waiter_in_the_way(const Graph& graph, const Link& link, const Forecast& forecast) {
  const std::vector<LinkId>& ahead = forecast.ahead();
  if (forecast.unchanged().is_served || !forecast.after({/*without=*/ahead}).is_served) return std::nullopt;
  auto suspects = ahead | std::views::take(max_tried) | std::ranges::to<std::vector>();
  if (const auto named = graph.waiter_ahead_of(link)) suspects.insert(suspects.begin(), *named);
  for (const LinkId suspect : suspects) {
    std::vector<LinkId> others = ahead;
    std::erase(others, suspect);
    if (!forecast.after({/*without=*/std::move(others)}).is_served) return suspect;
  }
  return std::nullopt;
}

/// Returns whether the claim is granted sooner with this priority. It first finds how many of the holders in `blockers`
/// must end before the claim is granted with the new priority. The priority helps if the end of these holders would
/// not be enough with the old priority. If no holder blocks the claim, it also helps to move up in the queue.
bool serves_sooner(const Forecast& forecast, std::int64_t priority, const std::vector<LinkId>& blockers) {
  const auto first_n = [&](std::int64_t count) { return std::vector(blockers.begin(), blockers.begin() + count); };
  const auto needed = lowest_sufficient(0, std::ssize(blockers), [&](std::int64_t count) {
    return forecast.after({first_n(count), priority}).is_served;
  });
  if (needed) return !forecast.after({first_n(*needed)}).is_served;
  return blockers.empty() && forecast.after({/*without=*/{}, priority}).ahead < forecast.unchanged().ahead;
}

/// Returns whether a claim that is granted at a known time, as by a rate, would be granted less than a second earlier
/// if it were alone in the queue. A higher priority is useless for such a claim.
bool waits_as_long_alone(const Graph& graph, const Link& link, kube::WallTime now) {
  const auto granted_at = link.as<WaitLink>().granted_at;
  if (!granted_at) return false;
  const auto& primitive = graph.nodes[link.to].as<PrimitiveNode>();
  const std::vector<const core::Claim*> alone = {link.claim().stored.get()};
  const auto facts = core::describe(*primitive.kind, *primitive.stored, now, core::AllClaims(alone));
  if (!facts || facts->blocked.empty()) return false;
  const kube::WallTime granted_alone_at{kube::Duration{facts->blocked.front().until}};
  return granted_alone_at + std::chrono::seconds{1} > *granted_at;
}

/// Tries several priorities, because the plugin may raise them as claims age, or cap them.
std::optional<std::int64_t> priority_that_helps(const Graph& graph, const Link& link, const Forecast& forecast) {
  std::vector<LinkId> blockers = graph.next_links(link);
  std::erase_if(blockers, [&graph](LinkId id) { return !graph.links[id].is<HoldLink>(); });
  const std::int64_t highest = std::min(forecast.highest_priority(), max_priority);
  for (const std::int64_t step : {1, 100, 10'000}) {
    const std::int64_t priority = std::min(highest + step, max_priority);
    if (!forecast.ahead().empty() && serves_sooner(forecast, priority, blockers)) return priority;
  }
  return std::nullopt;
}

/// For a claim that Konductor creates, this annotates the Job or Pod, because each new claim gets its priority there.
Fix priority_fix(const Graph& graph, const Link& link, const Forecast& forecast, std::int64_t priority) {
  const Node& waiter = graph.nodes[link.from];
  const bool is_managed = link.claim().is_of_gate || waiter.is_managed_workload();
  const ObjectRef claim{kube::to_string(graph.nodes[link.to].kind()->claim_resource()), link.claim().object.ns,
                        link.claim().object.name};
  std::string command;
  if (is_managed) {
    command = fmt::format("{} --overwrite {}={}", kubectl_command("annotate", waiter.ref), jobs::priority_annotation,
                          priority);
  } else {
    command =
        fmt::format(R"({} --type=merge -p '{{"spec":{{"priority":{}}}}}')", kubectl_command("patch", claim), priority);
  }
  const Forecast::Outcome outcome = forecast.after({/*without=*/{}, priority});
  if (outcome.revoked && !forecast.unchanged().revoked) {
    const NodeId holder = graph.links[*outcome.revoked].to;
    return disruptive_fix(
        graph.nodes[holder].ref,
        fmt::format("A higher priority for {} preempts {}", graph.label(link.from), graph.label(holder)),
        std::move(command));
  }
  const char* when = "sooner";
  if (outcome.is_served) {
    when = "now";
  } else if (outcome.ahead == 0) {
    when = "next";
  }
  Fix fix =
      safe_fix(fmt::format("To serve {} {}, raise its priority", graph.label(link.from), when), std::move(command));
  fix.edited = waiter.ref;
  return fix;
}

/// Returns the fix with the lowest limit at which the claim is granted now, together with `priority` if that is set.
std::optional<Fix> limit_fix(const Graph& graph, const Link& link, const Forecast& forecast,
                             std::optional<std::int64_t> priority) {
  const Node& primitive = graph.nodes[link.to];
  const auto limit = forecast.limit();
  if (!limit || forecast.after({/*without=*/{}, priority}).is_served) return std::nullopt;
  // The search ends at a limit that has room for the holders, for this claim, and for all claims ahead of it.
  std::int64_t demand = primitive.as<PrimitiveNode>().used + link.claim().units;
  for (const LinkId id : forecast.ahead()) demand += graph.links[id].claim().units;
  const auto is_enough = [&](std::int64_t raised) { return forecast.after({{}, priority, raised}).is_served; };
  const auto enough = *limit >= demand ? std::nullopt : lowest_sufficient(*limit + 1, demand, is_enough);
  if (!enough) return std::nullopt;
  return owners_decision(fmt::format("A higher limit protects less. To serve it now, {}raise the limit to {}",
                                     priority ? "also " : "", *enough),
                         fmt::format("{} --replicas={}", kubectl_command("scale", primitive.resource()), *enough));
}

Fix end_of_waiter(const Graph& graph, const Link& waits) {
  const ObjectRef& waiter = graph.nodes[waits.from].ref;
  std::string text = fmt::format("If {} need not run, take it out of the queue", graph.label(waiter));
  return waiter.type == holder_type ? release_of(graph, waits, std::move(text)) : deletion_fix(waiter, std::move(text));
}

Fix end_of_a_holder(const Graph& graph, const Link& link, std::vector<LinkId> holders,
                    const std::optional<Forecast>& forecast) {
  const std::int64_t lacking = missing_units(graph, link);
  const bool has_all = holders.size() == graph.next_links(link).size();
  std::erase_if(holders, [&](LinkId id) { return graph.links[id].claim().units < lacking; });
  const bool tries_all = has_all && holders.size() <= max_tried;
  std::ranges::stable_partition(holders, [&graph](LinkId id) { return graph.may_be_ended(graph.links[id].to); });
  holders.resize(std::min(holders.size(), max_tried));
  const bool is_behind_blocked_claim = lacking > 0 && link.position() > 1;  // then it is enough that the queue moves
  for (const LinkId id : holders) {
    std::vector<LinkId> ended = forecast ? forecast->ahead() : std::vector<LinkId>{};
    ended.push_back(id);
    const bool helps = !forecast || (forecast->after({/*without=*/{id}}).moves &&
                                     (is_behind_blocked_claim || forecast->after({/*without=*/ended}).is_served));
    if (helps) return how_to_free(graph, graph.links[id]);
  }
  return hint(tries_all ? "It is not enough to end one holder. To see all" : "To see all holders",
              status_command(graph.nodes[link.to].ref));
}

/// Returns whether the primitive still lacks units when `ended` and its finished holders have left.
bool stays_full(const Graph& graph, const FullPrimitive& full, std::optional<NodeId> ended) {
  std::int64_t freed = 0;
  for (const LinkId id : graph.open_links<HoldLink>(full.node)) {
    const Link& held = graph.links[id];
    if (held.to == ended || graph.has_finished(held)) freed += held.claim().units;
  }
  return freed < full.missing_units;
}

/// A workload releases this grant again if another primitive that it needs is full. So this removes the fixes that lose
/// work or protection for nothing. Only the end of a holder that frees all those primitives helps.
void consider_other_needs(const Graph& graph, const Link& link, std::vector<LinkId> holders,
                          const std::optional<Forecast>& forecast, std::vector<Fix>& fixes) {
  const auto* waiter = std::get_if<WorkerNode>(&graph.nodes[link.from].role);
  if (waiter == nullptr) return;
  const auto find_full = [&](std::optional<NodeId> ended) {
    return std::ranges::find_if(waiter->also_full, [&](const auto& full) { return stays_full(graph, full, ended); });
  };
  const auto full = find_full(std::nullopt);
  if (full == waiter->also_full.end()) return;
  std::erase_if(fixes, [](const Fix& fix) { return fix.effect != Fix::Effect::changes; });
  std::erase_if(holders, [&](LinkId id) { return find_full(graph.links[id].to) != waiter->also_full.end(); });
  if (!holders.empty()) return fixes.push_back(end_of_a_holder(graph, link, std::move(holders), forecast));
  fixes.push_back(
      hint(fmt::format("It is not enough to make room here: {} also needs {}, which is full too. To see its holders",
                       graph.label(link.from), graph.subject(full->node)),
           status_command(graph.nodes[full->node].ref)));
}

}  // namespace

QueueAdvice advise_on_queue(const Graph& graph, LinkId id, const std::vector<LinkId>& holders, kube::WallTime now) {
  const Link& link = graph.links[id];
  if (holders.empty() && graph.nodes[link.to].kind()->closes) return {};  // no priority opens it sooner
  const std::optional<Forecast> forecast = Forecast::of(graph, id, now);
  QueueAdvice advice{forecast ? waiter_in_the_way(graph, link, *forecast) : graph.waiter_ahead_of(link), {}};
  if (forecast && forecast->unchanged().is_served) return advice;  // the operator is about to grant it
  if (forecast) {
    const bool has_fixed_priority = link.claim().imposed.has_value();  // the Pod's annotation does not apply
    std::optional<std::int64_t> priority;
    if (!has_fixed_priority && !waits_as_long_alone(graph, link, now))
      priority = priority_that_helps(graph, link, *forecast);
    if (priority) advice.fixes.push_back(priority_fix(graph, link, *forecast, *priority));
    const bool is_raised = priority && advice.fixes.back().effect == Fix::Effect::changes;  // it preempts nobody
    if (auto fix = limit_fix(graph, link, *forecast, is_raised ? priority : std::nullopt))
      advice.fixes.push_back(std::move(*fix));
  }
  if (!advice.in_the_way && !holders.empty()) advice.fixes.push_back(end_of_a_holder(graph, link, holders, forecast));
  if (advice.in_the_way && forecast && forecast->after({/*without=*/{*advice.in_the_way}}).is_served)
    advice.fixes.push_back(end_of_waiter(graph, graph.links[*advice.in_the_way]));
  consider_other_needs(graph, link, advice.in_the_way ? std::vector<LinkId>{} : holders, forecast, advice.fixes);
  std::ranges::stable_partition(advice.fixes, [](const Fix& fix) {
    return fix.effect == Fix::Effect::changes || fix.effect == Fix::Effect::owners_decision;
  });
  return advice;
}

std::int64_t missing_units(const Graph& graph, const Link& waits) {
  if (waits.position() == 0 || !waits.as<WaitLink>().is_only_queued) return 0;  // it may not wait for units
  const auto& primitive = graph.nodes[waits.to].as<PrimitiveNode>();
  if (!primitive.capacity) return 0;
  // A claim with a reason of its own, such as the limit of its key, does not block the claims behind it.
  const auto first = std::ranges::find_if(
      primitive.queue, [&graph](LinkId id) { return graph.links[id].as<WaitLink>().is_only_queued; });
  return graph.links[*first].claim().units + primitive.used - std::max<std::int64_t>(*primitive.capacity, 0);
}

/// Suggests deleting a Job or Pod, not its claim, because it would keep working without the claim.
Fix how_to_free(const Graph& graph, const Link& held) {
  const Node& holder = graph.nodes[held.to];
  if (holder.presence == Node::Presence::hidden)
    return hint("If the queue cannot wait, ask the owner of a holder in namespace " +
                shell_quoted(held.claim().object.ns));
  if (holder.ref.type == holder_type)
    return release_of(graph, held,
                      fmt::format("Only if the process {} is gone, release its claim", graph.label(held.to)));
  if (holder.presence == Node::Presence::missing || graph.has_finished(held))
    return hint("Its claim ends when its last Pod has ended");
  return deletion_fix(holder.ref, "If the queue cannot wait, end a holder");
}

Fix release_of(const Graph& graph, const Link& link, std::string text) {
  const Node& primitive = graph.nodes[link.primitive()];
  const kube::NamespacedName& name = link.claim().object;
  const auto is_name = [](const std::string& part) { return kube::is_dns_subdomain(part); };
  const bool has_safe_names =
      is_name(name.ns) && is_name(name.name) && is_name(primitive.ref.ns) && is_name(primitive.ref.name);
  const ObjectRef& worker = graph.nodes[link.worker()].ref;
  if (has_safe_names)
    return disruptive_fix(worker, std::move(text),
                          release_command(*primitive.kind(), {primitive.ref.ns, primitive.ref.name}, name));
  const ObjectRef claim{kube::to_string(primitive.kind()->claim_resource()), name.ns, name.name};
  return disruptive_fix(worker, std::move(text), kubectl_command("delete", claim));
}

}  // namespace konductor::kondctl
