#include "kondctl/app.hpp"

#include "core/loader/plugin_process.hpp"
#include "core/loader/plugin_registry.hpp"
#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/plugin_warnings.hpp"
#include "kondctl/commands/arguments.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/completion.hpp"
#include "kondctl/commands/missing_kinds.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/commands/retry_after.hpp"
#include "kondctl/commands/stdio_flags.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kondctl/os/file.hpp"
#include "kondctl/os/full_screen.hpp"
#include "kondctl/os/program.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/serve/server.hpp"
#include "kondctl/tables/colour.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kondctl/verbs/graph_verbs.hpp"
#include "kondctl/verbs/missing_object.hpp"
#include "kondctl/verbs/unloaded_plugins.hpp"
#include "kube/config/pasted_content.hpp"
#include "kube/http/tls.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/environment.hpp"
#include "kube/os/process.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string_view>
#include <utility>

// kondctl's top level. Read it from run() at the end of the file:
// 1. load_and_parse() loads the plugins, which declare most commands, and parses the arguments.
// 2. CommandRunner runs that command.
// 3. If a command such as `wait` has succeeded, run() execs the user's command that follows `--`.
namespace konductor::kondctl {
namespace {

constexpr const char* version_text = KONDCTL_VERSION;
constexpr std::string_view completion_command = "__complete";
constexpr std::string_view kubectl_completion = "kubectl_complete-";

std::string variable(const char* name) {
  return kube::system_environment().variable(name).value_or("");
}

auto directories_for(const PluginOptions& plugin_options) {
  return core::plugin_directories(plugin_options.plugin_dirs, plugin_options.trusted_plugin_dirs,
                                  variable("KONDUCTOR_PLUGIN_DIR"), kube::executable_path());
}

Result<core::PluginRegistry> load_if_needed(const PluginOptions& plugin_options, std::set<std::string> wanted = {}) {
  if (!plugin_options.needs_plugins) return core::PluginRegistry{};
  return core::load_plugins(directories_for(plugin_options), kube::thread_now, std::move(wanted));
}

// Returns the kinds that the command line names: KIND in `kondctl KIND VERB`, and each KIND of `--with KIND/NAME`.
// A command line without a verb names none.
std::set<std::string> named_kinds(const PluginOptions& plugin_options, std::span<const std::string> args) {
  if (plugin_options.kind.empty()) return {};
  std::set<std::string> kinds = {plugin_options.kind};
  for (const std::string& value : given_to("--with", args)) {
    for (const core::ListedClaim& claim : claims_in_flag(value, /*kinds=*/{})) {
      const std::string kind = claim.text.substr(0, claim.text.find('/'));
      kinds.insert(kube::in_lower_case(kind));
    }
  }
  return kinds;
}

struct LoadedCommandLine {
  core::PluginRegistry plugins;
  std::unique_ptr<const std::vector<core::KindDeclaration>> kinds;  // `line` points into this vector
  CommandLine line;
  std::shared_ptr<PluginWarnings> warnings = std::make_shared<PluginWarnings>();
  PluginOptions plugin_options;
};

// Returns whether the command can run with only the plugins of the kinds that it names.
bool needs_only_named_kinds(const CommandLine& line) {
  const auto* invocation = std::get_if<Invocation>(&line);
  if (invocation == nullptr) return false;  // usage errors and help mention all plugins
  const ActionOptions* options = invocation->if_action();
  if (options == nullptr) return false;
  if (invocation->global.verbosity != 0) return false;  // -v lists all plugins that were refused
  // A kind that observes other objects may need the plugins of those objects.
  if (options->kind->mode == core::Mode::observed) return false;
  // A command that waits inside another `kondctl KIND run` searches all kinds for a deadlock.
  const bool waits_inside_run = options->claim.wait && !variable(enclosing_variable).empty();
  return !waits_inside_run;
}

// Returns whether this is a full-screen `top`. The plugins' output is then muted, because it would garble the screen.
bool may_fill_screen(std::span<const std::string> args) {
  return leading_words(args, 1) == std::vector<std::string>{"top"} && FullScreen::is_possible() &&
         is_terminal(StandardFile::error);
}

// Each plugin takes about a millisecond to load, so this first tries with only the plugins of the named kinds.
Result<LoadedCommandLine> load_and_parse(const std::vector<std::string>& args, const std::string& program) {
  PluginOptions plugin_options = parse_plugin_options(args);
  // `plugin verify` loads only the file that it is given.
  if (leading_words(args, 2) == std::vector<std::string>{"plugin", "verify"}) plugin_options.needs_plugins = false;
  // Start OpenSSL early, because its initialization takes about as long as the rest of this function.
  if (plugin_options.needs_plugins && !plugin_options.kind.empty()) kube::warm_up_tls();
  const auto parse_with = [&](core::PluginRegistry plugins) {
    LoadedCommandLine result;
    // This must come before the kinds are copied.
    core::decide_in_children(plugins, {.warn = std::bind_front(&PluginWarnings::add, result.warnings),
                                       .elapsed = kube::mono_now,
                                       .is_client = true,
                                       .is_muted = may_fill_screen(args)});
    std::vector<core::KindDeclaration> kinds = plugins.kinds();
    // An SDK runs kondctl with --stdio, and needs the verb `hold` for every kind that grants claims.
    const bool has_stdio = std::ranges::contains(args, "--stdio");
    if (has_stdio) kinds = with_hold(std::move(kinds));
    result.kinds = std::make_unique<const std::vector<core::KindDeclaration>>(std::move(kinds));
    result.plugins = std::move(plugins);
    result.line = parse_command_line(args, *result.kinds, variable(participant_variable), program);
    result.plugin_options = plugin_options;
    return result;
  };
  auto named = load_if_needed(plugin_options, named_kinds(plugin_options, args));
  if (!named) return std::unexpected(named.error());
  if (auto parsed = parse_with(std::move(*named)); !parsed.plugins.is_partial || needs_only_named_kinds(parsed.line))
    return parsed;
  auto plugins = load_if_needed(plugin_options);
  if (!plugins) return std::unexpected(plugins.error());
  return parse_with(std::move(*plugins));
}

ExitCode run_action(Session& session, std::span<const core::KindDeclaration> kinds) {
  switch (session.options.action) {
    case core::Action::acquire:
    case core::Action::run:
    case core::Action::hold: return run_claim_verb(session, kinds);
    case core::Action::renew: return renew(session);
    case core::Action::release: return release(session);
    case core::Action::hand_over:
    case core::Action::step_down: return hand_over(session);
    case core::Action::join: return join(session);
    case core::Action::evaluate: return evaluate(session, kinds);
    case core::Action::wait_for_phase: return wait(session);
    case core::Action::create: return create(session);
    case core::Action::set: return set(session);
    case core::Action::reset: return reset(session);
    case core::Action::pause: return pause_grants(session);
    case core::Action::resume: return resume_grants(session);
    case core::Action::delete_: return remove(session);
    case core::Action::list: return with_operator_note(session, session.options.watch, [&] { return list(session); });
    default: return with_operator_note(session, session.options.watch, [&] { return show(session); });
  }
}

// Completes `words`, the arguments up to the cursor. After an error it offers nothing.
int complete(std::span<const std::string> words, kube::MonoTime started, Completer completer) {
  if (!words.empty() && words.front() == completion_command) words = words.subspan(1);
  if (!words.empty() && words.front() == "--") words = words.subspan(1);
  Console console(std::cout, std::cerr, {});
  const auto plugins = load_if_needed(parse_plugin_options(words));
  if (!plugins) {
    if (completer == Completer::kubectl) console.print(kubectl_no_files);
    return 0;
  }
  const auto kinds = plugins->kinds();
  return static_cast<int>(print_completions(CommandTree(kinds).describe(), words, console, started, completer));
}

// Returns the name by which users call this program, for its help.
std::string display_name(const std::string& base_name) {
  constexpr std::string_view plugin = "kubectl-";
  return base_name.starts_with(plugin) ? "kubectl " + base_name.substr(plugin.size()) : "kondctl";
}

struct CommandRunner {
  const LoadedCommandLine& loaded;
  const GlobalOptions& global;
  Console& console;
  kube::MonoTime started;
  std::span<const core::KindDeclaration> kinds = *loaded.kinds;

