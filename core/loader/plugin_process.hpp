#pragma once

#include "core/loader/abi_adapter.hpp"
#include "core/loader/plugin_registry.hpp"

#include <functional>
#include <optional>
#include <string>

namespace konductor::core {

struct ChildSettings {
  /// Hears of each child that was replaced, and of a kind's first failure of each sort. Sentences name the plugin.
  std::function<void(const std::string& sentence)> warn;
  /// A monotonic clock. With it, each child is started only a few times a second.
  MonoClock elapsed = {};
  /// A client serves one user, so after a hang it does not call that kind again. And a client runs anywhere: if no
  /// child can be started, it calls the plugin in its own process.
  bool is_client = false;
  /// Drops what children print. Otherwise it goes to `output`.
  bool is_muted = false;
  int output = 2;  // a descriptor that stays open; 2 is standard error
};

/// Replaces the `decide` of each kind by one that asks a child process. Each plugin has one child, which starts at the
/// plugin's first decision and ends with the last copy of its kinds. Beside the errors of adapt_decide():
///  - a crash, exit() or lack of memory is Errc::plugin_incompatible, and the next decision starts a new child;
///  - a decision that uses more than decide_limit of processor time, or sleeps for 4 s, is Errc::timeout;
///  - until its object changes, a call that has failed in one of these ways returns the same error at once;
///  - Errc::too_many_requests means that the object's namespace pauses after such failures: see FailureBackoff;
///  - Errc::unavailable means that no child can be asked now. It says nothing about the plugin.
/// The same child serves `describe`. Its failures do not stop decisions.
/// Call this before the kinds are copied. Decide only on the main thread: a child ends with the thread that started it.
/// The program's main() must begin with serve_if_child().
void decide_in_children(PluginRegistry& registry, const ChildSettings& settings);

/// Returns nothing at once, unless decide_in_children() has started this process. Then it serves decisions until the
/// parent ends, and returns the exit code. `clock` is the processor time of this thread.
std::optional<int> serve_if_child(int argc, char** argv, const MonoClock& clock);

}  // namespace konductor::core
