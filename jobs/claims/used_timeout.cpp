#include "jobs/claims/used_timeout.hpp"

#include "jobs/claims/on_close.hpp"
#include "jobs/workloads/annotation_values.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

using std::chrono::seconds;

/// A primitive may never close, or close in centuries.
constexpr kube::Duration max_advance = std::chrono::days{1};

/// A primitive counts as closed until an operator has opened it. A primitive that is missing, is invalid or will never
/// open does not stop the clock.
bool is_closed(const Requirements& requirements, kube::WallTime now) {
  return std::ranges::any_of(requirements.all, [now](const Requirement& requirement) {
    const core::Closing closing = requirement.closing();
    return (closing.is_closed || closing.stops_work_at(now)) && !requirement.watched->state.stalled;
  });
}

}  // namespace

kube::Duration UsedTimeout::used_at(kube::WallTime now) const {
  return std::clamp(used - (by - now), kube::Duration{0}, used);
}

std::optional<kube::WallTime> UsedTimeout::expiry_of(kube::Duration timeout) const {
  return used >= timeout ? std::optional(by - (used - timeout)) : std::nullopt;
}

UsedTimeout used_timeout_of(const Workload& job) {
  const auto parts = split_list(job.annotation(used_timeout_annotation));
  if (parts.size() != 3 || parts[2] != job.uid) return {};
  const auto used = kube::parse_duration(parts[0]);
  const auto by = kube::parse_rfc3339(parts[1]);
  // The upper bound keeps sums from overflowing.
  if (!used || !by || *used > std::chrono::years{100}) return {};
  return {*used, *by};
}

std::string to_annotation(const UsedTimeout& value, const Workload& job) {
  return fmt::format("{},{},{}", kube::to_string(value.used), kube::to_rfc3339(value.by), job.uid);
}

std::optional<UsedTimeout> next_used_timeout(const Workload& job, const Requirements& requirements,
                                             kube::WallTime now) {
  const WaitOptions& options = requirements.options;
  if (!job.is_waiting() || !options.counts_only_open_time()) return std::nullopt;
  const UsedTimeout stored = used_timeout_of(job);
  // The annotation has whole seconds. Rounding up lets the timeout expire late rather than early.
  const kube::WallTime from = std::chrono::ceil<seconds>(now);
  if (is_closed(requirements, now))
    return stored.by > from ? std::optional(UsedTimeout{stored.used_at(from), from}) : std::nullopt;

  const kube::WallTime latest = from + max_advance;
  const kube::WallTime by = std::chrono::ceil<seconds>(std::min(next_closing(requirements).value_or(latest), latest));
  if (now < stored.by && stored.by <= by) return std::nullopt;
  return UsedTimeout{stored.used_at(from) + (by - from), by};
}

}  // namespace konductor::jobs
