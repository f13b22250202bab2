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

/// Returns the Events about a claim that ends. The claim itself gets one. If the TTL of a holder expired, its primitive
/// gets one too, because people look there, and so does its Pod if it is still running. A claim that was denied only
/// because it was not its turn gets none: its condition says so. `primitive` is null if it does not exist.
[[nodiscard]] std::vector<core::Announcement> about_end(const core::KindDeclaration& kind,
                                                        const core::Primitive* primitive, const core::Claim& claim,
                                                        const core::PhaseChange& ending, core::PodState pod);

/// Writes Events, but drops them if there are too many or there is no room for a request. Events are only for people:
/// if thousands of claims change at once, they must not cost thousands of additional writes.
class Announcer {
 public:
  /// Reason and message of each event of a plan that was published.
  using Published = std::set<std::pair<std::string, std::string>>;

  /// `component` is the source of the Events. `outbox` must outlive this object.
  Announcer(std::string component, Outbox& outbox) : component_(std::move(component)), outbox_(outbox) {}

  void publish(const std::vector<core::Announcement>& all, kube::Now now);
  /// Publishes the events that `before` lacks, and adds them to it.
  void publish_new(Published& before, const core::EventSubject& primitive, const std::vector<core::PlanEvent>& events,
                   kube::Now now);

 private:
  std::string component_;
  Outbox& outbox_;
  std::map<std::string, kube::Pacer> by_namespace_;  // each may use half of the total
  kube::Pacer total_{4, 100};
  std::uint64_t serial_ = 1;
};

}  // namespace konductor::engine
