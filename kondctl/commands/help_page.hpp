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

/// Prints the text of --help. The help of a command ends with an example and the global flags.
/// It sets the lines itself: since 2.5 CLI11 drops "Usage:", and breaks examples and tables as if they were prose.
class HelpPage : public CLI::Formatter {
 public:
  /// Returns a command line for the command, or an empty text.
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
