// Each answer takes the part of the graph that its subject reaches (a Subgraph), and collects the problems in it. A
// program is the operator, `konductor jobs` or `konductor pods`.
#include "kondctl/why/advice/findings.hpp"

#include "core/model/pause.hpp"
#include "core/model/reasons.hpp"
#include "jobs/claims/requirements.hpp"
#include "kondctl/why/advice/final_fixes.hpp"
#include "kondctl/why/advice/queue_fixes.hpp"
#include "kondctl/why/advice/root_causes.hpp"
#include "kondctl/why/advice/wait_analysis.hpp"
#include "kondctl/why/graph/deadlock.hpp"
#include "kondctl/why/graph/reasons.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <limits>
#include <map>
#include <numeric>
#include <set>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_findings = 10;

struct ProgramMessages {
  const char* reason;
  const char* vacancy;  // if it has no leader; null: use find_operator_leader_warning()
  const char* advice_without_leader;
  const char* advice_with_leader;
  const char* pods;  // selects its Pods for `kubectl logs`
};

constexpr ProgramMessages operator_messages{
    core::no_operator_reason, nullptr, "Check that the operator is installed and running",
    "An operator leads, but may lack this plugin or a permission", "-l app.kubernetes.io/name=konductor"};
constexpr ProgramMessages jobs_messages{
    no_jobs_controller_reason, "no `konductor jobs` leads, so no Job starts or frees its claims: ",
    "Check that `konductor jobs` is installed and running", "It leads, but may not serve this type (--workloads)",
    "deployment/konductor-jobs"};
constexpr ProgramMessages pods_messages{no_pods_controller_reason,
                                        "no `konductor pods` leads, so no scheduling gate opens: ",
                                        "`konductor pods` is off by default. Check that it is installed and running",
                                        "It leads, but may be unable to patch the Pod", "deployment/konductor-pods"};

bool is_about_program(const Cause& cause) {
  return cause.reason == operator_messages.reason || cause.reason == jobs_messages.reason ||
         cause.reason == pods_messages.reason;
}

/// The nodes and unmet links that can be reached from some start nodes, the nearest first.
struct Subgraph {
  std::vector<NodeId> nodes;
  std::vector<LinkId> links;
  std::vector<bool> contains;   // by node
  std::size_t start_count = 1;  // `nodes` begins with this many start nodes
};

/// Extends the scope by all that its links lead to, breadth first. `scope.links` grows during the loop.
void follow_links(const Graph& graph, Subgraph& scope) {
  for (std::size_t i = 0; i < scope.links.size(); ++i) {
    const Link& link = graph.links[scope.links[i]];
    const NodeId to = link.to;
    if (scope.contains[to]) continue;
    scope.contains[to] = true;
    scope.nodes.push_back(to);
    std::ranges::copy(graph.next_links(link), std::back_inserter(scope.links));
  }
}

Subgraph subgraph_of(const Graph& graph, const Subject& subject) {
  Subgraph scope{{subject.node}, first_links(graph, subject), std::vector<bool>(graph.nodes.size())};
  scope.contains[subject.node] = true;
  follow_links(graph, scope);
  // For a primitive, the user wants to know why its queue does not move.
  for (const LinkId id : graph.nodes[subject.node].queue())
    if (!graph.nodes[graph.links[id].from].is_duplicate()) scope.links.push_back(id);
  return scope;
}

/// Returns whether `why` without an argument starts at this node. It ignores workloads that do not use Konductor.
bool is_subject_at_home(const Graph& graph, NodeId id) {
  const Node& node = graph.nodes[id];
  if (node.is_duplicate() || !(graph.home.empty() || node.ref.ns == graph.home)) return false;
  if (node.is<PrimitiveNode>()) return node.presence == Node::Presence::exists;
  if (graph.waits(id)) return true;
  if (!node.cause) return false;
  return node.cause->reason == core::runs_without_claim_reason || node.cause->reason == forbidden_reason;
}

Subgraph subgraph_of_home(const Graph& graph) {
  Subgraph scope{{}, {}, std::vector<bool>(graph.nodes.size())};
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    if (!is_subject_at_home(graph, id)) continue;
    scope.contains[id] = true;
    scope.nodes.push_back(id);
    std::ranges::copy(graph.chain_links(id), std::back_inserter(scope.links));
  }
  scope.start_count = scope.nodes.size();
  // Include the waiters of other namespaces for primitives here, even for primitives that do not exist.
  for (const Node& node : graph.nodes) {
    if (node.ref.ns != graph.home) continue;
    std::ranges::copy_if(node.queue(), std::back_inserter(scope.links),
                         [&graph](LinkId id) { return graph.nodes[graph.links[id].from].ref.ns != graph.home; });
  }
  follow_links(graph, scope);
  return scope;
}

