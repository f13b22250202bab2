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

/// The waiting and holding claims of one primitive that have one value in their kind's first claim field.
struct Partition {
  std::string_view value;
  std::set<KnownClaim*> holders;
  std::int64_t held_units = 0;
  std::size_t waiting = 0;
  bool is_parked = false;  // decisions need not see it: see ClaimIndex::park()
};

/// The claims of one primitive in the order in which they are served, with the sums and sets that decisions need. So a
/// decision does not have to go through all claims. Each change costs about as much as one search.
///
/// A claim is *open* if the next decision has to see it. It is a waiting claim that may lack an answer, or a holder
/// that people have to know something about. An open claim may turn out to need nothing, but a claim that is not open
/// never needs anything.
class ClaimIndex {
 public:
  struct ServedFirst {
    bool operator()(const KnownClaim* left, const KnownClaim* right) const noexcept;
  };
  struct GrantedFirst {
    bool operator()(const KnownClaim* left, const KnownClaim* right) const noexcept;
  };
  /// A vector, because decisions of most kinds read all claims. Moving pointers costs less than following the nodes of
  /// a set.
  using Ordered = std::vector<KnownClaim*>;
  using Open = std::set<KnownClaim*, ServedFirst>;
  using Holders = std::set<const KnownClaim*, GrantedFirst>;

  void add(KnownClaim& known);
  /// Like add(), but leaves the order to sort(), which must be called before anybody reads it. For the many claims of
  /// the first list.
  void append(KnownClaim& known);
  void sort();
  void remove(KnownClaim& known);
  /// Replaces the object of a claim in this index. The new object has the same UID and primitive.
  void change(KnownClaim& known, Claim claim);
  /// Sets the priority of claims whose spec has none.
  void set_default_priority(std::int64_t priority);

  void open(KnownClaim& known);
  /// Call this if the claim waits and its status says why. The next decision then need not see it.
  void close(KnownClaim& known);
  /// Call this if decisions may now answer waiting claims in another way than before.
  void open_waiting();
  /// Parks each partition whose waiting claims are all in `claims`, and not open. It stays parked until one of its
  /// claims comes, changes, goes or is opened.
  static void park(const Ordered& claims);

  [[nodiscard]] const Ordered& all() const noexcept { return all_; }
  /// Returns the claims whose phase is Pending.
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
  void enter(KnownClaim& known);  // updates everything except the two vectors
  void leave(KnownClaim& known);
  void enter_partition(KnownClaim& known);
  void leave_partition(KnownClaim& known);
  void add_elsewhere(const Claim& claim, std::int64_t units);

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
