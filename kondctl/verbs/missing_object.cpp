#include "kondctl/verbs/missing_object.hpp"

#include "core/model/command_roles.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/why/graph/wording.hpp"
#include "kube/os/clock.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <vector>

namespace konductor::kondctl {
namespace {

kube::NamespacedName primitive_of(const ActionOptions& target, const Session& session) {
  return {target.name_ns.value_or(session.ns()), target.name};
}

/// Returns whether the command has failed because a primitive in the namespace of `target` does not exist.
bool has_missed_primitive(const Session& session, const ActionOptions& target, ExitCode code) {
  using core::Action;
  if (target.kind == nullptr || target.name.empty() || session.command_exited) return false;
  // A command that waits for a missing primitive ends with timed_out.
  if (code != ExitCode::no_such_object && code != ExitCode::timed_out) return false;
  // These actions need no object but the primitive.
  if (target.action == Action::show || target.action == Action::set || target.action == Action::reset ||
      target.action == Action::pause || target.action == Action::resume)
    return code == ExitCode::no_such_object;
  // A primitive in another namespace may exist, but not allow claims from the claim's namespace. The error's cause then
  // names the claim's namespace, and so does not match here.
  const std::string ns = primitive_of(target, session).ns;
  return std::ranges::any_of(session.console.causes(), [&ns](const ErrorCause& cause) {
    return cause.reason == ErrorReason::primitive_not_found && cause.ns == ns;
  });
}

/// Keeps the targets whose primitive the API server does not find. This needs a session of its own, because the event
/// loop of the command's session still has handlers that refer to the finished command.
void keep_missing(std::vector<const ActionOptions*>& targets, const Session& session) {
  Console silent([](const Note&) {}, session.global);
  const auto fresh = Session::open(session.global, no_action, silent, kube::mono_now(), Session::Prompts::never);
  if (!fresh) return targets.clear();
  std::erase_if(targets, [&](const ActionOptions* target) {
    const auto request = kube::get(target->kind->primitive_resource(), primitive_of(*target, session));
    const auto object = send_once(**fresh, request, "get");
    return object || object.error().code != Errc::not_found;
  });
}

}  // namespace

std::string create_command(const core::KindDeclaration& kind, const kube::NamespacedName& name,
                           const GlobalOptions& global) {
  const core::CommandDeclaration* create = core::command_for(kind, core::Action::create);
  if (create == nullptr) return {};
  std::string line = fmt::format("kondctl {} {} {} -n {}", kind.display_name(), create->verb, shell_quoted(name.name),
                                 shell_quoted(name.ns));
  if (!global.kubeconfig.empty()) line += " --kubeconfig " + shell_quoted(global.kubeconfig);
  if (!global.context.empty()) line += " --context " + shell_quoted(global.context);
  for (const core::FlagDeclaration& flag : create->flags) {
    if (!flag.required) continue;
    line += " --" + flag.name;
    if (flag.type != core::ValueType::boolean) line += " " + (flag.placeholder.empty() ? "VALUE" : flag.placeholder);
  }
  return line;
}

void advise_on_missing_objects(const Session& session, ExitCode code) {
  if (session.global.quiet) return;
  std::vector<const ActionOptions*> targets{&session.options};
  for (const ActionOptions& other : session.options.with) targets.push_back(&other);
  // If NAMESPACE/NAME looks like KIND/NAME, kind_as_namespace() has a hint about that, and `create` is not suggested.
  std::erase_if(targets, [&](const ActionOptions* target) {
    return !has_missed_primitive(session, *target, code) || !kind_as_namespace(*target).empty();
  });
  // With --with, the cause does not say which of the primitives is missing.
  if (!targets.empty() && !session.options.with.empty()) keep_missing(targets, session);
  for (const ActionOptions* target : targets) {
    const std::string command = create_command(*target->kind, primitive_of(*target, session), session.global);
    if (command.empty()) continue;
    const char* const caution = target->kind->closes ? ". Without further flags it may be open at once" : "";
    session.console.note(fmt::format("if the name and the namespace are correct, create it: `{}`{}", command, caution));
  }
}

}  // namespace konductor::kondctl