/// Failed holders are skipped, because their claims will soon end.
std::vector<Finding> causes_in(const Graph& graph, const Subgraph& scope, kube::WallTime now) {
  std::vector<Finding> found;
  std::set<NodeId> seen;
  const auto report = [&](const std::optional<Cause>& cause, NodeId node) {
    if (cause && cause->normal_until <= now) found.push_back({*cause, {node}});
  };
  for (std::size_t i = 0; i < scope.start_count; ++i) {
    seen.insert(scope.nodes[i]);
    report(graph.nodes[scope.nodes[i]].cause, scope.nodes[i]);
  }
  for (const LinkId id : scope.links) {
    const Link& link = graph.links[id];
    std::optional<Cause> cause = graph.nodes[link.to].cause;
    if (cause && link.correction) cause->fixes.insert(cause->fixes.begin(), *link.correction);
    report(link.cause, link.worker());
    const bool is_over = link.is<HoldLink>() && cause && cause->reason == failed_reason;
    if (!is_over && seen.insert(link.to).second) report(cause, link.to);
  }
  return found;
}

/// If a program is down, many objects lack its response. This replaces their findings by a single one, at the front.
/// If the program `is_needed` and has no leader, there is such a finding even if no object lacks a response.
void merge_program_findings(const Graph& graph, const ProgramMessages& messages, const Leadership& leader,
                            bool is_needed, std::vector<Finding>& found) {
  const auto is_unanswered = [&messages](const Finding& finding) { return finding.cause.reason == messages.reason; };
  const auto unanswered = std::ranges::find_if(found, is_unanswered);
  const bool is_vacant = is_needed && leader.state == Leadership::State::vacant;
  if (!is_vacant && unanswered == found.end()) return;
  Finding merged = unanswered == found.end() ? Finding{{messages.reason, {}}, {}} : *unanswered;
  if (is_vacant) {
    merged.cause.message =
        messages.vacancy == nullptr ? *find_operator_leader_warning(leader) : messages.vacancy + leader.why;
  } else if (leader.state == Leadership::State::unknown) {
    merged.cause.message += ". Whether it runs is not known: " + leader.why;
  }
  const std::string ns = shell_quoted(graph.operator_ns);
  if (leader.state == Leadership::State::leads) {
    merged.cause.fixes = {hint(fmt::format("{}. Read its log", messages.advice_with_leader),
                               fmt::format("kubectl logs -n {} {}", ns, messages.pods))};
  } else {
    merged.cause.fixes = {hint(messages.advice_without_leader, "kubectl get pods -n " + ns)};
  }
  std::erase_if(found, is_unanswered);
  found.insert(found.begin(), std::move(merged));
}

void check_programs(const Graph& graph, const Subgraph& scope, bool needs_operator, std::vector<Finding>& found) {
  bool has_jobs = false;
  bool has_pods = false;
  for (const NodeId id : scope.nodes) {
    const Node& node = graph.nodes[id];
    if (node.is_managed_workload()) has_jobs = true;
    if (node.is_managed() && node.ref.type == pod_type) has_pods = true;
  }
  // Each call puts its finding at the front, so the operator's finding ends up first.
  merge_program_findings(graph, pods_messages, graph.pods_leader, has_pods, found);
  merge_program_findings(graph, jobs_messages, graph.jobs_leader, has_jobs, found);
  merge_program_findings(graph, operator_messages, graph.operator_leader, needs_operator, found);
}

std::vector<Finding> deadlocks_in(const Graph& graph, const Subgraph& scope, std::size_t limit) {
  std::vector<Finding> found;
  const auto is_reached = [&scope](NodeId id) { return scope.contains[id]; };
  for (const auto& deadlock : graph.deadlocks) {
    if (found.size() == limit) break;
    if (std::ranges::none_of(deadlock, is_reached)) continue;
    const std::string message = "deadlock: " + describe_cycle(graph, deadlock);
    found.push_back({{core::deadlock_reason, message, {fix_for_deadlock(graph, deadlock)}}, deadlock});
  }
  for (const Finding& rollout : graph.stuck_rollouts)
    if (found.size() < limit && std::ranges::any_of(rollout.nodes, is_reached)) found.push_back(rollout);
  return found;
}

