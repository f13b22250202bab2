#include "kondctl/why/graph/cures.hpp"

#include "jobs/workloads/pod.hpp"
#include "kondctl/dialogue/advice.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>
#include <tuple>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Returns the links inside of a circle, each after one that leads to its start.
std::vector<LinkId> links_within(const Graph& graph, const std::vector<NodeId>& circle) {
  const std::set<NodeId> members(circle.begin(), circle.end());
  const auto rank = [&graph](NodeId id) {
    return std::tuple(graph.nodes[id].role != Node::Role::worker, graph.nodes[id].is_repeat, graph.nodes[id].id);
  };
  std::vector<NodeId> next = {std::ranges::min(circle, {}, rank)};
  std::set<NodeId> seen = {next.front()};
  std::vector<LinkId> links;
  while (!next.empty()) {
    const NodeId from = next.back();
    next.pop_back();
    for (const LinkId id : graph.chain_links(from)) {
      const NodeId to = graph.links[id].to;
      if (members.contains(to)) links.push_back(id);
      if (members.contains(to) && seen.insert(to).second) next.push_back(to);
    }
  }
  return links;
}

std::string release_of(const Graph& graph, const Link& link) {
  const Node& primitive = graph.nodes[link.kind == Link::Kind::held_by ? link.from : link.to];
  const auto is_name = [](const std::string& text) { return kube::is_dns_subdomain(text); };
  if (!is_name(link.claim.ns) || !is_name(link.claim.name) || !is_name(primitive.ref.name)) return "delete its claim";
  return release_command(*primitive.kind, {primitive.ref.ns, primitive.ref.name}, link.claim);
}

/// Returns the cure if work asks for a primitive twice, once by a scheduling gate. It would do so again after a
/// restart.
std::optional<std::string> cure_for_double_request(const Graph& graph, const std::vector<LinkId>& links) {
  for (const LinkId id : links) {
    const Link& held = graph.links[id];
    if (held.kind != Link::Kind::held_by) continue;
    const Node& holder = graph.nodes[held.to];
    if (held.is_of_gate && graph.link_between(held.to, held.from))
      return fmt::format(
          "The Pod holds {} by its scheduling gate, and a process in it asks again. Remove one of the two "
          "from the manifest. Then: {}",
          graph.subject(held.from), kubectl_command("delete", holder.ref));
    for (const LinkId runs : graph.open_links(held.to, Link::Kind::runs)) {
      const auto waits = graph.link_between(graph.links[runs].to, held.from);
      if (!waits || !graph.links[*waits].is_of_gate) continue;
      return fmt::format(
          "{} holds {} by a label, and its Pods ask again by a scheduling gate. Keep only one of the two. "
          "Delete it, and create it again: {}",
          graph.label(held.to), graph.subject(held.from), kubectl_command("delete", holder.ref));
    }
  }
  return std::nullopt;
}

/// Says why units that are free do not go to this claim.
std::string about_free_units(const Graph& graph, const Link& waits) {
  const Node& primitive = graph.nodes[waits.to];
  const std::int64_t free = primitive.capacity.value_or(0) - primitive.used;
  if (free <= 0 || waits.place == 0 || !waits.is_plain) return {};
  const Link& first = graph.links[primitive.queue.front()];
  if (first.units <= free) return {};
  return fmt::format(". {} {} free, but {} asks for {}", free, free == 1 ? "is" : "are",
                     graph.label(first.from) + (waits.place > 1 ? " is ahead in the queue, and" : ""), first.units);
}

/// Returns the cause for a link `waits` if some holders work. `holders` are the links `held_by` to them.
Cause in_use(const Graph& graph, const Link& waits, const std::vector<LinkId>& holders) {
  const Node& primitive = graph.nodes[waits.to];
  const bool is_counted = primitive.capacity && waits.place != 0 && waits.is_plain;
  const std::int64_t lacking = is_counted ? graph.links[primitive.queue.front()].units + primitive.used -
                                                std::max<std::int64_t>(*primitive.capacity, 0)
                                          : 0;
  const auto enough = std::ranges::find_if(holders, [&](LinkId id) { return graph.links[id].units >= lacking; });
  const std::string state = primitive.capacity && primitive.used > *primitive.capacity
                                ? graph.subject(waits.to) + " is over its limit"
                                : fmt::format("nothing is broken: {} is in use{}", graph.subject(waits.to),
                                              waits.behind.empty() || waits.key.empty() ? "" : " for " + waits.key);
  if (enough == holders.end())
    return {"InUse",
            fmt::format("{}, and the queue moves when holders have freed {} units{}", state, lacking,
                        about_free_units(graph, waits)),
            "It is not enough to end one holder. To see all: " + status_command(primitive.ref)};
  const Link& held = graph.links[*enough];
  const bool is_until_ready = held.is_of_gate && graph.nodes[held.to].needs_controller;
  return {"InUse",
          fmt::format("{}, and the queue moves when a holder {}{}", state, is_until_ready ? "is ready" : "ends",
                      about_free_units(graph, waits)),
          how_to_free(graph, held)};
}

Cause held_by_replicas(const Graph& graph, const Link& held) {
  const std::string for_starts =
      fmt::format(" If only starts need a limit, give the Pods and their template the annotation {}: Ready.",
                  jobs::until_annotation);
  return {"HeldByReplicas",
          fmt::format("{} is held by replicas such as {}, which do not end by themselves. The queue moves only when a "
                      "rollout or a scale-down ends one",
                      graph.subject(held.from), graph.label(held.to)),
          "If a rollout waits for this, let it end an old Pod first, by maxUnavailable: 1." +
              (graph.nodes[held.from].kind->limits_starts ? for_starts : "")};
}

}  // namespace

