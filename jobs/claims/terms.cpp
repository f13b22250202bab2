#include "jobs/claims/terms.hpp"

#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/typed_text.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>

namespace konductor::jobs {

Result<Terms> terms_of(const Job& job) {
  constexpr const char* only_jobs_fail =
      "Konductor cannot end a Pod. Remove the annotation. Set activeDeadlineSeconds on the Pod's Job, or let a "
      "suspended Job wait";
  const bool is_pod = job.type->is_pod();
  Terms terms;
  for (const auto& [key, value] : job.annotations) {
    const auto wrong = [&](std::string_view cure) {
      return Error{Errc::invalid, fmt::format("annotation {} is {}: {}", key, kube::quoted(value), cure)};
    };
    if (!key.starts_with(prefix)) continue;
    const std::string word = kube::in_lower_case(kube::trimmed(value));
    if (is_pod && (key == timeout_annotation || (key == on_failure_annotation && word == "fail")))
      return wrong(only_jobs_fail);
    if (key == priority_annotation) {
      terms.priority = parse_integer(word);
      if (!terms.priority) return wrong("write a whole number in quotes; a higher one is served first");
    } else if (key == timeout_annotation || (is_pod && key == ready_timeout_annotation)) {
      const auto timeout = kube::parse_duration(word);
      if (!timeout || timeout->count() <= 0) return wrong("write a duration such as 90m or 6h; a day is 24h");
      (is_pod ? terms.ready_timeout : terms.timeout) = *timeout;
    } else if (is_pod && key == until_annotation) {
      if (word != "ready") return wrong("write Ready. Without the annotation, the Pod holds until it has ended");
      terms.holds_until_ready = true;
    } else if (key == on_failure_annotation) {
      if (word != "fail" && word != "wait") return wrong("write Fail or Wait");
      terms.fails_with_its_need = word == "fail";
    } else if (key == on_replace_annotation) {
      if (word != "cancel" && word != "finish") return wrong("write Cancel or Finish");
      terms.ends_when_replaced = word == "cancel";
      if (terms.ends_when_replaced && !job.type->can_be_failed())
        return wrong(fmt::format("Konductor cannot cancel a {}, so remove the annotation", job.type->kind));
    } else if (key == replacement_annotation) {
      if (word != "failed" && word != "terminatingorfailed") return wrong("write Failed or TerminatingOrFailed");
      terms.keeps_replacement_policy = word != "failed";
    }
  }
  if (terms.ready_timeout && !terms.holds_until_ready)
    return Error{Errc::invalid, fmt::format("annotation {} needs the annotation {}: Ready", ready_timeout_annotation,
                                            until_annotation)};
  return terms;
}

}  // namespace konductor::jobs
