#include "semaphore/keys.hpp"

#include "semaphore/reasons.hpp"

#include <konductor/plugin.h>

#include <algorithm>
#include <tuple>
#include <unordered_map>

// Keys has four mechanisms:
// 1. Validation: the constructor denies the claims that do not fit spec.perKey.
// 2. The limit of each key: admit() and take() apply it during the grants, and line_up() explains the waits afterwards.
// 3. With whenBusy KeepNewest or Replace, supersede() denies the waiting claims of older work, and find_ties() marks
//    the claims whose order is unknown.
// 4. With whenBusy Replace, replaced() also chooses the holders of older work that must leave.
namespace konductor::semaphore {
namespace {

/// Caps a claim's units just above the highest limit, so that no sum overflows.
std::int64_t bounded_units(const ClaimIn& claim) {
  return std::min<std::int64_t>(units_of(claim), max_permits + 1);
}

}  // namespace

Keys::Keys(const Spec& spec, std::span<const ClaimIn> claims, std::span<const KeyIn> keyed,
           std::span<const KeySum> sums)
    : spec_(spec), claims_(claims), keyed_(keyed), states_(keyed.size()) {
  for (std::size_t i = 0; i < keyed.size(); ++i) deny_if_invalid(i);
  if (!spec.per_key) return;
  count_holders(sums);
  if (spec.per_key->when_busy == WhenBusy::queue) return;
  find_rivals();
  for (const Key& key : keys_) {
    supersede(key);
    for (const auto& rivals : key.rivals) find_ties(rivals);
  }
}

/// A claim that already waited when perKey was set or removed keeps waiting, and counts only against spec.permits.
void Keys::deny_if_invalid(std::size_t claim) {
  if (claims_[claim].holds) return;
  if (keyed_[claim].is_irrevocable && spec_.per_key && spec_.per_key->when_busy != WhenBusy::queue)
    return deny(claim, cannot_be_displaced_reason,
                "KeepNewest and Replace end older work, and Konductor cannot end a Pod. Let a suspended Job wait "
                "instead, or set perKey.whenBusy to Queue");
  if (keyed_[claim].was_accepted) return;
  const bool has_key = !keyed_[claim].key.empty();
  if (spec_.per_key && !has_key) {
    deny(claim, key_missing_reason,
         "the semaphore has perKey, so each claim needs a key; name one with --key, spec.key, or the annotation "
         "sync.konductor.io/key of a Job or Pod. In a list of several, write semaphore/NAME,key=KEY");
  } else if (!spec_.per_key && has_key) {
    deny(claim, KONDUCTOR_KEY_UNEXPECTED,
         "the claim has a key, but the semaphore has no perKey; set spec.perKey, or leave the key out");
  }
}

void Keys::count_holders(std::span<const KeySum> sums) {
  std::unordered_map<std::string_view, std::size_t> indices;
  for (std::size_t i = 0; i < keyed_.size(); ++i) {
    if (claims_[i].holds || keyed_[i].key.empty()) continue;
    states_[i].key = indices.try_emplace(keyed_[i].key, indices.size()).first->second;
  }
  keys_.resize(indices.size());
  for (const auto& [key, index] : indices) keys_[index].limit = spec_.per_key->limit_of(key);
  for (const KeySum& sum : sums)
    if (const auto found = indices.find(sum.key); found != indices.end()) keys_[found->second].in_use = sum.units;
  for (std::size_t i = 0; i < keyed_.size(); ++i) {
    if (!claims_[i].holds) continue;
    if (!keyed_[i].is_known) {
      unknown_units_ += bounded_units(claims_[i]);
    } else if (const auto found = indices.find(keyed_[i].key); found != indices.end()) {
      states_[i].key = found->second;
      keys_[found->second].in_use += bounded_units(claims_[i]);
    }
  }
}

void Keys::find_rivals() {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < states_.size(); ++i)
    if (states_[i].key != none) all.push_back(i);
  // By namespace, and within it the newest work first.
  std::ranges::sort(all, [this](std::size_t lhs, std::size_t rhs) {
    return std::tuple(claims_[lhs].ns, age_of(rhs).rank(), rhs) < std::tuple(claims_[rhs].ns, age_of(lhs).rank(), lhs);
  });
  for (const std::size_t claim : all) {
    auto& rivals = keys_[states_[claim].key].rivals;
    if (rivals.empty() || claims_[rivals.back().front()].ns != claims_[claim].ns) rivals.emplace_back();
    rivals.back().push_back(claim);
  }
}

