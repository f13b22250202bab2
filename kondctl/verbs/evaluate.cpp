// The wait verb of a kind that observes other objects. With a name it waits for that primitive. Without one, kondctl
// itself evaluates the conditions that the flags describe. evaluate() is declared in actions.hpp.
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
  // A condition may name a kind that the cluster has, but whose plugin this kondctl lacks. The user gets a warning.
  if (condition_wait.has_unknown_types()) {
    // This object blocks the signals during the look-up. A signal stays pending, and the wait handles it later.
    const PendingSignals signals(session.io.get_executor(), fatal_signals());
    condition_wait.warn_of_missing_plugins(find_missing_kinds(session, kinds));
  }
  const WaitOutcome outcome = EvaluationDriver(session, condition_wait.machine()).run();
  condition_wait.report(outcome);  // prints errors and warnings, but not the result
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
