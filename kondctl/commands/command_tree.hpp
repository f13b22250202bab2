#pragma once

#include "core/model/claim_list.hpp"
#include "core/model/command_roles.hpp"
#include "kondctl/commands/command_description.hpp"
#include "kondctl/commands/options.hpp"

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace konductor::kondctl {

using core::kind_named;

/// The command that was chosen. Each value has its struct in options.hpp.
enum class Purpose {
  action,
  overview,
  why,
  top,
  dashboard,
  history,
  check,
  serve,
  plugin_list,
  plugin_verify,
  completion,
  manual,
  explain,
  version
};

/// The arguments as CLI11 has matched them, before their values are validated. All commands share these fields.
struct RawCommandLine {
  Purpose purpose = Purpose::version;
  const core::KindDeclaration* kind = nullptr;
  const core::CommandDeclaration* command = nullptr;
  core::Action action = core::Action::show;
  std::string name;
  bool all_namespaces = false;
  bool watch = false;
  bool wait = false;
  bool confirm_grant = false;
  bool client = false;
  bool keep = false;
  bool single_child = false;
  bool stdio = false;
  bool outcome = false;
  bool waiting = false;
  bool once = false;
  bool summary = false;
  bool ignore_not_found = false;
  std::string format = "table";
  std::string topic;  // the first positional argument of a command that is no action
  std::string directory;
  std::string filter;
  std::string seed;
  std::string spec;
  GlobalOptions global;
  std::vector<std::string> type_files;
  std::vector<std::string> log_files;
  std::vector<std::string> with;
  std::map<std::string, std::string> host_flags;                   // the built-in flags that were given
  std::map<std::string, std::vector<std::string>> declared_flags;  // the plugin's flags that were given

  [[nodiscard]] bool has(const std::string& flag) const { return host_flags.contains(flag); }
  [[nodiscard]] std::string text(const std::string& flag) const { return has(flag) ? host_flags.at(flag) : ""; }
  [[nodiscard]] bool has_declared(const std::string& flag) const { return declared_flags.contains(flag); }
  [[nodiscard]] const std::string& declared(const std::string& flag) const { return declared_flags.at(flag).front(); }
};

/// The CLI11 parser for kondctl's built-in (host) commands and the commands that plugins declare, with their help.
class CommandTree {
 public:
  explicit CommandTree(std::span<const core::KindDeclaration> kinds, const std::string& program = "kondctl");
  ~CommandTree();
  CommandTree(const CommandTree&) = delete;
  CommandTree& operator=(const CommandTree&) = delete;

  std::variant<RawCommandLine, EarlyExit> parse(std::span<const std::string> args);
  [[nodiscard]] CommandDescription describe() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Returns whether `word` is a built-in command such as `status`. A kind of that name gets no commands.
[[nodiscard]] bool is_reserved_word(std::string_view word) noexcept;
/// Returns whether `word` means the built-in `why`, `top`, `dashboard`, `history`, `check` or `serve`. Older plugins
/// may have a kind of such a name, and that kind takes precedence.
[[nodiscard]] bool is_host_command(std::string_view word, std::span<const core::KindDeclaration> kinds);
/// Returns all words that a command line can begin with.
[[nodiscard]] std::vector<std::string> first_words(std::span<const core::KindDeclaration> kinds);
/// Returns whether the command reports that 0 units were spent, and so has nothing to do.
[[nodiscard]] bool reports_no_units(const ActionOptions& options);
/// Returns which of `ttl`, `priority` and `lifetime` Konductor adds to the spec of this kind's primitives.
[[nodiscard]] std::vector<std::string> host_fields(const core::KindDeclaration& kind);
/// Returns whether kondctl implements the action, and the action makes sense for this kind.
[[nodiscard]] bool is_usable(const core::KindDeclaration& kind, core::Action action);
/// Returns the kind's usable verbs, in the order of their declaration.
[[nodiscard]] std::vector<std::string> verbs_of(const core::KindDeclaration& kind);

/// Returns whether kondctl can exec a user's command after this action.
[[nodiscard]] constexpr bool may_become_command(core::Action action) {
  return action == core::Action::wait_for_phase || action == core::Action::evaluate || action == core::Action::join;
}

}  // namespace konductor::kondctl