std::optional<Finding> possible_deadlock_in(const Graph& graph, const Subgraph& scope) {
  const auto cycles =
      find_cycles(graph, [&](LinkId id) { return !graph.links[id].is_met && scope.contains[graph.links[id].from]; });
  if (cycles.empty()) return std::nullopt;
  return Finding{
      {uncertain_deadlock_reason,
       "a cycle, but no certain deadlock: " + describe_cycle(graph, cycles.front()),
       {hint("Somebody outside of the cycle, or another thread of a holder, may still free enough. Ask again later")}},
      cycles.front()};
}

bool cannot_work(const Node& node, kube::WallTime now) {
  if (!node.cause || node.cause->normal_until > now) return false;
  const std::string& reason = node.cause->reason;
  return reason == not_running_reason || reason == core::no_pod_reason || reason == sidecar_reason ||
         reason == suspended_reason || reason == jobs::start_refused || reason == jobs::request_failed ||
         reason == holder_back_off_reason;
}

/// Returns a finding for each holder that cannot work. Its key is the node with the problem: the holder or its Pod.
std::vector<std::pair<NodeId, Finding>> idle_holders_in(const Graph& graph, const Subgraph& scope, kube::WallTime now) {
  std::vector<std::pair<NodeId, Finding>> found;
  for (const LinkId id : scope.links) {
    const Link& link = graph.links[id];
    if (!link.is<HoldLink>()) continue;
    std::vector<NodeId> workers = {link.to};
    for (const LinkId runs : graph.open_links<ChildLink>(link.to)) workers.push_back(graph.links[runs].to);
    const auto idle = std::ranges::find_if(workers, [&](NodeId node) { return cannot_work(graph.nodes[node], now); });
    if (idle == workers.end()) continue;
    const std::string message = fmt::format("{} keeps {} meanwhile", graph.label(link.to), graph.subject(link.from));
    std::vector<Fix> fixes = {how_to_free(graph, link)};
    const auto* holder = std::get_if<WorkerNode>(&graph.nodes[link.to].role);
    if (holder != nullptr && holder->timeout_fix && !graph.nodes[link.from].kind()->consumes())
      fixes.push_back(*holder->timeout_fix);
    found.emplace_back(*idle, Finding{{in_use_reason, message, std::move(fixes)}, {link.from}});
  }
  return found;
}

std::vector<Finding> normal_waits_in(const Graph& graph, const Subgraph& scope, kube::WallTime now) {
  std::vector<Finding> found;
  if (auto cycle = possible_deadlock_in(graph, scope)) found.push_back(std::move(*cycle));
  std::set<NodeId> seen;
  for (const LinkId id : scope.links) {
    const Link& link = graph.links[id];
    if (found.size() == max_findings) break;
    if (!link.is<WaitLink>() && !link.is<DependencyLink>()) continue;
    if (!seen.insert(link.to).second) continue;
    if (auto normal_wait = explain_normal_wait(graph, id, now)) found.push_back(std::move(*normal_wait));
  }
  return found;
}

/// Returns all problems in the subgraph, the most urgent first. Causes with hidden_reason, which say that the user
/// lacks a permission, go after the other causes.
std::vector<Finding> problems_in(const Graph& graph, const Subgraph& scope, std::size_t max_deadlocks,
                                 kube::WallTime now) {
  std::vector<Finding> causes = causes_in(graph, scope, now);
  std::ranges::reverse(causes);  // the end of a chain is the cause of all before it
  fold_failures(graph, causes);
  const auto is_hidden = [](const Finding& finding) { return finding.cause.reason == hidden_reason; };
  std::ranges::stable_partition(causes, std::not_fn(is_hidden));
  std::vector<Finding> found = deadlocks_in(graph, scope, max_deadlocks);
  std::ranges::move(causes, std::back_inserter(found));
  std::ranges::move(throttled_holders(graph, scope.links, now), std::back_inserter(found));
  const auto is_stored = [&graph](NodeId id) {  // a primitive without a name only stands for the flags of a kondctl
    return graph.nodes[id].is<PrimitiveNode>() && !graph.nodes[id].ref.name.empty();
  };
  check_programs(graph, scope, std::ranges::any_of(scope.nodes, is_stored), found);
  return found;
}

template <class Concerns>
void append_uncounted_work(const Graph& graph, const Concerns& concerns, std::vector<Finding>& found) {
  std::ranges::copy_if(graph.uncounted_work, std::back_inserter(found),
                       [&concerns](const Finding& finding) { return std::ranges::any_of(finding.nodes, concerns); });
}

