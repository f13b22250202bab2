#include "kondctl/commands/hints.hpp"
#include "kondctl/commands/man_page.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kondctl/os/file.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <system_error>
#include <vector>

namespace konductor::kondctl {
namespace {

std::vector<const CommandDescription*> groups_of(const CommandDescription& commands) {
  std::vector<const CommandDescription*> groups;
  for (const CommandDescription& command : commands.commands)
    if (command.kind != nullptr) groups.push_back(&command);
  return groups;
}

}  // namespace

ExitCode print_manual(const CommandDescription& commands, const ManualOptions& options, const std::string& version,
                      Console& console) {
  const auto groups = groups_of(commands);
  if (!options.directory.empty()) {
    std::error_code error = write_file(options.directory + "/kondctl.1", man_page(commands, version));
    for (const CommandDescription* group : groups)
      if (!error)
        error = write_file(options.directory + "/kondctl-" + group->name + ".1", man_page_of_kind(*group, version));
    if (!error) return ExitCode::done;
    console.error(
        fmt::format("can't write manual pages into {}: {}", kube::quoted(options.directory), error.message()));
    return ExitCode::failed;
  }
  if (options.kind.empty()) {
    console.print(man_page(commands, version));
    return ExitCode::done;
  }
  std::vector<std::string> known;
  for (const CommandDescription* group : groups) {
    known.push_back(group->name);
    const bool is_alias = std::ranges::contains(group->aliases, options.kind);
    if (group->name != options.kind && !is_alias) continue;
    console.print(man_page_of_kind(*group, version));
    return ExitCode::done;
  }
  for (const CommandDescription* group : groups) {
    if (const auto error = find_synonym_error(options.kind, {group->kind, 1}))
      return report(console, {Errc::bad_config, *error});
  }
  console.error(fmt::format("there is no manual page of {}; there are: {}{}", kube::quoted(options.kind),
                            fmt::join(known, ", "), did_you_mean(options.kind, known)));
  return ExitCode::usage;
}

}  // namespace konductor::kondctl
