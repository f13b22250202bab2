#include "jobs/claims/terms.hpp"

#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/typed_text.hpp"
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

std::string read_term(const Job& job, const std::string& key, const std::string& word, Terms& terms) {
  if (key == timeout_annotation) return read_timeout(word, terms.timeout);
  if (key == priority_annotation) {
    terms.priority = parse_integer(word);
    if (!terms.priority) return "write a whole number in quotes; a higher one is served first";
  } else if (key == on_failure_annotation) {
    if (word != "fail" && word != "wait") return "write Fail or Wait";
    terms.fails_with_its_need = word == "fail";
  } else if (key == on_replace_annotation) {
    if (word != "cancel" && word != "finish") return "write Cancel or Finish";
    if (word == "cancel" && !job.type->can_be_failed())
      return fmt::format("Konductor cannot cancel a {}, so remove the annotation", job.type->kind);
    terms.ends_when_replaced = word == "cancel";
  } else if (key == replacement_annotation) {
    if (word != "failed" && word != "terminatingorfailed") return "write Failed or TerminatingOrFailed";
    terms.keeps_replacement_policy = word != "failed";
  }
  return {};
}

std::string read_term_of_pod(const Job& pod, const std::string& key, const std::string& word, Terms& terms) {
  if (key == timeout_annotation || (key == on_failure_annotation && word == "fail"))
    return "Konductor cannot end a Pod. Remove the annotation. Set activeDeadlineSeconds on the Pod's Job, or let a "
           "suspended Job wait";
  if (key == ready_timeout_annotation) return read_timeout(word, terms.ready_timeout);
  if (key != until_annotation) return read_term(pod, key, word, terms);
  if (word != "ready") return "write Ready. Without the annotation, the Pod holds until it has ended";
  terms.holds_until_ready = true;
  return {};
}

}  // namespace

ReadTerms terms_of(const Job& job) {
  const auto read = job.type->is_pod() ? read_term_of_pod : read_term;
  Terms terms;
  std::string mistake;
  for (const auto& [key, value] : job.annotations) {
    if (!key.starts_with(prefix)) continue;
    const std::string cure = read(job, key, kube::in_lower_case(kube::trimmed(value)), terms);
    if (!cure.empty() && mistake.empty())
      mistake = fmt::format("annotation {} is {}: {}", key, kube::quoted(value), cure);
  }
  if (terms.ready_timeout && !terms.holds_until_ready) {
    terms.ready_timeout.reset();
    if (mistake.empty())
      mistake = fmt::format("annotation {} needs the annotation {}: Ready", ready_timeout_annotation, until_annotation);
  }
  return {terms, std::move(mistake)};
}

}  // namespace konductor::jobs
