#include "kondctl/why/advice/findings.hpp"

#include "jobs/claims/requirements.hpp"
#include "kondctl/why/advice/circles.hpp"
#include "kondctl/why/advice/prospects.hpp"
#include "kondctl/why/advice/queue_cures.hpp"
#include "kondctl/why/advice/root_causes.hpp"
#include "kondctl/why/advice/throttled_holders.hpp"
#include "kondctl/why/graph/deadlock.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <limits>
#include <map>
#include <numeric>
#include <set>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t most_findings = 10;

/// The words about a program that does not answer.
struct ProgramWords {
  const char* reason;
  const char* vacancy;  // null: operator_leader_warning()
  const char* advice_without_leader;
  const char* advice_with_leader;
  const char* pods;  // as `kubectl logs` takes them
};

constexpr ProgramWords operator_words{"NoOperator", nullptr, "Check that the operator is installed and running",
                                      "An operator leads, but may lack this plugin or a right",
                                      "-l app.kubernetes.io/name=konductor"};
constexpr ProgramWords jobs_words{"NoJobsController",
                                  "no `konductor jobs` leads, so no Job starts or frees its claims: ",
                                  "Check that `konductor jobs` is installed and running",
                                  "It leads, but may not serve this type (--workloads)", "deployment/konductor-jobs"};
constexpr ProgramWords pods_words{"NoPodsController", "no `konductor pods` leads, so no scheduling gate opens: ",
                                  "`konductor pods` is off by default. Check that it is installed and running",
                                  "It leads, but may be unable to patch the Pod", "deployment/konductor-pods"};

bool is_about_program(const Cause& cause) {
  return cause.reason == operator_words.reason || cause.reason == jobs_words.reason ||
         cause.reason == pods_words.reason;
}

/// The nodes and the unmet links that a subject leads to, the nearest first.
struct Reach {
  std::vector<NodeId> nodes;
  std::vector<LinkId> links;
  std::vector<bool> has;     // by node
  std::size_t subjects = 1;  // the first nodes
};

void follow_links(const Graph& graph, Reach& reach) {
  for (std::size_t i = 0; i < reach.links.size(); ++i) {
    const Link& link = graph.links[reach.links[i]];
    const NodeId to = link.to;
    if (reach.has[to]) continue;
    reach.has[to] = true;
    reach.nodes.push_back(to);
    std::ranges::copy(graph.next_links(link), std::back_inserter(reach.links));
  }
}

Reach reach_of(const Graph& graph, const Subject& subject) {
  Reach reach{{subject.node}, first_links(graph, subject), std::vector<bool>(graph.nodes.size())};
  reach.has[subject.node] = true;
  follow_links(graph, reach);
  // The question about a primitive is why its queue does not move.
  for (const LinkId id : graph.nodes[subject.node].queue())
    if (!graph.nodes[graph.links[id].from].is_duplicate()) reach.links.push_back(id);
  return reach;
}

/// A workload that has nothing to do with Konductor may fail or be suspended, and is no trouble here.
bool is_subject_at_home(const Graph& graph, NodeId id) {
  const Node& node = graph.nodes[id];
  if (node.is_duplicate() || !(graph.home.empty() || node.ref.ns == graph.home)) return false;
  if (node.is<PrimitiveNode>()) return node.presence == Node::Presence::exists;
  return graph.waits(id) ||
         (node.cause && (node.cause->reason == "RunsWithoutClaim" || node.cause->reason == "Forbidden"));
}

