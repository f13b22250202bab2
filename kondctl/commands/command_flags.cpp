// If a host flag and a declared flag have the same name, the one that is added first stays. So a host flag that is
// guarded by declares() gives way to the plugin's flag, and add_declared_flags() skips a flag whose name is taken.
#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree_impl.hpp"
#include "kondctl/commands/flag_value.hpp"
#include "kondctl/commands/retry_after.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace konductor::kondctl {

using core::Action;
using core::CommandDeclaration;
using core::KindDeclaration;

namespace {

constexpr const char* timeout_help = "Give up after this time, with exit code 124; 0 asks once and does not wait";
constexpr const char* holder_help =
    "Name of the holder, outside of a Pod. The same name finds the same claim again, so give each process its own";
constexpr const char* lifetime_values = "pod|ttl";

bool declares(const CommandDeclaration* command, std::string_view flag) {
  return command != nullptr && std::ranges::contains(command->flags, flag, &core::FlagDeclaration::name);
}

/// Adds a flag that may be repeated, with one value each time.
CLI::Option* add_list_flag(CLI::App& app, const std::string& flag, std::vector<std::string>& values,
                           const std::string& help) {
  const auto store_all = [&values](const CLI::results_t& texts) {
    values = texts;
    return true;
  };
  return app.add_option(flag, store_all, help)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
}

}  // namespace

void CommandTree::Impl::add_flags(CLI::App& app, const Leaf& leaf) {
  const bool acquires = leaf.action == Action::acquire || leaf.action == Action::run || leaf.action == Action::hold;
  if (acquires) add_acquire_flags(app, leaf);
  if (leaf.action == Action::acquire && !leaf.kind->consumes()) add_kept_claim_flags(app, leaf);
  if (leaf.action == Action::run) add_run_flags(app, leaf);
  if (leaf.action == Action::run || leaf.action == Action::hold) add_with_flag(app, leaf.command);
  if (leaf.action == Action::hold) {
    add_hold_flags(app);
    add_stdio_flags(app, leaf.command);
  }
  const bool hands_over = leaf.action == Action::hand_over || leaf.action == Action::step_down;
  if (leaf.action == Action::release || leaf.action == Action::renew || hands_over) add_known_claim_flags(app, leaf);
  if (leaf.action == Action::release && !declares(leaf.command, "ignore-not-found"))
    app.add_flag("--ignore-not-found", raw_.ignore_not_found, "Exit with 0 if this holder has no claim");
  if (leaf.action == Action::hand_over)
    add_host_flag(app, "to", "CLAIM",
                  "The successor: the name of a waiting claim, or of a holder that has one waiting claim")
        ->required();
  if (leaf.action == Action::pause) {
    add_host_flag(app, "note", "TEXT", "Tell the waiting workloads why they wait; at most 256 bytes");
    app.add_flag("--wait", raw_.wait, "Also wait until the last holder has left");
    add_host_flag(app, "timeout", "DURATION",
                  "Give up after this time, with exit code 124. With --wait, the pause stays in place");
  }
  if (leaf.action == Action::join) add_join_flags(app, *leaf.kind);
  if (std::ranges::contains(std::array{Action::wait_for_phase, Action::evaluate}, leaf.action))
    add_host_flag(app, "timeout", "DURATION", timeout_help);
  if (may_become_command(leaf.action))
    app.footer(
        "With -- COMMAND [ARGUMENT...] at the end, kondctl becomes that command if all has gone well.\nIt exits at "
        "once with 127 if the command is not found, and with 126 if it is not executable.");
  if (leaf.command != nullptr) add_declared_flags(app, leaf);
  if (leaf.action == Action::create || leaf.action == Action::set) add_primitive_flags(app, *leaf.kind);
  if (leaf.action == Action::create && !declares(leaf.command, "dry-run"))
    add_host_flag(app, "dry-run", "client|server|none",
                  "Store nothing; -o yaml prints the manifest. client asks only the plugin, and server the API server");
  if (leaf.action == Action::delete_ && !declares(leaf.command, "ignore-not-found"))
    app.add_flag("--ignore-not-found", raw_.ignore_not_found, "Exit with 0 if the object does not exist");
}

