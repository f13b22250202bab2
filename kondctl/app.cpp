#include "kondctl/app.hpp"

#include "core/loader/plugin_process.hpp"
#include "core/loader/plugin_registry.hpp"
#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/plugin_warnings.hpp"
#include "kondctl/commands/arguments.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/completion.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/commands/retry_after.hpp"
#include "kondctl/commands/stdio_flags.hpp"
#include "kondctl/os/file.hpp"
#include "kondctl/os/full_screen.hpp"
#include "kondctl/os/program.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/serve/server.hpp"
#include "kondctl/tables/colour.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/check.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kondctl/verbs/explain.hpp"
#include "kondctl/verbs/graph_verbs.hpp"
#include "kondctl/verbs/history.hpp"
#include "kondctl/verbs/plugin_verify.hpp"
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
#include <span>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::kondctl {

namespace {

constexpr const char* version_text = KONDCTL_VERSION;
constexpr std::string_view completion_word = "__complete";
constexpr std::string_view kubectl_completion = "kubectl_complete-";

std::string variable(const char* name) {
  return kube::system_environment().variable(name).value_or("");
}

auto folders_for(const PluginOptions& look) {
  return core::plugin_directories(look.plugin_dirs, look.trusted_plugin_dirs, variable("KONDUCTOR_PLUGIN_DIR"),
                                  kube::executable_path());
}

Result<core::PluginRegistry> load(const PluginOptions& look) {
  if (!look.needs_plugins) return core::PluginRegistry{};
  return core::load_plugins(folders_for(look), kube::thread_now);
}

/// The command line as the loaded plugins understand it.
struct Understood {
  core::PluginRegistry plugins;
  std::unique_ptr<const std::vector<core::KindDeclaration>> kinds;  // `line` points to them
  CommandLine line;
  std::shared_ptr<PluginWarnings> warnings = std::make_shared<PluginWarnings>();
  PluginOptions look;
};

// Errors, help and `-v` are about all plugins. An observed kind may be about objects of other kinds. So may the
// deadlock that a wait inside a `run` searches for.
bool is_about_one_kind(const CommandLine& line) {
  const auto* invocation = std::get_if<Invocation>(&line);
  const ActionOptions* options = invocation == nullptr ? nullptr : invocation->if_action();
  return options != nullptr && options->kind->mode != core::Mode::observed && invocation->global.verbosity == 0 &&
         (!options->claim.wait || variable(enclosing_variable).empty());
}

// Lines that a plugin prints would destroy the picture.
bool may_fill_screen(std::span<const std::string> args) {
  return leading_words(args, 1) == std::vector<std::string>{"top"} && FullScreen::is_possible() &&
         is_terminal(StandardFile::error);
}

// Each plugin takes about a millisecond to load. So this loads only the one of the typed kind, if that is enough.
Result<Understood> understand(const std::vector<std::string>& args, const std::string& program) {
  PluginOptions look = parse_plugin_options(args);
  // This command loads the file that it is given, and no other.
  if (leading_words(args, 2) == std::vector<std::string>{"plugin", "verify"}) look.needs_plugins = false;
  // OpenSSL takes about as long to start as the rest of this function.
  if (look.needs_plugins && !look.kind.empty()) kube::warm_up_tls();
  const auto by = [&](core::PluginRegistry plugins) {
    Understood all;
    core::decide_in_children(plugins, {.warn = std::bind_front(&PluginWarnings::add, all.warnings),
                                       .elapsed = kube::mono_now,
                                       .is_client = true,
                                       .is_muted = may_fill_screen(args)});
    const bool has_stdio = std::ranges::find(args, "--stdio") != args.end();
    all.kinds = std::make_unique<const std::vector<core::KindDeclaration>>(has_stdio ? with_hold(plugins.kinds())
                                                                                     : plugins.kinds());
    all.plugins = std::move(plugins);
    all.line = parse_command_line(args, *all.kinds, variable(participant_variable), program);
    all.look = look;
    return all;
  };
  if (auto plugin = core::load_plugin_of(look.kind, folders_for(look), kube::thread_now)) {
    Understood one = by(std::move(*plugin));
    if (is_about_one_kind(one.line)) return one;
  }
  auto plugins = load(look);
  if (!plugins) return plugins.error();
  return by(std::move(*plugins));
}

ExitCode run_action(Session& session, std::span<const core::KindDeclaration> kinds) {
  switch (session.options.action) {
    case core::Action::acquire:
    case core::Action::run:
    case core::Action::hold: return get_claims(session, kinds);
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
    case core::Action::delete_: return remove(session);
    case core::Action::list: return with_operator_note(session, session.options.watch, [&] { return list(session); });
    default: return with_operator_note(session, session.options.watch, [&] { return show(session); });
  }
}

// Completes `words`, which are the words after the program's name up to the cursor. If something fails, it offers
// nothing.
int complete(std::span<const std::string> words, kube::MonoTime started, Asker asker) {
  if (!words.empty() && words.front() == completion_word) words = words.subspan(1);
  if (!words.empty() && words.front() == "--") words = words.subspan(1);
  Console console(std::cout, std::cerr, {});
  const auto plugins = load(parse_plugin_options(words));
  if (!plugins) {
    if (asker == Asker::kubectl) console.print(kubectl_no_files);
    return 0;
  }
  const auto kinds = plugins->kinds();
  return static_cast<int>(offer(CommandTree(kinds).describe(), words, console, started, asker));
}

// Returns the name that users type for this program.
std::string typed_name(const std::string& called) {
  constexpr std::string_view plugin = "kubectl-";
  return called.starts_with(plugin) ? "kubectl " + called.substr(plugin.size()) : "kondctl";
}

/// Runs the command of an Invocation: a visitor of its options.
struct CommandRunner {
  const Understood& understood;
  const GlobalOptions& global;
  Console& console;
  kube::MonoTime started;
  std::span<const core::KindDeclaration> kinds = *understood.kinds;

