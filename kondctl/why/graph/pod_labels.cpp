#include "kondctl/why/graph/pod_labels.hpp"

#include "core/model/claim_list.hpp"
#include "core/model/reasons.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

// Two sorts of labels occur on Pods:
// - The labels of Jobs are "sync.konductor.io/KIND: NAME" and the wait_label. They make no Pod wait.
// - The pod_gate_label has the value "KIND.NAME" or "wait". An optional admission policy turns that label into a
//   scheduling gate, for which `konductor pods` creates a claim (`is_of_gate`).
//
// With the wait_label or the value "wait", the for_annotation lists the primitives.

namespace konductor::kondctl {
namespace {

constexpr const char* wait_value = "wait";  // of the pod_gate_label: the Pod waits for what its annotations list

/// `items` are "KIND/NAME" or "KIND/NAMESPACE/NAME", with their options.
std::vector<LabelledPrimitive> primitives_listed(const std::vector<std::string>& items, const std::string& ns,
                                                 const Catalogue& catalogue) {
  std::vector<LabelledPrimitive> primitives;
  for (const core::ListedClaim& item : core::parse_claim_list(items, catalogue.kinds)) {
    const std::size_t slash = item.path.find('/');
    if (item.kind == nullptr) continue;
    const std::string item_ns = slash == std::string::npos ? ns : item.path.substr(0, slash);
    primitives.push_back({item.kind, {item_ns, item.path.substr(slash + 1)}});
  }
  return primitives;
}

/// Decides whether a label of a Pod has had no effect. If in doubt, it assumes that the label has worked.
class LabelJudge {
 public:
  LabelJudge(const Graph& graph, const Snapshot& cluster) : cluster_(cluster) {
    for (const Link& link : graph.links) {
      if (!link.has_claim_object()) continue;
      const Node& worker = graph.nodes[link.worker()];
      claims_.emplace(id_of(worker.ref), graph.nodes[link.primitive()].id);
      if (link.claim().is_of_gate && !link.claim().imposed) gated_pods_.insert(id_of(worker.ref));
      // This is a workload that kondctl cannot read, and knows only from the claim that `konductor jobs` made for it.
      if (worker.presence == Node::Presence::unknown && worker.is_managed_workload())
        unread_claims_.emplace(worker.ref.ns, graph.nodes[link.primitive()].id);
    }
  }

  [[nodiscard]] bool is_ignored(const ObjectRef& ref, const PodFacts& pod, const PodLabel& label) const {
    std::vector<ObjectRef> workers = cluster_.owners_above(ref);
    const bool is_of_jobs = label.key != jobs::pod_gate_label;
    const auto has_label = [&](const ObjectRef& owner) {
      const auto* workload = std::get_if<WorkloadFacts>(cluster_.facts_of(owner));
      return workload != nullptr && workload->job.labels.contains(label.key);
    };
    // If an owner has the same label, the Pod has only inherited it, and find_missing_claims() checks that owner. The
    // owner of an orphaned Pod is gone, so its labels are not known.
    if (is_of_jobs && (std::ranges::any_of(workers, has_label) || !pod.orphan_of.empty())) return false;
    // The top owner is no built-in controller such as a Deployment, and kondctl cannot read it. It may have the label.
    const bool has_unread_owner = is_of_jobs && !workers.empty() && !is_owner_of_pods(workers.back()) &&
                                  cluster_.facts_of(workers.back()) == nullptr;
    // If the Pod may have waited, only the lack of a claim that it must still hold is proof. Its owner may have removed
    // the annotations that show a normal start.
    const bool may_have_waited = has_unread_owner || pod.opened || gated_pods_.contains(id_of(ref));
    if (label.primitives.empty()) return !may_have_waited;
    workers.push_back(ref);
    return std::ranges::any_of(label.primitives, [&](const LabelledPrimitive& primitive) {
      const core::KindDeclaration& kind = *primitive.kind;
      const bool grants = kind.mode == core::Mode::granted;
      // A Pod keeps its claim, unless its start has used the grant up, or it may release the grant when it is ready.
      const bool is_kept = grants && !kind.consumes() && !(pod.opened && pod.opened->may_release_early);
      if ((may_have_waited && !is_kept) || (grants && !cluster_.sees_claims(kind, ref.ns))) return false;
      const std::string id = id_of({kind.display_name(), primitive.name.ns, primitive.name.name});
      if (has_unread_owner && unread_claims_.contains({ref.ns, id})) return false;
      return std::ranges::none_of(workers,
                                  [&](const ObjectRef& worker) { return claims_.contains({id_of(worker), id}); });
    });
  }

