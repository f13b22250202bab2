// Links a primitive to its dependencies: the objects that it waits for, such as a Job that must complete. A dependency
// names one object, or selects several. An UnreadNode stands in for objects that kondctl has not read.
#include "core/manifests/rbac.hpp"
#include "core/model/reasons.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace konductor::kondctl {
namespace {

using Progress = core::DependencyStatus::Progress;
using kube::text_at;
using nlohmann::json;

constexpr std::size_t max_message_length = 300;

/// Parses the label selector "a=b,c==d". Returns nothing for a selector with other operators.
std::optional<jobs::StringMap> required_labels(std::string_view selector) {
  if (selector.empty() || selector.find_first_of("!()<>") != std::string_view::npos) return std::nullopt;
  jobs::StringMap labels;
  while (!selector.empty()) {
    const std::string_view term = selector.substr(0, selector.find(','));
    if (!term.contains('=')) return std::nullopt;
    labels.emplace(kube::trimmed(term.substr(0, term.find('='))), kube::trimmed(term.substr(term.rfind('=') + 1)));
    selector.remove_prefix(std::min(term.size() + 1, selector.size()));
  }
  return labels;
}

NodeId add_unread_node(Graph& graph, NodeId primitive, const std::string& what, const std::string& state) {
  const NodeId id = graph.add({UnreadNode{}, {what, {}, {}}, graph.nodes[primitive].id + "/" + what});
  graph.nodes[id].state = kube::one_line(state, max_message_length);
  return id;
}

/// Returns nothing for an object that kondctl does not read.
std::optional<NodeId> node_for(Graph& graph, const Snapshot& cluster, const ObjectRef& ref) {
  if (const auto* kind = kind_named(cluster.inventory.catalogue().kinds, ref.type))
    return add_primitive(graph, cluster, *kind, {ref.ns, ref.name});
  // A list of Pods may lack those that have ended.
  const bool is_read = ref.type == pod_type ? cluster.facts_of(ref) != nullptr : cluster.listing_for(ref) != nullptr;
  if (!is_read && !is_owner_of_pods(ref)) return std::nullopt;
  return add_worker(graph, cluster, {ref, {}});
}

/// Returns the nodes of the objects that a dependency names or selects.
std::vector<NodeId> nodes_for(Graph& graph, const Snapshot& cluster, NodeId primitive,
                              const core::DependencyStatus& dependency) {
  const ObjectRef ref{type_name_of(dependency.type, dependency.group, cluster.inventory.catalogue()),
                      dependency.ns.empty() ? graph.nodes[primitive].ref.ns : dependency.ns, dependency.name};
  // An object that a selector has matched may be gone since. It must not be reported as a misspelled name.
  const bool is_there = cluster.facts_of(ref) != nullptr || graph.find(ref);
  const bool is_named = !dependency.type.empty() && !ref.name.empty() && (!dependency.is_selection() || is_there);
  if (is_named) {
    if (const auto node = node_for(graph, cluster, ref)) return {*node};
  }
  if (dependency.progress != Progress::not_judged || dependency.type.empty()) {  // show what the plugin says
    const std::string title = dependency.title.empty() ? graph.label(ref) : dependency.title;
    const NodeId id = add_unread_node(graph, primitive, title, dependency.message);
    if (dependency.progress == Progress::failed) graph.nodes[id].tone = Colour::bad;
    return {id};
  }
  if (is_named) return {add_unread_node(graph, primitive, graph.label(ref), {})};
  const std::string what = ref.type + " " + dependency.label_selector + dependency.owner;
  // The primitive's status does not say which objects match, so kondctl applies the selector itself.
  const auto labels = required_labels(dependency.label_selector);
  const auto* listing = labels && ref.type != pod_type ? cluster.listing_for(ref) : nullptr;
  if (listing == nullptr) return {add_unread_node(graph, primitive, what, {})};
  std::vector<NodeId> found;
  const Inventory::Objects& objects = listing->objects();
  for (auto entry = objects.lower_bound({ref.ns, {}}); entry != objects.end() && entry->first.ns == ref.ns; ++entry) {
    const jobs::Workload& job = std::get<WorkloadFacts>(*entry->second).job;
    if (std::ranges::includes(job.labels, *labels))
      found.push_back(add_worker(graph, cluster, {{ref.type, ref.ns, entry->first.name}, {}}));
  }
  if (!found.empty()) return found;
  const NodeId none = add_unread_node(graph, primitive, what, "there is none");
  graph.nodes[none].cause =
      Cause{core::not_found_reason,
            fmt::format("no {} has the labels {}", ref.type, kube::one_line(dependency.label_selector)),
            {hint("If the labels are correct, create it")}};
  return {none};
}

void add_dependency(Graph& graph, const Snapshot& cluster, NodeId from, NodeId to,
                    const core::DependencyStatus& status) {
  if (graph.link_between(from, to)) return;
  const Node& primitive = graph.nodes[from];
  Node& target = graph.nodes[to];
  Link link{from, to, DependencyLink{}};
  const bool is_satisfied = status.progress == Progress::not_judged ? target.is_done : status.progress == Progress::met;
  link.is_met = primitive.is_done || is_satisfied;
  link.may_end = status.is_selection();  // an object that is created later may also match the selector
  // Drop the message if the primitive has failed: its results are final, and the object may have been created again.
  if (primitive.tone != Colour::bad) link.message = kube::one_line(status.message, max_message_length);
  if (!link.is_met && !target.cause && target.presence == Node::Presence::missing) {
    target.tone = Colour::bad;
    target.cause = explain_missing_object(cluster, target, *cluster.listing_for(target.ref));
  }
  graph.connect(std::move(link));
}

/// Reports a missing object whose type kondctl does not read. Only the primitive's condition Missing shows it.
void cause_from_missing_condition(Graph& graph, NodeId id, const json& object) {
  const json* missing = condition_with(object, "Missing", "True");
  const auto is_missing = [&](LinkId link) {
    return graph.nodes[graph.links[link].to].presence == Node::Presence::missing;
  };
  Node& node = graph.nodes[id];
  if (node.cause || missing == nullptr || std::ranges::any_of(node.links, is_missing)) return;
  node.cause = Cause{core::not_found_reason,
                     fmt::format("{} waits for an object that does not exist{}", graph.subject(id),
                                 after_colon(text_at(*missing, "message"))),
                     {graph.edit_fix(id, "If that is misspelled, correct it"),
                      hint("If the name is correct, create it. An object of another namespace must allow this one in "
                           "spec.allowedNamespaces")}};
}

/// Suggests a ClusterRole for the operator, but only if exactly one type can be meant, so as not to allow too much.
void offer_permission(Cause& cause, const Catalogue& catalogue,
                      const std::vector<core::DependencyStatus>& dependencies) {
  std::set<std::string> types;
  for (const core::DependencyStatus& dependency : dependencies) {
    const std::string type_name = type_name_of(dependency.type, dependency.group, catalogue);
    const bool is_allowed =  // the operator may always read primitives and Jobs
        kind_named(catalogue.kinds, type_name) != nullptr || type_name == jobs::default_types().front().singular;
    if (dependency.progress != Progress::met && !dependency.type.empty() && !is_allowed)
      types.insert(kube::in_lower_case(dependency.type) + (dependency.group.empty() ? "" : "." + dependency.group));
  }
  if (types.size() != 1) return;
  const std::string& type = *types.begin();
  cause.fixes.insert(
      cause.fixes.begin(),
      owners_decision(
          fmt::format("To let the operator read each {} of the cluster", kube::one_line(type)),
          fmt::format("kubectl create clusterrole {0} --verb=get,list,watch --resource={1} && kubectl label "
                      "clusterrole {0} {2}=true",
                      shell_quoted("konductor-observes-" + type), shell_quoted(type), core::observer_label)));
}

}  // namespace

void add_dependencies(Graph& graph, const Snapshot& cluster, NodeId id,
                      std::vector<core::DependencyStatus> dependencies) {
  // If several dependencies name the same object, only the first gets a link. The unmet dependencies go first, so that
  // the link is met only if all of them are met.
  std::ranges::stable_partition(dependencies, [](const auto& status) { return status.progress != Progress::met; });
  for (const core::DependencyStatus& status : dependencies)
    for (const NodeId to : nodes_for(graph, cluster, id, status)) add_dependency(graph, cluster, id, to, status);
  const auto* stored = dependencies.empty() ? nullptr : cluster.primitive_at(graph.nodes[id]);
  if (stored != nullptr) cause_from_missing_condition(graph, id, *stored->primitive.object);
  if (auto& cause = graph.nodes[id].cause; cause && cause->reason == forbidden_reason)
    offer_permission(*cause, cluster.inventory.catalogue(), dependencies);
}

}  // namespace konductor::kondctl
