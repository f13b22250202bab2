#include "operator/engine/kind_machine.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"
#include "operator/engine/kind_machine_impl.hpp"
#include "operator/policies/counted_policy.hpp"
#include "operator/policies/granted_policy.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <set>
#include <string>
#include <utility>

namespace konductor::engine {
namespace {

constexpr auto catching_up_time = std::chrono::seconds{1};

std::uint64_t rv_of(const kube::ViewEvent& event) {
  return kube::parse_resource_version(event.resource_version).value_or(0);
}

std::uint64_t count_unattended(const core::ClaimIndex& claims) {
  const auto is_unattended = [](const core::KnownClaim* known) {
    return core::holds(known->claim.status.phase) && !known->notes.liveness.problem.empty() &&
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
                                                               withholding_, expired_, reader_, decider_, status_,
                                                               writer_, outbox_, journal_, back_off_});
  }
  return std::make_unique<CountedPolicy>(CountedPolicy::Uses{kind_, settings_, claims_, primitives_, terms_,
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
  auto& claims = claims_;
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin: claim_list_.emplace(); break;
    case kube::ViewEvent::Kind::apply:
    case kube::ViewEvent::Kind::remove: {
      auto claim = fields_.parse_claim(*event.object, now.mono);
      if (!claim) {
        journal_.log(Journal::Level::warning, "left out: " + claim.error().detail);
        if (!claim_list_) claims.progress(rv_of(event));
      } else if (event.kind == kube::ViewEvent::Kind::remove) {
        recorder_.remove(*claim, now.server);
        note(claims.remove(*claim), now);
      } else if (claim_list_) {
        claim_list_->add(std::move(*claim), claims);
      } else {
        note(claims.apply(std::move(*claim)), now);
      }
      break;
    }
    case kube::ViewEvent::Kind::synced:
      std::exchange(claim_list_, std::nullopt)
          .value_or(ClaimList{})
          .apply_to(claims, rv_of(event), [&](const core::ClaimView::Change& change) { note(change, now); });
      recorder_.end_list();
      primitives_.wake_all();
      break;
    case kube::ViewEvent::Kind::progress: claims.progress(rv_of(event)); break;
    case kube::ViewEvent::Kind::failed: claim_list_.reset(); break;
  }
  // Each event makes the view of the claims newer. So primitives that wait for a newer view have a turn, even if their
  // own claims did not change.
  primitives_.turns().on_newer_view();
}

/// Gives a turn to the primitives and claims that this change of the claims concerns.
void KindMachine::Impl::note(const core::ClaimView::Change& change, kube::Now now) {
  for (const auto& uid : change.gone) {
    recorder_.lose(uid, now.server);
    pods_.forget_claim(uid);
    expired_.forget_claim(uid);
    statistics_.forget_claim(uid, now.server);
  }
  if (change.applied != nullptr) {
    const core::Claim* claim = &change.applied->claim;
    recorder_.put(*claim, now.server);
    auto& notes = change.applied->notes;
    const bool is_new = notes.stamp.empty();
    if (is_new) notes.first_seen = now.mono;
    if (core::was_granted_since(notes.stamp, *claim)) notes.liveness.known = true;  // its Pod was running a moment ago
    if (core::restarts_clock(notes.stamp, *claim, notes.seen.revoking)) {
      notes.stamp = core::clock_stamp(*claim);
      notes.seen.stamp = now.mono;
    }
    notes.seen.revoking = claim->status.phase == core::Phase::revoking;
    pods_.refer(claim->spec.pod_uid, claim->metadata.uid);
    statistics_.put(*claim, pods_.state(claim->spec.pod_uid), now.server);
    auto& of = primitives_.entry(claim->spec.primitive);
    of.last_claim = now.mono;
    of.due.add(*change.applied, now.mono);
  }
  for (const auto& name : change.primitives) primitives_.entry(name).on_news();
}

void KindMachine::Impl::on_pod(const kube::ViewEvent& event, kube::Now now) {
  auto& pods = pods_;
  const auto uid = event.object ? kube::text_at(*event.object, "metadata.uid") : std::string{};
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin: pods.begin(); break;
    case kube::ViewEvent::Kind::apply:
      if (pods.apply(uid, rv_of(event)) && pods.is_named(uid)) review_claims_of_pod(uid, now);
      break;
    case kube::ViewEvent::Kind::remove:
      pods.remove(uid, rv_of(event));
      review_claims_of_pod(uid, now);
      break;
    case kube::ViewEvent::Kind::synced:
      pods.finish_list(rv_of(event));
      for (auto& [name, known] : primitives_.touch_all()) known.review();
      break;
    case kube::ViewEvent::Kind::progress: pods.progress(rv_of(event)); break;
    case kube::ViewEvent::Kind::failed: break;
  }
}

