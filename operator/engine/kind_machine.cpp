#include "operator/engine/kind_machine.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"
#include "operator/engine/kind_machine_impl.hpp"
#include "operator/policies/counted_policy.hpp"
#include "operator/policies/granted_policy.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::engine {
namespace {

/// For this long after a takeover, the ends of claims may use all request slots.
constexpr auto catch_up_time = std::chrono::seconds{1};

std::uint64_t rv_of(const kube::ViewEvent& event) {
  return kube::parse_resource_version(event.resource_version).value_or(0);
}

/// Counts the holders with lifetime UntilReleased that their controller no longer renews.
std::uint64_t count_unattended(const core::ClaimIndex& claims) {
  const auto is_unattended = [](const core::KnownClaim* known) {
    return core::holds(known->claim.status.phase) && known->notes.liveness.problem &&
           core::lifetime_of(known->claim, core::ClaimLifetime::unspecified) == core::ClaimLifetime::until_released;
  };
  return static_cast<std::uint64_t>(std::ranges::count_if(claims.open_claims(), is_unattended));
}

}  // namespace

KindMachine::Impl::Impl(core::KindDeclaration kind, KindSettings settings)
    : kind_(std::move(kind)), settings_(std::move(settings)) {}

std::unique_ptr<ServingPolicy> KindMachine::Impl::make_policy() {
  if (kind_.mode == core::Mode::granted) {
    return std::make_unique<GrantedPolicy>(GrantedPolicy::Uses{kind_, settings_, claims_, primitives_, terms_,
                                                               withholding_, expired_, failures_, reader_, decider_,
                                                               status_, writer_, outbox_, journal_, back_off_});
  }
  return std::make_unique<CountedPolicy>(CountedPolicy::Uses{kind_, settings_, claims_, primitives_, pods_, terms_,
                                                             statistics_, led_since_, reader_, decider_, status_,
                                                             writer_, outbox_, journal_, back_off_});
}

// Events of the watches

void KindMachine::Impl::on_primitive(const kube::ViewEvent& event, kube::Now now) {
  withholding_.start(now.mono);
  primitives_.on_event(event);
  recorder_.on_primitive(event, now.server);
}

void KindMachine::Impl::on_claim(const kube::ViewEvent& event, kube::Now now) {
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin: claim_list_.emplace(); break;
    case kube::ViewEvent::Kind::apply:
    case kube::ViewEvent::Kind::remove: {
      auto claim = fields_.parse_claim(*event.object, now.mono);
      if (!claim) {
        journal_.log(Journal::Level::warning, "left out: " + claim.error().detail);
        // The view has still seen this resourceVersion. But during a list, the view advances only at `synced`.
        if (!claim_list_) claims_.progress(rv_of(event));
      } else if (event.kind == kube::ViewEvent::Kind::remove) {
        on_claim_deleted(*claim, now);
      } else if (claim_list_) {
        claim_list_->add(std::move(*claim), claims_);
      } else {
        on_claim_change(claims_.apply(std::move(*claim)), now);
      }
      break;
    }
    case kube::ViewEvent::Kind::synced: {
      ClaimList list = std::exchange(claim_list_, std::nullopt).value_or(ClaimList{});
      const auto on_change = [&](const core::ClaimView::Change& change) { on_claim_change(change, now); };
      std::move(list).apply_to(claims_, rv_of(event), on_change);
      recorder_.end_list();
      primitives_.enqueue_all();
      break;
    }
    case kube::ViewEvent::Kind::progress: claims_.progress(rv_of(event)); break;
    case kube::ViewEvent::Kind::failed: claim_list_.reset(); break;
  }
  // Each event advances the view's resourceVersion, which even primitives without a changed claim may wait for.
  primitives_.queue().on_newer_view();
}

void KindMachine::Impl::on_claim_deleted(const core::Claim& claim, kube::Now now) {
  // The garbage collector deletes the claims of a deleted Pod, which says nothing about their work.
  const bool may_be_collected = claim.spec.outcome.empty() && pods_.was_deleted_while_running(claim.spec.pod_uid);
  const auto result = may_be_collected ? core::WorkResult::unknown : core::result_of_deletion(claim);
  if (result == core::WorkResult::succeeded && claim.spec.outcome.empty())
    failures_.note_success(primitives_.entry(claim.spec.primitive), claim.metadata.rv);
  recorder_.remove(claim, now.server, result);
  on_claim_change(claims_.remove(claim), now);
}

