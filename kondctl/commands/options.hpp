#pragma once

#include "core/model/claim_lifetime.hpp"
#include "core/model/kind.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kube/client/clock.hpp"

#include <cstdint>
#include <fmt/format.h>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

enum class Format { table, wide, json, yaml, name };
[[nodiscard]] constexpr bool is_structured(Format format) {
  return format == Format::json || format == Format::yaml;
}

enum class DryRun { none, client, server };

struct GlobalOptions {
  std::string ns;  // -n; empty: the Pod's namespace, else the kubeconfig's
  std::string context;
  std::string kubeconfig;
  Format output = Format::table;
  int verbosity = 0;
  bool quiet = false;
  bool colours = false;  // stdout may be coloured
  bool stderr_is_terminal = false;
};

/// The flags of `run` and `hold`, which keep a claim while other processes work.
struct HoldingOptions {
  std::optional<kube::Duration> stop_grace;      // how long the work gets to stop before the claim is lost
  std::optional<kube::Duration> leftover_grace;  // from the end of the command until its leftovers get SIGTERM
  std::optional<kube::Duration> reader_grace;    // from the end of the command until readers of its output get SIGTERM
  bool single_child = false;                     // only the command's first process gets signals
  bool stops_at_closing = false;                 // --on-close stop
  std::string ready_file;
  std::string probe_address;
  bool keep = false;           // do not release the claim at the end
  bool stdio = false;          // --stdio: the claim is held for the parent process
  bool knows_outcome = false;  // the release says how the work has ended
  bool is_served = false;      // the command is one call of `kondctl serve`
  std::optional<int> parent;   // --parent-pid
  int parent_signal = 0;       // sent to the parent if its work outlasts the claim; 0: none
};

/// The built-in flags of actions that create or end claims. They are the same for every kind.
struct ClaimOptions {
  bool wait = false;
  bool confirms_grant = false;            // --confirm-grant: the grant expires early if kondctl dies while it waits
  bool tries_once = false;                // --timeout 0: where the command would wait, it times out
  std::optional<kube::Duration> timeout;  // more than 0
  std::optional<kube::Duration> ttl;
  std::optional<std::int64_t> priority;
  std::optional<kube::WallTime> work_created;  // --work-created: lets a kind prefer newer work
  core::ClaimLifetime lifetime = core::ClaimLifetime::unspecified;
  std::optional<std::string> holder;  // --holder: the claim belongs to this name, and to no Pod
  std::string note;                   // --note: tells other people why the claim exists
  std::string slot;                   // --slot: lets one holder have several claims
  std::string identity;               // the value of a flag such as --key; empty: none was given
  std::string claim;                  // --claim: the name of an existing claim
  std::string claim_ns;               // from --claim NAMESPACE/CLAIM; may be empty
  std::optional<std::string> to;  // the successor in a hand-over, a claim or a holder; absent: the next waiting claim
  int conflict_exit_code = static_cast<int>(ExitCode::not_available);
  std::optional<std::string> retry_after;  // not parsed yet: see resolve_retry_after()
  HoldingOptions holding;
  std::optional<std::int64_t> round;  // the round to join or to wait for; also in ActionOptions::fields
  std::string participant;            // the name under which a worker joins, or empty; also in ActionOptions::fields
  std::string participant_flag;       // the flag that names the participant; empty: there is none
};

/// `kondctl KIND VERB` and `kondctl status KIND`: an action on the objects of one kind.
struct ActionOptions {
  const core::KindDeclaration* kind = nullptr;        // must outlive this struct
  const core::CommandDeclaration* command = nullptr;  // null for `status KIND`, if the kind declares no `show`
  core::Action action = core::Action::show;
  std::string name;                    // the primitive's name; empty: none was given
  std::optional<std::string> name_ns;  // from NAMESPACE/NAME
  bool all_namespaces = false;
  bool watch = false;
  bool ignore_not_found = false;
  DryRun dry_run = DryRun::none;
  ClaimOptions claim;
  std::vector<ActionOptions> with;        // the additional claims of `run --with` or `hold --with`
  std::vector<core::FixedValue> fields;   // spec fields, from the plugin's flags and its fixed values
  std::vector<std::string> user_command;  // the arguments after `--`
};

/// `kondctl status` without a kind.
struct OverviewOptions {
  bool all_namespaces = false;
  bool watch = false;
};

/// Which objects `status --waiting`, `why`, `top` and `dashboard` read, to show who waits for what.
struct GraphScope {
  bool all_namespaces = false;
  std::vector<std::string> type_files;  // --workload-types
};
struct WaitingListOptions {
  GraphScope scope;
  ActionOptions target;  // KIND and NAME of `status KIND NAME --waiting`; a null kind means all kinds
};
struct WhyOptions {
  GraphScope scope;
  std::string object;  // TYPE/NAME; empty: all problems in the scope
};
struct TopOptions {
  GraphScope scope;
  bool once = false;  // print one frame and exit
  std::string filter;
};
struct DashboardOptions {
  GraphScope scope;
  std::uint16_t port = 0;  // 0: any free port
};

/// The values are not parsed yet: parse_history_query() does that, because it needs the current time.
struct HistoryOptions {
  std::optional<std::string> since;
  std::optional<std::string> at;
  std::optional<std::string> holder;
  std::vector<std::string> files;  // "-" is standard input; none: read the logs of the operator's Pods
  std::string object = {};         // KIND/NAME or KIND/NAMESPACE/NAME
  bool summary = false;
};
struct CheckOptions {
  kube::NamespacedName account;        // --service-account; both parts may be empty
  std::optional<ActionOptions> trial;  // the claim that --try takes and releases
};
struct ServeOptions {
  std::optional<int> parent;  // --parent-pid
};
struct PluginListOptions {};
struct PluginVerifyOptions {
  std::string file;
  std::string seed;  // not parsed yet
  std::string spec;  // JSON; empty: generate specs
};
struct CompletionOptions {
  std::string shell;
};
struct ManualOptions {
  std::string kind;       // empty: the page of kondctl itself
  std::string directory;  // --dir: write all pages there
};
struct ExplainOptions {
  std::string topic;  // a kind, the path of a field, or a workload type
};
struct VersionOptions {
  bool client_only = false;  // --client
};

/// A valid command line. The alternative in `options` says which command runs.
struct Invocation {
  GlobalOptions global;
  std::variant<VersionOptions, ActionOptions, OverviewOptions, WaitingListOptions, WhyOptions, TopOptions,
               DashboardOptions, HistoryOptions, CheckOptions, ServeOptions, PluginListOptions, PluginVerifyOptions,
               CompletionOptions, ManualOptions, ExplainOptions>
      options;

  [[nodiscard]] const ActionOptions* if_action() const { return std::get_if<ActionOptions>(&options); }
  [[nodiscard]] ActionOptions* if_action() { return std::get_if<ActionOptions>(&options); }
};

/// The result of a command line that runs no command: help, or a usage error.
struct EarlyExit {
  ExitCode code = ExitCode::usage;
  std::string out;           // for stdout
  std::string err;           // for stderr
  std::string message = {};  // the usage error alone, for a caller that embeds it in another message
};

[[nodiscard]] inline EarlyExit usage_error(const std::string& message) {
  return {ExitCode::usage, {}, fmt::format("kondctl: {}\n", message), message};
}

}  // namespace konductor::kondctl
