#pragma once

#include "jobs/controller/job_view.hpp"
#include "kube/client/clock.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>

namespace konductor::jobs {

/// Knows when each Job must be reconciled. Of Jobs that are due together, the oldest comes first, and so asks first.
class DueJobs {
 public:
  /// `view` must outlive this object.
  explicit DueJobs(const JobView& view) : view_(view) {}

  /// Keeps an earlier time that the Job already has. Without `at` the Job is due now.
  void add(const std::string& key, kube::MonoTime at = kube::MonoTime::min());
  /// Returns nothing if no Job has a time.
  [[nodiscard]] std::optional<kube::MonoTime> next_time() const;
  /// Removes the Job of next_time(), which must exist, and returns its key.
  std::string take();

 private:
  /// The time, the Job's creation, its first resourceVersion, and its key.
  using Entry = std::tuple<kube::MonoTime, std::int64_t, std::uint64_t, std::string>;

  const JobView& view_;
  std::set<Entry> ordered_;
  std::map<std::string, std::set<Entry>::iterator> by_key_;
};

}  // namespace konductor::jobs
