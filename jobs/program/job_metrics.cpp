#include "jobs/program/job_metrics.hpp"

#include "core/drivers/exposition.hpp"

#include <algorithm>
#include <fmt/format.h>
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

std::string render(const WorkloadType& type, const JobNumbers& numbers, bool leading, bool synced) {
  std::string out;
  const auto add = [&](std::string_view word, std::string_view help, std::size_t value) {
    const auto name = fmt::format("konductor_{}_{}", type.program(), word);
    core::append_head(out, name, "gauge", help);
    out.append(name).append(" ").append(std::to_string(value)).append("\n");
  };
  add("waiting",
      type.is_pod() ? "Pods that wait behind a scheduling gate" : "Suspended Jobs that wait for their claims",
      numbers.waiting);
  add("holding", fmt::format("{}s that hold a claim", type.noun()), numbers.holding);
  add("leading", "1 if this replica is the leader", leading ? 1 : 0);
  add("synced", "1 if /readyz returns ok", synced ? 1 : 0);
  return out;
}

}  // namespace konductor::jobs
