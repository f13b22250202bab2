#include "kondctl/why/graph/lookup.hpp"

#include "core/model/reasons.hpp"
#include "jobs/workloads/workload_rows.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>

// `kondctl why OBJECT` uses these functions in order: parse_object_query() reads the argument, sources_for() says what
// to list, and find_subject() finds the object in the graph.

namespace konductor::kondctl {
namespace {

const core::KindDeclaration* kind_of_claims(const std::string& type_name, const Catalogue& catalogue) {
  const auto found = std::ranges::find_if(catalogue.kinds, [&type_name](const core::KindDeclaration& kind) {
    const auto matches = [&](const std::string& name) {
      return !name.empty() && (type_name == name || type_name == name + "." + kind.group);
    };
    return matches(kind.claim.singular) || matches(kind.claim.plural) || matches(kind.claim.short_name);
  });
  return found == catalogue.kinds.end() ? nullptr : &*found;
}

/// Removes the version from PLURAL.VERSION.GROUP, which kubectl also accepts.
std::string without_version(std::string type_name) {
  const std::size_t dot = type_name.find('.');
  const bool has_version = dot != std::string::npos && type_name.size() > dot + 2 && type_name[dot + 1] == 'v' &&
                           kube::is_digit(type_name[dot + 2]);
  if (has_version) type_name.erase(dot, type_name.find('.', dot + 1) - dot);
  return type_name;
}

void read_type(const std::string& type_name, const Catalogue& catalogue, ObjectQuery& query) {
  const bool is_primitive = kind_named(catalogue.kinds, type_name) != nullptr;
  query.claim_of = is_primitive ? nullptr : kind_of_claims(type_name, catalogue);
  query.ref.type = query.claim_of != nullptr ? query.claim_of->claim.singular : type_name_of(type_name, {}, catalogue);
  query.is_known_type = is_primitive || query.claim_of != nullptr || type_name == holder_type ||
                        builtin_type(type_name) || jobs::find_workload_type(type_name, catalogue.types) != nullptr;
}

Error no_such_type(const std::string& type_name, const Catalogue& catalogue) {
  if (const auto missing = catalogue.missing.find_message_about(type_name))
    return {Errc::bad_config, *missing + ". " + missing_plugin_advice};
  std::vector<std::string> known_types = {pod_type, "deployment", "statefulset", cronjob_type, holder_type};
  for (const auto& type : catalogue.types) known_types.push_back(type.singular);
  for (const auto& kind : catalogue.kinds)
    known_types.insert(known_types.end(), {kind.display_name(), kind.claim.singular});
  // A kind without claims has added an empty name.
  std::erase(known_types, "");
  const std::string suggested = did_you_mean(type_name, known_types);
  const std::string others =
      "; write job, pod, a kind or its claim. For a type of workloads of your own, add --workload-types FILE";
  return {Errc::bad_config,
          fmt::format("why knows no type {}{}", kube::quoted(type_name), suggested.empty() ? others : suggested)};
}

/// Returns ObjectRef::type of the source's objects, or an empty string if the user cannot ask about such objects.
std::string type_listed_by(const Source& source) {
  if (source.content == Source::Content::primitives) return source.kind->display_name();
  if (source.content == Source::Content::claims) return source.kind->claim.singular;
  if (source.type != nullptr) return source.type->singular;
  if (source.content == Source::Content::pods) return pod_type;
  if (source.content == Source::Content::cronjobs) return cronjob_type;
  return {};
}

/// Returns the listing that would have the object, or null if kondctl does not read its type.
const Inventory::Listing* listing_for(const ObjectQuery& query, const Inventory& inventory) {
  for (const auto& [source, listing] : inventory.listings()) {
    if (type_listed_by(source) == query.ref.type && source.ns == query.ref.ns) return &listing;
  }
  return nullptr;
}

/// Adds a node without links, only so that the report has something to show.
Subject add_isolated_node(Graph& graph, const ObjectRef& ref, std::string state) {
  graph.nodes.push_back({.role = WorkerNode{}, .ref = ref, .id = id_of(ref), .state = std::move(state)});
  return {graph.nodes.size() - 1};
}

std::optional<Subject> find_claim(Graph& graph, const ObjectQuery& query) {
  const kube::NamespacedName name{query.ref.ns, query.ref.name};
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    const Link& link = graph.links[id];
    if (link.claim().object == name && graph.nodes[link.primitive()].kind() == query.claim_of)
      return Subject{link.worker(), id};
  }
  for (const IdleClaim& idle : graph.idle_claims)
    if (idle.kind == query.claim_of && idle.name == name) return add_isolated_node(graph, query.ref, idle.state);
  return std::nullopt;
}

/// Returns the nodes of this name, with waiting ones first. Processes of one user can share a name.
std::vector<NodeId> nodes_named(const Graph& graph, const ObjectRef& wanted) {
  std::vector<NodeId> found;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    // The name of a process may contain a slash, so the parser has left NAMESPACE/ in it.
    const bool has_name = (node.ref.name == wanted.name && node.ref.ns == wanted.ns) ||
                          (wanted.type == holder_type && wanted.name == node.ref.ns + "/" + node.ref.name);
    const bool matches = has_name && (wanted.type.empty() || node.ref.type == wanted.type);
    const bool is_hidden_primitive = node.presence == Node::Presence::hidden && !node.is<WorkerNode>();
    if (matches && node.presence != Node::Presence::missing && !is_hidden_primitive) found.push_back(id);
  }
  std::ranges::stable_partition(found, [&graph](NodeId id) { return graph.waits(id); });
  return found;
}

