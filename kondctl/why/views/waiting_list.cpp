#include "kondctl/why/views/waiting_list.hpp"

#include "kondctl/protocol/create/holder_note.hpp"
#include "kondctl/tables/table.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/views/why_report.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <tuple>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

std::string message_of(const Waiting& waiting, const Graph& graph) {
  const Node& worker = graph.nodes[waiting.worker];
  if (waiting.link) return graph.explain_unmet_wait(graph.links[*waiting.link]);
  if (worker.cause) return worker.cause->message;
  if (worker.ref.type == pod_type) return "`konductor pods` has not started it yet";
  return "`konductor jobs` has not started it yet";
}

/// A managed worker requests its primitives one after another. So its wait counts from its suspension, and not from the
/// creation of its present claim.
const std::optional<kube::WallTime>& since_of(const Waiting& waiting, const Graph& graph) {
  const Node& worker = graph.nodes[waiting.worker];
  return waiting.link && !worker.is_managed() ? graph.links[*waiting.link].since : worker.since;
}

/// `rows` has the header, and a row for each item of `all`.
void add_waiters_notes(std::vector<Row>& rows, const std::vector<Waiting>& all, const Graph& graph) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::optional<LinkId>& link = all[i].link;
    rows[i + 1].push_back(link ? printable_note(graph.links[*link].claim().note) : std::string{});
  }
  rows[0].emplace_back();
  if (std::ranges::any_of(rows, [](const Row& row) { return !row.back().empty(); })) {
    rows[0].back() = "NOTE";
  } else {
    for (Row& row : rows) row.pop_back();
  }
}

}  // namespace

std::vector<Waiting> find_waiting(const Graph& graph, const ObjectRef& primitives) {
  const auto is_home = [&graph](NodeId id) { return graph.home.empty() || graph.nodes[id].ref.ns == graph.home; };
  std::vector<Waiting> all;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    const bool is_wanted =
        primitives.name.empty() ? primitives.type.empty() || primitives.type == node.ref.type : primitives == node.ref;
    if (!is_wanted) continue;
    for (const LinkId link : node.queue())
      if (is_home(id) || is_home(graph.links[link].from)) all.push_back({graph.links[link].from, link});
    if (graph.waits(id) && is_home(id) && graph.open_links(id).empty()) all.push_back({id, std::nullopt});
  }
  // The sort is stable, so each queue keeps its order.
  std::ranges::stable_sort(all, {}, [&graph](const Waiting& waiting) {
    const ObjectRef& ref = graph.nodes[waiting.link ? graph.links[*waiting.link].to : waiting.worker].ref;
    return std::tie(ref.ns, ref.type, ref.name);
  });
  return all;
}

std::string as_table(const std::vector<Waiting>& all, const Graph& graph, kube::WallTime now) {
  std::vector<Row> rows = {{"NAMESPACE", "NAME", "WAITS FOR", "PLACE", "AGE", "WHY"}};
  for (const Waiting& waiting : all) {
    const Node& worker = graph.nodes[waiting.worker];
    const Link* link = waiting.link ? &graph.links[*waiting.link] : nullptr;
    const std::string& base_ns = graph.home.empty() ? worker.ref.ns : graph.home;
    std::string message = message_of(waiting, graph);
    std::string awaited;
    std::string position;
    if (link != nullptr) {
      awaited = label_in(base_ns, graph.nodes[link->to].ref);
      position = graph.position_text(*link);
      message = after_rules(*link, message);
    }
    if (worker.is_deadlocked) message.insert(0, "deadlock: ");
    rows.push_back({worker.ref.ns, label_in(base_ns, worker.ref), std::move(awaited), std::move(position),
                    age_of(since_of(waiting, graph), now), std::move(message)});
  }
  add_waiters_notes(rows, all, graph);
  if (!graph.home.empty())
    for (Row& row : rows) row.erase(row.begin());  // the column NAMESPACE
  return render_table(rows);
}

json as_json(const std::vector<Waiting>& all, const Graph& graph) {
  json items = json::array();
  for (const Waiting& waiting : all) {
    const Node& worker = graph.nodes[waiting.worker];
    const Link* link = waiting.link ? &graph.links[*waiting.link] : nullptr;
    json item = {{"object", object_of(worker)},
                 {"waitsFor", nullptr},
                 {"claim", nullptr},
                 {"place", nullptr},
                 {"queueLength", nullptr},
                 {"since", nullptr},
                 {"message", message_of(waiting, graph)},
                 {"note", nullptr},
                 {"rules", link == nullptr ? rules_of(graph, waiting.worker) : rules_of(*link)},
                 {"deadlocked", worker.is_deadlocked}};
    if (const auto& since = since_of(waiting, graph)) item["since"] = kube::to_rfc3339(*since);
    if (link != nullptr) {
      item["waitsFor"] = object_of(graph.nodes[link->to]);
      if (link->has_claim_object()) item["claim"] = link->claim().object.name;
      if (!link->claim().note.empty()) item["note"] = link->claim().note;
      if (link->position() != 0) {
        item["place"] = link->position();
        item["queueLength"] = graph.nodes[link->to].as<PrimitiveNode>().positions;
      }
    }
    items.push_back(std::move(item));
  }
  return {{"items", std::move(items)}, {"hidden", graph.hidden}};
}

std::string as_names(const std::vector<Waiting>& all, const Graph& graph) {
  std::string names;
  std::set<NodeId> seen;
  for (const Waiting& waiting : all)
    if (seen.insert(waiting.worker).second) names += graph.label(waiting.worker) + "\n";
  return names;
}

}  // namespace konductor::kondctl
