#include "gate/describe.hpp"

#include "gate/codec.hpp"

#include <algorithm>

// describe() evaluates nothing. It reads the spec and the stored status.
namespace konductor::gate {
namespace {

void report_dependency(const Condition& condition, const StoredResult& result, const plugin::Facts& facts) {
  using plugin::str;
  const std::string owner = condition.of_cron_job ? "CronJob/" + condition.name : "";
  konductor_dependency dependency{};
  dependency.progress = result.progress;
  dependency.group = str(condition.group);
  // An invalid condition reports no type.
  if (!condition.error) dependency.type = str(condition.plural ? *condition.plural : condition.kind);
  dependency.namespace_name = str(condition.ns);
  dependency.object_name = str(result.object);
  dependency.label_selector = str(condition.selector);
  dependency.owner = str(owner);
  dependency.title = str(condition.text);
  dependency.message = str(result.message);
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
  const std::vector<StoredResult> results = parse_results(spec, question.status());
  for (std::size_t i = 0; i < results.size(); ++i) report_dependency(spec.conditions[i], results[i], facts);
  const auto met = std::ranges::count(results, konductor_progress{KONDUCTOR_MET}, &StoredResult::progress);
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