  ExitCode operator()(ActionOptions& options) const {
    if (options.dry_run == DryRun::client) return print_manifest(options, global, console);
    const auto has_work = resolve_retry_after(options, kube::wall_now());
    if (!has_work) return report(console, has_work.error());
    if (!*has_work) return finish_without_work("nothing to do: the time of --retry-after is over");
    if (reports_no_units(options))
      return finish_without_work(fmt::format("nothing to do: --{} is 0", options.kind->units_field));
    loaded.warnings->print_on(console);
    return in_session(options, /*lists_all_kinds=*/false, Connections::for_claims,
                      [this](Session& session) { return run_action(session, kinds); });
  }
  ExitCode operator()(const OverviewOptions& options) const {
    loaded.warnings->print_on(console);
    return in_session(no_action, /*lists_all_kinds=*/true, Connections::for_lists,
                      [&](Session& session) { return overview(session, options, kinds); });
  }
  ExitCode operator()(const WaitingListOptions& options) const {
    return run_graph_verb(list_waiting, options, options.target, /*lists_all_kinds=*/options.target.kind == nullptr);
  }
  ExitCode operator()(const WhyOptions& options) const { return run_graph_verb(why, options); }
  ExitCode operator()(const TopOptions& options) const { return run_graph_verb(top, options); }
  ExitCode operator()(const DashboardOptions& options) const { return run_graph_verb(dashboard, options); }
  ExitCode operator()(const HistoryOptions& options) const { return history(options, global, kinds, console, started); }
  ExitCode operator()(const CheckOptions& options) const {
    return check_cluster(options, global, loaded.plugins, console, started);
  }
  ExitCode operator()(const ServeOptions& options) const {
    loaded.warnings->print_on(console);
    return serve(options, global, kinds, console, started);
  }
  ExitCode operator()(PluginListOptions) const { return list_plugins(loaded.plugins, global.output, console); }
  ExitCode operator()(const PluginVerifyOptions& options) const {
    return verify_plugin(options, global.output, loaded.plugin_options.trusted_plugin_dirs, console);
  }
  ExitCode operator()(const CompletionOptions& options) const {
    const std::string script = completion_script(options.shell);
    if (!script.empty()) return print(script);
    console.error(fmt::format("there is no completion for {}; choose bash, zsh or fish", kube::quoted(options.shell)));
    return ExitCode::usage;
  }
  ExitCode operator()(const ManualOptions& options) const {
    return print_manual(CommandTree(kinds).describe(), options, version_text, console);
  }
  ExitCode operator()(const ExplainOptions& options) const {
    const auto text = explain_topic(kinds, options.topic);
    return text ? print(*text) : report(console, text.error());
  }
  ExitCode operator()(VersionOptions options) const {
    const auto load_all = [this] {
      return core::load_plugins(directories_for(loaded.plugin_options), kube::thread_now);
    };
    return print_version(options, global, {version_text, load_all}, console, started);
  }

