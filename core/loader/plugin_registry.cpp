#include "core/loader/plugin_registry.hpp"

#include "core/loader/declaration_check.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>

namespace konductor::core {
namespace {

namespace fs = std::filesystem;

/// A subdirectory with such a name is included, and refused later.
Result<std::vector<fs::path>> libraries_in(const fs::path& directory) {
  std::vector<fs::path> files;
  std::error_code failed;
  for (fs::directory_iterator entry(directory, failed), end; !failed && entry != end; entry.increment(failed))
    if (entry->path().extension() == ".so") files.push_back(entry->path());
  if (failed)
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("cannot read the plugin directory {}: {}. Install the plugins there, or "
                                            "name their directory with --plugin-dir",
                                            directory.string(), failed.message())});
  std::ranges::sort(files);
  return files;
}

template <class Alike>
bool any_pair_in_same_group(const PluginDeclaration& lhs, const PluginDeclaration& rhs, Alike alike) {
  return std::ranges::any_of(lhs.kinds, [&](const auto& lhs_kind) {
    return std::ranges::any_of(
        rhs.kinds, [&](const auto& rhs_kind) { return lhs_kind.group == rhs_kind.group && alike(lhs_kind, rhs_kind); });
  });
}

/// A plugin that was opened. It is still refused if it conflicts with a plugin that takes precedence.
struct Candidate {
  std::size_t directory = 0;  // index among the plugin directories
  std::string file;
  LoadedPlugin plugin;
};

bool is_named_for_its_kind(const PluginDeclaration& plugin) {
  return std::ranges::any_of(plugin.kinds, [&](const auto& kind) { return kind.names.singular == plugin.name; });
}

/// Returns whether all kinds of the plugin have `can_yield_name`. Such a plugin loses each conflict with an ordinary
/// plugin, whatever their directories are. Otherwise a new kind would take over the stored objects of an older kind
/// that has the same group and name.
bool gives_way(const PluginDeclaration& plugin) {
  return std::ranges::all_of(plugin.kinds, &KindDeclaration::can_yield_name);
}

/// Returns a key that is lowest for the plugin that wins a conflict. A plugin that is named after its kind cannot be
/// displaced by another file of its directory.
auto precedence_of(const Candidate& candidate) {
  const PluginDeclaration& plugin = candidate.plugin.declaration;
  return std::tuple(gives_way(plugin), candidate.directory, !is_named_for_its_kind(plugin));
}

std::optional<std::string> find_plugin_conflict(const LoadedPlugin& loaded, const PluginDeclaration& added) {
  const auto any_kinds = [](const auto&, const auto&) { return true; };
  if (loaded.declaration.name == added.name && any_pair_in_same_group(loaded.declaration, added, any_kinds))
    return fmt::format("the plugin {} is already loaded from {}", added.name, loaded.file);
  for (const auto& kind : added.kinds)
    if (const auto checked = check_name_collisions(loaded.declaration.kinds, kind); !checked)
      return fmt::format("{}, from {}", checked.error().detail, loaded.file);
  return std::nullopt;
}

std::optional<RefusedPlugin> refusal_of(const Candidate& added, std::span<const Candidate> accepted) {
  const PluginDeclaration& plugin = added.plugin.declaration;
  const auto gives_way_to = [&](const Candidate& other) {
    return gives_way(plugin) && !gives_way(other.plugin.declaration);
  };
  // `other` overrides `added` if it has the same kind, and wins by its directory or because `added` gives way.
  const auto replaces = [&](const Candidate& other) {
    const auto same_kind = [](const auto& lhs, const auto& rhs) { return lhs.names.singular == rhs.names.singular; };
    return (other.directory < added.directory || gives_way_to(other)) &&
           any_pair_in_same_group(other.plugin.declaration, plugin, same_kind);
  };
  for (const Candidate& other : accepted) {
    const auto conflict = find_plugin_conflict(other.plugin, plugin);
    if (!conflict) continue;
    RefusedPlugin refused{added.file, fmt::format("{} is refused: {}", added.file, *conflict),
                          std::ranges::any_of(accepted, replaces)};
    if (gives_way_to(other))
      refused.reason += fmt::format(
          ". Only {} stays in use, and it needs its own CRDs. To use both plugins, move it to an API group of its own: "
          "see docs/operate/upgrade.md#your-plugin-has-the-name-of-a-new-kind",
          other.plugin.file);
    return refused;
  }
  return std::nullopt;
}

void assign_singular_names(std::span<Candidate> plugins) {
  using Rank = std::tuple<bool, std::size_t, bool>;
  std::multimap<Rank, KindDeclaration*> ranked;
  for (Candidate& candidate : plugins)
    for (KindDeclaration& kind : candidate.plugin.declaration.kinds)
      ranked.emplace(Rank{kind.can_yield_name, candidate.directory, kind.group != api_group}, &kind);
  std::set<std::string> taken;
  for (const auto& [rank, kind] : ranked) {
    kind->yields_name = taken.contains(kind->names.singular);
    taken.insert(kind->names.singular);
  }
}

