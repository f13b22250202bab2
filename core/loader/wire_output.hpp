#pragma once

#include "core/loader/abi_adapter.hpp"
#include "core/loader/wire.hpp"

#include <konductor/plugin.h>

#include <cstddef>
#include <optional>
#include <string_view>

namespace konductor::core {

/// A sink that writes down its calls, and judges nothing. To bound its size it cuts texts and drops calls, but only far
/// behind the limits of Sink. So replay() makes a Sink accept and refuse the same as if the plugin had called it.
class SinkRecorder {
 public:
  SinkRecorder();
  SinkRecorder(const SinkRecorder&) = delete;  // the C struct points to its Recorder
  SinkRecorder& operator=(const SinkRecorder&) = delete;

  void begin(std::size_t claim_count);
  [[nodiscard]] const konductor_sink& c_sink() const { return c_sink_; }
  /// Returns the record, which is valid until the next begin().
  std::string_view finish(const Returned& returned);

  /// The functions of the C struct change this.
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

/// Makes the recorded calls on `sink`, which must have all extensions. Returns nothing if the bytes are no record.
/// Some calls may then have been made.
std::optional<Returned> replay(std::string_view record, const konductor_sink& sink);

}  // namespace konductor::core
