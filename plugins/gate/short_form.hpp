#pragma once

#include "gate/types.hpp"

#include <string_view>

namespace konductor::gate {

/// Parses "job/data-loader=Complete", "cronjob/load@2h", "deployment/db", "pod/db-0:Ready=False",
/// "service/edge:{.spec.type}=NodePort" or, of another namespace, "semaphore/team-a/api-quota=2". A text without a
/// name, "pod:Ready", takes `selector`. Failures may follow: "widget/w=Done+failOn=Lost+failOn:Broken". Any other text
/// gives a condition with a `error`.
Condition parse_condition(std::string_view text, std::string_view selector = {});

/// Returns whether `typed` is one of `names`, alone or as kubectl writes it: NAME.GROUP or NAME.v1.GROUP.
[[nodiscard]] bool names_type(std::string_view typed, std::string_view names, std::string_view group);

inline constexpr std::string_view cron_job_never_ends =
    "a CronJob is never ready or complete: write cronjob/NAME@2h for its newest Job of the last two hours, or =Exists";

}  // namespace konductor::gate
