// complete() first replays the finished words, to find the command and an option that awaits its value. Then it
// completes the last word: as that value, as an option's name, or as a subcommand or positional argument.
#include "kondctl/commands/completion.hpp"

#include "kube/values/resource.hpp"

#include <algorithm>
#include <cstddef>
#include <ranges>

namespace konductor::kondctl {
namespace {

using Lookup = Completion::Lookup;

/// What the complete arguments before the cursor have established.
struct ParseState {
  std::vector<const CommandDescription*> path;        // from the root to the innermost command
  const OptionDescription* pending_option = nullptr;  // the next argument is its value
  std::vector<std::string> positionals = {};
  bool is_after_dashes = false;  // the remaining arguments belong to another program
};

const OptionDescription* find_option(const ParseState& state, std::string_view name) {
  for (const CommandDescription* command : state.path)
    for (const OptionDescription& option : command->options)
      if (std::ranges::contains(option.names, name)) return &option;
  return nullptr;
}

const CommandDescription* find_command(const CommandDescription& parent, const std::string& word) {
  for (const CommandDescription& command : parent.commands) {
    const bool is_command_of_kind = command.kind != nullptr && command.name == command.kind->display_name();
    if (is_command_of_kind && word == command.kind->full_name()) return &command;  // KIND.GROUP
    if (command.name == word || std::ranges::contains(command.aliases, word)) return &command;
  }
  return nullptr;
}

void store_global_option(GlobalOptions& global, const OptionDescription& option, const std::string& value) {
  const std::string& name = option.names.back();  // the long name comes last
  if (name == "--namespace") global.ns = value;
  if (name == "--context") global.context = value;
  if (name == "--kubeconfig") global.kubeconfig = value;
}

void replay_word(ParseState& state, GlobalOptions& global, const std::string& word) {
  if (state.pending_option != nullptr) {
    store_global_option(global, *state.pending_option, word);
    state.pending_option = nullptr;
  } else if (word == "--") {
    state.is_after_dashes = true;
  } else if (word.starts_with('-')) {
    const std::size_t equals = word.find('=');
    const OptionDescription* option = find_option(state, word.substr(0, equals));
    if (option == nullptr || option->placeholder.empty()) return;
    if (equals == std::string::npos) {
      state.pending_option = option;
    } else {
      store_global_option(global, *option, word.substr(equals + 1));
    }
  } else if (const CommandDescription* command = find_command(*state.path.back(), word)) {
    state.path.push_back(command);
  } else {
    state.positionals.push_back(word);
  }
}

void add_if_matching(Completion& completion, const std::string& text, const std::string& help) {
  if (text.starts_with(completion.prefix)) completion.candidates.push_back({completion.before + text, help});
}

void add_options(Completion& completion, const ParseState& state) {
  for (const CommandDescription* command : std::views::reverse(state.path))
    for (const OptionDescription& option : command->options)
      add_if_matching(completion, option.names.back(), option.help);
}

// If the prefix is NAMESPACE/NAME, completes NAME in that namespace.
void split_off_namespace(Completion& completion) {
  const std::size_t slash = completion.prefix.find('/');
  const std::string ns = completion.prefix.substr(0, slash);
  if (slash == std::string::npos || kube::find_dns_label_problem(ns)) return;
  completion.global.ns = ns;
  completion.before += ns + "/";
  completion.prefix.erase(0, slash + 1);
}

// Completes an object that is written as TYPE/NAME or as TYPE NAME.
void complete_object(Completion& completion, const std::vector<std::string>& positionals) {
  const bool follows_type = positionals.size() == 1 && !positionals.front().contains('/');
  if (!positionals.empty() && !follows_type) return;  // the object is already complete
  completion.lookup = Lookup::objects;
  const std::size_t slash = completion.prefix.find('/');
  if (follows_type) {
    completion.type = positionals.front();
  } else if (slash != std::string::npos) {
    completion.type = completion.prefix.substr(0, slash);
    completion.before += completion.type + "/";
    completion.prefix.erase(0, slash + 1);
  }
  split_off_namespace(completion);
}

// The placeholder in the option's help, such as FILE, says which names to look up.
void add_values(Completion& completion, const OptionDescription& option) {
  for (const std::string& value : option.values) add_if_matching(completion, value, "");
  if (option.placeholder == "FILE" || option.placeholder == "DIR") completion.lookup = Lookup::files;
  if (option.placeholder == "NS") completion.lookup = Lookup::namespaces;
  if (option.placeholder == "CLAIM") completion.lookup = Lookup::claims;
  if (completion.kind != nullptr) return;  // the flags below are those of `check`, not a plugin's of that name
  if (option.names.back() == "--service-account") {
    completion.lookup = Lookup::service_accounts;
    split_off_namespace(completion);
  } else if (option.names.back() == "--try") {
    complete_object(completion, {});
    completion.lookup = Lookup::objects_to_try;
  }
}

}  // namespace

Completion complete(const CommandDescription& root, std::span<const std::string> words) {
  Completion completion;
  ParseState state{{&root}};
  if (words.empty()) return completion;
  for (const std::string& word : words.first(words.size() - 1)) {
    // bash splits --output=json into three words.
    if (word != "=") replay_word(state, completion.global, word);
  }
  if (state.is_after_dashes) {
    completion.lookup = Lookup::files;
    return completion;
  }
  completion.kind = state.path.back()->kind;
  completion.prefix = words.back() == "=" ? std::string{} : words.back();
  if (state.pending_option != nullptr) {
    add_values(completion, *state.pending_option);
    return completion;
  }
  const std::size_t equals = completion.prefix.find('=');
  if (completion.prefix.starts_with('-') && equals != std::string::npos) {
    const OptionDescription* option = find_option(state, completion.prefix.substr(0, equals));
    completion.before = completion.prefix.substr(0, equals + 1);
    completion.prefix.erase(0, equals + 1);
    if (option != nullptr) add_values(completion, *option);
    return completion;
  }
  if (completion.prefix.starts_with('-')) {
    add_options(completion, state);
    return completion;
  }
  // The cases below add up, and a later lookup replaces an earlier one.
  const CommandDescription& command = *state.path.back();
  if (state.positionals.empty()) {
    for (const CommandDescription& subcommand : command.commands)
      add_if_matching(completion, subcommand.name, subcommand.summary);
  }
  if (command.takes_any_object) complete_object(completion, state.positionals);
  if (!state.positionals.empty() || command.positional.empty()) return completion;
  if (command.positional == "FILE") completion.lookup = Lookup::files;
  if (completion.kind != nullptr) {
    completion.lookup = Lookup::primitives;
    split_off_namespace(completion);
  }
  for (const std::string& value : command.values) add_if_matching(completion, value, "");
  return completion;
}

}  // namespace konductor::kondctl
