#include "jobs/claims/demand.hpp"

#include "jobs/claims/claim_step.hpp"
#include "jobs/workloads/annotation_values.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

/// A workload is starved after this many rounds of giving its grants back.
constexpr std::int64_t rounds_until_starved = 3;

std::string name_in_queue(const Workload& workload, const Requirement& requirement) {
  std::string text = fmt::format(" {}={}", primitive_path(workload, requirement), requirement.units);
  for (const auto& [name, value] : requirement.fields) text += fmt::format(",{}={}", name, value);
  return text;
}

/// Returns a Demand without a queue name.
std::optional<Demand> demand_for_held(const Workload& workload, const Claims& claims,
                                      const Requirements& requirements) {
  if (waits_outside(claims, requirements)) return std::nullopt;
  Demand demand{.priority = requirements.options.priority.value_or(0)};
  for (const auto& requirement : requirements.all)
    if (requirement.is_held()) demand.primitives.push_back(primitive_path(workload, requirement));
  return demand;
}

}  // namespace

std::string primitive_path(const Workload& workload, const Requirement& requirement) {
  return fmt::format("{}/{}/{}", requirement.kind->display_name(), requirement.namespace_for(workload),
                     requirement.primitive);
}

std::string queue_of(const Workload& workload, const Requirements& requirements) {
  std::string queue = workload.name.ns;
  for (const auto& requirement : requirements.all)
    if (requirement.is_held()) queue += name_in_queue(workload, requirement);
  return queue;
}

std::string throttled_queue_of(const Workload& workload, const Requirements& requirements) {
  std::string queue = queue_of(workload, requirements);
  for (const auto& requirement : consumed_of(requirements)) queue += name_in_queue(workload, requirement);
  return queue;
}

std::optional<Demand> demand_of(const Workload& workload, const Claims& claims, const Requirements& requirements) {
  if (std::ranges::count_if(requirements.all, &Requirement::is_held) < 2 || !lacks_held(claims, requirements))
    return std::nullopt;
  auto demand = demand_for_held(workload, claims, requirements);
  if (!demand) return std::nullopt;
  demand->queue = queue_of(workload, requirements);
  // In one round, the workload gives back all held grants except the grant that it lacks.
  demand->is_starved = times_given_back(workload) >= rounds_until_starved * (std::ssize(demand->primitives) - 1);
  return demand;
}

std::optional<Demand> throttled_demand_of(const Workload& workload, const Claims& claims,
                                          const Requirements& requirements) {
  if (consumed_of(requirements).empty()) return std::nullopt;
  auto demand = demand_for_held(workload, claims, requirements);
  if (!demand || demand->primitives.empty()) return std::nullopt;
  demand->queue = throttled_queue_of(workload, requirements);
  // In one round, a throttled workload gives back all its held grants, because it lacks a consumed grant.
  demand->is_starved = times_given_back(workload) >= rounds_until_starved * std::ssize(demand->primitives);
  return demand;
}

std::optional<Demand> start_demand_of(const Workload& workload, const Claims& claims,
                                      const Requirements& requirements) {
  const auto consumed = consumed_of(requirements);
  // Kinds that close come first among the consumed grants.
  if (consumed.empty() || !consumed.back().kind->closes) return std::nullopt;
  if (waits_outside(claims, requirements) || lacks_held(claims, requirements)) return std::nullopt;
  return Demand{.queue = workload.name.ns + name_in_queue(workload, consumed.front()),
                .priority = requirements.options.priority.value_or(0)};
}

std::int64_t times_given_back(const Workload& workload) {
  return parse_integer(workload.annotation(gave_back_annotation)).value_or(0);
}

}  // namespace konductor::jobs
