#include "kondctl/client/missing_role.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/verbs/actions.hpp"

#include <algorithm>

namespace konductor::kondctl {
namespace {

bool has_reason(const Session& session, ErrorReason reason) {
  return std::ranges::contains(session.console.causes(), reason, &ErrorCause::reason);
}

/// Returns the missing permission that has caused an error. A command can do without some others, such as watch.
std::optional<kube::MissingPermission> fatal_missing_permission(const Session& session) {
  for (const ErrorCause& cause : session.console.causes())
    if (auto permission = kube::missing_permission(cause)) return permission;
  return std::nullopt;
}

/// Returns whether --timeout alone was given, and --wait would have made the command wait.
bool has_not_waited(const Session& session, ExitCode code) {
  const ActionOptions& options = session.options;
  // With --stdio the caller is a program, such as an SDK, and gets no such hint.
  if (!options.claim.timeout || options.claim.wait || options.claim.holding.stdio) return false;
  // Joining succeeds at once. Only a kind that opens later has something to wait for.
  if (options.action == core::Action::join) return code == ExitCode::done && !options.kind->wait.open_phase.empty();
  return has_reason(session, ErrorReason::would_wait);  // --conflict-exit-code may have replaced `code`
}

}  // namespace

// Credentials come first, then the Pod's identity, then RBAC: a role would not help if one of the first two is wrong.
void advise(const Session& session, ExitCode code, std::span<const core::KindDeclaration> kinds, bool lists_all_kinds) {
  if (has_not_waited(session, code))
    session.console.note("did not wait, because --timeout does not imply --wait: give both");
  if (code == ExitCode::done) return;
  const auto permission = fatal_missing_permission(session);
  // The user may have written KIND/NAME for NAMESPACE/NAME. That gives NotFound, or Forbidden in that "namespace".
  const bool is_forbidden_there = permission && permission->ns == session.options.name_ns;
  const bool has_found_nothing = !session.command_exited && (code == ExitCode::no_such_object || is_forbidden_there);
  if (const auto note = kind_as_namespace(session.options); !note.empty() && has_found_nothing)
    session.console.error(note);
  const bool lacks_credentials =
      has_reason(session, ErrorReason::unauthenticated) || (permission && is_anonymous(*permission));
  if (session.withholds_credentials() && lacks_credentials)
    return session.console.note("the credentials of the kubeconfig are not sent to an http:// server: use https://");
  if (const std::string advice = session.advice_on_pod(); !advice.empty()) session.console.error(advice);
  if (!permission || session.is_wrong_pod_namespace(*permission)) return;
  if (is_anonymous(*permission))
    return session.console.note("the API server got no credentials that it accepts: log in, or get a token");
  // `status` may be refused for several kinds, and one ClusterRole covers them all.
  const auto kind = std::ranges::find_if(kinds, [&permission](const auto& candidate) {
    return candidate.group == permission->group && candidate.names.plural == permission->resource;
  });
  if (lists_all_kinds && kind != kinds.end()) {
    const std::string command = allowing_command(*permission, core::Action::list, *kind);
    if (!command.empty()) return session.console.note("to allow this: " + command, Topic::permission);
  }
  const std::string role = missing_role(*permission, session.options.action, kinds);
  if (!role.empty())
    session.console.lines("an administrator can grant the missing permission with `kubectl apply -f -` and this YAML:",
                          role);
}

}  // namespace konductor::kondctl
