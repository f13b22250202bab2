#include "fuzz/fuzz.hpp"
#include "kondctl/protocol/hold/work_process.hpp"

#include <string>
#include <tuple>

using namespace konductor;

/// /proc/PID/status and /proc/PID/stat, in which each process chooses its own name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string text(fuzz::text_of(data, size));
  kondctl::WorkProcess any;
  kondctl::parse_process_status(text, any);
  std::ignore = kondctl::parse_process_origin(text);
  const auto origin = kondctl::parse_process_origin("7 (" + text + ") S 3 7 7 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 555 0\n");
  fuzz::expect(origin == kondctl::ProcessOrigin{7, 3, 555}, "a name changes no field of stat");
  std::erase(text, '\n');  // Linux escapes a line break in a name
  kondctl::WorkProcess named;
  kondctl::parse_process_status("Name:\t" + text + "\nState:\tS\nThreads:\t1\nSigIgn:\t02\n", named);
  fuzz::expect(named.name == text && !named.is_zombie && named.ignores_interrupt, "a name changes no other field");
  return 0;
}
