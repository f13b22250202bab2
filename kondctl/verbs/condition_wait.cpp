#include "kondctl/verbs/condition_wait.hpp"

#include "core/decision/description.hpp"
#include "jobs/workloads/workload_rows.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/client/missing_role.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/why/graph/graph.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

void print_permission_fixes(const EvaluationMachine& machine, Console& console) {
  std::set<std::string> printed;  // one binding may grant the permissions for several types
  for (const auto& [target, permission] : machine.missing_permissions())
    for (const std::string& command : commands_to_observe(permission, target.object_name))
      if (printed.insert(command).second) console.note("to allow this: " + command, Topic::permission);
}

/// Warns of each namespace whose existence kondctl could not check. It skips the default namespace, because only a
/// namespace that the user gave can be misspelled.
void warn_of_unchecked_namespaces(const EvaluationMachine& machine, Session& session) {
  for (const std::string& ns : machine.unchecked_namespaces()) {
    if (ns == session.ns() && session.global.ns.empty()) continue;
    session.console.note(
        fmt::format(
            "warning: kondctl found no such object in namespace {}, and could not get that namespace to check its name",
            ns),
        Topic::setup);
  }
}

nlohmann::json evaluated_spec(const Session& session) {
  return compose_change(session.options.fields)["spec"];
}

/// Returns the types in the conditions that are neither a loaded kind nor a built-in type of workload.
std::set<std::string> unknown_types_of(const Session& session, std::span<const core::KindDeclaration> kinds) {
  std::set<std::string> types;
  for (const core::DependencyStatus& dependency :
       core::dependencies_in_spec(*session.options.kind, session.ns(), evaluated_spec(session).dump())) {
    const std::string type =
        kube::in_lower_case(dependency.type) + (dependency.group.empty() ? "" : "." + dependency.group);
    const bool is_known = kind_named(kinds, type) != nullptr || builtin_type(type) ||
                          jobs::find_workload_type(type, jobs::built_in_types()) != nullptr;
    if (!is_known && !type.empty()) types.insert(type);
  }
  return types;
}

/// If a condition names a primitive, kondctl asks the function `describe` of that primitive's plugin whether it is met.
/// A plugin that has hung in `describe` is not called again, so a wait for one of its objects would never end. Returns
/// copies of the kinds in which such a timeout makes every later `decide` fail, which ends the wait.
std::vector<core::KindDeclaration> failing_after_hang(std::span<const core::KindDeclaration> kinds) {
  const auto hang = std::make_shared<std::optional<Error>>();  // the timeout; all copies share it
  std::vector<core::KindDeclaration> all(kinds.begin(), kinds.end());
  for (core::KindDeclaration& kind : all) {
    kind.decide = [hang, decide = kind.decide](const core::Observation& observation) {
      return *hang ? std::unexpected(**hang) : decide(observation);
    };
    if (!kind.facts.describe) continue;
    kind.facts.describe = [hang, describe = kind.facts.describe](const core::FactsInput& input) {
      auto facts = describe(input);
      if (!facts && facts.error().code == Errc::timeout) *hang = facts.error();
      return facts;
    };
  }
  return all;
}

}  // namespace

ConditionWait::ConditionWait(Session& session, std::span<const core::KindDeclaration> kinds)
    : session_(session),
      kinds_(failing_after_hang(kinds)),
      unknown_types_(unknown_types_of(session, kinds)),
      machine_(*kind_named(kinds_, session.options.kind->full_name()), session.ns(), evaluated_spec(session),
               session.machine_settings(), {session.ready_at(), session.client->server_now()}, kinds_) {}

void ConditionWait::warn_of_missing_plugins(const MissingKinds& missing) {
  for (const std::string& type : unknown_types_)
    if (const auto message = missing.find_message_about(type))
      session_.console.note(fmt::format("warning: {}. So it cannot ask the plugin when a wait is over. {}", *message,
                                        missing_plugin_advice),
                            Topic::setup);
}

void ConditionWait::report(const WaitOutcome& outcome) {
  // This comes before the error, because `kubectl describe pod` may show only the first lines.
  if (outcome.code == ExitCode::refused) print_permission_fixes(machine_, session_.console);
  if (!outcome.message.empty()) session_.console.error(outcome.message, outcome.cause);
  if (outcome.code == ExitCode::done) warn_of_unchecked_namespaces(machine_, session_);
}

}  // namespace konductor::kondctl