void CommandTree::Impl::add_primitive_flags(CLI::App& app, const KindDeclaration& kind) {
  for (const std::string& field : host_fields(kind)) {
    if (app.get_option_no_throw("--" + field) != nullptr) continue;  // the plugin declares it
    if (field == "ttl") {
      add_host_flag(app, field, "DURATION", "Longest time that a claim lasts without a renewal, from 1s to 8760h");
    } else if (field == "lifetime") {
      add_host_flag(app, field, lifetime_values,
                    "Default lifetime of claims. pod: until the Pod has ended. ttl: until a claim is not renewed "
                    "within its TTL; claims then cannot ask for pod");
    } else {
      add_host_flag(app, field, "N", "Default priority of claims; a higher one is served first");
    }
  }
}

void CommandTree::Impl::add_acquire_flags(CLI::App& app, const Leaf& leaf) {
  const KindDeclaration& kind = *leaf.kind;
  // `hold` is exempt from `always_waits`, because `hold --stdio` reports "busy" and "done" as different events, so its
  // caller may try without waiting.
  const bool always_waits = kind.always_waits && leaf.action != Action::hold;
  if (always_waits) {
    app.add_flag("--wait", raw_.wait, "Has no effect: this command always waits");
    add_host_flag(app, "timeout", "DURATION", timeout_help);
  } else {
    app.add_flag("--wait", raw_.wait,
                 "Wait until the claim is granted. Without this flag, exit with 3 if it cannot be granted at once");
    add_host_flag(app, "timeout", "DURATION",
                  "Give up after this time, with exit code 124; 0 asks once and does not wait. Without --wait, it "
                  "limits the wait for the operator's reply (default 10s, then exit code 6)");
  }
  add_host_flag(app, "ttl", "DURATION",
                fmt::format("How long the claim lasts without a renewal, from 1s to 8760h; at most the ttl of the {}",
                            kind.names.singular));
  const std::vector<std::string> defaults = host_fields(kind);
  const bool has_default = std::ranges::contains(defaults, "priority");
  const std::string default_priority = has_default ? fmt::format("that of the {}, else 0", kind.names.singular) : "0";
  add_host_flag(app, "priority", "N",
                fmt::format("Priority of the claim; a higher one is served first (default: {})", default_priority));
  add_host_flag(app, "holder", "TEXT", holder_help);
  if (!declares(leaf.command, "note"))
    add_host_flag(app, "note", "TEXT",
                  "Tell other people why you have the claim, such as a pipeline's URL; at most 256 bytes");
  // `run` and `hold` always have --work-created, because their --with may name a kind that prefers newer work.
  if ((kind.orders_work || leaf.action != Action::acquire) && !declares(leaf.command, "work-created"))
    add_host_flag(app, "work-created", "TIME",
                  "When the work was created, such as its commit, so that a retry displaces no newer work: "
                  "2024-01-15T10:30:00Z, or seconds since 1970 (default: now)");
  add_slot_flags(app, leaf.command, "Name of a slot, so that one holder can have several claims");
  add_host_flag(app, "conflict-exit-code", "N", "Exit with this code instead of 3 if the claim cannot be granted now");
}

/// Adds the flags that only `acquire` has, because its claim stays held after kondctl has exited.
void CommandTree::Impl::add_kept_claim_flags(CLI::App& app, const Leaf& leaf) {
  if (leaf.kind->offers_lifetime() && !declares(leaf.command, "lifetime"))
    add_host_flag(app, "lifetime", lifetime_values,
                  fmt::format("When the claim ends. pod: when the Pod has ended. ttl: when it is not renewed within "
                              "its TTL (default: pod in a Pod, unless the {}'s lifetime is TTL)",
                              leaf.kind->names.singular));
  if (!declares(leaf.command, "confirm-grant"))
    app.add_flag(
        "--confirm-grant", raw_.confirm_grant,
        "With --wait: if kondctl dies while it waits, its grant expires after 45s, and not after the TTL. This "
        "is the default for a claim that names no Pod");
}

