#include "core/loader/plugin_process.hpp"

#include "core/loader/child_timeout.hpp"
#include "core/loader/failure_backoff.hpp"
#include "core/loader/foreign_code.hpp"
#include "core/loader/plugin_child.hpp"
#include "core/loader/wire_facts.hpp"
#include "core/loader/wire_input.hpp"
#include "core/loader/wire_output.hpp"

#include <chrono>
#include <cstddef>
#include <fmt/format.h>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>

// The parent's side of the calls of a plugin. child_main.cpp has the child's side. decide_in_children() replaces a
// kind's `decide` and `describe` with three layers. From the outside to the inside:
// - supervised() logs failures, and falls back to a call in this process.
// - adapt_call() or adapt_describe() converts between the host's types and the structs of the ABI.
// - RemotePlugin sends the call to the child.
namespace konductor::core {
namespace {

using namespace std::chrono_literals;

std::string copy_of(konductor_str text) {
  return text.size == 0 ? std::string{} : std::string(text.data, text.size);
}

/// Calls one plugin in its child process. All kinds wait during a call, so a failing plugin must cost little time:
/// 1. If the same call has failed on this version of the object, the cached error is returned at once.
/// 2. The call is refused if a FailureBackoff pauses its namespace, or if the RestartBudget allows no new child.
/// 3. The request is sent to the child. If the child dies, the request is sent once more, to a new child.
/// 4. A failure is recorded for the steps 1 and 2 of later calls.
class RemotePlugin {
 public:
  RemotePlugin(const LoadedPlugin& plugin, const ChildSettings& settings)
      : name_(plugin.declaration.name),
        settings_(settings),
        child_(plugin.file, settings.is_client ? PluginChild::Compare::time : PluginChild::Compare::content) {}

  void warn(std::string message, bool is_failure = true) const {
    settings_.warn({name_, std::move(message), is_failure});
  }

  /// Returns whether calls must be made in this process from now on.
  [[nodiscard]] bool must_call_in_process() const { return settings_.is_client && start_failed_; }

  /// `kind` is an index into the plugin's kinds. `subject` starts every error message.
  Result<DecideReturn> decide(std::size_t kind, const std::string& subject, const konductor_input& input,
                              const konductor_sink& sink) {
    const Call call{ChildTask::decide, kind, input};
    // Steps 1 and 2: fail without calling the child.
    if (const Error* known = cached_failure(call)) return std::unexpected(*known);
    const auto began = now();
    for (const FailureBackoff* backoff : {&hang_backoff_, &crash_backoff_}) {
      const auto pause = backoff->pause_for(copy_of(input.namespace_name), began);
      if (pause == FailureBackoff::Pause::of_namespace)
        return std::unexpected(
            Error{Errc::too_many_requests, subject + ": several decisions in this namespace have hung or crashed"});
      if (pause == FailureBackoff::Pause::of_plugin)
        return std::unexpected(
            Error{Errc::unavailable, subject + ": decisions hang in several namespaces, so it pauses briefly"});
    }
    if (!may_call(began))
      return std::unexpected(
          Error{Errc::unavailable, subject + ": its process has failed often, and is started again soon"});
    // Step 3: call the child. Its response is a record of the plugin's output, which is replayed on `sink`.
    request_.clear();
    request_.number(ChildTask::decide);
    request_.number(kind);
    write_input(request_, input);

    const auto response = call_with_retry();
    auto returned = response ? replay_response(*response, sink) : std::unexpected(response.error());
    if (returned && returned->took <= decide_limit) return returned;

    // Step 4: record the failure. A decision that has returned, but has used too much CPU time, counts as a hang.
    auto error = returned ? too_slow(returned->took) : returned.error();
    // The time of a crash or a failed start delays the next start. The time of a hang does not; `hang_backoff_` limits
    // hangs.
    if (error.code == Errc::plugin_incompatible || start_failed_) restart_budget_.note_failure(began, now());
    if (start_failed_) {
      error.detail = fmt::format("{}: {}", subject, error.detail);
    } else {
      error.detail = fmt::format("{} {}", decision_name(subject, input), error.detail);
    }
    note_failure(call, error, error.code == Errc::timeout ? hang_backoff_ : crash_backoff_);
    return std::unexpected(std::move(error));
  }

