#include "kondctl/commands/help_page.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <sstream>

namespace konductor::kondctl {
namespace {

constexpr std::size_t page_width = 100;

// A command in backticks counts as one word if it fits into `width`, for users to copy.
std::vector<std::string> unbreakable_parts(const std::string& line, std::size_t width) {
  std::vector<std::string> parts;
  std::istringstream words(line);
  for (std::string word; words >> word;) {
    const bool is_in_command = !parts.empty() && std::ranges::count(parts.back(), '`') % 2 == 1;
    if (is_in_command && parts.back().size() + 1 + word.size() <= width) {
      parts.back() += " " + word;
    } else {
      parts.push_back(word);
    }
  }
  return parts;
}

// Wraps a text that begins in the column `indent`, and indents its later lines. The text's own line breaks stay.
std::string wrapped_for_page(const std::string& text, std::size_t indent = 0) {
  const std::size_t width = page_width - indent;
  const std::string next_line = "\n" + std::string(indent, ' ');
  std::string result;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (!result.empty()) result += next_line;
    std::size_t used = 0;
    for (const std::string& part : unbreakable_parts(line, width)) {
      if (used > 0 && used + 1 + part.size() > width) {
        result += next_line;
        used = 0;
      } else if (used > 0) {
        result += ' ';
        ++used;
      }
      result += part;
      used += part.size();
    }
  }
  return result;
}

std::string help_row(const std::string& name, const std::string& description, std::size_t column) {
  std::string text = "  " + name;
  if (description.empty()) return text + "\n";
  if (text.size() < column) {
    text.resize(column, ' ');
  } else {
    text += "\n" + std::string(column, ' ');
  }
  return text + wrapped_for_page(description, column) + "\n";
}

std::string help_paragraph(const std::string& text) {
  return text.empty() ? text : wrapped_for_page(text) + "\n";
}

// Examples are not wrapped, because users copy them.
std::string examples_section(const std::vector<std::string>& examples) {
  if (examples.empty()) return {};
  std::string text = examples.size() == 1 ? "Example:\n" : "Examples:\n";
  for (const std::string& line : examples) text += "  " + line + "\n";
  return text + "\n";
}

}  // namespace

std::vector<const CLI::Option*> own_options(const CLI::App& command) {
  std::vector<const CLI::Option*> options = command.get_options();
  if (const CLI::App* parent = command.get_parent())
    for (const CLI::Option* inherited : parent->get_options()) std::erase(options, inherited);
  return options;
}

std::string HelpPage::make_help(const CLI::App* app, std::string name, CLI::AppFormatMode mode) const {
  // CLI11 makes the usage line without the name of the command, which is inserted here.
  std::string synopsis = make_usage(app, "");
  std::erase(synopsis, '\n');
  synopsis.insert(synopsis.find(':') + 1, " " + name);  // after "Usage:"
  std::string text = help_paragraph(app->get_description());
  text += help_paragraph(synopsis + usage_(*app).ending);
  text += make_positionals(app);
  for (const std::string& group : app->get_groups()) {
    if (app->get_parent() == nullptr) break;  // the footer has the global flags
    std::vector<const CLI::Option*> flags = own_options(*app);
    std::erase_if(flags, [&](const CLI::Option* flag) { return flag->get_group() != group || !flag->nonpositional(); });
    // A group is a heading of flags. The flags of the group without a name are hidden.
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
  // The page of a command lists --help among that command's own flags.
  const auto is_listed = [&](const CLI::Option* option) { return root == app || option != root->get_help_ptr(); };
  // substr(1) drops the line break with which CLI11 begins a group.
  const std::string flags =
      make_group("Flags of every command", /*is_positional=*/false, root->get_options(is_listed)).substr(1) + "\n";
  const std::string examples = examples_section(usage_(*app).examples);
  if (root != app) return flags + examples + help_paragraph(app->get_footer());
  const std::string without_kondctl = fmt::format(
      "Jobs and Pods can also wait without kondctl, by a label or a scheduling gate: see `{0} explain job` and `{0} "
      "explain pod`.",
      root->get_name());
  return examples + flags + help_paragraph(without_kondctl) + "\n" + help_paragraph(app->get_footer());
}

}  // namespace konductor::kondctl
