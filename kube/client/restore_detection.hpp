#pragma once

#include "kube/values/error.hpp"
#include "kube/values/response.hpp"

#include <string>
#include <string_view>

/// How a process finds out that etcd was restored from a backup. docs/internals/design.md#restores-of-etcd has the
/// reasons, and the restores that stay unnoticed.
namespace konductor::kube {

/// An annotation of an election's Lease: the time at which a replica noticed a restore. Nobody leads while it is there.
inline constexpr const char* restored_annotation = "sync.konductor.io/restored";

/// Whether etcd was restored. A process may write only while this is `none`.
enum class Restore {
  none,
  suspected,    // the API server may just be lagging or unreachable
  proven,       // lasts until a person removes the annotation, or restarts a process that has no election
  acknowledged  // a person has removed the annotation; the caches of this process are still from before the restore
};

/// Detects a restore when the resourceVersion of the election's Lease goes back. The leader writes the Lease every
/// second, so every backup has an older version, whatever is written to other objects after the restore.
class LeaseVersions {
 public:
  /// With `accepts_bump`, a restore is ignored if it was done with `etcdutl snapshot restore --bump-revision`, which
  /// raises all versions. docs/backup.md has that procedure.
  explicit LeaseVersions(bool accepts_bump) : accepts_bump_(accepts_bump) {}

  /// Call this for each response with the Lease, in request order. `is_annotated`: it has restored_annotation.
  void observe(std::string_view version, bool is_annotated);
  [[nodiscard]] Restore restore() const { return restore_; }

 private:
  bool accepts_bump_;
  Restore restore_ = Restore::none;
  std::string highest_;         // the highest version seen before the restore
  std::string last_annotated_;  // the last version that had the annotation
};

/// Detects a restore when the resourceVersion of consistent lists goes back. For a process without an election.
class ListVersions {
 public:
  static constexpr int seconds_between_lists = 2;

  void observe(const Result<Response>& list);
  /// Never returns Restore::acknowledged.
  [[nodiscard]] Restore restore() const { return restore_; }

 private:
  Restore restore_ = Restore::none;
  std::string highest_;
  int older_lists_ = 0;  // consecutive lists with a version below highest_
};

}  // namespace konductor::kube
