#include "kondctl/why/graph/deadlock.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <utility>

namespace konductor::kondctl {
namespace {

/// The reduction of a wait-for graph: it begins with all links blocked, and clears each one that can end. What stays
/// blocked never ends.
class Reduction {
 public:
  Reduction(const Graph& graph, const WhatIf& what_if)
      : graph_(graph),
        what_if_(what_if),
        is_clear_(graph.links.size()),
        is_free_(graph.nodes.size()),
        open_(graph.nodes.size()) {
    std::iota(open_.begin(), open_.end(), NodeId{0});
    for (NodeId id = 0; id < graph.nodes.size(); ++id) clear_certain(id);
    while (sweep(Effort::cheap) || sweep(Effort::ask_plugins)) {
    }
  }

  [[nodiscard]] bool is_blocked(LinkId id) const {
    const Link& link = graph_.links[id];
    const bool is_in_queue = link.is<WaitLink>() && grants(link.to);
    return !link.is_met && !link.may_end && !is_clear_[id] && (is_in_queue || !is_free_[link.to]);
  }

 private:
  enum class Effort { cheap, ask_plugins };

  [[nodiscard]] bool grants(NodeId id) const {
    const auto* kind = graph_.nodes[id].kind();
    return kind != nullptr && kind->mode == core::Mode::granted;
  }

  [[nodiscard]] std::vector<LinkId> blocked(const std::vector<LinkId>& links) const {
    std::vector<LinkId> found;
    std::ranges::copy_if(links, std::back_inserter(found), [this](LinkId id) { return is_blocked(id); });
    return found;
  }

  /// Clears the waits that no holder is to blame for. A worker that asks for more of what it holds may have threads.
  void clear_certain(NodeId id) {
    if (!grants(id)) return;
    std::vector<NodeId> holders;
    for (const LinkId link : graph_.nodes[id].links) holders.push_back(graph_.links[link].to);
    std::ranges::sort(holders);
    for (const LinkId waits : graph_.nodes[id].queue()) {
      const Link& link = graph_.links[waits];
      const bool asks_for_more = !link.as<WaitLink>().is_nested && std::ranges::binary_search(holders, link.from);
      is_clear_[waits] = link.position() == 0 || link.claim().has_no_blocker() || asks_for_more;
    }
  }

  /// Returns whether it has found something that can end.
  bool sweep(Effort effort) {
    bool has_progress = false;
    std::erase_if(open_, [&](NodeId id) {
      const Node& node = graph_.nodes[id];
      const auto is_it = [this](LinkId link) { return is_blocked(link); };
      const auto is_open = [this](LinkId link) { return !graph_.links[link].is_met; };
      const auto stuck = std::ranges::count_if(node.links, is_it);
      // A worker needs all of its links. A primitive may change as soon as one of them ends.
      const bool is_free =
          stuck == 0 || (node.is<PrimitiveNode>() && stuck < std::ranges::count_if(node.links, is_open));
      if (is_free && !is_free_[id]) is_free_[id] = has_progress = true;
      if (!grants(id)) return is_free;
      if (stuck == 0) has_progress = clear(blocked(node.queue())) || has_progress;
      if (stuck != 0 && effort == Effort::ask_plugins) has_progress = serve_past_stuck_holders(id) || has_progress;
      return stuck == 0;
    });
    std::ranges::reverse(open_);  // chains then shrink fast in both directions
    return has_progress;
  }

  bool clear(const std::vector<LinkId>& links) {
    for (const LinkId id : links) is_clear_[id] = true;
    return !links.empty();
  }

  /// Lets the plugin serve the queue with what the stuck holders leave. Each claim that it serves is taken to end.
  bool serve_past_stuck_holders(NodeId id) {
    constexpr int most_rounds = 100;  // each costs a decision on the whole queue
    const Node& node = graph_.nodes[id];
    for (int round = 0;; ++round) {
      const std::vector<LinkId> waiting = blocked(node.queue());
      std::vector<LinkId> links = blocked(node.links);
      links.insert(links.end(), waiting.begin(), waiting.end());
      if (waiting.empty() || std::exchange(asked_with_[id], links.size()) == links.size()) return round > 0;
      if (!clear(round < most_rounds ? what_if_(id, links) : waiting)) return round > 0;
    }
  }

  const Graph& graph_;
  const WhatIf& what_if_;
  std::vector<bool> is_clear_;                // by link
  std::vector<bool> is_free_;                 // by node: it can end, or change
  std::vector<NodeId> open_;                  // the nodes that a sweep still looks at
  std::map<NodeId, std::size_t> asked_with_;  // the number of links in the last question about a primitive
};

using Neighbours = std::vector<std::vector<NodeId>>;

/// Appends the unvisited nodes that `start` reaches, each after all that it reaches. Chains may be too long to recurse.
void walk(const Neighbours& next, NodeId start, std::vector<bool>& visited, std::vector<NodeId>& order) {
  if (visited[start]) return;
  visited[start] = true;
  for (std::vector<std::pair<NodeId, std::size_t>> path = {{start, 0}}; !path.empty();) {
    auto& [node, done] = path.back();
    if (done == next[node].size()) {
      order.push_back(node);
      path.pop_back();
    } else if (const NodeId other = next[node][done++]; !visited[other]) {
      visited[other] = true;
      path.emplace_back(other, 0);
    }
  }
}

}  // namespace

std::vector<std::vector<NodeId>> find_deadlocks(const Graph& graph, const WhatIf& what_if) {
  const Reduction reduction(graph, what_if);
  return find_circles(graph, [&reduction](LinkId id) { return reduction.is_blocked(id); });
}

/// Kosaraju's algorithm for strongly connected components.
std::vector<std::vector<NodeId>> find_circles(const Graph& graph, const std::function<bool(LinkId)>& follows) {
  const std::size_t count = graph.nodes.size();
  Neighbours forward(count);
  Neighbours backward(count);
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    if (!follows(id)) continue;
    forward[graph.links[id].from].push_back(graph.links[id].to);
    backward[graph.links[id].to].push_back(graph.links[id].from);
  }
  std::vector<bool> visited(count);
  std::vector<NodeId> order;
  for (NodeId id = 0; id < count; ++id)
    if (!forward[id].empty()) walk(forward, id, visited, order);
  visited.assign(count, false);
  std::vector<std::vector<NodeId>> circles;
  for (auto id = order.rbegin(); id != order.rend(); ++id) {
    std::vector<NodeId> group;
    walk(backward, *id, visited, group);
    if (group.size() > 1) circles.push_back(std::move(group));
  }
  return circles;
}

}  // namespace konductor::kondctl
