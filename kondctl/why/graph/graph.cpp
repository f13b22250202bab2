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
  return !link.behind.empty() &&
         std::ranges::all_of(link.behind, [&graph](LinkId id) { return graph.links[id].kind == Link::Kind::held_by; });
}

}  // namespace

std::string label_in(const std::string& home, const ObjectRef& ref) {
  constexpr std::size_t longest = 330;  // a type, a namespace and the longest name
  const bool is_near = ref.ns == home || ref.ns.empty();
  const std::string path = (is_near ? "" : "/" + ref.ns) + (ref.name.empty() ? "" : "/" + ref.name);
  const bool is_unstored = ref.name.empty() && !ref.ns.empty();
  return kube::one_line(ref.type + (is_unstored ? " (not stored)" : path), longest);
}

ObjectRef Node::resource() const {
  return {kind == nullptr ? ref.type : kube::to_string(kind->primitive_resource()), ref.ns, ref.name};
}

Node new_node(Node::Role role, ObjectRef ref, std::string id) {
  Node node;
  node.role = role;
  node.id = std::move(id);
  node.ref = std::move(ref);
  return node;
}

std::string subject_in(const std::string& home, const Node& node) {
  std::string text = label_in(home, node.ref);
  if (const auto slash = text.find('/'); node.role == Node::Role::primitive && slash != std::string::npos)
    text[slash] = ' ';
  return text;
}

NodeId Graph::add(Node node) {
  const auto [known, is_new] = ids.try_emplace(node.id, nodes.size());
  if (is_new) nodes.push_back(std::move(node));
  return known->second;
}

LinkId Graph::connect(Link link) {
  const LinkId id = links.size();
  Node& from = nodes[link.from];
  from.links.push_back(id);
  const bool is_queued = link.kind == Link::Kind::waits && !link.is_met;
  if (is_queued) nodes[link.to].queue.push_back(id);
  if (link.since && (is_queued || link.kind == Link::Kind::runs))
    from.since = std::min(*link.since, from.since.value_or(kube::WallTime::max()));
  links.push_back(std::move(link));
  return id;
}

std::optional<LinkId> Graph::link_between(NodeId from, NodeId to) const {
  const std::vector<LinkId>& all = nodes[from].links;
  const auto found = std::ranges::find(all, to, [this](LinkId id) { return links[id].to; });
  return found == all.end() ? std::nullopt : std::optional(*found);
}

std::vector<LinkId> Graph::open_links(NodeId node, std::optional<Link::Kind> kind) const {
  std::vector<LinkId> open;
  std::ranges::copy_if(nodes[node].links, std::back_inserter(open),
                       [&](LinkId id) { return (!kind || links[id].kind == kind) && !links[id].is_met; });
  return open;
}

std::vector<LinkId> Graph::chain_links(NodeId node) const {
  std::vector<LinkId> open = open_links(node);
  std::erase_if(open,
                [this](LinkId id) { return links[id].kind == Link::Kind::runs && nodes[links[id].to].is_repeat; });
  return open;
}

std::vector<LinkId> Graph::links_behind(const Link& link) const {
  if (link.is_behind_nobody) return {};
  return names_only_holders(*this, link) ? link.behind : chain_links(link.to);
}

bool Graph::is_behind(const Link& link, LinkId held) const {
  return !link.is_behind_nobody && (!names_only_holders(*this, link) || std::ranges::count(link.behind, held) > 0);
}

std::string Graph::edit_command(NodeId node) const {
  return kubectl_command("edit", nodes[nodes[node].made_for.value_or(node)].resource());
}

bool Graph::concerns_home(NodeId primitive) const {
  const Node& node = nodes[primitive];
  const auto is_home = [this](NodeId id) { return nodes[id].ref.ns == home; };
  return home.empty() || is_home(primitive) ||
         std::ranges::any_of(node.queue, [&](LinkId id) { return is_home(links[id].from); }) ||
         std::ranges::any_of(node.links, [&](LinkId id) { return is_home(links[id].to); });
}

std::string Graph::place_of(const Link& link) const {
  return link.place == 0 ? std::string{} : fmt::format("{} of {}", link.place, nodes[link.to].places);
}

std::string Graph::why_of(const Link& link) const {
  constexpr std::size_t most_named = 2;
  const Node& primitive = nodes[link.to];
  if (!link.message.empty() && primitive.presence != Node::Presence::missing) return link.message;
  const std::vector<LinkId> lacked = open_links(link.to, Link::Kind::needs);
  std::vector<std::string> named;
  for (std::size_t i = 0; i < std::min(lacked.size(), most_named); ++i)
    named.push_back(label_in(primitive.ref.ns, nodes[links[lacked[i]].to].ref));
  return primitive.state + (named.empty() ? "" : ", waits for " + in_prose(std::move(named), lacked.size()));
}

std::string id_of(const ObjectRef& ref) {
  return ref.type + "/" + ref.ns + "/" + ref.name;
}

std::optional<std::string> builtin_type(const std::string& word) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> types{{{pod_type, "po"},
                                                                                {"deployment", "deploy"},
                                                                                {"statefulset", "sts"},
                                                                                {"daemonset", "ds"},
                                                                                {"replicaset", "rs"},
                                                                                {"cronjob", "cj"}}};
  const std::string name = word.substr(0, word.find('.'));
  const std::string group = word.substr(name.size());
  if (group.size() > 1 && !group.ends_with(".apps") && !group.ends_with(".batch")) return std::nullopt;
  for (const auto& [singular, short_name] : types)
    if (name == singular || name == short_name || name == std::string(singular) + "s") return std::string(singular);
  return std::nullopt;
}

}  // namespace konductor::kondctl
