#include "core/loader/plugin_process.hpp"

#include "core/loader/foreign_code.hpp"
#include "core/loader/patience.hpp"
#include "core/loader/plugin_child.hpp"
#include "core/loader/wire_facts.hpp"
#include "core/loader/wire_input.hpp"
#include "core/loader/wire_output.hpp"

#include <cstddef>
#include <fmt/format.h>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

namespace konductor::core {
namespace {

std::string copy_of(konductor_str text) {
  return text.size == 0 ? std::string{} : std::string(text.data, text.size);
}

/// Gets the decisions of one plugin from its child, and starts a new child if that has ended.
class RemotePlugin {
 public:
  RemotePlugin(const LoadedPlugin& plugin, const ChildSettings& settings)
      : name_(plugin.declaration.name),
        settings_(settings),
        child_(plugin.file, settings.is_client ? PluginChild::Compare::time : PluginChild::Compare::content) {}

  /// Returns whether calls must be made in this process from now on.
  [[nodiscard]] bool is_given_up() const { return settings_.is_client && start_failed_; }

  /// `kind` is an index into the plugin's kinds. `who` starts every reason.
  Result<Returned> decide(std::size_t kind, const std::string& who, const konductor_input& input,
                          const konductor_sink& sink) {
    if (const auto known = timeouts_.find(kind); known != timeouts_.end()) return known->second;
    if (const Error* known = former_crash(ChildTask::decide, input)) return *known;
    const auto began = now();
    if (!may_ask(began))
      return Error{Errc::unavailable, who + ": its process has failed often, and is started again soon"};
    question_.clear();
    question_.number(ChildTask::decide);
    question_.number(kind);
    write_input(question_, input);

    const auto answer = ask_twice();
    auto returned = answer ? replay_answer(*answer, sink) : Result<Returned>(answer.error());
    if (returned && returned->took <= decide_limit) return returned;

    auto error = returned ? too_slow(returned->took) : returned.error();
    if (error.code == Errc::plugin_incompatible || start_failed_) budget_.note_failure(began, now());
    error.detail = start_failed_ ? who + ": " + error.detail : decision_name(who, input) + " " + error.detail;
    if (error.code == Errc::timeout) timeouts_.emplace(kind, error);
    note_crash(ChildTask::decide, input, error);
    return error;
  }

  /// After a hang the kind is not asked again. Nor does a controller ask after a crash: each would end the child that
  /// also makes its decisions.
  Result<Facts> describe(std::size_t kind, const konductor_question& asked) {
    if (const auto known = silenced_.find(kind); known != silenced_.end()) return known->second;
    const konductor_input& input = *asked.input;
    if (const Error* known = former_crash(ChildTask::describe, input, asked.status)) return *known;
    if (!may_ask(now())) return Error{Errc::unavailable, "cannot be called until its process is started again"};
    question_.clear();
    question_.number(ChildTask::describe);
    question_.number(kind);
    question_.number(asked.has_claims);
    question_.text(asked.status);
    question_.text(asked.value);
    write_input(question_, input);
    const auto answer = ask_twice();
    if (answer) return read_facts(*answer, input.claim_count);
    Error error = answer.error();
    if (start_failed_) error.detail.insert(0, "was not called: ");
    if (error.code == Errc::unavailable) return error;
    if (input.name.size > 0) error.detail += " on " + copy_of(input.namespace_name) + "/" + copy_of(input.name);
    if (error.code == Errc::timeout || !settings_.is_client) silenced_.emplace(kind, error);
    note_crash(ChildTask::describe, input, error, asked.status);
    return error;
  }

 private:
  struct Crash {
    std::int64_t generation = 0;
    std::string status;
    Error error;
  };

  [[nodiscard]] const Error* former_crash(ChildTask task, const konductor_input& input,
                                          konductor_str status = {}) const {
    const auto known = crashes_.find({task, copy_of(input.uid)});
    if (known == crashes_.end()) return nullptr;
    const Crash& crash = known->second;
    return crash.generation == input.generation && crash.status == copy_of(status) ? &crash.error : nullptr;
  }

