#include "core/model/reasons.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>

// Explains the nodes of the wait-for graph whose object does not exist, or which the user may not list.

namespace konductor::kondctl {
namespace {

/// Returns whether the user can edit the reference. A process's claim and a Pod's scheduling gates are immutable.
bool can_correct_name(const Graph& graph, NodeId referrer) {
  const Node& origin = graph.nodes[graph.origin_of(referrer)];
  return origin.presence == Node::Presence::exists &&
         (graph.nodes[referrer].is<PrimitiveNode>() || origin.is_managed_workload());
}

/// Returns the command that creates the primitive, or nothing if that command has required flags.
std::optional<Fix> creation_of(const Node& missing) {
  const auto* create = missing.kind() == nullptr ? nullptr : command_for(*missing.kind(), core::Action::create);
  if (create == nullptr || std::ranges::any_of(create->flags, &core::FlagDeclaration::required)) return std::nullopt;
  if (missing.kind()->closes)
    return hint("If the name is correct, create it with its intended settings. By default it may be open at once");
  return owners_decision("If the name is correct, create it with the default settings",
                         fmt::format("kondctl {} {} {} -n {}", missing.ref.type, create->verb,
                                     shell_quoted(missing.ref.name), shell_quoted(missing.ref.ns)));
}

}  // namespace

/// `others` lists the objects of the node's type. It has a permanent error only if that type is not installed.
Cause explain_missing_object(const Snapshot& cluster, const Node& node, const Inventory::Listing& others) {
  constexpr std::size_t max_compared = 200;  // many names may be missing, and each is compared with all
  const ObjectRef& ref = node.ref;
  std::vector<std::string> names;
  for (auto entry = others.objects().lower_bound({ref.ns, {}});
       entry != others.objects().end() && entry->first.ns == ref.ns && names.size() < max_compared; ++entry)
    names.push_back(entry->first.name);
  std::string similar = suggestion(ref.name, names);
  for (const core::KindDeclaration& kind : cluster.inventory.catalogue().kinds) {
    const auto* listing = cluster.inventory.listing_of(Source::Content::primitives, kind.primitive_resource(), ref.ns);
    if (similar.empty() && listing != nullptr && listing->objects().contains({ref.ns, ref.name}))
      similar = kind.display_name() + " " + ref.name;
  }
  const std::string where =
      others.permanent_error ? ": its type is not installed" : " in namespace " + kube::one_line(ref.ns);
  std::string message = fmt::format("{} does not exist{}", subject_in(cluster.inventory.home(), node), where);
  std::vector<Fix> fixes;
  if (node.is<WorkerNode>()) {
    const bool is_job = ref.type == jobs::default_types().front().singular;
    fixes.push_back(
        hint(fmt::format("If the name is correct, create it. It may also have run already and been deleted{}",
                         is_job ? ", by its ttlSecondsAfterFinished" : "")));
  } else if (similar.empty()) {
    fixes.push_back(hint("Check the name and the namespace. To look in all namespaces", "kondctl status -A"));
  }
  if (!similar.empty()) message += fmt::format(". Did you mean {}?", similar);
  return {core::not_found_reason, std::move(message), std::move(fixes)};
}

void advise_on_missing(Graph& graph) {
  std::set<NodeId> done;  // missing nodes that already have their advice
  for (Link& link : graph.links) {
    Node& missing = graph.nodes[link.to];
    // kondctl does not read the type of an UnreadNode, so only its cause can say that the object is missing.
    const bool is_absent = missing.presence == Node::Presence::missing || missing.is<UnreadNode>();
    const bool is_not_found_cause = missing.cause && missing.cause->reason == core::not_found_reason;
    if (link.is_met || !is_absent || !is_not_found_cause) continue;
    if (can_correct_name(graph, link.from))
      link.correction = graph.edit_fix(link.from, "If that is misspelled, correct it");
    if (!missing.is<PrimitiveNode>() || done.contains(link.to)) continue;
    done.insert(link.to);
    missing.cause->fixes.push_back(creation_of(missing).value_or(hint("If the name is correct, create it")));
  }
}

Cause explain_hidden_object(const Snapshot& cluster, const Node& node, const kube::Resource& resource,
                            const std::string& ns) {
  const std::string where = ns.empty() ? "all namespaces" : "namespace " + kube::one_line(ns);
  return {.reason = hidden_reason,
          .message = fmt::format("kondctl cannot look behind {}: you may not list {} in {}",
                                 subject_in(cluster.inventory.home(), node), kube::to_string(resource), where),
          .fixes = {hint("Ask somebody who has the role view in " + where)},
          .begins_with_program = true};
}

}  // namespace konductor::kondctl