  /// Takes the same steps as decide(). The caller, adapt_describe(), puts the subject in front of an error message.
  Result<Facts> describe(std::size_t kind, const konductor_question& question) {
    const konductor_input& input = *question.input;
    const Call call{ChildTask::describe, kind, input, question.status, question.value};
    if (const Error* known = cached_failure(call)) return std::unexpected(*known);
    if (describe_backoff_.pause_for(copy_of(input.namespace_name), now()) != FailureBackoff::Pause::none)
      return std::unexpected(
          Error{Errc::unavailable, "has failed on several objects, and is called again within a minute"});
    if (!may_call(now()))
      return std::unexpected(Error{Errc::unavailable, "cannot be called until its process is started again"});
    request_.clear();
    request_.number(ChildTask::describe);
    request_.number(kind);
    request_.number(question.has_claims);
    request_.text(question.status);
    request_.text(question.value);
    request_.text(question.typed_time);
    write_input(request_, input);
    const auto response = call_with_retry();
    if (response) return read_facts(*response, input.claim_count);
    Error error = response.error();
    if (start_failed_) error.detail.insert(0, "was not called: ");
    if (error.code == Errc::unavailable) return std::unexpected(std::move(error));
    if (input.name.size > 0)
      error.detail += fmt::format(" on {}/{}", copy_of(input.namespace_name), copy_of(input.name));
    note_failure(call, error, describe_backoff_);
    return std::unexpected(std::move(error));
  }

 private:
  struct Call {
    ChildTask task;
    std::size_t kind;
    const konductor_input& input;
    // Only for `describe`: the primitive's status, and the value that a client waits for, such as a key.
    konductor_str status = {};
    konductor_str value = {};

    [[nodiscard]] auto key() const { return std::tuple(task, copy_of(input.uid), copy_of(value)); }
    /// Changes when the object changes, which invalidates a cached failure.
    [[nodiscard]] std::size_t version() const {
      return std::hash<std::string>{}(std::to_string(input.generation) + " " + copy_of(status));
    }
  };
  struct Failure {
    std::size_t version = 0;
    Error error;
  };

  [[nodiscard]] const Error* cached_failure(const Call& call) const {
    if (const auto hung = hung_kinds_.find({call.task, call.kind}); hung != hung_kinds_.end()) return &hung->second;
    if (failures_.empty()) return nullptr;  // the usual case, in which call.key() need not copy any strings
    const auto known = failures_.find(call.key());
    if (known == failures_.end() || known->second.version != call.version()) return nullptr;
    return &known->second.error;
  }

  void note_failure(const Call& call, const Error& error, FailureBackoff& backoff) {
    constexpr std::size_t max_failures = 10'000;
    // Errc::unavailable says nothing about the plugin or the object, so the next call may succeed.
    if (error.code == Errc::unavailable) return;
    // kondctl does not back off: see ChildSettings::is_client.
    if (!settings_.is_client) backoff.note_failure(copy_of(call.input.namespace_name), now());
    if (settings_.is_client && error.code == Errc::timeout) hung_kinds_.emplace(std::pair(call.task, call.kind), error);
    if (failures_.size() >= max_failures) failures_.clear();  // bounds the memory; the calls are then tried again
    if (call.input.uid.size > 0) failures_.insert_or_assign(call.key(), Failure{call.version(), error});
  }

  /// Returns whether the child is alive or may be started. Without the clock `elapsed`, starts are not limited.
  bool may_call(kube::MonoTime time) {
    return child_.check_alive() || !settings_.elapsed || restart_budget_.allows(time);
  }

  /// Retries once if the child dies: the cause may be outside of the plugin, or damage from an earlier call.
  Result<std::string_view> call_with_retry() {
    auto first = call_child();
    if (first || first.error().code != Errc::plugin_incompatible) return first;
    auto second = call_child();
    if (second)
      warn(fmt::format("plugin {}: a call {}, but succeeded in a new process", name_, first.error().detail),
           /*is_failure=*/false);
    return second;
  }

