#pragma once

#include "core/loader/plugin_registry.hpp"
#include "kondctl/commands/command_description.hpp"
#include "kondctl/verbs/output.hpp"

#include <functional>
#include <span>
#include <string>
#include <string_view>

/// One function for each action that kondctl has code for. Each prints what it did, and returns the exit code.
namespace konductor::kondctl {

ExitCode renew(Session& session);
ExitCode release(Session& session);
/// Hands the claim over to the claim of --to, or to whichever is next.
ExitCode hand_over(Session& session);
ExitCode show(Session& session);
ExitCode list(Session& session);
/// Shows every object of every kind.
ExitCode overview(Session& session, const OverviewOptions& options, std::span<const core::KindDeclaration> kinds);
ExitCode join(Session& session);
ExitCode wait(Session& session);
/// Like wait(), but also works without a name. Then the flags say what to wait for.
ExitCode evaluate(Session& session, std::span<const core::KindDeclaration> kinds);
/// These create, change, reset and delete the primitive itself.
ExitCode create(Session& session);
/// `create --dry-run=client`, which needs no cluster.
ExitCode print_manifest(const ActionOptions& options, const GlobalOptions& global, Console& console);
ExitCode set(Session& session);
ExitCode reset(Session& session);
ExitCode remove(Session& session);

/// Prints the words that can complete a command line, one on each line. If something fails, it prints nothing else. Our
/// own scripts know the word ":files". kubectl needs a directive for the shell in the last line.
enum class Asker { script, kubectl };
inline constexpr std::string_view kubectl_and_files = ":0\n";
inline constexpr std::string_view kubectl_no_files = ":4\n";
ExitCode offer(const CommandDescription& commands, std::span<const std::string> words, Console& console,
               kube::MonoTime started, Asker asker);
ExitCode print_manual(const CommandDescription& commands, const ManualOptions& options, const std::string& version,
                      Console& console);

/// This program. Loading its plugins would double the time of its start, so that waits until a cluster has answered.
struct Build {
  std::string version;
  std::function<Result<core::PluginRegistry>()> load_plugins;
};
/// Also prints the versions of the operator and of each kind, if a cluster is configured and tells them.
ExitCode print_version(const GlobalOptions& global, const Build& build, Console& console, kube::MonoTime started);

ExitCode list_plugins(const core::PluginRegistry& plugins, Format format, Console& console);

/// Runs `status`, and notes on stderr if no operator is the leader. With `watch` it notes each change of that.
ExitCode with_operator_note(Session& session, bool watch, const std::function<ExitCode()>& status);

/// Says what the user may have meant. If a right was missing, prints the role that gives this right.
void advise(const Session& session, ExitCode code, std::span<const core::KindDeclaration> kinds,
            bool lists_all_kinds = false);

}  // namespace konductor::kondctl
