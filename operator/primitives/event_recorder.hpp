#pragma once

#include "core/model/claim.hpp"
#include "core/model/event_write.hpp"
#include "core/model/primitive.hpp"
#include "core/model/upkeep.hpp"
#include "kube/client/pacer.hpp"
#include "operator/primitives/outbox.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {

[[nodiscard]] core::EventSubject subject_of(const core::KindDeclaration& kind, const core::Primitive& primitive);
[[nodiscard]] core::EventSubject subject_of(const core::KindDeclaration& kind, const core::Claim& claim);

/// Returns the Events for a claim that ends. The claim gets one. If a holder loses its claim while its Pod has not
/// ended, the primitive gets one too. If the holder's TTL expired, so does a Pod that still runs. A claim whose work is
/// done, or that was denied only because it would have to wait, gets none. `primitive` is null if it does not exist.
[[nodiscard]] std::vector<core::Announcement> events_for_end(const core::KindDeclaration& kind,
                                                             const core::Primitive* primitive, const core::Claim& claim,
                                                             const core::PhaseChange& ending, core::PodState pod);

/// Writes Kubernetes Events, and drops them above a rate limit or without a free request slot. Events are only
/// informative: if thousands of claims change at once, they must not cost thousands of additional writes.
class EventRecorder {
 public:
  /// The reason and message of each plugin event that was already published.
  using Published = std::set<std::pair<std::string, std::string>>;

  /// `component` is the source of the Events. `outbox` must outlive this object.
  EventRecorder(std::string component, Outbox& outbox) : component_(std::move(component)), outbox_(outbox) {}

  void publish(const std::vector<core::Announcement>& events, kube::Now now);
  /// Publishes the events that `published` lacks, and adds them to it.
  void publish_new(Published& published, const core::EventSubject& primitive,
                   const std::vector<core::PlanEvent>& events, kube::Now now);

 private:
  std::string component_;
  Outbox& outbox_;
  std::map<std::string, kube::Pacer> by_namespace_;  // each namespace may use half of the total rate
  kube::Pacer total_{/*per_second=*/4, /*burst=*/100};
  std::uint64_t serial_ = 1;  // makes the names of Events unique
};

}  // namespace konductor::engine
