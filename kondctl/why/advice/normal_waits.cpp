// Explains waits in which kondctl has found no problem: a primitive is in use, or awaited work is still running.
// explain_normal_wait() chooses in_progress() if no holder is in the way, held_by_finished_work() if the holders' work
// has ended, held_by_replicas() if the holders never end by themselves, and otherwise in_use().
#include "kondctl/why/advice/queue_fixes.hpp"
#include "kondctl/why/advice/wait_analysis.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/graph/reasons.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <ranges>
#include <utility>

namespace konductor::kondctl {
namespace {

bool is_unseen(const Graph& graph, const Link& link) {
  const Node& node = graph.nodes[link.to];
  return node.is<WorkerNode>() && !node.as<WorkerNode>().is_seen_working && !graph.waits(link.to);
}

/// Returns ". SENTENCE" about one of these workers that is not seen to work, or an empty string.
std::string about_unseen(const Graph& graph, const std::vector<LinkId>& links) {
  std::optional<NodeId> unseen;
  for (const LinkId id : links) {
    const NodeId to = graph.links[id].to;
    if (!is_unseen(graph, graph.links[id])) continue;
    if (const std::string& symptom = graph.nodes[to].as<WorkerNode>().symptom; !symptom.empty())
      return fmt::format(". {} may not be working: {}", graph.label(to), symptom);
    if (!unseen && graph.nodes[to].presence != Node::Presence::missing && !graph.nodes[to].is_done) unseen = to;
  }
  return unseen ? fmt::format(". kondctl cannot see whether {} is working", graph.label(*unseen)) : std::string{};
}

std::string unblocking_event(const Graph& graph, const Link& waits, const std::vector<LinkId>& holders,
                             std::optional<LinkId> in_the_way) {
  if (in_the_way) {  // capacity is free, but a claim ahead in the queue blocks this one
    const Link& first = graph.links[*in_the_way];
    const std::int64_t units = first.claim().units;
    return fmt::format(". It has room for {}, but {} is ahead in the queue, and {}", graph.label(waits.from),
                       graph.label(first.from),
                       units > waits.claim().units ? fmt::format("asks for {}", units) : "must be served first");
  }
  const std::int64_t lacking = missing_units(graph, waits);
  const auto enough =
      std::ranges::find_if(holders, [&](LinkId id) { return graph.links[id].claim().units >= lacking; });
  if (enough == holders.end()) return fmt::format(". The queue moves when holders have freed {} units", lacking);
  if (graph.links[*enough].as<HoldLink>().is_until_ready) return ". The queue moves when a holder is ready";
  return ". The queue moves when a holder ends";
}

std::string name_holders(const Graph& graph, const std::vector<LinkId>& holders) {
  return join_with_and({graph.label(graph.links[holders.front()].to)}, holders.size());
}

/// Returns ", and HOLDER has held it for AGE" about the oldest holder in the way that has not finished.
std::string about_oldest_holder(const Graph& graph, const Link& waits, kube::WallTime now) {
  std::vector<LinkId> holders = graph.next_links(waits);
  std::erase_if(holders, [&graph](LinkId id) {
    const Link& link = graph.links[id];
    return !link.is<HoldLink>() || !link.since || graph.has_finished(link);
  });
  if (holders.empty()) return {};
  const Link& oldest = graph.links[std::ranges::min(holders, {}, [&](LinkId id) { return graph.links[id].since; })];
  const std::string age = age_of(oldest.since, now);
  if (holders.size() == 1) return fmt::format(", and {} has held it for {}", graph.label(oldest.to), age);
  return fmt::format(", and the oldest holder, {}, has held it for {}", graph.label(oldest.to), age);
}

std::string describe_use(const Graph& graph, const Link& waits) {
  const auto& primitive = graph.nodes[waits.to].as<PrimitiveNode>();
  const LinkClaim& claim = waits.claim();
  const std::string subject = graph.subject(waits.to);
  if (primitive.capacity && primitive.used > *primitive.capacity) return subject + " is over its limit";
  if (claim.blockers && !claim.blockers->empty() && !claim.key.empty())
    return fmt::format("{} is in use for {}", subject, claim.key);
  if (primitive.capacity > 1)
    return fmt::format("{} is in use ({} of {})", subject, primitive.used, *primitive.capacity);
  return subject + " is in use";
}

/// `holders` are still working, and `finished` are not.
Finding in_use(const Graph& graph, const Link& waits, const std::vector<LinkId>& holders,
               const std::vector<LinkId>& finished, QueueAdvice advice, kube::WallTime now) {
  std::string message = describe_use(graph, waits) + about_oldest_holder(graph, waits, now) +
                        unblocking_event(graph, waits, holders, advice.in_the_way) + about_unseen(graph, holders);
  if (!finished.empty())
    message += fmt::format(". The work of {} has ended, but is still counted", name_holders(graph, finished));
  Finding found{{in_use_reason, std::move(message), std::move(advice.fixes)}, {waits.to}};
  if (advice.in_the_way) found.nodes.push_back(graph.links[*advice.in_the_way].from);
  return found;
}

Cause held_by_finished_work(const Graph& graph, const std::vector<LinkId>& finished) {
  const Link& held = graph.links[finished.front()];
  const ObjectRef claim{kube::to_string(graph.nodes[held.from].kind()->claim_resource()), held.claim().object.ns,
                        held.claim().object.name};
  return {holder_finished_reason,
          fmt::format("the work of {} has ended, but {} still counts it. Konductor frees a claim when it has recorded "
                      "the outcome, and the last Pod has ended",
                      name_holders(graph, finished), graph.subject(held.from)),
          {hint("If that takes long, look at the claim", kubectl_command("describe", claim))}};
}

/// Explains a queue behind replicas, and drops the `fixes` that do not help there. No replica ends, so a higher
/// priority helps only together with a higher limit. Deleting a replica does not help, because its controller creates
/// it again.
Cause held_by_replicas(const Graph& graph, const Link& held, std::vector<Fix> fixes) {
  if (const auto& label = graph.nodes[held.from].as<PrimitiveNode>().remark)
    return {held_by_replicas_reason,
            fmt::format("{} is held by replicas, which do not end by themselves. {}", graph.subject(held.from),
                        label->message),
            label->fixes};
  // Among these fixes, the one that raises the limit has the effect owners_decision. Without it, no fix is kept.
  const bool has_limit_fix = std::ranges::contains(fixes, Fix::Effect::owners_decision, &Fix::effect);
  std::erase_if(fixes,
                [&](const Fix& fix) { return !has_limit_fix || fix.ended_worker || fix.effect == Fix::Effect::none; });
  fixes.push_back(hint("If a rollout waits for this, let it end an old Pod first, by maxUnavailable: 1"));
  if (graph.nodes[held.from].kind()->limits_starts)
    fixes.push_back(limit_only_starts(held, "the Pods and their template"));
  return {held_by_replicas_reason,
          fmt::format("{} is held by replicas such as {}, which do not end by themselves. The queue moves only when a "
                      "rollout or a scale-down ends one",
                      graph.subject(held.from), graph.label(held.to)),
          std::move(fixes)};
}

/// By default a StatefulSet creates a Pod only when the previous one is ready, so a wait for siblings never ends.
/// That concerns kinds that count claims and open when they have enough, if only one Pod of the StatefulSet waits.
std::optional<Fix> hint_on_ordered_pods(const Graph& graph, const Link& waits) {
  const core::KindDeclaration* kind = graph.nodes[waits.to].kind();
  if (kind == nullptr || kind->mode != core::Mode::counted || graph.nodes[waits.from].is_running()) return std::nullopt;
  const auto owner = std::ranges::find_if(graph.links, [&](const Link& link) {
    return link.is<ChildLink>() && link.to == waits.from && graph.nodes[link.from].ref.type == "statefulset";
  });
  if (owner == graph.links.end() || graph.open_links(owner->from).size() > 1) return std::nullopt;
  return hint(fmt::format("If it waits for other Pods of {}, that needs podManagementPolicy: Parallel. To check",
                          graph.label(owner->from)),
              kubectl_command("get", graph.nodes[owner->from].ref) + " -o 'jsonpath={.spec.podManagementPolicy}'");
}

/// Joins a plugin's text to a name. The ABI does not say whether such a text is a predicate, as "is suspended" is.
std::string as_clause(const std::string& text) {
  return text.starts_with("is ") || text.starts_with("has ") ? ", which " + text : after_colon(text);
}

Cause in_progress(const Graph& graph, LinkId id, kube::WallTime now) {
  const Link& link = graph.links[id];
  const Node& node = graph.nodes[link.to];
  const std::string subject = graph.subject(link.to);
  const std::string& text = link.message.empty() ? node.state : link.message;
  if (text.empty())
    return {not_followed_reason,
            fmt::format("the chain ends at {}, which kondctl why does not read", subject),
            {hint("The log of the Pod that waits says how it stands")}};
  std::vector<Fix> fixes = link.position() == 0 ? std::vector<Fix>{} : advise_on_queue(graph, id, {}, now).fixes;
  if (auto ordered = hint_on_ordered_pods(graph, link)) fixes.push_back(std::move(*ordered));
  if (node.is<WorkerNode>()) fixes.push_back(hint("If that takes too long", kubectl_command("describe", node.ref)));
  if (node.is<PrimitiveNode>() && !node.ref.name.empty())
    fixes.push_back(hint("Its status has more", status_command(node.ref)));
  const std::string state = link.message.empty() && node.is<WorkerNode>() ? ", which " + node.state : as_clause(text);
  std::vector<LinkId> awaited = graph.next_links(link);
  // The work whose result is awaited may have failed, and nothing will repeat it.
  const bool awaits_run = link.is<DependencyLink>() && awaited.empty() && node.is<PrimitiveNode>();
  const std::string failed_run = awaits_run ? node.as<PrimitiveNode>().failed_run : std::string{};
  awaited.push_back(id);
  std::string message = fmt::format("{} waits for {}{}", graph.subject(link.from), subject, state);
  message += failed_run.empty() ? about_unseen(graph, awaited) : ". " + failed_run;
  return {in_progress_reason, std::move(message), std::move(fixes)};
}

std::vector<LinkId> working_holders(const Graph& graph, std::vector<LinkId> links) {
  std::erase_if(links,
                [&graph](LinkId id) { return !graph.links[id].is<HoldLink>() || graph.waits(graph.links[id].to); });
  return links;
}

}  // namespace

bool waits_for_replicas(const Graph& graph, const Link& link) {
  const std::vector<LinkId> next = graph.next_links(link);
  const auto is_of_replica = [&graph](LinkId id) {
    return graph.links[id].is<HoldLink>() && graph.links[id].as<HoldLink>().is_of_replica;
  };
  return std::ranges::all_of(next, is_of_replica) && !working_holders(graph, next).empty();
}

std::optional<Finding> explain_normal_wait(const Graph& graph, LinkId id, kube::WallTime now) {
  const Link& link = graph.links[id];
  const Node& node = graph.nodes[link.to];
  if (node.is<PrimitiveNode>() && node.as<PrimitiveNode>().is_paused) return std::nullopt;
  const std::vector<LinkId> next = graph.next_links(link);
  std::vector<LinkId> holders = working_holders(graph, next);
  if (holders.empty() && !next.empty()) return std::nullopt;  // the chain goes on, and a later link explains it
  // The link waits for a holder's result, not for its capacity. Ending that holder would not help.
  const bool awaits_result = link.is<DependencyLink>() && node.is<PrimitiveNode>() && node.kind()->holders_report;
  if (holders.empty() || awaits_result) return Finding{in_progress(graph, id, now), {link.to}};
  const auto has_finished = [&graph](LinkId held) { return graph.has_finished(graph.links[held]); };
  const auto finished = holders | std::views::filter(has_finished) | std::ranges::to<std::vector>();
  std::erase_if(holders, has_finished);
  if (holders.empty()) return Finding{held_by_finished_work(graph, finished), {link.to}};
  QueueAdvice advice = advise_on_queue(graph, id, holders, now);
  if (!waits_for_replicas(graph, link) || advice.in_the_way)
    return in_use(graph, link, holders, finished, std::move(advice), now);
  return Finding{held_by_replicas(graph, graph.links[holders.front()], std::move(advice.fixes)), {link.to}};
}

}  // namespace konductor::kondctl
