// The links from a primitive of an observed kind to the objects that it looks at.
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/builder.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace konductor::kondctl {
namespace {

using kube::text_at;
using nlohmann::json;

constexpr std::size_t longest_result = 300;

/// Returns the words that could be names of objects.
std::set<std::string> names_in(std::string_view text) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyz0123456789-.";
  std::set<std::string> names;
  for (std::size_t begin = text.find_first_of(letters); begin != std::string_view::npos;) {
    const std::size_t end = text.find_first_not_of(letters, begin);
    names.emplace(text.substr(begin, end - begin));
    begin = text.find_first_of(letters, end);
  }
  return names;
}

/// Unmet ones come first: an object is only done with if all conditions on it are met.
std::vector<NeedResult> results_of(const json& primitive) {
  std::vector<NeedResult> found;
  const json* results = kube::find_path(primitive, "status.results");
  if (results == nullptr || !results->is_array()) return found;
  for (const json& one : *results)
    if (const auto is_met = kube::boolean_at(one, "met"))
      found.push_back({text_at(one, "condition"), text_at(one, "message"), *is_met});
  std::ranges::stable_sort(found, {}, &NeedResult::is_met);
  return found;
}

/// Returns a message without its subject, if that ends with `name` and a colon: the line has the name already.
std::string without_subject(const std::string& message, const std::string& name) {
  const std::size_t colon = message.find(": ");
  const bool repeats = colon != std::string::npos && std::string_view(message).substr(0, colon).ends_with(name);
  return kube::one_line(repeats ? message.substr(colon + 2) : message, longest_result);
}

/// Reads "a=b,c==d". Returns nothing for a selector with other operators.
std::optional<jobs::Texts> required_labels(std::string_view selector) {
  if (selector.empty() || selector.find_first_of("!()<>") != std::string_view::npos) return std::nullopt;
  jobs::Texts labels;
  while (!selector.empty()) {
    const std::string_view term = selector.substr(0, selector.find(','));
    if (term.find('=') == std::string_view::npos) return std::nullopt;
    labels.emplace(kube::trimmed(term.substr(0, term.find('='))), kube::trimmed(term.substr(term.rfind('=') + 1)));
    selector.remove_prefix(std::min(term.size() + 1, selector.size()));
  }
  return labels;
}

}  // namespace

/// Returns nothing for an object that kondctl does not read.
std::optional<NodeId> GraphBuilder::node_for(const ObjectRef& ref) {
  if (const auto* kind = kind_named(inventory_.catalogue().kinds, ref.type))
    return primitive(*kind, {ref.ns, ref.name});
  // A list of Pods may lack those that have ended.
  const bool is_read = ref.type == pod_type ? facts_of(ref) != nullptr : listing_for(ref) != nullptr;
  if (!is_read) return builtin_type(ref.type) && ref.type != pod_type ? std::optional(worker({ref, {}})) : std::nullopt;
  return worker({ref, {}});
}

/// Returns what a need stands for, if no status says more. `ref` has its type, its namespace, and perhaps a name.
std::vector<NodeId> GraphBuilder::nodes_for(NodeId primitive, const core::Need& need, const ObjectRef& ref) {
  if (!ref.name.empty()) {
    const auto node = node_for(ref);
    return {node ? *node : unread(primitive, graph_.label(ref), {})};
  }
  const std::string what = ref.type + " " + need.label_selector + need.owner;
  const auto labels = required_labels(need.label_selector);
  const auto* listing = labels && ref.type != pod_type ? listing_for(ref) : nullptr;
  if (listing == nullptr) return {unread(primitive, what, {})};
  std::vector<NodeId> found;
  for (auto one = listing->objects().lower_bound({ref.ns, {}});
       one != listing->objects().end() && one->first.ns == ref.ns; ++one)
    if (std::ranges::includes(std::get<WorkloadFacts>(one->second).job.labels, *labels))
      found.push_back(worker({{ref.type, ref.ns, one->first.name}, {}}));
  if (!found.empty()) return found;
  const NodeId none = unread(primitive, what, "there is none");
  graph_.nodes[none].cause =
      Cause{"NotFound", fmt::format("no {} has the labels {}", ref.type, kube::one_line(need.label_selector)),
            "Create it, or correct the labels."};
  return {none};
}

