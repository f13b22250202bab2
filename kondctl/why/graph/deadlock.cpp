#include "kondctl/why/graph/deadlock.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <ranges>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Finds the links that can never end, by graph reduction. A link means "A waits for B" or "A is held by B". A cycle of
/// links alone is no deadlock, because a holder outside the cycle may free enough units. So the reduction first treats
/// the links as blocked, and then unblocks each link that could end if all work that is able to finish did so.
///
/// Invariants:
/// 1. A node is marked in `can_progress_` only if none of its links is blocked, or if the node is a primitive and one
///    of its unmet links can end.
/// 2. The wait of a queued claim needs its own grant. It is marked in `is_clear_` only if all holders of the primitive
///    can end, if a dry run of the plugin ends the wait although the stuck holders stay, or if the case is in doubt.
/// 3. No mark is ever removed, so the set of blocked links only shrinks. The sweeps therefore terminate, and two dry
///    runs of one primitive with the same number of links have the same links.
/// When a sweep with dry runs adds no mark, the cycles among the links that are still blocked are the deadlocks.
///
/// Example: the primitive x has 1 unit, and y has 2. Worker A holds x and waits for y. Worker B holds one unit of y and
/// waits for x. Worker C holds the other unit of y and waits for nothing, so C can finish. A dry run of y without C
/// grants the claim of A. So A can finish, which frees x for B, and there is no deadlock. If A requests both units of
/// y, the dry run grants nothing, and the cycle from A through y, B and x back to A stays blocked.
class Reduction {
 public:
  Reduction(const Graph& graph, const WhatIf& what_if)
      : graph_(graph),
        what_if_(what_if),
        is_clear_(graph.links.size()),
        can_progress_(graph.nodes.size()),
        unresolved_(graph.nodes.size()) {
    std::ranges::iota(unresolved_, NodeId{0});
    for (NodeId id = 0; id < graph.nodes.size(); ++id) clear_unrelated_waits(id);
    while (sweep(Effort::cheap) || sweep(Effort::dry_runs)) continue;
  }

  [[nodiscard]] bool is_blocked(LinkId id) const {
    const Link& link = graph_.links[id];
    const bool is_in_queue = link.is<WaitLink>() && has_grants(link.to);
    if (link.is_met || link.may_end || is_clear_[id]) return false;
    return is_in_queue || !can_progress_[link.to];  // a queued claim needs its own grant, not just any progress
  }

 private:
  enum class Effort { cheap, dry_runs };  // a dry run asks the plugin, and is tried only when cheap sweeps find nothing

  [[nodiscard]] bool has_grants(NodeId id) const {
    const auto* kind = graph_.nodes[id].kind();
    return kind != nullptr && kind->mode == core::Mode::granted;
  }

  [[nodiscard]] std::vector<LinkId> blocked(const std::vector<LinkId>& links) const {
    std::vector<LinkId> found;
    std::ranges::copy_if(links, std::back_inserter(found), [this](LinkId id) { return is_blocked(id); });
    return found;
  }

  /// Clears the waits that no holder causes. That includes a worker that requests more of a primitive which it already
  /// holds, because another thread of the worker may still release the first claim.
  /// It does not include a nested wait, whose waiter runs inside the work that holds the first claim.
  void clear_unrelated_waits(NodeId id) {
    if (!has_grants(id)) return;
    std::vector<NodeId> holders;
    for (const LinkId link : graph_.nodes[id].links) holders.push_back(graph_.links[link].to);
    std::ranges::sort(holders);
    for (const LinkId waits : graph_.nodes[id].queue()) {
      const Link& link = graph_.links[waits];
      const bool asks_for_more = !link.as<WaitLink>().is_nested && std::ranges::binary_search(holders, link.from);
      const bool has_no_blocker = link.claim().blockers && link.claim().blockers->empty();
      is_clear_[waits] = link.position() == 0 || has_no_blocker || asks_for_more;
    }
  }

