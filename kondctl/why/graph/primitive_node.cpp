#include "core/decision/holder_liveness.hpp"
#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "core/model/wait_verdict.hpp"
#include "core/observe/watch_quota.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/tables/present_pause.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

// Builds the node of a primitive: its phase, its usage, and the problem that its status reports.
//
// A node is built in two stages: add_primitive() reads the stored status, and with_usage() later adds what the kind's
// plugin computes from the claims.

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;
using Verdict = core::WaitVerdict::Kind;
using kube::text_at;
using nlohmann::json;

/// `subject` names the primitive in messages.
void show_usage(const core::Usage& usage, const std::string& subject, Node& node) {
  auto& primitive = node.as<PrimitiveNode>();
  const std::string phase = std::exchange(node.state, usage.summary);
  // A primitive that grants nothing either opens for all waiters or fails. After that, its phase precedes the usage.
  const bool keeps_phase = node.kind()->mode != core::Mode::granted && (node.is_done || node.tone == Colour::bad);
  if (!keeps_phase) primitive.shown_phase.clear();
  primitive.used = usage.used;
  if (usage.has_limit()) primitive.capacity = usage.limit;
  if (node.state.empty() && usage.has_limit()) {
    node.state = fmt::format("{} of {} in use", usage.used, usage.limit);
  } else if (node.state.empty()) {
    node.state = fmt::format("{} in use", usage.used);
  }
  if (node.kind()->mode != core::Mode::granted) {
    if (keeps_phase) node.state = phase + ", " + node.state;
  } else if (usage.limit == 0 && !node.cause) {
    node.cause = Cause{not_granting_reason,
                       subject + " is paused: its limit is 0",
                       {owners_decision("If nobody has paused it on purpose, raise the limit",
                                        kubectl_command("edit", node.resource()))}};
  } else if (usage.is_over_limit()) {
    node.state += ", over the limit";
    node.tone = Colour::bad;
  }
}

Fix fix_for_failed_primitive(const std::string& home, const Node& node) {
  const KindDeclaration& kind = *node.kind();
  const ObjectRef& ref = node.ref;
  const auto* reset = command_for(kind, core::Action::reset);
  if (reset == nullptr)
    return safe_fix(
        fmt::format("{} does not open any more. Delete it, create it again, and repeat the work", label_in(home, ref)),
        kubectl_command("delete", node.resource()));
  return safe_fix(fmt::format("When the cause is fixed, let {} try again", subject_in(home, node)),
                  fmt::format("kondctl {} {} {} -n {}", kind.display_name(), reset->verb, shell_quoted(ref.name),
                              shell_quoted(ref.ns)));
}

std::optional<Cause> cause_in_status(const Snapshot& cluster, const Node& node, const json& object) {
  const std::string subject = subject_in(cluster.inventory.home(), node);
  const KindDeclaration& kind = *node.kind();
  const auto cause_from_status = [&](std::string reason, std::string_view verb, const std::string& message) {
    const char* advice = "Correct what the message names. Its status has more";
    if (reason == core::watches_exhausted)
      advice = "Other namespaces are the cause, so tell an administrator. Its status has more";
    return Cause{std::move(reason),
                 fmt::format("{} {}{}", subject, verb, after_colon(message)),
                 {hint(advice, status_command(node.ref))}};
  };
  if (!core::has_status(object))
    return Cause{core::no_operator_reason, "no operator has looked at " + subject,
                 /*fixes=*/{},
                 /*normal_until=*/time_at(object, "metadata.creationTimestamp").value_or(cluster.now) + reply_grace};
  if (const auto verdict = core::wait_verdict(object, kind.wait, {}); verdict.kind == Verdict::failed) {
    Cause failure = cause_from_status(failed_reason, "has failed", verdict.message);
    failure.fixes = {fix_for_failed_primitive(cluster.inventory.home(), node)};
    return failure;
  }
  if (const json* ready = condition_with(object, "Ready", "False")) {
    Cause cause =
        cause_from_status(kube::one_line(text_at(*ready, "reason")), "is not ready", text_at(*ready, "message"));
    if (cause.reason == forbidden_reason)
      cause.fixes = {
          hint("An administrator can let the operator read more types. For Deployments, Pods and Services that is the "
               "setting observe-workloads of the installation")};
    return cause;
  }
  if (const json* stalled = kind.closes ? condition_with(object, "Stalled", "True") : nullptr)
    return Cause{
        kube::one_line(text_at(*stalled, "reason")),
        fmt::format("{} is stalled{}", subject, after_colon(text_at(*stalled, "message"))),
        {owners_decision("If that is not on purpose, change the spec", kubectl_command("edit", node.resource()))}};
  for (const char* type : {core::holder_unreachable, core::holder_asked_back, core::controller_silent})
    if (const json* condition = condition_with(object, type, "True"))
      return cause_from_status(type, "warns", text_at(*condition, "message"));
  return std::nullopt;
}

