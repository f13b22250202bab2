// parse_command_line() expands shortcuts, cuts off the user's command after `--`, and lets CLI11 match the rest into a
// RawCommandLine of strings. Then each take_*() function validates some of these flags and stores their values.
#include "kondctl/commands/command_line.hpp"

#include "kondctl/commands/arguments.hpp"
#include "kondctl/commands/check_flags.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/declared_flags.hpp"
#include "kondctl/commands/flag_value.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/commands/object_name.hpp"
#include "kondctl/commands/stdio_flags.hpp"
#include "kondctl/commands/unknown_command.hpp"
#include "kondctl/commands/view_flags.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kondctl/commands/work_created.hpp"
#include "kondctl/protocol/create/holder_note.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::Action;

constexpr std::int64_t one_second_us = 1'000'000;  // ranges of durations are in microseconds
constexpr std::int64_t one_hour_us = 3600 * one_second_us;
constexpr std::int64_t one_year_us = one_hour_us * 24 * 365;
constexpr IntegerRange ttl_range{one_second_us, one_year_us};
constexpr IntegerRange timeout_range{one_second_us / 1000, one_year_us};
constexpr IntegerRange stop_grace_range{0, one_hour_us};
constexpr IntegerRange leftover_grace_range{0, one_year_us};  // also of --reader-grace
constexpr IntegerRange exit_code_range{0, 255};
constexpr std::size_t max_holder_length = 253;

Result<void> take_format(const std::string& text, Format& format) {
  constexpr std::array<std::pair<std::string_view, Format>, 5> formats{{{"table", Format::table},
                                                                        {"wide", Format::wide},
                                                                        {"json", Format::json},
                                                                        {"yaml", Format::yaml},
                                                                        {"name", Format::name}}};
  for (const auto& [word, value] : formats) {
    if (text != word) continue;
    format = value;
    return {};
  }
  return std::unexpected(
      Error{Errc::bad_config, "-o must be json, yaml, name, wide or table, not " + kube::quoted(text)});
}

std::optional<DryRun> parse_dry_run(std::string_view text) {
  const std::string word = kube::in_lower_case(kube::trimmed(text));
  if (word == "client" || word == "true") return DryRun::client;
  if (word == "none" || word == "false") return DryRun::none;
  return word == "server" ? std::optional(DryRun::server) : std::nullopt;
}

Result<void> check_namespace(const std::string& ns) {
  if (ns.empty()) return {};
  const auto problem = kube::find_dns_label_problem(ns);
  if (!problem) return {};
  return std::unexpected(
      Error{Errc::bad_config, fmt::format("the namespace {} is invalid: {}", kube::quoted(ns), *problem)});
}

Result<void> take_name(const RawCommandLine& raw, ActionOptions& options) {
  const bool is_optional = options.action == Action::list || options.action == Action::evaluate;
  if (is_optional && raw.name.empty()) return {};
  auto parsed = parse_object_name(raw.name);
  if (!parsed) return std::unexpected(parsed.error());
  options.name = std::move(parsed->name);
  options.name_ns = kube::unless_empty(std::move(parsed->ns));
  return {};
}

Result<void> check_holder(const std::string& holder) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; };
  if (!holder.empty() && holder.size() <= max_holder_length && std::ranges::none_of(holder, is_control)) return {};
  return std::unexpected(
      Error{Errc::bad_config, "--holder must have from 1 to 253 characters, and no control characters"});
}

Result<void> check_note(const std::string& note) {
  if (!kube::is_text(note))
    return std::unexpected(Error{Errc::bad_config, "--note is not valid UTF-8: convert the text to UTF-8"});
  if (note.size() <= max_note_bytes) return {};
  return std::unexpected(
      Error{Errc::bad_config,
            fmt::format("--note has {} bytes, and the limit is {}: shorten the text", note.size(), max_note_bytes)});
}

template <typename Target>
Result<void> take_duration(const RawCommandLine& raw, const std::string& flag, IntegerRange range, Target& target) {
  if (!raw.has(flag)) return {};
  const auto duration = parse_duration_flag(flag, raw.text(flag), range);
  if (!duration) return std::unexpected(duration.error());
  target = *duration;
  return {};
}

// `--timeout 0` sets no deadline, because the command still needs time for one response from the cluster.
Result<void> take_timeout(const RawCommandLine& raw, ClaimOptions& claim) {
  if (!raw.has("timeout") || !is_zero_duration(raw.text("timeout")))
    return take_duration(raw, "timeout", timeout_range, claim.timeout);
  constexpr std::array updates{Action::renew, Action::release, Action::hand_over, Action::step_down};
  if (std::ranges::contains(updates, raw.action))
    return std::unexpected(
        Error{Errc::bad_config,
              "--timeout must be more than 0, because this command waits only for the API server's answer: give a "
              "time such as 5s, or leave the flag out"});
  claim.tries_once = true;
  return {};
}

