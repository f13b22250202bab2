#include "kondctl/protocol/wait/evaluation_machine.hpp"

#include "core/observe/pending_dependencies.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"
#include "kondctl/protocol/machine/outage.hpp"
#include "kondctl/protocol/wait/namespace_check.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <span>
#include <utility>

// The machine repeats these steps until the conditions are met or can never be met:
// 1. decide() calls the plugin. The plan lists the plugin's dependencies.
// 2. `view_` caches the dependencies, and names the watches that the driver must run for them. `pending_` holds a plan
//    back for a few seconds while a dependency awaits its first list.
// 3. carry_out() stores the plan's status in `primitive_`, and evaluate() reads from this status whether the wait is
//    over.
//
// Besides that, `outage_` and `progress_` time the messages for the user, and `namespaces_` looks up each namespace in
// which the watches have found no object. A success is reported only when these look-ups have finished, or at
// `end_at_`.

namespace konductor::kondctl {
namespace {

using core::ObservedState;
using nlohmann::json;

constexpr int max_decisions = 8;  // limit for the plugin's decisions after one event
constexpr Duration min_requeue_delay = std::chrono::milliseconds{5};
constexpr Duration max_requeue_delay = std::chrono::hours{24};
constexpr Duration plugin_retry = std::chrono::seconds{1};  // the pause if the plugin's process cannot run now
// How long the check for misspelled namespaces may delay the exit after the conditions are met.
constexpr Duration namespace_check_timeout = std::chrono::seconds{5};

json as_json(const core::PlanCondition& condition) {
  const char* status = "Unknown";
  if (condition.status == core::ConditionStatus::true_) status = "True";
  if (condition.status == core::ConditionStatus::false_) status = "False";
  return {{"type", condition.type}, {"status", status}, {"reason", condition.reason}, {"message", condition.message}};
}

/// Returns an exit code if the object cannot be read, and waiting would not change that.
std::optional<ExitCode> permanent_failure(const core::ObservedObject& object,
                                          const std::vector<core::Dependency>& dependencies) {
  if (object.state == ObservedState::malformed) return ExitCode::usage;
  if (object.state == ObservedState::forbidden) return ExitCode::refused;
  if (object.state != ObservedState::not_installed) return std::nullopt;
  // A type that the user named with its group may be installed later. Without a group it is probably a typing mistake.
  const auto dependency = std::ranges::find(dependencies, object.dependency_id, &core::Dependency::id);
  if (dependency == dependencies.end() || dependency->kind.empty()) return ExitCode::failed;
  const bool names_group = !dependency->group.empty() || dependency->kind.contains('.');
  if (names_group) return std::nullopt;
  return ExitCode::failed;
}

/// Only the user's own permissions limit what the decision sees. Each object has its own watch, because a Role may
/// allow only single names, or only `get`.
core::ObservedView::Settings view_settings(const core::KindDeclaration& kind,
                                           std::span<const core::KindDeclaration> kinds) {
  core::ObservedView::Settings settings;
  settings.scope.cluster_types.reset();               // no limit on cluster-scoped types
  settings.scope.secrets = kind.min_host_minor >= 3;  // only plugins for ABI minor version 3 or later see Secrets
  settings.merges = false;                            // the user may be allowed to watch only single objects
  settings.kinds = core::awaitable_kinds(kinds);
  return settings;
}

}  // namespace

/// A primitive that exists in no cluster. Keeps the state and status that the operator would store.
class UnstoredPrimitive {
 public:
  UnstoredPrimitive(const core::KindDeclaration& kind, const std::string& ns, const json& spec, kube::WallTime created)
      : kind_(kind),
        name_{ns, {}},
        created_(std::chrono::floor<std::chrono::seconds>(created)),
        spec_(spec.dump()),
        object_({{"metadata", {{"namespace", ns}}}, {"spec", spec}, {"status", json::object()}}) {}

  [[nodiscard]] Result<core::Plan> decide(std::span<const core::ObservedObject> observed, kube::WallTime now) const;
  void store(const core::Plan& plan);

  [[nodiscard]] const kube::NamespacedName& name() const { return name_; }
  [[nodiscard]] const json& object() const { return object_; }  // as the API server would show it
  [[nodiscard]] core::WaitVerdict verdict() const { return wait_verdict(object_, kind_.wait, std::nullopt); }