void CommandTree::Impl::add_run_flags(CLI::App& app, const Leaf& leaf) {
  app.footer(
      "kondctl runs the command after -- while it holds the claim: NAME [OPTIONS] -- COMMAND [ARGUMENT...].\nThe exit "
      "code is the command's own, or 126 if it cannot be executed, 127 if it is not found,\n128+n after signal n.\n"
      "125: kondctl stopped the command, because the claim was lost or handed over, or because of --on-close.");
  add_host_flag(
      app, "stop-grace", "DURATION",
      "Time from SIGTERM to SIGKILL when kondctl must stop the command (default 10s; less if the TTL is short)");
  // Each `run` has --on-close, because its --with may name a kind that closes.
  if (!declares(leaf.command, "on-close"))
    add_host_flag(app, "on-close", "stop",
                  "Stop the command when a primitive that opens and closes, also one in --with, has closed (default: "
                  "the command continues)");
  if (!declares(leaf.command, "leftover-grace"))
    add_host_flag(app, "leftover-grace", "DURATION",
                  "Time that background processes get under the claim after the command's first process has exited "
                  "(default 2s)");
  if (!declares(leaf.command, "reader-grace"))
    add_host_flag(app, "reader-grace", "DURATION",
                  "Time that readers of the command's output, such as >(gzip), get after the first process has exited. "
                  "Then kondctl stops them, and the run fails (default: no limit)");
  if (!declares(leaf.command, "single-child"))
    app.add_flag("--single-child", raw_.single_child,
                 "Send all signals but SIGKILL only to the command's first process, so that it can drain its workers");
  // The command has no --keep if the release reports the work's outcome, or if the grant is used up at once.
  if (leaf.kind->holders_report || leaf.kind->consumes() || declares(leaf.command, "keep")) return;
  std::string help = "Do not release the claim after the command, even if this command has created it";
  if (!run_once_command_.empty())
    help += fmt::format(". To run a command at most once in each period, use `{}`", run_once_command_);
  app.add_flag("--keep", raw_.keep, help);
}

void CommandTree::Impl::add_with_flag(CLI::App& app, const CommandDeclaration* command) {
  if (declares(command, "with")) return;
  add_list_flag(app, "--with", raw_.with,
                "Also hold KIND/NAME, KIND/NAME=UNITS or KIND/NAME,FLAG=VALUE. Their order cannot cause a deadlock; "
                "may be repeated")
      ->type_name("KIND/NAME");
}

void CommandTree::Impl::add_view_flags(CLI::App& app, bool has_all_namespaces) {
  if (has_all_namespaces) app.add_flag("-A,--all-namespaces", raw_.all_namespaces, "Show all namespaces");
  add_list_flag(app, "--workload-types", raw_.type_files,
                "File with more types of workloads, as `konductor jobs` takes it; may be repeated")
      ->type_name("FILE");
}

void CommandTree::Impl::add_history_flags(CLI::App& app) {
  app.add_option("OBJECT", raw_.topic, "KIND/NAME or KIND/NAMESPACE/NAME of a primitive, also a deleted one")
      ->required()
      ->type_name("");
  app.add_option("NAME", raw_.name, "The name, if OBJECT is only a kind")->type_name("");
  add_host_flag(app, "since", "TIME", "Start at this time, in a format of --at (default: the whole history)");
  add_host_flag(app, "at", "TIME",
                "Show the holders at 2024-01-15T03:10:00Z, or at 03:10, or 24h ago. A time without a zone is UTC");
  add_host_flag(app, "holder", "NAME", "Show only this holder or Pod; `report` also finds report-x7k2p");
  app.add_flag("--summary", raw_.summary,
               "Show the peak, and the share of time at each level of use, to choose a limit");
  add_list_flag(app, "--from", raw_.log_files,
                "Read this export of the log, or standard input for -, instead of the operator's Pods; may be repeated")
      ->type_name("FILE");
}

void CommandTree::Impl::add_hold_flags(CLI::App& app) {
  add_host_flag(app, "ready-file", "FILE",
                "This file exists while the claim is held. It is not removed if kondctl is killed or frozen");
  add_host_flag(app, "probe-address", "ADDRESS",
                "Serve HTTP probes at IP:PORT or :PORT. /readyz returns 200 while the claim is held, otherwise 503");
  add_host_flag(app, "stop-grace", "DURATION",
                "If renewals fail, report the claim as not held this long before it expires (default 10s; less if the "
                "TTL is short). Without this flag, the claim of a sidecar does not expire while its Pod exists");
  app.add_flag("--keep", raw_.keep,
               "On SIGTERM, do not release the claim: it ends with its Pod, or after its TTL. This is the default for "
               "a sidecar");
}

void CommandTree::Impl::add_stdio_flags(CLI::App& app, const CommandDeclaration* command) {
  if (declares(command, "stdio") || declares(command, "parent-pid") || declares(command, "signal-parent")) return;
  app.add_flag("--stdio", raw_.stdio,
               "For programs: print a JSON line for each event, and release the claim when standard input or the "
               "parent process ends");
  if (!declares(command, "reports-outcome"))
    app.add_flag("--reports-outcome", raw_.outcome,
                 "With --stdio: the parent ends its work with the line succeeded or failed, so that failures count");
  add_host_flag(app, "parent-pid", "PID", "With --stdio: exit with 2 unless this process is the parent of kondctl");
  add_host_flag(app, "signal-parent", "SIGNAL",
                "With --parent-pid: send this signal, such as KILL, if the parent's work outlasts the claim");
}

