#include "kondctl/why/graph/findings.hpp"

#include "kondctl/why/graph/cures.hpp"
#include "kondctl/why/graph/deadlock.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <numeric>
#include <set>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t most_findings = 10;

/// The words about a program that does not answer. The advice is a format for its namespace.
struct ProgramWords {
  const char* reason;
  const char* vacancy;  // null: note_on_operator()
  const char* advice_without_leader;
  const char* advice_with_leader;
};

constexpr ProgramWords operator_words{
    "NoOperator", nullptr, "Check that the operator is installed and running: kubectl get pods -n {}",
    "An operator leads, but may lack this plugin or a right. Read its log: kubectl logs -n {} -l "
    "app.kubernetes.io/name=konductor"};
constexpr ProgramWords jobs_words{
    "NoJobsController", "no `konductor jobs` leads, so no Job starts or frees its claims: ",
    "Check that `konductor jobs` is installed and running: kubectl get pods -n {}",
    "It leads, but may not serve this type (--workloads). Read its log: kubectl logs -n {} deployment/konductor-jobs"};
constexpr ProgramWords pods_words{
    "NoPodsController", "no `konductor pods` leads, so no scheduling gate opens: ",
    "`konductor pods` is off by default. Check that it is installed and running: kubectl get pods -n {}",
    "It leads, but may be unable to patch the Pod. Read its log: kubectl logs -n {} deployment/konductor-pods"};

/// The nodes and the unmet links that a subject leads to, the nearest first.
struct Reach {
  std::vector<NodeId> nodes;
  std::vector<LinkId> links;
  std::vector<bool> has;  // by node
};

Reach reach_of(const Graph& graph, const Subject& subject) {
  Reach reach{{subject.node}, first_links(graph, subject), std::vector<bool>(graph.nodes.size())};
  reach.has[subject.node] = true;
  for (std::size_t i = 0; i < reach.links.size(); ++i) {
    const Link& link = graph.links[reach.links[i]];
    const NodeId to = link.to;
    if (reach.has[to]) continue;
    reach.has[to] = true;
    reach.nodes.push_back(to);
    std::ranges::copy(graph.links_behind(link), std::back_inserter(reach.links));
  }
  return reach;
}

Reach everything(const Graph& graph) {
  Reach reach{std::vector<NodeId>(graph.nodes.size()), {}, std::vector<bool>(graph.nodes.size(), true)};
  std::iota(reach.nodes.begin(), reach.nodes.end(), NodeId{0});
  return reach;
}

/// Returns the causes of the nodes and links. A holder that has failed keeps nobody waiting: its claim soon ends.
std::vector<Finding> causes_in(const Graph& graph, const Reach& reach, kube::WallTime now) {
  std::vector<Finding> found;
  std::set<NodeId> seen = {reach.nodes.front()};
  const auto take = [&](const std::optional<Cause>& cause, NodeId node) {
    if (cause && cause->from <= now) found.push_back({*cause, {node}});
  };
  take(graph.nodes[reach.nodes.front()].cause, reach.nodes.front());
  for (const LinkId id : reach.links) {
    const Link& link = graph.links[id];
    const auto& cause = graph.nodes[link.to].cause;
    take(link.cause, link.kind == Link::Kind::held_by ? link.to : link.from);
    const bool is_over = link.kind == Link::Kind::held_by && cause && cause->reason == "Failed";
    if (!is_over && seen.insert(link.to).second) take(cause, link.to);
  }
  return found;
}

/// Many objects lack an answer if a program is down. Replaces their findings with one, at the front.
void blame_program(const Graph& graph, const ProgramWords& words, const Leadership& leader, bool is_needed,
                   std::vector<Finding>& found) {
  const auto is_silence = [&words](const Finding& one) { return one.cause.reason == words.reason; };
  const auto silence = std::ranges::find_if(found, is_silence);
  const bool is_vacant = is_needed && leader.state == Leadership::State::vacant;
  if (!is_vacant && silence == found.end()) return;
  Finding blame = silence == found.end() ? Finding{{words.reason, {}, {}}, {}} : *silence;
  if (is_vacant) {
    blame.cause.message = words.vacancy == nullptr ? note_on_operator(leader) : words.vacancy + leader.why;
  } else if (leader.state == Leadership::State::unknown) {
    blame.cause.message += ". Whether it runs is not known: " + leader.why;
  }
  const char* advice =
      leader.state == Leadership::State::leads ? words.advice_with_leader : words.advice_without_leader;
  blame.cause.advice = fmt::format(fmt::runtime(advice), shell_word(graph.operator_ns));
  std::erase_if(found, is_silence);
  found.insert(found.begin(), std::move(blame));
}

void blame_programs(const Graph& graph, const Reach& reach, bool needs_operator, std::vector<Finding>& found) {
  bool has_jobs = false;
  bool has_pods = false;
  for (const NodeId id : reach.nodes)
    if (const Node& node = graph.nodes[id]; node.needs_controller)
      (node.ref.type == pod_type ? has_pods : has_jobs) = true;
  blame_program(graph, pods_words, graph.pods_leader, has_pods, found);
  blame_program(graph, jobs_words, graph.jobs_leader, has_jobs, found);
  blame_program(graph, operator_words, graph.operator_leader, needs_operator, found);
}

