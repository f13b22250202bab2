#include "fuzz/fuzz.hpp"
#include "fuzz/sentence.hpp"
#include "kube/config/kuberc.hpp"

#include <string>

using namespace konductor;

/// kubectl's file of preferences.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto allowlist = kube::parse_kuberc(fuzz::text_of(data, size));
  if (!allowlist) {
    fuzz::expect_sentence(allowlist.error());
  } else if (*allowlist) {
    for (const std::string& command : **allowlist) fuzz::expect(!command.empty(), "each entry names a command");
  }
  return 0;
}
