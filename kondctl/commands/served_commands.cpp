#include "kondctl/commands/served_commands.hpp"

#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/stdio_flags.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_cached_commands = 256;

Error not_served(std::string why) {
  return {Errc::bad_config, std::move(why)};
}

/// After a success, invocation.if_action() is never null.
Result<void> check_served(const Invocation& invocation) {
  using core::Action;
  const ActionOptions* options = invocation.if_action();
  const Action action = options == nullptr ? Action::show : options->action;  // `show` is not served either
  const bool waits = action == Action::wait_for_phase || action == Action::evaluate;
  const bool takes_units = action == Action::acquire && options->kind->consumes();
  const bool is_served = action == Action::hold || action == Action::join || waits || takes_units;
  if (!is_served)
    return std::unexpected(not_served("serve has only `hold`, and the commands that take units, join or wait"));
  if (!options->user_command.empty())
    return std::unexpected(not_served("a call runs no command: leave out the words after --"));
  if (!options->with.empty())
    return std::unexpected(not_served("a call has no --with: use the field `with` of its line"));
  if (!invocation.global.kubeconfig.empty() || !invocation.global.context.empty())
    return std::unexpected(
        not_served("a call cannot choose its cluster: give --kubeconfig and --context to `kondctl serve`"));
  return {};
}

}  // namespace

ServedCommands::ServedCommands(std::span<const core::KindDeclaration> kinds, int parent, std::string participant)
    : kinds_(with_hold({kinds.begin(), kinds.end()})), parent_(parent), participant_(std::move(participant)) {}

Result<Invocation> ServedCommands::parse(const BeginCall& call) {
  auto main = parse_one(call.args);
  if (!main) return main;
  if (call.with.size() > max_with_claims)
    return std::unexpected(
        not_served(fmt::format("the call has {} more claims, and the limit is {}", call.with.size(), max_with_claims)));
  for (const std::vector<std::string>& args : call.with) {
    auto other = parse_one(args);
    if (!other) return other;
    ActionOptions& first = *main->if_action();
    ActionOptions& added = *other->if_action();
    if (first.action != core::Action::hold || added.action != core::Action::hold)
      return std::unexpected(not_served("only the claims of `hold` can be held together"));
    if (other->global.ns != main->global.ns || added.claim.holder != first.claim.holder ||
        added.claim.slot != first.claim.slot)
      return std::unexpected(
          not_served("claims that are held together need the same --namespace, --holder and --slot"));
    // The main command line decides for all claims whether they wait.
    added.claim.wait = first.claim.wait;
    first.with.push_back(std::move(added));
  }
  return main;
}

Result<Invocation> ServedCommands::parse_one(const std::vector<std::string>& args) {
  if (const auto found = cache_.find(args); found != cache_.end()) return found->second;
  if (args.size() < 2) return std::unexpected(not_served("args must begin with a kind and a command"));
  std::vector<std::string> words = args;
  // A served `hold` works as `hold --stdio` does: it holds the claim for the parent process, and reports to it.
  if (args[1] == "hold") words.emplace_back("--stdio");
  if (args[1] == "hold" && parent_ > 0) words.push_back(fmt::format("--parent-pid={}", parent_));
  const core::KindDeclaration* kind = kind_named(kinds_, args[0]);
  CommandLine line = parse_command_line(words, kind == nullptr ? kinds() : std::span(kind, 1), participant_);
  if (const auto* early_exit = std::get_if<EarlyExit>(&line))
    return std::unexpected(
        not_served(early_exit->code == ExitCode::usage ? early_exit->message : "serve prints no help"));
  auto& invocation = std::get<Invocation>(line);
  if (const auto ok = check_served(invocation); !ok) return std::unexpected(ok.error());
  HoldingOptions& holding = invocation.if_action()->claim.holding;
  // The other verbs report to the parent too, although their command lines have no --stdio.
  holding.stdio = true;
  holding.is_served = true;
  if (cache_.size() == max_cached_commands) cache_.clear();
  return cache_.emplace(args, std::move(invocation)).first->second;
}

}  // namespace konductor::kondctl
