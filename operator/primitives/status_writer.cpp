#include "operator/primitives/status_writer.hpp"

#include "core/decision/problems.hpp"
#include "core/model/apply_manifests.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "operator/primitives/write_outcome.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <string>
#include <utility>

namespace konductor::engine {
namespace {

using nlohmann::json;

constexpr auto refused_again = std::chrono::seconds{30};  // pause before a refused status is sent again
constexpr auto shortest_wait = std::chrono::milliseconds{5};

/// Adds a condition, and removes the earlier one of the same type.
void put(std::vector<core::PlanCondition>& conditions, core::PlanCondition condition) {
  std::erase_if(conditions, [&](const auto& other) { return other.type == condition.type; });
  conditions.push_back(std::move(condition));
}

bool is_final(const core::ShownStatus& shown, const core::WaitDeclaration& wait) {
  const std::string phase = kube::text_at(json::parse(shown.fields, nullptr, false), "phase");
  return !phase.empty() && (phase == wait.open_phase || phase == wait.failed_phase);
}

/// Returns whether the API server may have refused the write because of the plugin's status fields. An error about the
/// ledger is not about them.
bool may_be_about_fields(const Error& error) {
  return error.code == Errc::invalid && !kube::is_about_field(error, "status.ledger");
}

/// Says that the status of this primitive never comes to rest, and names the fields that the last write changes.
std::string about_endless_changes(const kube::NamespacedName& primitive, const json& changed, bool changes_state) {
  std::string fields = changes_state ? "status.state" : "";
  for (const auto& [key, value] : changed.items()) fields += (fields.empty() ? "status." : ", status.") + key;
  return kube::to_string(primitive) + ": each write of its status leads to a decision that changes " + fields +
         " again, although its spec and its claims stay the same. Correct the plugin: it should write when something "
         "ends, and not how long it still takes";
}

/// Returns a condition if the primitive selects namespaces by labels that the operator may not read. It then serves
/// none of them.
std::optional<core::PlanCondition> why_none_selected(const core::KindDeclaration& kind,
                                                     const core::NamespaceView& namespaces,
                                                     const core::Primitive& primitive) {
  const auto& refusal = namespaces.refusal();
  const bool selects = primitive.allowed.from == core::AllowedNamespaces::From::selector;
  if (refusal.empty() || !selects || !kind.offers_namespaces()) return std::nullopt;
  return core::PlanCondition{
      "Ready", core::ConditionStatus::false_, core::namespace_unknown,
      "claims of other namespaces may never be served, because the operator cannot read the labels "
      "that spec.allowedNamespaces selects: " +
          refusal + ". Run " + core::apply_manifests};
}

}  // namespace

bool StatusWriter::record(Entry& entry, const core::Ledger* ledger, const core::Decision& decision,
                          core::ShownStatus shown, kube::Now now) {
  const auto& primitive = *entry.primitive;
  Content content{.shown = std::move(shown), .grants = decision.grants, .covered = true};
  const auto& state = decision.plan.state;
  if (state && core::changes_state(primitive, *state)) content.state = core::NewState{*state, decision.now};
  const bool must = decision.grants > 0 || content.state;
  // Events follow a write. But the holder that they are about ends now, perhaps without any.
  if (!must && std::ranges::count(decision.plan.verdicts, core::VerdictKind::finish, &core::Verdict::kind) > 0)
    use_.announcer.publish_new(states_[entry].events, subject_of(use_.kind, primitive), content.shown.events, now);
  const auto& refused = states_[entry].refused;
  if (refused && (must || now.mono < refused->try_again)) {
    core::leave_out_fields(content.shown, *refused);
    entry.wake_by(std::max(refused->try_again, now.mono + shortest_wait));
  } else {
    core::retract_refusal(content.shown, primitive);
  }
  core::show_problem(content.shown, use_.kind, primitive);
  write(entry, ledger, content, now);
  if (!is_writing(entry)) entry.stall.stop();
  return content.state.has_value();
}

void StatusWriter::store_ledger(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  write(entry, &ledger, {}, now);
}

void StatusWriter::replace_ledger(const Entry& entry, const core::Ledger& ledger, core::PlanEvent event) {
  use_.journal.log(Journal::Level::warning, kube::to_string(entry.name) + ": " + event.message);
  core::StatusDifference differs;
  differs.events.push_back(std::move(event));
  send(entry, &ledger, {}, differs);
}

void StatusWriter::refuse(Entry& entry, const core::Ledger* ledger, const Refusal& why, kube::Now now) {
  const auto& primitive = *entry.primitive;
  Content content;
  content.shown.selector = core::scale_selector(use_.kind, entry.name);
  content.shown.conditions.push_back({"Ready", core::ConditionStatus::false_, why.reason, why.message});
  core::explain_readiness(content.shown, use_.kind, primitive, nullptr);
  const auto differs = core::difference(primitive, content.shown, now.server);
  if (!differs.is_important) return entry.stall.stop();
  if (primitive.ledger_error.empty() && !is_ledger_dropped(entry)) return write(entry, ledger, content, now);
  // A ledger that cannot be read or stored is left as it is, because a person has to look at it.
  const auto& quiet_until = states_[entry].quiet_until;
  if (quiet_until && now.mono < *quiet_until) return entry.wake_by(*quiet_until);
  send(entry, nullptr, content, differs);
}

core::ShownStatus StatusWriter::shown_of(const Entry& entry, const core::Decision& decision,
                                         std::optional<core::PlanCondition> not_ready) const {
  core::ShownStatus shown;
  shown.fields = decision.plan.status.value_or("{}");
  shown.selector = core::scale_selector(use_.kind, entry.name);
  shown.conditions = decision.plan.conditions;
  shown.events = decision.plan.events;
  if (decision.left_out > 0) {
    put(shown.conditions, {"Ready", core::ConditionStatus::false_, "TooManyClaims",
                           fmt::format("{} claims exceed the limit of {} and wait outside of the queue",
                                       decision.left_out, use_.settings.max_claims)});
  }
  // The plugin knows only that it sees nothing, and not which limit is the cause.
  if (const auto limit = use_.observed.why_limited(entry.name); limit && !is_final(shown, use_.kind.wait)) {
    put(shown.conditions, *limit);
    put(shown.conditions, {"Stalled", core::ConditionStatus::true_, limit->reason, limit->message});
  }
  const bool is_explained = std::ranges::any_of(shown.conditions, [](const auto& condition) {
    return condition.type == "Ready" && condition.status == core::ConditionStatus::false_;
  });
  if (!is_explained) {
    if (!not_ready) not_ready = why_none_selected(use_.kind, use_.namespaces, *entry.primitive);
    if (not_ready) put(shown.conditions, std::move(*not_ready));
  }
  core::explain_readiness(shown, use_.kind, *entry.primitive, &decision.plan);
  return shown;
}

void StatusWriter::write(Entry& entry, const core::Ledger* ledger, const Content& content, kube::Now now) {
  const auto& primitive = *entry.primitive;
  auto& status = states_[entry];
  const auto differs = core::difference(primitive, content.shown, now.server);
  const bool first_ledger = ledger != nullptr && !primitive.ledger;
  const bool must = content.grants > 0 || content.state || first_ledger || status.not_stored == primitive.uid;
  if (differs.empty()) status.unshown_since.reset();
  if (!must && differs.empty()) {
    status.forbidden.clear();
    status.endless.end();
    auto& observed = use_.observed;
    if (content.covered && observed.forget_seen(entry.name, observed.moment())) entry.ask_for_turn();
    return;
  }
  if (!must && status.quiet_until && now.mono < *status.quiet_until) return entry.wake_by(*status.quiet_until);
  if (!status.unshown_since) status.unshown_since = now.mono;
  const auto at = differs.is_important ? status.urgent.next(now.mono) : show_at(entry);
  if (!must && now.mono < at) return entry.wake_by(at);
  if (!use_.outbox.has_room(Urgency::grant)) return entry.wait_for_room(Urgency::grant, use_.outbox.more_room_at());
  status.last = now.mono;
  status.unshown_since.reset();
  if (!must && differs.is_important) status.urgent.reserve(now.mono);
  if (std::exchange(status.news, entry.news()) != entry.news()) status.endless.end();
  const bool changes = content.state || !differs.empty();
  if (changes && content.grants == 0 && status.endless.add(primitive.resource_version, now.mono)) {
    use_.journal.log(Journal::Level::warning,
                     about_endless_changes(entry.name, *differs.status, content.state.has_value()));
  }
  if (content.grants > 0) ++use_.journal.counters.records;
  send(entry, ledger, content, differs);
}

/// Returns when a change may be written that affects neither the phase nor a condition. If one write serves all claims,
/// it should come after the last claim. So while claims keep coming, counts are written less often.
kube::MonoTime StatusWriter::show_at(const Entry& entry) const {
  constexpr int most_intervals = 4;
  const auto interval = use_.settings.status_interval;
  const auto at = states_[entry].last ? *states_[entry].last + interval : kube::MonoTime::min();
  if (use_.kind.mode != core::Mode::counted) return at;
  return std::max(at, std::min(entry.last_claim + interval, *states_[entry].unshown_since + most_intervals * interval));
}

void StatusWriter::send(const Entry& entry, const core::Ledger* ledger, const Content& content,
                        const core::StatusDifference& differs) {
  const auto& primitive = *entry.primitive;
  states_[entry].writing = true;
  SentRecord about{.primitive = entry.name,
                   .primitive_uid = primitive.uid,
                   .resource_version = primitive.resource_version,
                   .ledger = ledger == nullptr ? std::nullopt : std::optional(*ledger),
                   .covered = content.covered,
                   .observed_at = use_.observed.moment(),
                   .grants = content.grants,
                   .with_fields = content.shown.fields != "{}",
                   .events = content.shown.events,
                   .announce = {}};
  for (const auto& event : differs.events) about.announce.push_back({subject_of(use_.kind, primitive), event});
  use_.outbox.send(std::move(about),
                   core::record(use_.kind, primitive, ledger, content.state ? &*content.state : nullptr, differs));
}

std::shared_ptr<const json> StatusWriter::on_response(Entry& entry, const SentRecord& about,
                                                      const Result<kube::Response>& answer, kube::Now now) {
  const auto name = kube::to_string(entry.name);
  const auto doing = "record on " + use_.kind.names.plural + " " + name;
  const auto object = kube::parse_response(answer, doing);
  states_[entry].writing = false;
  entry.ask_for_turn();
  if (!object) {
    on_failure(entry, about, object, now);
    return nullptr;
  }
  auto& status = states_[entry];
  const auto again = now.mono + use_.settings.retry_max;
  use_.reader.on_stored(entry);
  entry.stall.stop();
  if (std::exchange(status.uid, about.primitive_uid) != about.primitive_uid) {
    status.own.reset();
    status.events.clear();
  }
  status.forbidden.clear();
  if (about.with_fields) status.refused.reset();
  const auto stored = core::parse_ledger(*object);
  if (about.ledger && (!stored || *stored != about.ledger)) {
    // The schema of the CRD drops the ledger, so limits would be exceeded. Nothing is granted until somebody has fixed
    // the schema.
    status.not_stored = about.primitive_uid;
    status.store_again = again;
    status.own.reset();
    use_.journal.log(Journal::Level::error, name + ": " + core::ledger_not_stored());
    return std::make_shared<const json>(*object);
  }
  if (about.covered) use_.observed.forget_seen(entry.name, about.observed_at);
  use_.announcer.publish(about.announce, now);
  if (entry.primitive) {
    const auto subject = subject_of(use_.kind, *entry.primitive);
    use_.announcer.publish_new(status.events, subject, about.events, now);
  }
  if (about.ledger) {
    status.not_stored.clear();
    status.own = about.covered ? about.ledger : std::nullopt;
    use_.journal.counters.grants += about.grants;
  }
  const auto version = kube::text_at(*object, "metadata.resourceVersion");
  status.endless.on_stored(version);
  if (version == about.resource_version) {
    // The write changed nothing, although the status differed. The schema of the CRD drops these fields.
    status.quiet_until = again;
    status.endless.end();
    use_.journal.log(Journal::Level::warning, name +
                                                  ": the API server stored nothing of its status; check that the "
                                                  "CustomResourceDefinition is from this release");
  }
  return std::make_shared<const json>(*object);
}

void StatusWriter::on_failure(const Entry& entry, const SentRecord& about, const Result<json>& stored, kube::Now now) {
  const auto& error = stored.error();
  const auto outcome = outcome_of(stored);
  auto& counters = use_.journal.counters;
  use_.reader.on_write_failed(entry);
  if (outcome != WriteOutcome::failed)
    states_[entry].forbidden = kube::is_missing_permission(error) ? error.detail : std::string{};
  if (outcome == WriteOutcome::conflict) {
    ++counters.conflicts;
  } else if (about.with_fields && may_be_about_fields(error)) {
    ++counters.failed_writes;
    states_[entry].refused = {error.detail, now.mono + refused_again};
    use_.journal.log(Journal::Level::warning, error.detail + "; grants go on without that status");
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
  return status.uid == entry.primitive->uid ? status.own : none;
}

}  // namespace konductor::engine
