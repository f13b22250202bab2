// Turns claim objects into links: a HoldLink for each grant, and a WaitLink for each claim in a queue. A reserved claim
// has units set aside for it until its owner is ready to start, so it counts as a holder.
#include "core/decision/description.hpp"
#include "core/model/pause.hpp"
#include "core/model/reasons.hpp"
#include "core/model/unknown_field.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/tables/claim_order.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <limits>

namespace konductor::kondctl {
namespace {

using core::Claim;
using Claims = std::vector<const ClaimRecord*>;
using kube::text_at;
using nlohmann::json;

constexpr std::size_t max_message_bytes = 200;

kube::WallTime from_microseconds(std::int64_t microseconds) {
  return kube::WallTime{kube::Duration{microseconds}};
}

/// These numbers are untrusted, and sums of them must not overflow.
std::int64_t bounded(std::int64_t units) {
  return std::clamp<std::int64_t>(units, 0, std::numeric_limits<std::int32_t>::max());
}

PresentQueue order_as_served(Claims& waiting, const Claims& holding, const core::KindDeclaration& kind,
                             const PrimitiveFacts* facts, kube::WallTime now) {
  std::ranges::sort(waiting, core::served_before,
                    [](const ClaimRecord* record) -> const Claim& { return record->view.claim; });
  if (facts == nullptr || waiting.empty()) return {};
  std::vector<const Claim*> claims;
  for (const auto& group : {holding, waiting})
    for (const ClaimRecord* record : group) claims.push_back(&record->view.claim);
  PresentQueue queue(claims, kind, facts->primitive, now);
  std::ranges::stable_sort(waiting, {},
                           [&queue](const ClaimRecord* record) { return queue.position_of(record->view.claim); });
  return queue;
}

std::vector<Fix> fixes_for_refusal(const Graph& graph, const Link& link, const std::string& reason) {
  if (reason == core::unknown_field) return {hint("Compare the versions", "kondctl version")};
  if (reason == core::cannot_decide) return {};
  const Node& waiter = graph.nodes[link.from];
  const Node& primitive = graph.nodes[link.to];
  if (core::is_pause_reason(reason))
    return {hint(fmt::format("Ask the owner of {} to end the pause", graph.subject(link.to)))};
  if (reason == core::not_available) {
    if (primitive.presence == Node::Presence::missing) return {};
    return {owners_decision(
        fmt::format("If the name is correct, add {} to spec.allowedNamespaces", kube::one_line(link.claim().object.ns)),
        graph.edit_command(link.to))};
  }
  Fix less = waiter.is_managed_workload() ? graph.edit_fix(link.from, "Ask for less") : hint("Ask for less");
  if (link.claim().imposed)
    less = ask_owner_of(rules_of(link), "If the Pod's manifest does not ask for so much,", "to ask for less");
  return {std::move(less),
          owners_decision(fmt::format("A higher {} protects less. To raise it", primitive.kind()->facts.limit_word),
                          graph.edit_command(link.to))};
}

std::optional<Cause> cause_of_wait(const Graph& graph, const Link& link, const ClaimSnapshot& view) {
  const std::string& reason = view.claim.status.reason;
  const bool is_refusal =
      reason == core::exceeds_limit || reason == core::not_available || reason == core::unknown_field;
  // The primitive's own cause says more, but the user may lack the permission to read the primitive.
  const bool shows_failure = reason == core::cannot_decide && !graph.nodes[link.to].cause;
  const bool shows_pause = core::is_pause_reason(reason) && graph.nodes[link.to].presence == Node::Presence::hidden;
  if (view.has_status && !is_refusal && !shows_failure && !shows_pause) return std::nullopt;
  const std::string waiter = graph.label(link.from);
  const std::string awaited = graph.subject(link.to);
  if (!view.has_status)
    return Cause{core::no_operator_reason, fmt::format("no operator has answered {} for {}", waiter, awaited),
                 /*fixes=*/{},
                 /*normal_until=*/reply_grace + *link.since};
  return Cause{reason, fmt::format("{} cannot get {}{}", waiter, awaited, after_colon(view.why())),
               fixes_for_refusal(graph, link, reason)};
}

/// For a claim that neither time nor the end of another claim will unblock. Only the primitive's spec can be the cause.
Cause cause_without_blocker(const Graph& graph, const Link& link, const std::string& reason) {
  const std::string for_key = link.claim().key.empty() ? "" : " for " + link.claim().key;
  return {kube::one_line(reason),
          fmt::format("{} cannot get {}{}{}", graph.label(link.from), graph.subject(link.to), for_key,
                      after_colon(link.message)),
          {owners_decision("No holder is in its way. If that is not on purpose, change the spec",
                           graph.edit_command(link.to))}};
}

LinkClaim link_claim(const ClaimRecord& record, const Node& primitive, std::int64_t units) {
  const Claim& claim = record.view.claim;
  const core::KindDeclaration& kind = *primitive.kind();
  const std::string_view value = core::identity_of(claim, kind);
  const std::string key = value.empty() ? std::string{} : kind.identity_field + " " + kube::one_line(value);
  return {.object = claim.metadata.name,
          .units = bounded(units),
          .key = key,
          .is_of_gate = record.is_of_gate,
          .imposed = record.imposed,
          .note = record.view.note};
}

bool is_held_for_life(const ClaimRecord& record, const PodFacts* pod, const Node& primitive) {
  // A pending Pod may release the claim in a later init container.
  if (record.is_of_gate || pod == nullptr || !pod->is_replica() || pod->phase == "Pending") return false;
  const Claim& claim = record.view.claim;
  const auto is_holding_container = [&](const RunningClient& client) {
    return client.kind == primitive.kind() && client.primitive == claim.spec.primitive;
  };
  return claim.status.granted_lifetime == core::ClaimLifetime::pod ||
         std::ranges::any_of(pod->clients, is_holding_container);
}

void add_hold(Graph& graph, const Snapshot& cluster, NodeId primitive, const ClaimRecord& record) {
  const Claim& claim = record.view.claim;
  const std::int64_t units = claim.status.is_reserved ? claim.spec.units : claim.status.held_units;
  const NodeId holder = add_owner_of(graph, cluster, record);
  Link link{primitive, holder, HoldLink{link_claim(record, graph.nodes[primitive], units)}};
  link.as<HoldLink>().is_of_replica =
      is_held_for_life(record, cluster.pod_at(graph.nodes[holder]), graph.nodes[primitive]);
  link.may_end = claim.status.is_reserved;
  if (claim.status.is_reserved) link.message = "reserved";
  if (claim.status.granted_time != 0) link.since = from_microseconds(claim.status.granted_time);
  if (claim.status.phase == core::Phase::revoking) link.message = "asked to leave";
  link.as<HoldLink>().has_outcome = claim.awaits_record();
  if (claim.awaits_record()) link.message = "has finished";
  graph.connect(std::move(link));
}

LinkId add_wait(Graph& graph, const Snapshot& cluster, NodeId primitive, const ClaimRecord& record,
                std::string message) {
  const Claim& claim = record.view.claim;
  const NodeId waiter = add_owner_of(graph, cluster, record);
  Link link{waiter, primitive,
            WaitLink{.claim = link_claim(record, graph.nodes[primitive], claim.spec.units),
                     .is_only_queued = is_only_queued(claim),
                     .has_own_message = !is_only_queued(claim) || record.view.has_own_message()}};
  link.since = from_microseconds(claim.metadata.created);
  link.message = std::move(message);
  return graph.connect(std::move(link));
}

IdleClaim idle_claim(const core::KindDeclaration& kind, const ClaimSnapshot& view) {
  const Claim& claim = view.claim;
  if (!core::is_terminal(claim.status.phase) && !claim.stands_by())
    return {&kind, claim.metadata.name, "has been served"};
  return {&kind, claim.metadata.name, fmt::format("is {}{}", to_string(claim.status.phase), after_colon(view.why()))};
}

/// Adds the usage and the blockers that the plugin reports. `claims` has the links of all claims of the primitive, in
/// the order of core::AllClaims. It is absent if they are not all known.
void add_facts(Graph& graph, const Snapshot& cluster, NodeId id, const std::optional<std::vector<LinkId>>& claims) {
  Node& node = graph.nodes[id];
  const auto* stored = cluster.primitive_at(node);
  if (stored == nullptr) return;
  const std::vector<LinkId> links = claims.value_or(std::vector<LinkId>{});
  std::vector<const Claim*> shown;
  shown.reserve(links.size());
  for (const LinkId link : links) shown.push_back(&cluster.claim_at(graph, link)->view.claim);
  const auto facts = core::describe(*node.kind(), stored->primitive, cluster.now,
                                    claims ? std::optional<core::AllClaims>(shown) : std::nullopt);
  node = with_usage(cluster, std::move(node), facts);
  if (!facts) return;
  for (const core::Blockers& blockers : facts->blocked) {
    Link& link = graph.links[links[blockers.claim]];
    auto* wait = std::get_if<WaitLink>(&link.type);  // null for a reserved grant
    LinkClaim& blocked_claim = wait != nullptr ? wait->claim : link.as<HoldLink>().claim;
    auto& blocking = blocked_claim.blockers.emplace();
    for (const std::size_t index : blockers.behind) blocking.push_back(links[index]);
    if (node.as<PrimitiveNode>().is_paused) continue;  // the plugin does not know that
    if (wait != nullptr && blockers.until != 0) wait->granted_at = from_microseconds(blockers.until);
    // A claim that only says "queued" may not have been updated since the spec changed.
    const bool is_queued = wait != nullptr && wait->is_only_queued;
    const bool has_no_blocker = blocking.empty() && blockers.until == 0;
    if (has_no_blocker && !is_queued && !link.cause && !node.cause)
      link.cause = cause_without_blocker(graph, link, shown[blockers.claim]->status.reason);
  }
  if (node.kind()->closes) explain_closing(graph, cluster, id, *facts);
  if (facts->changes_at != 0) graph.valid_until = std::min(graph.valid_until, from_microseconds(facts->changes_at));
}

/// If the user may not list the claims, this takes the first holders from the primitive's status.
void add_hidden_holders(Graph& graph, const Snapshot& cluster, NodeId id) {
  const json* holders = kube::find_path(*cluster.primitive_at(graph.nodes[id])->primitive.object, "status.holders");
  if (holders == nullptr || !holders->is_array()) return;
  for (const json& line : *holders) {
    const std::string& key = text_at(line, "name");
    const kube::NamespacedName claim{key.substr(0, key.find('/')), key.substr(key.find('/') + 1)};
    if (cluster.sees_claims(*graph.nodes[id].kind(), claim.ns)) continue;
    const ObjectRef ref{holder_type, claim.ns, text_at(line, "holder").empty() ? claim.name : text_at(line, "holder")};
    const NodeId holder = graph.add({WorkerNode{}, ref, id_of(ref) + "@" + key});
    graph.nodes[holder].presence = Node::Presence::hidden;
    const LinkClaim held{claim, bounded(kube::integer_at(line, "units").value_or(1))};
    graph.connect({.from = id, .to = holder, .type = HoldLink{held}, .since = time_at(line, "since")});
  }
}

/// Stores what a Forecast needs. The graph outlives the inventory's objects, so it must own or share them.
void store_for_forecasts(Graph& graph, const Snapshot& cluster, NodeId id, const std::vector<LinkId>& claims) {
  auto primitive = std::make_shared<core::Primitive>(cluster.primitive_at(graph.nodes[id])->primitive);
  // The plugin would count the pending grants of the ledger as holders.
  if (primitive->ledger) primitive->ledger->pending.clear();
  graph.nodes[id].as<PrimitiveNode>().stored = std::move(primitive);
  for (const LinkId claim : claims) {
    Link& link = graph.links[claim];
    LinkClaim& linked = link.is<WaitLink>() ? link.as<WaitLink>().claim : link.as<HoldLink>().claim;
    linked.stored = cluster.share_claim(graph, claim);
  }
}

/// `queue` is null if the user cannot list all claims of the primitive.
LinkId add_queued(Graph& graph, const Snapshot& cluster, NodeId id, const ClaimRecord& record,
                  const PresentQueue* queue) {
  const core::KindDeclaration& kind = *graph.nodes[id].kind();
  const auto present = queue != nullptr ? queue->message_of(record.view.claim) : std::nullopt;
  const auto text = present ? std::optional(present->text) : std::nullopt;
  const LinkId wait = add_wait(graph, cluster, id, record, explain_waiting_claim(record.view, kind, text));
  Link& link = graph.links[wait];
  if (present && link.as<WaitLink>().is_only_queued) link.as<WaitLink>().has_own_message = present->is_own;
  link.cause = cause_of_wait(graph, link, record.view);
  return wait;
}

void add_granted(Graph& graph, const Snapshot& cluster, NodeId id, const Claims& claims) {
  const core::KindDeclaration& kind = *graph.nodes[id].kind();
  const PrimitiveFacts* facts = cluster.primitive_at(graph.nodes[id]);
  Claims holding;
  Claims waiting;
  for (const ClaimRecord* record : claims) {
    const Claim::Status& status = record->view.claim.status;
    Claims& group = core::holds(status.phase) || status.is_reserved ? holding : waiting;
    group.push_back(record);
  }
  std::ranges::sort(holding, {}, [](const ClaimRecord* record) { return record->view.claim.status.token; });
  const PresentQueue queue = order_as_served(waiting, holding, kind, facts, cluster.now);
  graph.valid_until = std::min(graph.valid_until, queue.valid_until());
  for (const ClaimRecord* record : holding) add_hold(graph, cluster, id, *record);

  // A shared primitive may have claims in any namespace. Positions are known only if the user may list all claims.
  const bool is_shared = facts == nullptr || core::may_be_held_elsewhere(facts->primitive);
  const std::string ns = is_shared ? std::string{} : graph.nodes[id].ref.ns;  // empty: all namespaces
  const bool sees_all = cluster.sees_claims(kind, ns);
  if (facts != nullptr && !sees_all) {
    add_hidden_holders(graph, cluster, id);
    Node& node = graph.nodes[id];
    const std::int64_t count = bounded(kube::integer_at(*facts->primitive.object, "status.waiting").value_or(0));
    node.as<PrimitiveNode>().waiting = static_cast<std::size_t>(count);
    if (!node.cause && count > 0) node.cause = explain_hidden_object(cluster, node, kind.claim_resource(), ns);
  }
  for (const ClaimRecord* record : waiting) {
    const LinkId wait = add_queued(graph, cluster, id, *record, sees_all ? &queue : nullptr);
    Link& link = graph.links[wait];
    const bool is_skipped = link.cause && record->view.has_status;  // the operator skips a refused claim
    if (sees_all && facts != nullptr && !is_skipped)
      link.as<WaitLink>().position = ++graph.nodes[id].as<PrimitiveNode>().positions;
  }
  Node& node = graph.nodes[id];
  std::ranges::stable_partition(node.as<PrimitiveNode>().queue,
                                [&](LinkId link) { return graph.links[link].position() != 0; });
  // So far the primitive's only outgoing links are those to its holders.
  std::int64_t held = 0;
  for (const LinkId link : node.links) held += graph.links[link].claim().units;
  node.as<PrimitiveNode>().used = held;
  std::vector<LinkId> all = node.links;
  all.append_range(node.queue());
  add_facts(graph, cluster, id, sees_all ? std::optional(all) : std::nullopt);
  if (node.as<PrimitiveNode>().positions > 0) store_for_forecasts(graph, cluster, id, all);
  // The grants of such a kind use up their units, so only reservations hold any.
  if (kind.consumes() && held > 0) node.state.insert(0, fmt::format("{} reserved; ", held));
}

bool has_lost_its_pod(const Snapshot& cluster, const Claim& claim) {
  if (claim.spec.pod_name.empty()) return false;
  const ObjectRef pod{pod_type, claim.metadata.name.ns, claim.spec.pod_name};
  const auto* facts = std::get_if<PodFacts>(cluster.facts_of(pod));
  if (facts == nullptr) return cluster.listing_for(pod) != nullptr;  // without a list, kondctl cannot tell
  return facts->has_ended() || facts->uid != claim.spec.pod_uid;
}

/// Adds the claims of a kind that grants nothing, but counts claims and opens when it has enough. Such a claim does not
/// say whether its owner still waits. So it is shown as waiting until the primitive opens or its Pod ends.
void add_counted(Graph& graph, const Snapshot& cluster, NodeId id, const Claims& claims) {
  const json none;
  const auto* stored = cluster.primitive_at(graph.nodes[id]);
  // `meta` shows whether a claim belongs to an earlier primitive with the same name.
  const auto meta = kube::parse_meta(stored != nullptr ? *stored->primitive.object : none);
  std::map<std::int64_t, bool> is_open;  // by round
  for (const ClaimRecord* record : claims) {
    const Claim& claim = record->view.claim;
    const std::int64_t round = claim.spec.round;
    if (!is_open.contains(round)) is_open.emplace(round, is_open_for(cluster, graph.nodes[id], round));
    const bool has_passed =
        claim.status.served == "True" || is_open.at(round) || (meta && !belongs_to_primitive(claim, *meta));
    if (has_passed || has_lost_its_pod(cluster, claim))
      graph.idle_claims.push_back(idle_claim(*graph.nodes[id].kind(), record->view));
    else
      add_wait(graph, cluster, id, *record, kube::one_line(record->view.why(), max_message_bytes));
  }
}

/// Links each `kondctl run` to the waiting kondctl calls in its command, because it cannot end before they do.
void link_nested_claims(Graph& graph, const Snapshot& cluster) {
  std::unordered_map<std::string_view, LinkId> held;  // by the UID of the claim
  const LinkId claim_link_count = graph.links.size();
  for (LinkId id = 0; id < claim_link_count; ++id) {
    const auto* record = graph.links[id].is<HoldLink>() ? cluster.claim_at(graph, id) : nullptr;
    if (record != nullptr) held.emplace(record->view.claim.metadata.uid, id);
  }
  for (LinkId id = 0; id < claim_link_count; ++id) {
    if (!graph.links[id].is<WaitLink>()) continue;
    for (const std::string& uid : cluster.claim_at(graph, id)->inside) {
      if (!held.contains(uid)) continue;
      const Link& outer = graph.links[held.at(uid)];
      Link& inner = graph.links[id];
      if (outer.from == inner.to) inner.as<WaitLink>().is_nested = true;
      if (outer.to != inner.from && !graph.link_between(outer.to, inner.from))
        graph.connect({.from = outer.to, .to = inner.from, .type = ChildLink{}, .since = inner.since});
    }
  }
}

}  // namespace

void add_claims(Graph& graph, const Snapshot& cluster) {
  std::map<NodeId, Claims> by_primitive;
  for (NodeId id = 0; id < graph.nodes.size(); ++id)
    if (graph.nodes[id].is<PrimitiveNode>()) by_primitive.try_emplace(id);
  const auto collect = [&](const Source& source, const auto&, const ClaimRecord& record) {
    const Claim& claim = record.view.claim;
    // These claims neither hold nor wait.
    const bool is_only_announced = claim.stands_by() && !claim.status.is_reserved;
    if (core::is_terminal(claim.status.phase) || claim.is_used_up() || is_only_announced)
      return graph.idle_claims.push_back(idle_claim(*source.kind, record.view));
    const NodeId primitive = add_primitive(graph, cluster, *source.kind, claim.spec.primitive);
    by_primitive[primitive].push_back(&record);
  };
  cluster.inventory.each<ClaimRecord>(Source::Content::claims, collect);
  for (const auto& [id, claims] : by_primitive) {
    if (graph.nodes[id].kind()->mode == core::Mode::granted) {
      add_granted(graph, cluster, id, claims);
    } else {
      add_counted(graph, cluster, id, claims);
      add_facts(graph, cluster, id, std::nullopt);
    }
  }
  link_nested_claims(graph, cluster);
}

}  // namespace konductor::kondctl
