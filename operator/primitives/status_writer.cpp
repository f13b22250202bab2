#include "operator/primitives/status_writer.hpp"

#include "core/decision/problems.hpp"
#include "core/model/apply_manifests.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "operator/claims/reasons.hpp"
#include "operator/primitives/write_outcome.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

// A change has one of three urgencies:
// - A *required* change is sent at once: grants, failures, a new state of the plugin, or a ledger that is not stored
// yet.
// - An *important* change, such as a new phase or condition, is limited by `important_pacer`.
// - A *minor* change, such as a count, waits for next_minor_write().
//
// If the CRD does not match the plugin, a write can go wrong in three ways:
// - The server refuses the plugin's fields (`refused`). Writes then leave out these fields, so that grants continue.
// - The server drops the ledger (`dropped_ledger_uid`). Nothing is granted until a write shows that it is stored.
// - The server accepts a write, but stores nothing. Writes that are not required then pause until `quiet_until`.
namespace konductor::engine {
namespace {

using nlohmann::json;

constexpr auto refused_retry_delay = std::chrono::seconds{30};  // pause before a refused status is sent again
constexpr auto min_retry_delay = std::chrono::milliseconds{5};

void set_condition(std::vector<core::PlanCondition>& conditions, core::PlanCondition condition) {
  std::erase_if(conditions, [&](const auto& other) { return other.type == condition.type; });
  conditions.push_back(std::move(condition));
}

/// Returns whether the status to write has a final phase, which ends all waits for the primitive.
bool has_opened_or_failed(const core::ShownStatus& shown, const core::KindDeclaration& kind) {
  if (kind.closes) return false;  // its open phase is not final
  const std::string phase = kube::text_at(json::parse(shown.fields, nullptr, /*allow_exceptions=*/false), "phase");
  return !phase.empty() && (phase == kind.wait.open_phase || phase == kind.wait.failed_phase);
}

/// Returns whether the API server may have refused the write because of the plugin's status fields, and not the ledger.
bool may_be_about_fields(const Error& error) {
  return error.code == Errc::invalid && !kube::is_about_field(error, "status.ledger");
}

std::string hot_loop_message(const kube::NamespacedName& primitive, const json& changed, bool changes_state) {
  std::vector<std::string> fields;
  if (changes_state) fields.emplace_back("status.state");
  for (const auto& [key, value] : changed.items()) fields.push_back("status." + key);
  return fmt::format(
      "{}: each write of its status leads to a decision that changes {} again, although its spec and its claims stay "
      "the same. Correct the plugin: it should write when something ends, and not how long it still takes",
      kube::to_string(primitive), fmt::join(fields, ", "));
}

/// Returns the condition Ready=False if the primitive selects namespaces by labels, but RBAC forbids reading the
/// labels. The selector then matches no namespace.
std::optional<core::PlanCondition> find_namespace_selector_problem(const core::KindDeclaration& kind,
                                                                   const core::NamespaceView& namespaces,
                                                                   const core::Primitive& primitive) {
  const auto& refusal = namespaces.refusal();
  const bool selects = primitive.allowed.from == core::AllowedNamespaces::From::selector;
  if (!refusal || !selects || !kind.offers_namespaces()) return std::nullopt;
  return core::PlanCondition{"Ready", core::ConditionStatus::false_, core::namespace_unknown,
                             fmt::format("claims of other namespaces may never be served, because the operator cannot "
                                         "read the labels that spec.allowedNamespaces selects: {}. Run {}",
                                         *refusal, core::apply_manifests)};
}

}  // namespace

bool StatusWriter::record(Entry& entry, const core::Ledger* ledger, const core::Decision& decision,
                          core::ShownStatus shown, kube::Now now, bool is_urgent) {
  const auto& primitive = *entry.primitive;
  Content content{.shown = std::move(shown), .grants = decision.grants, .covered = true};
  content.is_urgent = is_urgent;
  const auto& state = decision.plan.state;
  if (state && core::changes_state(primitive, *state)) content.state = core::NewState{*state, decision.now};
  const bool is_required = decision.grants > 0 || content.state || is_urgent;
  // Events normally follow a status write. But a holder that finishes may cause no write, so publish its Events now.
  if (!is_required && std::ranges::contains(decision.plan.verdicts, core::VerdictKind::finish, &core::Verdict::kind))
    use_.event_recorder.publish_new(states_[entry].published_events, subject_of(use_.kind, primitive),
                                    content.shown.events, now);
  const auto& refused = states_[entry].refused;
  if (refused && (is_required || now.mono < refused->try_again)) {
    core::leave_out_fields(content.shown, *refused);
    entry.requeue_at(std::max(refused->try_again, now.mono + min_retry_delay));
  } else {
    core::retract_refusal(content.shown, primitive);
  }
  core::show_problem(content.shown, use_.kind, primitive);  // may set status.notReady, so it needs all conditions
  write(entry, ledger, content, now);
  if (!is_writing(entry)) entry.stall.stop();
  return content.state.has_value();
}

void StatusWriter::store_ledger(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  write(entry, &ledger, /*content=*/{}, now);
}

void StatusWriter::replace_ledger(const Entry& entry, const core::Ledger& ledger, core::PlanEvent event) {
  use_.journal.log(Journal::Level::warning, kube::to_string(entry.name) + ": " + event.message);
  core::StatusDifference diff;
  diff.events.push_back(std::move(event));
  send(entry, &ledger, /*content=*/{}, diff);
}

void StatusWriter::report_not_ready(Entry& entry, const core::Ledger* ledger, const NotReadyCause& why, kube::Now now) {
  const auto& primitive = *entry.primitive;
  Content content;
  content.shown.selector = core::scale_selector(use_.kind, entry.name);
  content.shown.conditions.push_back({"Ready", core::ConditionStatus::false_, why.reason, why.message});
  core::explain_readiness(content.shown, use_.kind, primitive, /*plan=*/nullptr);
  const auto diff = core::difference(primitive, content.shown, now.server);
  if (!diff.is_important) return entry.stall.stop();  // the status already says so
  if (!primitive.ledger_error && !is_ledger_dropped(entry)) return write(entry, ledger, content, now);
  // A ledger that cannot be read or stored is left as it is, because a person has to look at it.
  const auto& quiet_until = states_[entry].quiet_until;
  if (quiet_until && now.mono < *quiet_until) return entry.requeue_at(*quiet_until);
  send(entry, /*ledger=*/nullptr, content, diff);
}

core::ShownStatus StatusWriter::status_of(const Entry& entry, const core::Decision& decision,
                                          std::optional<core::PlanCondition> not_ready) const {
  core::ShownStatus shown;
  shown.fields = decision.plan.status.value_or("{}");
  shown.selector = core::scale_selector(use_.kind, entry.name);
  shown.conditions = decision.plan.conditions;
  shown.events = decision.plan.events;
  if (decision.over_claim_limit > 0)
    set_condition(shown.conditions, {"Ready", core::ConditionStatus::false_, too_many_claims_reason,
                                     fmt::format("{} claims exceed the limit of {} and wait outside of the queue",
                                                 decision.over_claim_limit, use_.settings.max_claims)});
  // If a limit hides observed objects, the plugin does not know which limit it is. So the operator sets the conditions.
  if (const auto limit = use_.observed.find_exceeded_limit(entry.name);
      limit && !has_opened_or_failed(shown, use_.kind)) {
    set_condition(shown.conditions, *limit);
    set_condition(shown.conditions, {"Stalled", core::ConditionStatus::true_, limit->reason, limit->message});
  }
  const bool is_explained = std::ranges::any_of(shown.conditions, [](const auto& condition) {
    return condition.type == "Ready" && condition.status == core::ConditionStatus::false_;
  });
  if (!is_explained) {
    if (!not_ready) not_ready = find_namespace_selector_problem(use_.kind, use_.namespaces, *entry.primitive);
    if (not_ready) set_condition(shown.conditions, std::move(*not_ready));
  }
  core::explain_readiness(shown, use_.kind, *entry.primitive, &decision.plan);
  return shown;
}

void StatusWriter::write(Entry& entry, const core::Ledger* ledger, const Content& content, kube::Now now) {
  const auto& primitive = *entry.primitive;
  auto& status = states_[entry];
  const auto diff = core::difference(primitive, content.shown, now.server);
  const bool first_ledger = ledger != nullptr && !primitive.ledger;
  const bool is_required = content.grants > 0 || content.state || content.is_urgent || first_ledger ||
                           status.dropped_ledger_uid == primitive.uid;
  if (diff.empty()) status.unwritten_since.reset();
  if (!is_required && diff.empty()) {
    // No write is needed, so a missing permission no longer matters.
    status.forbidden.reset();
    status.hot_loop.end();
    auto& observed = use_.observed;
    // The stored status reflects the deleted objects that this decision saw, so their last states can go.
    if (content.covered && observed.forget_seen(entry.name, observed.moment())) entry.enqueue();
    return;
  }
  if (!is_required && status.quiet_until && now.mono < *status.quiet_until)
    return entry.requeue_at(*status.quiet_until);
  if (!status.unwritten_since) status.unwritten_since = now.mono;
  const auto at = diff.is_important ? status.important_pacer.next(now.mono) : next_minor_write(entry);
  if (!is_required && now.mono < at) return entry.requeue_at(at);
  if (!use_.outbox.has_free_slot(Priority::grant))
    return entry.wait_for_slot(Priority::grant, use_.outbox.more_slots_at());
  status.last_write = now.mono;
  status.unwritten_since.reset();
  if (!is_required && diff.is_important) status.important_pacer.reserve(now.mono);
  if (status.input_changes != entry.input_changes()) status.hot_loop.end();
  status.input_changes = entry.input_changes();
  const bool may_be_hot_loop = (content.state || !diff.empty()) && content.grants == 0;
  if (may_be_hot_loop && status.hot_loop.add(primitive.resource_version, now.mono))
    use_.journal.log(Journal::Level::warning, hot_loop_message(entry.name, *diff.status, content.state.has_value()));
  if (content.grants > 0) ++use_.journal.counters.records;
  send(entry, ledger, content, diff);
}

/// A kind that counts its claims also waits for a pause between new claims, but for at most `max_intervals`.
kube::MonoTime StatusWriter::next_minor_write(const Entry& entry) const {
  constexpr int max_intervals = 4;
  const auto interval = use_.settings.status_interval;
  const auto at = states_[entry].last_write ? *states_[entry].last_write + interval : kube::MonoTime::min();
  if (use_.kind.mode != core::Mode::counted) return at;
  const auto after_pause = entry.last_claim_change + interval;
  const auto at_latest = *states_[entry].unwritten_since + max_intervals * interval;
  return std::max(at, std::min(after_pause, at_latest));
}

void StatusWriter::send(const Entry& entry, const core::Ledger* ledger, const Content& content,
                        const core::StatusDifference& diff) {
  const auto& primitive = *entry.primitive;
  states_[entry].writing = true;
  SentStatusWrite sent{.primitive = entry.name,
                       .primitive_uid = primitive.uid,
                       .resource_version = primitive.resource_version,
                       .ledger = ledger == nullptr ? std::nullopt : std::optional(*ledger),
                       .covered = content.covered,
                       .observed_at = use_.observed.moment(),
                       .grants = content.grants,
                       .with_fields = content.shown.fields != "{}",
                       .events = content.shown.events,
                       .announce = {}};
  for (const auto& event : diff.events) sent.announce.push_back({subject_of(use_.kind, primitive), event});
  use_.outbox.send(std::move(sent),
                   core::record(use_.kind, primitive, ledger, content.state ? &*content.state : nullptr, diff));
}

std::shared_ptr<const json> StatusWriter::on_response(Entry& entry, const SentStatusWrite& sent,
                                                      const Result<kube::Response>& response, kube::Now now) {
  const auto name = kube::to_string(entry.name);
  const auto operation = fmt::format("record on {} {}", use_.kind.names.plural, name);
  const auto object = kube::parse_response(response, operation);
  states_[entry].writing = false;
  entry.enqueue();
  if (!object) {
    on_failure(entry, sent, object, now);
    return nullptr;
  }
  auto& status = states_[entry];
  const auto retry_at = now.mono + use_.settings.retry_max;
  use_.reader.on_stored(entry);
  entry.stall.stop();
  if (status.uid != sent.primitive_uid) {  // the primitive is new
    status.uid = sent.primitive_uid;
    status.own_ledger.reset();
    status.published_events.clear();
  }
  status.forbidden.reset();
  if (sent.with_fields) status.refused.reset();
  const auto stored = core::parse_ledger(*object);
  if (sent.ledger && (!stored || *stored != sent.ledger)) {
    // The CRD's schema drops the ledger, so limits could be exceeded.
    status.dropped_ledger_uid = sent.primitive_uid;
    status.store_again = retry_at;
    status.own_ledger.reset();
    use_.journal.log(Journal::Level::error, name + ": " + core::ledger_not_stored());
    return std::make_shared<const json>(*object);
  }
  // The decision is stored, so the last states of the deleted objects that it saw can go.
  if (sent.covered) use_.observed.forget_seen(entry.name, sent.observed_at);
  use_.event_recorder.publish(sent.announce, now);
  if (entry.primitive) {
    const auto subject = subject_of(use_.kind, *entry.primitive);
    use_.event_recorder.publish_new(status.published_events, subject, sent.events, now);
  }
  if (sent.ledger) {
    status.dropped_ledger_uid.clear();
    // A decision may rely on `own_ledger` without a newer cache. That is safe only if the cache had all earlier grants.
    status.own_ledger = sent.covered ? sent.ledger : std::nullopt;
    use_.journal.counters.grants += sent.grants;
  }
  const auto version = kube::text_at(*object, "metadata.resourceVersion");
  status.hot_loop.on_stored(version);
  if (version == sent.resource_version) {
    // The write changed nothing, although the status differed. The schema of the CRD drops these fields.
    status.quiet_until = retry_at;
    status.hot_loop.end();
    use_.journal.log(Journal::Level::warning, fmt::format("{}: the API server stored nothing of its status; check that "
                                                          "the CustomResourceDefinition is from this release",
                                                          name));
  }
  return std::make_shared<const json>(*object);
}

void StatusWriter::on_failure(const Entry& entry, const SentStatusWrite& sent, const Result<json>& stored,
                              kube::Now now) {
  const auto& error = stored.error();
  const auto outcome = outcome_of(stored);
  auto& counters = use_.journal.counters;
  use_.reader.on_write_failed(entry);
  // WriteOutcome::failed, such as a timeout, says nothing about permissions, so the last result stays.
  if (outcome != WriteOutcome::failed)
    states_[entry].forbidden = kube::is_missing_permission(error) ? std::optional(error.detail) : std::nullopt;
  if (outcome == WriteOutcome::conflict) {
    ++counters.conflicts;
  } else if (sent.with_fields && may_be_about_fields(error)) {
    ++counters.failed_writes;
    states_[entry].refused = {error.detail, now.mono + refused_retry_delay};
    use_.journal.log(Journal::Level::warning, error.detail + "; grants continue without that status");
  } else if (outcome != WriteOutcome::gone) {
    use_.reader.back_off(entry, error, now);
  }
}

kube::MonoTime StatusWriter::next_write(const Entry& entry) const {
  return is_writing(entry) ? kube::MonoTime::max() : use_.reader.next_write(entry);
}

const std::optional<core::Ledger>& StatusWriter::own_ledger(const Entry& entry) const {
  static const std::optional<core::Ledger> none;
  const auto& status = states_[entry];
  return status.uid == entry.primitive->uid ? status.own_ledger : none;
}

}  // namespace konductor::engine
