#pragma once

#include "semaphore/types.hpp"
#include "semaphore/work_age.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace konductor::semaphore {

/// What the rules of keys need to know of a claim, beside its ClaimIn.
struct KeyIn {
  std::string_view key = {};  // empty: the claim has none
  bool is_known = true;       // false: a holder whose claim the host lacks, so it may have any key
  bool is_revoking = false;
  bool was_accepted = false;  // it shows a reason of this plugin, so an earlier decision has let it wait
  bool is_announced = false;
  bool is_overtaken = false;
  bool is_irrevocable = false;
  WorkAge work = {};  // created at 0: as old as the claim
};

/// The permits that holders of one key have, if the decision does not see these claims.
struct KeySum {
  std::string_view key;
  std::int64_t units = 0;
};

/// A waiting claim that is refused for good. Both texts are string literals.
struct Denial {
  std::size_t claim = 0;
  std::string_view reason;
  std::string_view message;
};

/// The reason of a denial or revocation by whenBusy. The host knows it: the claim's owner does not ask again.
inline constexpr std::string_view superseded = "Superseded";

/// The keys during one decision: how much each has in use, and which claims they rule out. Claims are named by their
/// index. A claim without a key passes every check, unless it is denied.
class Keys {
 public:
  /// `keyed` has an element for each claim. It may be empty if the spec has no perKey and no claim has a key. All
  /// three must outlive this object.
  Keys(const Spec& spec, std::span<const ClaimIn> claims, std::span<const KeyIn> keyed, std::span<const KeySum> sums);

  /// Call it for the claims in the order of the line. Returns whether the claim's key lets it take permits now. If the
  /// key is too full for a claim that waits, the later claims of this key do not overtake it.
  bool admit(std::size_t claim);
  /// Counts a grant.
  void take(std::size_t claim);
  /// Call it after all grants, for the claims that still wait, in the order of the line. Returns whether the key has
  /// room for the claim beside its holders and its earlier claims. So the reason of most claims outlasts a handoff.
  bool line_up(std::size_t claim);

  [[nodiscard]] bool is_denied(std::size_t claim) const { return !places_.empty() && places_[claim].is_denied; }
  [[nodiscard]] bool is_announced(std::size_t claim) const { return !keyed_.empty() && keyed_[claim].is_announced; }
  /// Returns whether it is unknown if this claim or another one of its key has the newer work.
  [[nodiscard]] bool is_tied(std::size_t claim) const { return !places_.empty() && places_[claim].is_tied; }
  /// Returns the permits that the claim's key may hold. It must have a key.
  [[nodiscard]] std::int64_t limit_of(std::size_t claim) const { return keys_[key_of(claim)].limit; }
  [[nodiscard]] bool is_paused(std::size_t claim) const { return key_of(claim) != none && limit_of(claim) == 0; }
  /// Returns whether the claim asks for more than its key may hold, unless that key is paused.
  [[nodiscard]] bool exceeds(std::size_t claim) const;
  /// Returns whether a holder may have any key, so that its end frees permits of all.
  [[nodiscard]] bool has_unknown_holders() const { return unknown_units_ > 0; }
  /// Returns whether the holders of the claim's key leave room for it.
  [[nodiscard]] bool fits(std::size_t claim) const;
  [[nodiscard]] const std::vector<Denial>& denials() const { return denials_; }
  /// Returns the holders that whenBusy: Replace asks to leave. Call it after all grants.
  [[nodiscard]] std::vector<std::size_t> replaced() const;

 private:
  static constexpr std::size_t none = static_cast<std::size_t>(-1);

  /// Only keys of waiting claims have one.
  struct Key {
    std::int64_t limit = 0;
    std::int64_t in_use = 0;    // by holders that are known
    std::int64_t lined_up = 0;  // see line_up()
    bool is_blocked = false;    // see admit()
    /// Unless whenBusy is Queue: for each namespace its holders and waiting claims, the newest first.
    std::vector<std::vector<std::size_t>> rivals;
  };
  struct Place {
    std::size_t key = none;  // in `keys_`
    bool is_denied = false;
    bool is_granted = false;  // by this decision
    bool is_tied = false;
  };

  void check(std::size_t claim);
  void count_holders(std::span<const KeySum> sums);
  void find_rivals();
  void find_ties(std::span<const std::size_t> rivals);
  void supersede(const Key& key);
  void supersede(std::span<const std::size_t> rivals, std::int64_t kept);
  [[nodiscard]] WorkAge age_of(std::size_t claim) const;
  void replace(const Key& key, std::span<const std::size_t> rivals, std::vector<std::size_t>& holders) const;
  void deny(std::size_t claim, std::string_view reason, std::string_view message);
  [[nodiscard]] std::size_t key_of(std::size_t claim) const { return places_.empty() ? none : places_[claim].key; }
  [[nodiscard]] bool holds(std::size_t claim) const { return claims_[claim].holds || places_[claim].is_granted; }
  [[nodiscard]] bool displaces(std::size_t claim) const;
  [[nodiscard]] std::int64_t room_of(const Key& key) const;

  const Spec& spec_;
  std::span<const ClaimIn> claims_;
  std::span<const KeyIn> keyed_;
  std::vector<Place> places_;  // one for each element of `keyed_`
  std::vector<Key> keys_;
  std::int64_t unknown_units_ = 0;  // of holders that may have any key
  std::vector<Denial> denials_;
};

}  // namespace konductor::semaphore