WorkAge Keys::age_of(std::size_t claim) const {
  return keyed_[claim].work.created == 0 ? WorkAge{claims_[claim].created} : keyed_[claim].work;
}

/// Marks neighbouring rivals whose order is unknown, such as a Job and a command from the same second. The rivals of
/// one second are adjacent, and sorted by scale. So if a second has any such pair, it also has such a pair of
/// neighbours. Only these neighbours are marked.
void Keys::find_ties(std::span<const std::size_t> rivals) {
  std::size_t previous = none;
  for (const std::size_t claim : rivals) {
    if (is_denied(claim)) continue;
    if (previous != none && !age_of(previous).is_ordered_with(age_of(claim))) {
      states_[previous].is_tied = true;
      states_[claim].is_tied = true;
    }
    previous = claim;
  }
}

/// Denies the waiting claims of this key that newer work has made obsolete. Each namespace is judged separately, and
/// may keep as many waiting claims as the key has free permits, but at least one. take() calls this function again
/// after each grant, because the new holder may supersede further claims.
void Keys::supersede(const Key& key) {
  const std::int64_t max_waiting = std::max<std::int64_t>(key.limit - key.in_use, 1);
  for (const auto& rivals : key.rivals) supersede(rivals, max_waiting);
}

/// Denies the superseded claims among `rivals`, which are the holders and waiting claims of one key and namespace,
/// sorted with the newest work first. A waiting claim is superseded if a newer rival holds the key, because the claim
/// would undo the newer work. It is also superseded if newer work has already started (KeyIn::is_overtaken), or if
/// `max_waiting` newer rivals keep waiting. A waiting rival counts only if may_displace() accepts it.
///
/// The difficulty is that the order of WorkAge is only partial. So an earlier entry of `rivals` is not always newer.
///
/// Invariants, whenever the loop judges a claim:
/// 1. `all` summarizes every rival that the loop has visited.
/// 2. `of_later_seconds` summarizes the rivals from a later second than the claim.
/// 3. `newer` summarizes the rivals from a later second, and the visited rivals from the same second that can be
///    compared with the claim. The claim is judged by `newer`, so a rival of unknown order never supersedes it.
///
/// The sort keeps each second together, and each scale within a second. When a new second begins, all visited rivals
/// are newer, so both other summaries become `all`. When the claim cannot be compared with the previous rival, it
/// cannot be compared with any visited rival of its second, so `newer` is reset to `of_later_seconds`.
///
/// Example: the key has one permit, so `max_waiting` is 1.
///
///   rival     work                        newer.holder  newer.waiting  result
///   A waits   Job, second 11, sequence 8  none          0              A keeps waiting.
///   B waits   Job, second 11, sequence 7  none          1              B is denied, because A is newer.
///   C waits   command, second 11.5        none          0              C keeps waiting, because A may be older.
///   D holds   Job, second 10              none          2              D keeps its permit.
///   E waits   Job, second 9               D             2              E is denied, because D is newer and holds.
void Keys::supersede(std::span<const std::size_t> rivals, std::int64_t max_waiting) {
  // An Ahead summarizes a set of visited rivals.
  struct Ahead {
    std::size_t holder = none;  // the holder with the newest work
    std::int64_t waiting = 0;   // the number of waiting claims that stay
  };
  Ahead all;
  Ahead of_later_seconds;
  Ahead newer;
  WorkAge previous;
  for (const std::size_t claim : rivals) {
    const WorkAge age = age_of(claim);
    if (age.second() != previous.second()) {
      of_later_seconds = all;
      newer = all;
    }
    if (!age.is_ordered_with(previous)) newer = of_later_seconds;
    previous = age;
    if (is_denied(claim)) continue;
    if (holds(claim)) {
      if (all.holder == none) all.holder = claim;
      if (newer.holder == none) newer.holder = claim;
    } else if (newer.holder != none && age_of(newer.holder).is_newer_than(age)) {
      deny(claim, superseded, "a newer claim holds its key");
    } else if (keyed_[claim].is_overtaken) {
      deny(claim, superseded, "newer work for its key has started");
    } else if (newer.waiting >= max_waiting) {
      deny(claim, superseded, "a newer claim for its key has taken its place");
    } else if (may_displace(claim)) {
      ++all.waiting;
      ++newer.waiting;
    }
  }
}

/// Returns whether the claim may block or supersede others. A `no_wait` claim may not, because it does not keep
/// waiting. A claim above a limit may not either, because it cannot be granted.
bool Keys::may_displace(std::size_t claim) const {
  const bool is_too_large = exceeds(claim) || (spec_.permits > 0 && units_of(claims_[claim]) > spec_.permits);
  return !claims_[claim].no_wait && !is_too_large;
}