void append_uncounted_at_home(const Graph& graph, std::vector<Finding>& found) {
  append_uncounted_work(graph, [&graph](NodeId id) { return graph.concerns_home(id); }, found);
}

std::vector<Finding> remarks_in(const Graph& graph, const Subgraph& scope) {
  std::vector<Finding> found;
  std::set<std::string> reasons;
  std::vector<NodeId> workers = {scope.nodes.front()};  // the subject may have no links
  for (const LinkId id : scope.links) workers.push_back(graph.links[id].from);
  for (const NodeId worker : workers) {
    if (!graph.nodes[worker].is<WorkerNode>()) continue;
    for (const Cause& remark : graph.nodes[worker].as<WorkerNode>().remarks)
      if (reasons.insert(remark.reason).second) found.push_back({remark, {worker}});
  }
  for (const NodeId id : scope.nodes) {
    const auto* primitive = std::get_if<PrimitiveNode>(&graph.nodes[id].role);
    if (primitive != nullptr && primitive->remark && reasons.insert(primitive->remark->reason).second)
      found.push_back({*primitive->remark, {id}});
  }
  return found;
}

/// Appends the wanted notices. It leaves out those that `found` already has as the cause of a node.
template <class IsWanted>
void append_notices(const Graph& graph, const IsWanted& is_wanted, std::vector<Finding>& found) {
  for (const Notice& notice : graph.notices) {
    const auto is_same = [&notice](const Finding& other) {
      return other.cause.message == notice.finding.cause.message;
    };
    if (is_wanted(notice) && std::ranges::none_of(found, is_same)) found.push_back(notice.finding);
  }
}

void append_notices_in(const Graph& graph, const Subgraph& scope, bool are_harmless, std::vector<Finding>& found) {
  const auto is_reached = [&scope](NodeId id) { return scope.contains[id]; };
  const auto is_wanted = [&](const Notice& notice) {
    return is_harmless(notice.finding.cause) == are_harmless &&
           (is_reached(notice.finding.nodes.front()) || std::ranges::any_of(notice.workers, is_reached));
  };
  append_notices(graph, is_wanted, found);
}

bool is_problem_at_home(const Graph& graph, const Notice& notice) {
  const auto is_home = [&graph](NodeId id) { return graph.nodes[id].ref.ns == graph.home; };
  return !is_harmless(notice.finding.cause) &&
         (graph.concerns_home(notice.finding.nodes.front()) || std::ranges::any_of(notice.workers, is_home));
}

/// Appends the paused primitives, and those whose holders fail.
void append_pauses_and_failures(const Graph& graph, std::vector<Finding>& found) {
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const auto& cause = graph.nodes[id].cause;
    if (cause && graph.nodes[id].is<PrimitiveNode>() && core::is_pause_reason(cause->reason) && graph.concerns_home(id))
      found.push_back({*cause, {id}});
  }
  const auto is_wanted = [&graph](const Notice& notice) {
    const std::string& reason = notice.finding.cause.reason;
    return (reason == core::holders_failing || core::is_pause_reason(reason)) && is_problem_at_home(graph, notice);
  };
  append_notices(graph, is_wanted, found);
}

}  // namespace

std::vector<LinkId> first_links(const Graph& graph, const Subject& subject) {
  if (subject.claim && graph.links[*subject.claim].from == subject.node) return {*subject.claim};
  return graph.chain_links(subject.node);
}

std::vector<Finding> findings_for(const Graph& graph, const Subject& subject, kube::WallTime now) {
  const Subgraph scope = subgraph_of(graph, subject);
  std::vector<Finding> found = problems_in(graph, scope, max_findings, now);
  // A Pod whose scheduling gate was removed is still in the primitive's queue, but it already runs over the limit.
  for (const LinkId id : graph.nodes[subject.node].queue()) {
    const NodeId waiter = graph.links[id].from;
    const auto& cause = graph.nodes[waiter].cause;
    if (cause && cause->reason == core::runs_without_claim_reason && !scope.contains[waiter])
      found.push_back({*cause, {waiter}});
  }
  if (auto idle = idle_holders_in(graph, scope, now); !idle.empty()) found.push_back(std::move(idle.front().second));
  const bool is_explained = !found.empty();
  append_notices_in(graph, scope, /*are_harmless=*/false, found);
  if (!is_explained) found.append_range(normal_waits_in(graph, scope, now));
  append_uncounted_work(graph, [&scope](NodeId id) { return scope.contains[id]; }, found);
  for (Finding& remark : remarks_in(graph, scope)) {
    const auto has_its_fixes = [&remark](const Finding& other) { return other.cause.fixes == remark.cause.fixes; };
    if (std::ranges::none_of(found, has_its_fixes)) found.push_back(std::move(remark));
  }
  append_notices_in(graph, scope, /*are_harmless=*/true, found);
  if (found.size() > max_findings) found.resize(max_findings);
  return with_final_fixes(graph, std::move(found));
}

