#include "kondctl/commands/with_flag.hpp"

#include "core/model/asking_order.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <string_view>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::Action;
using core::CommandDeclaration;
using core::KindDeclaration;

/// Cuts the text up to the separator off `rest`, and returns it without blanks at its ends.
std::string cut_off(std::string_view& rest, char separator) {
  const std::string_view first = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(first.size() + 1, rest.size()));
  return std::string(kube::trimmed(first));
}

Error mistake(std::string why) {
  return {Errc::bad_config, std::move(why)};
}

const CommandDeclaration* command_to_run(const KindDeclaration& kind) {
  return kind.mode == core::Mode::granted ? command_for(kind, Action::run) : nullptr;
}

Result<const KindDeclaration*> kind_to_hold(const std::string& word, std::span<const KindDeclaration> kinds,
                                            const ClaimFlag& syntax) {
  std::vector<std::string> words;
  for (const KindDeclaration& kind : kinds) {
    if (syntax.command_of(kind) == nullptr) continue;
    if (kind_named(kinds, kube::in_lower_case(word)) == &kind) return &kind;
    words.push_back(kind.word());
  }
  return mistake(
      fmt::format("write KIND/NAME or KIND/NAME=UNITS, with a kind {}: {}", syntax.which_kinds, joined(words)));
}

/// Takes "FLAG" or "FLAG=VALUE". The host's flags are the same for all claims, so only the kind's own are allowed.
Result<std::string> own_flag(std::string_view text, const CommandDeclaration& command, const ClaimFlag& syntax) {
  const bool has_value = text.find('=') != std::string_view::npos;
  std::string name = cut_off(text, '=');
  name.erase(0, name.find_first_not_of('-'));
  std::vector<std::string> names;
  for (const core::FlagDeclaration& flag : command.flags) {
    const bool is_switch = flag.type == core::ValueType::boolean;
    if (flag.name == name && (has_value || is_switch))
      return fmt::format("--{}={}", name, has_value ? kube::trimmed(text) : "true");
    names.push_back(flag.name + (is_switch ? "" : "=VALUE"));
  }
  return mistake(fmt::format("after a comma comes a flag of this kind ({}). For another primitive, {}",
                             names.empty() ? "it has none" : joined(names), syntax.for_another));
}

}  // namespace

Result<Invocation> parse_claim_flag(std::string_view rest, std::span<const KindDeclaration> kinds,
                                    const ClaimFlag& syntax) {
  const std::string first = cut_off(rest, ',');
  std::string_view units = first;
  const std::string path = cut_off(units, '=');
  std::string_view behind_kind = path;
  const auto kind = kind_to_hold(path.find('/') == std::string::npos ? "" : cut_off(behind_kind, '/'), kinds, syntax);
  if (!kind) return kind.error();
  const std::string_view name = kube::trimmed(behind_kind);
  if (name.empty() || name.starts_with('-')) return mistake("the name is missing, or begins with a dash");
  const CommandDeclaration& command = *syntax.command_of(**kind);
  std::vector<std::string> words = {(*kind)->word(), command.verb, std::string(name)};
  if (first.find('=') != std::string::npos) {
    const auto* flag = command.flag_for("spec." + (*kind)->units_field);
    if (flag == nullptr) return mistake("this kind has no units");
    words.push_back(fmt::format("--{}={}", flag->name, kube::trimmed(units)));
  }
  while (!rest.empty()) {
    auto flag = own_flag(cut_off(rest, ','), command, syntax);
    if (!flag) return flag.error();
    words.push_back(std::move(*flag));
  }
  if (command.action == Action::run) words.insert(words.end(), {"--", "true"});
  CommandLine line = parse_command_line(words, {*kind, 1});
  if (auto* invocation = std::get_if<Invocation>(&line)) return std::move(*invocation);
  return mistake(why_refused(std::get<Farewell>(line)));
}

std::string why_refused(const Farewell& farewell) {
  std::string_view said = farewell.err;
  cut_off(said, ':');  // the name of the program
  return std::string(kube::trimmed(said));
}

Result<std::vector<Invocation>> parse_with_flags(std::span<const std::string> values, const Invocation& run,
                                                 std::span<const KindDeclaration> kinds) {
  if (values.size() > most_with)
    return mistake(fmt::format("--with is given {} times, and the limit is {}", values.size(), most_with));
  if (!values.empty() && run.action == Action::run && run.claim.holding.keep)
    return mistake(
        "--keep cannot be used with --with, because one refusal releases all claims. Let the command `run` the "
        "others");
  std::vector<Invocation> all;
  for (const std::string& value : values) {
    auto one = parse_claim_flag(value, kinds, {command_to_run, "that can be held", "repeat --with"});
    if (!one) return mistake(fmt::format("--with {}: {}", kube::quoted(value), one.error().detail));
    const HoldingOptions& holding = run.claim.holding;
    if (one->kind->holders_report && run.action == Action::hold && !holding.stdio)
      return mistake(
          fmt::format("--with {}: this kind records at the release whether the work has succeeded. Use `run` or "
                      "`hold --stdio`",
                      kube::quoted(value)));
    ClaimOptions options = run.claim;
    options.identity = one->claim.identity;
    options.wait = options.wait || (one->claim.wait && !holding.stdio);  // a program can tell "busy" from "done"
    one->claim = std::move(options);
    all.push_back(std::move(*one));
  }
  return all;
}

Result<std::vector<const Invocation*>> in_asking_order(const Invocation& run, const std::string& ns) {
  std::vector<const Invocation*> all = {&run};
  for (const Invocation& other : run.with) all.push_back(&other);
  const auto rank = [&ns](const Invocation* one) {
    return core::asking_rank(*one->kind, one->name_ns.empty() ? ns : one->name_ns, one->name);
  };
  const auto named = [](const Invocation* one) { return one->kind->word() + "/" + one->name; };
  std::ranges::sort(all, {}, rank);
  for (std::size_t i = 1; i < all.size(); ++i) {
    const KindDeclaration& before = *all[i - 1]->kind;
    const KindDeclaration& kind = *all[i]->kind;
    // Two claims on one primitive can wait for each other, and no order prevents that.
    if (rank(all[i - 1]) == rank(all[i]))
      return mistake(fmt::format("{} is named twice: name each primitive once", named(all[i])));
    if (before.holders_report && kind.holders_report)
      return mistake(fmt::format("a command can have only one of {} and {}", named(all[i - 1]), named(all[i])));
  }
  return all;
}

}  // namespace konductor::kondctl