  ExitCode operator()(ActionOptions& options) const {
    if (options.dry_run == DryRun::client) return print_manifest(options, global, console);
    const auto has_work = resolve_retry_after(options, kube::wall_now());
    if (!has_work) return report(console, has_work.error());
    if (*has_work && !reports_no_units(options)) {
      understood.warnings->print_on(console);
      return in_session(options, false, [this](Session& session) { return run_action(session, kinds); });
    }
    console.note(*has_work ? "nothing to do: --" + options.kind->units_field + " is 0"
                           : "nothing to do: the time of --retry-after is over");
    if (global.output == Format::json || global.output == Format::yaml) console.print("{}\n");
    return ExitCode::done;
  }
  ExitCode operator()(const OverviewOptions& options) const {
    understood.warnings->print_on(console);
    return in_session(no_action, true, [&](Session& session) { return overview(session, options, kinds); });
  }
  ExitCode operator()(const WaitingListOptions& options) const {
    return run_graph_verb(list_waiting, options, options.target, options.target.kind == nullptr);
  }
  ExitCode operator()(const WhyOptions& options) const { return run_graph_verb(why, options); }
  ExitCode operator()(const TopOptions& options) const { return run_graph_verb(top, options); }
  ExitCode operator()(const DashboardOptions& options) const { return run_graph_verb(dashboard, options); }
  ExitCode operator()(const HistoryOptions& options) const { return history(options, global, kinds, console, started); }
  ExitCode operator()(const CheckOptions& options) const {
    return check_cluster(options, global, understood.plugins, console, started);
  }
  ExitCode operator()(const ServeOptions& options) const {
    understood.warnings->print_on(console);
    return serve(options, global, kinds, console, started);
  }
  ExitCode operator()(PluginListOptions) const { return list_plugins(understood.plugins, global.output, console); }
  ExitCode operator()(const PluginVerifyOptions& options) const {
    return verify_plugin(options, global.output, understood.look.trusted_plugin_dirs, console);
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
  ExitCode operator()(VersionOptions) const {
    const auto load_all = [this] { return core::load_plugins(folders_for(understood.look), kube::thread_now); };
    return print_version(global, {version_text, load_all}, console, started);
  }

  ExitCode print(const std::string& text) const {
    console.print(text);
    return ExitCode::done;
  }

  /// Opens a session, logs in, runs `verb`, and prints advice on its errors.
  ExitCode in_session(const ActionOptions& options, bool lists_all_kinds,
                      const std::function<ExitCode(Session&)>& verb) const {
    const auto opened = Session::open(global, options, console, started);
    if (!opened) return report(console, opened.error());
    Session& session = **opened;
    session.log_in();
    const auto& timeout = options.claim.timeout;
    if (timeout && !session.exec_plugin().empty() && kube::mono_now() >= started + *timeout) {
      console.error("timed out after " + kube::to_string(*timeout) + " waiting for the exec plugin " +
                    session.exec_plugin());
      return ExitCode::timed_out;
    }
    const ExitCode code = verb(session);
    advise(session, code, kinds, lists_all_kinds);
    if (code == ExitCode::interrupted && !session.command_exited) kube::end_interrupted();
    return code;
  }

  template <class Options>
  ExitCode run_graph_verb(ExitCode (*verb)(Session&, const Options&, const Catalogue&), const Options& options,
                          const ActionOptions& target = no_action, bool lists_all_kinds = false) const {
    return in_session(target, lists_all_kinds, [&](Session& session) {
      return with_catalogue(session, options.scope, kinds, understood.warnings->all(),
                            [&](const Catalogue& catalogue) { return verb(session, options, catalogue); });
    });
  }
};

// Says so, and returns true, if the command line is only wrong because a plugin is missing.
bool blame_missing_kind(ExitCode code, std::span<const std::string> args, const Understood& understood,
                        Console& console) {
  const std::string lack = code == ExitCode::usage ? missing_kind_in(args, *understood.kinds) : "";
  if (!lack.empty()) console.error(lack);
  return !lack.empty();
}

// A command whose result could not be written has failed.
int exit_code(Console& console, ExitCode code) {
  if (code != ExitCode::done || !console.has_failed()) return static_cast<int>(code);
  console.error("the command took effect, but its result could not be written to standard output");
  return static_cast<int>(ExitCode::failed);
}

int report_not_run(const Error& error) {
  Console(std::cout, std::cerr, {}).error(error.detail);
  return shell_code_for(error);
}

// Does all that kondctl does itself. `next` gets the command that is to follow, if there is one.
int run_own_part(const std::string& called, const std::vector<std::string>& args, kube::MonoTime started,
                 std::vector<std::string>& next) {
  Console early(std::cout, std::cerr, {});
  auto understood = understand(args, typed_name(called));
  if (!understood) return static_cast<int>(report(early, understood.error()));
  if (const auto* early_exit = std::get_if<EarlyExit>(&understood->line)) {
    if (early_exit->code == ExitCode::usage && kube::has_kubeconfig_content(args)) {
      early.error(fmt::format("--kubeconfig: {}", kube::content_is_no_path));
      return static_cast<int>(ExitCode::usage);
    }
    if (blame_missing_kind(early_exit->code, args, *understood, early)) return static_cast<int>(early_exit->code);
    std::cout << early_exit->out << std::flush;
    std::cerr << early_exit->err << std::flush;
    return exit_code(early, early_exit->code);
  }
  auto& invocation = std::get<Invocation>(understood->line);
  invocation.global.words_on_terminal = is_terminal(StandardFile::error);
  invocation.global.colours =
      colours_enabled(is_terminal(StandardFile::output), variable("NO_COLOR"), variable("TERM"));
  const ActionOptions* action = invocation.if_action();
  const bool may_exec = action != nullptr && may_become_command(action->action);
  if (may_exec) next = action->user_command;
  if (const auto ok = next.empty() ? Result<void>{} : check_program(next.front()); !ok)
    return report_not_run(ok.error());
  // Standard output belongs to that command, unless -o asks for our result.
  std::ostringstream result;
  const bool prints_result = next.empty() || invocation.global.output != Format::table;
  Console console(prints_result ? std::cout : result, std::cerr, invocation.global);
  for (const core::RefusedPlugin& plugin : understood->plugins.refused) {
    console.detail("refused plugin " + plugin.file + ": " + plugin.reason);
  }
  if (const std::string warning = warning_on_as(args); !warning.empty()) console.warning(warning);
  if (may_exec && next.empty() && args.back() == "--")
    console.warning("no command follows --, so none will run: is its variable set?");
  const ExitCode code = std::visit(CommandRunner{*understood, invocation.global, console, started}, invocation.options);
  if (action == nullptr) blame_missing_kind(code, args, *understood, console);
  if (!result.str().empty()) console.note(kube::trimmed(result.str()));
  return exit_code(console, code);
}

}  // namespace

int run(const std::string& program, const std::vector<std::string>& args, kube::MonoTime started) {
  const std::string called = program.substr(program.rfind('/') + 1);
  if (called.starts_with(kubectl_completion)) return complete(args, started, Asker::kubectl);
  if (!args.empty() && args.front() == completion_word) return complete(args, started, Asker::script);
  std::optional<InheritedState> inheritance;
  if (std::ranges::find(args, "--") != args.end()) inheritance.emplace();
  std::vector<std::string> next;
  const int code = run_own_part(called, args, started, next);
  if (code != 0 || next.empty() || !inheritance) return code;
  // By now the processes of the plugins have ended, and were collected.
  return report_not_run(exec_command(std::move(next), *inheritance));
}

}  // namespace konductor::kondctl
