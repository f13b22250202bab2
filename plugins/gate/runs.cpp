#include "gate/runs.hpp"

#include "gate/known_kinds.hpp"
#include "gate/reasons.hpp"

#include <konductor/time.hpp>

#include <algorithm>
#include <tuple>

namespace konductor::gate {
namespace {

constexpr std::int64_t one_hour = 3'600'000'000;  // microseconds

std::int64_t creation_of(const Object& job) {
  return parse_time(job.text("metadata.creationTimestamp")).value_or(0);
}

std::int64_t scheduled_or_created(const Object& job) {
  const auto scheduled = job.texts(scheduled_path);
  return parse_time(scheduled.empty() ? "" : scheduled.front()).value_or(creation_of(job));
}

}  // namespace

std::optional<std::int64_t> parse_time(std::string_view text) {
  return plugin::parse_time(text, plugin::Fraction::drop);
}

std::int64_t wait_start(const Condition& wanted, const plugin::Input& input) {
  return wanted.since != 0 ? wanted.since : input.created();  // 0: spec.since is not set
}

bool is_from_previous_run(const Condition& wanted, const Object& object, const plugin::Input& input) {
  // A well-known type that runs to completion, such as a Workflow, is treated as a Job if the check reads its status.
  const bool is_job_like = object.is("batch", "Job") || (object.runs_to_completion() && wanted.check.reads_status());
  if (!is_job_like || wanted.check.target == Check::Target::deletion) return false;
  const std::int64_t start = wait_start(wanted, input);
  const auto deleted = parse_time(object.text("metadata.deletionTimestamp"));
  if (deleted && *deleted <= start) return true;
  return wanted.within != 0 && scheduled_or_created(object) < start - wanted.within;
}

const konductor_observed* newest_job(const Condition& wanted, const std::vector<const konductor_observed*>& entries,
                                     const plugin::Input& input) {
  const konductor_observed* newest = nullptr;
  std::tuple<std::int64_t, std::int64_t, std::string_view> newest_rank;
  for (const konductor_observed* seen : entries) {
    // A DELETED entry has the last state of a deleted Job. Entries in other states have no object.
    if (seen->state != KONDUCTOR_PRESENT && seen->state != KONDUCTOR_DELETED) continue;
    const Object job(*seen, wanted, /*shows_values=*/false);
    if (is_from_previous_run(wanted, job, input)) continue;
    if (seen->state == KONDUCTOR_DELETED && evaluate_job("Finished", job).outcome != Outcome::met) continue;
    const std::tuple rank(scheduled_or_created(job), creation_of(job), plugin::view(seen->object_name));
    if (newest != nullptr && rank < newest_rank) continue;
    newest = seen;
    newest_rank = rank;
  }
  return newest;
}

std::string wanted_run(const Condition& wanted, const plugin::Input& input) {
  return (wanted.of_cron_job ? "of CronJob " : "") + wanted.full_name() + " since " +
         plugin::time_text(std::max<std::int64_t>(wait_start(wanted, input) - wanted.within, 0));
}

std::optional<OutdatedWarning> find_outdated_result(const Condition& wanted, const Finding& reached,
                                                    const std::vector<const konductor_observed*>& entries,
                                                    const plugin::Input& input) {
  const std::string& ended_at = reached.since;
  if (ended_at.empty()) return std::nullopt;  // the Job only had to exist
  const konductor_observed* newest = newest_job(wanted, entries, input);
  const bool is_replaced =
      newest != nullptr && newest->state == KONDUCTOR_PRESENT && plugin::view(newest->object_uid) != reached.uid;
  if (is_replaced)
    return OutdatedWarning{job_replaced, "the Gate remembers a Job that ended at " + ended_at + ", but a newer Job " +
                                             std::string(plugin::view(newest->object_name)) +
                                             " exists. To judge that one, type: kondctl gate reset " +
                                             std::string(input.name())};
  const auto ended = parse_time(ended_at);
  // A condition with a duration, such as job/load@2h, already says how old the Job may be.
  if (wanted.within != 0 || !ended || *ended >= wait_start(wanted, input) - one_hour) return std::nullopt;
  return OutdatedWarning{job_ended_long_ago_reason,
                         "Job " + wanted.name + " ended at " + ended_at +
                             ", over an hour before the wait began. To leave out previous runs, write job/" +
                             wanted.name + "@1h"};
}

}  // namespace konductor::gate
