#include "kondctl/tables/table.hpp"
#include "kondctl/verbs/actions.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

// Returns "Widget", or "Widget.example.com" for a kind of another API group.
std::vector<std::string> kind_names(const core::LoadedPlugin& plugin) {
  std::vector<std::string> names;
  names.reserve(plugin.declaration.kinds.size());
  for (const core::KindDeclaration& kind : plugin.declaration.kinds) {
    const bool is_plain = kind.group == core::api_group && !kind.yields_name;
    names.push_back(is_plain ? kind.names.kind : kind.names.kind + "." + kind.group);
  }
  return names;
}

std::vector<std::string> command_names(const core::LoadedPlugin& plugin) {
  std::vector<std::string> names;
  names.reserve(plugin.declaration.kinds.size());
  for (const core::KindDeclaration& kind : plugin.declaration.kinds) names.push_back(kind.display_name());
  return names;
}

void print_name_conflicts(const core::LoadedPlugin& plugin, Console& console) {
  for (const core::KindDeclaration& kind : plugin.declaration.kinds) {
    if (!kind.yields_name) continue;
    console.print(fmt::format("same name: {} is a kind of another API group; for that of plugin {}, write {}\n",
                              kind.names.singular, plugin.declaration.name, kind.full_name()));
  }
}

std::vector<std::string> unsupported_commands(const core::LoadedPlugin& plugin) {
  std::vector<std::string> commands;
  for (const core::KindDeclaration& kind : plugin.declaration.kinds)
    for (const std::string& verb : kind.dropped_verbs) commands.push_back(kind.display_name() + " " + verb);
  return commands;
}

json as_json(const core::PluginRegistry& plugins) {
  json loaded = json::array();
  for (const core::LoadedPlugin& plugin : plugins.loaded)
    loaded.push_back({{"name", plugin.declaration.name},
                      {"version", plugin.declaration.version},
                      {"kinds", kind_names(plugin)},
                      {"words", command_names(plugin)},
                      {"commandsLeftOut", unsupported_commands(plugin)},
                      {"file", plugin.file}});
  json refused = json::array();
  for (const core::RefusedPlugin& plugin : plugins.refused)
    refused.push_back({{"file", plugin.file}, {"reason", plugin.reason}});
  return {{"loaded", loaded}, {"refused", refused}};
}

}  // namespace

ExitCode list_plugins(const core::PluginRegistry& plugins, Format format, Console& console) {
  if (is_structured(format)) {
    console.print(to_text(as_json(plugins), format));
    return ExitCode::done;
  }
  if (format == Format::name) {
    for (const core::LoadedPlugin& plugin : plugins.loaded) console.print(plugin.declaration.name + "\n");
    return ExitCode::done;
  }
  std::vector<Row> rows{{"NAME", "VERSION", "KINDS", "FILE"}};
  for (const core::LoadedPlugin& plugin : plugins.loaded) {
    const std::string kinds = fmt::to_string(fmt::join(kind_names(plugin), ", "));
    rows.push_back({plugin.declaration.name, plugin.declaration.version, kinds, plugin.file});
  }
  if (plugins.loaded.empty()) console.note("no plugin is loaded");
  for (const std::string& directory : plugins.empty)
    console.note(fmt::format("there is no plugin in {}: no file there ends in .so", directory));
  if (!plugins.loaded.empty()) console.print(render_table(rows));
  for (const core::LoadedPlugin& plugin : plugins.loaded) {
    print_name_conflicts(plugin, console);
    const std::vector<std::string> commands = unsupported_commands(plugin);
    if (commands.empty()) continue;
    console.print(fmt::format("left out: {}: this kondctl does not support these commands of plugin {}\n",
                              fmt::join(commands, ", "), plugin.declaration.name));
  }
  for (const core::RefusedPlugin& plugin : plugins.refused) console.print(fmt::format("refused: {}\n", plugin.reason));
  return ExitCode::done;
}

}  // namespace konductor::kondctl
