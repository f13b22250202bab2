#include "kondctl/why/graph/imposed_rules.hpp"

#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <iterator>
#include <set>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_rules_named = 5;

/// Adds the rules to the Pod and to its owners. Each of these workers gets a remark only with its first rules, so an
/// owner has one remark for all of its Pods.
void attribute_rules(Graph& graph, const Snapshot& cluster, NodeId pod, const Rules& rules, const std::string& fact) {
  std::vector<NodeId> workers = {pod};
  for (const ObjectRef& owner : cluster.owners_above(graph.nodes[pod].ref))
    if (const auto id = graph.find(owner)) workers.push_back(*id);
  for (const NodeId id : workers) {
    auto* worker = std::get_if<WorkerNode>(&graph.nodes[id].role);
    if (worker == nullptr) continue;
    if (worker->rules.empty())
      worker->remarks.push_back({imposed_reason,
                                 fmt::format("{}. {}, whatever their manifests say", fact, what_a_rule_is),
                                 {ask_owner_of(rules, "If the limit does not suit this work,",
                                               "to change it. A Pod keeps the old terms, so then create it again")}});
    worker->rules.insert_range(rules);
  }
}

}  // namespace

std::string name_rules(const Rules& rules) {
  if (rules.empty()) return {};
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(rules.size(), max_rules_named); ++i) names.push_back(shell_quoted(rules[i]));
  return (rules.size() == 1 ? "rule " : "rules ") + join_with_and(std::move(names), rules.size());
}

const Rules& rules_of(const Link& link) {
  static const Rules none;
  const auto& imposed = link.claim().imposed;
  return imposed ? imposed->rules : none;
}

Rules rules_of(const Graph& graph, NodeId node) {
  const Node& subject = graph.nodes[node];
  if (subject.is<WorkerNode>()) return {subject.as<WorkerNode>().rules.begin(), subject.as<WorkerNode>().rules.end()};
  std::set<std::string> all;
  for (const auto* links : {&subject.links, &subject.queue()})
    for (const LinkId id : *links) std::ranges::copy(rules_of(graph.links[id]), std::inserter(all, all.end()));
  return {all.begin(), all.end()};
}

std::string after_rules(const Link& link, const std::string& text) {
  const std::string rules = name_rules(rules_of(link));
  return rules + (rules.empty() || text.empty() ? "" : ": ") + text;
}

std::string by_rules(const Link& link) {
  return rules_of(link).empty() ? "" : " (" + name_rules(rules_of(link)) + ")";
}

Fix ask_owner_of(const Rules& rules, std::string_view condition, std::string_view request) {
  std::string command = "kubectl get mutatingadmissionpolicy";
  for (std::size_t i = 0; i < std::min(rules.size(), max_rules_named); ++i)
    command += " " + shell_quoted(jobs::rule_objects_prefix + rules[i]);
  return hint(
      fmt::format("{} ask the owner of the {} {}. An administrator can read it", condition, name_rules(rules), request),
      command + " -o yaml");
}

Fix limit_only_starts(const Link& link, std::string_view pods) {
  constexpr const char* condition = "If only starts need a limit,";
  if (link.claim().imposed) return ask_owner_of(rules_of(link), condition, "to add --until Ready, for later Pods");
  if (!link.claim().is_of_gate)
    return hint(fmt::format("{} let the Pods acquire with --lifetime ttl. The claims then expire while the Pods run",
                            condition));
  return hint(fmt::format("{} give {} the annotation {}: Ready", condition, pods, jobs::until_annotation));
}

void add_rules(Graph& graph, const Snapshot& cluster) {
  // An owner keeps only its first remark. The Pods that wait matter more to it than the holders, so they come first.
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const PodFacts* pod = cluster.pod_at(graph.nodes[id]);
    if (pod == nullptr || !pod->gated) continue;
    const Rules rules = rules_in_gates(pod->gated->job);
    if (rules.empty()) continue;
    attribute_rules(graph, cluster, id, rules,
                    fmt::format("{} is SchedulingGated until its turn, because the {} gave it the scheduling gate {}{}",
                                graph.label(id), name_rules(rules), jobs::imposed_prefix,
                                rules.size() == 1 ? kube::one_line(rules.front()) : "RULE"));
  }
  for (const Link& link : graph.links) {
    if (!link.is<HoldLink>() || rules_of(link).empty()) continue;
    attribute_rules(graph, cluster, link.to, rules_of(link),
                    fmt::format("{} holds {} because of the {}", graph.label(link.to), graph.subject(link.from),
                                name_rules(rules_of(link))));
  }
}

}  // namespace konductor::kondctl
