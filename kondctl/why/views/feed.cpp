#include "kondctl/why/views/feed.hpp"

#include "core/decision/made_for_job.hpp"
#include "core/model/reasons.hpp"
#include "kondctl/protocol/create/holder_note.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/advice/findings.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/views/why_report.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <ranges>

// update() serializes each node of the wait-for graph, and remembers the version in which its JSON last changed.
// changes() joins the stored strings. The scripts in kondctl/why/dashboard read this JSON.

namespace konductor::kondctl {
namespace {

using nlohmann::json;

// A primitive's JSON has the heads of its lists. Each further claim has its own entry, which a handoff does not change.
constexpr std::size_t max_holders = 100;
constexpr std::size_t max_in_queue = 50;
constexpr std::size_t max_blockers = 10;     // of one claim
constexpr std::size_t max_removed = 20'000;  // remembered; a page that is further behind gets all nodes again

std::string text_of(const json& value) {
  return value.dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, json::error_handler_t::replace);
}

json milliseconds(const std::optional<kube::WallTime>& time) {
  return time ? json(std::chrono::floor<std::chrono::milliseconds>(*time).time_since_epoch().count()) : json();
}

template <class Enum>
const char* name_of_index(Enum value, std::initializer_list<const char*> names) {
  return names.begin()[static_cast<std::size_t>(value)];
}

void add_traits(const Graph& graph, const Snapshot& cluster, LinkId id, json& shown) {
  const Link& link = graph.links[id];
  if (!link.claim().note.empty()) shown["note"] = printable_note(link.claim().note);
  if (!link.claim().key.empty()) shown["traits"].push_back(link.claim().key);
  for (const std::string& rule : rules_of(link)) shown["traits"].push_back(name_rules({rule}));
  const ClaimRecord* record = cluster.claim_at(graph, id);
  if (record == nullptr) return;
  const core::Claim& claim = record->view.claim;
  if (link.is<HoldLink>() && !claim.status.given.empty())
    shown["traits"].push_back(graph.nodes[link.from].kind()->given_word + " " + kube::one_line(claim.status.given));
  if (claim.spec.priority != 0) shown["traits"].push_back(fmt::format("priority {}", claim.spec.priority));
}

/// Returns whether the primitive only lists the dependencies of one worker. Either Konductor created it from a
/// workload's annotation, or it stands for the flags of a kondctl in a Pod.
bool is_private_list(const Snapshot& cluster, const Node& node) {
  if (node.ref.name.empty()) return true;
  const auto* stored = node.kind()->for_job.word.empty() ? nullptr : cluster.primitive_at(node);
  return stored != nullptr && core::is_made_for_job(*node.kind(), *stored->primitive.object);
}

void add_blockers(const Graph& graph, const Link& link, json& shown) {
  const auto holds = [&graph](LinkId id) { return graph.links[id].is<HoldLink>(); };
  const auto& blockers = link.claim().blockers;
  if (!blockers || blockers->size() > max_blockers || !std::ranges::all_of(*blockers, holds)) return;
  json& behind = shown["behind"];
  behind = json::array();
  for (const LinkId id : *blockers) behind.push_back(graph.nodes[graph.links[id].to].id);
}

json claim_of(const Graph& graph, const Snapshot& cluster, LinkId id) {
  const Link& link = graph.links[id];
  const NodeId worker = link.worker();
  json claim;
  claim["id"] = graph.nodes[worker].id;
  claim["label"] = graph.label(worker);
  claim["claim"] = kube::visible(link.claim().object.name);
  claim["units"] = link.claim().units;
  claim["since"] = milliseconds(link.since);
  add_traits(graph, cluster, id, claim);
  return claim;
}

/// A claim has no message if it would only repeat the state of its primitive, which changes more often.
json waiting_claim_of(const Graph& graph, const Snapshot& cluster, LinkId id) {
  const Link& link = graph.links[id];
  json claim = claim_of(graph, cluster, id);
  if (std::string message = graph.explain_unmet_wait(link); message != graph.nodes[link.to].state)
    claim["message"] = std::move(message);
  add_blockers(graph, link, claim);
  return claim;
}

json failure_conditions_of(const Snapshot& cluster, const Node& node) {
  json conditions = json::array();
  const auto* stored = cluster.primitive_at(node);
  if (stored == nullptr) return conditions;
  for (const char* type : {core::paused_condition, core::holders_failing})
    if (const json* condition = condition_with(*stored->primitive.object, type, "True"))
      conditions.push_back({{"type", type},
                            {"reason", kube::one_line(kube::text_at(*condition, "reason"))},
                            {"message", kube::one_line(kube::text_at(*condition, "message"))}});
  return conditions;
}

void describe_primitive(const Graph& graph, const Snapshot& cluster, NodeId id, json& shown) {
  const Node& node = graph.nodes[id];
  const auto& primitive = node.as<PrimitiveNode>();
  const std::vector<LinkId> holders = graph.open_links<HoldLink>(id);
  shown["mode"] = name_of_index(node.kind()->mode, {"granted", "counted", "observed"});
  shown["private"] = is_private_list(cluster, node);
  shown["used"] = primitive.used;
  shown["capacity"] = primitive.capacity ? json(*primitive.capacity) : json();
  shown["holding"] = holders.size();
  shown["waiting"] = primitive.waiting;
  shown["places"] = primitive.positions;
  shown["conditions"] = failure_conditions_of(cluster, node);
  json& held = shown["holders"];
  held = json::array();
  for (std::size_t i = 0; i < std::min(holders.size(), max_holders); ++i)
    held.push_back(claim_of(graph, cluster, holders[i]));
  json& queue = shown["queue"];
  queue = json::array();
  for (std::size_t i = 0; i < std::min(primitive.queue.size(), max_in_queue); ++i) {
    const Link& link = graph.links[primitive.queue[i]];
    json& line = queue.emplace_back(waiting_claim_of(graph, cluster, primitive.queue[i]));
    line["place"] = link.position() == 0 ? json() : json(link.position());
  }
}

/// The JSON has no ages and, for workers, no queue positions. So it seldom changes, and updates stay small.
json node_of(const Graph& graph, const Snapshot& cluster, NodeId id) {
  const Node& node = graph.nodes[id];
  const bool waits = !graph.open_links<WaitLink>(id).empty();
  // The JSON leaves out a cause that is reported only after a grace period.
  const bool has_cause = node.cause && node.cause->normal_until == kube::WallTime{};
  json shown;
  shown["id"] = node.id;
  shown["role"] = name_of_index(node.role.index(), {"worker", "primitive", "other"});
  shown["type"] = kube::visible(node.ref.type);
  shown["namespace"] = kube::visible(node.ref.ns);
  shown["name"] = kube::visible(node.ref.name);
  shown["state"] = waits ? "waits" : node.state;
  const Colour tone = waits && node.tone == Colour::none ? Colour::attention : node.tone;
  shown["tone"] = name_of_index(tone, {"none", "good", "attention", "bad"});
  shown["deadlocked"] = node.is_deadlocked;
  shown["cause"] = has_cause ? json{{"reason", node.cause->reason}, {"message", node.cause->message}} : json();
  shown["since"] = milliseconds(node.since);
  json& links = shown["links"];
  links = json::array();
  for (const LinkId link_id : node.links) {
    const Link& link = graph.links[link_id];
    // describe_primitive() lists the holders.
    if (link.is<HoldLink>()) continue;
    json& line = links.emplace_back();
    line["to"] = graph.nodes[link.to].id;
    // The names are those of WaitLink, HoldLink, DependencyLink and ChildLink.
    line["kind"] = name_of_index(link.type.index(), {"waits", "", "needs", "runs"});
    line["met"] = link.is_met;
  }
  if (node.is<PrimitiveNode>()) describe_primitive(graph, cluster, id, shown);
  return shown;
}

std::vector<NodeId> shown_nodes(const Graph& graph) {
  std::vector<NodeId> shown;
  std::vector<bool> is_shown(graph.nodes.size());
  const auto show = [&](NodeId id) {
    if (!is_shown[id]) shown.push_back(id);
    is_shown[id] = true;
  };
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    if (!graph.concerns_home(id)) continue;
    show(id);
    for (const LinkId link : graph.nodes[id].queue()) show(graph.links[link].from);
  }
  for (std::size_t i = 0; i < shown.size(); ++i)  // NOLINT(modernize-loop-convert): it grows meanwhile
    for (const LinkId link : graph.nodes[shown[i]].links) show(graph.links[link].to);
  return shown;
}

