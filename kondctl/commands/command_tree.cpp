// Each CLI::App is one command. Each kind gets a group, `kondctl KIND`, whose subcommands are the verbs that its plugin
// declares. CLI11 stores the values of all commands in `raw_`, and parse() adds the meaning of the Leaf that was
// matched.
#include "kondctl/commands/command_tree_impl.hpp"
#include "kondctl/commands/example.hpp"
#include "kondctl/commands/help_page.hpp"
#include "kondctl/commands/hints.hpp"
#include "kondctl/commands/rate_hint.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>
#include <sstream>

namespace konductor::kondctl {
namespace {

using core::Action;
using core::CommandDeclaration;
using core::KindDeclaration;

constexpr const char* missing_command = "a command is missing (see --help)";
constexpr const char* watch_help = "Keep showing changes until interrupted";
constexpr const char* exit_code_help =
    "Exit codes: 0 done, 1 failed, 2 wrong usage, 3 not available now, 4 no such object, 5 refused,\n"
    "6 the API server or the operator does not answer, 7 a condition has failed, 124 timed out,\n"
    "125 claim lost or handed over, 130 interrupted, 143 terminated.";

// Returns an option that was written as `--option=`, if any. CLI11 would take the next argument as its value.
std::string option_with_empty_value(std::span<const std::string> args) {
  const auto end = std::ranges::find(args, "--");
  const auto found = std::find_if(args.begin(), end, [](const std::string& arg) {
    return arg.starts_with("--") && arg.find('=') == arg.size() - 1;
  });
  return found == end ? std::string{} : *found;
}

// Returns the flags of the parsed command and of its parents.
std::vector<std::string> known_flags(const CLI::App& app) {
  std::vector<std::string> flags;
  for (const CLI::App* at = &app; at != nullptr;) {
    for (const CLI::Option* option : at->get_options()) {
      for (const std::string& name : option->get_lnames()) flags.push_back("--" + name);
      for (const std::string& name : option->get_snames()) flags.push_back("-" + name);
    }
    const std::vector<CLI::App*> next = at->get_subcommands();
    at = next.empty() ? nullptr : next.front();
  }
  return flags;
}

// Returns the command line with `--` before the user's command, whose program `first` comes after `name`.
std::string with_dashes(std::span<const std::string> args, const std::string& name, const std::string& first) {
  const auto name_at = std::ranges::find(args, name);
  const auto command = name_at == args.end() ? name_at : std::find(name_at + 1, args.end(), first);
  std::string line = "kondctl";
  for (auto word = args.begin(); word != args.end(); ++word) line += (word == command ? " -- " : " ") + *word;
  return line;
}

bool is_taken(CLI::App& parent, const std::string& word) {
  return !parent.get_subcommands([&word](CLI::App* command) { return command->check_name(word); }).empty();
}

const char* heading_for(const std::string& command) {
  for (const char* word : {"status", "why", "top", "dashboard", "history"})
    if (command == word) return "See who holds and who waits";
  for (const char* word : {"check", "plugin", "version"})
    if (command == word) return "Inspect the installation";
  return "Other commands";
}

}  // namespace

CommandTree::Impl::Impl(std::span<const KindDeclaration> kinds, const std::string& program)
    : first_examples_(first_examples(kinds)) {
  app_.name(program);
  app_.formatter(std::make_shared<HelpPage>([this](const CLI::App& app) { return usage_of(app); }));
  app_.require_subcommand(1);
  app_.footer(exit_code_help);
  add_globals();
  // add_kind() needs `run_once_command_` for the help of --keep.
  for (const KindDeclaration& kind : kinds) {
    const CommandDeclaration* run = kind.holders_report ? command_for(kind, Action::run) : nullptr;
    if (run != nullptr && run_once_command_.empty())
      run_once_command_ = fmt::format("kondctl {} {}", kind.display_name(), run->verb);
  }
  std::set<std::string> taken;
  for (const KindDeclaration& kind : kinds)
    if (!is_reserved_word(kind.display_name()) && taken.insert(kind.display_name()).second) add_kind(kind, kinds);
  add_host_commands(kinds);
  add_documentation_commands();
  group_commands();
}

// CLI11 calls the heading under which --help lists a command its group. Call this last: CLI11 gives a new subcommand
// the group of its parent.
void CommandTree::Impl::group_commands() {
  const std::string kinds_heading =
      fmt::format("Kinds (`{} KIND --help` lists the commands of a kind)", app_.get_name());
  for (CLI::App* command : app_.get_subcommands([](CLI::App*) { return true; }))
    command->group(groups_.contains(command) ? kinds_heading : heading_for(command->get_name()));
}

CLI::App* CommandTree::Impl::add_command(CLI::App& parent, const std::string& word, const std::string& help) {
  CLI::App* command = parent.add_subcommand(word, help);
  command->fallthrough();  // global flags may also come after the command
  return command;
}

void CommandTree::Impl::add_globals() {
  app_.add_option("-n,--namespace", raw_.global.ns, "Namespace of the objects")->type_name("NS");
  app_.add_option("--context", raw_.global.context, "Name of the kubeconfig context to use")->type_name("NAME");
  app_.add_option("--kubeconfig", raw_.global.kubeconfig, "Path of the kubeconfig file")->type_name("FILE");
  app_.add_option("-o,--output", raw_.format, "Output format: json, yaml, name, wide or table")->type_name("FORMAT");
  app_.add_flag("-v,--verbose", raw_.global.verbosity, "Print each step on stderr")->default_str("");
  app_.add_flag("-q,--quiet", raw_.global.quiet, "Print only errors on stderr");
  // parse_plugin_options() has already read the next two flags. They are added here only so that CLI11 accepts them and
  // shows their help.
  app_.add_option("--plugin-dir", plugin_dir_,
                  "Directory of plugins; may be repeated (default: $KONDUCTOR_PLUGIN_DIR, else "
                  "beside the installation)")
      ->type_name("DIR")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  app_.add_option("--trust-plugin-dir", plugin_dir_,
                  "Additional plugin directory, loaded without a check of its owner and permissions; may be repeated")
      ->type_name("DIR")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

void CommandTree::Impl::add_host_commands(std::span<const KindDeclaration> kinds) {
  CLI::App* status =
      add_command(app_, "status", "Show all objects, the objects of one kind, or one object with its claims");
  status->require_subcommand(0, 1);
  status->add_flag("-A,--all-namespaces", raw_.all_namespaces, "List the objects of all namespaces");
  status->add_flag("-w,--watch", raw_.watch, watch_help);
  status->add_flag("--waiting", raw_.waiting,
                   "List all Jobs, Pods and processes that wait, also those without a claim");
  // `status` has its own -A, with another help text.
  add_view_flags(*status, /*has_all_namespaces=*/false);
  for (const KindDeclaration& kind : kinds) {
    if (is_reserved_word(kind.display_name()) || is_taken(*status, kind.display_name())) continue;
    CLI::App* leaf = add_command(*status, kind.display_name(), kind.names.kind);
    for (const std::string& alias : {kind.names.plural, kind.names.short_name})
      if (kind_named(kinds, alias) == &kind && !is_taken(*status, alias)) leaf->alias(alias);
    add_leaf(leaf,
             {leaf, Purpose::action, &kind, command_for(kind, Action::show), Action::show, /*name_optional=*/true});
  }
  // `status` itself must come after its subcommands in leaves_, because parse() takes the first leaf that was parsed.
  leaves_.push_back({status, Purpose::overview});
  add_view_commands(kinds);
  if (is_host_command("history", kinds)) {
    CLI::App* history = add_command(app_, "history", "Show who held a primitive, and when");
    add_history_flags(*history);
    leaves_.push_back({history, Purpose::history});
  }
  if (is_host_command("check", kinds)) {
    CLI::App* check = add_command(app_, "check", "Check the cluster, the installation and your RBAC permissions");
    check->footer("Exit codes: 0 no check has failed, 1 a check has failed, 2 wrong usage.");
    add_host_flag(*check, "service-account", "NAME",
                  "Check the permissions of this service account instead of yours; also NAMESPACE/NAME");
    add_host_flag(*check, "try", "KIND/NAME",
                  "Also take and release one claim as yourself, without waiting, and check only the permissions for "
                  "this kind. Flags of the kind follow a comma: KIND/NAME,FLAG=VALUE");
    leaves_.push_back({check, Purpose::check});
  }
  if (is_host_command("serve", kinds)) {
    CLI::App* serve =
        add_command(app_, "serve", "For SDKs: serve many claims and waits over standard input and output");
    add_host_flag(*serve, "parent-pid", "PID", "Exit with 2 unless this process is the parent of kondctl");
    leaves_.push_back({serve, Purpose::serve});
  }
  add_plugin_commands();
  CLI::App* version = add_command(app_, "version", "Print the versions of kondctl and of the operator");
  version->add_flag("--client", raw_.client, "Print only the version of kondctl, and contact no cluster");
  leaves_.push_back({version, Purpose::version});
}

void CommandTree::Impl::add_view_commands(std::span<const KindDeclaration> kinds) {
  const auto add_view = [&](const std::string& word, Purpose purpose, const std::string& help) -> CLI::App* {
    if (!is_host_command(word, kinds)) return nullptr;
    CLI::App* command = add_command(app_, word, help);
    add_view_flags(*command, /*has_all_namespaces=*/true);
    leaves_.push_back({command, purpose});
    return command;
  };
  if (CLI::App* why =
          add_view("why", Purpose::why, "Show why an object is waiting, the root cause, and how to fix it")) {
    why->add_option("OBJECT", raw_.topic,
                    "TYPE/NAME of a Job or another workload, a Pod, a claim or a primitive (default: all problems "
                    "in the namespace)")
        ->check([](const std::string& text) { return text.empty() ? "is empty: check that its variable is set" : ""; })
        ->type_name("");
    why->add_option("NAME", raw_.name, "The name, if OBJECT is only a type")->type_name("");
  }
  if (CLI::App* top = add_view("top", Purpose::top, "Show primitives, holders and queues live in the terminal")) {
    top->add_flag("--once", raw_.once, "Print one frame with all primitives, and exit");
    top->add_option("--filter", raw_.filter,
                    "Show only primitives with this text in their name, or in that of a holder or waiter")
        ->type_name("TEXT");
  }
  if (CLI::App* dashboard =
          add_view("dashboard", Purpose::dashboard, "Serve a live web page at 127.0.0.1, and print its address"))
    add_host_flag(*dashboard, "port", "PORT", "Port to listen on (default: a free port)");
}

void CommandTree::Impl::add_plugin_commands() {
  CLI::App* plugin = add_command(app_, "plugin", "Inspect the plugins, which provide the kinds and their commands");
  plugin->require_subcommand(1);
  CLI::App* list = add_command(*plugin, "list", "List the loaded plugins, and the refused ones with the reason");
  leaves_.push_back({list, Purpose::plugin_list});
  CLI::App* verify = add_command(*plugin, "verify", "Check a plugin's file, tables and decisions; needs no cluster");
  verify->add_option("FILE", raw_.topic, "The plugin, NAME.so. kondctl runs its code")->required()->type_name("");
  verify->add_option("--seed", raw_.seed, "Seed of the generated specs and claims (default 1)")->type_name("N");
  verify->add_option("--spec", raw_.spec, "Use this spec instead of generated ones")->type_name("JSON");
  leaves_.push_back({verify, Purpose::plugin_verify});
}

void CommandTree::Impl::add_documentation_commands() {
  CLI::App* completion = add_command(app_, "completion", "Print the shell script that completes commands and names");
  completion->add_option("SHELL", raw_.topic, "bash, zsh or fish")->required()->type_name("");
  leaves_.push_back({completion, Purpose::completion});
  CLI::App* explain = add_command(
      app_, "explain", "Describe a kind, a field, or the labels and annotations of a `job` or `pod`; needs no cluster");
  explain->add_option("KIND", raw_.topic, "A kind, the path of a field (KIND.spec.FIELD), job or pod")
      ->required()
      ->type_name("");
  leaves_.push_back({explain, Purpose::explain});
  CLI::App* man = add_command(app_, "man", "Print a manual page, for man -l -");
  man->add_option("KIND", raw_.topic, "The kind (default: the page of kondctl itself)")->type_name("");
  man->add_option("--dir", raw_.directory, "Write all pages into this directory")->type_name("DIR");
  leaves_.push_back({man, Purpose::manual});
}

void CommandTree::Impl::add_kind(const KindDeclaration& kind, std::span<const KindDeclaration> kinds) {
  CLI::App* group =
      add_command(app_, kind.display_name(), kind.description.empty() ? kind.names.kind : kind.description);
  for (const std::string& alias : {kind.names.plural, kind.names.short_name})
    if (kind_named(kinds, alias) == &kind && !is_reserved_word(alias) && !is_taken(app_, alias)) group->alias(alias);
  group->require_subcommand(1);
  groups_[group] = &kind;
  for (const CommandDeclaration& command : kind.commands) {
    if (!is_usable(kind, command.action) || is_taken(*group, command.verb)) continue;
    CLI::App* leaf = add_command(*group, command.verb, command.summary);
    const bool name_optional = command.action == Action::evaluate;
    add_leaf(leaf, {leaf, Purpose::action, &kind, &command, command.action, name_optional});
  }
}

void CommandTree::Impl::add_leaf(CLI::App* app, const Leaf& leaf) {
  leaves_.push_back(leaf);
  // A `show` with an optional name is `status KIND`, which inherits --watch from `status`.
  const bool shows = leaf.action == Action::list || leaf.action == Action::show;
  if (shows && !leaf.name_optional) app->add_flag("-w,--watch", raw_.watch, watch_help);
  if (leaf.action == Action::list) {
    app->add_flag("-A,--all-namespaces", raw_.all_namespaces, "List the objects of all namespaces");
  } else {
    const std::string name_help =
        leaf.action == Action::evaluate ? "; without one, the flags say what to wait for" : "";
    app->add_option("NAME", raw_.name,
                    fmt::format("Name of the {}, or NAMESPACE/NAME for another namespace{}", leaf.kind->names.singular,
                                name_help))
        ->required(!leaf.name_optional)
        ->type_name("");
  }
  add_flags(*app, leaf);
}

std::variant<RawCommandLine, EarlyExit> CommandTree::Impl::parse(std::span<const std::string> args) {
  if (const std::string option = option_with_empty_value(args); !option.empty())
    return usage_error(kube::one_line(option, /*limit=*/200) + " has no value after the = (see --help)");
  try {
    std::vector<std::string> reversed(args.rbegin(), args.rend());  // CLI11 takes them from the back
    app_.parse(reversed);
  } catch (const CLI::Success& help) {
    std::ostringstream out;
    std::ostringstream err;
    app_.exit(help, out, err);
    return EarlyExit{ExitCode::done, out.str(), err.str()};
  } catch (const CLI::RequiredError& error) {
    const CLI::App& innermost = parsed_command();
    const bool lacks_subcommand = innermost.get_require_subcommand_min() > 0;
    if (!lacks_subcommand) return usage_error(kube::one_line(error.what()) + " (see --help)");
    if (const auto unknown_flag = find_unknown_flag_error()) return usage_error(*unknown_flag + " (see --help)");
    return EarlyExit{ExitCode::usage, /*out=*/{}, /*err=*/app_.help(), missing_command};
  } catch (const CLI::ExtrasError&) {
    return usage_error(unexpected_argument_error(args) + " (see --help)");
  } catch (const CLI::Error& error) {
    return usage_error(kube::one_line(error.what()) + " (see --help)");
  }
  for (const Leaf& leaf : leaves_) {
    if (!leaf.app->parsed()) continue;
    raw_.purpose = leaf.purpose;
    raw_.kind = leaf.kind;
    raw_.command = leaf.command;
    raw_.action = leaf.action;
    const bool is_status_of_kind = leaf.action == Action::show && leaf.name_optional;
    if (is_status_of_kind && leaf.app->get_option("NAME")->count() == 0) raw_.action = Action::list;
    return raw_;
  }
  return usage_error(missing_command);
}

std::optional<std::string> CommandTree::Impl::find_unknown_flag_error() const {
  const std::vector<std::string> rest = app_.remaining(/*recurse=*/true);
  const std::vector<std::string> known = known_flags(app_);
  for (const std::string& word : rest) {
    const std::string flag = word.substr(0, word.find('='));
    // A known flag is left over only if it stands before the command that it belongs to.
    if (!std::ranges::contains(known, flag)) continue;
    return fmt::format("{} belongs to {}: write it after that word", flag, kube::quoted(parsed_command().get_name()));
  }
  const auto found = std::ranges::find_if(rest, [](const std::string& word) { return word.starts_with("--"); });
  if (found == rest.end() || *found == "--") return std::nullopt;
  const std::string flag = found->substr(0, found->find('='));
  const auto leaf = std::ranges::find(leaves_, &parsed_command(), &Leaf::app);
  if (leaf != leaves_.end() && leaf->kind != nullptr)
    if (const std::string advice = advice_on_flag(*leaf->kind, flag); !advice.empty())
      return fmt::format("there is no flag {} here. {}", kube::quoted(flag), advice);
  return fmt::format("there is no flag {} here{}", kube::quoted(flag), did_you_mean(flag, known));
}

const CLI::App& CommandTree::Impl::parsed_command() const {
  const CLI::App* innermost = &app_;
  while (!innermost->get_subcommands().empty()) innermost = innermost->get_subcommands().front();
  return *innermost;
}

std::string CommandTree::Impl::unexpected_argument_error(std::span<const std::string> args) const {
  constexpr std::size_t max_bytes = 200;
  const std::vector<std::string> rest = app_.remaining(/*recurse=*/true);
  std::string words;
  for (const std::string& word : rest) words += (words.empty() ? "" : " ") + word;
  const auto leaf = std::ranges::find(leaves_, &parsed_command(), &Leaf::app);
  const bool runs = leaf != leaves_.end() && leaf->action == Action::run;
  if (runs && !words.starts_with('-'))
    return fmt::format("write -- before the command to run: `{}`",
                       kube::one_line(with_dashes(args, raw_.name, rest.front()), max_bytes));
  if (auto unknown = find_unknown_flag_error()) return std::move(*unknown);
  // The user may have written a rate without quotes, as in `--limit 100 per minute`.
  const auto per = std::ranges::find(args, "per");
  const bool is_declared_command = leaf != leaves_.end() && leaf->command != nullptr;
  if (is_declared_command && per != args.end() && per - args.begin() >= 2) {
    const std::string& flag = *(per - 2);
    const std::string& number = *(per - 1);
    if (flag.starts_with("--"))
      if (auto error = find_rate_error(*leaf->command, flag.substr(2), number + " " + words)) return std::move(*error);
  }
  return fmt::format("unexpected argument: {}", kube::one_line(words, max_bytes));
}

CommandUsage CommandTree::Impl::usage_of(const CLI::App& app) const {
  if (&app == &app_) return {/*ending=*/{}, first_examples_};
  const auto leaf = std::ranges::find(leaves_, &app, &Leaf::app);
  if (leaf == leaves_.end() || leaf->command == nullptr) return {};
  return {usage_ending(leaf->action), {example(*leaf->kind, *leaf->command)}};
}

CommandDescription CommandTree::Impl::describe() const {
  return kondctl::describe(app_, [this](const CLI::App& app, CommandDescription& description) {
    if (const auto group = groups_.find(&app); group != groups_.end()) description.kind = group->second;
    const auto leaf = std::ranges::find(leaves_, &app, &Leaf::app);
    if (leaf != leaves_.end()) add_values(description, *leaf);
    if (OptionDescription* output = description.option("--output"))
      output->values = {"json", "yaml", "name", "wide", "table"};
  });
}

void CommandTree::Impl::add_values(CommandDescription& description, const Leaf& leaf) const {
  description.kind = leaf.kind;
  description.takes_any_object = leaf.purpose == Purpose::why;
  if (leaf.purpose == Purpose::completion) description.values = {"bash", "zsh", "fish"};
  if (leaf.purpose == Purpose::explain || leaf.purpose == Purpose::manual) {
    if (leaf.purpose == Purpose::explain) description.values = {"job", "pod"};
    for (const auto& [app, kind] : groups_) description.values.push_back(kind->display_name());
    std::ranges::sort(description.values);
  }
  if (OptionDescription* lifetime = description.option("--lifetime")) lifetime->values = {"pod", "ttl"};
  if (OptionDescription* dry_run = description.option("--dry-run")) dry_run->values = {"client", "server", "none"};
  if (leaf.command == nullptr) return;
  const std::string& schema =
      core::sets_primitive_spec(leaf.action) ? leaf.kind->spec_schema : leaf.kind->claim_spec_schema;
  for (const core::FlagDeclaration& flag : leaf.command->flags) {
    OptionDescription* option = description.option("--" + flag.name);
    if (option != nullptr) option->values = values_of(flag, schema);
  }
}

CommandTree::CommandTree(std::span<const KindDeclaration> kinds, const std::string& program)
    : impl_(std::make_unique<Impl>(kinds, program)) {}
CommandTree::~CommandTree() = default;

std::variant<RawCommandLine, EarlyExit> CommandTree::parse(std::span<const std::string> args) {
  return impl_->parse(args);
}

CommandDescription CommandTree::describe() const {
  return impl_->describe();
}

}  // namespace konductor::kondctl
