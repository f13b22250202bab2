#include "fuzz/fuzz.hpp"
#include "kondctl/commands/missing_kinds.hpp"

#include <nlohmann/json.hpp>

using namespace konductor;

/// The API server's list of groups.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  kondctl::MissingKinds missing(nlohmann::json::parse(fuzz::text_of(data, size), nullptr, false), {});
  missing.name_plugins({{"lamps.a.io", {"lights", "1"}}});
  fuzz::expect(missing.empty() == missing.sentences().empty(), "a missing kind is mentioned");
  for (const std::string& sentence : missing.sentences())
    fuzz::expect(sentence.find_first_of("\n\x1b") == std::string::npos, "a sentence is safe for a terminal");
  return 0;
}
