#include "kondctl/acquire/claim_words.hpp"
#include "kondctl/client/missing_role.hpp"
#include "kondctl/commands/typed_names.hpp"
#include "kondctl/verbs/actions.hpp"

#include <algorithm>

namespace konductor::kondctl {
namespace {

/// Returns whether --timeout alone was given, and --wait would have made the command wait.
bool has_not_waited(const Session& session, ExitCode code) {
  const Invocation& typed = session.invocation;
  if (!typed.claim.timeout || typed.claim.wait || typed.claim.holding.stdio) return false;
  if (typed.action == core::Action::join) return code == ExitCode::done && !typed.kind->wait.open_phase.empty();
  return session.console.has_said(wait_hint);  // --conflict-exit-code can make any code of this
}

/// A user without rights in a namespace is refused there, even if it does not exist.
bool has_found_nothing(const Session& session, ExitCode code) {
  return !session.command_exited &&
         (code == ExitCode::no_such_object ||
          session.console.has_said("in the namespace \"" + session.invocation.name_ns + '"'));
}

}  // namespace

void advise(const Session& session, ExitCode code, std::span<const core::KindDeclaration> kinds) {
  if (has_not_waited(session, code))
    session.console.note("did not wait, because --timeout does not imply --wait: give both");
  if (code == ExitCode::done) return;
  if (const auto note = kind_as_namespace(session.invocation); !note.empty() && has_found_nothing(session, code))
    session.console.error(note);
  if (session.withholds_credentials() &&
      (session.console.has_said("unauthorized") || session.console.has_said("system:anonymous"))) {
    return session.console.note("the credentials of the kubeconfig are not sent to an http:// server: use https://");
  }
  if (const std::string advice = session.advice_on_pod(); !advice.empty()) session.console.error(advice);
  const auto was_why = [&session](const auto& refused) {
    return session.console.has_said("allows " + refused.second.verb + " on " + refused.second.resource);
  };
  const auto found = std::ranges::find_if(session.missing_rights(), was_why);
  if (found == session.missing_rights().end() || session.is_misled_by_pod(found->second)) return;
  if (is_nobody(found->second)) {
    return session.console.note("the API server got no credentials that it accepts: log in, or get a token");
  }
  // Several kinds may be missing. One role is for all of them.
  const auto kind = std::ranges::find_if(kinds, [&found](const auto& one) {
    return one.group == found->second.group && one.names.plural == found->second.resource;
  });
  if (session.invocation.purpose == Invocation::Purpose::overview && kind != kinds.end()) {
    const std::string command = allowing_command(found->second, core::Action::list, *kind);
    if (!command.empty()) return session.console.note("to allow this: " + command, Topic::permission);
  }
  const std::string role = missing_role(found->second, session.invocation.action, kinds);
  if (!role.empty())
    session.console.lines("an administrator can grant the missing right with `kubectl apply -f -` and this YAML:",
                          role);
}

}  // namespace konductor::kondctl
