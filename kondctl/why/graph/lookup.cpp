#include "kondctl/why/graph/lookup.hpp"

#include "jobs/workloads/workload_rows.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kondctl/why/graph/refused_starts.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace konductor::kondctl {
namespace {

const core::KindDeclaration* kind_of_claims(const std::string& word, const Catalogue& catalogue) {
  const auto found = std::ranges::find_if(catalogue.kinds, [&word](const core::KindDeclaration& kind) {
    const auto is_it = [&](const std::string& name) {
      return !name.empty() && (word == name || word == name + "." + kind.group);
    };
    return is_it(kind.claim.singular) || is_it(kind.claim.plural) || is_it(kind.claim.short_name);
  });
  return found == catalogue.kinds.end() ? nullptr : &*found;
}

/// kubectl also takes PLURAL.VERSION.GROUP.
std::string without_version(std::string word) {
  const std::size_t dot = word.find('.');
  const bool has_version =
      dot != std::string::npos && word.size() > dot + 2 && word[dot + 1] == 'v' && kube::is_digit(word[dot + 2]);
  return has_version ? word.erase(dot, word.find('.', dot + 1) - dot) : word;
}

void read_type(const std::string& word, const Catalogue& catalogue, ObjectQuery& question) {
  const bool is_primitive = kind_named(catalogue.kinds, word) != nullptr;
  question.claim_of = is_primitive ? nullptr : kind_of_claims(word, catalogue);
  question.ref.type = question.claim_of != nullptr ? question.claim_of->claim.singular : type_word(word, {}, catalogue);
  question.is_known_type = is_primitive || question.claim_of != nullptr || word == holder_type || builtin_type(word) ||
                           jobs::find_workload_type(word, catalogue.types) != nullptr;
}

Error no_such_type(const std::string& word, const Catalogue& catalogue) {
  if (const std::string lack = catalogue.missing.sentence_about(word); !lack.empty())
    return {Errc::bad_config, lack + ". " + missing_plugin_advice};
  std::vector<std::string> words = {pod_type, "deployment", "statefulset", "cronjob", holder_type};
  for (const auto& type : catalogue.types) words.push_back(type.singular);
  for (const auto& kind : catalogue.kinds) words.insert(words.end(), {kind.display_name(), kind.claim.singular});
  std::erase(words, "");
  const std::string near = did_you_mean(word, words);
  const std::string others =
      "; write job, pod, a kind or its claim. For a type of workloads of your own, add --workload-types FILE";
  return {Errc::bad_config, fmt::format("why knows no type {}{}", kube::quoted(word), near.empty() ? others : near)};
}

/// Returns the listing that would have the object, or null if kondctl does not read its type.
const Inventory::Listing* listing_for(const ObjectQuery& question, const Inventory& inventory) {
  for (const auto& [source, listing] : inventory.listings()) {
    const std::string type = source.content == Source::Content::primitives ? source.kind->display_name()
                             : source.content == Source::Content::claims   ? source.kind->claim.singular
                             : source.type != nullptr                      ? source.type->singular
                             : source.content == Source::Content::pods     ? pod_type
                                                                           : "";
    if (type == question.ref.type && source.ns == question.ref.ns) return &listing;
  }
  return nullptr;
}

Subject add_lone(Graph& graph, const ObjectRef& ref, std::string state) {
  graph.nodes.push_back({.role = WorkerNode{}, .ref = ref, .id = id_of(ref), .state = std::move(state)});
  return {graph.nodes.size() - 1};
}

std::optional<Subject> find_claim(Graph& graph, const ObjectQuery& question) {
  const kube::NamespacedName name{question.ref.ns, question.ref.name};
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    const Link& link = graph.links[id];
    if (link.claim().object == name && graph.nodes[link.primitive()].kind() == question.claim_of)
      return Subject{link.worker(), id};
  }
  for (const IdleClaim& idle : graph.idle_claims)
    if (idle.kind == question.claim_of && idle.name == name) return add_lone(graph, question.ref, idle.state);
  return std::nullopt;
}

/// Of the nodes with one label, such as the processes of a user, one that waits is the most interesting.
std::vector<NodeId> nodes_called(const Graph& graph, const ObjectRef& wanted) {
  std::vector<NodeId> found;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    // The name of a holder may have a slash, so parse_object_query() leaves a namespace in it.
    const bool has_name = (node.ref.name == wanted.name && node.ref.ns == wanted.ns) ||
                          (wanted.type == holder_type && wanted.name == node.ref.ns + "/" + node.ref.name);
    const bool is_it = has_name && (wanted.type.empty() || node.ref.type == wanted.type);
    if (is_it && node.presence != Node::Presence::missing &&
        (node.presence != Node::Presence::hidden || node.is<WorkerNode>()))
      found.push_back(id);
  }
  std::ranges::stable_partition(found, [&graph](NodeId id) { return graph.waits(id); });
  return found;
}

/// Returns why the API server refuses the Pods of an owner, or an empty string. An Event outlasts its cause, so it
/// counts only while the owner has no Pod.
std::string pod_refusal_of(const ObjectRef& owner, bool has_pods, const Inventory& inventory) {
  std::string refusal;
  inventory.each<DeploymentFacts>(Source::Content::deployments, [&](const auto&, const auto& name, const auto& facts) {
    if (owner == ObjectRef{deployment_type, name.ns, name.name}) refusal = facts.pod_refusal;
  });
  if (has_pods) return refusal;
  std::optional<kube::WallTime> newest;
  inventory.each<RefusalFacts>(Source::Content::refusals, [&](const auto&, const auto&, const RefusalFacts& event) {
    if (event.workload != owner || event.time < newest) return;
    newest = event.time;
    refusal = event.message;
  });
  return refusal;
}

