#pragma once

#include "client/pacer.hpp"
#include "model/claim.hpp"
#include "model/event_write.hpp"
#include "model/primitive.hpp"
#include "model/upkeep.hpp"
#include "primitives/outbox.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::runtime {

[[nodiscard]] EventSubject subject_of(const KindDeclaration& kind, const Primitive& primitive);
[[nodiscard]] EventSubject subject_of(const KindDeclaration& kind, const Claim& claim);

/// Returns the Events about a claim that ends. The claim itself gets one. If the TTL of a holder expired, its primitive
/// gets one too, because people look there, and so does its Pod if it is still running. A claim that was denied only
/// because it was not its turn gets none: its condition says so. `primitive` is null if it does not exist.
[[nodiscard]] std::vector<Announcement> about_end(const KindDeclaration& kind, const Primitive* primitive,
                                                  const Claim& claim, const Ending& ending, PodState pod);

/// Writes Events, but drops them if there are too many or there is no room for a request. Events are only for people:
/// if thousands of claims change at once, they must not cost thousands of additional writes.
class Announcer {
 public:
  /// Reason and message of each event of a plan that was published.
  using Published = std::set<std::pair<std::string, std::string>>;

  /// `component` is the source of the Events. `outbox` must outlive this object.
  Announcer(std::string component, Outbox& outbox) : component_(std::move(component)), outbox_(outbox) {}

  void publish(const std::vector<Announcement>& all, Now now);
  /// Publishes the events that `before` lacks, and adds them to it.
  void publish_new(Published& before, const EventSubject& primitive, const std::vector<PlanEvent>& events, Now now);

 private:
  std::string component_;
  Outbox& outbox_;
  Pacer pacer_{2, 50};
  std::uint64_t serial_ = 1;
};

}  // namespace konductor::runtime