void Keys::deny(std::size_t claim, std::string_view reason, std::string_view message) {
  states_[claim].is_denied = true;
  denials_.push_back({claim, reason, message});
}

/// The permits of holders whose key is unknown count against every key.
std::int64_t Keys::free_permits(const Key& key) const {
  return key.limit - key.in_use - unknown_units_;
}

bool Keys::exceeds(std::size_t claim) const {
  return key_of(claim) != none && !is_paused(claim) && units_of(claims_[claim]) > limit_of(claim);
}

bool Keys::fits(std::size_t claim) const {
  return key_of(claim) == none || units_of(claims_[claim]) <= free_permits(keys_[key_of(claim)]);
}

bool Keys::admit(std::size_t claim) {
  if (is_denied(claim) || is_announced(claim)) return false;
  if (key_of(claim) == none || claims_[claim].holds) return true;
  Key& key = keys_[key_of(claim)];
  if (!key.is_blocked && fits(claim)) return true;
  if (may_displace(claim)) key.is_blocked = true;
  return false;
}

void Keys::take(std::size_t claim) {
  if (key_of(claim) == none) return;
  Key& key = keys_[key_of(claim)];
  key.in_use += bounded_units(claims_[claim]);
  states_[claim].is_granted = true;
  supersede(key);
}

bool Keys::line_up(std::size_t claim) {
  if (key_of(claim) == none) return true;
  Key& key = keys_[key_of(claim)];
  const bool fits_key = units_of(claims_[claim]) <= free_permits(key) - key.lined_up;
  if (may_displace(claim) && !is_announced(claim)) key.lined_up += bounded_units(claims_[claim]);
  return fits_key;
}

std::vector<std::size_t> Keys::replaced() const {
  std::vector<std::size_t> holders;
  // A paused semaphore or key would stop the old work and not start the new one.
  if (!spec_.per_key || spec_.per_key->when_busy != WhenBusy::replace || spec_.permits == 0) return holders;
  for (const Key& key : keys_) {
    if (key.limit == 0) continue;
    for (const auto& rivals : key.rivals) replace(key, rivals, holders);
  }
  return holders;
}

/// Chooses the holders of one key and namespace that whenBusy: Replace revokes, and adds them to `holders`. `rivals` is
/// sorted with the newest work first, so the second loop runs backwards and chooses the oldest holders first.
///
/// Invariants of the second loop:
/// 1. `missing` is the number of permits that the waiting rivals would still lack after the revoked and the chosen
///    holders have left. The loop stops when no permit is missing, so deciding again revokes no further holder.
/// 2. A holder is chosen only if a waiting rival is known to be newer. It is enough to compare the holder with
///    `newest`: the first entry is newer than all work of earlier seconds, and within the second of that entry,
///    `newest` has the newest waiting rival of each scale (see WorkAge).
///
/// Example: the key has 3 permits. A and the newer B hold one each, and a claim of another namespace holds the third. C
/// is newer than both, and requests one permit. `missing` is 3 - 3 + 1 = 1, so A is chosen and B stays. In the next
/// decision A is being revoked, so `missing` is 3 - 3 + 1 - 1 = 0, and B stays again.
void Keys::replace(const Key& key, std::span<const std::size_t> rivals, std::vector<std::size_t>& holders) const {
  std::int64_t missing = key.in_use - key.limit;  // permits that must be freed; negative: there are spare ones
  std::vector<WorkAge> newest;
  for (const std::size_t claim : rivals) {
    if (keyed_[claim].is_revoking) missing -= bounded_units(claims_[claim]);
    if (holds(claim) || is_denied(claim) || !may_displace(claim)) continue;
    missing += bounded_units(claims_[claim]);
    // Within a second the scales descend, so this keeps the first waiting rival of each scale.
    if (newest.empty() || age_of(claim).scale() < newest.back().scale()) newest.push_back(age_of(claim));
  }
  for (auto claim = rivals.rbegin(); claim != rivals.rend() && missing > 0; ++claim) {
    const auto is_newer = [&](const WorkAge& age) { return age.is_newer_than(age_of(*claim)); };
    if (!claims_[*claim].holds || keyed_[*claim].is_revoking || std::ranges::none_of(newest, is_newer)) continue;
    holders.push_back(*claim);
    missing -= bounded_units(claims_[*claim]);
  }
}

}  // namespace konductor::semaphore
