#pragma once

#include "core/model/claim.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/resource.hpp"
#include "operator/claims/primitive_state.hpp"

#include <algorithm>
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

struct Histogram {
  // Manual on konductor_object_wait_seconds: The buckets of both histograms end at 0.1, 1, 3, 10, 30, 60, 90 and 120
  // seconds, at 5, 10, 20 and 30 minutes, and at 1, 2, 6 and 24 hours.
  /// Upper bounds in seconds; one more bucket counts longer durations. Never remove a bound: users' queries name them.
  static constexpr std::array<double, 16> bounds{0.1, 1,   3,    10,   30,   60,   90,    120,
                                                 300, 600, 1200, 1800, 3600, 7200, 21600, 86400};

  void add(kube::Duration time);

  std::array<std::uint64_t, bounds.size() + 1> counts{};  // each bucket alone, not cumulative
  kube::Duration sum{0};
};

/// Counters of one primitive's claims. They include only what happened while this process was the leader.
struct ClaimTotals {
  std::uint64_t grants = 0;
  std::uint64_t denials = 0;
  std::uint64_t expiries = 0;   // claims that were ended by their TTL or the end of their Pod
  std::uint64_t unrenewed = 0;  // claims whose TTL expired while they held and their Pod was running
  Histogram waited;             // from the request to the grant, or to the opening of the object
  Histogram held;               // from the grant to the end
};

/// The metrics of one primitive, which the names of the metrics call an object.
struct ObjectMetrics {
  const kube::NamespacedName* name = nullptr;  // null: the sum of all objects without series of their own
  std::int64_t limit = 0;                      // in units; 0 if the kind has no scale
  std::int64_t in_use = 0;                     // in units
  std::size_t waiting = 0;                     // claims; 1 for a closed object of a kind without claims
  kube::Duration oldest_wait{0};               // 0: no claim waits, or the object is closed for now
  const ClaimTotals* totals = nullptr;
  core::Usage usage = {};           // as the plugin reports it; empty in the sum
  std::int64_t holder_expired = 0;  // number of objects with the condition HolderExpired
};

/// An object that cannot serve its claims. An empty `name` stands for all blocked objects beyond the limit of series.
struct BlockedObject {
  kube::NamespacedName name;
  Blockage blockage;
  std::size_t objects = 1;        // how many objects this stands for
  bool is_missing = false;        // claims wait for the object, but it does not exist
  std::size_t waiting = 0;        // those claims; only if `is_missing`
  kube::Duration oldest_wait{0};  // only if `is_missing`
};

/// Maintains the per-object metrics of one kind; an object is a primitive. Each change of a claim or primitive updates
/// them, so no scrape iterates over all claims. Objects beyond the limit of Prometheus series are reported as one sum.
class Statistics {
 public:
  /// `kind` must outlive this object.
  Statistics(const core::KindDeclaration& kind, std::size_t max_objects) : kind_(kind), max_objects_(max_objects) {}

  /// Only the leader counts totals, so that replicas do not count twice.
  void lead(bool leading);

  /// Call this when the object is new or has changed.
  void put(const core::Primitive& primitive);
  void remove(const kube::NamespacedName& primitive);
  /// Call this when the claim is new or has changed. `pod` is the state of the Pod that it names.
  void put(const core::Claim& claim, core::PodState pod, kube::WallTime now);
  /// Call this when the claim is gone, or when its primitive no longer needs it.
  void forget_claim(const std::string& uid, kube::WallTime now);

  /// Returns nothing on a standby. The result points into this object, so use it before the next change. `scraped` is
  /// serial() at the last scrape. Newer series report zero totals: Prometheus counts no first sample as an increase.
  [[nodiscard]] std::vector<ObjectMetrics> object_metrics(
      kube::WallTime now, std::uint64_t scraped = std::numeric_limits<std::uint64_t>::max()) const;
  /// Returns a number that grows whenever series are created or reset.
  [[nodiscard]] std::uint64_t serial() const { return serial_; }
  /// Returns one cause for each blocked object; nothing on a standby. `unwritable` is KindMachine::unwritable().
  [[nodiscard]] std::vector<BlockedObject> blocked(kube::WallTime now,
                                                   const std::set<kube::NamespacedName>& unwritable = {}) const;

