#include "fuzz.hpp"
#include "kube/values/label_selector.hpp"
#include "kube/values/selector_text.hpp"
#include "sentence.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace konductor;
  const auto selector = kube::parse_selector_text(fuzz::text_of(data, size));
  if (!selector) {
    fuzz::expect_sentence(selector.error());
    return 0;
  }
  fuzz::expect(!selector->requirements.empty(), "no text gives the selector of everything");
  const nlohmann::json written = kube::selector_json(*selector);
  fuzz::expect(written.dump().find_first_of("\\' ") == std::string::npos, "keys and values need no escapes");
  const auto again = kube::parse_label_selector(written);
  fuzz::expect(again && *again == *selector, "what is written can be read again");
  return 0;
}
