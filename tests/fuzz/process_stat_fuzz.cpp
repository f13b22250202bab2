#include "fuzz/fuzz.hpp"
#include "kondctl/protocol/hold/work_process.hpp"

#include <string>

using namespace konductor;

/// /proc/PID/stat, in which each process chooses its own name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(fuzz::text_of(data, size));
  kondctl::WorkProcess any;
  kondctl::parse_process_stat(text, any);
  kondctl::WorkProcess named;
  kondctl::parse_process_stat("7 (" + text + ") S 1 7 7 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 9 0 0 0 0 0 0 0 0 0 0 2 0\n",
                              named);
  fuzz::expect(named.name == text && !named.is_zombie && named.ignores_interrupt, "a name changes no other field");
  return 0;
}