  [[nodiscard]] kube::MonoTime now() const { return settings_.elapsed ? settings_.elapsed() : kube::MonoTime{}; }

  Result<std::string_view> call_child() {
    if (!child_.check_alive()) {
      restart_budget_.note_start(now());
      const auto started = child_.start(settings_.is_muted ? std::nullopt : std::optional(settings_.output));
      start_failed_ = !started;
      if (!started) return std::unexpected(started.error());
    }
    auto response = child_.call(request_.bytes());
    if (!response) return response;
    if (const auto size = child_.end_if_grown())
      warn(fmt::format("plugin {}: its process has grown to {} MiB, and was replaced; the plugin may leak memory",
                       name_, *size / mebibyte),
           /*is_failure=*/false);
    return response;
  }

  Result<DecideReturn> replay_response(std::string_view response, const konductor_sink& sink) {
    // The host's own code in the child writes the response. If it is malformed, the plugin has overwritten memory.
    if (const auto returned = replay(response, sink)) return *returned;
    child_.end();
    return std::unexpected(Error{Errc::plugin_incompatible, "has damaged the memory of its process"});
  }

  std::string name_;
  ChildSettings settings_;
  PluginChild child_;
  RestartBudget restart_budget_;
  bool start_failed_ = false;
  WireWriter request_;
  std::map<std::tuple<ChildTask, std::string, std::string>, Failure> failures_;  // by Call::key()
  std::map<std::pair<ChildTask, std::size_t>, Error> hung_kinds_;                // by kind; only in kondctl
  FailureBackoff hang_backoff_{/*namespace_pause=*/1min, /*plugin_pause=*/10s};
  // A crash costs two starts of the child, because of the retry. With one crash a second, one namespace can use only
  // half of the four starts a second that `restart_budget_` allows.
  FailureBackoff crash_backoff_{/*namespace_pause=*/1s, /*plugin_pause=*/0s};
  FailureBackoff describe_backoff_{/*namespace_pause=*/1min, /*plugin_pause=*/10s};
};

/// Wraps `in_child`, and logs its failures, because many callers ignore them. Falls back to `in_process`, the same
/// function of the plugin in this process, if no child can be started.
template <class Function>
Function supervised(Function in_child, Function in_process, const std::shared_ptr<RemotePlugin>& remote) {
  return [in_child = std::move(in_child), in_process = std::move(in_process), remote,
          warned = std::make_shared<std::set<Errc>>()](const auto& argument) {
    if (!remote->must_call_in_process()) {
      auto result = in_child(argument);
      if (result || result.error().code == Errc::invalid) return result;
      if (!remote->must_call_in_process()) {  // again, because this call may have failed to start the child
        const bool is_first_with_code = warned->insert(result.error().code).second;
        if (is_first_with_code) remote->warn(result.error().detail);
        return result;
      }
      remote->warn(result.error().detail + "; the plugin now runs in this process, which ends if the plugin crashes");
    }
    const InheritanceGuard inheritance_guard;
    const ForeignCode foreign_code_guard;
    return in_process(argument);
  };
}

}  // namespace

void decide_in_children(PluginRegistry& registry, const ChildSettings& settings) {
  for (LoadedPlugin& plugin : registry.loaded) {
    const auto remote = std::make_shared<RemotePlugin>(plugin, settings);
    std::size_t index = 0;
    for (KindDeclaration& kind : plugin.declaration.kinds) {
      const std::string subject = fmt::format("plugin {}: kind {}", plugin.declaration.name, kind.names.kind);
      const auto call = [remote, index, subject](const konductor_input& input, const konductor_sink& sink) {
        return remote->decide(index, subject, input, sink);
      };
      kind.decide = supervised(adapt_call(call, kind, subject), kind.decide, remote);
      if (kind.facts.describe) {
        auto describe = adapt_describe(std::bind_front(&RemotePlugin::describe, remote, index), kind, subject);
        kind.facts.describe = supervised(std::move(describe), kind.facts.describe, remote);
      }
      ++index;
    }
  }
}

}  // namespace konductor::core