 private:
  const Snapshot& cluster_;
  std::set<std::pair<std::string, std::string>> claims_;         // id_of() a worker, and of a primitive that it claims
  std::set<std::pair<std::string, std::string>> unread_claims_;  // of workloads that kondctl cannot read, by namespace
  std::set<std::string> gated_pods_;  // id_of() each Pod that has a claim for a scheduling gate of its own
};

struct LabelGroup {
  std::vector<NodeId> pods;
  std::set<NodeId> related;        // their owners, and the primitives that the label names
  std::optional<NodeId> workload;  // an owner on which the label of Jobs would work
};

std::vector<Fix> fixes_for_label(const Graph& graph, const std::string& key, const std::string& value,
                                 const LabelGroup& group) {
  std::vector<Fix> fixes;
  if (key == jobs::pod_gate_label) {
    fixes.push_back(hint("Ask an administrator to install that policy, and create the Pods again. To print it",
                         "konductor manifests --pod-label"));
    fixes.push_back(hint("If you can edit their manifest, write a scheduling gate instead: see docs/pods.md"));
  } else {
    const bool is_list = key == jobs::wait_label;
    const std::string kind = key.substr(key.find('/') + 1);
    if (group.workload)
      fixes.push_back(hint(fmt::format("To let all of {} wait, give the label to it, and create it again suspended",
                                       graph.label(*group.workload))));
    fixes.push_back(hint(fmt::format("If you can edit their manifest, write spec.schedulingGates: [{{name: {}}}]",
                                     is_list ? jobs::wait_gate : kind + "." + jobs::prefix + value)));
    fixes.push_back(hint(fmt::format("If you can set only labels, write {}: {}. An administrator must allow that label",
                                     jobs::pod_gate_label, is_list ? wait_value : kind + "." + value)));
  }
  fixes.push_back(hint("Or ask an administrator to limit such Pods by a rule: see docs/impose.md"));
  return fixes;
}

Finding finding_for_label(const Graph& graph, const std::string& key, const std::string& value, LabelGroup group) {
  constexpr std::size_t max_named = 3;
  std::vector<std::string> named;
  for (std::size_t i = 0; i < std::min(group.pods.size(), max_named); ++i) named.push_back(graph.label(group.pods[i]));
  const std::string pod_names = join_with_and(std::move(named), group.pods.size());
  std::string fact;
  if (group.pods.size() == 1) {
    fact = fmt::format("{} has the label {}={}, but no claim, so it runs without the limit", pod_names, key, value);
  } else {
    fact = fmt::format("{} have the label {}={}, but no claim, so they run without the limit", pod_names, key, value);
  }
  const char* where = "on Jobs and other batch workloads, not on Pods";
  if (key == jobs::pod_gate_label) where = "through an optional admission policy, on new Pods without nodeName";

  Cause cause{core::runs_without_claim_reason, fmt::format("{}. That label works only {}", fact, where),
              fixes_for_label(graph, key, value, group)};
  group.pods.append_range(group.related);
  return {std::move(cause), std::move(group.pods)};
}

void add_to_group(const Graph& graph, const Snapshot& cluster, NodeId pod, const PodLabel& label, LabelGroup& group) {
  group.pods.push_back(pod);
  for (const auto& [kind, name] : label.primitives)
    if (const auto id = graph.find({kind->display_name(), name.ns, name.name})) group.related.insert(*id);
  for (const ObjectRef& owner : cluster.owners_above(graph.nodes[pod].ref)) {
    const auto id = graph.find(owner);
    if (id) group.related.insert(*id);
    if (id && std::get_if<WorkloadFacts>(cluster.facts_of(owner)) != nullptr) group.workload = id;
  }
}

bool is_of_labelled_replica(const Link& link, const PodFacts* pod, const Node& primitive) {
  if (pod == nullptr || !pod->gate_label || !pod->is_replica() || link.claim().imposed) return false;
  const bool holds_until_ready =
      pod->gated ? pod->gated->needs.options.holds_until_ready : pod->opened && pod->opened->holds_until_ready;
  if (holds_until_ready) return false;
  const LabelledPrimitive named{primitive.kind(), {primitive.ref.ns, primitive.ref.name}};
  return std::ranges::contains(pod->gate_label->primitives, named);
}

/// Explains that a Pod which never finishes has a claim because of its label. That can happen by accident: Tekton, for
/// example, copies the labels of a run to the StatefulSet of its affinity assistant.
Cause remark_on_label(const Graph& graph, const Link& link, const PodFacts& pod) {
  constexpr std::size_t max_rule_name = 40;
  const ObjectRef& primitive = graph.nodes[link.primitive()].ref;
  const ObjectRef& owner = pod.owner->ref;
  std::string rule = primitive.name.substr(0, std::min(primitive.name.find('.'), max_rule_name));
  rule.erase(rule.find_last_not_of('-') + 1);
  // Kubernetes gives these labels to the Pods of StatefulSets and DaemonSets, and to those of Deployments.
  const std::string selector = fmt::format("limit={},!controller-revision-hash,!pod-template-hash", rule);
  return {
      labelled_replica_reason,
      fmt::format("{} claims {} because of its label {}={}. That label also applies to Pods that never finish, and {} "
                  "keeps this Pod running",
                  graph.label(link.worker()), graph.subject(link.primitive()), jobs::pod_gate_label,
                  pod.gate_label->value, graph.label(owner)),
      {hint(
          fmt::format("If only Pods that finish should wait, replace that label by limit={}, and ask an administrator "
                      "for a rule that leaves out replicas. To print the rule",
                      kube::one_line(rule)),
          fmt::format("konductor manifests --impose {} --selector {} --namespace-selector {} --for {}",
                      shell_quoted(rule), shell_quoted(selector),
                      shell_quoted("kubernetes.io/metadata.name=" + owner.ns), shell_quoted(id_of(primitive))))}};
}

}  // namespace

std::vector<PodLabel> read_pod_labels(const nlohmann::json& pod, const Catalogue& catalogue) {
  const nlohmann::json* all = kube::find_path(pod, "metadata.labels");
  if (all == nullptr || !all->is_object()) return {};
  std::vector<PodLabel> labels;
  for (const auto& entry : all->items()) {
    const std::string& key = entry.key();
    if (key != jobs::pod_gate_label && !key.starts_with(jobs::prefix)) continue;
    const std::string& value = kube::text_at(entry.value(), "");
    std::vector<std::string> items;
    if (key == jobs::wait_label || (key == jobs::pod_gate_label && value == wait_value)) {
      items = jobs::split_list(kube::annotation_at(pod, jobs::for_annotation));
    } else if (key == jobs::pod_gate_label) {
      if (const auto dot = value.rfind('.'); dot != std::string::npos)
        items = {std::string(value).replace(dot, 1, "/")};
    } else if (const std::string kind = key.substr(key.find('/') + 1);
               core::kind_named(catalogue.kinds, kind) != nullptr) {
      items = {fmt::format("{}/{}", kind, value)};
    } else {
      continue;  // such as a label that Konductor has written
    }
    labels.push_back(
        {key, kube::one_line(value), primitives_listed(items, kube::text_at(pod, "metadata.namespace"), catalogue)});
  }
  return labels;
}

/// A replica never releases its grant, so one that claims a primitive because of the pod_gate_label deserves a remark.
void remark_on_labelled_replicas(Graph& graph, const Snapshot& cluster) {
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    Node& primitive = graph.nodes[id];
    // Only primitives have a queue, so kind() is not null.
    if (primitive.queue().empty() || primitive.kind()->mode != core::Mode::granted || primitive.kind()->consumes())
      continue;
    std::vector<LinkId> claims = graph.open_links<HoldLink>(id);
    claims.append_range(primitive.queue());
    const auto pod_of = [&](LinkId link) { return cluster.pod_at(graph.nodes[graph.links[link].worker()]); };
    const auto replica = std::ranges::find_if(
        claims, [&](LinkId link) { return is_of_labelled_replica(graph.links[link], pod_of(link), primitive); });
    if (replica == claims.end()) continue;
    // If only the replicas of one owner claim the primitive, their author has probably set the label on purpose.
    const PodFacts& pod = *pod_of(*replica);
    const auto is_sibling = [&](LinkId link) { return pod_of(link) != nullptr && pod_of(link)->owner == pod.owner; };
    if (!std::ranges::all_of(claims, is_sibling))
      primitive.as<PrimitiveNode>().remark = remark_on_label(graph, graph.links[*replica], pod);
  }
}

void find_ignored_labels(Graph& graph, const Snapshot& cluster) {
  const LabelJudge judge(graph, cluster);
  std::map<std::tuple<std::string, std::string, std::string>, LabelGroup> groups;  // by namespace, key and value
  cluster.each_pod([&](const kube::NamespacedName& name, const PodFacts& pod) {
    const ObjectRef ref{pod_type, name.ns, name.name};
    const auto id = pod.labels.empty() ? std::nullopt : graph.find(ref);
    if (!id) return;
    const std::optional<Cause>& cause = graph.nodes[*id].cause;
    // This Pod had a scheduling gate, so its label has worked. find_uncounted_pods() has already reported the Pod.
    if (cause && cause->reason == core::runs_without_claim_reason) return;
    for (const PodLabel& label : pod.labels)
      if (judge.is_ignored(ref, pod, label))
        add_to_group(graph, cluster, *id, label, groups[{name.ns, label.key, label.value}]);
  });
  for (auto& [label, group] : groups)
    graph.uncounted_work.push_back(finding_for_label(graph, std::get<1>(label), std::get<2>(label), std::move(group)));
}

}  // namespace konductor::kondctl