json alerts_in(const LiveGraph& live) {
  json alerts = json::array();
  for (const Finding& alert : alerts_of(live.graph, live.known_until())) alerts.push_back(as_json(alert, live.graph));
  return alerts;
}

}  // namespace

Feed::Entry& Feed::keep(const std::string& id) {
  Entry& entry = entries_[id];
  entry.seen = version_;
  if (entry.number == 0) entry.number = ++last_number_;
  return entry;
}

void Feed::store(Entry& entry, const json& shown) const {
  std::string text = text_of(shown);
  if (text == entry.json) return;
  entry.json = std::move(text);
  entry.changed = version_;
}

json Feed::add_further_claims(const Graph& graph, const Snapshot& cluster, NodeId id) {
  const Node& primitive = graph.nodes[id];
  const auto add = [&](LinkId link_id, json claim) {
    const Link& link = graph.links[link_id];
    const std::string claim_id =
        fmt::format("claim {} {} {}", primitive.id, graph.nodes[link.worker()].id, link.claim().object.name);
    Entry& entry = keep(claim_id);
    json shown;
    shown["id"] = claim_id;
    shown["role"] = "claim";
    shown["of"] = primitive.id;
    shown["number"] = entry.number;
    shown["holds"] = link.is<HoldLink>();
    shown["claim"] = std::move(claim);
    store(entry, shown);
    return entry.number;
  };
  const std::vector<LinkId> holders = graph.open_links<HoldLink>(id);
  for (const LinkId link : holders | std::views::drop(max_holders)) add(link, claim_of(graph, cluster, link));
  json tail = json::array();
  for (const LinkId link : primitive.queue() | std::views::drop(max_in_queue))
    tail.push_back(add(link, waiting_claim_of(graph, cluster, link)));
  return tail;
}

