#include "kondctl/why/advice/queue_cures.hpp"

#include "core/decision/description.hpp"
#include "jobs/workloads/keys.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/why/advice/trial.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <functional>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t most_tried = 8;             // claims of each sort; each costs a decision
constexpr std::int64_t top_priority = 1'000'000;  // the CRDs allow no more

std::vector<LinkId> with_link(std::vector<LinkId> links, LinkId more) {
  links.push_back(more);
  return links;
}

/// Returns the least number from `low` to `high` that is enough. Each higher one must be enough too.
std::optional<std::int64_t> least_of(std::int64_t low, std::int64_t high,
                                     const std::function<bool(std::int64_t)>& is_enough) {
  if (low > high || !is_enough(high)) return std::nullopt;
  while (low < high) {
    const std::int64_t middle = low + (high - low) / 2;
    if (is_enough(middle)) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}

/// Returns a waiting claim that alone keeps this one from a place that is free.
std::optional<LinkId> waiter_in_the_way(const Graph& graph, const Link& link, const Trial& trial) {
  const std::vector<LinkId>& ahead = trial.ahead();
  if (trial.as_it_is().is_served || !trial.after({ahead}).is_served) return std::nullopt;
  std::vector<LinkId> suspects(ahead.begin(),
                               ahead.begin() + static_cast<std::ptrdiff_t>(std::min(ahead.size(), most_tried)));
  if (const auto stated = graph.waiter_ahead_of(link)) suspects.insert(suspects.begin(), *stated);
  for (const LinkId suspect : suspects) {
    std::vector<LinkId> others = ahead;
    std::erase(others, suspect);
    if (!trial.after({std::move(others)}).is_served) return suspect;
  }
  return std::nullopt;
}

/// A claim gains nothing if it only passes claims that do not compete with it, such as those of other keys.
bool serves_sooner(const Trial& trial, std::int64_t priority, const std::vector<LinkId>& blockers) {
  const auto first = [&blockers](std::int64_t count) {
    return std::vector(blockers.begin(), blockers.begin() + count);
  };
  const auto needed = least_of(0, std::ssize(blockers),
                               [&](std::int64_t count) { return trial.after({first(count), priority}).is_served; });
  if (needed) return !trial.after({first(*needed)}).is_served;
  return blockers.empty() && trial.after({{}, priority}).ahead < trial.as_it_is().ahead;
}

/// Returns whether time would serve the claim no sooner if it were the only one. The link must have a Trial.
bool waits_as_long_alone(const Graph& graph, const Link& link, kube::WallTime now) {
  const auto granted_at = link.as<WaitLink>().granted_at;
  if (!granted_at) return false;
  const auto& primitive = graph.nodes[link.to].as<PrimitiveNode>();
  const std::vector<const core::Claim*> alone = {link.claim().stored.get()};
  const auto facts = core::describe(*primitive.kind, *primitive.stored, now, core::AllClaims(alone));
  return facts && !facts->blocked.empty() &&
         kube::WallTime{kube::Duration{facts->blocked.front().until}} + std::chrono::seconds{1} > *granted_at;
}

/// Priorities that grow with the wait, and a ceiling for them, are the plugin's matter. So this tries several.
std::optional<std::int64_t> priority_that_helps(const Graph& graph, const Link& link, const Trial& trial) {
  std::vector<LinkId> blockers = graph.next_links(link);
  std::erase_if(blockers, [&graph](LinkId id) { return !graph.links[id].is<HoldLink>(); });
  const std::int64_t highest = std::min(trial.highest_priority(), top_priority);
  for (const std::int64_t step : {1, 100, 10'000}) {
    const std::int64_t priority = std::min(highest + step, top_priority);
    if (!trial.ahead().empty() && serves_sooner(trial, priority, blockers)) return priority;
  }
  return std::nullopt;
}

/// `konductor jobs` and `konductor pods` give each new claim of a workload the priority of its annotation.
Cure priority_cure(const Graph& graph, const Link& link, const Trial& trial, std::int64_t priority) {
  const Node& waiter = graph.nodes[link.from];
  const bool is_kept = link.claim().is_of_gate || waiter.is_managed_workload();
  const ObjectRef claim{kube::to_string(graph.nodes[link.to].kind()->claim_resource()), link.claim().object.ns,
                        link.claim().object.name};
  std::string command = is_kept ? fmt::format("{} --overwrite {}={}", kubectl_command("annotate", waiter.ref),
                                              jobs::priority_annotation, priority)
                                : fmt::format(R"({} --type=merge -p '{{"spec":{{"priority":{}}}}}')",
                                              kubectl_command("patch", claim), priority);
  const Trial::Outcome outcome = trial.after({{}, priority});
  if (outcome.revoked && !trial.as_it_is().revoked) {
    const NodeId holder = graph.links[*outcome.revoked].to;
    return ending(graph.nodes[holder].ref,
                  fmt::format("A higher priority for {} preempts {}", graph.label(link.from), graph.label(holder)),
                  std::move(command));
  }
  const char* when = outcome.is_served ? "now" : outcome.ahead == 0 ? "next" : "sooner";
  return fix(fmt::format("To serve {} {}, raise its priority", graph.label(link.from), when), std::move(command));
}

std::optional<Cure> limit_cure(const Graph& graph, const Link& link, const Trial& trial,
                               std::optional<std::int64_t> priority) {
  const Node& primitive = graph.nodes[link.to];
  const auto limit = trial.limit();
  if (!limit || trial.after({{}, priority}).is_served) return std::nullopt;
  std::int64_t all = primitive.as<PrimitiveNode>().used + link.claim().units;
  for (const LinkId id : trial.ahead()) all += graph.links[id].claim().units;
  const auto enough = *limit >= all ? std::nullopt : least_of(*limit + 1, all, [&](std::int64_t raised) {
    return trial.after({{}, priority, raised}).is_served;
  });
  if (!enough) return std::nullopt;
  return owners_decision(fmt::format("A higher limit protects less. To serve it now, {}raise the limit to {}",
                                     priority ? "also " : "", *enough),
                         fmt::format("{} --replicas={}", kubectl_command("scale", primitive.resource()), *enough));
}

Cure end_of_waiter(const Graph& graph, const Link& waits) {
  const ObjectRef& waiter = graph.nodes[waits.from].ref;
  std::string text = fmt::format("If {} need not run, take it out of the queue", graph.label(waiter));
  return waiter.type == holder_type ? release_of(graph, waits, std::move(text)) : deletion(waiter, std::move(text));
}

/// Offers a holder whose end alone lets the queue move towards this claim.
Cure end_of_a_holder(const Graph& graph, const Link& link, std::vector<LinkId> holders,
                     const std::optional<Trial>& trial) {
  const std::int64_t lacking = units_lacking(graph, link);
  std::erase_if(holders, [&](LinkId id) { return graph.links[id].claim().units < lacking; });
  std::ranges::stable_partition(holders, [&graph](LinkId id) { return graph.may_be_ended(graph.links[id].to); });
  holders.resize(std::min(holders.size(), most_tried));
  const bool is_first_larger = lacking > 0 && link.position() > 1;
  for (const LinkId id : holders) {
    const bool helps = !trial || (trial->after({{id}}).moves &&
                                  (is_first_larger || trial->after({with_link(trial->ahead(), id)}).is_served));
    if (helps) return how_to_free(graph, graph.links[id]);
  }
  return hint("It is not enough to end one holder. To see all", status_command(graph.nodes[link.to].ref));
}

}  // namespace

QueueAdvice advise_on_queue(const Graph& graph, LinkId id, const std::vector<LinkId>& holders, kube::WallTime now) {
  const Link& link = graph.links[id];
  const std::optional<Trial> trial = Trial::of(graph, id, now);
  QueueAdvice advice{trial ? waiter_in_the_way(graph, link, *trial) : graph.waiter_ahead_of(link), {}};
  if (trial && trial->as_it_is().is_served) return advice;  // the operator is about to grant it
  if (trial) {
    const auto priority =
        waits_as_long_alone(graph, link, now) ? std::nullopt : priority_that_helps(graph, link, *trial);
    if (priority) advice.cures.push_back(priority_cure(graph, link, *trial, *priority));
    const bool is_raised = priority && advice.cures.back().effect == Cure::Effect::changes;
    if (auto cure = limit_cure(graph, link, *trial, is_raised ? priority : std::nullopt))
      advice.cures.push_back(std::move(*cure));
  }
  if (!advice.in_the_way && !holders.empty()) advice.cures.push_back(end_of_a_holder(graph, link, holders, trial));
  if (advice.in_the_way && trial && trial->after({{*advice.in_the_way}}).is_served)
    advice.cures.push_back(end_of_waiter(graph, graph.links[*advice.in_the_way]));
  const auto* waiter = std::get_if<WorkerNode>(&graph.nodes[link.from].role);
  if (const auto full = waiter != nullptr ? waiter->also_full : std::nullopt) {
    // The workload would give this grant back. Nobody should lose work or protection for that.
    std::erase_if(advice.cures, [](const Cure& cure) { return cure.effect != Cure::Effect::changes; });
    advice.cures.push_back(
        hint(fmt::format("It is not enough to make room here: {} also needs {}, which is full too. To see its holders",
                         graph.label(link.from), graph.subject(*full)),
             status_command(graph.nodes[*full].ref)));
  }
  std::ranges::stable_partition(advice.cures, [](const Cure& cure) {
    return cure.effect == Cure::Effect::changes || cure.effect == Cure::Effect::owners_decision;
  });
  return advice;
}

std::int64_t units_lacking(const Graph& graph, const Link& waits) {
  if (waits.position() == 0 || !waits.as<WaitLink>().is_only_queued) return 0;
  const auto& primitive = graph.nodes[waits.to].as<PrimitiveNode>();
  if (!primitive.capacity) return 0;
  return graph.links[primitive.queue.front()].claim().units + primitive.used -
         std::max<std::int64_t>(*primitive.capacity, 0);
}

/// A Job or a Pod would go on working without its claim.
Cure how_to_free(const Graph& graph, const Link& held) {
  const Node& holder = graph.nodes[held.to];
  if (holder.presence == Node::Presence::hidden)
    return hint("If the queue cannot wait, ask the owner of a holder in namespace " +
                shell_word(held.claim().object.ns));
  if (holder.ref.type == holder_type)
    return release_of(graph, held,
                      fmt::format("Only if the process {} is gone, release its claim", graph.label(held.to)));
  if (holder.presence == Node::Presence::missing || holder.is_done)
    return hint("Its claim ends when its last Pod has ended");
  return deletion(holder.ref, "If the queue cannot wait, end a holder");
}

Cure release_of(const Graph& graph, const Link& link, std::string text) {
  const Node& primitive = graph.nodes[link.primitive()];
  const kube::NamespacedName& name = link.claim().object;
  const auto is_name = [](const std::string& text) { return kube::is_dns_subdomain(text); };
  const bool is_plain =
      is_name(name.ns) && is_name(name.name) && is_name(primitive.ref.ns) && is_name(primitive.ref.name);
  const ObjectRef claim{kube::to_string(primitive.kind()->claim_resource()), name.ns, name.name};
  return ending(graph.nodes[link.worker()].ref, std::move(text),
                is_plain ? release_command(*primitive.kind(), {primitive.ref.ns, primitive.ref.name}, name)
                         : kubectl_command("delete", claim));
}

}  // namespace konductor::kondctl
