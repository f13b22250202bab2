#include "operator/claims/statistics.hpp"

#include "core/decision/description.hpp"
#include "core/model/upkeep.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::engine {
namespace {

std::int64_t limit_of(const core::KindDeclaration& kind, const core::Primitive& primitive) {
  return kind.scales() ? kube::integer_at(*primitive.object, kind.scale.spec).value_or(0) : 0;
}

/// Returns whether the claims of this object have stopped waiting. Claims that are only counted do not show that, but
/// the phase of their object does.
bool is_over(const core::KindDeclaration& kind, const core::Primitive& primitive) {
  if (kind.mode != core::Mode::counted || kind.wait.open_phase.empty()) return false;
  const auto& phase = kube::text_at(*primitive.object, "status.phase");
  return !phase.empty() && (phase == kind.wait.open_phase || phase == kind.wait.failed_phase);
}

}  // namespace

void Histogram::add(kube::Duration time) {
  time = std::max(time, kube::Duration{0});
  const auto fits = [time](std::int64_t bound) { return time <= std::chrono::seconds{bound}; };
  ++counts.at(static_cast<std::size_t>(std::ranges::find_if(bounds, fits) - bounds.begin()));
  sum += time;
}

void Statistics::put(const core::Primitive& primitive) {
  if (kind_.mode == core::Mode::observed) return;
  Object& object = objects_[primitive.name];
  object.stored = primitive.object;
  const std::int64_t limit = limit_of(kind_, primitive);
  const bool over = is_over(kind_, primitive);
  // An object without metrics of its own gets them when it changes, if another object has made room.
  const bool finds_room = !object.totals && shown_.size() < most_objects_;
  if (object.exists && object.gauges.limit == limit && object.is_over == over && !finds_room) return;
  leave_sum(object);
  object.exists = true;
  object.is_over = over;
  object.gauges.limit = limit;
  if (finds_room) {
    object.totals = std::make_unique<ClaimTotals>();
    shown_.emplace(primitive.name, &object);
  }
  join_sum(object);
}

void Statistics::remove(const kube::NamespacedName& primitive) {
  const auto object = objects_.find(primitive);
  if (object == objects_.end()) return;
  leave_sum(object->second);
  shown_.erase(primitive);
  object->second.exists = false;
  object->second.stored.reset();
  object->second.totals.reset();
  drop_unused(object);
}

void Statistics::put(const core::Claim& claim, core::PodState pod, kube::WallTime now) {
  const auto [at, is_new] = claims_.try_emplace(claim.metadata.uid);
  Counted& known = at->second;
  if (is_new) {
    known.object = objects_.try_emplace(claim.spec.primitive).first;
    ++known.object->second.claims;
  } else {
    count(known, claim, pod, now);
    leave(known);
  }
  known.stage = stage_of(claim);
  known.units = claim.status.held_units;
  const auto since = known.stage == Stage::holds ? claim.status.granted_time : claim.spec.asked_at;
  known.since = since == 0 ? now : kube::WallTime{kube::Duration{since}};
  enter(known);
}

void Statistics::forget_claim(const std::string& uid, kube::WallTime now) {
  const auto found = claims_.find(uid);
  if (found == claims_.end()) return;
  Counted& known = found->second;
  const auto object = known.object;
  auto* totals = totals_of(object->second);
  if (known.stage == Stage::holds && totals != nullptr) totals->held.add(now - known.since);
  leave(known);
  claims_.erase(found);
  --object->second.claims;
  drop_unused(object);
}

std::vector<ObjectNumbers> Statistics::numbers(kube::WallTime now) const {
  std::vector<ObjectNumbers> all;
  if (!leading_) return all;
  const auto add = [&](const kube::NamespacedName* name, const Gauges& of, const ClaimTotals& totals, bool none_waits) {
    const auto& waiting = of.waiting;
    const auto oldest =
        none_waits || waiting.empty() ? kube::Duration{0} : std::max(now - *waiting.begin(), kube::Duration{0});
    all.push_back({name, of.limit, of.in_use, none_waits ? 0 : waiting.size(), oldest, &totals});
  };
  all.reserve(shown_.size() + 1);
  for (const auto& [name, object] : shown_) {
    add(&name, object->gauges, *object->totals, object->is_over);
    if (auto facts = core::describe(kind_, object->stored, now)) all.back().usage = std::move(facts->usage);
  }
  if (has_sum_) add(nullptr, sum_, sum_totals_, false);
  return all;
}

Statistics::Stage Statistics::stage_of(const core::Claim& claim) {
  // A claim that was granted but holds no units has used them up.
  if (core::holds(claim.status.phase)) return claim.status.held_units > 0 ? Stage::holds : Stage::ended;
  return core::is_terminal(claim.status.phase) || claim.metadata.deleting ? Stage::ended : Stage::waits;
}

void Statistics::Gauges::enter(const Counted& claim) {
  if (claim.stage == Stage::waits) waiting.insert(claim.since);
  if (claim.stage == Stage::holds) in_use += claim.units;
}

void Statistics::Gauges::leave(const Counted& claim) {
  if (claim.stage == Stage::waits) waiting.erase(waiting.find(claim.since));
  if (claim.stage == Stage::holds) in_use -= claim.units;
}

void Statistics::enter(const Counted& claim) {
  Object& object = claim.object->second;
  object.gauges.enter(claim);
  if (is_summed(object)) sum_.enter(claim);
}

void Statistics::leave(const Counted& claim) {
  Object& object = claim.object->second;
  object.gauges.leave(claim);
  if (is_summed(object)) sum_.leave(claim);
}

void Statistics::count(const Counted& before, const core::Claim& claim, core::PodState pod, kube::WallTime now) {
  auto* totals = totals_of(before.object->second);
  if (totals == nullptr || before.stage == Stage::ended) return;
  if (before.stage == Stage::waits && core::holds(claim.status.phase)) {
    ++totals->grants;
    totals->waited.add(kube::Duration{claim.status.granted_time} - before.since.time_since_epoch());
  }
  if (claim.status.phase == core::Phase::denied && !core::is_done_already(claim, kind_)) ++totals->denials;
  if (claim.status.phase == core::Phase::expired || claim.status.phase == core::Phase::revoked) ++totals->expiries;
  if (before.stage != Stage::holds || !core::is_terminal(claim.status.phase)) return;
  totals->held.add(now - before.since);
  if (claim.status.reason == core::ttl_expired && pod == core::PodState::alive) ++totals->unrenewed;
}

bool Statistics::is_summed(const Object& object) {
  return object.exists && !object.totals && !object.is_over;
}

void Statistics::join_sum(const Object& object) {
  if (!is_summed(object)) return;
  has_sum_ = true;
  sum_.limit += object.gauges.limit;
  sum_.in_use += object.gauges.in_use;
  sum_.waiting.insert(object.gauges.waiting.begin(), object.gauges.waiting.end());
}

void Statistics::leave_sum(const Object& object) {
  if (!is_summed(object)) return;
  sum_.limit -= object.gauges.limit;
  sum_.in_use -= object.gauges.in_use;
  for (const auto since : object.gauges.waiting) sum_.waiting.erase(sum_.waiting.find(since));
}

ClaimTotals* Statistics::totals_of(const Object& object) {
  if (!leading_ || !object.exists) return nullptr;
  return object.totals ? object.totals.get() : &sum_totals_;
}

void Statistics::drop_unused(Objects::iterator object) {
  if (!object->second.exists && object->second.claims == 0) objects_.erase(object);
}

}  // namespace konductor::engine
