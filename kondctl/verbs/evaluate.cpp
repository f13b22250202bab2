#include "core/decision/description.hpp"
#include "jobs/workloads/workload_rows.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/evaluation_run.hpp"
#include "kondctl/client/missing_role.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/os/signals.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/wait/evaluation_machine.hpp"
#include "kondctl/why/graph/graph.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <set>
#include <string>

namespace konductor::kondctl {
namespace {

void say_how_to_allow(const EvaluationMachine& machine, Console& console) {
  std::set<std::string> said;  // one binding gives the rights of several types
  for (const auto& [target, right] : machine.missing_rights())
    for (const std::string& command : commands_to_observe(right, target.object_name))
      if (said.insert(command).second) console.note("to allow this: " + command);
}

/// Only a namespace that the user has typed can be misspelled.
void warn_of_unchecked_namespaces(const EvaluationMachine& machine, Session& session) {
  for (const std::string& ns : machine.unchecked_namespaces()) {
    if (ns == session.ns() && session.invocation.global.ns.empty()) continue;
    session.console.note(fmt::format(
        "warning: kondctl found no such object in namespace {}, and could not get that namespace to check its name",
        ns));
  }
}

/// Only the host can name the plugin that a wait lacks.
void warn_of_missing_kinds(Session& session, const nlohmann::json& spec, std::span<const core::KindDeclaration> kinds) {
  const PendingSignals signals(session.io.get_executor(), ending_signals);  // the wait knows how to end
  std::set<std::string> words;
  for (const core::Dependency& one : core::dependencies_in_spec(*session.invocation.kind, session.ns(), spec.dump())) {
    const std::string word = kube::in_lower_case(one.type) + (one.group.empty() ? "" : "." + one.group);
    const bool is_known = kind_named(kinds, word) != nullptr || builtin_type(word) ||
                          jobs::type_called(word, jobs::built_in_types()) != nullptr;
    if (!is_known && !word.empty()) words.insert(word);
  }
  if (words.empty()) return;
  const MissingKinds missing = find_missing_kinds(session, kinds);
  for (const std::string& word : words)
    if (const std::string lack = missing.sentence_about(word); !lack.empty())
      session.console.note(
          fmt::format("warning: {}. So it cannot ask the plugin when a wait is over. {}", lack, missing_plugin_advice));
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
    kind.facts.describe = [hang, describe = kind.facts.describe](const core::FactsQuestion& question) {
      auto facts = describe(question);
      if (!facts && facts.error().code == Errc::timeout) *hang = facts.error();
      return facts;
    };
  }
  return all;
}

}  // namespace

ExitCode evaluate(Session& session, std::span<const core::KindDeclaration> kinds) {
  const Invocation& invocation = session.invocation;
  if (!invocation.name.empty()) return wait(session);
  const auto asked = failing_after_hang(kinds);
  const core::KindDeclaration& kind = *kind_named(asked, invocation.kind->full_name());
  const nlohmann::json spec = compose_change(invocation.fields)["spec"];
  warn_of_missing_kinds(session, spec, kinds);
  EvaluationMachine machine(kind, session.ns(), spec, dialogue_settings(session),
                            {session.ready(), session.client->server_now()}, asked);
  const WaitOutcome outcome = EvaluationRun(session, machine).run();
  // This comes before the error, because `kubectl describe pod` may show only the first lines.
  if (outcome.code == ExitCode::refused) say_how_to_allow(machine, session.console);
  if (!outcome.message.empty()) session.console.error(outcome.message);
  if (outcome.code != ExitCode::done) return outcome.code;
  warn_of_unchecked_namespaces(machine, session);
  const Format format = invocation.global.output;
  if (format == Format::json || format == Format::yaml) {
    session.console.print(to_text({{"kind", kind.names.kind},
                                   {"namespace", session.ns()},
                                   {"phase", outcome.phase},
                                   {"served", outcome.served},
                                   {"message", outcome.words},
                                   {"status", machine.status()}},
                                  format));
  } else if (format != Format::name) {  // this result has no name to print
    session.console.print(outcome.phase + (outcome.words.empty() ? "" : ": " + outcome.words) + "\n");
  }
  return outcome.code;
}

}  // namespace konductor::kondctl
