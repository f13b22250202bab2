#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/restore_detection.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>

namespace konductor::kube {

/// An annotation of the Lease: "IDENTITY/VERSION" of the program that wrote it last. VERSION is the leader's if
/// IDENTITY is the holder of the Lease.
inline constexpr const char* leader_annotation = "sync.konductor.io/leader";
/// Returns the version of the program that leads by this Lease. Empty if no program leads, or if the leader did not
/// write its version.
[[nodiscard]] std::string leader_version(const nlohmann::json& lease);
/// An annotation of the Lease: "IDENTITY/VERSION TEXT". TEXT says which plugins that program has loaded.
inline constexpr const char* plugins_annotation = "sync.konductor.io/plugins";
/// Returns that text if it is the leader's. A leader of a former release leaves the annotation as it was.
[[nodiscard]] std::string leader_plugins(const nlohmann::json& lease);

/// A process that takes part in an election.
struct Candidate {
  std::string identity;
  std::string version;
  std::string plugins;        // may be empty
  bool accepts_bump = false;  // see LeaseVersions
};

/// Returns the resource of the Lease.
[[nodiscard]] const Resource& lease_resource();

/// The coordination.k8s.io/v1 Lease of an election as this process last saw it, and the requests that read and write
/// it.
class ElectionRecord {
 public:
  /// This process leads for `duration` without a renewal.
  ElectionRecord(NamespacedName lease, const Candidate& own, Duration duration);

  void observe(const nlohmann::json& lease, MonoTime now);
  /// Returns the identity of the holder. Empty: there is none.
  [[nodiscard]] const std::string& holder() const { return holder_; }
  [[nodiscard]] bool is_ours() const { return holder_ == identity_; }
  /// Returns when the Lease is free if its holder does not renew it. That is the holder's lease duration, or ours if it
  /// is longer, after this process saw the last change.
  [[nodiscard]] MonoTime free_at() const;
  [[nodiscard]] Restore restore() const { return versions_.restore(); }
  /// Returns whether the Lease lacks restored_annotation, although it should have it. Each write then adds it.
  [[nodiscard]] bool must_annotate() const;

  /// Returns a text for messages, for example "get leases.coordination.k8s.io konductor/operator".
  [[nodiscard]] std::string doing(const std::string& verb) const;

  [[nodiscard]] Request get() const;
  // These writes succeed only if the Lease has not changed since observe(). `now` becomes its renewTime.
  [[nodiscard]] Request create(WallTime now);
  [[nodiscard]] Request take_over(WallTime now);
  [[nodiscard]] Request renew(WallTime now);
  [[nodiscard]] Request release(WallTime now);
  /// Writes only the annotations, under the same condition.
  [[nodiscard]] Request annotate(WallTime now);

 private:
  nlohmann::json next_spec(WallTime now);
  [[nodiscard]] nlohmann::json annotations() const;
  [[nodiscard]] Request patch(const nlohmann::json& spec) const;

  NamespacedName lease_;
  std::string identity_;
  std::string signature_;  // value of leader_annotation
  std::string plugins_;
  Duration duration_;
  LeaseVersions versions_;
  bool is_annotated_ = false;  // the Lease has restored_annotation
  WallTime written_{};         // the last renewTime that this process wrote
  std::string version_;
  std::string holder_;
  std::int64_t transitions_ = 0;
  Duration claimed_{};          // the holder's own lease duration
  MonoTime unchanged_since_{};  // by the clock of this process
};

}  // namespace konductor::kube
