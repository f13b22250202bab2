#pragma once

#include "gate/object.hpp"
#include "gate/reasons.hpp"

#include <konductor/decide.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// A pipeline may run again with the same Job names. This tells the Jobs of its current run from those of previous
/// runs. A condition such as job/load@2h accepts only Jobs from at most `Condition::within` before the wait began.
namespace konductor::gate {

/// The annotation with the time for which a CronJob has scheduled a Job.
inline constexpr std::string_view scheduled_path =
    "{.metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp']}";

/// Parses RFC 3339 to microseconds since the Unix epoch. Drops fractions of a second.
[[nodiscard]] std::optional<std::int64_t> parse_time(std::string_view text);

/// Returns when the wait began: spec.since, or else the creation of the Gate.
[[nodiscard]] std::int64_t wait_start(const Condition& wanted, const plugin::Input& input);

/// Returns whether a Job is older than the condition allows, or was already being deleted when the wait began.
[[nodiscard]] bool is_from_previous_run(const Condition& wanted, const Object& object, const plugin::Input& input);

/// Returns the newest Job of the current run, or null. A deleted Job counts only if it had ended.
[[nodiscard]] const konductor_observed* newest_job(const Condition& wanted,
                                                   const std::vector<const konductor_observed*>& entries,
                                                   const plugin::Input& input);

/// Names the missing Job for a message: "load since 2024-01-15T01:00:00Z", "of CronJob load since …".
[[nodiscard]] std::string wanted_run(const Condition& wanted, const plugin::Input& input);

/// Warns that the remembered result of a Job may be from a previous run.
struct OutdatedWarning {
  std::string_view reason;
  std::string message;
};

/// Warns if the Job of the remembered result `reached` was replaced, or ended long ago. `entries` has the current Jobs.
[[nodiscard]] std::optional<OutdatedWarning> find_outdated_result(const Condition& wanted, const Finding& reached,
                                                                  const std::vector<const konductor_observed*>& entries,
                                                                  const plugin::Input& input);

}  // namespace konductor::gate