void KindMachine::Impl::on_claim_change(const core::ClaimView::Change& change, kube::Now now) {
  for (const auto& uid : change.gone) {
    recorder_.mark_gone(uid, now.server);
    pods_.forget_claim(uid);
    expired_.forget_claim(uid);
    statistics_.forget_claim(uid, now.server);
  }
  if (change.applied != nullptr) {
    const core::Claim* claim = &change.applied->claim;
    recorder_.put(*claim, now.server);
    auto& notes = change.applied->notes;
    // Restart the claim's TTL on this process's own clock if the claim is new, or was reserved, granted, renewed or
    // ended.
    const bool is_new = notes.stamp.empty();
    if (is_new) notes.first_seen = now.mono;
    if (core::was_granted_since(notes.stamp, *claim)) notes.liveness.known = true;  // its Pod was running a moment ago
    if (core::restarts_clock(notes.stamp, *claim, notes.seen.revoking)) {
      notes.seen.unconfirmed = core::is_unconfirmed_grant(notes.stamp, *claim);
      notes.stamp = core::clock_stamp(*claim);
      notes.seen.stamp = now.mono;
    }
    notes.seen.revoking = claim->status.phase == core::Phase::revoking;
    pods_.refer(claim->spec.pod_uid, claim->metadata.uid);
    statistics_.put(*claim, pods_.state(claim->spec.pod_uid), now.server);
    auto& entry = primitives_.entry(claim->spec.primitive);
    entry.last_claim_change = now.mono;
    entry.due.add(*change.applied, now.mono);
  }
  for (const auto& name : change.primitives) primitives_.entry(name).on_input_change();
}

void KindMachine::Impl::on_pod(const kube::ViewEvent& event, kube::Now now) {
  const auto uid = event.object ? kube::text_at(*event.object, "metadata.uid") : std::string{};
  const bool is_terminating = event.object && !kube::text_at(*event.object, "metadata.deletionTimestamp").empty();
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin: pods_.begin(); break;
    case kube::ViewEvent::Kind::apply:
      if (const bool has_changed = pods_.apply(uid, rv_of(event), is_terminating);
          has_changed && pods_.is_referenced(uid))
        enqueue_claims_of_pod(uid, now);
      break;
    case kube::ViewEvent::Kind::remove:
      pods_.remove(uid, rv_of(event), is_terminating);
      enqueue_claims_of_pod(uid, now);
      break;
    case kube::ViewEvent::Kind::synced:
      pods_.finish_list(rv_of(event));
      for (auto& [name, entry] : primitives_.touch_all()) entry.resync();
      break;
    case kube::ViewEvent::Kind::progress: pods_.progress(rv_of(event)); break;
    case kube::ViewEvent::Kind::failed: break;
  }
}

void KindMachine::Impl::enqueue_claims_of_pod(const std::string& uid, kube::Now now) {
  for (auto* known : claims_.of_pod(uid))
    primitives_.entry(known->claim.spec.primitive).enqueue_claim(*known, now.mono);
}

/// If the labels of a namespace have changed, enqueues its claims and primitives that refer to other namespaces.
void KindMachine::Impl::on_namespace(const kube::ViewEvent& event, kube::Now now) {
  // Any primitive may be affected when the refusal of the watch of namespaces changes.
  const auto refusal = namespaces_.refusal();
  const auto changed = namespaces_.on_event(event);
  if (refusal != namespaces_.refusal()) primitives_.enqueue_all();
  for (const auto& ns : changed) {
    primitives_.enqueue_changed(observed_.on_namespace(ns));
    for (auto* known : claims_.crossing_from(ns)) {
      // The primitive may now admit the claim, or no longer admit it.
      if (known->claim.status.phase == core::Phase::pending) claims_.open(*known);
      primitives_.entry(known->claim.spec.primitive).enqueue_claim(*known, now.mono);
    }
  }
}

bool KindMachine::Impl::on_observed(const core::WatchTarget& target, const kube::ViewEvent& event) {
  const auto affected = observed_.on_event(target, event);
  primitives_.enqueue_changed(affected);
  return !affected.empty() || event.kind != kube::ViewEvent::Kind::apply;  // other events can start and end watches
}

void KindMachine::Impl::on_types(const Result<core::ObservedView::Types>& types) {
  primitives_.enqueue_changed(observed_.on_types(types));
}

void KindMachine::Impl::on_schemas(const core::KindSchemas& schemas, kube::MonoTime requested_at) {
  // During a list, `claims_` still lacks some claims, which would look as if they were gone.
  if (!claim_list_) fields_.forget_gone_claims();
  for (const auto& name : fields_.on_schemas(schemas, requested_at)) primitives_.entry(name).on_input_change();
}

