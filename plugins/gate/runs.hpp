#pragma once

#include "gate/object.hpp"

#include <konductor/decide.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Tells the Jobs of this run of a pipeline from those of former runs.
namespace konductor::gate {

/// The time for which a CronJob has made a Job.
inline constexpr std::string_view scheduled_path =
    "{.metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp']}";

/// Reads RFC 3339, in whole seconds.
[[nodiscard]] std::optional<std::int64_t> parse_time(std::string_view text);

/// Returns when the wait began.
[[nodiscard]] std::int64_t origin_of(const Condition& wanted, const plugin::Input& input);

/// Returns whether this is a Job of a former run: it is older than the condition allows, or was already being deleted
/// when the Gate began to count.
[[nodiscard]] bool is_of_a_former_run(const Condition& wanted, const Object& object, const plugin::Input& input);

/// Returns the newest Job of this run among the answers, or null. A deleted Job counts only if it had ended.
[[nodiscard]] const konductor_observed* newest_job(const Condition& wanted,
                                                   const std::vector<const konductor_observed*>& answers,
                                                   const plugin::Input& input);

/// Returns which Job a condition lacks: "load since 2024-01-15T01:00:00Z", "of CronJob load since …".
[[nodiscard]] std::string wanted_run(const Condition& wanted, const plugin::Input& input);

/// A warning that a remembered result may not be the one that people mean.
struct Doubt {
  std::string_view reason;  // empty: there is no doubt
  std::string message;
};

/// `reached` is the result that the Gate remembers for this condition, and `answers` show the Jobs that exist now.
[[nodiscard]] Doubt doubt_about(const Condition& wanted, const Finding& reached,
                                const std::vector<const konductor_observed*>& answers, const plugin::Input& input);

inline constexpr std::string_view job_replaced = "JobReplaced";

}  // namespace konductor::gate
