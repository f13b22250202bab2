#include "kondctl/commands/completion.hpp"

#include "kube/values/resource.hpp"

#include <algorithm>
#include <cstddef>

namespace konductor::kondctl {

namespace {

using Also = Completion::Also;

/// The position that a command line has reached.
struct Place {
  std::vector<const CommandDescription*> path;  // from the root to the command that is typed
  const OptionDescription* open = nullptr;      // the next word is its value
  std::vector<std::string> positionals = {};
  bool verbatim = false;  // the words after `--` belong to another program
};

const OptionDescription* find_option(const Place& place, std::string_view name) {
  for (const CommandDescription* command : place.path) {
    for (const OptionDescription& option : command->options) {
      if (std::find(option.names.begin(), option.names.end(), name) != option.names.end()) return &option;
    }
  }
  return nullptr;
}

const CommandDescription* find_command(const CommandDescription& parent, const std::string& word) {
  for (const CommandDescription& command : parent.commands) {
    if (command.kind != nullptr && command.name == command.kind->display_name() && word == command.kind->full_name())
      return &command;
    if (command.name == word || std::ranges::find(command.aliases, word) != command.aliases.end()) return &command;
  }
  return nullptr;
}

void keep(GlobalOptions& global, const OptionDescription& option, const std::string& value) {
  const std::string& name = option.names.back();
  if (name == "--namespace") global.ns = value;
  if (name == "--context") global.context = value;
  if (name == "--kubeconfig") global.kubeconfig = value;
}

void pass(Place& place, GlobalOptions& global, const std::string& word) {
  if (place.open != nullptr) {
    keep(global, *place.open, word);
    place.open = nullptr;
  } else if (word == "--") {
    place.verbatim = true;
  } else if (word.starts_with('-')) {
    const std::size_t equals = word.find('=');
    const OptionDescription* option = find_option(place, word.substr(0, equals));
    if (option == nullptr || option->placeholder.empty()) return;
    if (equals == std::string::npos) {
      place.open = option;
    } else {
      keep(global, *option, word.substr(equals + 1));
    }
  } else if (const CommandDescription* command = find_command(*place.path.back(), word)) {
    place.path.push_back(command);
  } else {
    place.positionals.push_back(word);
  }
}

void add(Completion& completion, const std::string& text, const std::string& help) {
  if (text.starts_with(completion.prefix)) completion.words.push_back({completion.before + text, help});
}

void add_options(Completion& completion, const Place& place) {
  for (auto command = place.path.rbegin(); command != place.path.rend(); ++command) {
    for (const OptionDescription& option : (*command)->options) add(completion, option.names.back(), option.help);
  }
}

// Splits NAMESPACE/NAME: names of that namespace can follow.
void take_namespace(Completion& completion) {
  const std::size_t slash = completion.prefix.find('/');
  const std::string ns = completion.prefix.substr(0, slash);
  if (slash == std::string::npos || !kube::why_not_dns_label(ns).empty()) return;
  completion.global.ns = ns;
  completion.before += ns + "/";
  completion.prefix.erase(0, slash + 1);
}

// Splits TYPE/NAME, or takes the word before for the type.
void take_object(Completion& completion, const std::vector<std::string>& positionals) {
  const bool is_type = positionals.size() == 1 && positionals.front().find('/') == std::string::npos;
  if (!positionals.empty() && !is_type) return;
  completion.also = Also::objects;
  const std::size_t slash = completion.prefix.find('/');
  if (is_type) {
    completion.type = positionals.front();
  } else if (slash != std::string::npos) {
    completion.type = completion.prefix.substr(0, slash);
    completion.before += completion.type + "/";
    completion.prefix.erase(0, slash + 1);
  }
  take_namespace(completion);
}

void add_values(Completion& completion, const OptionDescription& option) {
  for (const std::string& value : option.values) add(completion, value, "");
  if (option.placeholder == "FILE" || option.placeholder == "DIR") completion.also = Also::files;
  if (option.placeholder == "NS") completion.also = Also::namespaces;
  if (option.placeholder == "CLAIM") completion.also = Also::claims;
  if (completion.kind != nullptr) return;  // a plugin's flags may have the names below
  if (option.names.back() == "--service-account") {
    completion.also = Also::service_accounts;
    take_namespace(completion);
  } else if (option.names.back() == "--try") {
    take_object(completion, {});
    completion.also = Also::objects_to_try;
  }
}

}  // namespace

Completion complete(const CommandDescription& root, std::span<const std::string> words) {
  Completion completion;
  Place place{{&root}};
  if (words.empty()) return completion;
  for (const std::string& word : words.first(words.size() - 1)) {
    // bash splits --output=json into three words.
    if (word != "=") pass(place, completion.global, word);
  }
  if (place.verbatim) {
    completion.also = Also::files;
    return completion;
  }
  completion.kind = place.path.back()->kind;
  completion.prefix = words.back() == "=" ? std::string{} : words.back();
  if (place.open != nullptr) {
    add_values(completion, *place.open);
    return completion;
  }
  const std::size_t equals = completion.prefix.find('=');
  if (completion.prefix.starts_with('-') && equals != std::string::npos) {
    const OptionDescription* option = find_option(place, completion.prefix.substr(0, equals));
    completion.before = completion.prefix.substr(0, equals + 1);
    completion.prefix.erase(0, equals + 1);
    if (option != nullptr) add_values(completion, *option);
    return completion;
  }
  if (completion.prefix.starts_with('-')) {
    add_options(completion, place);
    return completion;
  }
  const CommandDescription& command = *place.path.back();
  for (const CommandDescription& next : command.commands) {
    if (place.positionals.empty()) add(completion, next.name, next.summary);
  }
  if (command.takes_any_object) take_object(completion, place.positionals);
  if (!place.positionals.empty() || command.positional.empty()) return completion;
  if (command.positional == "FILE") completion.also = Also::files;
  if (completion.kind != nullptr) {
    completion.also = Also::primitives;
    take_namespace(completion);
  }
  for (const std::string& value : command.values) add(completion, value, "");
  return completion;
}

}  // namespace konductor::kondctl