/// The graph knows the owners of Pods only by their Pods, so it lacks one whose Pods are all refused.
void add_refused_owner(Graph& graph, const ObjectRef& owner, const Inventory& inventory) {
  const auto known = graph.ids.find(id_of(owner));
  const std::string refusal = pod_refusal_of(owner, known != graph.ids.end(), inventory);
  if (refusal.empty()) return;
  const NodeId id = known != graph.ids.end() ? known->second : add_lone(graph, owner, {}).node;
  graph.nodes[id].cause = Cause{no_pod_reason,
                                graph.label(owner) + " cannot create its Pods" + after_colon(refusal),
                                {how_to_admit_pods(owner, refusal)}};
}

/// Returns a primitive that this worker holds, or null.
const Node* primitive_held_by(const Graph& graph, const ObjectRef& worker) {
  const auto link = std::ranges::find_if(
      graph.links, [&](const Link& one) { return one.is<HoldLink>() && graph.nodes[one.to].ref == worker; });
  return link == graph.links.end() ? nullptr : &graph.nodes[link->from];
}

/// kondctl knows the owners of Pods only by their Pods. `is_owner` says that `ref` is of such a type.
Error not_there(const Graph& graph, const ObjectRef& ref, bool is_owner) {
  std::vector<std::string> names;
  for (const Node& node : graph.nodes)
    if (node.presence != Node::Presence::missing && (ref.type.empty() || node.ref.type == ref.type))
      names.push_back(node.ref.name);
  std::string text = fmt::format("{} {} {} in namespace {}", is_owner ? "no Pod or Job belongs to a" : "there is no",
                                 ref.type.empty() ? "object" : ref.type, kube::quoted(ref.name), ref.ns);
  if (const auto known = graph.ids.find(id_of(ref));
      known != graph.ids.end() && !graph.nodes[known->second].queue().empty()) {
    const std::vector<LinkId>& queue = graph.nodes[known->second].queue();
    text +=
        fmt::format(", but {} wait{} for it", in_prose({graph.label(graph.links[queue.front()].from)}, queue.size()),
                    queue.size() == 1 ? "s" : "");
  }
  if (const Node* held = primitive_held_by(graph, ref))
    return {Errc::not_found, fmt::format("{}. Its claim still holds a place; to see why, run `kondctl why {} -n {}`",
                                         text, graph.label(held->ref), ref.ns)};
  if (ref.type == holder_type && ref.name.find('/') != std::string::npos)
    return {Errc::not_found, text + "; for a holder of another namespace, write holder/NAME -n NAMESPACE"};
  const std::string near = did_you_mean(ref.name, names);
  return {Errc::not_found,
          text + (near.empty() ? "; `kondctl status --waiting -A` lists what waits in all namespaces" : near)};
}

}  // namespace

Result<ObjectQuery> parse_object_query(std::string_view text, const std::string& ns, const Catalogue& catalogue) {
  ObjectQuery question{{{}, ns, std::string(kube::trimmed(text))}};
  std::string& name = question.ref.name;
  const auto cut_off = [&name] {
    const std::string first = name.substr(0, name.find('/'));
    name.erase(0, first.size() + 1);
    return kube::in_lower_case(kube::trimmed(first));
  };
  if (name.find('/') != std::string::npos) read_type(without_version(cut_off()), catalogue, question);
  if (question.ref.type != holder_type) {
    if (name.find('/') != std::string::npos) question.ref.ns = cut_off();
    name = kube::in_lower_case(kube::trimmed(name));
  }
  const bool is_name = question.ref.type == holder_type ? !name.empty() : kube::is_dns_subdomain(name);
  if (is_name && kube::why_not_dns_label(question.ref.ns).empty()) return question;
  return Error{
      Errc::bad_config,
      fmt::format("{} is no object: write TYPE/NAME or TYPE/NAMESPACE/NAME, as in job/report", kube::quoted(text))};
}

std::vector<Source> sources_for(const ObjectQuery& question, const Catalogue& catalogue,
                                const std::string& operator_ns) {
  const ObjectRef& ref = question.ref;
  auto sources = initial_sources(catalogue, ref.ns, operator_ns, PodDetail::whole);
  if (is_owner_of_pods(ref))
    sources.push_back(ref.type == deployment_type ? deployment_source(ref.ns) : refusal_source(ref.ns));
  return sources;
}

Result<Subject> find_subject(Graph& graph, const ObjectQuery& question, const Inventory& inventory) {
  const ObjectRef& ref = question.ref;
  if (is_owner_of_pods(ref)) add_refused_owner(graph, ref, inventory);
  if (question.claim_of != nullptr) {
    if (const auto claim = find_claim(graph, question)) return *claim;
  } else if (const auto found = nodes_called(graph, ref); !found.empty()) {
    std::set<std::string> labels;
    for (const NodeId id : found) labels.insert(graph.label(id));
    if (labels.size() == 1) return Subject{found.front()};
    return Error{Errc::bad_config, fmt::format("several objects have this name: write one of {}",
                                               joined(std::vector(labels.begin(), labels.end())))};
  }
  if (!question.is_known_type) return no_such_type(ref.type, inventory.catalogue());
  const Inventory::Listing* listing = ref.type.empty() ? nullptr : listing_for(question, inventory);
  if (listing != nullptr && listing->refusal && listing->refusal->code != Errc::not_installed) return *listing->refusal;
  const bool is_owner = listing == nullptr && !ref.type.empty() && ref.type != holder_type;
  if (const auto gaps = inventory.gaps(); listing == nullptr && !gaps.empty())
    return Error{Errc::forbidden, graph.label(ref) + " was not found, but " + gaps.back()};
  return not_there(graph, ref, is_owner);
}

}  // namespace konductor::kondctl