 private:
  struct TrackedClaim;
  struct Gauges {
    void add(const TrackedClaim& claim);
    void subtract(const TrackedClaim& claim);
    [[nodiscard]] kube::Duration oldest_wait(kube::WallTime now) const;
    /// Returns the time from which a wait that began at `since` counts as a delay.
    [[nodiscard]] kube::WallTime delay_start(kube::WallTime since) const { return std::max(since, counts_from); }

    std::int64_t limit = 0;
    std::int64_t in_use = 0;
    std::multiset<kube::WallTime> waiting;  // the time of each waiting claim's request
    // For a kind that closes: when the object opened, or max() while it is closed. An earlier wait is no delay.
    kube::WallTime counts_from{};
  };
  struct Object {
    Gauges gauges;
    std::shared_ptr<const nlohmann::json> stored;
    mutable std::unique_ptr<core::Facts> facts;  // cached result of the plugin's describe for `stored`
    std::optional<Blockage> blockage;            // according to its conditions
    std::optional<kube::WallTime> closed_since;  // only for kinds without claims; also in `gauges.waiting`
    std::uint64_t serial = 0;                    // serial() when its series were created
    bool holder_expired = false;                 // the condition HolderExpired is true
    bool exists = false;                         // false: only claims name this object
    bool is_open_or_failed = false;              // if true, the object's claims no longer wait
    std::size_t claims = 0;                      // number of claims that name the object
    std::unique_ptr<ClaimTotals> totals;         // null: the object has no series, and is part of the sum
  };
  using Objects = std::map<kube::NamespacedName, Object>;
  enum class Stage { announced, waits, holds, ended };  // `announced`: its owner still waits for other primitives
  struct TrackedClaim {
    Objects::iterator object;
    Stage stage = Stage::ended;
    std::int64_t units = 0;  // units that the claim holds
    kube::WallTime since{};  // time of the request; for a holder, time of the grant
  };

  [[nodiscard]] const core::Facts* facts_of(const Object& object, kube::WallTime now) const;
  [[nodiscard]] bool waits_for_closed_object(const Objects::value_type& object, kube::WallTime now) const;
  bool try_allot_series(const std::string& ns);
  void drop_series(const kube::NamespacedName& name, Object& object);
  void count_opening(const Object& object);
  static void set_closed(Object& object, std::optional<kube::WallTime> since);
  [[nodiscard]] kube::WallTime start_of_waits(const Object& object) const;
  [[nodiscard]] Stage stage_of(const core::Claim& claim) const;
  static TrackedClaim as_summed(TrackedClaim claim);
  void add(const TrackedClaim& claim);
  void subtract(const TrackedClaim& claim);
  void count_transition(const TrackedClaim& before, const core::Claim& claim, core::PodState pod, kube::WallTime now);
  static bool is_summed(const Object& object) { return object.exists && !object.totals && !object.is_open_or_failed; }
  void join_sum(const Object& object);
  void leave_sum(const Object& object);
  [[nodiscard]] ClaimTotals* totals_of(const Object& object);
  void drop_unused(Objects::iterator object);

  const core::KindDeclaration& kind_;
  const std::size_t max_objects_;
  bool leading_ = false;
  std::uint64_t serial_ = 0;
  std::uint64_t lead_serial_ = 0;  // serial() when this process last became the leader
  Objects objects_;
  std::map<kube::NamespacedName, const Object*> with_series_;
  std::map<std::string, std::size_t> series_by_namespace_;
  std::unordered_map<std::string, TrackedClaim> claims_;  // by the UIDs of claims
  Gauges sum_;                                            // of all objects without series of their own
  ClaimTotals sum_totals_;
  kube::WallTime last_claim_event_{};  // when put() last got a claim of any object
  bool has_sum_ = false;               // at least one object was ever summed
};

}  // namespace konductor::engine
