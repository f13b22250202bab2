#include "jobs/claims/demand.hpp"

#include "jobs/claims/claim_step.hpp"
#include "jobs/workloads/annotation_values.hpp"

#include <fmt/format.h>

namespace konductor::jobs {
namespace {

constexpr std::int64_t rounds_until_starved = 3;

std::string primitive_path(const Workload& job, const Requirement& need) {
  return fmt::format("{}/{}/{}", need.kind->display_name(), need.ns.empty() ? job.name.ns : need.ns, need.primitive);
}

std::string name_in_queue(const Workload& job, const Requirement& need) {
  std::string text = fmt::format(" {}={}", primitive_path(job, need), need.units);
  for (const auto& [name, value] : need.fields) text += fmt::format(",{}={}", name, value);
  return text;
}

/// Returns a demand that is in no queue yet. Returns nothing unless the Job waits, and only for grants.
std::optional<Demand> demand_for_held(const Workload* job, const std::vector<KeptClaim>& claims,
                                      const Requirements& needs) {
  if (job == nullptr || !job->suspended || job->is_over()) return std::nullopt;
  Demand demand{.queue = {}, .primitives = {}, .priority = needs.options.priority.value_or(0), .created = job->created};
  for (const auto& need : needs.all) {
    if (need.kind->mode != core::Mode::granted && !is_met(need, claims)) return std::nullopt;
    if (need.is_held()) demand.primitives.push_back(primitive_path(*job, need));
  }
  return demand;
}

}  // namespace

std::string queue_of(const Workload& job, const Requirements& needs) {
  std::string queue = job.name.ns;
  for (const auto& need : needs.all)
    if (need.is_held()) queue += name_in_queue(job, need);
  return queue;
}

std::optional<Demand> demand_of(const Workload* job, const std::vector<KeptClaim>& claims, const Requirements& needs) {
  auto demand = demand_for_held(job, claims, needs);
  if (!demand || demand->primitives.size() < 2 || !lacks_held(claims, needs)) return std::nullopt;
  demand->queue = queue_of(*job, needs);
  demand->is_starved = times_given_back(*job) >= rounds_until_starved * (std::ssize(demand->primitives) - 1);
  return demand;
}

std::string throttled_queue_of(const Workload& job, const Requirements& needs) {
  std::string queue = queue_of(job, needs);
  for (const auto& need : consumed_of(needs)) queue += name_in_queue(job, need);
  return queue;
}

std::optional<Demand> throttled_demand_of(const Workload* job, const std::vector<KeptClaim>& claims,
                                          const Requirements& needs) {
  if (consumed_of(needs).empty()) return std::nullopt;
  auto demand = demand_for_held(job, claims, needs);
  if (!demand || demand->primitives.empty()) return std::nullopt;
  demand->queue = throttled_queue_of(*job, needs);
  demand->is_starved = times_given_back(*job) >= rounds_until_starved * std::ssize(demand->primitives);
  return demand;
}

std::int64_t times_given_back(const Workload& job) {
  return parse_integer(job.annotation(gave_back_annotation)).value_or(0);
}

}  // namespace konductor::jobs