Reach reach_of_home(const Graph& graph) {
  Reach reach{{}, {}, std::vector<bool>(graph.nodes.size())};
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    if (!is_subject_at_home(graph, id)) continue;
    reach.has[id] = true;
    reach.nodes.push_back(id);
    std::ranges::copy(graph.chain_links(id), std::back_inserter(reach.links));
  }
  reach.subjects = reach.nodes.size();
  // Other namespaces may ask in vain for a primitive of this one, also for one that does not exist.
  for (const Node& node : graph.nodes) {
    if (node.ref.ns != graph.home) continue;
    std::ranges::copy_if(node.queue(), std::back_inserter(reach.links),
                         [&graph](LinkId id) { return graph.nodes[graph.links[id].from].ref.ns != graph.home; });
  }
  follow_links(graph, reach);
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
  std::set<NodeId> seen;
  const auto take = [&](const std::optional<Cause>& cause, NodeId node) {
    if (cause && cause->from <= now) found.push_back({*cause, {node}});
  };
  for (std::size_t i = 0; i < reach.subjects; ++i) {
    seen.insert(reach.nodes[i]);
    take(graph.nodes[reach.nodes[i]].cause, reach.nodes[i]);
  }
  for (const LinkId id : reach.links) {
    const Link& link = graph.links[id];
    const auto& cause = graph.nodes[link.to].cause;
    take(link.cause, link.worker());
    const bool is_over = link.is<HoldLink>() && cause && cause->reason == failed_reason;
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
  Finding blame = silence == found.end() ? Finding{{words.reason, {}}, {}} : *silence;
  if (is_vacant) {
    blame.cause.message = words.vacancy == nullptr ? operator_leader_warning(leader) : words.vacancy + leader.why;
  } else if (leader.state == Leadership::State::unknown) {
    blame.cause.message += ". Whether it runs is not known: " + leader.why;
  }
  const std::string ns = shell_word(graph.operator_ns);
  blame.cause.cures = {leader.state == Leadership::State::leads
                           ? hint(fmt::format("{}. Read its log", words.advice_with_leader),
                                  fmt::format("kubectl logs -n {} {}", ns, words.pods))
                           : hint(words.advice_without_leader, "kubectl get pods -n " + ns)};
  std::erase_if(found, is_silence);
  found.insert(found.begin(), std::move(blame));
}

void blame_programs(const Graph& graph, const Reach& reach, bool needs_operator, std::vector<Finding>& found) {
  bool has_jobs = false;
  bool has_pods = false;
  for (const NodeId id : reach.nodes)
    if (const Node& node = graph.nodes[id]; node.is_managed()) (node.ref.type == pod_type ? has_pods : has_jobs) = true;
  blame_program(graph, pods_words, graph.pods_leader, has_pods, found);
  blame_program(graph, jobs_words, graph.jobs_leader, has_jobs, found);
  blame_program(graph, operator_words, graph.operator_leader, needs_operator, found);
}

std::vector<Finding> deadlocks_in(const Graph& graph, const Reach& reach, std::size_t most) {
  std::vector<Finding> found;
  const auto is_reached = [&reach](NodeId id) { return reach.has[id]; };
  for (const auto& deadlock : graph.deadlocks) {
    if (found.size() == most) break;
    if (std::ranges::none_of(deadlock, is_reached)) continue;
    found.push_back(
        {{deadlock_reason, "deadlock: " + circle_in_words(graph, deadlock), {way_out_of(graph, deadlock)}}, deadlock});
  }
  for (const Finding& rollout : graph.stuck_rollouts)
    if (found.size() < most && std::ranges::any_of(rollout.nodes, is_reached)) found.push_back(rollout);
  return found;
}

std::optional<Finding> circle_in(const Graph& graph, const Reach& reach) {
  const auto circles =
      find_circles(graph, [&](LinkId id) { return !graph.links[id].is_met && reach.has[graph.links[id].from]; });
  if (circles.empty()) return std::nullopt;
  return Finding{
      {"Circle",
       "a circle, but no certain deadlock: " + circle_in_words(graph, circles.front()),
       {hint("Somebody outside of the circle, or another thread of a holder, may still free enough. Ask again later")}},
      circles.front()};
}

bool cannot_work(const Node& node, kube::WallTime now) {
  if (!node.cause || node.cause->from > now) return false;
  const std::string& reason = node.cause->reason;
  return reason == not_running_reason || reason == no_pod_reason || reason == sidecar_reason || reason == "Suspended" ||
         reason == jobs::start_refused || reason == jobs::request_failed;
}

