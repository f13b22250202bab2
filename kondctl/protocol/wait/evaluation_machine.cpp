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
#include <span>
#include <utility>

namespace konductor::kondctl {

namespace {

using core::ObservedState;
using nlohmann::json;

constexpr int most_decisions = 8;  // after one event
constexpr Duration shortest_look = std::chrono::milliseconds{5};
constexpr Duration plugin_retry = std::chrono::seconds{1};  // if its process cannot run now
constexpr Duration longest_look = std::chrono::hours{24};
constexpr Duration longest_namespace_check = std::chrono::seconds{5};  // after the wait is over

json as_json(const core::PlanCondition& condition) {
  const char* status = condition.status == core::ConditionStatus::true_    ? "True"
                       : condition.status == core::ConditionStatus::false_ ? "False"
                                                                           : "Unknown";
  return {{"type", condition.type}, {"status", status}, {"reason", condition.reason}, {"message", condition.message}};
}

/// Returns the exit code for an answer that waiting does not change. Returns nothing for other answers.
std::optional<ExitCode> hopeless(const core::ObservedObject& answer, const std::vector<core::Dependency>& needs) {
  if (answer.state == ObservedState::malformed) return ExitCode::usage;
  if (answer.state == ObservedState::forbidden) return ExitCode::refused;
  if (answer.state != ObservedState::not_installed) return std::nullopt;
  // A type that the user named with its group may be installed later. Without a group it is a typing mistake.
  const auto need = std::ranges::find(needs, answer.dependency_id, &core::Dependency::id);
  const bool may_come =
      need != needs.end() && !need->kind.empty() && (!need->group.empty() || need->kind.find('.') != std::string::npos);
  return may_come ? std::nullopt : std::optional(ExitCode::failed);
}

/// Only the user's own rights limit what the decision sees. Each object has a watch of its own, because a Role may
/// allow no more than single names, or no more than `get`.
core::ObservedView::Settings users_view(const core::KindDeclaration& kind,
                                        std::span<const core::KindDeclaration> kinds) {
  core::ObservedView::Settings settings;
  settings.scope.cluster_types.reset();
  settings.scope.secrets = kind.min_host_minor >= 3;
  settings.merges = false;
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

  /// Runs the decision of the kind.
  [[nodiscard]] Result<core::Plan> decide(std::span<const core::ObservedObject> observed, kube::WallTime now) const;
  /// Stores the result of a decision.
  void store(const core::Plan& plan);

  [[nodiscard]] const kube::NamespacedName& name() const { return name_; }
  /// Returns the object as the API server would show it.
  [[nodiscard]] const json& object() const { return object_; }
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
  if (plan.status) status.merge_patch(json::parse(*plan.status, nullptr, false));
  status["conditions"] = json::array();
  for (const core::PlanCondition& condition : plan.conditions) status["conditions"].push_back(as_json(condition));
}

class EvaluationMachine::Impl {
 public:
  Impl(const core::KindDeclaration& kind, const std::string& ns, const json& spec, const MachineSettings& settings,
       Now started, std::span<const core::KindDeclaration> kinds)
      : state_(settings, started.mono),
        primitive_(kind, ns, spec, started.server),
        view_(users_view(kind, kinds)),
        progress_(settings, started.mono) {}

  EvaluationStep resume(const EvaluationEvent& event, Now now);
  [[nodiscard]] const std::set<core::WatchTarget>& watch_targets() const { return targets_; }
  [[nodiscard]] std::vector<std::string> unchecked_namespaces() const { return namespaces_.unchecked(); }
  [[nodiscard]] bool seeks_types() const { return view_.seeks_types(); }
  [[nodiscard]] const json& status() const { return primitive_.object()["status"]; }
  [[nodiscard]] const std::map<core::WatchTarget, kube::MissingPermission>& missing_permissions() const {
    return missing_rights_;
  }

 private:
  enum class Due { decision, timeout, outage, end };

  void on(const Woken&) {}
  void on(const ObjectObserved& event);
  void on(const TypesListed& event);
  void on(const Signalled& event);