/// A plugin asks for its next decision in the server's time, so a jump of that clock makes these timers wrong. The
/// deadlines of claims, such as TTLs, never depend on the server's time, and stay as they are.
bool KindMachine::Impl::on_time(kube::Now now) {
  if (!clock_jumps_.detect(now)) return false;
  withholding_.on_clock_jump(now);
  // A primitive that will never open or close again has no timer, but a clock that goes back can change its phase.
  const bool affects_all = kind_.closes || withholding_.active_until();
  bool has_enqueued = false;
  for (const auto& [name, entry] : primitives_.entries()) {
    if (!affects_all && !decider_.has_timer(entry)) continue;
    primitives_.entry(name).enqueue();
    has_enqueued = true;
  }
  if (has_enqueued && leading_)
    journal_.log(Journal::Level::info,
                 fmt::format("the API server's clock has jumped to {}, so the operator decides again",
                             kube::to_rfc3339(now.server)));
  return has_enqueued;
}

void KindMachine::Impl::lead(bool leading, kube::Now now) {
  const bool takes_over = leading && !leading_;
  if (takes_over) led_since_ = now.mono;
  leading_ = leading;
  statistics_.lead(leading);
  for (auto& [name, entry] : primitives_.touch_all()) {
    entry.resync();
    if (!takes_over) continue;
    // The stall timer, refused status writes and liveness checks may date from an earlier term as the leader.
    entry.stall.stop();
    status_.forget_refusal(entry);
    for (auto* claim : claims_.of(name)) claim->notes.liveness.forget_result();
  }
}

// A round of work

bool KindMachine::Impl::synced() const {
  if (!primitives_.is_synced()) return false;
  return kind_.mode == core::Mode::observed || (claims_.is_synced() && pods_.is_synced());
}

std::vector<Outgoing> KindMachine::Impl::work(kube::Now now) {
  on_time(now);  // the round must not set timers by an offset that the detector has not seen
  if (kind_.mode == core::Mode::granted && withholding_.update(now)) {
    if (withholding_.active_until()) {
      const auto time = std::chrono::duration_cast<std::chrono::seconds>(settings_.withhold_grants);
      journal_.log(Journal::Level::warning, fmt::format("nothing is granted for {} s after this start", time.count()));
    } else {
      journal_.log(Journal::Level::warning, "grants are no longer withheld");
    }
  }
  const auto caught_up = led_since_ + catch_up_time;
  const bool is_catching_up = leading_ && now.mono < caught_up;
  outbox_.begin_round(now.mono, is_catching_up ? std::optional(caught_up) : std::nullopt);
  // A standby only previews its decisions, to start the watches that it will need as the leader.
  if (!leading_ && synced())
    decider_.observe_as_standby([&](const Entry& entry) { return policy_->preview(entry, now); }, now);
  if (leading_ && !outbox_.paused_until() && synced()) {
    primitives_.queue().run_round(outbox_, now.mono, [&](Entry& entry) {
      if (entry.begin_reconcile(claims_, outbox_, now.mono)) reconcile(entry, now);
      report_stall(entry, now);
    });
  } else if (leading_ && !outbox_.paused_until()) {  // the lists are incomplete, so only report stalls
    for (auto& [name, entry] : primitives_.touch_all()) {
      expect_decision(entry, now);
      report_stall(entry, now);
    }
  }
  drop_unused();
  return outbox_.take();
}

void KindMachine::Impl::reconcile(Entry& entry, kube::Now now) {
  claim_reconciler_.reconcile_due_claims(entry, now);
  if (entry.is_live()) {
    claims_.set_default_priority(entry.name, core::default_priority(kind_, *entry.primitive));
    decider_.reserve_time(entry, now.mono);
  } else {
    decider_.on_primitive_gone(entry);
  }
  expect_decision(entry, now);
  policy_->serve(entry, now);
}

void KindMachine::Impl::drop_unused() {
  const auto has_request = [this](const Entry& entry) {
    return status_.is_writing(entry) || reader_.is_reading(entry);
  };
  for (const auto& name : primitives_.drop_unused(has_request)) {
    reader_.forget(name);
    status_.forget(name);
    fields_.forget(name);
    decider_.forget(name);
    policy_->forget(name);
    access_.forget(name);
    failures_.forget(name);
  }
}

std::optional<kube::MonoTime> KindMachine::Impl::wake_at() const {
  auto earliest = withholding_.active_until() ? withholding_.end() : kube::MonoTime::max();
  if (leading_) {
    // work() reconciles nothing during the pause, so earlier deadlines have to wait.
    if (const auto until = outbox_.paused_until()) return until;
    if (synced()) {
      earliest = std::min(earliest, primitives_.queue().next_deadline());
    } else {
      for (const auto& [name, entry] : primitives_.entries()) earliest = std::min(earliest, entry.stall.deadline());
    }
  }
  return earliest == kube::MonoTime::max() ? std::nullopt : std::optional(earliest);
}

