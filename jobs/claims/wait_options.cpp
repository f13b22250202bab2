#include "jobs/claims/wait_options.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

// These read one annotation, whose value `word` is in lower case. They return what to write instead, or an empty text.

std::string read_timeout(const std::string& word, std::optional<kube::Duration>& into) {
  const auto timeout = kube::parse_duration_with_days(word);
  if (!timeout || timeout->count() <= 0) return "write a duration such as 90m, 6h or 2d";
  into = *timeout;
  return {};
}

std::string read_term(const Workload& job, const std::string& key, const std::string& word, WaitOptions& options) {
  if (key == timeout_annotation) return read_timeout(word, options.timeout);
  if (key == priority_annotation) {
    options.priority = parse_integer(word);
    if (!options.priority) return "write a whole number in quotes; a higher one is served first";
  } else if (key == on_failure_annotation) {
    if (word != "fail" && word != "wait") return "write Fail or Wait";
    options.fails_with_its_need = word == "fail";
  } else if (key == on_replace_annotation) {
    if (word != "cancel" && word != "finish") return "write Cancel or Finish";
    if (word == "cancel" && !job.type->can_be_failed())
      return fmt::format("Konductor cannot cancel a {}, so remove the annotation", job.type->kind);
    options.ends_when_replaced = word == "cancel";
  } else if (key == replacement_annotation) {
    if (word != "failed" && word != "terminatingorfailed") return "write Failed or TerminatingOrFailed";
    options.keeps_replacement_policy = word != "failed";
  }
  return {};
}

std::string read_term_of_pod(const Workload& pod, const std::string& key, const std::string& word,
                             WaitOptions& options) {
  if (key == timeout_annotation || (key == on_failure_annotation && word == "fail"))
    return "Konductor cannot end a Pod. Remove the annotation. Set activeDeadlineSeconds on the Pod's Job, or let a "
           "suspended Job wait";
  if (key == ready_timeout_annotation) return read_timeout(word, options.ready_timeout);
  if (key != until_annotation) return read_term(pod, key, word, options);
  if (word != "ready") return "write Ready. Without the annotation, the Pod holds until it has ended";
  options.holds_until_ready = true;
  return {};
}

}  // namespace

ReadTerms wait_options_of(const Workload& job) {
  const auto read = job.type->is_pod() ? read_term_of_pod : read_term;
  WaitOptions options;
  std::string error;
  for (const auto& [key, value] : job.annotations) {
    if (!key.starts_with(prefix)) continue;
    const std::string cure = read(job, key, kube::in_lower_case(kube::trimmed(value)), options);
    if (!cure.empty() && error.empty()) error = fmt::format("annotation {} is {}: {}", key, kube::quoted(value), cure);
  }
  if (options.ready_timeout && !options.holds_until_ready) {
    options.ready_timeout.reset();
    if (error.empty())
      error = fmt::format("annotation {} needs the annotation {}: Ready", ready_timeout_annotation, until_annotation);
  }
  return {options, std::move(error)};
}

}  // namespace konductor::jobs