void CommandTree::Impl::add_known_claim_flags(CLI::App& app, const Leaf& leaf) {
  const KindDeclaration& kind = *leaf.kind;
  const bool granted = kind.mode == core::Mode::granted;
  const CommandDeclaration* command = command_for(kind, granted ? Action::acquire : Action::join);
  const std::string creating_verb = command == nullptr ? std::string("kondctl") : "`" + command->verb + "`";
  add_host_flag(app, "claim", "CLAIM", fmt::format("Name of the claim, as {} printed it", creating_verb));
  add_host_flag(app, "holder", "TEXT", fmt::format("Name of the holder, as given to {}", creating_verb));
  if (granted) add_slot_flags(app, leaf.command, fmt::format("Name of the slot, as given to {}", creating_verb));
  add_host_flag(app, "timeout", "DURATION", "Give up after this time, with exit code 124 (default 30s)");
}

// --as is the previous name of --slot, and is hidden. If the plugin declares its own --slot, --as is shown instead.
void CommandTree::Impl::add_slot_flags(CLI::App& app, const CommandDeclaration* command, const std::string& help) {
  CLI::Option* as_flag = add_host_flag(app, "as", "NAME", help);
  if (declares(command, "slot")) return;
  as_flag->group("");  // CLI11 hides an option whose group is empty
  add_host_flag(app, "slot", "NAME", help);
}

void CommandTree::Impl::add_join_flags(CLI::App& app, const KindDeclaration& kind) {
  const std::string& open = kind.wait.open_phase;
  if (!open.empty())
    app.add_flag(
        "--wait", raw_.wait,
        fmt::format("Also wait until the {} exists and is {}. Without this flag, exit as soon as the claim is created",
                    kind.names.singular, open));
  add_host_flag(app, "timeout", "DURATION",
                std::string(timeout_help) +
                    ". Without --wait, it limits the time to create the claim (default 10s, then exit code 6)");
  add_host_flag(app, "holder", "TEXT", holder_help);
}

CLI::Option* CommandTree::Impl::add_host_flag(CLI::App& app, const std::string& flag, const std::string& placeholder,
                                              const std::string& help) {
  const auto store = [this, flag](const std::string& text) { raw_.host_flags[flag] = text; };
  return app.add_option_function<std::string>("--" + flag, store, help)->type_name(placeholder);
}

void CommandTree::Impl::add_declared_flags(CLI::App& app, const Leaf& leaf) {
  const bool has_participant = leaf.action == Action::join || leaf.action == Action::release;
  const std::string participant_path = has_participant ? "spec." + leaf.kind->participant_field : std::string{};
  const core::FlagDeclaration* retry_after = retry_after_flag(*leaf.kind, *leaf.command);
  for (const core::FlagDeclaration& flag : leaf.command->flags) {
    std::string name = "--" + flag.name;
    if (app.get_option_no_throw(name) != nullptr || app_.get_option_no_throw(name) != nullptr) continue;
    if (!flag.letter.empty()) name.insert(0, "-" + flag.letter + ",");
    std::string help =
        flag.path == participant_path ? fmt::format("{}; else ${}", flag.help, participant_variable) : flag.help;
    CLI::Option* option = nullptr;
    if (may_repeat(flag)) {
      const auto store_all = [this, key = flag.name](const CLI::results_t& texts) {
        raw_.declared_flags[key] = texts;
        return true;
      };
      option = app.add_option(name, store_all, help + "; may be repeated");
      option->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    } else {
      const auto store = [this, key = flag.name](const std::string& text) { raw_.declared_flags[key] = {text}; };
      option = app.add_option_function<std::string>(name, store, help);
    }
    if (flag.type == core::ValueType::boolean) option->expected(0, 1)->default_str("true");
    option->type_name(flag.placeholder.empty() ? "VALUE" : flag.placeholder);
    // A required flag is not needed if a name can replace the flags, as in `evaluate`, or if --retry-after sets the
    // same field. These two cases are checked after parsing.
    const bool has_alternative = retry_after != nullptr && retry_after->path == flag.path;
    option->required(flag.required && !leaf.name_optional && !has_alternative);
  }
}

}  // namespace konductor::kondctl
