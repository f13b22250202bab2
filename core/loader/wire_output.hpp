#pragma once

#include "core/loader/abi_adapter.hpp"
#include "core/loader/wire.hpp"

#include <konductor/plugin.h>

#include <cstddef>
#include <optional>
#include <string_view>

namespace konductor::core {

/// The sink in the child process. It records the plugin's calls without validating them, and the parent replays them on
/// a Sink. To bound the record it truncates strings and drops calls, but only beyond the limits of Sink. So the Sink
/// accepts and refuses the same as if the plugin had called it directly.
class SinkRecorder {
 public:
  SinkRecorder();
  SinkRecorder(const SinkRecorder&) = delete;  // the C struct points to its SinkRecorder
  SinkRecorder& operator=(const SinkRecorder&) = delete;

  void begin(std::size_t claim_count);
  [[nodiscard]] const konductor_sink& c_sink() const { return c_sink_; }
  std::string_view finish(const DecideReturn& returned);  // returns the record, valid until the next begin()

  /// The context of the C struct's functions. Each `*_left` is how many more such calls are recorded.
  struct Record {
    WireWriter bytes;
    std::size_t verdicts_left = 0;
    std::size_t amounts_left = 0;
    std::size_t objects_left = 0;  // states and statuses
    std::size_t others_left = 0;
    std::optional<std::int64_t> look_again_at;  // the earliest
  };

 private:
  Record record_;
  konductor_sink c_sink_{};
};

/// Repeats the recorded calls on `sink`, which must have all extensions. Returns nothing if the record is malformed;
/// some calls may have been made by then.
std::optional<DecideReturn> replay(std::string_view record, const konductor_sink& sink);

}  // namespace konductor::core