  void decide();
  core::PendingDependencies::Next ask_for(const std::vector<core::Dependency>& needs);
  void carry_out(const core::Plan& plan);
  void judge(const std::vector<core::Dependency>& needs);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  [[nodiscard]] std::string why_not_yet() const;
  void finish(ExitCode code, std::string message, ErrorCause cause = {});

  MachineState<EvaluationStep, MachineSettings> state_;
  UnstoredPrimitive primitive_;
  core::ObservedView view_;
  core::PendingDependencies needs_;    // says whether to wait for objects that the decision asked for
  bool changed_ = true;                // something has changed that the decision looks at
  std::optional<MonoTime> decide_at_;  // when to decide again if nothing changes
  std::string refusal_;                // why the API server last refused a watch
  ErrorCause refusal_cause_;
  std::map<core::WatchTarget, kube::MissingPermission> missing_rights_;
  bool polls_ = false;            // the user was told that a watch is forbidden
  std::set<std::string> warned_;  // the reasons of the decision's warnings that the user has seen
  Outage outage_;                 // lasts from a failure of any watch, or of discovery, to the next good event
  Progress progress_;
  NamespaceCheck namespaces_;
  std::set<core::WatchTarget> targets_;  // of `view_` and `namespaces_`
  std::optional<MonoTime> end_at_;       // set once the wait is over: until then `namespaces_` may still answer
  WaitOutcome outcome_;
  bool finished_ = false;
};

EvaluationStep EvaluationMachine::Impl::resume(const EvaluationEvent& event, Now now) {
  if (finished_) return {};
  state_.begin(now);
  std::visit([this](const auto& one) { on(one); }, event);
  if (changed_ && !finished_ && !end_at_) decide();
  while (const auto due = deadlines().due(now.mono)) on_due(*due);
  for (std::string& message : namespaces_.take_missing()) state_.note(std::move(message), Topic::setup);
  targets_ = namespaces_.targets();
  if (end_at_ && targets_.empty() && !finished_) finish(ExitCode::done, {});
  targets_.insert(view_.targets().begin(), view_.targets().end());
  if (!finished_) {
    if (auto words = progress_.take_due(now.mono)) state_.note(std::move(*words), Topic::waiting);
    state_.step.wake_at = earlier(deadlines().next(), progress_.next());
  }
  return std::exchange(state_.step, {});
}

// ---- events

void EvaluationMachine::Impl::on(const ObjectObserved& event) {
  if (namespaces_.on_event(event.target, event.event)) return;
  if (event.event.kind != kube::ViewEvent::Kind::failed) {
    outage_.end();
    missing_rights_.erase(event.target);
    if (!event.event.message.empty() && !std::exchange(polls_, true))
      state_.note("you may not watch " + kube::to_string(event.target.resource) + ", so kondctl polls");
  } else if (is_retryable(event.event.code)) {
    outage_.begin(state_.now.mono, event.event.message);
  } else {
    refusal_ = event.event.message;
    refusal_cause_ = event.event.cause;
    if (auto right = kube::missing_permission(event.event.cause)) missing_rights_[event.target] = std::move(*right);
  }
  changed_ = !view_.on_event(event.target, event.event).empty() || changed_;
}

void EvaluationMachine::Impl::on(const TypesListed& event) {
  if (event.types) {
    outage_.end();
  } else {
    outage_.begin(state_.now.mono, event.types.error().detail);
  }
  changed_ = !view_.on_types(event.types).empty() || changed_;
}

void EvaluationMachine::Impl::on(const Signalled& event) {
  const bool terminate = event.signal == Signal::terminate;
  finish(terminate ? ExitCode::terminated : ExitCode::interrupted,
         terminate ? "terminated while waiting" : "interrupted while waiting");
}

// ---- the decision

void EvaluationMachine::Impl::decide() {
  using Next = core::PendingDependencies::Next;
  for (int turn = 0; turn < most_decisions; ++turn) {
    changed_ = false;
    decide_at_.reset();
    const std::vector<core::ObservedObject> observed = view_.shown_to(primitive_.name(), state_.now.server);
    const auto plan = primitive_.decide(observed, state_.now.server);
    if (!plan && plan.error().code == Errc::unavailable) {
      decide_at_ = state_.now.mono + plugin_retry;
      return;
    }
    if (!plan) {
      return finish(plan.error().code == Errc::invalid ? ExitCode::usage : ExitCode::failed, plan.error().detail);
    }
    const Next next = ask_for(plan->dependencies);
    if (next == Next::wait) return;
    if (next == Next::decide_again) continue;
    carry_out(*plan);
    // The decision's state is kept, so objects that are gone need not be shown again. If this decision saw some, decide
    // again without them.
    if (finished_ || end_at_ || !view_.forget_seen(primitive_.name(), view_.moment())) return;
  }
}

/// Watches the objects that a decision asks for. Returns what happens to the decision until they are known.
core::PendingDependencies::Next EvaluationMachine::Impl::ask_for(const std::vector<core::Dependency>& needs) {
  const bool asked = view_.want(primitive_.name(), needs);
  const auto next = needs_.after_decision(asked, view_.is_unanswered(primitive_.name()), state_.now.mono);
  if (next == core::PendingDependencies::Next::carry_out) return next;
  changed_ = next == core::PendingDependencies::Next::decide_again;
  decide_at_ = needs_.until();
  return next;
}

void EvaluationMachine::Impl::carry_out(const core::Plan& plan) {
  primitive_.store(plan);
  for (const core::PlanEvent& event : plan.events)
    if (event.warning && warned_.insert(event.reason).second) state_.note("warning: " + event.message, Topic::setup);
  if (plan.look_again_at) {
    const Duration in{*plan.look_again_at - state_.now.server.time_since_epoch().count()};
    decide_at_ = state_.now.mono + std::clamp(in, shortest_look, longest_look);
  }
  judge(plan.dependencies);
}

void EvaluationMachine::Impl::judge(const std::vector<core::Dependency>& needs) {
  const core::WaitVerdict verdict = primitive_.verdict();
  outcome_.phase = status().value("phase", "");
  outcome_.phase_message = verdict.message;
  outcome_.served = verdict.kind == core::WaitVerdict::Kind::served;
  namespaces_.look_up();
  if (outcome_.served) {
    end_at_ = earlier(state_.settings.deadline, state_.now.mono + longest_namespace_check);
    return progress_.nothing();
  }
  if (verdict.kind == core::WaitVerdict::Kind::failed) {
    return finish(ExitCode::not_met, outcome_.phase + (verdict.message.empty() ? "" : ": " + verdict.message));
  }
  for (const core::ObservedObject& object : view_.shown_to(primitive_.name(), state_.now.server)) {
    if (const auto code = hopeless(object, needs)) {
      return finish(*code, object.message.empty() ? refusal_ : object.message, refusal_cause_);
    }
  }
  if (verdict.message.empty()) return progress_.nothing();
  progress_.about("waiting", "waiting: " + verdict.message);
}

// ---- time, and the end

Deadlines<EvaluationMachine::Impl::Due> EvaluationMachine::Impl::deadlines() const {
  Deadlines<Due> all;
  if (finished_) return all;
  all.add(end_at_, Due::end);
  if (end_at_) return all;
  all.add(decide_at_, Due::decision);
  all.add(state_.settings.deadline, Due::timeout);
  all.add(outage_.next(), Due::outage);
  return all;
}

void EvaluationMachine::Impl::on_due(Due due) {
  switch (due) {
    case Due::decision: return decide();
    case Due::outage: return state_.note(outage_.take_due(state_.now.mono).value_or(std::string{}), Topic::retry);
    case Due::end: namespaces_.give_up(); return finish(ExitCode::done, {});
    case Due::timeout: break;
  }
  const std::string why = why_not_yet();
  finish(ExitCode::timed_out, "timed out after " + kube::to_string(*state_.settings.deadline - state_.started) +
                                  " while waiting" + (why.empty() ? "" : ": " + why));
}

std::string EvaluationMachine::Impl::why_not_yet() const {
  if (!outage_.why().empty()) return outage_.why();
  return outcome_.phase_message.empty() ? "no answer from " + state_.settings.server_description
                                        : outcome_.phase_message;
}

void EvaluationMachine::Impl::finish(ExitCode code, std::string message, ErrorCause cause) {
  finished_ = true;
  outcome_.code = code;
  outcome_.message = std::move(message);
  outcome_.cause = std::move(cause);
  state_.step.finish = outcome_;
}

// ---- the outside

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