/// Returns why the API server refuses an owner's Pods. An Event remains after its cause is fixed, so Events
/// are ignored if the owner has Pods.
std::optional<std::string> pod_refusal_of(const ObjectRef& owner, bool has_pods, const Inventory& inventory) {
  std::optional<std::string> refusal;
  inventory.each<DeploymentFacts>(Source::Content::deployments, [&](const auto&, const auto& name, const auto& facts) {
    if (owner == ObjectRef{deployment_type, name.ns, name.name}) refusal = facts.pod_refusal;
  });
  if (has_pods) return refusal;
  std::optional<kube::WallTime> newest;
  inventory.each<RefusalFacts>(Source::Content::refusals, [&](const auto&, const auto&, const RefusalFacts& event) {
    if (event.workload != owner || event.time < newest) return;
    newest = event.time;
    refusal = kube::unless_empty(event.message);
  });
  return refusal;
}

/// The graph learns of a controller only through its Pods. This adds a controller whose Pods the API server refuses.
void add_refused_owner(Graph& graph, const ObjectRef& owner, const Inventory& inventory) {
  const auto known = graph.find(owner);
  const auto refusal = pod_refusal_of(owner, known.has_value(), inventory);
  if (!refusal) return;
  const NodeId id = known ? *known : add_isolated_node(graph, owner, {}).node;
  graph.nodes[id].cause = Cause{core::no_pod_reason,
                                fmt::format("{} cannot create its Pods{}", graph.label(owner), after_colon(*refusal)),
                                {how_to_admit_pods(owner, *refusal)}};
}

/// Returns the Jobs of a CronJob that have not finished, or else its newest Job.
std::vector<NodeId> current_runs_of(const Graph& graph, const ObjectRef& cronjob, const Inventory& inventory) {
  std::vector<NodeId> runs;
  std::optional<std::pair<std::int64_t, NodeId>> newest;
  inventory.each<WorkloadFacts>(Source::Content::workloads, [&](const auto&, const auto& name, const auto& facts) {
    if (!facts.owner || facts.owner->ref != cronjob) return;
    const auto id = graph.find({facts.job.type->singular, name.ns, name.name});
    if (!id) return;
    if (!facts.job.finished) runs.push_back(*id);
    if (!newest || facts.job.created >= newest->first) newest = {facts.job.created, *id};
  });
  if (runs.empty() && newest) runs.push_back(newest->second);
  return runs;
}

/// The graph links a CronJob only to Jobs that wait, and lacks a CronJob without Jobs. This adds the rest.
void add_cronjob(Graph& graph, const ObjectRef& ref, const Inventory& inventory) {
  std::optional<CronJobFacts> stored;
  inventory.each<CronJobFacts>(Source::Content::cronjobs, [&](const auto&, const auto& name, const auto& facts) {
    if (name.ns == ref.ns && name.name == ref.name) stored = facts;
  });
  if (!stored && !graph.find(ref)) return;
  const NodeId id = graph.add({WorkerNode{}, ref, id_of(ref)});
  const std::vector<NodeId> runs = current_runs_of(graph, ref, inventory);
  for (const NodeId run : runs)
    if (!graph.link_between(id, run)) graph.connect({.from = id, .to = run, .type = ChildLink{}});
  if (!stored) return;
  Node& node = graph.nodes[id];
  node.state = fmt::format("has the schedule {}{}", kube::quoted(stored->schedule), runs.empty() ? ", and no Job" : "");
  if (stored->is_suspended)
    node.cause = Cause{suspended_reason,
                       graph.label(id) + " creates no Jobs, because its own spec has suspend: true",
                       {edit_fix(ref, "If only its Jobs should wait, move that field to jobTemplate.spec")}};
}

