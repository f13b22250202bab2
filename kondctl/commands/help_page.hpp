#pragma once

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// Returns the command's options without those of its parents, which newer releases of CLI11 add to get_options().
std::vector<const CLI::Option*> own_options(const CLI::App& command);

/// Formats --help. The help of a command ends with the global flags and an example. This class does its own layout,
/// because CLI11 2.5 and later drop "Usage:", and wrap examples and tables like prose.
class HelpPage : public CLI::Formatter {
 public:
  /// Returns a command line for the command, or an empty string.
  using Example = std::function<std::string(const CLI::App&)>;

  explicit HelpPage(Example example) : example_(std::move(example)) {}

  std::string make_help(const CLI::App* app, std::string name, CLI::AppFormatMode mode) const override;
  std::string make_option(const CLI::Option* option, bool is_positional) const override;
  std::string make_subcommand(const CLI::App* command) const override;
  std::string make_footer(const CLI::App* app) const override;

 private:
  Example example_;
};

}  // namespace konductor::kondctl