  /// Visits each unresolved node, and drops it once nothing is left to learn.
  bool sweep(Effort effort) {
    bool has_progress = false;
    std::erase_if(unresolved_, [&](NodeId id) {
      const Node& node = graph_.nodes[id];
      const auto is_link_blocked = [this](LinkId link) { return is_blocked(link); };
      const auto is_open = [this](LinkId link) { return !graph_.links[link].is_met; };
      const auto stuck_links = std::ranges::count_if(node.links, is_link_blocked);
      // A worker continues only if none of its links is blocked. A primitive may change as soon as one link ends.
      const bool can_progress =
          stuck_links == 0 || (node.is<PrimitiveNode>() && stuck_links < std::ranges::count_if(node.links, is_open));
      if (can_progress && !can_progress_[id]) {
        can_progress_[id] = true;
        has_progress = true;
      }
      if (!has_grants(id)) return can_progress;

      const bool all_holders_can_end = stuck_links == 0;
      if (all_holders_can_end) {
        has_progress |= clear(blocked(node.queue()));
      } else if (effort == Effort::dry_runs) {
        has_progress |= serve_past_stuck_holders(id);
      }
      return all_holders_can_end;
    });
    std::ranges::reverse(unresolved_);  // so that long chains resolve quickly, whatever the order of their nodes
    return has_progress;
  }

  /// Returns whether there were any links.
  bool clear(const std::vector<LinkId>& links) {
    for (const LinkId id : links) is_clear_[id] = true;
    return !links.empty();
  }

  /// Asks the plugin which waiting claims it would grant although the stuck holders stay. Clears these waits, assumes
  /// that their claims end, and asks again. After max_rounds it clears all waits, so as to report no false deadlock.
  /// Returns whether it has cleared any wait.
  bool serve_past_stuck_holders(NodeId id) {
    constexpr int max_rounds = 100;  // each costs a decision on the whole queue
    const Node& node = graph_.nodes[id];
    for (int round = 0;; ++round) {
      const std::vector<LinkId> waiting = blocked(node.queue());
      std::vector<LinkId> links = blocked(node.links);
      links.append_range(waiting);
      const bool has_cleared_any = round > 0;
      if (waiting.empty()) return has_cleared_any;
      // By invariant 3, a dry run with as many links as the previous one would give the same answer.
      if (last_dry_run_size_[id] == links.size()) return has_cleared_any;
      last_dry_run_size_[id] = links.size();

      const std::vector<LinkId> served = round < max_rounds ? what_if_(id, links) : waiting;
      if (served.empty()) return has_cleared_any;
      clear(served);
    }
  }

  const Graph& graph_;
  const WhatIf& what_if_;
  std::vector<bool> is_clear_;      // by link: it can end
  std::vector<bool> can_progress_;  // by node: it can end, or change
  std::vector<NodeId> unresolved_;
  std::map<NodeId, std::size_t> last_dry_run_size_;  // by primitive: how many links its last dry run had
};

using Neighbours = std::vector<std::vector<NodeId>>;

/// Appends the unvisited nodes that `start` reaches, in depth-first post-order. Chains may be too long to recurse.
void visit_post_order(const Neighbours& next, NodeId start, std::vector<bool>& visited, std::vector<NodeId>& order) {
  if (visited[start]) return;
  visited[start] = true;
  std::vector<std::pair<NodeId, std::size_t>> path = {{start, 0}};
  while (!path.empty()) {
    auto& [node, done] = path.back();
    if (done == next[node].size()) {
      order.push_back(node);
      path.pop_back();
      continue;
    }
    const NodeId other = next[node][done];
    ++done;
    if (visited[other]) continue;
    visited[other] = true;
    path.emplace_back(other, 0);
  }
}

}  // namespace

std::vector<std::vector<NodeId>> find_deadlocks(const Graph& graph, const WhatIf& what_if) {
  const Reduction reduction(graph, what_if);
  return find_cycles(graph, [&reduction](LinkId id) { return reduction.is_blocked(id); });
}

/// Kosaraju's algorithm for strongly connected components. The first pass records the nodes in post-order. The second
/// pass follows the links backwards, in the reverse of that order, and each of its walks reaches exactly one component.
std::vector<std::vector<NodeId>> find_cycles(const Graph& graph, const std::function<bool(LinkId)>& follows) {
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
    if (!forward[id].empty()) visit_post_order(forward, id, visited, order);
  visited.assign(count, false);
  std::vector<std::vector<NodeId>> cycles;
  for (const NodeId id : std::views::reverse(order)) {
    std::vector<NodeId> group;
    visit_post_order(backward, id, visited, group);
    if (group.size() > 1) cycles.push_back(std::move(group));
  }
  return cycles;
}

}  // namespace konductor::kondctl
