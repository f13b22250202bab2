// A failure spreads backwards along DependencyLinks.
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

constexpr std::size_t max_steps = 8;     // fixes for one failure
constexpr std::size_t max_deleted = 50;  // by one command

bool has_failed(const Node& node) {
  return node.cause && node.cause->reason == failed_reason;
}

bool follows_from_failure(const Graph& graph, NodeId id) {
  return std::ranges::any_of(graph.open_links<DependencyLink>(id),
                             [&graph](LinkId link) { return has_failed(graph.nodes[graph.links[link].to]); });
}

Fix deletion_of_failed(const Graph& graph, const std::vector<NodeId>& failed) {
  const ObjectRef& first = graph.nodes[failed.front()].ref;
  std::string names;
  for (const NodeId id : failed) names += " " + shell_quoted(graph.nodes[id].ref.name);
  std::string text = "To try again, delete what has failed, and then create it again";
  if (failed.size() == 1) text = fmt::format("To try again, delete {}, and then create it again", graph.label(first));
  return safe_fix(std::move(text),
                  fmt::format("kubectl delete {}{} -n {}", shell_quoted(first.type), names, shell_quoted(first.ns)));
}

/// Returns the fixes for these failed nodes, in their order. Consecutive workloads share one delete command.
std::vector<Fix> steps_for(const Graph& graph, const std::vector<NodeId>& failed) {
  std::vector<Fix> steps;
  std::vector<NodeId> deleted;  // the workloads in the delete command of the last step, which the next may join
  for (const NodeId id : failed) {
    if (steps.size() > max_steps) break;
    const Node& node = graph.nodes[id];
    const std::size_t before = steps.size();
    // Keep hints only for the root and for primitives, for which a hint may be the only fix.
    std::ranges::copy_if(node.cause->fixes, std::back_inserter(steps), [&](const Fix& fix) {
      const bool is_wanted = id == failed.front() || node.is<PrimitiveNode>() || fix.effect != Fix::Effect::none;
      return is_wanted && !std::ranges::contains(steps, fix);
    });
    // The last step is now another fix, so the next workload needs a new delete command.
    if (steps.size() != before) deleted.clear();
    if (!node.is<WorkerNode>() || !node.as<WorkerNode>().can_be_recreated) continue;
    // One command deletes only workloads of one type and namespace. It is rewritten for each workload that joins it.
    const ObjectRef& last = graph.nodes[deleted.empty() ? id : deleted.back()].ref;
    if (last.type != node.ref.type || last.ns != node.ref.ns || deleted.size() == max_deleted) deleted.clear();
    if (deleted.empty()) steps.emplace_back();
    deleted.push_back(id);
    steps.back() = deletion_of_failed(graph, deleted);
  }
  if (steps.size() > max_steps) {
    steps.resize(max_steps);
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
  std::set<std::pair<NodeId, std::string>> followed;  // primitive and key; each pair is followed only once
  const auto add = [&](NodeId id) {
    if (seen.insert(id).second) found.push_back(id);
  };
  for (std::size_t i = 0; i < found.size(); ++i) {  // NOLINT(modernize-loop-convert): it grows meanwhile
    for (const LinkId id : incoming_[found[i]]) {
      const Link& link = graph_.links[id];
      if (!link.is<HoldLink>()) {
        add(link.from);
        continue;
      }
      if (has_failed(graph_.nodes[link.to])) continue;  // a failed holder soon releases its claim
      if (!followed.emplace(link.from, link.claim().key).second) continue;
      for (const LinkId waits : incoming_[link.from])  // a holder delays only the claims that it blocks
        if (graph_.is_blocked_by(graph_.links[waits], id)) add(graph_.links[waits].from);
    }
  }
  found.erase(found.begin(), found.begin() + std::ssize(causes));
  return found;
}

std::vector<NodeId> Consequences::workers_behind(const std::vector<NodeId>& causes) const {
  std::vector<NodeId> found = behind(causes);
  std::erase_if(found, [this](NodeId id) {
    const bool keeps_schedule = graph_.nodes[id].ref.type == cronjob_type && !graph_.waits(id);
    return !graph_.nodes[id].is<WorkerNode>() || keeps_schedule;
  });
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

/// The first pass takes the roots: failures that follow from no other. Workloads that have timed out in a cycle have
/// no root, so the second pass lets the first of them stand for all.
void fold_failures(const Graph& graph, std::vector<Finding>& found) {
  const auto is_failure = [&graph](const Finding& finding) {
    return finding.cause.reason == failed_reason && has_failed(graph.nodes[finding.nodes.front()]);
  };
  if (std::ranges::none_of(found, is_failure)) return;
  const Consequences consequences(graph);
  std::unordered_set<NodeId> folded;
  for (const bool takes_only_roots : {true, false}) {
    for (Finding& finding : found) {
      if (!is_failure(finding)) continue;
      const NodeId root = finding.nodes.front();
      const bool is_root = !follows_from_failure(graph, root);
      if (is_root != takes_only_roots || folded.contains(root)) continue;
      std::vector<NodeId> failed = consequences.failed_with(root);
      folded.insert_range(failed);
      // Primitives that were made for a workload go last, so that one command can delete all failed workloads.
      std::ranges::stable_partition(failed, [&graph](NodeId id) { return graph.origin_of(id) == id; });
      failed.insert(failed.begin(), root);
      finding.cause.fixes = steps_for(graph, failed);
      finding.cause.blocked_workers = consequences.workers_behind({root});
    }
  }
  std::erase_if(found,
                [&](const Finding& finding) { return is_failure(finding) && folded.contains(finding.nodes.front()); });
}

void fold_similar(const Graph& graph, std::vector<Finding>& found) {
  constexpr std::size_t max_alike = 3;
  std::unordered_map<NodeId, NodeId> parent_of;  // the owner of a worker, or else a primitive that it holds
  for (const Link& link : graph.links) {
    if (link.is<ChildLink>()) parent_of[link.to] = link.from;
    if (link.is<HoldLink>()) parent_of.emplace(link.to, link.from);
  }
  const auto parent = [&parent_of](NodeId id) { return parent_of.contains(id) ? parent_of.at(id) : id; };
  // Indexes into `result`, by reason and grandparent: the Pods of all Jobs that hold one primitive form one group.
  std::map<std::pair<NodeId, std::string>, std::vector<std::size_t>> groups;
  std::vector<Finding> result;
  for (Finding& finding : found) {
    const bool may_be_grouped =
        finding.nodes.size() == 1 && parent_of.contains(finding.nodes.front()) && finding.cause.reason != failed_reason;
    if (may_be_grouped) {
      std::vector<std::size_t>& alike = groups[{parent(parent(finding.nodes.front())), finding.cause.reason}];
      if (alike.size() == max_alike) {
        result[alike.back()].nodes.push_back(finding.nodes.front());
        continue;
      }
      alike.push_back(result.size());
    }
    result.push_back(std::move(finding));
  }
  for (const auto& [key, alike] : groups)
    if (Finding& last = result[alike.back()]; last.nodes.size() > 1)
      last.cause.message += fmt::format(" (and {} more with the reason {})", last.nodes.size() - 1, key.second);
  found = std::move(result);
}

}  // namespace konductor::kondctl