Node primitive_node(const Snapshot& cluster, const KindDeclaration& kind, const ObjectRef& ref) {
  Node node{PrimitiveNode{&kind}, ref, id_of(ref)};
  if (const auto* facts = cluster.primitive_at(node)) {
    const json& object = *facts->primitive.object;
    const std::string phase = kube::one_line(core::shown_phase(object, kind));
    node.presence = Node::Presence::exists;
    node.as<PrimitiveNode>().shown_phase = phase;
    node.state = phase.empty() ? "has no status yet" : phase;
    node.tone = phase_colour(object, kind);
    auto pause = cause_of_pause(cluster, node);
    node.as<PrimitiveNode>().is_paused = pause.has_value();
    node.cause = cause_in_status(cluster, node, object);
    if (!node.cause) node.cause = std::move(pause);
    node.is_done = kind.mode != core::Mode::granted && is_open_for(cluster, node, /*round=*/0);
  } else if (const auto* others =
                 cluster.inventory.listing_of(Source::Content::primitives, kind.primitive_resource(), ref.ns)) {
    node.presence = Node::Presence::missing;
    node.state = "does not exist";
    node.tone = Colour::bad;
    node.cause = explain_missing_object(cluster, node, *others);
  } else {
    node.presence = Node::Presence::hidden;
    node.state = "you may not see it";
    node.cause = explain_hidden_object(cluster, node, kind.primitive_resource(), ref.ns);
  }
  return node;
}

}  // namespace

std::optional<Cause> cause_of_pause(const Snapshot& cluster, const Node& node) {
  const auto* facts = cluster.primitive_at(node);
  const auto pause = facts != nullptr ? present_pause(*node.kind(), facts->primitive, cluster.now) : std::nullopt;
  if (!pause) return std::nullopt;
  Cause cause{pause->reason,
              fmt::format("{} grants nothing, and is {}", subject_in(cluster.inventory.home(), node), pause->text)};
  if (pause->resume_command.empty()) return cause;
  if (cause.reason == core::paused_by_user)
    cause.fixes = {owners_decision("If the pause is no longer needed, end it", pause->resume_command)};
  else
    cause.fixes = {safe_fix("When the cause is fixed, end the pause", pause->resume_command)};
  return cause;
}

NodeId add_primitive(Graph& graph, const Snapshot& cluster, const KindDeclaration& kind,
                     const kube::NamespacedName& name) {
  const ObjectRef ref{kind.display_name(), name.ns, name.name};
  // A workload whose type has the name of this kind can have taken the id. Graph::add() then replaces that node.
  if (const auto known = graph.find(ref); known && graph.nodes[*known].kind() == &kind) return *known;
  return graph.add(primitive_node(cluster, kind, ref));
}

/// If the plugin states no usage, the message of the status is appended to the phase instead. A cause that the node
/// already has is kept.
Node with_usage(const Snapshot& cluster, Node node, const Result<core::Facts>& facts) {
  const std::string subject = subject_in(cluster.inventory.home(), node);
  if (facts && facts->usage.is_stated) {
    show_usage(facts->usage, subject, node);
  } else if (facts && !node.cause) {
    node.state +=
        after_colon(core::wait_verdict(*cluster.primitive_at(node)->primitive.object, node.kind()->wait, {}).message);
  } else if (!node.cause) {
    node.cause =
        Cause{.reason = plugin_failed_reason,
              .message = fmt::format("kondctl cannot describe {}{}", subject, after_colon(facts.error().detail)),
              .fixes = {hint("Check that kondctl has the operator's version of this plugin", "kondctl plugin list")},
              .begins_with_program = true};
  }
  return node;
}

bool is_open_for(const Snapshot& cluster, const Node& primitive, std::int64_t round) {
  const auto* facts = cluster.primitive_at(primitive);
  if (facts == nullptr) return false;
  const auto verdict = core::wait_verdict(*facts->primitive.object, primitive.kind()->wait,
                                          round > 0 ? core::Round{round} : std::nullopt);
  return verdict.kind == Verdict::served;
}

}  // namespace konductor::kondctl
