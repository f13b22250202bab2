#include "jobs/claims/wait_options.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

// Each read_ function reads one annotation, whose `value` is in lower case. It returns advice if the value is invalid.

std::string read_timeout(const std::string& value, WaitOptions& options) {
  const auto timeout = kube::parse_duration_with_days(value == "0" ? "0s" : value);
  if (!timeout) return "write a duration such as 90m, 6h or 2d";
  options.timeout = *timeout;
  return {};
}

std::string read_ready_timeout(const std::string& value, WaitOptions& options) {
  const auto timeout = kube::parse_duration_with_days(value);
  if (!timeout || timeout->count() <= 0) return "write a duration such as 90m, 6h or 2d";
  options.ready_timeout = *timeout;
  return {};
}

std::string read_on_close(const Workload& workload, const std::string& value, WaitOptions& options) {
  if (workload.type->is_pod())
    return "Konductor cannot end a Pod. Put the annotation on a suspended Job, or run the command under kondctl's "
           "`run --on-close stop`";
  if (!workload.type->is_batch_job())
    return fmt::format("Konductor stops only batch/v1 Jobs at a closing, so remove the annotation from the {}",
                       workload.type->kind);
  if (workload.is_managed_by_kueue()) return "Kueue would resume the Job at once, so remove the annotation";
  if (value != "stop") return "write stop. Without the annotation, the Job continues after a closing";
  options.stops_at_closing = true;
  return {};
}

/// Ignores a key that is no option.
std::string read_option(const Workload& workload, const std::string& key, const std::string& value,
                        WaitOptions& options) {
  if (key == timeout_annotation) return read_timeout(value, options);
  if (key == on_close_annotation) return read_on_close(workload, value, options);
  if (key == pending_timeout_annotation) {
    const auto timeout = parse_pending_timeout(value);
    options.pending_timeout = timeout ? *timeout : no_pending_timeout;  // a mistyped "never" must not fail the Job
    if (!timeout) return timeout.error().detail;
  } else if (key == priority_annotation) {
    options.priority = parse_integer(value);
    if (!options.priority) return "write a whole number in quotes; a higher one is served first";
  } else if (key == on_failure_annotation) {
    if (value != "fail" && value != "wait") return "write Fail or Wait";
    options.fails_with_dependency = value == "fail";
  } else if (key == on_replace_annotation) {
    if (value != "cancel" && value != "finish") return "write Cancel or Finish";
    if (value == "cancel" && !workload.type->can_be_failed())
      return fmt::format("Konductor cannot cancel a {}, so remove the annotation", workload.type->kind);
    options.ends_when_replaced = value == "cancel";
  } else if (key == replacement_annotation) {
    if (value != "failed" && value != "terminatingorfailed") return "write Failed or TerminatingOrFailed";
    options.keeps_replacement_policy = value != "failed";
  }
  return {};
}

std::string read_pod_option(const Workload& pod, const std::string& key, const std::string& value,
                            WaitOptions& options) {
  if (key == timeout_annotation || (key == on_failure_annotation && value == "fail"))
    return "Konductor cannot end a Pod. Remove the annotation. Set activeDeadlineSeconds on the Pod's Job, or let a "
           "suspended Job wait";
  if (key == ready_timeout_annotation) return read_ready_timeout(value, options);
  if (key != until_annotation) return read_option(pod, key, value, options);
  if (value != "ready") return "write Ready. Without the annotation, the Pod holds until it has ended";
  options.holds_until_ready = true;
  return {};
}

}  // namespace

Result<kube::Duration> parse_pending_timeout(std::string_view text) {
  const std::string value = kube::in_lower_case(kube::trimmed(text));
  if (value == "never") return no_pending_timeout;
  const auto timeout = kube::parse_duration_with_days(value);
  if (!timeout || timeout->count() <= 0)
    return std::unexpected(Error{Errc::invalid, "write a duration such as 15m or 2h, or never"});
  return *timeout;
}

ParsedWaitOptions wait_options_of(const Workload& workload) {
  const auto read = workload.type->is_pod() ? read_pod_option : read_option;
  WaitOptions options;
  std::optional<std::string> error;
  for (const auto& [key, value] : workload.annotations) {
    if (!key.starts_with(prefix)) continue;
    const std::string fix = read(workload, key, kube::in_lower_case(kube::trimmed(value)), options);
    if (!fix.empty() && !error) error = fmt::format("annotation {} is {}: {}", key, kube::quoted(value), fix);
  }
  if (options.ready_timeout && !options.holds_until_ready) {
    options.ready_timeout.reset();
    if (!error)
      error = fmt::format("annotation {} needs the annotation {}: Ready", ready_timeout_annotation, until_annotation);
  }
  return {options, std::move(error)};
}

}  // namespace konductor::jobs