  ExitCode print(const std::string& text) const {
    console.print(text);
    return ExitCode::done;
  }

  ExitCode finish_without_work(const std::string& message) const {
    console.note(message);
    if (is_structured(global.output)) console.print("{}\n");
    return ExitCode::done;
  }

  /// `lists_all_kinds` says that the command reads every kind, which changes the advice on a missing permission.
  ExitCode in_session(const ActionOptions& options, bool lists_all_kinds, Connections connections,
                      const std::function<ExitCode(Session&)>& verb) const {
    const auto opened = Session::open(global, options, console, started, Session::Prompts::allowed, connections);
    if (!opened) return report(console, opened.error());
    Session& session = **opened;
    session.log_in();
    const auto& timeout = options.claim.timeout;
    const bool has_login_timed_out =
        timeout && !session.exec_plugin().empty() && kube::mono_now() >= started + *timeout;
    if (has_login_timed_out) {
      console.error(fmt::format("timed out after {} waiting for the exec plugin {}", kube::to_string(*timeout),
                                session.exec_plugin()));
      return ExitCode::timed_out;
    }
    const ExitCode code = verb(session);
    advise_on_missing_objects(session, code);
    advise(session, code, kinds, lists_all_kinds);
    if (code == ExitCode::interrupted && !session.command_exited) kube::end_interrupted();  // may die of SIGINT
    return code;
  }

