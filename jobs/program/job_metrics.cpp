#include "jobs/program/job_metrics.hpp"

#include "core/drivers/exposition.hpp"

#include <algorithm>
#include <string_view>

namespace konductor::jobs {

JobNumbers job_numbers(const JobView& view) {
  JobNumbers numbers;
  for (const auto& [uid, known] : view.jobs()) {
    if (std::ranges::any_of(known.claims, &KeptClaim::holds)) ++numbers.holding;
    if (known.job && known.job->is_waiting()) ++numbers.waiting;
  }
  return numbers;
}

std::string render(const JobNumbers& numbers, bool leading, bool synced) {
  std::string out;
  const auto add = [&out](std::string_view name, std::string_view help, std::size_t value) {
    core::append_head(out, name, "gauge", help);
    out.append(name).append(" ").append(std::to_string(value)).append("\n");
  };
  add("konductor_jobs_waiting", "Suspended Jobs that wait for their claims", numbers.waiting);
  add("konductor_jobs_holding", "Jobs that hold a claim", numbers.holding);
  add("konductor_jobs_leading", "1 if this replica is the leader", leading ? 1 : 0);
  add("konductor_jobs_synced", "1 if /readyz returns ok", synced ? 1 : 0);
  return out;
}

}  // namespace konductor::jobs
