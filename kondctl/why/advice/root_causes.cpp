#include "kondctl/why/advice/root_causes.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <iterator>
#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t most_steps = 8;     // of the cure for one failure
constexpr std::size_t most_deleted = 50;  // by one command

bool has_failed(const Node& node) {
  return node.cause && node.cause->reason == failed_reason;
}

bool follows_from_failure(const Graph& graph, NodeId id) {
  return std::ranges::any_of(graph.open_links<DependencyLink>(id),
                             [&graph](LinkId link) { return has_failed(graph.nodes[graph.links[link].to]); });
}

Cure deletion_of_failed(const Graph& graph, const std::vector<NodeId>& failed) {
  const ObjectRef& first = graph.nodes[failed.front()].ref;
  std::string names;
  for (const NodeId id : failed) names += " " + shell_word(graph.nodes[id].ref.name);
  return fix(failed.size() == 1 ? fmt::format("To try again, delete {}, and then create it again", graph.label(first))
                                : "To try again, delete what has failed, and then create it again",
             fmt::format("kubectl delete {}{} -n {}", shell_word(first.type), names, shell_word(first.ns)));
}

/// Returns the steps for these failed nodes, in their order. Workloads that follow each other share one command.
std::vector<Cure> steps_for(const Graph& graph, const std::vector<NodeId>& failed) {
  std::vector<Cure> steps;
  std::vector<NodeId> deleted;  // by the last step
  for (const NodeId id : failed) {
    if (steps.size() > most_steps) break;
    const Node& node = graph.nodes[id];
    const std::size_t before = steps.size();
    // Hints are about the root, unless they are all that people can do about a primitive.
    std::ranges::copy_if(node.cause->cures, std::back_inserter(steps), [&](const Cure& cure) {
      const bool is_wanted = id == failed.front() || node.is<PrimitiveNode>() || cure.effect != Cure::Effect::none;
      return is_wanted && std::ranges::count(steps, cure) == 0;
    });
    if (steps.size() != before) deleted.clear();
    if (!node.is<WorkerNode>() || !node.as<WorkerNode>().can_be_recreated) continue;
    const ObjectRef& last = graph.nodes[deleted.empty() ? id : deleted.back()].ref;
    if (last.type != node.ref.type || last.ns != node.ref.ns || deleted.size() == most_deleted) deleted.clear();
    if (deleted.empty()) steps.emplace_back();
    deleted.push_back(id);
    steps.back() = deletion_of_failed(graph, deleted);
  }
  if (steps.size() > most_steps) {
    steps.resize(most_steps);
    steps.push_back(hint("More has failed with it. Ask again after these steps"));
  }
  return steps;
}

}  // namespace

Consequences::Consequences(const Graph& graph) : graph_(graph), incoming_(graph.nodes.size()) {
  for (LinkId id = 0; id < graph.links.size(); ++id)
    if (!graph.links[id].is_met) incoming_[graph.links[id].to].push_back(id);
}

std::vector<NodeId> Consequences::behind(const std::vector<NodeId>& causes) const {
  std::vector<NodeId> found = causes;
  std::unordered_set<NodeId> seen(causes.begin(), causes.end());
  std::set<std::pair<NodeId, std::string>> followed;  // primitives, with the key of a holder
  const auto add = [&](NodeId id) {
    if (seen.insert(id).second) found.push_back(id);
  };
  for (std::size_t i = 0; i < found.size(); ++i) {  // NOLINT(modernize-loop-convert): it grows meanwhile
    for (const LinkId id : incoming_[found[i]]) {
      const Link& link = graph_.links[id];
      if (!link.is<HoldLink>()) add(link.from);
      if (!link.is<HoldLink>() || has_failed(graph_.nodes[link.to])) continue;
      if (!followed.emplace(link.from, link.claim().key).second) continue;
      for (const LinkId waits : incoming_[link.from])
        if (graph_.is_blocked_by(graph_.links[waits], id)) add(graph_.links[waits].from);
    }
  }
  found.erase(found.begin(), found.begin() + std::ssize(causes));
  return found;
}