std::vector<Finding> deadlocks_in(const Graph& graph, const Reach& reach) {
  std::vector<Finding> found;
  const auto is_reached = [&reach](NodeId id) { return reach.has[id]; };
  for (const auto& deadlock : graph.deadlocks) {
    if (found.size() == most_findings) break;
    if (std::ranges::none_of(deadlock, is_reached)) continue;
    found.push_back(
        {{deadlock_reason, "deadlock: " + circle_in_words(graph, deadlock), way_out_of(graph, deadlock)}, deadlock});
  }
  for (const Finding& rollout : graph.stuck_rollouts)
    if (found.size() < most_findings && std::ranges::any_of(rollout.nodes, is_reached)) found.push_back(rollout);
  return found;
}

std::optional<Finding> circle_in(const Graph& graph, const Reach& reach) {
  const auto circles =
      find_circles(graph, [&](LinkId id) { return !graph.links[id].is_met && reach.has[graph.links[id].from]; });
  if (circles.empty()) return std::nullopt;
  return Finding{
      {"Circle", "a circle, but no certain deadlock: " + circle_in_words(graph, circles.front()),
       "Somebody outside of the circle, or another thread of a holder, may still free enough. Ask again later."},
      circles.front()};
}

/// Returns how to get past the first holder that cannot work.
std::optional<Finding> idle_holder_in(const Graph& graph, const Reach& reach) {
  const auto cannot_work = [&graph](NodeId id) {
    const auto& cause = graph.nodes[id].cause;
    return cause && (cause->reason == "PodNotRunning" || cause->reason == "Suspended");
  };
  for (const LinkId id : reach.links) {
    const Link& link = graph.links[id];
    if (link.kind != Link::Kind::held_by) continue;
    const auto parts = graph.open_links(link.to, Link::Kind::runs);
    if (cannot_work(link.to) ||
        std::ranges::any_of(parts, [&](LinkId part) { return cannot_work(graph.links[part].to); }))
      return Finding{{"InUse", fmt::format("{} keeps {} meanwhile", graph.label(link.to), graph.subject(link.from)),
                      how_to_free(graph, link)},
                     {link.from}};
  }
  return std::nullopt;
}

std::vector<Finding> prospects_in(const Graph& graph, const Reach& reach) {
  std::vector<Finding> found;
  if (auto circle = circle_in(graph, reach)) found.push_back(std::move(*circle));
  std::set<NodeId> seen;
  for (const LinkId id : reach.links) {
    const Link& link = graph.links[id];
    if (found.size() == most_findings) break;
    if ((link.kind != Link::Kind::waits && link.kind != Link::Kind::needs) || !seen.insert(link.to).second) continue;
    if (auto cause = prospect_of(graph, link)) found.push_back({std::move(*cause), {link.to}});
  }
  return found;
}

}  // namespace

std::vector<LinkId> first_links(const Graph& graph, const Subject& subject) {
  if (subject.claim && graph.links[*subject.claim].from == subject.node) return {*subject.claim};
  return graph.chain_links(subject.node);
}

std::vector<Finding> findings_for(const Graph& graph, const Subject& subject, kube::WallTime now) {
  Reach reach = reach_of(graph, subject);
  // The question about a primitive is why its queue does not move.
  for (const LinkId id : graph.nodes[subject.node].queue)
    if (!graph.nodes[graph.links[id].from].is_repeat) reach.links.push_back(id);
  std::vector<Finding> causes = causes_in(graph, reach, now);
  std::ranges::reverse(causes);  // the end of a chain is the cause of all before it
  const auto is_hidden = [](const Finding& one) { return one.cause.reason == "Hidden"; };
  std::ranges::stable_partition(causes, std::not_fn(is_hidden));
  std::vector<Finding> found = deadlocks_in(graph, reach);
  std::ranges::move(causes, std::back_inserter(found));
  const auto is_stored = [&graph](NodeId id) {
    return graph.nodes[id].kind != nullptr && !graph.nodes[id].ref.name.empty();
  };
  blame_programs(graph, reach, std::ranges::any_of(reach.nodes, is_stored), found);
  if (auto holder = idle_holder_in(graph, reach)) found.push_back(std::move(*holder));
  if (found.empty()) found = prospects_in(graph, reach);
  if (found.size() > most_findings) found.resize(most_findings);
  return found;
}

std::vector<Finding> alerts_of(const Graph& graph, kube::WallTime now) {
  const Reach all = everything(graph);
  std::vector<Finding> found = deadlocks_in(graph, all);
  const auto take_silence = [&](const std::optional<Cause>& cause, NodeId node) {
    const auto is_same = [&cause](const Finding& one) { return one.cause.reason == cause->reason; };
    const bool is_silence = cause && cause->from <= now &&
                            (cause->reason == operator_words.reason || cause->reason == jobs_words.reason ||
                             cause->reason == pods_words.reason);
    if (is_silence && std::ranges::none_of(found, is_same)) found.push_back({*cause, {node}});
  };
  for (const NodeId id : all.nodes) take_silence(graph.nodes[id].cause, id);
  for (const Link& link : graph.links) take_silence(link.cause, link.from);
  blame_programs(graph, all, true, found);
  return found;
}

}  // namespace konductor::kondctl
