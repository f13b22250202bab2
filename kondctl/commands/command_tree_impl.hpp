#pragma once

#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/help_page.hpp"

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include <map>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// A "host" command or flag is built into kondctl, and a "declared" one comes from a kind's plugin.
class CommandTree::Impl {
 public:
  Impl(std::span<const core::KindDeclaration> kinds, const std::string& program);
  [[nodiscard]] CommandDescription describe() const;
  std::variant<RawCommandLine, EarlyExit> parse(std::span<const std::string> args);

 private:
  // A command that can be run, and what it means.
  struct Leaf {
    CLI::App* app = nullptr;
    Purpose purpose = Purpose::action;
    const core::KindDeclaration* kind = nullptr;        // null unless `purpose` is `action`
    const core::CommandDeclaration* command = nullptr;  // null if no plugin declares the command
    core::Action action = core::Action::show;           // meaningful only if `purpose` is `action`
    bool name_optional = false;  // without a name it is about all objects of the kind, or about what the flags say
  };

  CLI::App* add_command(CLI::App& parent, const std::string& word, const std::string& help);
  void add_globals();
  void add_host_commands(std::span<const core::KindDeclaration> kinds);
  void add_kind(const core::KindDeclaration& kind, std::span<const core::KindDeclaration> kinds);
  void add_view_commands(std::span<const core::KindDeclaration> kinds);
  void add_plugin_commands();
  void add_documentation_commands();
  void group_commands();
  void add_values(CommandDescription& description, const Leaf& leaf) const;
  [[nodiscard]] const CLI::App& parsed_command() const;
  [[nodiscard]] std::string unexpected_argument_error(std::span<const std::string> args) const;
  [[nodiscard]] std::optional<std::string> find_unknown_flag_error() const;
  [[nodiscard]] CommandUsage usage_of(const CLI::App& app) const;
  void add_leaf(CLI::App* app, const Leaf& leaf);

  void add_flags(CLI::App& app, const Leaf& leaf);
  void add_acquire_flags(CLI::App& app, const Leaf& leaf);
  void add_kept_claim_flags(CLI::App& app, const Leaf& leaf);
  void add_run_flags(CLI::App& app, const Leaf& leaf);
  void add_with_flag(CLI::App& app, const core::CommandDeclaration* command);
  void add_view_flags(CLI::App& app, bool has_all_namespaces);
  void add_history_flags(CLI::App& app);
  void add_hold_flags(CLI::App& app);
  void add_stdio_flags(CLI::App& app, const core::CommandDeclaration* command);
  void add_known_claim_flags(CLI::App& app, const Leaf& leaf);
  void add_slot_flags(CLI::App& app, const core::CommandDeclaration* command, const std::string& help);
  void add_join_flags(CLI::App& app, const core::KindDeclaration& kind);
  void add_primitive_flags(CLI::App& app, const core::KindDeclaration& kind);
  CLI::Option* add_host_flag(CLI::App& app, const std::string& flag, const std::string& placeholder,
                             const std::string& help);
  void add_declared_flags(CLI::App& app, const Leaf& leaf);

  RawCommandLine raw_;
  std::string plugin_dir_;                   // never read
  std::string run_once_command_;             // for help: the `run` of a kind that records successes; may be empty
  std::vector<std::string> first_examples_;  // for `kondctl --help`
  CLI::App app_{"Acquires and releases Konductor's synchronization primitives."};
  std::vector<Leaf> leaves_;
  std::map<const CLI::App*, const core::KindDeclaration*> groups_;  // the parent command of each kind's verbs
};

}  // namespace konductor::kondctl