using TriedFiles = std::map<fs::path, Result<LoadedPlugin>>;

/// Loads KIND.so for the wanted kinds, until one lacks its kind. Returns whether no other file is needed. A kind of
/// another group, or one with `can_yield_name`, does not count, because it may have to yield its name to another file.
bool load_named_files(const std::set<std::string>& wanted, std::span<const fs::path> files,
                      const std::function<Result<LoadedPlugin>(const fs::path&)>& load, TriedFiles& tried) {
  for (const std::string& name : wanted) {
    const auto file = std::ranges::find(files, fs::path(name), &fs::path::stem);
    if (file == files.end()) return false;
    const auto& plugin = tried.emplace(*file, load(*file)).first->second;
    const auto is_wanted = [&name](const auto& kind) {
      return kind.names.singular == name && kind.group == api_group && !kind.can_yield_name;
    };
    if (!plugin || std::ranges::none_of(plugin->declaration.kinds, is_wanted)) return false;
  }
  return true;
}

void add_candidates(std::vector<Candidate> candidates, PluginRegistry& registry) {
  std::ranges::stable_sort(candidates, {}, precedence_of);
  std::vector<Candidate> accepted;
  for (Candidate& candidate : candidates) {
    if (auto refused = refusal_of(candidate, accepted)) {
      registry.refused.push_back(std::move(*refused));
    } else {
      accepted.push_back(std::move(candidate));
    }
  }
  assign_singular_names(accepted);
  std::ranges::sort(accepted, {}, [](const Candidate& item) { return std::tie(item.directory, item.plugin.file); });
  for (Candidate& candidate : accepted) registry.loaded.push_back(std::move(candidate.plugin));
}

/// A kind with `can_yield_name` stays wanted, because a plugin of a later directory can still take its name.
void erase_found(std::set<std::string>& wanted, const PluginDeclaration& plugin) {
  for (const auto& kind : plugin.kinds)
    if (!kind.can_yield_name) wanted.erase(kind.names.singular);
}

/// Makes paths comparable: "/a/b", "/a/b/" and "/a/./b" all become "/a/b/".
fs::path with_slash(const fs::path& directory) {
  return (directory / "").lexically_normal();
}

}  // namespace

std::vector<KindDeclaration> PluginRegistry::kinds() const {
  std::vector<KindDeclaration> all;
  for (const auto& plugin : loaded) all.append_range(plugin.declaration.kinds);
  return all;
}

Result<PluginRegistry> load_plugins(std::span<const PluginDirectory> directories, const MonoClock& clock,
                                    std::set<std::string> wanted) {
  const bool wants_all = wanted.empty();
  PluginRegistry registry;
  std::vector<Candidate> candidates;
  for (std::size_t index = 0; index < directories.size(); ++index) {
    const PluginDirectory& directory = directories[index];
    const auto files = libraries_in(directory.path);
    if (!files) return std::unexpected(files.error());
    if (files->empty()) registry.empty.push_back(directory.path.string());
    const auto load = [&](const fs::path& file) { return load_plugin(file, directory, clock); };
    TriedFiles tried;
    // Once erase_found() has emptied `wanted`, `has_enough` is true and `tried` is empty for each later directory, so
    // none of their files is loaded.
    const bool has_enough = !wants_all && load_named_files(wanted, *files, load, tried);
    if (has_enough && tried.size() < files->size()) registry.is_partial = true;
    for (const auto& file : *files) {
      if (has_enough && !tried.contains(file)) continue;
      auto plugin = tried.contains(file) ? std::move(tried.at(file)) : load(file);
      if (plugin) {
        erase_found(wanted, plugin->declaration);
        candidates.push_back({index, file.string(), std::move(*plugin)});
      } else {
        registry.refused.push_back({file.string(), plugin.error().detail});
      }
    }
  }
  add_candidates(std::move(candidates), registry);
  return registry;
}

std::vector<PluginDirectory> plugin_directories(std::span<const std::string> flags,
                                                std::span<const std::string> trusted, std::string_view environment,
                                                const fs::path& executable) {
  std::vector<PluginDirectory> directories;
  for (const auto& flag : flags) directories.push_back({flag});
  while (flags.empty() && !environment.empty()) {
    const auto end = environment.find(':');
    if (const auto part = environment.substr(0, end); !part.empty()) directories.push_back({part});
    environment.remove_prefix(end == std::string_view::npos ? environment.size() : end + 1);
  }
  if (directories.empty())
    directories.push_back({(executable.parent_path() / "../lib/konductor/1").lexically_normal()});
  for (const auto& path : trusted) {
    const auto same = [&path](const PluginDirectory& directory) {
      return with_slash(directory.path) == with_slash(path);
    };
    const auto known = std::ranges::find_if(directories, same);
    if (known == directories.end()) {
      directories.push_back({path, /*trusted=*/true});
    } else {
      known->trusted = true;
    }
  }
  return directories;
}

}  // namespace konductor::core
