#include "engine/status_writer.hpp"

#include "claims/turns.hpp"
#include "engine/write_outcome.hpp"
#include "kube/json_fields.hpp"
#include "model/apply_manifests.hpp"
#include "model/readiness.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <string>
#include <utility>

namespace konductor::runtime {
namespace {

using nlohmann::json;

constexpr auto refused_again = std::chrono::seconds{30};  // pause before a refused status is sent again
constexpr auto shortest_wait = std::chrono::milliseconds{5};

/// Adds a condition, and removes the earlier one of the same type.
void put(std::vector<PlanCondition>& conditions, PlanCondition condition) {
  std::erase_if(conditions, [&](const auto& other) { return other.type == condition.type; });
  conditions.push_back(std::move(condition));
}

/// Returns whether the API server may have refused the write because of the plugin's status fields. An error about the
/// ledger is not about them.
bool may_be_about_fields(const Error& error) {
  return error.code == Errc::invalid && error.detail.find("status.ledger") == std::string::npos;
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
std::optional<PlanCondition> why_none_selected(const KindContext& context, const Primitive& primitive) {
  const auto& refusal = context.namespaces.refusal();
  const bool selects = primitive.allowed.from == AllowedNamespaces::From::selector;
  if (refusal.empty() || !selects || !context.kind.offers_namespaces()) return std::nullopt;
  return PlanCondition{"Ready", ConditionStatus::false_, namespace_unknown,
                       "claims of other namespaces may never be served, because the operator cannot read the labels "
                       "that spec.allowedNamespaces selects: " +
                           refusal + ". Run " + apply_manifests};
}

}  // namespace

StatusWriter::StatusWriter(KindContext& context, const ServingPolicy& policy)
    : context_(context),
      policy_(policy),
      keeps_ledger_(context.kind.mode == Mode::granted),
      serves_all_at_once_(context.kind.mode == Mode::counted) {}

bool StatusWriter::record(Entry& entry, const Ledger& ledger, const Decision& decision, Now now) {
  const auto& primitive = *entry.primitive;
  auto next = with_grants(ledger, decision, primitive.rv, context_.claims.of(entry.name));
  if (primitive.takes_turns && context_.kind.offers_fairness()) note_turns(next, ledger.last_token);
  Content content{.shown = shown_of(entry, next, decision, now), .grants = decision.grants, .covered = true};
  const auto& state = decision.plan.state;
  if (state && changes_state(primitive, *state)) content.state = NewState{*state, decision.now};
  const bool must = decision.grants > 0 || content.state;
  const auto& refused = entry.status.refused;
  if (refused && (must || now.mono < refused->try_again)) {
    leave_out_fields(content.shown, *refused);
    entry.wake_by(std::max(refused->try_again, now.mono + shortest_wait));
  } else {
    retract_refusal(content.shown, primitive);
  }
  write(entry, next, content, now);
  return content.state.has_value();
}

void StatusWriter::store_ledger(Entry& entry, const Ledger& ledger, Now now) {
  write(entry, ledger, {}, now);
}

void StatusWriter::refuse(Entry& entry, const Ledger& ledger, const Refusal& why, Now now) {
  const auto& primitive = *entry.primitive;
  Content content;
  content.shown.selector = scale_selector(context_.kind, entry.name);
  content.shown.conditions.push_back({"Ready", ConditionStatus::false_, why.reason, why.message});
  explain_readiness(content.shown, context_.kind, primitive, nullptr);
  const auto differs = difference(primitive, content.shown, now.server);
  if (!differs.urgent) return;
  if (primitive.ledger_error.empty() && entry.status.not_stored != primitive.uid)
    return write(entry, ledger, content, now);
  // A ledger that cannot be read or stored is left as it is, because a person has to look at it.
  const auto& quiet_until = entry.status.quiet_until;
  if (quiet_until && now.mono < *quiet_until) return entry.wake_by(*quiet_until);
  send(entry, nullptr, content, differs);
}

ShownStatus StatusWriter::shown_of(const Entry& entry, const Ledger& ledger, const Decision& decision, Now now) const {
  ShownStatus shown;
  shown.fields = decision.plan.status.value_or("{}");
  shown.selector = scale_selector(context_.kind, entry.name);
  shown.conditions = decision.plan.conditions;
  shown.events = decision.plan.events;
  if (decision.left_out > 0) {
    put(shown.conditions, {"Ready", ConditionStatus::false_, "TooManyClaims",
                           fmt::format("{} claims exceed the limit of {} and wait outside of the queue",
                                       decision.left_out, context_.settings.max_claims)});
  }
  const bool not_ready = std::ranges::any_of(shown.conditions, [](const auto& condition) {
    return condition.type == "Ready" && condition.status == ConditionStatus::false_;
  });
  if (!not_ready) {
    auto why = policy_.why_not_ready(entry, now);
    if (!why) why = why_none_selected(context_, *entry.primitive);
    if (why) put(shown.conditions, std::move(*why));
  }
  explain_readiness(shown, context_.kind, *entry.primitive, &decision.plan);
  policy_.show_holders(entry, ledger, shown);
  return shown;
}

void StatusWriter::write(Entry& entry, const Ledger& ledger, const Content& content, Now now) {
  const auto& primitive = *entry.primitive;
  auto& status = entry.status;
  const auto differs = difference(primitive, content.shown, now.server);
  const bool first_ledger = keeps_ledger_ && !primitive.ledger;
  const bool must = content.grants > 0 || content.state || first_ledger || status.not_stored == primitive.uid;
  if (differs.empty()) status.unshown_since.reset();
  if (!must && differs.empty()) {
    status.forbidden.clear();
    status.endless.end();
    auto& observed = context_.observed;
    if (content.covered && observed.forget_seen(entry.name, observed.moment())) entry.dirty = true;
    return;
  }
  if (!must && status.quiet_until && now.mono < *status.quiet_until) return entry.wake_by(*status.quiet_until);
  if (!status.unshown_since) status.unshown_since = now.mono;
  const auto at = differs.urgent ? status.urgent.next(now.mono) : show_at(entry);
  if (!must && now.mono < at) return entry.wake_by(at);
  if (!context_.outbox.has_room(Urgency::grant))
    return entry.wait_for_room(Urgency::grant, context_.outbox.more_room_at());
  status.last = now.mono;
  status.unshown_since.reset();
  if (!must && differs.urgent) status.urgent.reserve(now.mono);
  const bool changes = content.state || !differs.empty();
  if (changes && content.grants == 0 && status.endless.add(primitive.resource_version, now.mono)) {
    context_.journal.log(Journal::Level::warning,
                         about_endless_changes(entry.name, *differs.status, content.state.has_value()));
  }
  if (content.grants > 0) ++context_.journal.counters.records;
  send(entry, keeps_ledger_ ? &ledger : nullptr, content, differs);
}

/// Returns when a change may be written that affects neither the phase nor a condition. If one write serves all claims,
/// it should come after the last claim. So while claims keep coming, counts are written less often.
MonoTime StatusWriter::show_at(const Entry& entry) const {
  constexpr int most_intervals = 4;
  const auto interval = context_.settings.status_interval;
  const auto at = entry.status.last ? *entry.status.last + interval : MonoTime::min();
  if (!serves_all_at_once_) return at;
  return std::max(
      at, std::min(entry.decisions.last_claim + interval, *entry.status.unshown_since + most_intervals * interval));
}

void StatusWriter::send(Entry& entry, const Ledger* ledger, const Content& content, const StatusDifference& differs) {
  const auto& primitive = *entry.primitive;
  entry.requests.recording = true;
  InFlight about;
  about.what = Sent::record;
  about.primitive = entry.name;
  about.primitive_uid = primitive.uid;
  about.resource_version = primitive.resource_version;
  about.record = {ledger == nullptr ? std::nullopt : std::optional(*ledger),
                  content.covered,
                  context_.observed.moment(),
                  content.grants,
                  content.shown.fields != "{}",
                  content.shown.events};
  for (const auto& event : differs.events) about.announce.push_back({subject_of(context_.kind, primitive), event});
  context_.outbox.send(std::move(about), runtime::record(context_.kind, primitive, ledger,
                                                         content.state ? &*content.state : nullptr, differs));
}

std::shared_ptr<const json> StatusWriter::on_answer(Entry& entry, const InFlight& about,
                                                    const Result<kube::Response>& answer, Now now) {
  const auto name = kube::to_string(entry.name);
  const auto doing = "record on " + context_.kind.names.plural + " " + name;
  const auto object = kube::read_answer(answer, doing);
  entry.requests.recording = false;
  entry.dirty = true;
  if (!object) {
    on_failure(entry, about, object, now);
    return nullptr;
  }
  auto& status = entry.status;
  const auto again = now.mono + context_.settings.retry_most;
  entry.requests.retry = {};
  status.forbidden.clear();
  if (about.record.with_fields) status.refused.reset();
  const auto stored = parse_ledger(*object);
  if (about.record.ledger && (!stored || *stored != about.record.ledger)) {
    // The schema of the CRD drops the ledger, so limits would be exceeded. Nothing is granted until somebody has fixed
    // the schema.
    status.not_stored = about.primitive_uid;
    status.store_again = again;
    entry.view.own.reset();
    context_.journal.log(Journal::Level::error, name + ": " + ledger_not_stored());
    return std::make_shared<const json>(*object);
  }
  if (about.record.covered) context_.observed.forget_seen(entry.name, about.record.observed_at);
  context_.announcer.publish(entry.name, about.announce, now);
  if (entry.primitive) {
    const auto subject = subject_of(context_.kind, *entry.primitive);
    context_.announcer.publish_new(status.events, subject, about.record.events, now);
  }
  if (about.record.ledger) {
    status.not_stored.clear();
    entry.view.own = about.record.covered ? about.record.ledger : std::nullopt;
    context_.journal.counters.grants += about.record.grants;
  }
  const auto version = kube::text_at(*object, "metadata.resourceVersion");
  status.endless.on_stored(version);
  if (version == about.resource_version) {
    // The write changed nothing, although the status differed. The schema of the CRD drops these fields.
    status.quiet_until = again;
    status.endless.end();
    context_.journal.log(Journal::Level::warning, name +
                                                      ": the API server stored nothing of its status; check that the "
                                                      "CustomResourceDefinition is from this release");
  }
  return std::make_shared<const json>(*object);
}

void StatusWriter::on_failure(Entry& entry, const InFlight& about, const Result<json>& stored, Now now) {
  const auto& error = stored.error();
  const auto outcome = outcome_of(stored);
  auto& counters = context_.journal.counters;
  entry.requests.reread = true;
  if (outcome != WriteOutcome::failed)
    entry.status.forbidden = kube::is_missing_right(error) ? error.detail : std::string{};
  if (outcome == WriteOutcome::conflict) {
    ++counters.conflicts;
  } else if (about.record.with_fields && may_be_about_fields(error)) {
    ++counters.failed_writes;
    entry.status.refused = {error.detail, now.mono + refused_again};
    context_.journal.log(Journal::Level::warning, error.detail + "; grants go on without that status");
  } else if (outcome != WriteOutcome::gone) {
    context_.back_off(entry.requests.retry, error, now);
  }
}

}  // namespace konductor::runtime
