#pragma once

#include "core/model/claim_lifetime.hpp"
#include "core/model/kind.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kube/client/clock.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

enum class Format { table, wide, json, yaml, name };
enum class DryRun { none, client, server };

struct GlobalOptions {
  std::string ns;  // -n; empty: the Pod's namespace, else the kubeconfig's
  std::string context;
  std::string kubeconfig;
  Format output = Format::table;
  int verbosity = 0;
  bool quiet = false;
  bool colours = false;            // results may have colours
  bool words_on_terminal = false;  // stderr is a terminal
};

/// The flags of `run` and `hold`, which keep a claim while other processes work.
struct HoldingOptions {
  std::optional<kube::Duration> stop_grace;      // the time to stop in before the claim is lost
  std::optional<kube::Duration> leftover_grace;  // for processes that outlive the command's first one, until SIGTERM
  bool single_child = false;                     // only the command's first process gets signals
  std::string ready_file;
  std::string probe_address;
  bool keep = false;          // do not release the claim at the end
  bool stdio = false;         // the parent process does the work
  bool is_served = false;     // the command is one call of `kondctl serve`
  std::optional<int> parent;  // the process that must be the parent
  int parent_signal = 0;      // for the parent, if its work outlasts the claim; 0: none
};

/// The host's own flags for actions that make or end claims. They are the same for every kind.
struct ClaimOptions {
  bool wait = false;
  std::optional<kube::Duration> timeout;
  std::optional<kube::Duration> ttl;
  std::optional<std::int64_t> priority;
  std::optional<kube::WallTime> work_created;
  core::ClaimLifetime lifetime = core::ClaimLifetime::unspecified;
  std::optional<std::string> holder;
  std::string slot;
  std::string identity;  // the value of the kind's identity_field; empty: none was given
  std::string claim;     // name of an existing claim that the action is about
  std::string claim_ns;  // the namespace that was typed with it, as NAMESPACE/CLAIM; empty: none was
  std::string to;        // the successor in a hand-over: the name of a claim or of a holder; empty: whichever is next
  int conflict_exit_code = static_cast<int>(ExitCode::not_available);
  std::optional<std::string> retry_after;  // as it was typed; see resolve_retry_after()
  HoldingOptions holding;
  // Only for kinds that count claims. Both values are also in Invocation::fields.
  std::optional<std::int64_t> round;
  std::string participant;       // empty: it was not given
  std::string participant_flag;  // the flag that names the participant; empty: there is none
};

/// The flags of the commands that show who waits for whom.
struct ViewOptions {
  bool waiting = false;                 // `status` lists what waits
  bool once = false;                    // `top` prints one frame
  std::string filter;                   // of `top`
  std::uint16_t port = 0;               // of `dashboard`; 0: a free one
  std::vector<std::string> type_files;  // with more types of workloads
};

/// The flags of `history`, as they were typed.
struct HistoryOptions {
  std::optional<std::string> since;
  std::optional<std::string> at;
  std::optional<std::string> holder;
  std::vector<std::string> files;  // "-" is standard input; none: read the logs of the operator's Pods
};

/// A command line, understood and checked.
struct Invocation {
  enum class Purpose {
    action,
    overview,
    why,
    top,
    dashboard,
    history,
    check,
    serve,
    plugin_list,
    plugin_verify,
    completion,
    manual,
    explain,
    version
  } purpose = Purpose::version;
  const core::KindDeclaration* kind = nullptr;        // only for an action; must outlive this
  const core::CommandDeclaration* command = nullptr;  // null for commands of the host itself (`status KIND NAME`)
  core::Action action = core::Action::show;
  std::string name;     // of the primitive; empty: none was typed
  std::string name_ns;  // the namespace that was typed with the name, as NAMESPACE/NAME; empty: none was
  bool all_namespaces = false;
  bool watch = false;
  bool ignore_not_found = false;
  DryRun dry_run = DryRun::none;
  std::string topic;   // for completion, explain, manual and why: the shell, the field, the kind or the object
  std::string folder;  // for manual: the directory for all pages
  std::string seed;    // for plugin_verify, as it was typed; `topic` is the file
  std::string spec;    // for plugin_verify: a spec as JSON; empty: none was given
  GlobalOptions global;
  ClaimOptions claim;
  ViewOptions view;
  HistoryOptions history;
  kube::NamespacedName account;          // for check: the service account; both parts may be empty
  std::vector<Invocation> with;          // the other claims of `run` or `hold`; for check: the claim of --try
  std::vector<core::FixedValue> fields;  // from declared flags and fixed values
  std::vector<std::string> words;        // the user's command, of `run` or after a wait
};

/// The answer to a command line that does nothing else: help, or an error.
struct EarlyExit {
  ExitCode code = ExitCode::usage;
  std::string out;
  std::string err;
};

}  // namespace konductor::kondctl