void Feed::update(const Graph& graph, const Snapshot& cluster) {
  ++version_;
  for (const NodeId id : shown_nodes(graph)) {
    json shown = node_of(graph, cluster, id);
    if (graph.nodes[id].is<PrimitiveNode>()) shown["tail"] = add_further_claims(graph, cluster, id);
    store(keep(graph.nodes[id].id), shown);
  }
  std::erase_if(entries_, [this](const auto& entry) {
    const bool is_gone = entry.second.seen != version_;
    if (is_gone) removed_.emplace_back(version_, entry.first);
    return is_gone;
  });
  while (removed_.size() > max_removed) {
    complete_from_ = removed_.front().first;
    removed_.pop_front();
  }
}

std::string Feed::changes(std::uint64_t since, const LiveGraph& live) const {
  const bool is_full = since < complete_from_ || since > version_;
  json removed = json::array();
  // A node that was removed, but exists again, is sent as a changed node instead.
  for (auto entry = removed_.rbegin(); !is_full && entry != removed_.rend() && entry->first > since; ++entry)
    if (!entries_.contains(entry->second)) removed.push_back(entry->second);
  const auto& stale = live.stale;
  std::string text =
      text_of({{"version", version_},
               {"now", milliseconds(live.now)},
               {"full", is_full},
               {"cluster", cluster_name_},
               {"namespace", live.graph.home},
               {"stale", stale ? json{{"since", milliseconds(stale->since)}, {"message", stale->message}} : json()},
               {"alerts", alerts_in(live)},
               {"hidden", live.graph.hidden},
               {"removed", std::move(removed)}});
  text.pop_back();  // the nodes are already serialized, and go before the closing brace
  text += R"(,"nodes":[)";
  if (is_full || since != version_)
    for (const auto& [id, entry] : entries_)
      if (is_full || entry.changed > since) text.append(entry.json).append(",");
  if (text.ends_with(',')) text.pop_back();
  return text + "]}";
}

}  // namespace konductor::kondctl
