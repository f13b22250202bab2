#pragma once

#include "core/model/kind.hpp"

#include <functional>
#include <string>
#include <vector>

namespace CLI {  // NOLINT(readability-identifier-naming): another library
class App;
}

namespace konductor::kondctl {

struct OptionDescription {
  std::vector<std::string> names;  // "-o", "--output"
  std::string placeholder;         // empty: the option takes no value
  std::string help;
  std::vector<std::string> values;  // all possible values, if there are few
  bool required = false;
};

/// A command with its flags and subcommands, independent of CLI11. Completion and manual pages are made from it.
struct CommandDescription {
  std::string name;
  std::vector<std::string> aliases;
  std::string summary;
  std::string footer;
  std::vector<OptionDescription> options;
  std::string positional;                       // "NAME"; empty: there is no positional argument
  std::vector<std::string> values;              // all possible values of the positional argument, if there are few
  const core::KindDeclaration* kind = nullptr;  // the kind of its objects, or null; must outlive this
  std::vector<CommandDescription> commands;
  bool takes_any_object = false;  // as TYPE/NAME, or as TYPE NAME

  [[nodiscard]] OptionDescription* option(const std::string& flag);  // null if there is none
};

/// Adds to a description what CLI11 does not know: the command's kind, and the possible values of its arguments.
using Enrich = std::function<void(const CLI::App&, CommandDescription&)>;
[[nodiscard]] CommandDescription describe(const CLI::App& app, const Enrich& enrich);

/// Returns the possible values of a boolean flag, or of a flag whose field is an enum in the schema. Otherwise none.
[[nodiscard]] std::vector<std::string> values_of(const core::FlagDeclaration& flag, const std::string& spec_schema);

}  // namespace konductor::kondctl