  void note_crash(ChildTask task, const konductor_input& input, const Error& error, konductor_str status = {}) {
    if (settings_.is_client && error.code == Errc::plugin_incompatible && input.uid.size > 0)
      crashes_.insert_or_assign({task, copy_of(input.uid)}, Crash{input.generation, copy_of(status), error});
  }

  bool may_ask(kube::MonoTime time) { return child_.check_alive() || !settings_.elapsed || budget_.allows(time); }

  /// The cause of a death may be outside of the plugin, or in an earlier call that has damaged its memory.
  Result<std::string_view> ask_twice() {
    auto first = ask();
    if (first || first.error().code != Errc::plugin_incompatible) return first;
    auto second = ask();
    if (second)
      settings_.warn(fmt::format("plugin {}: a call {}, but succeeded in a new process", name_, first.error().detail));
    return second;
  }

  [[nodiscard]] kube::MonoTime now() const { return settings_.elapsed ? settings_.elapsed() : kube::MonoTime{}; }

  Result<std::string_view> ask() {
    if (!child_.check_alive()) {
      budget_.note_start(now());
      const auto started = child_.start(settings_.is_muted ? std::nullopt : std::optional(settings_.output));
      start_failed_ = !started;
      if (!started) return started.error();
    }
    auto answer = child_.ask(question_.bytes());
    if (const auto size = answer ? child_.end_if_grown() : std::nullopt)
      settings_.warn(
          fmt::format("plugin {}: its process has grown to {} MiB, and was replaced; the plugin may leak memory", name_,
                      *size / mebibyte));
    return answer;
  }

  Result<Returned> replay_answer(std::string_view answer, const konductor_sink& sink) {
    if (const auto returned = replay(answer, sink)) return *returned;
    child_.end();
    return Error{Errc::plugin_incompatible, "has damaged the memory of its process"};
  }

  std::string name_;
  ChildSettings settings_;
  PluginChild child_;
  StartBudget budget_;
  bool start_failed_ = false;  // the last one
  WireWriter question_;
  std::map<std::size_t, Error> timeouts_;  // by kind. A standby has no quarantine, and must pause only once too
  std::map<std::size_t, Error> silenced_;  // by kind: why its `describe` is no longer called
  std::map<std::pair<ChildTask, std::string>, Crash> crashes_;  // by the object's UID; only in a client
};

/// Returns `in_child`, which also warns of failures, because many callers just go on without an answer. `here` is the
/// same function of the plugin in this process.
template <class Function>
Function supervised(Function in_child, Function here, const std::shared_ptr<RemotePlugin>& remote,
                    const ChildSettings& settings) {
  return [in_child = std::move(in_child), here = std::move(here), remote, warn = settings.warn,
          said = std::make_shared<std::set<Errc>>()](const auto& argument) {
    if (!remote->is_given_up()) {
      auto result = in_child(argument);
      if (result || result.error().code == Errc::invalid) return result;
      if (!remote->is_given_up()) {
        if (said->insert(result.error().code).second) warn(result.error().detail);
        return result;
      }
      warn(result.error().detail + "; the plugin now runs in this process, which ends if the plugin crashes");
    }
    const ForeignCode call;
    return here(argument);
  };
}

}  // namespace

void decide_in_children(PluginRegistry& registry, const ChildSettings& settings) {
  for (LoadedPlugin& plugin : registry.loaded) {
    const auto remote = std::make_shared<RemotePlugin>(plugin, settings);
    std::size_t index = 0;
    for (KindDeclaration& kind : plugin.declaration.kinds) {
      const std::string who = "plugin " + plugin.declaration.name + ": kind " + kind.names.kind;
      const auto call = [remote, index, who](const konductor_input& input, const konductor_sink& sink) {
        return remote->decide(index, who, input, sink);
      };
      kind.decide = supervised(adapt_call(call, kind, who), kind.decide, remote, settings);
      if (kind.facts.describe) {
        auto describe = adapt_describe(std::bind_front(&RemotePlugin::describe, remote, index), kind, who);
        kind.facts.describe = supervised(std::move(describe), kind.facts.describe, remote, settings);
      }
      ++index;
    }
  }
}

}  // namespace konductor::core
