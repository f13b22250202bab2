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

constexpr std::size_t most_known = 256;

Error not_served(std::string why) {
  return {Errc::bad_config, std::move(why)};
}

Result<void> check_served(const Invocation& invocation) {
  using core::Action;
  const Action action = invocation.action;
  const bool is_served = invocation.purpose == Invocation::Purpose::action &&
                         (action == Action::hold || action == Action::join || action == Action::wait_for_phase ||
                          action == Action::evaluate || (action == Action::acquire && invocation.kind->consumes()));
  if (!is_served) return not_served("serve has only `hold`, and the commands that take units, join or wait");
  if (!invocation.words.empty()) return not_served("a call runs no command: leave out the words after --");
  if (!invocation.with.empty()) return not_served("a call has no --with: use the field `with` of its line");
  if (!invocation.global.kubeconfig.empty() || !invocation.global.context.empty())
    return not_served("a call cannot choose its cluster: give --kubeconfig and --context to `kondctl serve`");
  return {};
}

}  // namespace

ServedCommands::ServedCommands(std::span<const core::KindDeclaration> kinds, int parent, std::string participant)
    : kinds_(with_hold({kinds.begin(), kinds.end()})), parent_(parent), participant_(std::move(participant)) {}

Result<Invocation> ServedCommands::parse(const BeginCall& call) {
  auto main = parse_one(call.args);
  if (!main) return main;
  if (call.with.size() > max_with_claims)
    return not_served(
        fmt::format("the call has {} more claims, and the limit is {}", call.with.size(), max_with_claims));
  for (const std::vector<std::string>& args : call.with) {
    auto other = parse_one(args);
    if (!other) return other;
    if (main->action != core::Action::hold || other->action != core::Action::hold)
      return not_served("only the claims of `hold` can be held together");
    if (other->global.ns != main->global.ns || other->claim.holder != main->claim.holder ||
        other->claim.slot != main->claim.slot)
      return not_served("claims that are held together need the same --namespace, --holder and --slot");
    other->claim.wait = main->claim.wait;
    main->with.push_back(std::move(*other));
  }
  return main;
}

Result<Invocation> ServedCommands::parse_one(const std::vector<std::string>& args) {
  if (const auto found = known_.find(args); found != known_.end()) return found->second;
  if (args.size() < 2) return not_served("args must begin with a kind and a command");
  std::vector<std::string> words = args;
  if (args[1] == "hold") words.emplace_back("--stdio");
  if (args[1] == "hold" && parent_ > 0) words.push_back(fmt::format("--parent-pid={}", parent_));
  const core::KindDeclaration* kind = kind_named(kinds_, args[0]);
  CommandLine line = parse_command_line(words, kind == nullptr ? kinds() : std::span(kind, 1), participant_);
  if (const auto* early_exit = std::get_if<EarlyExit>(&line))
    return not_served(early_exit->code == ExitCode::usage ? why_refused(*early_exit) : "serve prints no help");
  auto& invocation = std::get<Invocation>(line);
  if (const auto ok = check_served(invocation); !ok) return ok.error();
  invocation.claim.holding.stdio = invocation.claim.holding.is_served = true;
  if (known_.size() == most_known) known_.clear();
  return known_.emplace(args, std::move(invocation)).first->second;
}

}  // namespace konductor::kondctl
