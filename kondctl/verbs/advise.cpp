#include "kondctl/client/missing_role.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/verbs/actions.hpp"

#include <algorithm>

namespace konductor::kondctl {
namespace {

bool has_reason(const Session& session, ErrorReason reason) {
  return std::ranges::count(session.console.causes(), reason, &ErrorCause::reason) > 0;
}

/// Returns the permission whose lack has caused an error. A command can do without others, such as watch.
std::optional<kube::MissingPermission> fatal_missing_right(const Session& session) {
  for (const ErrorCause& cause : session.console.causes())
    if (auto right = kube::missing_permission(cause)) return right;
  return std::nullopt;
}

/// Returns whether --timeout alone was given, and --wait would have made the command wait.
bool has_not_waited(const Session& session, ExitCode code) {
  const ActionOptions& typed = session.options;
  if (!typed.claim.timeout || typed.claim.wait || typed.claim.holding.stdio) return false;
  if (typed.action == core::Action::join) return code == ExitCode::done && !typed.kind->wait.open_phase.empty();
  return has_reason(session, ErrorReason::would_wait);  // --conflict-exit-code can make any code of this
}

}  // namespace

void advise(const Session& session, ExitCode code, std::span<const core::KindDeclaration> kinds, bool lists_all_kinds) {
  if (has_not_waited(session, code))
    session.console.note("did not wait, because --timeout does not imply --wait: give both");
  if (code == ExitCode::done) return;
  const auto right = fatal_missing_right(session);
  // A user without permissions in a namespace is refused there, even if it does not exist.
  const bool has_found_nothing =
      !session.command_exited && (code == ExitCode::no_such_object || (right && right->ns == session.options.name_ns));
  if (const auto note = kind_as_namespace(session.options); !note.empty() && has_found_nothing)
    session.console.error(note);
  if (session.withholds_credentials() &&
      (has_reason(session, ErrorReason::unauthenticated) || (right && is_anonymous(*right)))) {
    return session.console.note("the credentials of the kubeconfig are not sent to an http:// server: use https://");
  }
  if (const std::string advice = session.advice_on_pod(); !advice.empty()) session.console.error(advice);
  if (!right || session.is_misled_by_pod(*right)) return;
  if (is_anonymous(*right)) {
    return session.console.note("the API server got no credentials that it accepts: log in, or get a token");
  }
  // Several kinds may be missing. One role is for all of them.
  const auto kind = std::ranges::find_if(
      kinds, [&right](const auto& one) { return one.group == right->group && one.names.plural == right->resource; });
  if (lists_all_kinds && kind != kinds.end()) {
    const std::string command = allowing_command(*right, core::Action::list, *kind);
    if (!command.empty()) return session.console.note("to allow this: " + command, Topic::permission);
  }
  const std::string role = missing_role(*right, session.options.action, kinds);
  if (!role.empty())
    session.console.lines("an administrator can grant the missing right with `kubectl apply -f -` and this YAML:",
                          role);
}

}  // namespace konductor::kondctl