Result<void> take_claim_names(const RawCommandLine& raw, ClaimOptions& claim) {
  if (raw.has("slot") && raw.has("as"))
    return std::unexpected(Error{Errc::bad_config, "--as is the previous name of --slot: give only --slot"});
  claim.slot = raw.text(raw.has("as") ? "as" : "slot");
  // In `--holder $UNSET --wait` the shell drops the value. --wait would become the holder, and kondctl would not wait.
  for (const char* flag : {"holder", "note"})
    if (raw.text(flag) == "--wait")
      return std::unexpected(Error{Errc::bad_config, fmt::format("--{} has no value before --wait", flag)});
  claim.note = kube::trimmed(raw.text("note"));
  if (const auto ok = check_note(claim.note); !ok) return ok;
  if (raw.has("to")) claim.to = raw.text("to");
  if (claim.to && claim.to->empty()) return std::unexpected(Error{Errc::bad_config, "--to must not be empty"});
  if (!raw.has("claim")) return {};
  auto parsed = parse_claim_name(raw.text("claim"));
  if (!parsed) return std::unexpected(parsed.error());
  claim.claim = std::move(parsed->name);
  claim.claim_ns = std::move(parsed->ns);
  return {};
}

Result<void> take_claim_flags(const RawCommandLine& raw, ClaimOptions& claim) {
  claim.wait = raw.wait;
  claim.confirms_grant = raw.confirm_grant;
  claim.holding.keep = raw.keep;
  claim.holding.single_child = raw.single_child;
  claim.holding.ready_file = raw.text("ready-file");
  claim.holding.probe_address = raw.text("probe-address");
  if (const auto ok = take_timeout(raw, claim); !ok) return ok;
  if (const auto ok = take_duration(raw, "ttl", ttl_range, claim.ttl); !ok) return ok;
  if (raw.has("priority")) {
    const auto priority = parse_integer_flag("priority", raw.text("priority"), priority_range);
    if (!priority) return std::unexpected(priority.error());
    claim.priority = *priority;
  }
  if (raw.has("work-created")) {
    const auto created = parse_work_created(raw.text("work-created"));
    if (!created) return std::unexpected(created.error());
    claim.work_created = *created;
  }
  if (raw.has("lifetime")) {
    const std::string lifetime = raw.text("lifetime");
    claim.lifetime = core::parse_claim_lifetime(lifetime);
    using core::ClaimLifetime;
    if (claim.lifetime != ClaimLifetime::pod && claim.lifetime != ClaimLifetime::ttl)
      return std::unexpected(Error{Errc::bad_config, "--lifetime must be pod or ttl, not " + kube::quoted(lifetime)});
  }
  if (raw.has("holder")) {
    claim.holder = raw.text("holder");
    if (const auto ok = check_holder(*claim.holder); !ok) return ok;
  }
  if (raw.has("conflict-exit-code")) {
    const auto code = parse_integer_flag("conflict-exit-code", raw.text("conflict-exit-code"), exit_code_range);
    if (!code) return std::unexpected(code.error());
    claim.conflict_exit_code = static_cast<int>(*code);
  }
  if (const auto ok = take_duration(raw, "stop-grace", stop_grace_range, claim.holding.stop_grace); !ok) return ok;
  if (const auto ok = take_duration(raw, "leftover-grace", leftover_grace_range, claim.holding.leftover_grace); !ok)
    return ok;
  if (const auto ok = take_duration(raw, "reader-grace", leftover_grace_range, claim.holding.reader_grace); !ok)
    return ok;
  return take_claim_names(raw, claim);
}

Result<void> take_action(const RawCommandLine& raw, const std::string& participant, ActionOptions& options) {
  options.kind = raw.kind;
  options.command = raw.command;
  options.action = raw.action;
  options.all_namespaces = raw.all_namespaces;
  options.watch = raw.watch;
  options.ignore_not_found = raw.ignore_not_found;
  if (const auto ok = take_stdio_flags(raw, options.claim.holding); !ok) return ok;
  // `status KIND` has the Action `list` without a name, and `show` with a name.
  if (options.action != Action::list && options.all_namespaces)
    return std::unexpected(
        Error{Errc::bad_config, "-A cannot be used with a name: use -n to select the object's namespace"});
  if (const auto ok = take_name(raw, options); !ok) return ok;
  if (const auto ok = check_name_or_conditions(raw, options); !ok) return ok;
  if (const auto ok = take_claim_flags(raw, options.claim); !ok) return ok;
  // `hold --stdio` is exempt from `always_waits`, because it reports "busy" and "done" as different events, so its
  // caller may try without waiting.
  options.claim.wait = options.claim.wait || (options.kind->always_waits && !raw.stdio);
  if (const auto ok = take_declared_flags(raw, participant, options); !ok) return ok;
  return normalize_names(options);
}