  template <class Options>
  ExitCode run_graph_verb(ExitCode (*verb)(Session&, const Options&, const Catalogue&), const Options& options,
                          const ActionOptions& target = no_action, bool lists_all_kinds = false) const {
    return in_session(target, lists_all_kinds, Connections::for_lists, [&](Session& session) {
      return with_catalogue(session, options.scope, kinds, loaded.warnings->all(),
                            [&](const Catalogue& catalogue) { return verb(session, options, catalogue); });
    });
  }
};

// If a usage error is caused by a kind whose plugin is missing, prints that and returns true.
bool report_missing_kind(ExitCode code, std::span<const std::string> args, const LoadedCommandLine& loaded,
                         Console& console) {
  if (code != ExitCode::usage) return false;
  const auto message = find_missing_kind_error(args, *loaded.kinds);
  if (message) console.error(*message);
  return message.has_value();
}

void report_unloaded_plugins(ExitCode code, std::span<const std::string> args, const LoadedCommandLine& loaded,
                             Console& console) {
  if (code == ExitCode::done) return;
  for (const std::string& message : explain_unloaded_plugins(loaded.plugins, unknown_kind_words(args, *loaded.kinds)))
    console.error(message);
}

void print_early_exit(const EarlyExit& early_exit, std::span<const std::string> args, const LoadedCommandLine& loaded,
                      Console& console) {
  const bool is_error = early_exit.code == ExitCode::usage;
  if (is_error && kube::has_kubeconfig_content(args))
    return console.error(fmt::format("--kubeconfig: {}", kube::content_is_no_path));
  const std::vector<std::string> unknown_kinds = unknown_kind_words(args, *loaded.kinds);
  if (is_error && loaded.kinds->empty() && !unknown_kinds.empty()) {
    console.error(fmt::format("there is no kind {}, because no plugin is loaded", kube::quoted(unknown_kinds.back())));
  } else if (!report_missing_kind(early_exit.code, args, loaded, console)) {
    std::cout << early_exit.out << std::flush;
    std::cerr << early_exit.err << std::flush;
  }
  report_unloaded_plugins(early_exit.code, args, loaded, console);
}

// A command whose result could not be written has failed.
int exit_code(Console& console, ExitCode code) {
  if (code != ExitCode::done || !console.could_not_write()) return static_cast<int>(code);
  console.error("the command took effect, but its result could not be written to standard output");
  return static_cast<int>(ExitCode::failed);
}

int report_not_run(const Error& error) {
  Console(std::cout, std::cerr, {}).error(error.detail);
  return shell_code_for(error);
}

// Runs the command line. For `wait ... -- COMMAND` and the like, stores COMMAND in `user_command`, for run() to exec.
int run_kondctl_command(const std::string& base_name, const std::vector<std::string>& args, kube::MonoTime started,
                        std::vector<std::string>& user_command) {
  Console early_console(std::cout, std::cerr, {});
  auto loaded = load_and_parse(args, display_name(base_name));
  if (!loaded) return static_cast<int>(report(early_console, loaded.error()));
  if (const auto* early_exit = std::get_if<EarlyExit>(&loaded->line)) {
    print_early_exit(*early_exit, args, *loaded, early_console);
    return exit_code(early_console, early_exit->code);
  }
  auto& invocation = std::get<Invocation>(loaded->line);
  invocation.global.stderr_is_terminal = is_terminal(StandardFile::error);
  invocation.global.colours =
      colours_enabled(is_terminal(StandardFile::output), variable("NO_COLOR"), variable("TERM"));
  const ActionOptions* action = invocation.if_action();
  const bool may_exec = action != nullptr && may_become_command(action->action);
  if (may_exec) user_command = action->user_command;
  if (!user_command.empty()) {
    if (const auto ok = check_program(user_command.front()); !ok) return report_not_run(ok.error());
  }
  // Standard output belongs to the user's command, unless -o asks for kondctl's result.
  std::ostringstream diverted_result;  // becomes a note on standard error
  const bool prints_result = user_command.empty() || invocation.global.output != Format::table;
  Console console(prints_result ? std::cout : diverted_result, std::cerr, invocation.global);
  for (const core::RefusedPlugin& plugin : loaded->plugins.refused)
    console.detail(fmt::format("refused plugin {}: {}", plugin.file, plugin.reason));
  if (const auto warning = find_as_flag_warning(args)) console.warning(*warning);
  if (may_exec && user_command.empty() && args.back() == "--")
    console.warning("no command follows --, so none will run: is its variable set?");
  const ExitCode code = std::visit(CommandRunner{*loaded, invocation.global, console, started}, invocation.options);
  // The plugin of an action's own kind is loaded. Other commands may have failed because a plugin is missing.
  if (action == nullptr) {
    report_missing_kind(code, args, *loaded, console);
    report_unloaded_plugins(code, args, *loaded, console);
  }
  if (!diverted_result.str().empty()) console.note(kube::trimmed(diverted_result.str()));
  return exit_code(console, code);
}

}  // namespace

int run(const std::string& program, const std::vector<std::string>& args, kube::MonoTime started) {
  const std::string base_name = program.substr(program.rfind('/') + 1);
  if (base_name.starts_with(kubectl_completion)) return complete(args, started, Completer::kubectl);
  if (!args.empty() && args.front() == completion_command) return complete(args, started, Completer::script);
  std::optional<InheritedState> inheritance;
  if (std::ranges::contains(args, "--")) inheritance.emplace();
  std::vector<std::string> user_command;
  const int code = run_kondctl_command(base_name, args, started, user_command);
  if (code != 0 || user_command.empty() || !inheritance) return code;
  // The plugins' child processes have ended and were reaped, so the user's command inherits none.
  return report_not_run(exec_command(std::move(user_command), *inheritance));
}

}  // namespace konductor::kondctl