std::vector<Finding> root_causes_in(const Graph& graph, kube::WallTime now) {
  const Subgraph scope = subgraph_of_home(graph);
  std::vector<Finding> found = problems_in(graph, scope, std::numeric_limits<std::size_t>::max(), now);
  std::erase_if(found, [](const Finding& finding) { return is_harmless(finding.cause); });
  fold_similar(graph, found);
  // If a cause keeps a holder from working, the cause also gets the fix that frees the holder's grant.
  std::map<NodeId, Finding> idle;  // by the node that has the cause
  for (auto& [blamed, holder] : idle_holders_in(graph, scope, now)) idle.emplace(blamed, std::move(holder));
  const Consequences consequences(graph);
  for (Finding& finding : found) {
    finding.cause.blocked_workers = consequences.workers_behind(finding.nodes);
    const auto holder = finding.nodes.empty() ? idle.end() : idle.find(finding.nodes.front());
    if (holder != idle.end() && graph.nodes[holder->first].cause->reason == finding.cause.reason)
      std::ranges::copy(holder->second.cause.fixes, std::back_inserter(finding.cause.fixes));
  }
  // A queue behind replicas never moves by itself, so it counts as a problem although no object is broken.
  for (const NodeId id : scope.nodes) {
    const Node& node = graph.nodes[id];
    if (node.queue().empty() || !waits_for_replicas(graph, graph.links[node.queue().front()])) continue;
    const auto is_deadlocked = [&graph](LinkId link) { return graph.nodes[graph.links[link].from].is_deadlocked; };
    if (std::ranges::any_of(node.queue(), is_deadlocked)) continue;
    auto by_replicas = explain_normal_wait(graph, node.queue().front(), now);
    if (!by_replicas || is_harmless(by_replicas->cause)) continue;
    by_replicas->cause.blocked_workers = consequences.workers_behind({id});
    found.push_back(std::move(*by_replicas));
  }
  // A worker that runs without its claim is a root cause already, and fold_similar() may have merged it with others.
  const auto is_further_problem = [&](const Notice& notice) {
    const bool is_of_worker = notice.finding.nodes.size() > 1 && scope.contains[notice.finding.nodes.back()];
    return !is_of_worker && is_problem_at_home(graph, notice);
  };
  append_notices(graph, is_further_problem, found);
  append_uncounted_at_home(graph, found);
  std::ranges::stable_sort(found, std::greater{}, [](const Finding& finding) {
    return std::pair(is_about_program(finding.cause), finding.nodes.size() + finding.cause.blocked_workers.size());
  });
  return with_final_fixes(graph, std::move(found));
}

std::vector<Finding> alerts_of(const Graph& graph, kube::WallTime now) {
  Subgraph all{std::vector<NodeId>(graph.nodes.size()), /*links=*/{}, std::vector<bool>(graph.nodes.size(), true)};
  std::ranges::iota(all.nodes, NodeId{0});
  std::vector<Finding> found = deadlocks_in(graph, all, max_findings);
  const auto add_unanswered = [&](const std::optional<Cause>& cause, NodeId node) {
    const auto is_same = [&cause](const Finding& finding) { return finding.cause.reason == cause->reason; };
    const bool is_unanswered = cause && cause->normal_until <= now && is_about_program(*cause);
    if (is_unanswered && std::ranges::none_of(found, is_same)) found.push_back({*cause, {node}});
  };
  for (const NodeId id : all.nodes) add_unanswered(graph.nodes[id].cause, id);
  for (const Link& link : graph.links) add_unanswered(link.cause, link.from);
  check_programs(graph, all, /*needs_operator=*/true, found);
  append_uncounted_at_home(graph, found);
  append_pauses_and_failures(graph, found);
  return with_final_fixes(graph, std::move(found));
}

std::string line_of(const Finding& alert) {
  const Cause& cause = alert.cause;
  // The last fix of a pause ends it.
  if (!core::is_pause_reason(cause.reason) || cause.fixes.empty()) return cause.message;
  return fmt::format("{}. {}: {}", cause.message, cause.fixes.back().text, cause.fixes.back().command);
}

}  // namespace konductor::kondctl
