#include "kondctl/why/graph/need_links.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/absence.hpp"
#include "kondctl/why/graph/primitive_node.hpp"
#include "kondctl/why/graph/worker_node.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace konductor::kondctl {
namespace {

using Stage = core::DependencyStatus::Progress;
using kube::text_at;
using nlohmann::json;

constexpr std::size_t longest_result = 300;

/// Reads "a=b,c==d". Returns nothing for a selector with other operators.
std::optional<jobs::StringMap> required_labels(std::string_view selector) {
  if (selector.empty() || selector.find_first_of("!()<>") != std::string_view::npos) return std::nullopt;
  jobs::StringMap labels;
  while (!selector.empty()) {
    const std::string_view term = selector.substr(0, selector.find(','));
    if (term.find('=') == std::string_view::npos) return std::nullopt;
    labels.emplace(kube::trimmed(term.substr(0, term.find('='))), kube::trimmed(term.substr(term.rfind('=') + 1)));
    selector.remove_prefix(std::min(term.size() + 1, selector.size()));
  }
  return labels;
}

NodeId unread(Graph& graph, NodeId primitive, const std::string& what, const std::string& state) {
  const NodeId id = graph.add({UnreadNode{}, {what, {}, {}}, graph.nodes[primitive].id + "/" + what});
  graph.nodes[id].state = kube::one_line(state, longest_result);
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

std::vector<NodeId> nodes_for(Graph& graph, const Snapshot& cluster, NodeId primitive,
                              const core::DependencyStatus& need) {
  const ObjectRef ref{type_word(need.type, need.group, cluster.inventory.catalogue()),
                      need.ns.empty() ? graph.nodes[primitive].ref.ns : need.ns, need.name};
  // A selected object may be gone, and nobody has misspelled its name.
  const bool is_there = cluster.facts_of(ref) != nullptr || graph.ids.contains(id_of(ref));
  const bool is_named = !need.type.empty() && !ref.name.empty() && (!need.is_selection() || is_there);
  if (const auto node = is_named ? node_for(graph, cluster, ref) : std::nullopt) return {*node};
  if (need.progress != Stage::not_judged || need.type.empty()) {
    const NodeId id = unread(graph, primitive, need.title.empty() ? graph.label(ref) : need.title, need.message);
    if (need.progress == Stage::failed) graph.nodes[id].tone = Colour::bad;
    return {id};
  }
  if (is_named) return {unread(graph, primitive, graph.label(ref), {})};
  const std::string what = ref.type + " " + need.label_selector + need.owner;
  const auto labels = required_labels(need.label_selector);
  const auto* listing = labels && ref.type != pod_type ? cluster.listing_for(ref) : nullptr;
  if (listing == nullptr) return {unread(graph, primitive, what, {})};
  std::vector<NodeId> found;
  for (auto one = listing->objects().lower_bound({ref.ns, {}});
       one != listing->objects().end() && one->first.ns == ref.ns; ++one)
    if (std::ranges::includes(std::get<WorkloadFacts>(*one->second).job.labels, *labels))
      found.push_back(add_worker(graph, cluster, {{ref.type, ref.ns, one->first.name}, {}}));
  if (!found.empty()) return found;
  const NodeId none = unread(graph, primitive, what, "there is none");
  graph.nodes[none].cause = Cause{not_found_reason,
                                  fmt::format("no {} has the labels {}", ref.type, kube::one_line(need.label_selector)),
                                  {hint("If the labels are right, create it")}};
  return {none};
}

void add_need(Graph& graph, const Snapshot& cluster, Link link) {
  if (graph.link_between(link.from, link.to)) return;
  Node& target = graph.nodes[link.to];
  link.type = DependencyLink{};
  link.is_met = link.is_met || graph.nodes[link.from].is_done;
  // The results of a failed primitive are history: an object of that name may be a new one.
  link.message = graph.nodes[link.from].tone == Colour::bad ? "" : kube::one_line(link.message, longest_result);
  if (!link.is_met && !target.cause && target.presence == Node::Presence::missing) {
    target.tone = Colour::bad;
    target.cause = why_missing(cluster, target, *cluster.listing_for(target.ref));
  }
  graph.connect(std::move(link));
}

/// The primitive's own condition knows of missing objects whose type kondctl does not read.
void note_missing(Graph& graph, NodeId id, const json& object) {
  const json* missing = condition_with(object, "Missing", "True");
  const auto is_missing = [&](LinkId one) {
    return graph.nodes[graph.links[one].to].presence == Node::Presence::missing;
  };
  Node& node = graph.nodes[id];
  if (node.cause || missing == nullptr || std::ranges::any_of(node.links, is_missing)) return;
  node.cause =
      Cause{not_found_reason,
            graph.subject(id) + " waits for an object that does not exist" + after_colon(text_at(*missing, "message")),
            {fix("If that is misspelled, correct it", graph.edit_command(id)),
             hint("If the name is right, create it. An object of another namespace must allow this one in "
                  "spec.allowedNamespaces")}};
}

/// Offers the right only if one type can be meant: the operator must not be allowed more than it needs.
void offer_right(Cause& cause, const Catalogue& catalogue, const std::vector<core::DependencyStatus>& dependencies) {
  std::set<std::string> types;
  for (const core::DependencyStatus& one : dependencies) {
    const std::string word = type_word(one.type, one.group, catalogue);
    const bool is_allowed =
        kind_named(catalogue.kinds, word) != nullptr || word == jobs::default_types().front().singular;
    if (one.progress != Stage::met && !one.type.empty() && !is_allowed)
      types.insert(kube::in_lower_case(one.type) + (one.group.empty() ? "" : "." + one.group));
  }
  if (types.size() != 1) return;
  const std::string& type = *types.begin();
  cause.cures.insert(
      cause.cures.begin(),
      owners_decision(
          fmt::format("To let the operator read each {} of the cluster", kube::one_line(type)),
          fmt::format("kubectl create clusterrole {0} --verb=get,list,watch --resource={1} && kubectl label "
                      "clusterrole {0} {2}=true",
                      shell_word("konductor-observes-" + type), shell_word(type), core::observer_label)));
}

}  // namespace

void add_needs(Graph& graph, const Snapshot& cluster, NodeId id, std::vector<core::DependencyStatus> dependencies) {
  // Unmet ones come first: an object is only done with if all dependencies on it are met.
  std::ranges::stable_partition(dependencies, [](const auto& one) { return one.progress != Stage::met; });
  for (const core::DependencyStatus& one : dependencies) {
    for (const NodeId to : nodes_for(graph, cluster, id, one)) {
      const bool is_met = one.progress == Stage::not_judged ? graph.nodes[to].is_done : one.progress == Stage::met;
      // In a selection, an object that comes later may be enough.
      add_need(graph, cluster,
               {.from = id, .to = to, .is_met = is_met, .may_end = one.is_selection(), .message = one.message});
    }
  }
  const auto* stored = dependencies.empty() ? nullptr : cluster.primitive_at(graph.nodes[id]);
  if (stored != nullptr) note_missing(graph, id, *stored->primitive.object);
  if (auto& cause = graph.nodes[id].cause; cause && cause->reason == "Forbidden")
    offer_right(*cause, cluster.inventory.catalogue(), dependencies);
}

}  // namespace konductor::kondctl
