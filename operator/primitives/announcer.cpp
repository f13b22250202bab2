#include "operator/primitives/announcer.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::engine {
namespace {

constexpr std::size_t most_remembered = 64;
constexpr std::size_t max_namespaces = 1000;

/// Returns an Event for a Pod that has lost its place but still runs. It warns people that another holder may work at
/// the same time.
core::Announcement about_working_pod(const core::KindDeclaration& kind, const core::Claim& claim,
                                     const core::PhaseChange& ending) {
  const auto name = claim.crosses_namespaces() ? kube::to_string(claim.spec.primitive) : claim.spec.primitive.name;
  std::string message =
      fmt::format("the Pod is still running, but its {} of {} {} has expired: {} was {}", kind.claim.singular,
                  kind.names.singular, name, claim.metadata.name.name, ending.message);
  if (kind.offers_lifetime()) message += ". With lifetime Pod it lasts until the Pod has ended";
  return {{"Pod", {claim.metadata.name.ns, claim.spec.pod_name}, claim.spec.pod_uid, {}, "v1"},
          {true, ending.reason, message}};
}

}  // namespace

core::EventSubject subject_of(const core::KindDeclaration& kind, const core::Primitive& primitive) {
  return {kind.names.kind, primitive.name, primitive.uid, primitive.resource_version, kind.group_version()};
}

core::EventSubject subject_of(const core::KindDeclaration& kind, const core::Claim& claim) {
  return {kind.claim.kind, claim.metadata.name, claim.metadata.uid, claim.metadata.resource_version,
          kind.group_version()};
}

std::vector<core::Announcement> about_end(const core::KindDeclaration& kind, const core::Primitive* primitive,
                                          const core::Claim& claim, const core::PhaseChange& ending,
                                          core::PodState pod) {
  const bool is_done =
      ending.phase == core::Phase::finished || (kind.holders_report && ending.reason == core::done_already);
  if (ending.reason == core::not_now || is_done) return {};
  const bool by_pod = ending.reason == core::pod_ended;
  std::vector<core::Announcement> all = {{subject_of(kind, claim), {!by_pod, ending.reason, ending.message}}};
  if (!by_pod && core::holds(claim.status.phase) && primitive != nullptr) {
    const std::string who = claim.spec.holder.empty() ? std::string{} : " of " + claim.spec.holder;
    all.push_back(
        {subject_of(kind, *primitive), {true, ending.reason, claim.metadata.key + who + ": " + ending.message}});
  }
  if (ending.reason == core::ttl_expired && core::holds(claim.status.phase) && pod == core::PodState::alive)
    all.push_back(about_working_pod(kind, claim, ending));
  return all;
}

void Announcer::publish(const std::vector<core::Announcement>& all, kube::Now now) {
  for (const auto& one : all) {
    if (!outbox_.has_room(Urgency::best_effort) || total_.next(now.mono) > now.mono) return;
    if (by_namespace_.size() > max_namespaces) by_namespace_.clear();
    if (!by_namespace_.try_emplace(one.subject.name.ns, 2, 50).first->second.take(now.mono)) continue;
    total_.reserve(now.mono);
    outbox_.send(SentEvent{}, core::event_write(one, component_, serial_++, now.server));
  }
}

void Announcer::publish_new(Published& before, const core::EventSubject& primitive,
                            const std::vector<core::PlanEvent>& events, kube::Now now) {
  for (const auto& event : events) {
    if (before.size() >= most_remembered) before.clear();
    if (before.emplace(event.reason, event.message).second) publish({{primitive, event}}, now);
  }
}

}  // namespace konductor::engine