Result<void> take_options(const RawCommandLine& raw, std::span<const core::KindDeclaration> kinds,
                          const std::string& participant, Invocation& invocation) {
  const auto dry_run = parse_dry_run(raw.has("dry-run") ? raw.text("dry-run") : "none");
  if (!dry_run)
    return std::unexpected(
        Error{Errc::bad_config, "--dry-run must be client, server or none, not " + kube::quoted(raw.text("dry-run"))});
  invocation.global = raw.global;
  if (const auto ok = take_format(raw.format, invocation.global.output); !ok) return ok;
  if (const auto ok = check_namespace(raw.global.ns); !ok) return ok;
  auto& options = invocation.options;
  switch (raw.purpose) {
    case Purpose::action:
      if (raw.waiting) {
        if (const auto ok = take_view_flags(raw, invocation); !ok) return ok;
        return take_action(raw, participant, std::get<WaitingListOptions>(options).target);
      }
      options.emplace<ActionOptions>().dry_run = *dry_run;
      return take_action(raw, participant, *invocation.if_action());
    case Purpose::overview:
    case Purpose::why:
    case Purpose::top:
    case Purpose::dashboard:
    case Purpose::history: return take_view_flags(raw, invocation);
    case Purpose::check: return take_check_flags(raw, kinds, invocation.global, options.emplace<CheckOptions>());
    case Purpose::serve: return take_parent_pid(raw, options.emplace<ServeOptions>().parent);
    case Purpose::plugin_list: options = PluginListOptions{}; break;
    case Purpose::plugin_verify: options = PluginVerifyOptions{raw.topic, raw.seed, raw.spec}; break;
    case Purpose::completion: options = CompletionOptions{raw.topic}; break;
    case Purpose::manual: options = ManualOptions{raw.topic, raw.directory}; break;
    case Purpose::explain: options = ExplainOptions{raw.topic}; break;
    case Purpose::version: options = VersionOptions{raw.client}; break;
  }
  return {};
}

/// Call this after the claims of --with are known.
Result<void> take_on_close(const RawCommandLine& raw, ActionOptions& options) {
  if (!raw.has("on-close")) return {};
  if (raw.text("on-close") != "stop")
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("--on-close must be stop, not {}. Without the flag, the command continues",
                                            kube::quoted(raw.text("on-close")))});
  const auto closes = [](const ActionOptions& claim) { return claim.kind->closes; };
  if (!closes(options) && std::ranges::none_of(options.with, closes))
    return std::unexpected(Error{Errc::bad_config,
                                 "--on-close has no effect, because none of these primitives closes: name one with "
                                 "--with, or leave the flag out"});
  options.claim.holding.stops_at_closing = true;
  return {};
}

bool is_boolean_flag(const core::CommandDeclaration* command, const std::string& word) {
  return command != nullptr && std::ranges::any_of(command->flags, [&word](const core::FlagDeclaration& flag) {
           return flag.type == core::ValueType::boolean && word == "--" + flag.name;
         });
}

bool is_built_in_dry_run(const core::CommandDeclaration* command, const std::string& word) {
  if (word != "--dry-run" || command == nullptr || command->action != Action::create) return false;
  return !std::ranges::contains(command->flags, word.substr(2), &core::FlagDeclaration::name);
}

// Returns "--name" for a declared "-x", and "--name=VALUE" for "-x=VALUE".
std::string with_long_name(const core::CommandDeclaration* command, const std::string& word) {
  if (command == nullptr) return word;
  for (const core::FlagDeclaration& flag : command->flags) {
    const bool is_short = !flag.letter.empty() && (word + "=").starts_with("-" + flag.letter + "=");
    if (is_short) return "--" + flag.name + word.substr(2);
  }
  return word;
}

