#pragma once

#include "jobs/claims/requirements.hpp"

#include <optional>
#include <string>

/// The timeout of a Job with the on_close_annotation counts only while the Job's primitives are open.
namespace konductor::jobs {

/// The value of the used_timeout_annotation: at the time `by`, the Job will have waited for `used`, and its clock
/// stops. The time until the next closing is counted in advance. So a planned closing needs no write, and no closed
/// hour is counted if `konductor jobs` is down.
struct UsedTimeout {
  kube::Duration used{0};
  kube::WallTime by{};

  [[nodiscard]] kube::Duration used_at(kube::WallTime now) const;
  /// Returns nothing if the clock stops before the timeout has expired.
  [[nodiscard]] std::optional<kube::WallTime> expiry_of(kube::Duration timeout) const;
  bool operator==(const UsedTimeout&) const = default;
};

/// An annotation that is absent, malformed or copied from another Job counts as no time.
[[nodiscard]] UsedTimeout used_timeout_of(const Workload& job);
[[nodiscard]] std::string to_annotation(const UsedTimeout& value, const Workload& job);

/// Returns the value that the Job must get now, or nothing if it has the right one or needs none.
[[nodiscard]] std::optional<UsedTimeout> next_used_timeout(const Workload& job, const Requirements& requirements,
                                                           kube::WallTime now);

}  // namespace konductor::jobs
