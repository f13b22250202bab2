#pragma once

#include "core/loader/plugin_registry.hpp"
#include "kondctl/client/console.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/commands/command_description.hpp"
#include "kondctl/commands/options.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/create/claim_search.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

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

/// Prints an error, and returns its exit code.
ExitCode report(Console& console, const Error& error);

/// Says what the user may have meant. If a right was missing, prints the role that gives this right.
void advise(const Session& session, ExitCode code, std::span<const core::KindDeclaration> kinds,
            bool lists_all_kinds = false);

/// Returns --timeout, another jitter for each process, and how often people are told that they wait.
MachineSettings dialogue_settings(const Session& session);
/// Returns dialogue_settings(), and the settings of the wait for a grant.
ClaimSettings claim_settings(Session& session, const ActionOptions& options);

/// The place of this holder's claim, which may not exist yet. A Pod's claim is in the namespace of the Pod, wherever
/// the primitive is.
struct ClaimPlace {
  Identity identity;
  kube::NamespacedName primitive;
  kube::NamespacedName claim;
  // As in ClaimRequest. Both are unset if the command line names the claim or its participant.
  bool own_only = false;
  std::string reserved_name;
  std::string user;  // as in ClaimRequest; find_claim() sets it
  ProcessMark mark = {};
};
/// `options` is that of the session, or one of its --with.
Result<ClaimPlace> place_claim(const Session& session, const ActionOptions& options);
/// Gives the claim this name, which is made from its holder. So a claim of this name that belongs to another Pod or
/// user does not count.
void name_own_claim(ClaimPlace& place, const std::string& name);
/// Returns the claim that the command line asks for.
[[nodiscard]] ClaimRequest wish_for(const ActionOptions& options, const ClaimPlace& place);

/// Prints what was done to a claim, in the format of -o: `facts` as JSON or YAML, or otherwise the sentence. If the
/// claim is in another namespace than its primitive, the JSON also says in which.
void print_claim(Session& session, const kube::NamespacedName& claim, const nlohmann::json& facts,
                 const std::string& sentence);

/// Returns the existing claim that a command line means. Fails if the command line does not say enough.
Result<ClaimPlace> place_known_claim(const Session& session);
/// Reads that claim. Its name is not always that of `place`. Errc::not_found: there is none; the detail says so.
/// If it has to ask for the name of our user, it keeps the name in `place`, for the next call.
Result<ClaimSearch::Found> find_claim(Session& session, ClaimPlace& place, kube::MonoTime until);
/// Checks that an existing claim is the one that the user means. It must be for that primitive. If the user did not
/// name it, it must not belong to another container.
Result<void> check_meant(const Session& session, const ClaimPlace& place, const nlohmann::json& object,
                         const ClaimSnapshot& view);
/// Prints an error, and returns its exit code. The code is 124 if the user's own --timeout is over.
ExitCode give_up(Session& session, const Error& error, kube::MonoTime until);

/// Returns what -o name prints: "widget.sync.konductor.io/q" and a line break.
std::string resource_line(const std::string& singular, const std::string& group, const std::string& name);

/// Returns JSON as -o json or -o yaml prints it.
std::string to_text(const nlohmann::json& value, Format format);

}  // namespace konductor::kondctl