void KindMachine::Impl::review_claims_of_pod(const std::string& uid, kube::Now now) {
  for (auto* known : claims_.of_pod(uid)) {
    primitives_.entry(known->claim.spec.primitive).look_at(*known, now.mono);
  }
}

/// Looks again at the claims and primitives of the namespaces that have other labels now, if they ask or see objects of
/// other namespaces.
void KindMachine::Impl::on_namespace(const kube::ViewEvent& event, kube::Now now) {
  const auto refusal = namespaces_.refusal();
  const auto changed = namespaces_.on_event(event);
  if (refusal != namespaces_.refusal()) primitives_.wake_all();
  for (const auto& ns : changed) {
    primitives_.look_again(observed_.on_namespace(ns));
    for (auto* known : claims_.crossing_from(ns)) {
      if (known->claim.status.phase == core::Phase::pending) claims_.open(*known);
      primitives_.entry(known->claim.spec.primitive).look_at(*known, now.mono);
    }
  }
}

bool KindMachine::Impl::on_observed(const core::WatchTarget& target, const kube::ViewEvent& event) {
  const auto affected = observed_.on_event(target, event);
  primitives_.look_again(affected);
  return !affected.empty() || event.kind != kube::ViewEvent::Kind::apply;  // other events can start and end watches
}

void KindMachine::Impl::on_types(const Result<core::ObservedView::Types>& types) {
  primitives_.look_again(observed_.on_types(types));
}

void KindMachine::Impl::on_schemas(const core::KindSchemas& schemas, kube::MonoTime asked) {
  if (!claim_list_) fields_.forget_gone_claims();
  for (const auto& name : fields_.on_schemas(schemas, asked)) primitives_.entry(name).on_news();
}

void KindMachine::Impl::lead(bool leading, kube::Now now) {
  const bool begins = leading && !leading_;
  if (begins) led_since_ = now.mono;
  leading_ = leading;
  statistics_.lead(leading);
  for (auto& [name, known] : primitives_.touch_all()) {
    known.review();
    if (!begins) continue;
    known.stall.stop();
    status_.forget_refusal(known);
    for (auto* claim : claims_.of(name)) claim->notes.liveness.forget_result();
  }
}

// A round of work

bool KindMachine::Impl::synced() const {
  if (!primitives_.is_synced()) return false;
  return kind_.mode == core::Mode::observed || (claims_.is_synced() && pods_.is_synced());
}

std::vector<Outgoing> KindMachine::Impl::work(kube::Now now) {
  if (kind_.mode == core::Mode::granted && withholding_.announce(now)) {
    const auto time = std::chrono::duration_cast<std::chrono::seconds>(settings_.withhold_grants);
    journal_.log(Journal::Level::warning,
                 withholding_.announced() ? fmt::format("nothing is granted for {} s after this start", time.count())
                                          : "grants are no longer withheld");
  }
  auto& outbox = outbox_;
  const auto caught_up = led_since_ + catching_up_time;
  outbox.begin_round(now.mono, leading_ && now.mono < caught_up ? std::optional(caught_up) : std::nullopt);
  if (!leading_ && synced())
    decider_.observe_as_standby([&](const Entry& entry) { return policy_->preview(entry, now); }, now);
  if (leading_ && !outbox.paused_until() && synced()) {
    primitives_.turns().run_round(outbox, now.mono, [&](Entry& entry) {
      if (entry.begin_turn(claims_, outbox, now.mono)) reconcile(entry, now);
      report_stall(entry, now);
    });
  } else if (leading_ && !outbox.paused_until()) {
    for (auto& [name, entry] : primitives_.touch_all()) {
      expect_decision(entry, now);
      report_stall(entry, now);
    }
  }
  drop_unused();
  return outbox.take();
}