 private:
  const core::KindDeclaration& kind_;
  kube::NamespacedName name_;  // only a namespace
  kube::WallTime created_;     // in whole seconds, as the API server stores it
  std::string spec_;
  std::string state_ = "{}";
  json object_;
};

Result<core::Plan> UnstoredPrimitive::decide(std::span<const core::ObservedObject> observed, kube::WallTime now) const {
  return kind_.decide({.ns = name_.ns,
                       .name = {},
                       .uid = {},
                       .generation = 1,
                       .spec = spec_,
                       .state = state_,
                       .now = now.time_since_epoch().count(),
                       .max_grants = 0,
                       .claims = {},
                       .observed = observed,
                       .created = created_.time_since_epoch().count()});
}

void UnstoredPrimitive::store(const core::Plan& plan) {
  if (plan.state) state_ = *plan.state;
  json& status = object_["status"];
  if (plan.status) status.merge_patch(json::parse(*plan.status, nullptr, /*allow_exceptions=*/false));
  status["conditions"] = json::array();
  for (const core::PlanCondition& condition : plan.conditions) status["conditions"].push_back(as_json(condition));
}

class EvaluationMachine::Impl {
 public:
  Impl(const core::KindDeclaration& kind, const std::string& ns, const json& spec, const MachineSettings& settings,
       Now started, std::span<const core::KindDeclaration> kinds)
      : state_(settings, started.mono),
        primitive_(kind, ns, spec, started.server),
        view_(view_settings(kind, kinds)),
        progress_(settings, started.mono) {}

  EvaluationStep resume(const EvaluationEvent& event, Now now);
  [[nodiscard]] const std::set<core::WatchTarget>& watch_targets() const { return targets_; }
  [[nodiscard]] std::vector<std::string> unchecked_namespaces() const { return namespaces_.unchecked(); }
  [[nodiscard]] bool seeks_types() const { return view_.seeks_types(); }
  [[nodiscard]] const json& status() const { return primitive_.object()["status"]; }
  [[nodiscard]] const std::map<core::WatchTarget, kube::MissingPermission>& missing_permissions() const {
    return missing_permissions_;
  }

 private:
  enum class Due {
    decision,  // it is time to call the plugin again
    timeout,   // --timeout has passed
    no_reply,  // with --timeout 0, the objects could not be read in time
    outage,    // the user is told that API requests fail
    end        // the conditions are met, and the namespace check has used up its time
  };

  void on(const Woken&) {}
  void on(const ObjectObserved& event);
  void on(const TypesListed& event);
  void on(const Signalled& event);

  void decide();
  core::PendingDependencies::Next watch_dependencies(const std::vector<core::Dependency>& dependencies);
  void carry_out(const core::Plan& plan);
  void evaluate(const std::vector<core::Dependency>& dependencies);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void time_out();
  [[nodiscard]] std::string explain_delay() const;
  void finish(ExitCode code, std::string message, ErrorCause cause = {});

