#include "core/decision/claim_view.hpp"

#include <algorithm>

// Two sources feed the cache. The watch delivers a list and then events, and only the watch advances `rv_`. The
// responses to the operator's own requests arrive through overlay() and tombstone(), and can be ahead of the watch or
// behind it.
namespace konductor::core {

ClaimView::Change ClaimView::begin() {
  listed_.clear();
  listing_ = true;
  return {};
}

ClaimView::Change ClaimView::apply(Claim claim) {
  // Watch events come in the order of their resourceVersions, so the cache was complete up to just before this one.
  // The items of a list have no such order, so during a list the cache is complete only up to `rv_`.
  const std::uint64_t complete_up_to = listing_ ? rv_ : std::max<std::uint64_t>(claim.metadata.rv, 1) - 1;
  if (listing_)
    listed_.insert(claim.metadata.key);
  else
    rv_ = std::max(rv_, claim.metadata.rv);
  if (tombstones_.contains(claim.metadata.uid)) return {};
  const bool is_first = known(claim.metadata.key, claim.metadata.uid) == nullptr;
  Change change = put(std::move(claim));
  if (is_first && change.applied != nullptr) change.applied->notes.newer_than = complete_up_to;
  return change;
}

ClaimView::Change ClaimView::remove(const Claim& claim) {
  rv_ = std::max(rv_, claim.metadata.rv);
  Change change;
  // The primitive's reconcile may be waiting for the watch to confirm this deletion.
  if (tombstones_.erase(claim.metadata.uid) > 0) change.primitives.push_back(claim.spec.primitive);
  const auto* known = find(claim.metadata.key);
  if (known != nullptr && known->metadata.uid == claim.metadata.uid) take_out(claim.metadata.key, change);
  return change;
}

ClaimView::Change ClaimView::finish_list(std::uint64_t rv) {
  Change change;
  std::vector<std::string> gone;
  // A cached claim that is missing from the list was deleted, unless the cached claim is newer than the list.
  for (const auto& [key, known] : claims_)
    if (!listed_.contains(key) && known.claim.metadata.rv <= rv) gone.push_back(key);
  for (const auto& key : gone) take_out(key, change);
  listed_.clear();
  tombstones_.clear();
  for (auto& [primitive, claims] : by_primitive_) claims.sort();
  listing_ = false;
  synced_ = true;
  rv_ = std::max(rv_, rv);
  return change;
}

void ClaimView::progress(std::uint64_t rv) noexcept {
  if (!listing_) rv_ = std::max(rv_, rv);
}

ClaimView::Change ClaimView::overlay(Claim claim) {
  if (tombstones_.contains(claim.metadata.uid)) return {};
  // Ignore a late response for a claim whose deletion the watch has already shown.
  const auto* known = find(claim.metadata.key);
  if (claim.metadata.rv <= rv_ && (known == nullptr || known->metadata.uid != claim.metadata.uid)) return {};
  return put(std::move(claim));
}

void ClaimView::set_default_priority(const kube::NamespacedName& primitive, std::int64_t priority) {
  const auto found = by_primitive_.find(primitive);
  if (found != by_primitive_.end()) found->second.set_default_priority(priority);
}

void ClaimView::open(KnownClaim& known) {
  by_primitive_.at(known.claim.spec.primitive).open(known);
}

void ClaimView::close(KnownClaim& known) {
  if (known.open) by_primitive_.at(known.claim.spec.primitive).close(known);
}

void ClaimView::open_waiting(const kube::NamespacedName& primitive) {
  const auto found = by_primitive_.find(primitive);
  if (found != by_primitive_.end()) found->second.open_waiting();
}

ClaimView::Change ClaimView::tombstone(const std::string& key, const std::string& uid) {
  Change change;
  const auto* known = find(key);
  if (known == nullptr || known->metadata.uid != uid) return change;
  tombstones_.insert(uid);
  take_out(key, change);
  return change;
}

const Claim* ClaimView::find(const std::string& key) const {
  const auto found = claims_.find(key);
  return found == claims_.end() ? nullptr : &found->second.claim;
}

KnownClaim* ClaimView::known(const std::string& key, const std::string& uid) {
  return const_cast<KnownClaim*>(std::as_const(*this).known(key, uid));
}

const ClaimIndex& ClaimView::index(const kube::NamespacedName& primitive) const {
  static const ClaimIndex none;
  const auto found = by_primitive_.find(primitive);
  return found == by_primitive_.end() ? none : found->second;
}

const KnownClaim* ClaimView::known(const std::string& key, const std::string& uid) const {
  const auto found = claims_.find(key);
  if (found == claims_.end()) return nullptr;
  const bool matches_uid = uid.empty() || found->second.claim.metadata.uid == uid;
  return matches_uid ? &found->second : nullptr;
}

std::vector<KnownClaim*> ClaimView::of_pod(const std::string& pod_uid) const {
  std::vector<KnownClaim*> claims;
  const auto [first, last] = by_pod_.equal_range(pod_uid);
  for (auto at = first; at != last; ++at) claims.push_back(at->second);
  return claims;
}

std::vector<KnownClaim*> ClaimView::crossing_from(const std::string& ns) const {
  const auto found = crossing_.find(ns);
  if (found == crossing_.end()) return {};
  return {found->second.begin(), found->second.end()};
}

/// Inserts or updates a claim, unless the cache has that version or a newer one. A new UID resets the notes.
ClaimView::Change ClaimView::put(Claim claim) {
  Change change;
  const auto [at, is_new] = claims_.try_emplace(claim.metadata.key);
  KnownClaim& known = at->second;
  const auto primitive = claim.spec.primitive;
  if (!is_new) {
    if (known.claim.metadata.rv >= claim.metadata.rv) return change;
    change.primitives.push_back(known.claim.spec.primitive);
  }
  const bool stays_in_same_indexes = !is_new && known.claim.metadata.uid == claim.metadata.uid &&
                                     known.claim.spec.primitive == primitive &&
                                     known.claim.spec.pod_uid == claim.spec.pod_uid;
  if (stays_in_same_indexes) {
    by_primitive_.at(primitive).change(known, std::move(claim));
  } else {
    if (!is_new) leave(known);
    if (!is_new && known.claim.metadata.uid != claim.metadata.uid) {
      change.gone.push_back(known.claim.metadata.uid);
      known.notes = {};
    }
    known.claim = std::move(claim);
    enter(known);
  }
  if (change.primitives.empty() || change.primitives.back() != primitive) change.primitives.push_back(primitive);
  change.applied = &known;
  return change;
}

void ClaimView::take_out(const std::string& key, Change& change) {
  const auto found = claims_.find(key);
  if (found == claims_.end()) return;
  change.gone.push_back(found->second.claim.metadata.uid);
  change.primitives.push_back(found->second.claim.spec.primitive);
  leave(found->second);
  claims_.erase(found);
}

void ClaimView::enter(KnownClaim& known) {
  auto& claims = by_primitive_[known.claim.spec.primitive];
  if (listing_ && !synced_) {  // finish_list() sorts the initial list
    claims.append(known);
  } else {
    claims.add(known);
  }
  if (!known.claim.spec.pod_uid.empty()) by_pod_.emplace(known.claim.spec.pod_uid, &known);
  if (known.claim.crosses_namespaces()) crossing_[known.claim.metadata.name.ns].insert(&known);
}

void ClaimView::leave(KnownClaim& known) {
  const auto of_primitive = by_primitive_.find(known.claim.spec.primitive);
  of_primitive->second.remove(known);
  if (of_primitive->second.all().empty()) by_primitive_.erase(of_primitive);
  const auto [first, last] = by_pod_.equal_range(known.claim.spec.pod_uid);
  const auto pod_entry = std::find_if(first, last, [&](const auto& pair) { return pair.second == &known; });
  if (pod_entry != last) by_pod_.erase(pod_entry);
  if (!known.claim.crosses_namespaces()) return;
  const auto crossing = crossing_.find(known.claim.metadata.name.ns);
  crossing->second.erase(&known);
  if (crossing->second.empty()) crossing_.erase(crossing);
}

}  // namespace konductor::core
