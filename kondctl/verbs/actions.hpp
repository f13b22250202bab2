#pragma once

#include "core/loader/plugin_registry.hpp"
#include "kondctl/commands/command_description.hpp"
#include "kondctl/verbs/output.hpp"

#include <functional>
#include <span>
#include <string>
#include <string_view>

/// One function for each verb. Each prints its result or error, and returns the exit code.
namespace konductor::kondctl {

/// Renews the claim that the command line means.
ExitCode renew(Session& session);
ExitCode release(Session& session);
/// Asks the holder to hand over to the claim of --to, or to the next waiting claim.
ExitCode hand_over(Session& session);
ExitCode show(Session& session);
ExitCode list(Session& session);
/// Shows every object of every kind.
ExitCode overview(Session& session, const OverviewOptions& options, std::span<const core::KindDeclaration> kinds);
/// Creates a claim that the primitive only counts as a participant, and never grants.
ExitCode join(Session& session);
/// Waits until the primitive has opened or failed, without a claim.
ExitCode wait(Session& session);
/// Like wait(), but also works without a name: the flags then say what to wait for.
ExitCode evaluate(Session& session, std::span<const core::KindDeclaration> kinds);
ExitCode create(Session& session);
/// Implements `create --dry-run=client`, which needs no cluster.
ExitCode print_manifest(const ActionOptions& options, const GlobalOptions& global, Console& console);
ExitCode set(Session& session);
ExitCode reset(Session& session);
/// Implement `pause` and `resume`.
ExitCode pause_grants(Session& session);
ExitCode resume_grants(Session& session);
/// Implements `delete`.
ExitCode remove(Session& session);

/// kubectl's completion needs a Cobra directive in the last line. kondctl's own scripts look for ":files" instead.
enum class Completer { script, kubectl };
inline constexpr std::string_view kubectl_and_files = ":0\n";  // the shell also offers files
inline constexpr std::string_view kubectl_no_files = ":4\n";
/// Prints the completions of a command line, one on each line. It never prints errors.
ExitCode print_completions(const CommandDescription& commands, std::span<const std::string> words, Console& console,
                           kube::MonoTime started, Completer completer);
ExitCode print_manual(const CommandDescription& commands, const ManualOptions& options, const std::string& version,
                      Console& console);

/// This kondctl's version. Loading its plugins doubles the start time, so it is deferred until a cluster responds.
struct Build {
  std::string version;
  std::function<Result<core::PluginRegistry>()> load_plugins;
};
/// Also prints the versions of the operator and of each kind, if a cluster is configured and reachable.
ExitCode print_version(const VersionOptions& options, const GlobalOptions& global, const Build& build, Console& console,
                       kube::MonoTime started);

/// `kondctl check`: reads the installation, and prints a report on it. An unusable kubeconfig is a failed check too.
ExitCode check_cluster(const CheckOptions& options, const GlobalOptions& global, const core::PluginRegistry& plugins,
                       Console& console, kube::MonoTime started);
/// Prints a primitive's past holders. It opens the session itself, because with --from it needs no cluster.
ExitCode history(const HistoryOptions& options, const GlobalOptions& global,
                 std::span<const core::KindDeclaration> kinds, Console& console, kube::MonoTime started);
/// Returns what `kondctl explain` prints. For a workload such as "job" or "pod" that is its labels, scheduling gates
/// and annotations. A plugin's kind of the same name takes precedence. The errors are those of explain().
[[nodiscard]] Result<std::string> explain_topic(std::span<const core::KindDeclaration> kinds, const std::string& topic);
/// Runs `kondctl plugin verify`. `trusted` are the directories of --trust-plugin-dir. Call it before there are threads.
ExitCode verify_plugin(const PluginVerifyOptions& options, Format format, std::span<const std::string> trusted,
                       Console& console);
ExitCode list_plugins(const core::PluginRegistry& plugins, Format format, Console& console);

/// Runs `status`, and warns on stderr if no operator is the leader. With `watch` it reports each loss and return.
ExitCode with_operator_note(Session& session, bool watch, const std::function<ExitCode()>& status);

/// Prints advice after a command, by the causes of its errors: a flag that was probably meant, or the RBAC role that
/// grants a missing permission.
void advise(const Session& session, ExitCode code, std::span<const core::KindDeclaration> kinds,
            bool lists_all_kinds = false);

}  // namespace konductor::kondctl
