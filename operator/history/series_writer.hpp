#pragma once

#include "core/history/chunk.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace konductor::engine {

/// Appends lines to one series of HistoryChunks, and deletes the chunks that are no longer needed. It sends one request
/// at a time. Each write is a compare-and-swap that keeps the stored lines, so any replica may write at any time.
class SeriesWriter {
 public:
  static constexpr kube::Duration write_interval = std::chrono::minutes{1};
  static constexpr kube::Duration retry_interval = std::chrono::seconds{15};
  /// While writes fail, the oldest lines beyond this size are dropped. Their missing numbers show a gap.
  static constexpr std::size_t max_pending_bytes = std::size_t{4} << 20U;
  /// With this many chunks, a series has room for 20,000 grants whose lines have 6 KB each. Usual lines have 600 bytes.
  static constexpr std::size_t max_chunks = 1000;

  struct Settings {
    std::string ns;
    std::string series;     // see core::series_name()
    core::Mode mode;        // of the kind
    std::int64_t retained;  // how many of the lines that core::counts_for_retention() are kept at least
  };

  explicit SeriesWriter(Settings settings) : settings_(std::move(settings)) {}

  /// `line` ends with its line break.
  void add(std::string_view line, kube::MonoTime now);
  /// Makes all lines due at once. The writer then gives up at a permanent error, or after a few attempts.
  void stop(kube::MonoTime now);

  /// Returns the request to send now. Pass its response to on_response().
  [[nodiscard]] std::optional<kube::Request> next(kube::MonoTime now);
  /// Returns an error if the request has failed for another reason than a write of another replica.
  Result<void> on_response(const Result<kube::Response>& response, kube::MonoTime now);

  /// Returns when next() has a request. Returns nothing while a request is in flight.
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;

 private:
  enum class Step { none, list, read, append, create, remove };
  struct Line {
    std::string text;
    kube::MonoTime due;
  };
  struct Chunk {
    std::int64_t number = 0;
    std::string resource_version = {};  // empty: the chunk does not exist yet
    std::string lines = {};
    std::int64_t count = 0;
  };

  [[nodiscard]] kube::NamespacedName name_of(std::int64_t number) const;
  [[nodiscard]] bool has_obsolete_chunk() const;
  [[nodiscard]] kube::Request write();
  void set_count(std::int64_t number, std::int64_t count);
  void take_list(const nlohmann::json& list);
  void take_newest(const nlohmann::json& chunk);
  void take_written(const nlohmann::json& chunk);
  Result<void> fail(Step step, const Error& error, kube::MonoTime now);
  void pop_pending();

  Settings settings_;
  std::deque<Line> pending_;
  std::size_t pending_bytes_ = 0;
  bool is_listed_ = false;                       // false: `counts_` may be out of date
  std::map<std::int64_t, std::int64_t> counts_;  // of each stored chunk, by its number
  std::int64_t total_count_ = 0;                 // of `counts_`
  std::int64_t occupied_ = 0;                    // the last number whose creation has failed because the name was taken
  std::optional<Chunk> newest_;                  // as it is stored; absent if it was not read yet
  Step step_ = Step::none;                       // of the request in flight
  Chunk written_;                                // by the last write
  std::size_t written_lines_ = 0;                // how many of `pending_` the last write has
  int failures_ = 0;                             // since the last successful write
  kube::MonoTime not_before_{};
  bool is_stopped_ = false;
};

}  // namespace konductor::engine
