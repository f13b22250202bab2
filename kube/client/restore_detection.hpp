#pragma once

#include "kube/values/error.hpp"
#include "kube/values/response.hpp"

#include <string>
#include <string_view>

/// How a process finds out that etcd was restored from a backup. docs/decisions/0042-restores-and-overload.md has the
/// reasons, and the restores that stay unnoticed.
namespace konductor::kube {

/// An annotation of an election's Lease: the time at which a replica noticed a restore. Nobody leads while it is there.
inline constexpr const char* restored_annotation = "sync.konductor.io/restored";

/// A process may act only while this is `none`.
enum class Restore {
  none,
  suspected,    // the API server may only be lagging, or away
  proven,       // lasts until a person acts
  acknowledged  // a person has removed the annotation; the caches of this process are still from before the restore
};

/// Follows the resourceVersion of an election's Lease. The leader writes it every second, so each backup has an older
/// one, however far the versions of other objects have come since the restore.
class LeaseVersions {
 public:
  /// With `accepts_bump`, a restore does not count if it has raised the versions as docs/backup.md says.
  explicit LeaseVersions(bool accepts_bump) : accepts_bump_(accepts_bump) {}

  /// Takes each answer that shows the Lease, in the order of the requests.
  void observe(std::string_view version, bool is_annotated);
  [[nodiscard]] Restore restore() const { return restore_; }

 private:
  bool accepts_bump_;
  Restore restore_ = Restore::none;
  std::string highest_;    // before the restore
  std::string annotated_;  // the last version that had the annotation
};

/// Follows the resourceVersions of consistent lists of one resource, for a process that has no Lease.
class ListVersions {
 public:
  static constexpr int seconds_between_lists = 2;

  void observe(const Result<Response>& list);
  /// Never returns Restore::acknowledged.
  [[nodiscard]] Restore restore() const { return restore_; }

 private:
  Restore restore_ = Restore::none;
  std::string highest_;
  int older_lists_ = 0;  // since the last one that was up to date
};

}  // namespace konductor::kube
