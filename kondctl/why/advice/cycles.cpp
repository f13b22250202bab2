// Describes cycles of the wait-for graph, and suggests how to break a deadlock.
#include "kondctl/why/advice/queue_fixes.hpp"
#include "kondctl/why/advice/wait_analysis.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Returns the links inside a cycle in the order of a depth-first walk, so that they read as a chain.
std::vector<LinkId> links_within(const Graph& graph, const std::vector<NodeId>& cycle) {
  const std::set<NodeId> in_cycle(cycle.begin(), cycle.end());
  const auto rank = [&graph](NodeId id) {  // start at a workload, Pod or process, and at the same one each time
    return std::tuple(!graph.nodes[id].is<WorkerNode>(), graph.nodes[id].is_duplicate(), graph.nodes[id].id);
  };
  std::vector<NodeId> next = {std::ranges::min(cycle, {}, rank)};
  std::set<NodeId> seen = {next.front()};
  std::vector<LinkId> links;
  while (!next.empty()) {
    const NodeId from = next.back();
    next.pop_back();
    for (const LinkId id : graph.chain_links(from)) {
      const NodeId to = graph.links[id].to;
      if (!in_cycle.contains(to)) continue;
      links.push_back(id);
      if (seen.insert(to).second) next.push_back(to);
    }
  }
  return links;
}

const Link* gate_claim_below(const Graph& graph, const Link& held) {
  std::set<NodeId> seen;
  std::vector<LinkId> next = graph.open_links<ChildLink>(held.to);
  while (!next.empty()) {
    const NodeId child = graph.links[next.back()].to;
    next.pop_back();
    if (!seen.insert(child).second) continue;
    const auto waits = graph.link_between(child, held.from);
    if (waits && graph.links[*waits].claim().is_of_gate) return &graph.links[*waits];
    std::ranges::copy(graph.open_links<ChildLink>(child), std::back_inserter(next));
  }
  return nullptr;
}

/// Returns a fix if work requests a primitive twice, once through a scheduling gate. A restart alone would not help.
std::optional<Fix> fix_for_double_request(const Graph& graph, const std::vector<LinkId>& links) {
  for (const LinkId id : links) {
    const Link& held = graph.links[id];
    if (!held.is<HoldLink>()) continue;
    const ObjectRef& holder = graph.nodes[held.to].ref;
    const std::string primitive = graph.subject(held.from);
    if (held.claim().is_of_gate && graph.link_between(held.to, held.from)) {
      const bool is_imposed = held.claim().imposed.has_value();
      const std::string held_by = is_imposed ? "the " + name_rules(rules_of(held)) : "its scheduling gate";
      const char* to_remove = is_imposed ? "that request" : "one of the two";
      return deletion_fix(holder, fmt::format("The Pod holds {} by {}, and a process in it asks again. Remove {} from "
                                              "the manifest, and then delete the Pod",
                                              primitive, held_by, to_remove));
    }
    const Link* waits = gate_claim_below(graph, held);
    if (waits == nullptr) continue;
    std::string again = "its Pods ask again by a scheduling gate. Keep only one of the two";
    if (waits->claim().imposed)
      again = fmt::format(
          "the {} makes its Pods ask again. Remove {} from its labels and annotations: "
          "the limit still holds for its Pods",
          name_rules(rules_of(*waits)), primitive);
    return deletion_fix(holder, fmt::format("{} holds {} by a label, and {}. Delete it, and create it again",
                                            graph.label(holder), primitive, again));
  }
  return std::nullopt;
}

/// With WaitLink, returns the newest wait of a process outside of Pods. With HoldLink, returns the newest hold of a
/// workload or Pod. It prefers workers that may be ended.
template <class Type>
const Link* newest_among(const Graph& graph, const std::vector<LinkId>& links) {
  const auto rank = [&](const Link& link) { return std::pair(graph.may_be_ended(link.worker()), link.since); };
  const Link* found = nullptr;
  for (const LinkId id : links) {
    const Link& link = graph.links[id];
    const bool is_process = graph.nodes[link.worker()].ref.type == holder_type;
    const bool is_candidate = link.is<Type>() && is_process == link.is<WaitLink>();
    if (is_candidate && (found == nullptr || rank(link) > rank(*found))) found = &link;
  }
  return found;
}

const char* verb_for_link(const Link& link) {
  if (link.is<HoldLink>()) return "is held by";
  if (link.is<ChildLink>()) return "runs";
  return "waits for";
}

}  // namespace

std::string describe_cycle(const Graph& graph, const std::vector<NodeId>& cycle) {
  constexpr std::size_t max_links = 24;
  const std::vector<LinkId> links = links_within(graph, cycle);
  std::string text;
  std::optional<NodeId> last;  // the node with which `text` ends
  for (std::size_t i = 0; i < std::min(links.size(), max_links); ++i) {
    const Link& link = graph.links[links[i]];
    const bool continues = last == link.from;
    last = link.to;
    // A process that holds one claim and waits with another has two nodes. The link between them is not shown.
    if (link.is<ChildLink>() && graph.label(link.from) == graph.label(link.to)) {
      if (!continues) last.reset();
      continue;
    }

    if (continues) {
      text += ", which";
    } else {
      if (!text.empty()) text += "; ";
      text += graph.subject(link.from);
    }
    text += fmt::format(" {} {}{}", verb_for_link(link), graph.subject(link.to), by_rules(link));
    // Processes of one user have the same name, and their ids then have a suffix. The claim tells them apart.
    const Node& to = graph.nodes[link.to];
    if (link.is<HoldLink>() && to.id != id_of(to.ref) && to.ref.type == holder_type)
      text += fmt::format(" (claim {})", shell_quoted(link.claim().object.name));
  }
  return text + (links.size() > max_links ? ", and so on" : "");
}

/// Prefers to end the newest holder, which has the least work to lose. A process must lose its waiting claim instead,
/// so that it gives up and releases the rest. If it lost a held claim, `run` would kill it and abandon the waiting one.
Fix fix_for_deadlock(const Graph& graph, const std::vector<NodeId>& deadlock) {
  const std::vector<LinkId> links = links_within(graph, deadlock);
  if (auto fix = fix_for_double_request(graph, links)) return std::move(*fix);
  // If a holder that may not be ended is the only choice, it is still named here, and with_final_fixes()
  // replaces the fix by a warning.
  const Link* held = newest_among<HoldLink>(graph, links);
  const Link* waits = newest_among<WaitLink>(graph, links);
  if (held != nullptr && (graph.may_be_ended(held->to) || waits == nullptr))
    return deletion_fix(graph.nodes[held->to].ref, "End one of them, for example");
  if (waits != nullptr) return release_of(graph, *waits, "Let one of them give up its wait, for example");
  // The cycle has no claim to end. A primitive without a name only stands for a kondctl's flags, and cannot be edited.
  const auto dependency = std::ranges::find_if(links, [&graph](LinkId id) {
    return graph.links[id].is<DependencyLink>() && !graph.nodes[graph.links[id].from].ref.name.empty();
  });
  if (dependency == links.end()) return hint("Remove one of these dependencies");
  const Link& link = graph.links[*dependency];
  return graph.edit_fix(link.from, "Remove one of these dependencies, for example that on " + graph.subject(link.to));
}

}  // namespace konductor::kondctl
