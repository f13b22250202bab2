#include "jobs/controller/closing_check.hpp"

#include "jobs/claims/on_close.hpp"
#include "jobs/claims/used_timeout.hpp"
#include "jobs/controller/workload_calls.hpp"
#include "jobs/controller/workload_patches.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

/// Timers run on our monotonic clock, which does not follow a jump of the API server's clock.
constexpr kube::Duration clock_check_interval = std::chrono::minutes{1};

}  // namespace

bool ClosingCheck::stop_if_closed(const Workload& job, kube::Now now) {
  if (!job.runs_until_closing() && !job.has_stop_of_closing()) return false;
  const Requirements requirements = parts_.view.requirements_of(without_stop(job));
  const ClosingStep step = next_closing_step(job, requirements, now.server);
  if (step.kind == ClosingStep::Kind::stop) {
    stop(job, stopped_at_closing_event(*step.closed, now.server));
  } else if (step.kind == ClosingStep::Kind::remove_stop) {
    parts_.outbox.send(patch_call(parts_.view, job), set_annotation(job, stop_annotation, /*text=*/""));
  } else if (step.closes_at) {
    wake_at(job, *step.closes_at, now);
  }
  return step.kind != ClosingStep::Kind::none;
}

void ClosingCheck::stop(const Workload& job, const core::PlanEvent& why) {
  Call call = patch_call(parts_.view, job);
  call.operation = fmt::format("stop {} {} at the closing", job.type->singular, to_string(job.name));
  call.handle = [this, why, key = job.key(), &hold = job.type->hold, operation = call.operation, store = call.handle](
                    Result<nlohmann::json> response, kube::Now then) -> Result<CallResult> {
    const bool is_undone = response && !has_value(*response, hold.path, hold.value);
    auto result = store(std::move(response), then);
    if (is_undone)
      return std::unexpected(Error{
          Errc::invalid,
          fmt::format("{}: a mutating webhook or policy sets {} back, so the Job continues. Let it accept a suspension "
                      "that comes with the annotation {}",
                      operation, hold.path, stop_annotation)});
    if (result == CallResult::succeeded) reporter_.publish(key, why, then);
    return result;
  };
  parts_.outbox.send(std::move(call), stop_at_closing(job));
}

void ClosingCheck::count_timeout(const Workload& job, const Requirements& requirements, kube::Now now) {
  if (!job.is_waiting() || !requirements.options.counts_only_open_time()) return;
  const auto next = next_used_timeout(job, requirements, now.server);
  if (!next) {
    if (const auto by = used_timeout_of(job).by; now.server < by) wake_at(job, by, now);
    return;
  }
  // In this lane, a refused write delays no step towards the start.
  const auto not_before = parts_.outbox.retry(job.key(), Call::Lane::annotation).not_before;
  if (now.mono < not_before) return parts_.due.add(job.key(), not_before);
  Call call = patch_call(parts_.view, job);
  call.lane = Call::Lane::annotation;
  parts_.outbox.send(std::move(call), set_annotation(job, used_timeout_annotation, to_annotation(*next, job)));
}

void ClosingCheck::wake_at(const Workload& job, kube::WallTime time, kube::Now now) {
  parts_.due.add(job.key(), now.mono + std::min(time - now.server, clock_check_interval));
}

}  // namespace konductor::jobs
