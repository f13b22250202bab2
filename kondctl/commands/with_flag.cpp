#include "kondctl/commands/with_flag.hpp"

#include "core/model/acquisition_order.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iterator>
#include <utility>

// An item of --with is KIND/NAME[=UNITS], and may be followed by flags of that kind, after commas. options_for()
// rewrites the item as a command line of its own, and passes that line to kondctl's ordinary parser.

namespace konductor::kondctl {
namespace {

using core::Action;
using core::CommandDeclaration;
using core::KindDeclaration;

Error invalid_claim(std::string why) {
  return {Errc::bad_config, std::move(why)};
}

const CommandDeclaration* command_to_run(const KindDeclaration& kind) {
  return kind.mode == core::Mode::granted ? command_for(kind, Action::run) : nullptr;
}

/// Returns "--FLAG=VALUE". Only the plugin's flags are allowed, because built-in flags apply to all claims alike.
Result<std::string> declared_flag_argument(const core::ListedOption& option, const CommandDeclaration& command) {
  std::vector<std::string> names;
  for (const core::FlagDeclaration& flag : command.flags) {
    const bool is_switch = flag.type == core::ValueType::boolean;
    if (flag.name == option.flag.name && (option.flag.value || is_switch))
      return fmt::format("--{}={}", flag.name, option.flag.value.value_or("true"));
    names.push_back(flag.name + (is_switch ? "" : "=VALUE"));
  }
  const std::string allowed_flags = names.empty() ? "it has none" : fmt::to_string(fmt::join(names, ", "));
  return std::unexpected(invalid_claim(fmt::format("after a comma comes KIND/NAME or a flag of this kind ({}), not {}",
                                                   allowed_flags, kube::quoted(option.text))));
}

}  // namespace

std::vector<core::ListedClaim> claims_in_flag(std::string_view value, std::span<const KindDeclaration> kinds) {
  std::vector<std::string> words;
  while (words.empty() || !kube::trimmed(value).empty()) {
    words.emplace_back(value.substr(0, value.find(',')));
    value.remove_prefix(std::min(words.back().size() + 1, value.size()));
  }
  return core::parse_claim_list(words, kinds);
}

Result<ActionOptions> options_for(const core::ListedClaim& claim, std::span<const KindDeclaration> kinds,
                                  const ClaimFlag& syntax) {
  if (claim.kind == nullptr || syntax.command_of(*claim.kind) == nullptr) {
    std::vector<std::string> names;
    for (const KindDeclaration& kind : kinds)
      if (syntax.command_of(kind) != nullptr) names.push_back(kind.display_name());
    return std::unexpected(invalid_claim(fmt::format("write KIND/NAME or KIND/NAME=UNITS, with a kind {}: {}",
                                                     syntax.which_kinds, fmt::join(names, ", "))));
  }
  if (claim.path.empty() || claim.path.starts_with('-'))
    return std::unexpected(invalid_claim("the name is missing, or begins with a dash"));
  const CommandDeclaration& command = *syntax.command_of(*claim.kind);
  std::vector<std::string> words = {claim.kind->display_name(), command.verb, claim.path};
  if (claim.units) {
    const auto* flag = command.flag_for("spec." + claim.kind->units_field);
    if (flag == nullptr) return std::unexpected(invalid_claim("this kind has no units"));
    words.push_back(fmt::format("--{}={}", flag->name, *claim.units));
  }
  for (const core::ListedOption& option : claim.options) {
    auto flag = declared_flag_argument(option, command);
    if (!flag) return std::unexpected(flag.error());
    words.push_back(std::move(*flag));
  }
  if (command.action == Action::run) words.insert(words.end(), {"--", "true"});  // the parser needs a command
  CommandLine line = parse_command_line(words, {claim.kind, 1});
  if (const auto* early_exit = std::get_if<EarlyExit>(&line))
    return std::unexpected(invalid_claim(early_exit->message));
  ActionOptions* options = std::get<Invocation>(line).if_action();
  if (options == nullptr)
    return std::unexpected(invalid_claim("this kind has no commands, because kondctl reserves its name"));
  return std::move(*options);
}

Result<std::vector<ActionOptions>> parse_with_flags(std::span<const std::string> values, const ActionOptions& run,
                                                    std::span<const KindDeclaration> kinds) {
  std::vector<core::ListedClaim> claims;
  for (const std::string& value : values) std::ranges::move(claims_in_flag(value, kinds), std::back_inserter(claims));
  if (claims.size() > max_with_claims)
    return std::unexpected(
        invalid_claim(fmt::format("--with names {} primitives, and the limit is {}", claims.size(), max_with_claims)));
  if (!values.empty() && run.action == Action::run && run.claim.holding.keep)
    return std::unexpected(invalid_claim(
        "--keep cannot be used with --with, because one refusal releases all claims. Let the command `run` the "
        "others"));
  std::vector<ActionOptions> result;
  for (const core::ListedClaim& claim : claims) {
    auto added = options_for(claim, kinds, {command_to_run, "that can be held"});
    if (!added)
      return std::unexpected(
          invalid_claim(fmt::format("--with {}: {}", kube::quoted(claim.text), added.error().detail)));
    const HoldingOptions& holding = run.claim.holding;
    if (added->kind->holders_report && run.action == Action::hold && !holding.stdio)
      return std::unexpected(invalid_claim(
          fmt::format("--with {}: this kind records at the release whether the work has succeeded. Use `run` or "
                      "`hold --stdio`",
                      kube::quoted(claim.text))));
    ClaimOptions merged = run.claim;
    merged.identity = added->claim.identity;
    // --stdio is exempt from `always_waits`, as it is for the main claim.
    merged.wait = merged.wait || (added->claim.wait && !holding.stdio);
    added->claim = std::move(merged);
    result.push_back(std::move(*added));
  }
  return result;
}

Result<std::vector<const ActionOptions*>> in_acquisition_order(const ActionOptions& run, const std::string& ns) {
  std::vector<const ActionOptions*> result = {&run};
  for (const ActionOptions& other : run.with) result.push_back(&other);
  const auto rank = [&ns](const ActionOptions* claim) {
    // The rank refers to its arguments, and value_or() would return a temporary.
    return core::acquisition_rank(*claim->kind, claim->name_ns ? *claim->name_ns : ns, claim->name);
  };
  const auto label = [](const ActionOptions* claim) { return claim->kind->display_name() + "/" + claim->name; };
  std::ranges::sort(result, {}, rank);
  // It is enough to compare neighbours: the order puts all kinds with `holders_report` next to each other.
  for (std::size_t i = 1; i < result.size(); ++i) {
    const KindDeclaration& previous = *result[i - 1]->kind;
    const KindDeclaration& kind = *result[i]->kind;
    // Two claims on one primitive can wait for each other, and no order prevents that.
    if (rank(result[i - 1]) == rank(result[i]))
      return std::unexpected(
          invalid_claim(fmt::format("{} is named twice: name each primitive once", label(result[i]))));
    if (previous.holders_report && kind.holders_report)
      return std::unexpected(invalid_claim(
          fmt::format("a command can have only one of {} and {}", label(result[i - 1]), label(result[i]))));
  }
  return result;
}

}  // namespace konductor::kondctl
