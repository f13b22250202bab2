// Explains primitives of kinds that open and close repeatedly. A closed primitive is not a problem. It is a problem if
// the plugin says that the phase should have changed, but no operator has written the new phase.
#include "core/decision/description.hpp"
#include "core/model/reasons.hpp"
#include "core/model/wait_verdict.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

bool contradicts(const core::Facts& facts, bool is_stored_as_open) {
  using Answer = core::Availability::Answer;
  const Answer answer = facts.availability.answer;
  if (is_stored_as_open) return answer == Answer::not_yet || answer == Answer::never;
  return answer == Answer::available;
}

}  // namespace

bool counts_as_closed(const Snapshot& cluster, const Node& primitive) {
  if (!primitive.kind()->closes) return false;
  const auto* stored = cluster.primitive_at(primitive);
  if (stored == nullptr) return primitive.presence == Node::Presence::missing;
  return !is_open_for(cluster, primitive, /*round=*/0) ||
         condition_with(*stored->primitive.object, "Ready", "False") != nullptr;
}

void explain_closing(Graph& graph, const Snapshot& cluster, NodeId id, const core::Facts& facts) {
  Node& node = graph.nodes[id];
  const auto* stored = cluster.primitive_at(node);
  if (stored == nullptr || node.cause) return;
  // A link without a message shows the state of the primitive, which says when the primitive opens. The message of
  // the claim does not say that, so it is removed.
  for (const LinkId waits : node.queue()) {
    Link& link = graph.links[waits];
    if (link.cause || !counts_as_closed(cluster, node)) continue;
    link.message.clear();
    link.as<WaitLink>().has_own_message = false;
  }
  const nlohmann::json& object = *stored->primitive.object;
  const std::string phase = kube::one_line(kube::text_at(object, "status.phase"));
  if (core::has_stale_phase(object, node.kind()->wait)) {
    node.state += ", but no operator has seen its last change yet";
    return;
  }
  const bool is_stored_as_open = phase == node.kind()->wait.open_phase;
  if (!contradicts(facts, is_stored_as_open)) return;
  // The phase is overdue only if it was already wrong `reply_grace` ago, which is the time that an operator may take to
  // react. Otherwise `valid_until` has the graph built again after that time.
  const auto earlier = core::describe(*node.kind(), stored->primitive, cluster.now - reply_grace);
  if (!earlier || !contradicts(*earlier, is_stored_as_open)) {  // the operator may be writing the phase just now
    graph.valid_until = std::min<kube::WallTime>(graph.valid_until, cluster.now + reply_grace);
    return;
  }
  node.state += fmt::format(", but its phase is still {}, because no operator has updated it", phase);
  node.tone = Colour::bad;
  node.cause =
      Cause{core::no_operator_reason,
            fmt::format("the phase of {} is overdue, and no work starts without an operator", graph.subject(id))};
}

}  // namespace konductor::kondctl