NodeId GraphBuilder::unread(NodeId primitive, const std::string& what, const std::string& state) {
  const NodeId id = add_node(Node::Role::other, {what, {}, {}}, graph_.nodes[primitive].id + "/" + what).first;
  graph_.nodes[id].state = without_subject(state, what);
  return id;
}

/// Returns the object of a need that a result is about. The message on a selection names the one that is in the way.
std::optional<NodeId> GraphBuilder::node_in(const NeedResult& result, const core::Need& need, const ObjectRef& ref) {
  const std::string& condition = result.condition;
  if (!ref.name.empty()) {
    // A condition begins with TYPE/NAME or TYPE/NAMESPACE/NAME.
    const bool is_about_it =
        type_word(condition.substr(0, condition.find('/')), {}, inventory_.catalogue()) == ref.type &&
        condition.substr(0, condition.find_first_of("=:@ ")).ends_with("/" + ref.name);
    return is_about_it ? node_for(ref) : std::nullopt;
  }
  const std::string sought = need.label_selector + need.owner.substr(need.owner.find('/') + 1);
  if (condition.find(sought) == std::string::npos) return std::nullopt;
  for (const std::string& name : names_in(result.message))
    if (const ObjectRef named{ref.type, ref.ns, name}; name != sought && facts_of(named) != nullptr)
      return node_for(named);
  return std::nullopt;
}

void GraphBuilder::add_need(Link link) {
  if (link_between(link.from, link.to)) return;
  Node& target = graph_.nodes[link.to];
  link.kind = Link::Kind::needs;
  link.is_met = link.is_met || graph_.nodes[link.from].is_done;
  // The results of a failed primitive are history: an object of that name may be a new one.
  link.message = graph_.nodes[link.from].tone == Colour::bad ? "" : without_subject(link.message, target.ref.name);
  if (!link.is_met && !target.cause && target.presence == Node::Presence::missing) {
    target.tone = Colour::bad;
    target.cause = not_found(link.to, *listing_for(target.ref));
  }
  add_link(std::move(link));
}

void GraphBuilder::add_needs(NodeId id, const std::vector<core::Need>& needs) {
  if (needs.empty()) return;
  const json none;
  const json& object = primitives_.contains(id) ? *primitives_.at(id)->primitive.object : none;
  std::vector<NeedResult> results = results_of(object);
  for (const core::Need& need : needs) {
    const ObjectRef ref{type_word(need.plural + need.kind, need.group, inventory_.catalogue()),
                        need.ns.empty() ? graph_.nodes[id].ref.ns : need.ns, need.object_name};
    const bool is_selection = ref.name.empty();  // an object that comes later may be enough
    for (const NodeId to : results.empty() ? nodes_for(id, need, ref) : std::vector<NodeId>{})
      add_need({.from = id, .to = to, .is_met = graph_.nodes[to].is_done, .may_end = is_selection});
    for (NeedResult& result : results) {
      const auto to = node_in(result, need, ref);
      result.is_linked = result.is_linked || to;
      if (to)
        add_need({.from = id, .to = *to, .is_met = result.is_met, .message = result.message, .may_end = is_selection});
    }
  }
  for (const NeedResult& result : results)
    if (!result.is_linked)
      add_need({.from = id, .to = unread(id, result.condition, result.message), .is_met = result.is_met});
  note_missing(id, object);
}

/// The primitive's own condition knows of missing objects whose type kondctl does not read.
void GraphBuilder::note_missing(NodeId id, const json& object) {
  const json* missing = condition_with(object, "Missing", "True");
  const auto is_missing = [this](LinkId one) {
    return graph_.nodes[graph_.links[one].to].presence == Node::Presence::missing;
  };
  Node& node = graph_.nodes[id];
  if (node.cause || missing == nullptr || std::ranges::any_of(node.links, is_missing)) return;
  node.cause =
      Cause{"NotFound",
            graph_.subject(id) + " waits for an object that does not exist" + after_colon(text_at(*missing, "message")),
            "Create it, or correct the name."};
}

}  // namespace konductor::kondctl
