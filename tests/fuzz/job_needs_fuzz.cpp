#include "fuzz/fuzz.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/claims/wait_options.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/pod.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string>

/// The bytes are the value of each annotation of a Job, the scheduling gate of a Pod, and the terms of a rule.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace konductor;
  const std::string text(fuzz::text_of(data, size));
  const auto items = jobs::split_list(text);
  for (const auto& item : items) fuzz::expect(!item.empty(), "no item is empty");
  const std::string lines = fmt::to_string(fmt::join(items, "\n"));
  fuzz::expect(jobs::split_list(lines) == items, "items stay the same, each on a line");

  for (const char* key : jobs::input_annotations) {
    jobs::Workload job;
    job.annotations[key] = text;
    const auto mistake = jobs::wait_options_of(job).error;
    fuzz::expect(!mistake || mistake->contains(key), "an error names the annotation");
  }
  if (const auto age = core::parse_work_age(text))
    fuzz::expect(age->created > 0 && age->sequence >= core::WorkAge::no_sequence, "an age is one that the ABI has");

  core::KindDeclaration kind;
  kind.names.singular = "w";
  kind.identity_field = "key";
  kind.claim_spec_schema = R"({"properties": {"key": {}}})";
  kind.claim_fields = {{"spec.key"}};
  jobs::Workload job;
  job.suspended = true;
  job.labels[jobs::wait_label] = "true";
  job.annotations[jobs::for_annotation] = "w/a," + text;
  const auto needs = jobs::requirements_of(job, {&kind, 1});
  fuzz::expect(needs.all.empty() == needs.has_warning(), "a list is read, or refused with a Warning");

  jobs::Workload pod;
  pod.type = &jobs::pod_type();
  pod.suspended = true;
  for (const std::string& gate : {text, text + ".sync.konductor.io/a", "w.sync.konductor.io/" + text}) {
    pod.scheduling_gates = {gate};
    const auto of_pod = jobs::requirements_of(pod, {&kind, 1});
    fuzz::expect(of_pod.all.empty() == of_pod.event.has_value(), "a gate is read, or the Pod says why it waits");
  }
  pod.scheduling_gates = {"imposed.sync.konductor.io/a", "imposed.sync.konductor.io/b"};
  pod.annotations = {{pod.scheduling_gates[0], text}, {pod.scheduling_gates[1], text + ",w/a"}};
  const auto imposed = jobs::requirements_of(pod, {&kind, 1});
  fuzz::expect(imposed.all.empty() == imposed.has_warning(), "a rule's terms are read, or refused with a Warning");
  return 0;
}
