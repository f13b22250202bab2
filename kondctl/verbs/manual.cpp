#include "kondctl/commands/man_page.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kondctl/os/file.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <system_error>
#include <vector>

namespace konductor::kondctl {

namespace {

// Returns the commands of each kind, which have a page of their own.
std::vector<const CommandDescription*> groups_of(const CommandDescription& commands) {
  std::vector<const CommandDescription*> groups;
  for (const CommandDescription& command : commands.commands) {
    if (command.kind != nullptr) groups.push_back(&command);
  }
  return groups;
}

}  // namespace

ExitCode print_manual(const CommandDescription& commands, const Invocation& invocation, const std::string& version,
                      Console& console) {
  const auto groups = groups_of(commands);
  if (!invocation.folder.empty()) {
    std::error_code error = write_file(invocation.folder + "/kondctl.1", man_page(commands, version));
    for (const CommandDescription* group : groups) {
      if (!error)
        error = write_file(invocation.folder + "/kondctl-" + group->name + ".1", man_page_of_kind(*group, version));
    }
    if (!error) return ExitCode::done;
    console.error("can't write manual pages into " + kube::quoted(invocation.folder) + ": " + error.message());
    return ExitCode::failed;
  }
  if (invocation.topic.empty()) {
    console.print(man_page(commands, version));
    return ExitCode::done;
  }
  std::vector<std::string> known;
  for (const CommandDescription* group : groups) {
    known.push_back(group->name);
    const bool alias = std::ranges::find(group->aliases, invocation.topic) != group->aliases.end();
    if (group->name != invocation.topic && !alias) continue;
    console.print(man_page_of_kind(*group, version));
    return ExitCode::done;
  }
  console.error("there is no manual page of " + kube::quoted(invocation.topic) + "; there are: " + joined(known) +
                did_you_mean(invocation.topic, known));
  return ExitCode::usage;
}

}  // namespace konductor::kondctl