/// `is_owner`: `ref` is a controller, such as a Deployment, which kondctl knows only from the owner references of Pods.
Error not_found_error(const Graph& graph, const ObjectRef& ref, bool is_owner) {
  std::vector<std::string> names;
  for (const Node& node : graph.nodes)
    if (node.presence != Node::Presence::missing && (ref.type.empty() || node.ref.type == ref.type))
      names.push_back(node.ref.name);
  const std::string type = ref.type.empty() ? "object" : ref.type;
  const std::string object = fmt::format("{} {} in namespace {}", type, kube::quoted(ref.name), ref.ns);
  std::string text = is_owner ? "no Pod or Job belongs to a " + object : "there is no " + object;
  if (const auto known = graph.find(ref); known && !graph.nodes[*known].queue().empty()) {
    const std::vector<LinkId>& queue = graph.nodes[*known].queue();
    text += fmt::format(", but {} wait{} for it",
                        join_with_and({graph.label(graph.links[queue.front()].from)}, queue.size()),
                        queue.size() == 1 ? "s" : "");
  }
  const auto held = std::ranges::find_if(
      graph.links, [&](const Link& link) { return link.is<HoldLink>() && graph.nodes[link.to].ref == ref; });
  if (held != graph.links.end())
    return {Errc::not_found, fmt::format("{}. Its claim still holds a place; to see why, run `kondctl why {} -n {}`",
                                         text, graph.label(held->from), ref.ns)};
  if (ref.type == holder_type && ref.name.contains('/'))
    return {Errc::not_found, text + "; for a holder of another namespace, write holder/NAME -n NAMESPACE"};
  const std::string suggested = did_you_mean(ref.name, names);
  if (!suggested.empty()) return {Errc::not_found, text + suggested};
  return {Errc::not_found, text + "; `kondctl status --waiting -A` lists what waits in all namespaces"};
}

}  // namespace

Result<ObjectQuery> parse_object_query(std::string_view text, const std::string& ns, const Catalogue& catalogue) {
  ObjectQuery query{{{}, ns, std::string(kube::trimmed(text))}};
  std::string& name = query.ref.name;
  const auto take_segment = [&name] {
    const std::string first = name.substr(0, name.find('/'));
    name.erase(0, first.size() + 1);
    return kube::in_lower_case(kube::trimmed(first));
  };
  if (name.contains('/')) read_type(without_version(take_segment()), catalogue, query);
  // The name of a process is free text, so it keeps its letter case and its slashes.
  if (query.ref.type != holder_type) {
    if (name.contains('/')) query.ref.ns = take_segment();
    name = kube::in_lower_case(kube::trimmed(name));
  }
  const bool is_name = query.ref.type == holder_type ? !name.empty() : kube::is_dns_subdomain(name);
  if (is_name && !kube::find_dns_label_problem(query.ref.ns)) return query;
  return std::unexpected(Error{
      Errc::bad_config,
      fmt::format("{} is no object: write TYPE/NAME or TYPE/NAMESPACE/NAME, as in job/report", kube::quoted(text))});
}

std::vector<Source> sources_for(const ObjectQuery& query, const Catalogue& catalogue, const std::string& operator_ns) {
  const ObjectRef& ref = query.ref;
  auto sources = initial_sources(catalogue, ref.ns, operator_ns, PodDetail::whole);
  if (is_owner_of_pods(ref))
    sources.push_back(ref.type == deployment_type ? deployment_source(ref.ns) : refusal_source(ref.ns));
  if (ref.type == cronjob_type) sources.push_back(cronjob_source(ref.ns));
  return sources;
}

Result<Subject> find_subject(Graph& graph, const ObjectQuery& query, const Inventory& inventory) {
  const ObjectRef& ref = query.ref;
  if (ref.type == cronjob_type) add_cronjob(graph, ref, inventory);
  if (is_owner_of_pods(ref)) add_refused_owner(graph, ref, inventory);
  if (query.claim_of != nullptr) {
    if (const auto claim = find_claim(graph, query)) return *claim;
  } else if (const auto found = nodes_named(graph, ref); !found.empty()) {
    std::set<std::string> labels;
    for (const NodeId id : found) labels.insert(graph.label(id));
    // Nodes with the same label, such as processes of one user, are no ambiguity. A waiting one comes first.
    if (labels.size() == 1) return Subject{found.front()};
    return std::unexpected(Error{
        Errc::bad_config, fmt::format("several objects have this name: write one of {}", fmt::join(labels, ", "))});
  }
  if (!query.is_known_type) return std::unexpected(no_such_type(ref.type, inventory.catalogue()));
  const Inventory::Listing* listing = ref.type.empty() ? nullptr : listing_for(query, inventory);
  if (listing != nullptr && listing->permanent_error && listing->permanent_error->code != Errc::not_installed)
    return std::unexpected(*listing->permanent_error);
  // Owners and processes are the known types that have no listing.
  const bool is_owner = listing == nullptr && !ref.type.empty() && ref.type != holder_type;
  if (const auto gaps = inventory.gaps(); listing == nullptr && !gaps.empty())
    return std::unexpected(
        Error{Errc::forbidden, fmt::format("{} was not found, but {}", graph.label(ref), gaps.back())});
  return std::unexpected(not_found_error(graph, ref, is_owner));
}

}  // namespace konductor::kondctl
