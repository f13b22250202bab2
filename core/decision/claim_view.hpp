#pragma once

#include "core/decision/claim_index.hpp"
#include "kube/client/view_event.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace konductor::core {

/// The operator's cache of all claims of a kind, like an informer's store. It has the watch events up to rv(), and also
/// the responses to the operator's own writes. For each claim, the newest resourceVersion wins.
class ClaimView {
 public:
  using Ordered = ClaimIndex::Ordered;

  /// What a call has changed in the cache.
  struct Change {
    std::vector<kube::NamespacedName> primitives;  // those whose claims have changed
    std::vector<std::string> gone;                 // UIDs of claims that no longer exist
    KnownClaim* applied = nullptr;                 // the claim that is new or changed; null: none
  };

  Change begin();                            // watch event: a list begins
  Change apply(Claim claim);                 // watch event: a claim is listed, added or modified
  Change remove(const Claim& claim);         // watch event: a claim is deleted
  Change finish_list(std::uint64_t rv);      // watch event: the list ends
  void progress(std::uint64_t rv) noexcept;  // watch event: a bookmark
  /// Call this instead of apply() for a listed claim if the cache already has this version or a newer one.
  void keep(std::string key) { listed_.insert(std::move(key)); }

  /// Stores a claim from a response outside of the watch. Does nothing if the cached claim is newer, or was deleted.
  Change overlay(Claim claim);
  /// Sets the priority of this primitive's claims whose spec has none. Call it before each use of their order: the
  /// cache forgets the value when the primitive's last claim is gone.
  void set_default_priority(const kube::NamespacedName& primitive, std::int64_t priority);
  /// These call the functions of the same names on the primitive's ClaimIndex.
  void open(KnownClaim& known);
  void close(KnownClaim& known);
  void open_waiting(const kube::NamespacedName& primitive);
  /// Removes a claim that the API server no longer has. A tombstone keeps late events from restoring it.
  Change tombstone(const std::string& key, const std::string& uid);

  [[nodiscard]] bool has_tombstone(const std::string& uid) const { return tombstones_.contains(uid); }

  /// Returns the resourceVersion up to which the view is complete. 0: there was no list yet.
  [[nodiscard]] std::uint64_t rv() const noexcept { return rv_; }
  [[nodiscard]] bool is_synced() const noexcept { return synced_; }
  [[nodiscard]] const Claim* find(const std::string& key) const;
  /// Returns null if there is no such claim, or if it has another UID. An empty `uid` matches every claim.
  [[nodiscard]] KnownClaim* known(const std::string& key, const std::string& uid = {});
  [[nodiscard]] const KnownClaim* known(const std::string& key, const std::string& uid = {}) const;
  [[nodiscard]] const ClaimIndex& index(const kube::NamespacedName& primitive) const;
  /// Returns the claims of one primitive in the order in which they are served.
  [[nodiscard]] const Ordered& of(const kube::NamespacedName& primitive) const { return index(primitive).all(); }
  [[nodiscard]] std::vector<KnownClaim*> of_pod(const std::string& pod_uid) const;
  /// Returns the claims of this namespace whose primitives are in other namespaces.
  [[nodiscard]] std::vector<KnownClaim*> crossing_from(const std::string& ns) const;
  [[nodiscard]] std::size_t size() const noexcept { return claims_.size(); }

 private:
  Change put(Claim claim);
  void take_out(const std::string& key, Change& change);
  void enter(KnownClaim& known);
  void leave(KnownClaim& known);

  std::map<std::string, KnownClaim> claims_;  // by key; the addresses of elements are stable
  std::map<kube::NamespacedName, ClaimIndex> by_primitive_;
  std::unordered_multimap<std::string, KnownClaim*> by_pod_;
  std::map<std::string, std::set<KnownClaim*>> crossing_;  // cross-namespace claims, by the claim's namespace
  std::unordered_set<std::string> tombstones_;             // UIDs of claims whose end the watch has yet to show
  std::set<std::string> listed_;                           // keys of the claims in a list that is in progress
  std::uint64_t rv_ = 0;
  bool listing_ = false;
  bool synced_ = false;
};

}  // namespace konductor::core