void KindMachine::Impl::reconcile(Entry& entry, kube::Now now) {
  keeper_.keep(entry, now);
  if (entry.is_served()) {
    claims_.set_default_priority(entry.name, core::default_priority(kind_, *entry.primitive));
    decider_.reserve(entry, now.mono);
  } else {
    decider_.retire(entry);
  }
  expect_decision(entry, now);
  policy_->serve(entry, now);
}

void KindMachine::Impl::drop_unused() {
  const auto has_request = [this](const Entry& entry) { return status_.is_writing(entry) || reader_.is_asking(entry); };
  for (const auto& name : primitives_.drop_unused(has_request)) {
    reader_.forget(name);
    status_.forget(name);
    fields_.forget(name);
    decider_.forget(name);
    policy_->forget(name);
    access_.forget(name);
  }
}

std::optional<kube::MonoTime> KindMachine::Impl::wake_at() const {
  auto earliest = withholding_.announced() ? withholding_.end() : kube::MonoTime::max();
  if (leading_) {
    if (const auto until = outbox_.paused_until()) return until;
    if (synced()) {
      earliest = std::min(earliest, primitives_.turns().next_deadline());
    } else {
      for (const auto& [name, known] : primitives_.entries()) earliest = std::min(earliest, known.stall.deadline());
    }
  }
  return earliest == kube::MonoTime::max() ? std::nullopt : std::optional(earliest);
}

KindMachine::Counters KindMachine::Impl::counters() const {
  auto result = journal_.counters;
  result.claims = claims_.size();
  result.in_flight = outbox_.in_flight();
  result.throttled = outbox_.throttled();
  result.withholds_grants = withholding_.announced().has_value();
  std::set<std::string> unwritable;
  for (const auto& [name, known] : primitives_.entries()) {
    if (known.primitive) ++result.primitives;
    result.quarantined = result.quarantined || decider_.is_quarantined(known);
    if (!leading_) continue;
    const auto& counts = decider_.counts(known);
    result.holding += counts.holding;
    result.waiting += counts.waiting;
    result.unattended += count_unattended(claims_.index(name));
    if (!missing_right_for(known).empty()) unwritable.insert(name.ns);
  }
  result.unwritable_namespaces = unwritable.size();
  return result;
}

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
void KindMachine::on_schemas(const core::KindSchemas& schemas, kube::MonoTime asked) {
  impl_->on_schemas(schemas, asked);
}
bool KindMachine::begin_schema_read(kube::MonoTime now) {
  return impl_->begin_schema_read(now);
}
void KindMachine::on_response(std::uint64_t id, const Result<kube::Response>& answer, kube::Now now) {
  impl_->on_response(id, answer, now);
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
std::string KindMachine::missing_permission() const {
  return impl_->missing_permission();
}
const Statistics& KindMachine::statistics() const {
  return impl_->statistics();
}

core::ObservedView::Settings KindMachine::Impl::observed_settings() const {
  core::ObservedView::Settings view;
  view.watches = settings_.watches;
  view.last_states = kind_.min_host_minor >= 1;
  view.rbac_hint = settings_.rbac_hint;
  view.scope.shared = &shared_;
  view.scope.cluster_types = settings_.cluster_types;
  view.kinds = settings_.kinds;
  return view;
}

}  // namespace konductor::engine
