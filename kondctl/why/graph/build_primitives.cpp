// The nodes of primitives: how full they are, and what their status complains of.
#include "core/decision/holder_reach.hpp"
#include "core/model/readiness.hpp"
#include "core/model/wait_verdict.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/builder.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <charconv>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;
using kube::text_at;
using nlohmann::json;
using Verdict = core::WaitVerdict::Kind;

/// Finds the column of the kind that reads "3/10", and takes the node's progress from it.
void read_progress(const json& object, Node& node) {
  for (const core::ColumnDeclaration& column : node.kind->columns) {
    const json* value = column.place == core::Place::primitive ? kube::find_column(object, column.json_path) : nullptr;
    if (value == nullptr) continue;
    const std::string& text = text_at(*value, "");
    const char* end = text.data() + text.size();
    std::int64_t done = 0;
    std::int64_t all = 0;
    const auto [slash, no_number] = std::from_chars(text.data(), end, done);
    if (no_number != std::errc{} || slash == end || *slash != '/' ||
        std::from_chars(slash + 1, end, all).ec != std::errc{})
      continue;
    node.used = done;
    node.capacity = all;
    node.state = fmt::format("{} of {} {}", done, all, kube::in_lower_case(column.name));
    return;
  }
}

/// Returns "limit 10, per 1m": the kind's usual columns that show the spec.
std::string settings_of(const json& object, const KindDeclaration& kind) {
  std::string words;
  for (const core::ColumnDeclaration& column : kind.columns) {
    if (column.place != core::Place::primitive || column.priority != 0 || !column.json_path.starts_with(".spec."))
      continue;
    if (const std::string value = cell(object, column, {}); !value.empty())
      words += (words.empty() ? "" : ", ") + kube::in_lower_case(column.name) + " " + value;
  }
  return words;
}

/// The limit is what `kubectl scale` shows. Without that, the status may count what is in use and what is available.
std::optional<std::int64_t> capacity_of(const json& object, const KindDeclaration& kind) {
  if (kind.scales()) return kube::integer_at(object, kind.scale.spec);
  const auto used = kube::integer_at(object, "status.inUse");
  const auto available = kube::integer_at(object, "status.available");
  std::int64_t sum = 0;
  if (!used || !available || __builtin_add_overflow(*used, *available, &sum)) return std::nullopt;
  return sum;
}

}  // namespace

NodeId GraphBuilder::primitive(const KindDeclaration& kind, const kube::NamespacedName& name) {
  const ObjectRef ref{kind.word(), name.ns, name.name};
  const auto [id, is_new] = add_node(Node::Role::primitive, ref, id_of(ref));
  if (!is_new && graph_.nodes[id].kind == &kind) return id;
  Node& node = graph_.nodes[id];
  node.role = Node::Role::primitive;
  node.kind = &kind;
  const auto* listing = inventory_.listing_of(Source::Of::primitives, kind.primitive_resource(), name.ns);
  if (listing == nullptr) {
    node.presence = Node::Presence::hidden;
    node.state = "you may not see it";
    node.cause = hidden(id, kind.primitive_resource(), name.ns);
  } else if (const auto found = listing->objects().find(name); found == listing->objects().end()) {
    node.presence = Node::Presence::missing;
    node.state = "does not exist";
    node.tone = Colour::bad;
    node.cause = not_found(id, *listing);
  } else {
    describe_primitive(id, std::get<PrimitiveFacts>(found->second));
  }
  return id;
}

bool GraphBuilder::lets_pass(NodeId primitive, std::int64_t round) const {
  const auto facts = primitives_.find(primitive);
  if (facts == primitives_.end()) return false;
  const auto verdict = core::wait_verdict(*facts->second->primitive.object, graph_.nodes[primitive].kind->wait,
                                          round > 0 ? core::Round{round} : std::nullopt);
  return verdict.kind == Verdict::served;
}

void GraphBuilder::describe_primitive(NodeId id, const PrimitiveFacts& facts) {
  primitives_.emplace(id, &facts);
  const json& object = *facts.primitive.object;
  Node& node = graph_.nodes[id];
  const KindDeclaration& kind = *node.kind;
  const std::string phase = kube::one_line(core::shown_phase(object, kind));
  node.presence = Node::Presence::exists;
  node.tone = colour_of(object, kind);
  node.cause = cause_in_status(id, object);
  node.state = phase.empty() ? "has no status yet" : phase;
  if (kind.mode != core::Mode::granted) {
    node.is_done = lets_pass(id, 0);
    read_progress(object, node);
    if (node.capacity && (node.is_done || node.tone == Colour::bad)) node.state = phase + ", " + node.state;
    if (!node.capacity && !node.cause) node.state += after_colon(core::wait_verdict(object, kind.wait, {}).words);
  } else if (!kind.consumes()) {
    node.capacity = capacity_of(object, kind);
  } else if (const std::string settings = settings_of(object, kind); !settings.empty()) {
    node.state = settings;
  }
  if (node.cause || kind.mode != core::Mode::granted || capacity_of(object, kind) != 0) return;
  node.cause = Cause{"NotGranting", graph_.subject(id) + " is paused: its limit is 0",
                     fmt::format("Raise the limit, if nobody has paused it on purpose: kubectl edit {} {} -n {}",
                                 kube::to_string(kind.primitive_resource()), node.ref.name, node.ref.ns)};
}

std::optional<Cause> GraphBuilder::cause_in_status(NodeId id, const json& object) const {
  const KindDeclaration& kind = *graph_.nodes[id].kind;
  const auto complaint = [&](std::string reason, std::string_view verb, const std::string& message) {
    return Cause{std::move(reason), fmt::format("{} {}{}", graph_.subject(id), verb, after_colon(message)),
                 "Correct what the message names. Its status has more: " + status_command(graph_.nodes[id].ref)};
  };
  if (!core::has_status(object)) {
    return Cause{"NoOperator",
                 "no operator has looked at " + graph_.subject(id),
                 {},
                 time_at(object, "metadata.creationTimestamp").value_or(now_) + usual_silence};
  }
  if (const auto verdict = core::wait_verdict(object, kind.wait, {}); verdict.kind == Verdict::failed) {
    Cause failure = complaint("Failed", "has failed", verdict.words);
    const auto* reset = command_for(kind, core::Action::reset);
    const ObjectRef& ref = graph_.nodes[id].ref;
    failure.advice = reset == nullptr ? "It does not open any more. Delete it, create it again, and repeat the work."
                                      : fmt::format("Fix the cause, and then let it try again: kondctl {} {} {} -n {}",
                                                    kind.word(), reset->verb, ref.name, ref.ns);
    return failure;
  }
  if (const json* ready = condition_with(object, "Ready", "False")) {
    Cause cause = complaint(kube::one_line(text_at(*ready, "reason")), "is not ready", text_at(*ready, "message"));
    if (cause.reason == "Forbidden")
      cause.advice =
          "An administrator can let the operator read more types. For Deployments, Pods and Services that is the "
          "setting observe-workloads of the installation.";
    return cause;
  }
  for (const char* type : {core::holder_unreachable, core::holder_asked_back, core::controller_silent})
    if (const json* said = condition_with(object, type, "True"))
      return complaint(type, "warns", text_at(*said, "message"));
  return std::nullopt;
}

}  // namespace konductor::kondctl
