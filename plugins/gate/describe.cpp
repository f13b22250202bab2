#include "gate/describe.hpp"

#include "gate/codec.hpp"

#include <algorithm>

// describe() evaluates nothing. It reads the spec and the stored status, in which `results` has one entry for each
// condition, in the same order.
namespace konductor::gate {
namespace {

using plugin::JsonObject;

konductor_progress progress_of(const JsonObject& result) {
  const auto met = result.boolean("met");
  if (!met) return KONDUCTOR_NOT_JUDGED;
  if (*met) return KONDUCTOR_MET;
  return result.boolean("failed") == true ? KONDUCTOR_FAILED : KONDUCTOR_UNMET;
}

/// Removes the subject, such as "Job load: ", from the start of a message in the status. A dependency names its object
/// in separate fields, so its message must not repeat the subject.
std::string_view without_subject(std::string_view message, const Condition& condition, std::string_view name) {
  for (const std::string& subject : {condition.text + ": ", condition.subject(name) + ": "})
    if (message.starts_with(subject)) return message.substr(subject.size());
  return message;
}

void report_dependency(const Condition& condition, const JsonObject& result, const plugin::Facts& facts) {
  using plugin::str;
  const std::string name = condition.is_selection() ? result.string("object").value_or("") : condition.name;
  const std::string owner = condition.of_cron_job ? "CronJob/" + condition.name : "";
  const std::string message = result.string("message").value_or("");
  konductor_dependency dependency{};
  dependency.progress = progress_of(result);
  dependency.group = str(condition.group);
  // An invalid condition reports no type.
  if (!condition.error) dependency.type = str(condition.plural ? *condition.plural : condition.kind);
  dependency.namespace_name = str(condition.ns);
  dependency.object_name = str(name);
  dependency.label_selector = str(condition.selector);
  dependency.owner = str(owner);
  dependency.title = str(condition.text);
  dependency.message = str(without_subject(message, condition, name));
  const auto target = condition.check.target;
  const bool needs_no_run =
      target == Check::Target::existence || target == Check::Target::deletion || target == Check::Target::field;
  dependency.needs_no_run = needs_no_run ? 1 : 0;
  facts.dependency(dependency);
}

}  // namespace

plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts) {
  const Spec spec = parse_spec(question.input().spec());
  if (spec.error) return plugin::Answer::not_understood;
  auto results = question.status().objects("results").value_or(std::vector<JsonObject>{});
  results.resize(spec.conditions.size());
  for (std::size_t i = 0; i < results.size(); ++i) {
    // The status may be from a previous spec.
    if (results[i].string("condition") != shown_text(spec.conditions[i])) results[i] = {};
    report_dependency(spec.conditions[i], results[i], facts);
  }
  const auto met = std::ranges::count(results, konductor_progress{KONDUCTOR_MET}, progress_of);
  const std::string summary = std::to_string(met) + " of " + std::to_string(results.size()) + " met";
  facts.usage(std::ssize(results), met, summary);
  if (const auto phase = question.status().string("phase"); phase == "Failed") {
    facts.availability(KONDUCTOR_NEVER, "it has failed: " + summary);
  } else {
    facts.available_if(phase == "Open", summary);
  }
  return plugin::Answer::decided;
}

}  // namespace konductor::gate
