#include "kondctl/client/elections.hpp"
#include "kondctl/verbs/graph_verbs.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/graph/lookup.hpp"
#include "kondctl/why/views/waiting_list.hpp"
#include "kondctl/why/views/why_report.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <set>

namespace konductor::kondctl {
namespace {

/// A misspelled namespace looks like an empty one. So if it has no objects at all, the message asks to check its name.
std::string nothing_waits_message(const Inventory& inventory) {
  if (inventory.home().empty()) return "nothing waits in any namespace";
  const bool is_empty = std::ranges::all_of(inventory.listings(), [](const auto& listing) {
    return listing.first.content == Source::Content::election || listing.second.objects().empty();
  });
  if (!is_empty) return "nothing waits in namespace " + inventory.home();
  return fmt::format("nothing waits in namespace {}, but it has no primitive, Job or Pod at all: check its name",
                     inventory.home());
}

/// Prints what may be missing from the list, and alerts such as deadlocks or an operator without a leader.
void note_gaps(Session& session, const Graph& graph) {
  for (const std::string& hidden : graph.hidden) session.console.note("the list may be incomplete: " + hidden);
  for (const Finding& alert : alerts_of(graph, session.client->server_now())) session.console.note(line_of(alert));
  // The alerts do not cover an unknown leader. There is a warning for every state except `leads`.
  if (graph.operator_leader.state == Leadership::State::unknown)
    session.console.note(*find_operator_leader_warning(graph.operator_leader));
}

/// Removes the warnings about plugins whose kinds the subject does not wait for, directly or not.
void drop_unrelated_warnings(Graph& graph, const Subject& subject, const Catalogue& catalogue) {
  if (catalogue.plugin_warnings == nullptr) return;
  auto unrelated = *catalogue.plugin_warnings;  // by the plugin's name
  std::vector<NodeId> next = {subject.node};
  if (subject.claim) next.insert(next.end(), {graph.links[*subject.claim].from, graph.links[*subject.claim].to});
  std::set<NodeId> seen;
  while (!next.empty() && !unrelated.empty()) {
    const NodeId node = next.back();
    next.pop_back();
    if (!seen.insert(node).second) continue;
    for (const core::KindDeclaration& kind : catalogue.kinds)
      if (kind.display_name() == graph.nodes[node].ref.type) unrelated.erase(kind.plugin_name);
    for (const LinkId link : graph.open_links(node)) next.push_back(graph.links[link].to);
  }
  for (const auto& [plugin, warning] : unrelated) std::erase(graph.hidden, warning);
}

template <class Report>
ExitCode print_report(Session& session, const Report& why, const Graph& graph) {
  const GlobalOptions& options = session.global;
  if (is_structured(options.output)) {
    session.console.print(to_text(as_json(why, graph), options.output));
  } else {
    session.console.print(as_text(why, graph, options.colours));
  }
  return ExitCode::done;
}

ExitCode explain_namespace(Session& session, const GraphScope& scope, const Catalogue& catalogue) {
  const std::string ns = scope.all_namespaces ? std::string{} : session.ns();
  Inventory wanted(catalogue, ns, initial_sources(catalogue, ns, operator_namespace(), PodDetail::whole));
  return survey_once(session, std::move(wanted), [&](const Inventory& inventory) {
    const kube::WallTime now = session.client->server_now();
    const Graph graph = build_graph(inventory, Workers::all, now);
    if (graph.nodes.empty()) session.console.note(nothing_waits_message(inventory));
    return print_report(session, problem_report(graph, now), graph);
  });
}

}  // namespace

ExitCode why(Session& session, const WhyOptions& options, const Catalogue& catalogue) {
  if (options.object.empty()) return explain_namespace(session, options.scope, catalogue);
  const auto query = parse_object_query(options.object, session.ns(), catalogue);
  if (!query) return report(session.console, query.error());
  Inventory wanted(catalogue, query->ref.ns, sources_for(*query, catalogue, operator_namespace()));
  return survey_once(session, std::move(wanted), [&](const Inventory& inventory) {
    const kube::WallTime now = session.client->server_now();
    Graph graph = build_graph(inventory, Workers::all, now);
    const auto subject = find_subject(graph, *query, inventory);
    if (!subject) return report(session.console, subject.error());
    drop_unrelated_warnings(graph, *subject, catalogue);
    return print_report(session, why_report(graph, *subject, now), graph);
  });
}

ExitCode list_waiting(Session& session, const WaitingListOptions& options, const Catalogue& catalogue) {
  const ActionOptions& target = options.target;
  // This is a filter, in which an empty type or name matches every primitive.
  const ObjectRef primitives{target.kind == nullptr ? "" : target.kind->display_name(), session.primitive().ns,
                             target.name};
  return survey_once(session, inventory_for(session, options.scope, catalogue), [&](const Inventory& inventory) {
    const kube::WallTime now = session.client->server_now();
    const Graph graph = build_graph(inventory, Workers::involved, now);
    if (!target.name.empty() && !graph.ids.contains(id_of(primitives)))
      return report(session.console,
                    {Errc::not_found,
                     fmt::format("{} does not exist in namespace {}", graph.label(primitives), primitives.ns),
                     /*retry_after_s=*/0,
                     {ErrorReason::primitive_not_found, primitives.ns}});
    const std::vector<Waiting> all = find_waiting(graph, primitives);
    if (is_structured(session.global.output)) {
      session.console.print(to_text(as_json(all, graph), session.global.output));
    } else if (all.empty()) {
      if (target.kind == nullptr) {
        session.console.note(nothing_waits_message(inventory));
      } else if (target.name.empty()) {
        session.console.note("nothing waits for any " + primitives.type);
      } else {
        session.console.note(fmt::format("nothing waits for {} {}", primitives.type, target.name));
      }
    } else {
      session.console.print(session.global.output == Format::name ? as_names(all, graph) : as_table(all, graph, now));
    }
    note_gaps(session, graph);
    return ExitCode::done;
  });
}

}  // namespace konductor::kondctl