std::string circle_in_words(const Graph& graph, const std::vector<NodeId>& circle) {
  constexpr std::size_t most_links = 24;
  const std::vector<LinkId> links = links_within(graph, circle);
  std::string words;
  std::optional<NodeId> last;
  for (std::size_t i = 0; i < std::min(links.size(), most_links); ++i) {
    const Link& link = graph.links[links[i]];
    const bool goes_on = std::exchange(last, link.to) == link.from;
    if (link.kind == Link::Kind::runs && graph.label(link.from) == graph.label(link.to)) {
      if (!goes_on) last.reset();
      continue;
    }
    const char* verb = link.kind == Link::Kind::held_by ? "is held by"
                       : link.kind == Link::Kind::runs  ? "runs"
                                                        : "waits for";
    const std::string subject = goes_on ? ", which" : (words.empty() ? "" : "; ") + graph.subject(link.from);
    words += fmt::format("{} {} {}", subject, verb, graph.subject(link.to));
    // Processes of one user have the same name.
    const Node& to = graph.nodes[link.to];
    if (link.kind == Link::Kind::held_by && to.id != id_of(to.ref) && to.ref.type == holder_type)
      words += " (claim " + shell_word(link.claim.name) + ")";
  }
  return words + (links.size() > most_links ? ", and so on" : "");
}

/// The newest holder has the least work to lose. A process must lose the claim that it waits with: it then gives up,
/// and releases the others. If it lost a held claim, `run` would kill it, and its waiting claim would be granted to
/// nobody.
std::string way_out_of(const Graph& graph, const std::vector<NodeId>& deadlock) {
  const std::vector<LinkId> links = links_within(graph, deadlock);
  if (auto cure = cure_for_double_request(graph, links)) return std::move(*cure);
  const auto newest = [&](Link::Kind kind) {
    const Link* found = nullptr;
    for (const LinkId id : links) {
      const Link& link = graph.links[id];
      const bool is_process = graph.nodes[kind == Link::Kind::held_by ? link.to : link.from].ref.type == holder_type;
      if (link.kind == kind && is_process == (kind == Link::Kind::waits) &&
          (found == nullptr || link.since > found->since))
        found = &link;
    }
    return found;
  };
  if (const Link* held = newest(Link::Kind::held_by))
    return "End one of them, for example: " + kubectl_command("delete", graph.nodes[held->to].ref);
  if (const Link* waits = newest(Link::Kind::waits))
    return "Let one of them give up its wait, for example: " + release_of(graph, *waits);
  return "Remove one of these dependencies.";
}

/// A Job or a Pod would go on working without its claim.
std::string how_to_free(const Graph& graph, const Link& held) {
  const Node& holder = graph.nodes[held.to];
  if (holder.presence == Node::Presence::hidden)
    return "If the queue cannot wait, ask the owner of a holder in namespace " + shell_word(held.claim.ns) +
           " to end it.";
  if (holder.ref.type == holder_type)
    return fmt::format("Only if the process {} is gone, release its claim: {}", graph.label(held.to),
                       release_of(graph, held));
  if (holder.presence == Node::Presence::missing || holder.is_done)
    return "Its claim ends when its last Pod has ended.";
  return "If the queue cannot wait, end a holder, for example: " + kubectl_command("delete", holder.ref);
}

std::optional<Cause> prospect_of(const Graph& graph, const Link& link) {
  const Node& node = graph.nodes[link.to];
  const std::string subject = graph.subject(link.to);
  const std::vector<LinkId> behind = graph.links_behind(link);
  std::vector<LinkId> working = behind;
  std::erase_if(working, [&graph](LinkId id) {
    return graph.links[id].kind != Link::Kind::held_by || graph.waits(graph.links[id].to);
  });
  // It waits for the result of a holder, and not for its place. To end that holder would not help.
  const bool awaits_result = link.kind == Link::Kind::needs && node.kind != nullptr && node.kind->holders_report;
  if (!working.empty() && std::ranges::all_of(behind, [&graph](LinkId id) { return graph.links[id].is_of_replica; }))
    return held_by_replicas(graph, graph.links[working.front()]);
  if (!working.empty() && !awaits_result) return in_use(graph, link, working);
  if (working.empty() && !behind.empty()) return std::nullopt;
  const std::string& words = link.message.empty() ? node.state : link.message;
  if (words.empty())
    return Cause{"NotFollowed", fmt::format("the chain ends at {}, which kondctl why does not read", subject),
                 "The log of the Pod that waits says how it stands."};
  std::string advice;
  if (node.role == Node::Role::worker) advice = "If that takes too long: " + kubectl_command("describe", node.ref);
  if (node.role == Node::Role::primitive && !node.ref.name.empty())
    advice = "Its status has more: " + status_command(node.ref);
  const std::string state =
      words.starts_with("is ") || words.starts_with("has ") ? ", which " + words : after_colon(words);
  return Cause{"InProgress",
               fmt::format("nothing is broken, as far as kondctl can see: {} waits for {}{}", graph.subject(link.from),
                           subject, state),
               advice};
}

}  // namespace konductor::kondctl