/// Returns how to get past each holder that cannot work, with the node that is to blame.
std::vector<std::pair<NodeId, Finding>> idle_holders_in(const Graph& graph, const Reach& reach, kube::WallTime now) {
  std::vector<std::pair<NodeId, Finding>> found;
  for (const LinkId id : reach.links) {
    const Link& link = graph.links[id];
    if (!link.is<HoldLink>()) continue;
    std::vector<NodeId> parts = {link.to};
    for (const LinkId runs : graph.open_links<ChildLink>(link.to)) parts.push_back(graph.links[runs].to);
    const auto idle = std::ranges::find_if(parts, [&](NodeId part) { return cannot_work(graph.nodes[part], now); });
    if (idle == parts.end()) continue;
    found.emplace_back(*idle,
                       Finding{{"InUse",
                                fmt::format("{} keeps {} meanwhile", graph.label(link.to), graph.subject(link.from)),
                                {how_to_free(graph, link)}},
                               {link.from}});
  }
  return found;
}

std::vector<Finding> prospects_in(const Graph& graph, const Reach& reach, kube::WallTime now) {
  std::vector<Finding> found;
  if (auto circle = circle_in(graph, reach)) found.push_back(std::move(*circle));
  const bool is_sound = found.empty() && are_seen_working(graph, reach.links);
  std::set<NodeId> seen;
  for (const LinkId id : reach.links) {
    const Link& link = graph.links[id];
    if (found.size() == most_findings) break;
    if ((!link.is<WaitLink>() && !link.is<DependencyLink>()) || !seen.insert(link.to).second) continue;
    if (auto prospect = prospect_of(graph, id, is_sound, now)) found.push_back(std::move(*prospect));
  }
  return found;
}

/// Returns all that is wrong in the reach, the most urgent first.
std::vector<Finding> faults_in(const Graph& graph, const Reach& reach, std::size_t most_deadlocks, kube::WallTime now) {
  std::vector<Finding> causes = causes_in(graph, reach, now);
  std::ranges::reverse(causes);  // the end of a chain is the cause of all before it
  fold_failures(graph, causes);
  const auto is_hidden = [](const Finding& one) { return one.cause.reason == "Hidden"; };
  std::ranges::stable_partition(causes, std::not_fn(is_hidden));
  std::vector<Finding> found = deadlocks_in(graph, reach, most_deadlocks);
  std::ranges::move(causes, std::back_inserter(found));
  std::ranges::move(throttled_holders(graph, reach.links, now), std::back_inserter(found));
  const auto is_stored = [&graph](NodeId id) {
    return graph.nodes[id].is<PrimitiveNode>() && !graph.nodes[id].ref.name.empty();
  };
  blame_programs(graph, reach, std::ranges::any_of(reach.nodes, is_stored), found);
  return found;
}

template <class Concerns>
void append_expired_holders(const Graph& graph, const Concerns& concerns, std::vector<Finding>& found) {
  std::ranges::copy_if(graph.expired_holders, std::back_inserter(found),
                       [&concerns](const Finding& one) { return std::ranges::any_of(one.nodes, concerns); });
}

void append_expired_at_home(const Graph& graph, std::vector<Finding>& found) {
  append_expired_holders(graph, [&graph](NodeId id) { return graph.concerns_home(id); }, found);
}

/// Returns the nearest remark of each reason.
std::vector<Finding> remarks_in(const Graph& graph, const Reach& reach) {
  std::vector<Finding> found;
  std::set<std::string> reasons;
  for (const LinkId id : reach.links) {
    const NodeId worker = graph.links[id].from;
    if (!graph.nodes[worker].is<WorkerNode>()) continue;
    for (const Cause& remark : graph.nodes[worker].as<WorkerNode>().remarks)
      if (reasons.insert(remark.reason).second) found.push_back({remark, {worker}});
  }
  return found;
}

/// All findings leave through here, so no cure anywhere cuts off work that must finish.
std::vector<Finding> made_safe(const Graph& graph, std::vector<Finding> found) {
  for (Finding& one : found) {
    std::vector<Cure>& cures = one.cause.cures;
    for (Cure& cure : cures) {
      const auto held = cure.ends ? graph.must_finish.find(id_of(*cure.ends)) : graph.must_finish.end();
      if (held == graph.must_finish.end()) continue;
      cure = hint(fmt::format("Do not end {} before you have asked its owner: its work under {} may be half done",
                              graph.label(*cure.ends), graph.subject(held->second)));
    }
    if (!cures.empty()) one.cause.advice = line_of(cures.front());
  }
  return found;
}

}  // namespace

