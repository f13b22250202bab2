#include "kondctl/client/call.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/wait_request.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

ExitCode wait(Session& session) {
  const WaitRequest request = wish_to_wait(session);
  const WaitOutcome outcome = drive(session, WaitMachine(request, dialogue_settings(session), session.ready()));
  if (outcome.code != ExitCode::done) return outcome.code;
  const Format format = session.global.output;
  if (format == Format::json || format == Format::yaml) {
    session.console.print(to_text(ending_as_json(request, outcome), format));
  } else if (format == Format::name) {
    session.console.print(resource_line(request.kind->names.singular, request.kind->group, request.primitive.name));
  } else {
    session.console.print(ending(request, outcome) + "\n");
  }
  return outcome.code;
}

}  // namespace konductor::kondctl
