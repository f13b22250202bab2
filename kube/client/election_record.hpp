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
/// Returns the program version of the Lease's holder. Empty if there is no holder, or if it did not write its version.
[[nodiscard]] std::string leader_version(const nlohmann::json& lease);
/// An annotation of the Lease: "IDENTITY/VERSION TEXT". TEXT says which plugins that program has loaded.
inline constexpr const char* plugins_annotation = "sync.konductor.io/plugins";
/// Returns TEXT of plugins_annotation if the current leader wrote it. Older releases do not update the annotation.
[[nodiscard]] std::string leader_plugins(const nlohmann::json& lease);

/// A process that takes part in an election.
struct Candidate {
  std::string identity;
  std::string version;
  std::string plugins;        // TEXT of plugins_annotation; may be empty
  bool accepts_bump = false;  // keep running after a restore of etcd with --bump-revision
};

[[nodiscard]] const Resource& lease_resource();

/// The last seen state of an election's coordination.k8s.io/v1 Lease. It also builds the requests about that Lease.
class ElectionRecord {
 public:
  /// `duration` is the leaseDurationSeconds that this process writes.
  ElectionRecord(NamespacedName lease, const Candidate& candidate, Duration duration);

  void observe(const nlohmann::json& lease, MonoTime now);
  /// Returns the identity of the holder. Empty: there is none.
  [[nodiscard]] const std::string& holder() const { return holder_; }
  [[nodiscard]] bool is_ours() const { return holder_ == identity_; }
  /// Returns when the Lease expires without a renewal: one lease duration after this process saw the last change. The
  /// longer of the holder's duration and ours counts.
  [[nodiscard]] MonoTime free_at() const;
  /// Returns whether the Lease's resourceVersions show that etcd was restored from a backup.
  [[nodiscard]] Restore restore() const { return versions_.restore(); }
  /// Returns whether a restore was noticed, and the Lease lacks the annotation that reports it. Each write adds it.
  [[nodiscard]] bool must_annotate() const;

  /// Describes a request for messages, for example "get leases.coordination.k8s.io konductor/operator".
  [[nodiscard]] std::string describe(const std::string& verb) const;

  [[nodiscard]] Request get() const;
  // These writes succeed only if the Lease has not changed since observe(). `now` becomes its renewTime.
  [[nodiscard]] Request create(WallTime now);
  [[nodiscard]] Request take_over(WallTime now);
  [[nodiscard]] Request renew(WallTime now);
  [[nodiscard]] Request release(WallTime now);
  /// Writes only the annotations, also only if the Lease has not changed.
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
  bool has_restored_annotation_ = false;
  WallTime renew_time_{};  // the last renewTime that this process wrote
  std::string resource_version_;
  std::string holder_;
  std::int64_t transitions_ = 0;
  Duration holder_duration_{};  // leaseDurationSeconds of the Lease
  MonoTime unchanged_since_{};  // by the clock of this process
};

}  // namespace konductor::kube
