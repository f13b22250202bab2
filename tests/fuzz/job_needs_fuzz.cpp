#include "fuzz/fuzz.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/claims/terms.hpp"
#include "jobs/workloads/typed_text.hpp"

#include <string>

/// The bytes are the value of each annotation of a Job.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace konductor;
  const std::string text(fuzz::text_of(data, size));
  const auto items = jobs::split_list(text);
  for (const auto& item : items) fuzz::expect(!item.empty(), "no item is empty");
  fuzz::expect(jobs::split_list(jobs::joined(items, "\n")) == items, "items stay the same, each on a line");
  fuzz::expect(jobs::jobs_awaited_by(items).size() <= items.size(), "an item names one Job at most");
  for (const char* key : jobs::written_by_people) {
    jobs::Job job;
    job.annotations[key] = text;
    const auto terms = jobs::terms_of(job);
    fuzz::expect(terms || terms.error().detail.find(key) != std::string::npos, "an error names the annotation");
  }
  return 0;
}
