#pragma once

#include "core/decision/claim_notes.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace konductor::core {

/// A *partition*: the waiting and holding claims of one primitive that have the same value, such as a key, in their
/// first claim field.
struct Partition {
  std::string_view value;  // refers to its key in ClaimIndex::partitions()
  std::set<KnownClaim*> holders;
  std::int64_t held_units = 0;
  std::size_t waiting = 0;
  bool is_parked = false;  // see ClaimIndex::park()
};

/// The claims of one primitive in queue order, with running sums, so that a decision need not read every claim. Each
/// change costs about one binary search. The index only points to the claims.
///
/// A claim is *open* (dirty) if the next decision must see it: a waiting claim whose status may be out of date, or a
/// holder that is Revoking or has a liveness problem. A claim that is not open never needs a write.
class ClaimIndex {
 public:
  struct ServedFirst {
    bool operator()(const KnownClaim* lhs, const KnownClaim* rhs) const noexcept;
  };
  struct GrantedFirst {
    bool operator()(const KnownClaim* lhs, const KnownClaim* rhs) const noexcept;
  };
  /// A vector, because most decisions read all claims, and iterating a set costs more than moving pointers.
  using Ordered = std::vector<KnownClaim*>;
  using Open = std::set<KnownClaim*, ServedFirst>;
  using Holders = std::set<const KnownClaim*, GrantedFirst>;

  void add(KnownClaim& known);
  /// Like add(), but unsorted, for the many claims of the initial list. Call sort() before reading the index.
  void append(KnownClaim& known);
  void sort();
  void remove(KnownClaim& known);
  /// Replaces the object of a claim in this index. The new object has the same UID and primitive.
  void change(KnownClaim& known, Claim claim);
  void set_default_priority(std::int64_t priority);  // sets the priority of claims whose spec has none

  void open(KnownClaim& known);
  /// Call this once a waiting claim's status is up to date. The next decision can then skip the claim.
  void close(KnownClaim& known);
  /// Opens all waiting claims. Call this if a decision may now give them another verdict.
  void open_waiting();
  /// *Parks* each partition whose waiting claims are all in `claims`, and not open. The plugin has promised that these
  /// claims stay blocked, so decisions skip the partition until one of its claims is added, changed, removed or opened.
  static void park(const Ordered& claims);

  [[nodiscard]] const Ordered& all() const noexcept { return all_; }
  [[nodiscard]] const Ordered& waiting() const noexcept { return waiting_; }
  [[nodiscard]] const Open& open_claims() const noexcept { return open_; }
  /// Returns the claims that hold at least one unit, in the order of their tokens.
  [[nodiscard]] const Holders& holders() const noexcept { return holders_; }
  /// Returns how many claims hold, including those that have used up their units.
  [[nodiscard]] std::size_t holding() const noexcept { return holding_; }
  /// Returns the sum of the units that claims hold. Each holder counts as at least 1.
  [[nodiscard]] std::int64_t held_units() const noexcept { return held_units_; }
  /// Returns the units that Pods of other namespaces hold, by namespace.
  [[nodiscard]] const std::map<std::string, std::int64_t>& held_elsewhere() const noexcept { return held_elsewhere_; }
  [[nodiscard]] const std::unordered_map<std::string, Partition>& partitions() const noexcept { return partitions_; }

 private:
  void enter(KnownClaim& known);  // adds the claim to everything except `all_` and `waiting_`
  void leave(KnownClaim& known);  // undoes enter()
  void enter_partition(KnownClaim& known);
  void leave_partition(KnownClaim& known);
  void add_elsewhere(const Claim& claim, std::int64_t units);  // updates `held_elsewhere_`; `units` may be negative

  Ordered all_;
  Ordered waiting_;
  bool sorted_ = true;
  Open open_;
  Holders holders_;
  std::size_t holding_ = 0;
  std::int64_t held_units_ = 0;
  std::map<std::string, std::int64_t> held_elsewhere_;
  std::unordered_map<std::string, Partition> partitions_;  // the addresses of elements are stable
  std::int64_t default_priority_ = 0;
};

}  // namespace konductor::core
