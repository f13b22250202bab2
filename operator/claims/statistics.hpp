#pragma once

#include "core/model/claim.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/resource.hpp"
#include "operator/claims/primitive_state.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace konductor::engine {

/// Counts durations in buckets.
struct Histogram {
  /// Upper limits of the buckets, in seconds. One more bucket counts longer durations.
  /// Users' queries name them, so none may go.
  static constexpr std::array<double, 16> bounds{0.1, 1,   3,    10,   30,   60,   90,    120,
                                                 300, 600, 1200, 1800, 3600, 7200, 21600, 86400};

  void add(kube::Duration time);

  std::array<std::uint64_t, bounds.size() + 1> counts{};  // each bucket alone, not cumulative
  kube::Duration sum{0};
};

/// Totals of the claims of an object. They count only what happened while this process led.
struct ClaimTotals {
  std::uint64_t grants = 0;
  std::uint64_t denials = 0;
  std::uint64_t expiries = 0;   // claims that were ended by their TTL or the end of their Pod
  std::uint64_t unrenewed = 0;  // claims whose TTL expired while they held and their Pod was running
  Histogram waited;             // from the request to the grant, or to the opening of the object
  Histogram held;               // from the grant to the end
};

/// The metrics of one object.
struct ObjectNumbers {
  const kube::NamespacedName* name = nullptr;  // null: these are the sums of all objects without metrics of their own
  std::int64_t limit = 0;                      // in units; 0 if the kind has no scale
  std::int64_t in_use = 0;                     // in units
  std::size_t waiting = 0;                     // number of claims; a closed object without claims waits itself
  kube::Duration oldest_wait{0};               // 0: no claim waits
  const ClaimTotals* totals = nullptr;
  core::Usage usage = {};           // as its kind states it; the sums have none
  std::int64_t holder_expired = 0;  // number of objects with that condition
};

/// An object that does not serve. If `name` is empty, this stands for all that have no series of their own.
struct BlockedObject {
  kube::NamespacedName name;
  Blockage blockage;
  std::size_t objects = 1;
  bool is_missing = false;  // it has no ObjectNumbers, so the next members say how claims wait for it
  std::size_t waiting = 0;
  kube::Duration oldest_wait{0};
};

/// Keeps the metrics of a kind's objects up to date, with each change of a claim or an object. So neither a round nor a
/// scrape has to look at all claims. A scrape asks the plugin only about objects whose facts may have changed.
class Statistics {
 public:
  /// At most `most_objects` objects have metrics of their own. `kind` must outlive this object.
  Statistics(const core::KindDeclaration& kind, std::size_t most_objects) : kind_(kind), most_objects_(most_objects) {}

  /// Says whether this process leads. Totals count only while it does. Otherwise each replica would count the same
  /// events.
  void lead(bool leading);

  /// Call this when the object is new or has changed.
  void put(const core::Primitive& primitive);
  void remove(const kube::NamespacedName& primitive);
  /// Call this when the claim is new or has changed. `pod` is the state of the Pod that it names.
  void put(const core::Claim& claim, core::PodState pod, kube::WallTime now);
  /// Call this when the claim is gone, or when its primitive no longer needs it.
  void forget_claim(const std::string& uid, kube::WallTime now);

  /// Returns nothing if another replica leads. The result points into this object, so use it before the next change.
  /// `scraped` is serial() at the last scrape. Totals that have begun since then are returned as zeros, because
  /// Prometheus does not count the first sample of a series as an increase.
  [[nodiscard]] std::vector<ObjectNumbers> numbers(
      kube::WallTime now, std::uint64_t scraped = std::numeric_limits<std::uint64_t>::max()) const;
  /// Returns a number that grows whenever totals begin.
  [[nodiscard]] std::uint64_t serial() const { return serial_; }
  /// Returns one cause for each object that does not serve; nothing if another replica leads. The API server refuses
  /// the writes about the objects in `unwritable`.
  [[nodiscard]] std::vector<BlockedObject> blocked(kube::WallTime now,
                                                   const std::set<kube::NamespacedName>& unwritable = {}) const;

 private:
  struct Counted;
  struct Gauges {
    void enter(const Counted& claim);
    void leave(const Counted& claim);
    [[nodiscard]] kube::Duration oldest_wait(kube::WallTime now) const;

    std::int64_t limit = 0;
    std::int64_t in_use = 0;
    std::multiset<kube::WallTime> waiting;  // the time of each waiting claim's request
  };
  struct Object {
    Gauges gauges;
    std::shared_ptr<const nlohmann::json> stored;
    mutable std::unique_ptr<core::Facts> facts;  // a cache: what its kind has stated about `stored`
    std::optional<Blockage> blockage;            // that its conditions state
    std::optional<kube::WallTime> closed_since;  // it has no claims and waits; this time is also in `gauges`
    std::uint64_t serial = 0;                    // serial() when its totals began
    bool holder_expired = false;                 // it has that condition
    bool exists = false;                         // false: only claims name this object
    bool is_over = false;                        // the object has opened or failed, so its claims no longer wait
    std::size_t claims = 0;                      // number of claims that name the object
    std::unique_ptr<ClaimTotals> totals;         // null: the object counts in the sum of all others
  };
  using Objects = std::map<kube::NamespacedName, Object>;
  enum class Stage { announced, waits, holds, ended };
  struct Counted {
    Objects::iterator object;
    Stage stage = Stage::ended;
    std::int64_t units = 0;  // units that the claim holds
    kube::WallTime since{};  // time of the request; for a holder, time of the grant
  };

  [[nodiscard]] const core::Facts* facts_of(const Object& object, kube::WallTime now) const;
  [[nodiscard]] bool waits_for_closed_object(const Objects::value_type& object, kube::WallTime now) const;
  bool make_room_for(const std::string& ns);
  void hide(const kube::NamespacedName& name, Object& object);
  void count_opening(const Object& object);
  static void set_closed(Object& object, std::optional<kube::WallTime> since);
  static Stage stage_of(const core::Claim& claim);
  void enter(const Counted& claim);
  void leave(const Counted& claim);
  void count(const Counted& before, const core::Claim& claim, core::PodState pod, kube::WallTime now);
  [[nodiscard]] static bool is_summed(const Object& object);
  void join_sum(const Object& object);
  void leave_sum(const Object& object);
  [[nodiscard]] ClaimTotals* totals_of(const Object& object);
  void drop_unused(Objects::iterator object);

  const core::KindDeclaration& kind_;
  const std::size_t most_objects_;
  bool leading_ = false;
  std::uint64_t serial_ = 0;
  std::uint64_t lead_serial_ = 0;  // serial() when this process last became the leader
  Objects objects_;
  std::map<kube::NamespacedName, const Object*> shown_;  // objects with totals of their own
  std::map<std::string, std::size_t> shown_by_namespace_;
  std::unordered_map<std::string, Counted> claims_;  // by the UIDs of claims
  Gauges sum_;                                       // of all objects without totals of their own
  ClaimTotals sum_totals_;
  bool has_sum_ = false;  // there was at least one object without totals of its own
};

}  // namespace konductor::engine
