#include "fuzz/fuzz.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kube/values/text.hpp"

#include <string>
#include <vector>

/// The bytes are a file for --workload-types.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace konductor;
  const std::vector<jobs::TypeFile> files = {{"types.yaml", std::string(fuzz::text_of(data, size))}};
  const auto types = jobs::enabled_types({}, files);
  if (!types) {
    const auto& message = types.error().detail;
    fuzz::expect(message.starts_with("--workload-types types.yaml: "), "an error names the file");
    fuzz::expect(kube::visible(message) == message, "an error is safe for a terminal");
    return 0;
  }
  for (const auto& type : *types) {
    fuzz::expect(!type.finished.empty(), "a type can finish");
    fuzz::expect(type.hold.value != type.hold.start, "a start changes the field");
    fuzz::expect(!type.pods.uid_label.empty() || !type.pods.name_label.empty(), "its Pods can be found");
  }
  return 0;
}
