#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/evaluation_driver.hpp"
#include "kondctl/os/signals.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/condition_wait.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

ExitCode evaluate(Session& session, std::span<const core::KindDeclaration> kinds) {
  const ActionOptions& options = session.options;
  if (!options.name.empty()) return wait(session);
  ConditionWait condition_wait(session, kinds);
  if (condition_wait.has_unknown_types()) {
    // A signal that arrives during the look-up stays pending, and the wait handles it later.
    const PendingSignals signals(session.io.get_executor(), fatal_signals());
    condition_wait.warn_of_missing_plugins(find_missing_kinds(session, kinds));
  }
  const WaitOutcome outcome = EvaluationDriver(session, condition_wait.machine()).run();
  condition_wait.report(outcome);
  if (outcome.code != ExitCode::done) return outcome.code;
  const Format format = session.global.output;
  if (is_structured(format)) {
    session.console.print(to_text({{"kind", options.kind->names.kind},
                                   {"namespace", session.ns()},
                                   {"phase", outcome.phase},
                                   {"served", outcome.served},
                                   {"message", outcome.phase_message},
                                   {"status", condition_wait.machine().status()}},
                                  format));
  } else if (format != Format::name) {  // this result has no name to print
    std::string line = outcome.phase;
    if (!outcome.phase_message.empty()) line += ": " + outcome.phase_message;
    session.console.print(line + "\n");
  }
  return outcome.code;
}

}  // namespace konductor::kondctl
