#include "kondctl/commands/help_page.hpp"

namespace konductor::kondctl {
namespace {

std::string help_row(const std::string& name, const std::string& description, std::size_t column) {
  const std::string next_line = "\n" + std::string(column, ' ');
  std::string text = "  " + name;
  if (!description.empty()) text += text.size() < column ? std::string(column - text.size(), ' ') : next_line;
  for (const char letter : description) text += letter == '\n' ? next_line : std::string(1, letter);
  return text + "\n";
}

std::string with_newline(const std::string& text) {
  return text.empty() ? text : text + "\n";
}

}  // namespace

std::vector<const CLI::Option*> own_options(const CLI::App& command) {
  std::vector<const CLI::Option*> options = command.get_options();
  if (const CLI::App* parent = command.get_parent())
    for (const CLI::Option* inherited : parent->get_options()) std::erase(options, inherited);
  return options;
}

std::string HelpPage::make_help(const CLI::App* app, std::string name, CLI::AppFormatMode mode) const {
  std::string synopsis = make_usage(app, "");
  std::erase(synopsis, '\n');
  synopsis.insert(synopsis.find(':') + 1, " " + name);  // after "Usage:"
  std::string text = with_newline(app->get_description()) + with_newline(synopsis) + make_positionals(app);
  for (const std::string& group : app->get_groups()) {
    std::vector<const CLI::Option*> flags = own_options(*app);
    std::erase_if(flags, [&](const CLI::Option* flag) { return flag->get_group() != group || !flag->nonpositional(); });
    if (!group.empty() && !flags.empty()) text += make_group(group, /*is_positional=*/false, flags);
  }
  return text + make_subcommands(app, mode) + "\n" + make_footer(app);
}

std::string HelpPage::make_option(const CLI::Option* option, bool is_positional) const {
  return help_row(make_option_name(option, is_positional) + make_option_opts(option), option->get_description(),
                  get_column_width());
}

std::string HelpPage::make_subcommand(const CLI::App* command) const {
  return help_row(command->get_display_name(/*with_aliases=*/true), command->get_description(), get_column_width());
}

std::string HelpPage::make_footer(const CLI::App* app) const {
  const CLI::App* root = app;
  while (root->get_parent() != nullptr) root = root->get_parent();
  if (root == app)
    return "Jobs and Pods can also wait without kondctl, by a label or a scheduling gate: see `" + root->get_name() +
           " explain job` and `explain pod`.\n\n" + with_newline(app->get_footer());
  const auto flags = root->get_options([root](const CLI::Option* option) { return option != root->get_help_ptr(); });
  std::string text = make_group("Flags of every command", /*is_positional=*/false, flags).substr(1) + "\n";
  if (const std::string line = example_(*app); !line.empty()) text += "Example:\n  " + line + "\n\n";
  return text + with_newline(app->get_footer());
}

}  // namespace konductor::kondctl
