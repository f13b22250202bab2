#include "operator/claims/statistics.hpp"

#include "core/decision/description.hpp"
#include "core/decision/expired_holder.hpp"
#include "core/decision/made_for_job.hpp"
#include "core/model/readiness.hpp"
#include "core/model/upkeep.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

// `sum_` is a running sum, so leave_sum() must precede each change of an object's limit or state, and join_sum() must
// follow it.

namespace konductor::engine {
namespace {

std::int64_t limit_of(const core::KindDeclaration& kind, const core::Primitive& primitive) {
  return kind.scales() ? kube::integer_at(*primitive.object, kind.scale.spec).value_or(0) : 0;
}

const ClaimTotals zero_totals;

bool names_kind(const core::DependencyStatus& dependency, const core::KindDeclaration& kind) {
  const std::string type = kube::in_lower_case(dependency.type);
  return (type == kind.names.singular || type == kind.names.plural) &&
         (dependency.group.empty() || dependency.group == kind.group);
}

}  // namespace

void Histogram::add(kube::Duration time) {
  time = std::max(time, kube::Duration{0});
  const auto fits = [time](double bound) { return std::chrono::duration<double>(time).count() <= bound; };
  ++counts.at(static_cast<std::size_t>(std::ranges::find_if(bounds, fits) - bounds.begin()));
  sum += time;
}

void Statistics::lead(bool leading) {
  if (leading && !leading_) {
    // The series restart at zero. Otherwise Prometheus would count the previous totals as an increase again.
    lead_serial_ = ++serial_;
    sum_totals_ = {};
    for (const auto& [name, object] : with_series_) *object->totals = {};
  }
  leading_ = leading;
}

void Statistics::put(const core::Primitive& primitive) {
  // A primitive that was created for one Job outlives the Job's wait. Only the Job controller can report on it.
  if (core::is_made_for_job(kind_, *primitive.object)) return remove(primitive.name);
  // These members do not affect the sum, so they are updated before the early return below.
  Object& object = objects_[primitive.name];
  object.stored = primitive.object;
  object.facts.reset();
  object.blockage = blockage_in_status(kind_, *primitive.object);
  object.holder_expired = core::says_true(primitive, core::holder_expired);
  const std::int64_t limit = limit_of(kind_, primitive);
  const bool open_or_failed = is_open_or_failed(kind_, *primitive.object);
  const auto closed = closed_since(kind_, primitive);
  const kube::WallTime counts_from = start_of_waits(object);
  // A summed object gets its own series when it changes, if the limit allows that by now.
  const bool gets_series = !object.totals && try_allot_series(primitive.name.ns);
  const bool is_unchanged = object.exists && object.gauges.limit == limit &&
                            object.is_open_or_failed == open_or_failed && object.closed_since == closed &&
                            object.gauges.counts_from == counts_from;
  if (is_unchanged && !gets_series) return;
  if (open_or_failed && !object.is_open_or_failed) count_opening(object);
  leave_sum(object);
  set_closed(object, closed);
  object.exists = true;
  object.is_open_or_failed = open_or_failed;
  object.gauges.limit = limit;
  object.gauges.counts_from = counts_from;
  if (gets_series) {
    object.totals = std::make_unique<ClaimTotals>();
    object.serial = ++serial_;
    with_series_.emplace(primitive.name, &object);
    ++series_by_namespace_[primitive.name.ns];
  }
  join_sum(object);
}

/// Returns whether another object of this namespace can have series. At the limit, a namespace below its share takes
/// the series from an object of the namespace that has the most.
bool Statistics::try_allot_series(const std::string& ns) {
  if (with_series_.size() < max_objects_) return true;
  const std::size_t share = max_objects_ / 50;  // each namespace is entitled to 2 % of the series
  const auto own = series_by_namespace_.find(ns);
  const std::size_t own_series = own == series_by_namespace_.end() ? 0 : own->second;
  if (own_series >= share) return false;
  const auto& [largest, count] =
      *std::ranges::max_element(series_by_namespace_, {}, [](const auto& item) { return item.second; });
  if (count <= share) return false;
  // The map is sorted by namespace, so an empty name finds the first object of the namespace `largest`.
  const auto first_of_largest = with_series_.lower_bound({largest, {}});
  auto& [name, object] = *objects_.find(first_of_largest->first);
  drop_series(name, object);
  join_sum(object);
  return true;
}

void Statistics::drop_series(const kube::NamespacedName& name, Object& object) {
  object.totals.reset();
  const bool had_series = with_series_.erase(name) > 0;
  if (!had_series) return;
  const std::size_t remaining = --series_by_namespace_.at(name.ns);
  if (remaining == 0) series_by_namespace_.erase(name.ns);
}

void Statistics::remove(const kube::NamespacedName& primitive) {
  const auto object = objects_.find(primitive);
  if (object == objects_.end()) return;
  leave_sum(object->second);
  drop_series(primitive, object->second);
  // The element stays while claims name the object. `is_open_or_failed` keeps its value, so blocked() does not report
  // the remaining claims of an object that had opened or failed.
  object->second.exists = false;
  object->second.gauges.counts_from = {};
  set_closed(object->second, std::nullopt);
  object->second.stored.reset();
  object->second.facts.reset();
  object->second.blockage.reset();
  drop_unused(object);
}

void Statistics::put(const core::Claim& claim, core::PodState pod, kube::WallTime now) {
  last_claim_event_ = now;
  const auto [at, is_new] = claims_.try_emplace(claim.metadata.uid);
  TrackedClaim& known = at->second;
  if (is_new) {
    known.object = objects_.try_emplace(claim.spec.primitive).first;
    ++known.object->second.claims;
  } else {
    count_transition(known, claim, pod, now);
    subtract(known);
  }
  const Stage before = std::exchange(known.stage, stage_of(claim));
  known.units = claim.status.held_units;
  // A claim that continues to wait keeps its `since`. The wait of an announced claim begins when it stops being
  // announced, and not at its request.
  if (known.stage != Stage::waits || before != Stage::waits) {
    const auto since = known.stage == Stage::holds ? claim.status.granted_time : claim.spec.requested_at;  // 0: unset
    const bool begins_to_wait = before == Stage::announced && known.stage == Stage::waits;
    known.since = since == 0 || begins_to_wait ? now : kube::WallTime{kube::Duration{since}};
  }
  add(known);
}

void Statistics::forget_claim(const std::string& uid, kube::WallTime now) {
  const auto found = claims_.find(uid);
  if (found == claims_.end()) return;
  TrackedClaim& known = found->second;
  const auto object = known.object;
  auto* totals = totals_of(object->second);
  // A holder that is deleted never shows a terminal phase, so count_transition() has not counted its time.
  if (known.stage == Stage::holds && totals != nullptr) totals->held.add(now - known.since);
  subtract(known);
  claims_.erase(found);
  --object->second.claims;
  drop_unused(object);
}

std::vector<ObjectMetrics> Statistics::object_metrics(kube::WallTime now, std::uint64_t scraped) const {
  std::vector<ObjectMetrics> all;
  if (!leading_) return all;
  const auto append = [&](const kube::NamespacedName* name, const Gauges& gauges, const ClaimTotals& totals,
                          bool none_waits) {
    const std::size_t waiting = none_waits ? 0 : gauges.waiting.size();
    const kube::Duration oldest_wait = none_waits ? kube::Duration{0} : gauges.oldest_wait(now);
    all.push_back({name, gauges.limit, gauges.in_use, waiting, oldest_wait, &totals});
  };
  all.reserve(with_series_.size() + 1);
  for (const auto& [name, object] : with_series_) {
    const bool is_new = std::max(object->serial, lead_serial_) > scraped;
    append(&name, object->gauges, is_new ? zero_totals : *object->totals, object->is_open_or_failed);
    if (const auto* facts = facts_of(*object, now)) all.back().usage = facts->usage;
    all.back().holder_expired = object->holder_expired ? 1 : 0;
  }
  if (!has_sum_) return all;
  append(/*name=*/nullptr, sum_, lead_serial_ > scraped ? zero_totals : sum_totals_, /*none_waits=*/false);
  for (const auto& [name, object] : objects_)
    if (object.holder_expired && is_summed(object)) ++all.back().holder_expired;
  return all;
}

std::vector<BlockedObject> Statistics::blocked(kube::WallTime now,
                                               const std::set<kube::NamespacedName>& unwritable) const {
  std::vector<BlockedObject> all;
  if (!leading_) return all;
  // Blocked objects beyond the limit of series are only counted, by cause and reason.
  std::map<std::pair<std::string_view, std::string>, std::size_t> unnamed;
  const auto append = [&](BlockedObject object) {
    if (all.size() < max_objects_) {
      all.push_back(std::move(object));
    } else {
      ++unnamed[{object.blockage.cause, object.blockage.reason}];
    }
  };
  std::set<kube::NamespacedName> unwritable_left = unwritable;
  for (const auto& known : objects_) {
    const auto& [name, object] = known;
    const bool is_unwritable = unwritable_left.erase(name) > 0;
    if (!object.exists && !object.is_open_or_failed && !object.gauges.waiting.empty()) {
      const auto cause = is_unwritable ? Blockage::cannot_write : Blockage::not_found;
      const Gauges& gauges = object.gauges;
      append({name, {cause}, /*objects=*/1, /*is_missing=*/true, gauges.waiting.size(), gauges.oldest_wait(now)});
    } else if (is_unwritable) {
      append({name, {Blockage::cannot_write}});  // its conditions may be out of date
    } else if (object.blockage) {
      append({name, *object.blockage});
    } else if (waits_for_closed_object(known, now)) {
      append({name, {Blockage::dependency}});
    }
  }
  // The remaining primitives were created for single Jobs, so `objects_` does not have them.
  for (const auto& name : unwritable_left) append({name, {Blockage::cannot_write}});
  for (const auto& [labels, count] : unnamed) all.push_back({{}, {labels.first, labels.second}, count});
  return all;
}

/// Returns null if the plugin fails.
const core::Facts* Statistics::facts_of(const Object& object, kube::WallTime now) const {
  auto& facts = object.facts;
  if (facts && (facts->changes_at == 0 || now.time_since_epoch().count() < facts->changes_at)) return facts.get();
  auto described = core::describe(kind_, object.stored, now);
  facts = described ? std::make_unique<core::Facts>(std::move(*described)) : nullptr;
  return facts.get();
}

/// Returns whether a closed object waits for another closed object of the same kind, according to the plugin's
/// description. The plugin is asked only about objects that have their own series.
bool Statistics::waits_for_closed_object(const Objects::value_type& object, kube::WallTime now) const {
  if (!object.second.closed_since || !object.second.totals) return false;
  const auto* facts = facts_of(object.second, now);
  if (facts == nullptr) return false;
  return std::ranges::any_of(facts->dependencies, [&](const core::DependencyStatus& dependency) {
    const bool is_unmet = dependency.progress == core::DependencyStatus::Progress::unmet;
    if (!is_unmet || !names_kind(dependency, kind_)) return false;
    const auto& ns = dependency.ns.empty() ? object.first.ns : dependency.ns;
    const auto other = objects_.find({ns, dependency.name});
    return other != objects_.end() && other->second.closed_since.has_value();
  });
}

void Statistics::count_opening(const Object& object) {
  auto* totals = totals_of(object);
  const auto opened = opened_at(kind_, *object.stored);
  if (totals == nullptr || !opened) return;
  for (const auto since : object.gauges.waiting) totals->waited.add(*opened - since);
}

/// A closed object of a kind without claims has no other waits, so clear() removes only the wait that stands for it.
void Statistics::set_closed(Object& object, std::optional<kube::WallTime> since) {
  if (object.closed_since) object.gauges.waiting.clear();
  object.closed_since = since;
  if (since) object.gauges.waiting.insert(*since);
}

kube::WallTime Statistics::start_of_waits(const Object& object) const {
  if (!kind_.closes) return {};
  if (kube::text_at(*object.stored, "status.phase") != kind_.wait.open_phase) return kube::WallTime::max();
  if (const auto opened = opened_at(kind_, *object.stored)) return *opened;
  // No condition has the time of the opening. But waiting claims are renewed, so the last of their events is recent.
  const bool was_open = object.exists && object.gauges.counts_from != kube::WallTime::max();
  return was_open ? object.gauges.counts_from : last_claim_event_;
}

Statistics::Stage Statistics::stage_of(const core::Claim& claim) const {
  if (core::holds(claim.status.phase)) return claim.status.held_units > 0 ? Stage::holds : Stage::ended;
  if (core::is_terminal(claim.status.phase) || claim.metadata.deleting) return Stage::ended;
  // The primitive is open for this claim, and the claim's owner waits only for another primitive.
  if (kind_.closes && claim.status.is_reserved) return Stage::announced;
  return claim.spec.intent == core::Intent::announce ? Stage::announced : Stage::waits;
}

kube::Duration Statistics::Gauges::oldest_wait(kube::WallTime now) const {
  return waiting.empty() ? kube::Duration{0} : now - std::min(now, delay_start(*waiting.begin()));
}

void Statistics::Gauges::add(const TrackedClaim& claim) {
  if (claim.stage == Stage::waits) waiting.insert(claim.since);
  if (claim.stage == Stage::holds) in_use += claim.units;
}

void Statistics::Gauges::subtract(const TrackedClaim& claim) {
  if (claim.stage == Stage::waits) waiting.erase(waiting.find(claim.since));
  if (claim.stage == Stage::holds) in_use -= claim.units;
}

/// The sum has no `counts_from` for each object, so the object's is applied here.
Statistics::TrackedClaim Statistics::as_summed(TrackedClaim claim) {
  claim.since = claim.object->second.gauges.delay_start(claim.since);
  return claim;
}

void Statistics::add(const TrackedClaim& claim) {
  Object& object = claim.object->second;
  object.gauges.add(claim);
  if (is_summed(object)) sum_.add(as_summed(claim));
}

void Statistics::subtract(const TrackedClaim& claim) {
  Object& object = claim.object->second;
  object.gauges.subtract(claim);
  if (is_summed(object)) sum_.subtract(as_summed(claim));
}

void Statistics::count_transition(const TrackedClaim& before, const core::Claim& claim, core::PodState pod,
                                  kube::WallTime now) {
  auto* totals = totals_of(before.object->second);
  // A claim that had already ended was counted at that time.
  if (totals == nullptr || before.stage == Stage::ended) return;
  if (before.stage != Stage::holds && core::holds(claim.status.phase)) {
    ++totals->grants;
    totals->waited.add(kube::Duration{claim.status.granted_time} - before.since.time_since_epoch());
  }
  if (claim.status.phase == core::Phase::denied && !core::is_done_already(claim, kind_)) ++totals->denials;
  if (claim.status.phase == core::Phase::expired || claim.status.phase == core::Phase::revoked) ++totals->expiries;
  if (before.stage != Stage::holds || !core::is_terminal(claim.status.phase)) return;
  totals->held.add(now - before.since);
  if (claim.status.reason == core::ttl_expired && pod == core::PodState::alive) ++totals->unrenewed;
}

void Statistics::join_sum(const Object& object) {
  if (!is_summed(object)) return;
  has_sum_ = true;
  sum_.limit += object.gauges.limit;
  sum_.in_use += object.gauges.in_use;
  for (const auto since : object.gauges.waiting) sum_.waiting.insert(object.gauges.delay_start(since));
}

void Statistics::leave_sum(const Object& object) {
  if (!is_summed(object)) return;
  sum_.limit -= object.gauges.limit;
  sum_.in_use -= object.gauges.in_use;
  for (const auto since : object.gauges.waiting)
    sum_.waiting.erase(sum_.waiting.find(object.gauges.delay_start(since)));
}

/// Returns null if the object's events are not counted.
ClaimTotals* Statistics::totals_of(const Object& object) {
  if (!leading_ || !object.exists) return nullptr;
  return object.totals ? object.totals.get() : &sum_totals_;
}

void Statistics::drop_unused(Objects::iterator object) {
  if (!object->second.exists && object->second.claims == 0) objects_.erase(object);
}

}  // namespace konductor::engine
