#include "fuzz/fuzz.hpp"
#include "fuzz/semaphore_kind.hpp"
#include "jobs/claims/requirements.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <string>

/// The bytes are a value of --with, and the annotation `for` of a Job.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace konductor;
  const std::string text(fuzz::text_of(data, size));
  const std::span kinds(&fuzz::semaphore_kind(), 1);
  const auto with = kondctl::parse_with_flags({&text, 1}, {}, kinds);
  fuzz::expect(with ? !with->empty() : with.error().detail.starts_with("--with"), "a flag is read, or refused by name");

  jobs::Workload job;
  job.suspended = true;
  job.labels[jobs::wait_label] = "true";
  job.annotations[jobs::for_annotation] = text;
  const auto needs = jobs::requirements_of(job, kinds).all;
  // Blanks and braces split the two in different ways.
  if (!with || needs.empty() || text.find_first_of("{ \t\r\n") != std::string::npos) return 0;
  const auto is_needed = [&needs](const kondctl::ActionOptions& one) {
    const auto units = kube::integer_at(kondctl::compose_change(one.fields), "spec.permits").value_or(1);
    return std::ranges::any_of(needs, [&](const jobs::Requirement& need) {
      return need.ns == one.name_ns.value_or("") && need.primitive == one.name && need.units == units &&
             (need.fields.empty() ? "" : need.fields.at("key")) == one.claim.identity;
    });
  };
  fuzz::expect(needs.size() == with->size() && std::ranges::all_of(*with, is_needed), "both ask for the same claims");
  return 0;
}