std::vector<LinkId> first_links(const Graph& graph, const Subject& subject) {
  if (subject.claim && graph.links[*subject.claim].from == subject.node) return {*subject.claim};
  return graph.chain_links(subject.node);
}

std::vector<Finding> findings_for(const Graph& graph, const Subject& subject, kube::WallTime now) {
  const Reach reach = reach_of(graph, subject);
  std::vector<Finding> found = faults_in(graph, reach, most_findings, now);
  if (auto idle = idle_holders_in(graph, reach, now); !idle.empty()) found.push_back(std::move(idle.front().second));
  if (found.empty()) found = prospects_in(graph, reach, now);
  append_expired_holders(graph, [&reach](NodeId id) { return reach.has[id]; }, found);
  std::ranges::move(remarks_in(graph, reach), std::back_inserter(found));
  if (found.size() > most_findings) found.resize(most_findings);
  return made_safe(graph, std::move(found));
}

std::vector<Finding> trouble_in(const Graph& graph, kube::WallTime now) {
  const Reach reach = reach_of_home(graph);
  std::vector<Finding> found = faults_in(graph, reach, std::numeric_limits<std::size_t>::max(), now);
  std::erase_if(found, [](const Finding& one) { return is_harmless(one.cause); });
  fold_alike(graph, found);
  std::map<NodeId, Finding> idle;
  for (auto& [blamed, holder] : idle_holders_in(graph, reach, now)) idle.emplace(blamed, std::move(holder));
  const Consequences consequences(graph);
  for (Finding& one : found) {
    one.cause.stops = consequences.workers_behind(one.nodes);
    const auto holder = one.nodes.empty() ? idle.end() : idle.find(one.nodes.front());
    if (holder != idle.end() && graph.nodes[holder->first].cause->reason == one.cause.reason)
      one.cause.cures.push_back(holder->second.cause.cures.front());
  }
  for (const NodeId id : reach.nodes) {
    const Node& node = graph.nodes[id];
    if (node.queue().empty() || !waits_for_replicas(graph, graph.links[node.queue().front()])) continue;
    const auto is_deadlocked = [&graph](LinkId link) { return graph.nodes[graph.links[link].from].is_deadlocked; };
    auto lasting = std::ranges::any_of(node.queue(), is_deadlocked)
                       ? std::nullopt
                       : prospect_of(graph, node.queue().front(), false, now);
    if (!lasting || is_harmless(lasting->cause)) continue;
    lasting->cause.stops = consequences.workers_behind({id});
    found.push_back(std::move(*lasting));
  }
  append_expired_at_home(graph, found);
  std::ranges::stable_sort(found, std::greater{}, [](const Finding& one) {
    return std::pair(is_about_program(one.cause), one.nodes.size() + one.cause.stops.size());
  });
  return made_safe(graph, std::move(found));
}

std::vector<Finding> alerts_of(const Graph& graph, kube::WallTime now) {
  const Reach all = everything(graph);
  std::vector<Finding> found = deadlocks_in(graph, all, most_findings);
  const auto take_silence = [&](const std::optional<Cause>& cause, NodeId node) {
    const auto is_same = [&cause](const Finding& one) { return one.cause.reason == cause->reason; };
    const bool is_silence = cause && cause->from <= now && is_about_program(*cause);
    if (is_silence && std::ranges::none_of(found, is_same)) found.push_back({*cause, {node}});
  };
  for (const NodeId id : all.nodes) take_silence(graph.nodes[id].cause, id);
  for (const Link& link : graph.links) take_silence(link.cause, link.from);
  blame_programs(graph, all, true, found);
  append_expired_at_home(graph, found);
  return made_safe(graph, std::move(found));
}

}  // namespace konductor::kondctl
