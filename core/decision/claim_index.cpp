#include "core/decision/claim_index.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

// The sets and the sums depend on the claim's content. So each change calls leave() with the old content, and then
// enter() with the new content.
namespace konductor::core {
namespace {

/// Caps the units of one claim far above any valid value, so that sums cannot overflow even if a status was edited.
constexpr std::int64_t max_claim_units = std::int64_t{1} << 40U;

std::int64_t units_of(const Claim& claim) noexcept {
  return std::clamp<std::int64_t>(claim.status.held_units, 1, max_claim_units);
}

/// Compares two versions of one claim in the fields that served_before() reads. The name cannot differ.
bool has_same_queue_position(const Claim& lhs, const Claim& rhs) noexcept {
  return lhs.status.is_reserved == rhs.status.is_reserved && lhs.spec.priority == rhs.spec.priority &&
         lhs.queued_at() == rhs.queued_at();
}

void insert(ClaimIndex::Ordered& claims, KnownClaim& known) {
  const ClaimIndex::ServedFirst before;
  const bool is_last = claims.empty() || before(claims.back(), &known);
  claims.insert(is_last ? claims.end() : std::ranges::upper_bound(claims, &known, before), &known);
}

void erase(ClaimIndex::Ordered& claims, KnownClaim& known) {
  claims.erase(std::ranges::lower_bound(claims, &known, ClaimIndex::ServedFirst{}));
}

}  // namespace

bool ClaimIndex::ServedFirst::operator()(const KnownClaim* lhs, const KnownClaim* rhs) const noexcept {
  return served_before(lhs->claim, rhs->claim);  // a total order, because each claim has a key of its own
}

bool ClaimIndex::GrantedFirst::operator()(const KnownClaim* lhs, const KnownClaim* rhs) const noexcept {
  return std::tie(lhs->claim.status.token, lhs->claim.metadata.key) <
         std::tie(rhs->claim.status.token, rhs->claim.metadata.key);
}

void ClaimIndex::add(KnownClaim& known) {
  sort();
  if (known.claim.spec.by_default) known.claim.spec.priority = default_priority_;
  insert(all_, known);
  if (known.claim.status.phase == Phase::pending) insert(waiting_, known);
  enter(known);
}

void ClaimIndex::append(KnownClaim& known) {
  if (known.claim.spec.by_default) known.claim.spec.priority = default_priority_;
  all_.push_back(&known);
  if (known.claim.status.phase == Phase::pending) waiting_.push_back(&known);
  enter(known);
  sorted_ = false;
}

void ClaimIndex::sort() {
  if (sorted_) return;
  sorted_ = true;
  std::ranges::sort(all_, ServedFirst{});
  std::ranges::sort(waiting_, ServedFirst{});
}

void ClaimIndex::remove(KnownClaim& known) {
  sort();
  leave(known);
  if (known.claim.status.phase == Phase::pending) erase(waiting_, known);
  erase(all_, known);
}

void ClaimIndex::change(KnownClaim& known, Claim claim) {
  sort();
  if (claim.spec.by_default) claim.spec.priority = default_priority_;
  const bool keeps_position = has_same_queue_position(known.claim, claim);
  const bool stays_in_waiting =
      keeps_position && known.claim.status.phase == Phase::pending && claim.status.phase == Phase::pending;
  leave(known);
  if (!keeps_position) erase(all_, known);
  if (!stays_in_waiting && known.claim.status.phase == Phase::pending) erase(waiting_, known);
  known.claim = std::move(claim);
  if (!keeps_position) insert(all_, known);
  if (!stays_in_waiting && known.claim.status.phase == Phase::pending) insert(waiting_, known);
  enter(known);
}

void ClaimIndex::set_default_priority(std::int64_t priority) {
  if (default_priority_ == priority) return;
  default_priority_ = priority;
  open_.clear();  // this set is ordered by priority, so it is rebuilt below
  for (auto* known : all_)
    if (known->claim.spec.by_default) known->claim.spec.priority = priority;
  sorted_ = false;
  sort();
  for (auto* known : all_)
    if (known->open) open_.insert(open_.end(), known);
}

void ClaimIndex::open(KnownClaim& known) {
  if (known.partition != nullptr) known.partition->is_parked = false;
  if (known.open) return;
  known.open = true;
  open_.insert(&known);
}

void ClaimIndex::close(KnownClaim& known) {
  if (!known.open) return;
  known.open = false;
  open_.erase(&known);
}

void ClaimIndex::open_waiting() {
  for (auto* known : waiting_) open(*known);
}

void ClaimIndex::park(const Ordered& claims) {
  std::unordered_map<Partition*, std::size_t> closed_claims;
  for (const auto* known : claims) {
    Partition* const partition = known->partition;
    if (known->open || partition == nullptr) continue;
    const std::size_t closed = ++closed_claims[partition];
    if (closed == partition->waiting) partition->is_parked = true;
  }
}

void ClaimIndex::enter_partition(KnownClaim& known) {
  const Claim& claim = known.claim;
  const auto& fields = claim.spec.fields;
  if (fields.empty() || fields.front().text.empty() || is_terminal(claim.status.phase)) return;
  auto& [value, partition] = *partitions_.try_emplace(fields.front().text).first;
  known.partition = &partition;
  partition.value = value;
  partition.is_parked = false;
  if (holds(claim.status.phase)) {
    partition.holders.insert(&known);
    partition.held_units += units_of(claim);
  } else {
    ++partition.waiting;
  }
}

void ClaimIndex::leave_partition(KnownClaim& known) {
  Partition* const partition = std::exchange(known.partition, nullptr);
  if (partition == nullptr) return;
  partition->is_parked = false;
  if (partition->holders.erase(&known) > 0) {
    partition->held_units -= units_of(known.claim);
  } else {
    --partition->waiting;
  }
  if (partition->holders.empty() && partition->waiting == 0) partitions_.erase(known.claim.spec.fields.front().text);
}

void ClaimIndex::enter(KnownClaim& known) {
  const Claim& claim = known.claim;
  enter_partition(known);
  if (claim.status.phase == Phase::pending) open(known);
  if (!holds(claim.status.phase)) return;
  ++holding_;
  held_units_ += units_of(claim);
  add_elsewhere(claim, units_of(claim));
  if (claim.status.held_units > 0) holders_.insert(&known);
  if (claim.status.phase == Phase::revoking || known.notes.liveness.problem) open(known);
}

/// Counts only claims under which Pods run, because these Pods outlive the claim if their namespace is deleted.
void ClaimIndex::add_elsewhere(const Claim& claim, std::int64_t units) {
  if (!claim.crosses_namespaces() || !claim.is_for_pods() || claim.status.held_units <= 0) return;
  const auto at = held_elsewhere_.try_emplace(claim.metadata.name.ns).first;
  at->second += units;
  if (at->second == 0) held_elsewhere_.erase(at);
}

void ClaimIndex::leave(KnownClaim& known) {
  const Claim& claim = known.claim;
  close(known);
  leave_partition(known);
  if (!holds(claim.status.phase)) return;
  --holding_;
  held_units_ -= units_of(claim);
  add_elsewhere(claim, -units_of(claim));
  holders_.erase(&known);
}

}  // namespace konductor::core
