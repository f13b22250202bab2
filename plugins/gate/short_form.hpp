#pragma once

#include "gate/types.hpp"

#include <string_view>

namespace konductor::gate {

/// Parses the short form of a condition: "job/data-loader=Complete", "cronjob/load@2h", "deployment/db",
/// "pod/db-0:Ready=False", "service/edge:{.spec.type}=NodePort" or, with a namespace, "semaphore/team-a/api-quota=2". A
/// condition without a name, "pod:Ready", uses `selector`. Failure checks may follow:
/// "widget/w=Done+failOn=Lost+failOn:Broken". For invalid text, the result has an `error`.
Condition parse_condition(std::string_view text, std::string_view selector = {});

/// Returns whether `type_name` is in the space-separated `names`: alone, or as NAME.GROUP or NAME.v1.GROUP.
[[nodiscard]] bool names_type(std::string_view type_name, std::string_view names, std::string_view group);

inline constexpr std::string_view cron_job_never_ends =
    "a CronJob is never ready or complete: write cronjob/NAME@2h for its newest Job of the last two hours, or =Exists";

}  // namespace konductor::gate
