#include "kondctl/why/graph/graph.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <iterator>
#include <string_view>
#include <utility>

namespace konductor::kondctl {
namespace {

bool names_only_holders(const Graph& graph, const Link& link) {
  const auto& blockers = link.claim().blockers;
  return blockers && std::ranges::all_of(*blockers, [&graph](LinkId id) { return graph.links[id].is<HoldLink>(); });
}

}  // namespace

std::string label_in(const std::string& home, const ObjectRef& ref) {
  constexpr std::size_t max_length = 330;                        // fits a type, a namespace and the longest name
  const bool is_unstored = ref.name.empty() && !ref.ns.empty();  // stands for the flags of a kondctl in a Pod
  if (is_unstored) return kube::one_line(ref.type + " (not stored)", max_length);

  const bool is_local = ref.ns == home || ref.ns.empty();
  std::string label = ref.type;
  if (!is_local) label += "/" + ref.ns;
  if (!ref.name.empty()) label += "/" + ref.name;
  return kube::one_line(label, max_length);
}

const LinkClaim& Link::claim() const {
  static const LinkClaim none;
  if (is<WaitLink>()) return as<WaitLink>().claim;
  if (is<HoldLink>()) return as<HoldLink>().claim;
  return none;
}

const std::vector<LinkId>& Node::queue() const {
  static const std::vector<LinkId> none;
  return is<PrimitiveNode>() ? as<PrimitiveNode>().queue : none;
}

ObjectRef Node::resource() const {
  return {kind() == nullptr ? ref.type : kube::to_string(kind()->primitive_resource()), ref.ns, ref.name};
}

std::string subject_in(const std::string& home, const Node& node) {
  std::string text = label_in(home, node.ref);
  if (const auto slash = text.find('/'); node.is<PrimitiveNode>() && slash != std::string::npos) text[slash] = ' ';
  return text;
}

NodeId Graph::add(Node node) {
  const auto [known, is_new] = ids.try_emplace(node.id, nodes.size());
  if (is_new) {
    nodes.push_back(std::move(node));
  } else if (Node& taken = nodes[known->second]; node.is<PrimitiveNode>() && node.kind() != taken.kind()) {
    // A claim can name a workload whose type has the name of a kind. The primitive then replaces that worker.
    node.links = std::move(taken.links);
    taken = std::move(node);
  }
  return known->second;
}

LinkId Graph::connect(Link link) {
  const LinkId id = links.size();
  Node& from = nodes[link.from];
  from.links.push_back(id);
  const bool is_queued = link.is<WaitLink>() && !link.is_met;
  if (is_queued) nodes[link.to].as<PrimitiveNode>().queue.push_back(id);
  if (link.since && (is_queued || link.is<ChildLink>()))
    from.since = std::min(*link.since, from.since.value_or(kube::WallTime::max()));
  links.push_back(std::move(link));
  return id;
}

std::optional<NodeId> Graph::find(const ObjectRef& ref) const {
  const auto found = ids.find(id_of(ref));
  return found == ids.end() ? std::nullopt : std::optional(found->second);
}

std::optional<LinkId> Graph::link_between(NodeId from, NodeId to) const {
  const std::vector<LinkId>& all = nodes[from].links;
  const auto found = std::ranges::find(all, to, [this](LinkId id) { return links[id].to; });
  return found == all.end() ? std::nullopt : std::optional(*found);
}

std::vector<LinkId> Graph::open_links(NodeId node) const {
  std::vector<LinkId> open;
  std::ranges::copy_if(nodes[node].links, std::back_inserter(open), [this](LinkId id) { return !links[id].is_met; });
  return open;
}

std::vector<LinkId> Graph::chain_links(NodeId node) const {
  std::vector<LinkId> open = open_links(node);
  std::erase_if(open, [this](LinkId id) { return links[id].is<ChildLink>() && nodes[links[id].to].is_duplicate(); });
  return open;
}

std::vector<LinkId> Graph::next_links(const Link& link) const {
  return names_only_holders(*this, link) ? *link.claim().blockers : chain_links(link.to);
}

bool Graph::is_blocked_by(const Link& link, LinkId held) const {
  return !names_only_holders(*this, link) || std::ranges::contains(*link.claim().blockers, held);
}

std::optional<LinkId> Graph::waiter_ahead_of(const Link& link) const {
  const auto& blockers = link.claim().blockers;
  if (!blockers || blockers->empty() || !links[blockers->front()].is<WaitLink>()) return std::nullopt;
  return blockers->front();
}

NodeId Graph::origin_of(NodeId node) const {
  return nodes[node].is<PrimitiveNode>() ? nodes[node].as<PrimitiveNode>().made_for.value_or(node) : node;
}

std::string Graph::edit_command(NodeId node) const {
  return kubectl_command("edit", nodes[origin_of(node)].resource());
}

Fix Graph::edit_fix(NodeId node, std::string text) const {
  return kondctl::edit_fix(nodes[origin_of(node)].resource(), std::move(text));
}

bool Graph::has_finished(const Link& held) const {
  const Node& holder = nodes[held.to];
  // A workload that was deleted has links to its remaining Pods.
  const bool is_gone = holder.presence == Node::Presence::missing && holder.links.empty();
  return held.as<HoldLink>().has_outcome || is_gone ||
         (holder.is<WorkerNode>() && holder.as<WorkerNode>().has_finished);
}

bool Graph::concerns_home(NodeId primitive) const {
  const Node& node = nodes[primitive];
  const auto is_home = [this](NodeId id) { return nodes[id].ref.ns == home; };
  return home.empty() || is_home(primitive) ||
         std::ranges::any_of(node.queue(), [&](LinkId id) { return is_home(links[id].from); }) ||
         std::ranges::any_of(node.links, [&](LinkId id) { return is_home(links[id].to); });
}

std::string Graph::position_text(const Link& link) const {
  if (link.position() == 0) return {};
  return fmt::format("{} of {}", link.position(), nodes[link.to].as<PrimitiveNode>().positions);
}

std::string Graph::explain_unmet_wait(const Link& link) const {
  constexpr std::size_t max_named = 2;
  const Node& primitive = nodes[link.to];
  if (!link.message.empty() && primitive.presence != Node::Presence::missing) return link.message;
  const std::vector<LinkId> unmet = open_links<DependencyLink>(link.to);
  std::vector<std::string> named;
  for (std::size_t i = 0; i < std::min(unmet.size(), max_named); ++i)
    named.push_back(label_in(primitive.ref.ns, nodes[links[unmet[i]].to].ref));
  if (named.empty()) return primitive.state;
  return fmt::format("{}, waits for {}", primitive.state, join_with_and(std::move(named), unmet.size()));
}

std::string id_of(const ObjectRef& ref) {
  return ref.type + "/" + ref.ns + "/" + ref.name;
}

std::optional<std::string> builtin_type(const std::string& type_name) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> types{{
      {pod_type, "po"},
      {"deployment", "deploy"},
      {"statefulset", "sts"},
      {"daemonset", "ds"},
      {"replicaset", "rs"},
      {cronjob_type, "cj"},
  }};
  const std::string name = type_name.substr(0, type_name.find('.'));
  const std::string group = type_name.substr(name.size());  // with its dot; may have a version: ".v1.apps"
  if (group.size() > 1 && !group.ends_with(".apps") && !group.ends_with(".batch")) return std::nullopt;
  for (const auto& [singular, short_name] : types)
    if (name == singular || name == short_name || name == std::string(singular) + "s") return std::string(singular);
  return std::nullopt;
}

}  // namespace konductor::kondctl
