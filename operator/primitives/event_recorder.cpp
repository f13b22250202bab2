#include "operator/primitives/event_recorder.hpp"

#include <fmt/format.h>

namespace konductor::engine {
namespace {

constexpr std::size_t max_remembered_events = 64;
constexpr std::size_t max_namespaces = 1000;

/// Warns a Pod that still runs after its claim has expired, because another holder may now work beside it.
core::Announcement event_for_running_pod(const core::KindDeclaration& kind, const core::Claim& claim,
                                         const core::PhaseChange& ending) {
  const auto name = claim.crosses_namespaces() ? kube::to_string(claim.spec.primitive) : claim.spec.primitive.name;
  std::string message =
      fmt::format("the Pod is still running, but its {} of {} {} has expired: {} was {}", kind.claim.singular,
                  kind.names.singular, name, claim.metadata.name.name, ending.message);
  if (kind.offers_lifetime()) message += ". With lifetime Pod it lasts until the Pod has ended";
  return {{"Pod", {claim.metadata.name.ns, claim.spec.pod_name}, claim.spec.pod_uid, /*resource_version=*/{}, "v1"},
          {/*warning=*/true, ending.reason, message}};
}

}  // namespace

core::EventSubject subject_of(const core::KindDeclaration& kind, const core::Primitive& primitive) {
  return {kind.names.kind, primitive.name, primitive.uid, primitive.resource_version, kind.group_version()};
}

core::EventSubject subject_of(const core::KindDeclaration& kind, const core::Claim& claim) {
  return {kind.claim.kind, claim.metadata.name, claim.metadata.uid, claim.metadata.resource_version,
          kind.group_version()};
}

std::vector<core::Announcement> events_for_end(const core::KindDeclaration& kind, const core::Primitive* primitive,
                                               const core::Claim& claim, const core::PhaseChange& ending,
                                               core::PodState pod) {
  const bool is_done =
      ending.phase == core::Phase::finished || (kind.holders_report && ending.reason == core::done_already);
  if (ending.reason == core::not_now || is_done) return {};
  const bool by_pod = ending.reason == core::pod_ended;  // a normal end, which needs no warning
  std::vector<core::Announcement> events = {
      {subject_of(kind, claim), {/*warning=*/!by_pod, ending.reason, ending.message}}};
  if (!by_pod && core::holds(claim.status.phase) && primitive != nullptr) {
    std::string claim_name = claim.metadata.key;
    if (!claim.spec.holder.empty()) claim_name += " of " + claim.spec.holder;
    const std::string message = fmt::format("{}: {}", claim_name, ending.message);
    events.push_back({subject_of(kind, *primitive), {/*warning=*/true, ending.reason, message}});
  }
  if (ending.reason == core::ttl_expired && core::holds(claim.status.phase) && pod == core::PodState::alive)
    events.push_back(event_for_running_pod(kind, claim, ending));
  return events;
}

void EventRecorder::publish(const std::vector<core::Announcement>& events, kube::Now now) {
  for (const auto& event : events) {
    if (!outbox_.has_free_slot(Priority::best_effort) || total_.next(now.mono) > now.mono) return;
    if (by_namespace_.size() > max_namespaces) by_namespace_.clear();  // bounds the memory
    auto& pacer = by_namespace_.try_emplace(event.subject.name.ns, /*per_second=*/2, /*burst=*/50).first->second;
    if (!pacer.take(now.mono)) continue;
    total_.reserve(now.mono);
    outbox_.send(SentEvent{}, core::event_write(event, component_, serial_++, now.server));
  }
}

void EventRecorder::publish_new(Published& published, const core::EventSubject& primitive,
                                const std::vector<core::PlanEvent>& events, kube::Now now) {
  for (const auto& event : events) {
    if (published.size() >= max_remembered_events) published.clear();  // bounds the memory; Events may repeat
    const bool is_new = published.emplace(event.reason, event.message).second;
    if (is_new) publish({{primitive, event}}, now);
  }
}

}  // namespace konductor::engine
