// The troff in this file: .TH is the title, .SH a section, .SS a subsection, .PP a paragraph, and .br a line break. .TP
// begins an item, whose first line is its tag. .RS and .RE enclose an indented part. \fB, \fI and \fR select the bold,
// italic and regular font.
#include "kondctl/commands/man_page.hpp"

#include "kondctl/commands/example.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>
#include <vector>

namespace konductor::kondctl {
namespace {

// Escapes a string for troff. Plugins write some of these strings, and must not be able to inject troff requests.
std::string escaped(const std::string& raw) {
  const std::string text = kube::one_line(raw, /*limit=*/4000);
  std::string out;
  // A line that begins with a dot or an apostrophe is a request, unless the zero-width character comes first.
  if (text.starts_with('.') || text.starts_with('\'')) out = "\\&";
  for (const char c : text) {
    if (c == '\\') {
      out += "\\e";
    } else if (c == '-') {
      out += "\\-";
    } else {
      out += c;
    }
  }
  return out;
}

std::string quoted_argument(const std::string& text) {
  std::string plain = escaped(text);
  std::ranges::replace(plain, '"', '\'');
  return "\"" + plain + "\"";
}

std::string bold(const std::string& text) {
  return "\\fB" + escaped(text) + "\\fR";
}

std::string title(std::string name, const std::string& version) {
  for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return ".TH " + quoted_argument(name) + " 1 \"\" " + quoted_argument("kondctl " + version) + " \"Konductor\"\n";
}

std::string option_text(const OptionDescription& option) {
  std::vector<std::string> bold_names;
  bold_names.reserve(option.names.size());
  for (const std::string& name : option.names) bold_names.push_back(bold(name));
  std::string names = fmt::to_string(fmt::join(bold_names, ", "));
  if (!option.placeholder.empty()) names += fmt::format(" \\fI{}\\fR", escaped(option.placeholder));
  std::string text = ".TP\n" + names + "\n" + escaped(option.help);
  const bool help_lists_values = !option.values.empty() && option.help.contains(option.values.front());
  if (!help_lists_values && !option.values.empty() && !option.placeholder.empty())
    text += " (" + escaped(fmt::to_string(fmt::join(option.values, ", "))) + ")";
  return text + (option.required ? "; required" : "") + "\n";
}

bool is_help(const OptionDescription& option) {
  return std::ranges::contains(option.names, "--help");
}

std::string options_text(const CommandDescription& command) {
  std::string text;
  for (const OptionDescription& option : command.options)
    if (!is_help(option)) text += option_text(option);
  return text;
}

std::string usage(const std::string& program, const CommandDescription& command) {
  std::string text = bold(program + " " + command.name);
  if (!command.positional.empty()) text += fmt::format(" \\fI{}\\fR", escaped(command.positional));
  text += " [\\fIflags\\fR]";
  if (command.kind == nullptr) return text;
  const auto declared = std::ranges::find(command.kind->commands, command.name, &core::CommandDeclaration::verb);
  const std::string ending = declared == command.kind->commands.end() ? "" : usage_ending(declared->action);
  return ending.empty() ? text : text + " " + escaped(ending);
}

}  // namespace

std::string man_page(const CommandDescription& root, const std::string& version) {
  std::string text = title("kondctl", version);
  text += ".SH NAME\nkondctl \\- " + escaped(root.summary) + "\n";
  text += ".SH SYNOPSIS\n" + bold("kondctl") + " \\fIcommand\\fR [\\fIflags\\fR]\n";
  text += ".SH COMMANDS\n";
  std::vector<std::string> pages_of_kinds;
  for (const CommandDescription& command : root.commands) {
    text += ".TP\n" + bold(command.name) + "\n" + escaped(command.summary) + "\n";
    if (const std::string flags = options_text(command); !flags.empty()) text += ".RS\n" + flags + ".RE\n";
    if (command.kind == nullptr) continue;
    for (const CommandDescription& verb : command.commands) text += ".br\n" + usage(command.name, verb) + "\n";
    pages_of_kinds.push_back(bold("kondctl-" + command.name) + "(1)");
  }
  text += ".SH OPTIONS\nEvery command accepts these flags.\n" + options_text(root);
  text += ".SH EXIT STATUS\n" + escaped(root.footer) + "\n";
  text += ".SH ENVIRONMENT\n";
  for (const auto& [name, help] :
       {std::pair{"KUBECONFIG", "Kubeconfig files, as for kubectl."},
        std::pair{"KUBERC", "File with the policy for credential plugins, or off. Default: ~/.kube/kuberc."},
        std::pair{"KONDUCTOR_PLUGIN_DIR",
                  "Plugin directories, separated by colons. Default: the directory of the installation."},
        std::pair{"KONDUCTOR_OPERATOR_NAMESPACE",
                  "Namespace of the operator's leader election. Default: konductor-system."},
        std::pair{"NO_COLOR",
                  "If not empty, kondctl prints no colours. It also prints none if the output is not a terminal."}})
    text += ".TP\n" + bold(name) + "\n" + escaped(help) + "\n";
  if (!pages_of_kinds.empty()) text += fmt::format(".SH SEE ALSO\n{}\n", fmt::join(pages_of_kinds, ", "));
  return text;
}

std::string man_page_of_kind(const CommandDescription& group, const std::string& version) {
  const std::string program = "kondctl " + group.name;
  std::string text = title("kondctl-" + group.name, version);
  text += ".SH NAME\nkondctl\\-" + escaped(group.name) + " \\- commands for " + escaped(group.name) + " objects\n";
  text += ".SH SYNOPSIS\n";
  for (const CommandDescription& verb : group.commands) text += usage(program, verb) + "\n.br\n";
  text += ".SH DESCRIPTION\n" + escaped(group.summary) + "\n.SH COMMANDS\n";
  for (const CommandDescription& verb : group.commands) {
    text += fmt::format(".SS {}\n{}\n{}", quoted_argument(verb.name), escaped(verb.summary), options_text(verb));
    const auto command = std::ranges::find(group.kind->commands, verb.name, &core::CommandDeclaration::verb);
    if (command != group.kind->commands.end())
      text += fmt::format(".PP\nExample: {}\n", bold(example(*group.kind, *command)));
    // CLI11 copies the footer of a command to its subcommands, so only a footer that differs belongs to the verb.
    if (!verb.footer.empty() && verb.footer != group.footer) text += ".PP\n" + escaped(verb.footer) + "\n";
  }
  return text + ".SH SEE ALSO\n" + bold("kondctl") +
         "(1) has the flags that every command understands, and exit codes.\n";
}

}  // namespace konductor::kondctl