// Rewrites arguments that CLI11 reads differently from kubectl. CLI11 would read "-o=json" as the value "=json", and
// would take any argument after a boolean flag as that flag's value.
std::vector<std::string> with_kubectl_syntax(std::span<const std::string> args,
                                             const core::CommandDeclaration* command) {
  std::vector<std::string> words(args.begin(), args.end());
  for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    std::string& word = words[i];
    if (word.starts_with("-o=") || word.starts_with("-n=")) word.erase(2, 1);
    word = with_long_name(command, word);
    const bool has_value = i + 1 < words.size() && (words[i + 1] == "true" || words[i + 1] == "false");
    if (is_boolean_flag(command, word) && !has_value) word += "=true";
    // As in kubectl, a bare --dry-run means --dry-run=client.
    if (!is_built_in_dry_run(command, word)) continue;
    const bool has_mode = i + 1 < words.size() && parse_dry_run(words[i + 1]).has_value();
    if (!has_mode) word += "=client";
  }
  return words;
}

// Returns the index of the `--` that precedes the user's command, or else the number of arguments.
std::size_t end_of_own_args(std::span<const std::string> args, const core::CommandDeclaration* command,
                            std::span<const core::KindDeclaration> kinds) {
  if (command == nullptr) return args.size();
  const auto dashes = static_cast<std::size_t>(std::ranges::find(args, "--") - args.begin());
  if (command->action == Action::run) return dashes;
  if (!may_become_command(command->action)) return args.size();
  // The user's command is optional after a wait, where `--` may also precede global flags.
  const bool has_word_after_dashes = dashes + 1 < args.size() && !args[dashes + 1].starts_with('-');
  if (!has_word_after_dashes) return args.size();
  // Two or more words after `--` are always a command.
  if (dashes + 2 < args.size()) return dashes;
  // One word follows `--`. It is the primitive's name if the whole line parses, unless flags say what to wait for.
  const auto whole = CommandTree(kinds).parse(with_kubectl_syntax(args, command));
  const auto* raw = std::get_if<RawCommandLine>(&whole);
  const bool is_name = raw != nullptr && (command->action != Action::evaluate || raw->declared_flags.empty());
  return is_name ? args.size() : dashes;
}

}  // namespace

PluginOptions parse_plugin_options(std::span<const std::string> args) {
  PluginOptions options;
  options.plugin_dirs = given_to("--plugin-dir", args);
  options.trusted_plugin_dirs = given_to("--trust-plugin-dir", args);
  const std::vector<std::string> words = leading_words(args, 2);
  if (words.size() == 2) options.kind = words.front();
  options.needs_plugins = words.empty() ? !asks_for_version(args) : words.front() != "version";
  return options;
}

CommandLine parse_command_line(std::span<const std::string> args, std::span<const core::KindDeclaration> kinds,
                               const std::string& participant, const std::string& program) {
  const std::vector<std::string> expanded = as_commands(args, kinds);
  if (const auto unknown = find_unknown_command_error(expanded, kinds)) return usage_error(*unknown);
  CommandTree tree(kinds, program);
  const core::CommandDeclaration* command = command_of(expanded, kinds);
  const std::size_t end = end_of_own_args(expanded, command, kinds);
  auto raw = tree.parse(with_kubectl_syntax(std::span(expanded).first(end), command));
  if (const auto* early_exit = std::get_if<EarlyExit>(&raw)) return *early_exit;
  Invocation invocation;
  if (const auto ok = take_options(std::get<RawCommandLine>(raw), kinds, participant, invocation); !ok)
    return usage_error(ok.error().detail);
  ActionOptions* options = invocation.if_action();
  if (options == nullptr) return invocation;
  std::vector<std::string>& user_command = options->user_command;
  if (end < expanded.size())
    user_command.assign(expanded.begin() + static_cast<std::ptrdiff_t>(end) + 1, expanded.end());
  if (options->action == Action::run && (user_command.empty() || user_command.front().empty()))
    return usage_error(
        fmt::format("the command to run is missing after --: kondctl {} {} {} -- COMMAND ARGUMENT...",
                    options->kind->display_name(), options->command->verb,
                    kube::to_string(kube::NamespacedName{options->name_ns.value_or(""), options->name})));
  auto with = parse_with_flags(std::get<RawCommandLine>(raw).with, *options, kinds);
  if (!with) return usage_error(with.error().detail);
  options->with = std::move(*with);
  if (const auto ok = take_on_close(std::get<RawCommandLine>(raw), *options); !ok)
    return usage_error(ok.error().detail);
  return invocation;
}

bool has_action(Action action) noexcept {
  switch (action) {
    case Action::acquire:
    case Action::run:
    case Action::hold:
    case Action::renew:
    case Action::release:
    case Action::hand_over:
    case Action::step_down:
    case Action::show:
    case Action::list:
    case Action::join:
    case Action::wait_for_phase:
    case Action::evaluate:
    case Action::create:
    case Action::set:
    case Action::reset:
    case Action::pause:
    case Action::resume:
    case Action::delete_: return true;
    default: return false;
  }
}

}  // namespace konductor::kondctl