  MachineState<EvaluationStep, MachineSettings> state_;
  UnstoredPrimitive primitive_;
  core::ObservedView view_;
  core::PendingDependencies pending_;  // says whether to wait for objects that the decision asked for
  bool changed_ = true;                // an observed object has changed since the last decision
  std::optional<MonoTime> decide_at_;  // when to decide again if nothing changes
  std::string refusal_;                // why the API server last refused a watch
  ErrorCause refusal_cause_;
  std::map<core::WatchTarget, kube::MissingPermission> missing_permissions_;
  bool noted_polling_ = false;    // the user was told that a watch is forbidden
  std::set<std::string> warned_;  // the reasons of the decision's warnings that the user has seen
  OutageTracker outage_;          // lasts from a failure of any watch, or of discovery, to the next good event
  ProgressReporter progress_;
  NamespaceCheck namespaces_;            // warns about misspelled namespaces
  std::set<core::WatchTarget> targets_;  // of `view_` and `namespaces_`
  std::optional<MonoTime> end_at_;       // set once the wait is over: the deadline for `namespaces_`
  WaitOutcome outcome_;
  bool finished_ = false;
};

EvaluationStep EvaluationMachine::Impl::resume(const EvaluationEvent& event, Now now) {
  if (finished_) return {};
  state_.begin(now);
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  if (changed_ && !finished_ && !end_at_) decide();
  while (const auto due = deadlines().due(now.mono)) on_due(*due);
  for (std::string& message : namespaces_.take_missing()) state_.note(std::move(message), Topic::setup);
  // At first `targets_` has only the look-ups of namespaces. If none is left, nothing delays a success.
  targets_ = namespaces_.targets();
  if (end_at_ && targets_.empty() && !finished_) finish(ExitCode::done, {});
  targets_.insert_range(view_.targets());
  if (!finished_) {
    if (auto message = progress_.take_due(now.mono)) state_.note(std::move(*message), Topic::waiting);
    state_.step.wake_at = earlier(deadlines().next(), progress_.next());
  }
  return std::exchange(state_.step, {});
}

// ---- events

void EvaluationMachine::Impl::on(const ObjectObserved& event) {
  // `namespaces_` must see the events of all watches, to learn which namespaces have objects.
  const bool is_namespace_lookup = namespaces_.on_event(event.target, event.event);
  if (is_namespace_lookup) return;
  if (event.event.kind != kube::ViewEvent::Kind::failed) {
    outage_.end();
    missing_permissions_.erase(event.target);
    const bool is_polled = !event.event.message.empty();  // the message says why there is no watch
    if (is_polled && !noted_polling_) {
      noted_polling_ = true;
      state_.note(fmt::format("you may not watch {}, so kondctl polls", kube::to_string(event.target.resource)));
    }
  } else if (is_retryable(event.event.code)) {
    outage_.begin(state_.now.mono, {event.event.code, event.event.message, /*retry_after_s=*/0, event.event.cause});
  } else {
    // A permanent error does not finish the machine here. evaluate() does that, if the plugin still needs the object.
    refusal_ = event.event.message;
    refusal_cause_ = event.event.cause;
    if (auto permission = kube::missing_permission(event.event.cause))
      missing_permissions_[event.target] = std::move(*permission);
  }
  const auto affected = view_.on_event(event.target, event.event);
  if (!affected.empty()) changed_ = true;
}

void EvaluationMachine::Impl::on(const TypesListed& event) {
  if (event.types) {
    outage_.end();
  } else {
    outage_.begin(state_.now.mono, event.types.error());
  }
  const auto affected = view_.on_types(event.types);
  if (!affected.empty()) changed_ = true;
}

void EvaluationMachine::Impl::on(const Signalled& event) {
  if (event.signal == Signal::terminate) return finish(ExitCode::terminated, "terminated while waiting");
  finish(ExitCode::interrupted, "interrupted while waiting");
}

// ---- the decision

void EvaluationMachine::Impl::decide() {
  using Next = core::PendingDependencies::Next;
  for (int round = 0; round < max_decisions; ++round) {
    changed_ = false;
    decide_at_.reset();
    const std::vector<core::ObservedObject> observed = view_.shown_to(primitive_.name(), state_.now.server);
    const auto plan = primitive_.decide(observed, state_.now.server);
    // Errc::unavailable means that the plugin's process cannot run now. Errc::invalid means an invalid spec.
    if (!plan && plan.error().code == Errc::unavailable) {
      decide_at_ = state_.now.mono + plugin_retry;
      return;
    }
    if (!plan)
      return finish(plan.error().code == Errc::invalid ? ExitCode::usage : ExitCode::failed, plan.error().detail);
    const Next next = watch_dependencies(plan->dependencies);
    if (next == Next::wait) return;
    if (next == Next::decide_again) continue;
    carry_out(*plan);
    if (finished_ || end_at_) return;
    // The plugin sees a deleted object for one decision. If this decision saw any, decide again without them.
    const bool saw_deleted_objects = view_.forget_seen(primitive_.name(), view_.moment());
    if (!saw_deleted_objects) return;
  }
}

/// Watches the objects that a decision depends on. Returns whether to apply its plan, decide again, or wait for them.
core::PendingDependencies::Next EvaluationMachine::Impl::watch_dependencies(
    const std::vector<core::Dependency>& dependencies) {
  const bool have_changed = view_.want(primitive_.name(), dependencies);  // also sets the watches
  const auto next = pending_.after_decision(have_changed, view_.is_unanswered(primitive_.name()), state_.now.mono);
  if (next == core::PendingDependencies::Next::carry_out) return next;
  changed_ = next == core::PendingDependencies::Next::decide_again;
  decide_at_ = pending_.until();
  return next;
}

void EvaluationMachine::Impl::carry_out(const core::Plan& plan) {
  primitive_.store(plan);
  for (const core::PlanEvent& event : plan.events) {
    if (!event.warning || warned_.contains(event.reason)) continue;
    warned_.insert(event.reason);
    state_.note("warning: " + event.message, Topic::setup);
  }
  if (plan.look_again_at) {
    const Duration delay{*plan.look_again_at - state_.now.server.time_since_epoch().count()};
    decide_at_ = state_.now.mono + std::clamp(delay, min_requeue_delay, max_requeue_delay);
  }
  evaluate(plan.dependencies);
}

/// Finishes the machine if the stored status ends the wait, or if a dependency can never be read. Otherwise sets the
/// progress message.
void EvaluationMachine::Impl::evaluate(const std::vector<core::Dependency>& dependencies) {
  const core::WaitVerdict verdict = primitive_.verdict();
  outcome_.phase = status().value("phase", "");
  outcome_.phase_message = verdict.message;
  outcome_.served = verdict.kind == core::WaitVerdict::Kind::served;
  namespaces_.look_up();
  if (outcome_.served) {  // the conditions are met; only the namespace check may delay the end
    end_at_ = earlier(state_.settings.deadline, state_.now.mono + namespace_check_timeout);
    return progress_.clear();
  }
  if (verdict.kind == core::WaitVerdict::Kind::failed)
    return finish(ExitCode::not_met, outcome_.phase + (verdict.message.empty() ? "" : ": " + verdict.message));
  for (const core::ObservedObject& object : view_.shown_to(primitive_.name(), state_.now.server))
    if (const auto code = permanent_failure(object, dependencies))
      return finish(*code, object.message.empty() ? refusal_ : object.message, refusal_cause_);
  // With --timeout 0, "not met" is the final answer only if all objects have been read and no request is failing.
  if (state_.settings.tries_once && !view_.is_unanswered(primitive_.name()) && !outage_.error()) return time_out();
  if (verdict.message.empty()) return progress_.clear();
  progress_.set("waiting", "waiting: " + verdict.message);
}

// ---- time, and the end

Deadlines<EvaluationMachine::Impl::Due> EvaluationMachine::Impl::deadlines() const {
  Deadlines<Due> all;
  if (finished_) return all;
  all.add(end_at_, Due::end);
  if (end_at_) return all;
  all.add(decide_at_, Due::decision);
  all.add(state_.settings.deadline, Due::timeout);
  if (state_.settings.tries_once) all.add(state_.started + state_.settings.reply_timeout, Due::no_reply);
  all.add(outage_.next(), Due::outage);
  return all;
}

void EvaluationMachine::Impl::on_due(Due due) {
  switch (due) {
    case Due::decision: return decide();
    case Due::outage: return state_.note(outage_.take_due(state_.now.mono).value_or(std::string{}), Topic::retry);
    case Due::end: namespaces_.give_up(); return finish(ExitCode::done, {});
    case Due::timeout: return time_out();
    case Due::no_reply: break;
  }
  finish(ExitCode::unreachable,
         fmt::format("no answer within {}: {}", kube::to_string(state_.settings.reply_timeout), explain_delay()),
         outage_.cause());
}

void EvaluationMachine::Impl::time_out() {
  const std::string why = explain_delay();
  const Duration timeout = state_.settings.deadline.value_or(state_.started) - state_.started;
  std::string message = fmt::format("timed out after {} while waiting", kube::to_string(timeout));
  if (!why.empty()) message += ": " + why;
  finish(ExitCode::timed_out, std::move(message), outage_.cause());
}

std::string EvaluationMachine::Impl::explain_delay() const {
  if (outage_.error()) return outage_.error()->detail;
  if (!outcome_.phase_message.empty()) return outcome_.phase_message;
  return "no answer from " + state_.settings.server_description;
}

void EvaluationMachine::Impl::finish(ExitCode code, std::string message, ErrorCause cause) {
  finished_ = true;
  outcome_.code = code;
  outcome_.message = std::move(message);
  outcome_.cause = std::move(cause);
  state_.step.finish = outcome_;
}

// ---- the public interface

EvaluationMachine::EvaluationMachine(const core::KindDeclaration& kind, const std::string& ns, const json& spec,
                                     const MachineSettings& settings, Now started,
                                     std::span<const core::KindDeclaration> kinds)
    : impl_(std::make_unique<Impl>(kind, ns, spec, settings, started, kinds)) {}
EvaluationMachine::~EvaluationMachine() = default;
EvaluationMachine::EvaluationMachine(EvaluationMachine&&) noexcept = default;
EvaluationMachine& EvaluationMachine::operator=(EvaluationMachine&&) noexcept = default;

EvaluationStep EvaluationMachine::resume(const EvaluationEvent& event, Now now) {
  return impl_->resume(event, now);
}

const std::set<core::WatchTarget>& EvaluationMachine::watch_targets() const {
  return impl_->watch_targets();
}

std::vector<std::string> EvaluationMachine::unchecked_namespaces() const {
  return impl_->unchecked_namespaces();
}

bool EvaluationMachine::seeks_types() const {
  return impl_->seeks_types();
}

const json& EvaluationMachine::status() const {
  return impl_->status();
}

const std::map<core::WatchTarget, kube::MissingPermission>& EvaluationMachine::missing_permissions() const {
  return impl_->missing_permissions();
}

}  // namespace konductor::kondctl