KindMachine::Counters KindMachine::Impl::counters() const {
  auto result = journal_.counters;
  result.claims = claims_.size();
  result.in_flight = outbox_.in_flight();
  result.throttled = outbox_.throttled();
  result.withholds_grants = withholding_.active_until().has_value();
  std::set<std::string> unwritable;
  for (const auto& [name, entry] : primitives_.entries()) {
    if (entry.primitive) ++result.primitives;
    result.quarantined = result.quarantined || decider_.is_quarantined(entry);
    if (!leading_) continue;
    const auto& counts = decider_.counts(entry);
    result.holding += counts.holding;
    result.waiting += counts.waiting;
    result.unattended += count_unattended(claims_.index(name));
    if (find_missing_permission_for(entry)) unwritable.insert(name.ns);
  }
  result.unwritable_namespaces = unwritable.size();
  return result;
}

// The public functions, which forward to Impl

KindMachine::KindMachine(core::KindDeclaration kind, KindSettings settings)
    : impl_(std::make_unique<Impl>(std::move(kind), std::move(settings))) {}
KindMachine::~KindMachine() = default;
KindMachine::KindMachine(KindMachine&&) noexcept = default;
KindMachine& KindMachine::operator=(KindMachine&&) noexcept = default;
void KindMachine::on_primitive(const kube::ViewEvent& event, kube::Now now) {
  impl_->on_primitive(event, now);
}
void KindMachine::on_claim(const kube::ViewEvent& event, kube::Now now) {
  impl_->on_claim(event, now);
}
void KindMachine::on_pod(const kube::ViewEvent& event, kube::Now now) {
  impl_->on_pod(event, now);
}
void KindMachine::on_namespace(const kube::ViewEvent& event, kube::Now now) {
  impl_->on_namespace(event, now);
}
bool KindMachine::on_observed(const core::WatchTarget& target, const kube::ViewEvent& event, kube::Now /*now*/) {
  return impl_->on_observed(target, event);
}
void KindMachine::on_types(const Result<core::ObservedView::Types>& types) {
  impl_->on_types(types);
}
void KindMachine::on_schemas(const core::KindSchemas& schemas, kube::MonoTime requested_at) {
  impl_->on_schemas(schemas, requested_at);
}
bool KindMachine::begin_schema_read(kube::MonoTime now) {
  return impl_->begin_schema_read(now);
}
void KindMachine::on_response(std::uint64_t id, const Result<kube::Response>& response, kube::Now now) {
  impl_->on_response(id, response, now);
}
bool KindMachine::on_time(kube::Now now) {
  return impl_->on_time(now);
}
void KindMachine::lead(bool leading, kube::Now now) {
  impl_->lead(leading, now);
}
std::vector<Outgoing> KindMachine::work(kube::Now now) {
  return impl_->work(now);
}
std::optional<kube::MonoTime> KindMachine::wake_at() const {
  return impl_->wake_at();
}
const std::set<core::WatchTarget>& KindMachine::watch_targets() const {
  return impl_->observed().targets();
}
bool KindMachine::seeks_types() const {
  return impl_->observed().seeks_types();
}
bool KindMachine::synced() const {
  return impl_->synced();
}
const core::KindDeclaration& KindMachine::kind() const {
  return impl_->kind();
}
std::vector<KindMachine::LogLine> KindMachine::take_log() {
  return impl_->take_log();
}
std::vector<HistoryEntry> KindMachine::take_history() {
  return impl_->take_history();
}
bool KindMachine::has_objects() const {
  return impl_->has_objects();
}
KindMachine::Counters KindMachine::counters() const {
  return impl_->counters();
}
std::optional<std::string> KindMachine::find_missing_permission() const {
  return impl_->find_missing_permission();
}
const Statistics& KindMachine::statistics() const {
  return impl_->statistics();
}

core::ObservedView::Settings KindMachine::Impl::observed_settings() const {
  core::ObservedView::Settings view;
  view.watches = settings_.watches;
  view.last_states = kind_.min_host_minor >= 1;  // plugins for ABI 1.0 do not expect deleted objects
  view.rbac_hint = settings_.rbac_hint;
  view.scope.shared = &shared_;
  view.scope.cluster_types = settings_.cluster_types;
  view.kinds = settings_.kinds;
  return view;
}

}  // namespace konductor::engine
