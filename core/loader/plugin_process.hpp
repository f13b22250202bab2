#pragma once

#include "core/loader/abi_adapter.hpp"
#include "core/loader/plugin_registry.hpp"

#include <functional>
#include <optional>
#include <string>

namespace konductor::core {

struct PluginWarning {
  std::string plugin;
  std::string message;     // names the plugin
  bool is_failure = true;  // false: the call has succeeded, but its child was replaced
};

struct ChildSettings {
  /// Gets a warning for each child that was replaced, and for a kind's first failure with each error code.
  std::function<void(const PluginWarning&)> warn;
  /// A monotonic clock. If it is set, each child is restarted only a few times a second.
  MonoClock elapsed = {};
  /// True in kondctl, which does not call a kind again after a hang, because a user is waiting. It also runs in any
  /// environment, so it calls the plugin in its own process if no child can be started.
  bool is_client = false;
  bool is_muted = false;  // drop what children print; otherwise it goes to `output`
  int output = 2;         // a descriptor that stays open; 2 is standard error
};

/// Isolates the plugins: makes each kind's `decide` and `describe` run in a child process. Each plugin has one child,
/// which starts at the first call and ends with the last copy of the plugin's kinds. Errors beyond adapt_decide()'s:
///  - a crash, exit() or lack of memory is Errc::plugin_incompatible, and the next decision starts a new child;
///  - a decision that uses more than decide_limit of CPU time, or sleeps for 4 s, is Errc::timeout;
///  - after such a failure, calls for the same object return the same error at once, until the object changes;
///  - Errc::too_many_requests: the object's namespace is paused after such failures, see FailureBackoff;
///  - Errc::unavailable: no child is available now, which says nothing about the plugin.
/// Failures of `describe` do not stop decisions.
/// Call this before the kinds are copied. Decide only on the main thread: a child ends with the thread that started it.
/// The program's main() must begin with serve_if_child().
void decide_in_children(PluginRegistry& registry, const ChildSettings& settings);

/// If decide_in_children() has started this process, serves calls until the parent ends, and returns the exit code.
/// Otherwise returns nothing at once. `clock` is this thread's CPU time.
std::optional<int> serve_if_child(int argc, char** argv, const MonoClock& clock);

}  // namespace konductor::core
