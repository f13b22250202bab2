#include "kondctl/commands/command_description.hpp"

#include "kondctl/commands/help_page.hpp"
#include "kondctl/edits/field_schema.hpp"
#include "kube/values/json_fields.hpp"

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::kondctl {
namespace {

OptionDescription describe(const CLI::Option& option) {
  OptionDescription description;
  description.names.reserve(option.get_snames().size() + option.get_lnames().size());
  for (const std::string& name : option.get_snames()) description.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) description.names.push_back("--" + name);
  const bool takes_value = option.get_items_expected_max() > 0;
  if (takes_value) description.placeholder = option.get_type_name().empty() ? "VALUE" : option.get_type_name();
  description.help = option.get_description();
  description.required = option.get_required();
  return description;
}

}  // namespace

OptionDescription* CommandDescription::option(const std::string& flag) {
  const auto has = [&flag](const OptionDescription& candidate) { return std::ranges::contains(candidate.names, flag); };
  const auto found = std::ranges::find_if(options, has);
  return found == options.end() ? nullptr : &*found;
}

CommandDescription describe(const CLI::App& app, const Enrich& enrich) {
  CommandDescription description;
  description.name = app.get_name();
  description.aliases = app.get_aliases();
  description.summary = app.get_description();
  description.footer = app.get_footer();
  // Options and commands with an empty group are hidden, in the help and here.
  for (const CLI::Option* option : own_options(app)) {
    if (option->get_positional()) {
      description.positional = option->get_name(/*positional=*/true);
    } else if (!option->get_group().empty()) {
      description.options.push_back(describe(*option));
    }
  }
  const auto shown = [](const CLI::App* command) { return !command->get_group().empty(); };
  for (const CLI::App* command : app.get_subcommands(shown)) description.commands.push_back(describe(*command, enrich));
  enrich(app, description);
  return description;
}

std::vector<std::string> values_of(const core::FlagDeclaration& flag, const std::string& spec_schema) {
  if (flag.type == core::ValueType::boolean) return {"true", "false"};
  const auto schema = nlohmann::json::parse(spec_schema, nullptr, /*allow_exceptions=*/false);
  const auto* field = field_schema(schema, flag.path);
  const auto* values = field == nullptr ? nullptr : kube::find_field(*field, "enum");
  if (values == nullptr || !values->is_array()) return {};
  std::vector<std::string> choices;
  for (const auto& value : *values)
    if (value.is_string()) choices.push_back(value.get<std::string>());
  return choices;
}

}  // namespace konductor::kondctl
