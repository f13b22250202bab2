#include "kondctl/verbs/condition_wait.hpp"

#include "core/decision/description.hpp"
#include "jobs/workloads/workload_rows.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/client/missing_role.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/why/graph/graph.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

void say_how_to_allow(const EvaluationMachine& machine, Console& console) {
  std::set<std::string> said;  // one binding gives the rights of several types
  for (const auto& [target, right] : machine.missing_permissions())
    for (const std::string& command : commands_to_observe(right, target.object_name))
      if (said.insert(command).second) console.note("to allow this: " + command, Topic::permission);
}

/// Only a namespace that the user has typed can be misspelled.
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

std::set<std::string> unknown_types_of(const Session& session, std::span<const core::KindDeclaration> kinds) {
  std::set<std::string> words;
  for (const core::DependencyStatus& one :
       core::dependencies_in_spec(*session.options.kind, session.ns(), evaluated_spec(session).dump())) {
    const std::string word = kube::in_lower_case(one.type) + (one.group.empty() ? "" : "." + one.group);
    const bool is_known = kind_named(kinds, word) != nullptr || builtin_type(word) ||
                          jobs::find_workload_type(word, jobs::built_in_types()) != nullptr;
    if (!is_known && !word.empty()) words.insert(word);
  }
  return words;
}

/// A kind whose `describe` hangs is not asked again, so a wait for it could never end. Returns the kinds, changed so
/// that all later decisions fail then.
std::vector<core::KindDeclaration> failing_after_hang(std::span<const core::KindDeclaration> kinds) {
  const auto hang = std::make_shared<std::optional<Error>>();
  std::vector<core::KindDeclaration> all(kinds.begin(), kinds.end());
  for (core::KindDeclaration& kind : all) {
    kind.decide = [hang, decide = kind.decide](const core::Observation& seen) {
      return *hang ? Result<core::Plan>(**hang) : decide(seen);
    };
    if (!kind.facts.describe) continue;
    kind.facts.describe = [hang, describe = kind.facts.describe](const core::FactsInput& question) {
      auto facts = describe(question);
      if (!facts && facts.error().code == Errc::timeout) *hang = facts.error();
      return facts;
    };
  }
  return all;
}

}  // namespace

Evaluation::Evaluation(Session& session, std::span<const core::KindDeclaration> kinds)
    : session_(session),
      kinds_(failing_after_hang(kinds)),
      unknown_types_(unknown_types_of(session, kinds)),
      machine_(*kind_named(kinds_, session.options.kind->full_name()), session.ns(), evaluated_spec(session),
               session.machine_settings(), {session.ready(), session.client->server_now()}, kinds_) {}

void Evaluation::warn_of(const MissingKinds& missing) {
  for (const std::string& word : unknown_types_)
    if (const std::string lack = missing.sentence_about(word); !lack.empty())
      session_.console.note(
          fmt::format("warning: {}. So it cannot ask the plugin when a wait is over. {}", lack, missing_plugin_advice),
          Topic::setup);
}

void Evaluation::report(const WaitOutcome& outcome) {
  // This comes before the error, because `kubectl describe pod` may show only the first lines.
  if (outcome.code == ExitCode::refused) say_how_to_allow(machine_, session_.console);
  if (!outcome.message.empty()) session_.console.error(outcome.message, outcome.cause);
  if (outcome.code == ExitCode::done) warn_of_unchecked_namespaces(machine_, session_);
}

}  // namespace konductor::kondctl