std::vector<NodeId> Consequences::workers_behind(const std::vector<NodeId>& causes) const {
  std::vector<NodeId> found = behind(causes);
  std::erase_if(found, [this](NodeId id) { return !graph_.nodes[id].is<WorkerNode>(); });
  return found;
}

std::vector<NodeId> Consequences::failed_with(NodeId root) const {
  std::vector<NodeId> found = {root};
  std::unordered_set<NodeId> seen = {root};
  for (std::size_t i = 0; i < found.size(); ++i) {  // NOLINT(modernize-loop-convert): it grows meanwhile
    for (const LinkId id : incoming_[found[i]]) {
      const Link& link = graph_.links[id];
      if (link.is<DependencyLink>() && has_failed(graph_.nodes[link.from]) && seen.insert(link.from).second)
        found.push_back(link.from);
    }
  }
  found.erase(found.begin());
  return found;
}

/// Workloads that have timed out in a cycle have no root. The first of them then stands for all.
void fold_failures(const Graph& graph, std::vector<Finding>& found) {
  const auto is_failure = [&graph](const Finding& one) {
    return one.cause.reason == failed_reason && has_failed(graph.nodes[one.nodes.front()]);
  };
  if (std::ranges::none_of(found, is_failure)) return;
  const Consequences consequences(graph);
  std::unordered_set<NodeId> folded;
  for (const bool takes_only_roots : {true, false}) {
    for (Finding& one : found) {
      if (!is_failure(one)) continue;
      const NodeId root = one.nodes.front();
      const bool is_root = !follows_from_failure(graph, root);
      if (is_root != takes_only_roots || folded.contains(root)) continue;
      std::vector<NodeId> failed = consequences.failed_with(root);
      folded.insert(failed.begin(), failed.end());
      // A workload that still waits can try again last. One command can then delete all that have failed.
      std::ranges::stable_partition(failed, [&graph](NodeId id) { return graph.origin_of(id) == id; });
      failed.insert(failed.begin(), root);
      one.cause.cures = steps_for(graph, failed);
      one.cause.stops = consequences.workers_behind({root});
    }
  }
  std::erase_if(found, [&](const Finding& one) { return is_failure(one) && folded.contains(one.nodes.front()); });
}

void fold_alike(const Graph& graph, std::vector<Finding>& found) {
  constexpr std::size_t most_alike = 3;
  std::unordered_map<NodeId, NodeId> above;  // the owner of a worker, or else a primitive that it holds
  for (const Link& link : graph.links) {
    if (link.is<ChildLink>()) above[link.to] = link.from;
    if (link.is<HoldLink>()) above.emplace(link.to, link.from);
  }
  const auto up = [&above](NodeId id) { return above.contains(id) ? above.at(id) : id; };
  std::map<std::pair<NodeId, std::string>, std::vector<std::size_t>> groups;  // indexes into `kept`
  std::vector<Finding> kept;
  for (Finding& one : found) {
    if (one.nodes.size() == 1 && above.contains(one.nodes.front()) && one.cause.reason != failed_reason) {
      std::vector<std::size_t>& alike = groups[{up(up(one.nodes.front())), one.cause.reason}];
      if (alike.size() == most_alike) {
        kept[alike.back()].nodes.push_back(one.nodes.front());
        continue;
      }
      alike.push_back(kept.size());
    }
    kept.push_back(std::move(one));
  }
  for (const auto& [likeness, alike] : groups)
    if (Finding& last = kept[alike.back()]; last.nodes.size() > 1)
      last.cause.message += fmt::format(" (and {} more with the reason {})", last.nodes.size() - 1, likeness.second);
  found = std::move(kept);
}

}  // namespace konductor::kondctl
