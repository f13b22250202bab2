#include "core/drivers/log.hpp"

#include "core/drivers/log_writer.hpp"
#include "core/drivers/quiet_thread.hpp"
#include "core/history/history_line.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <array>
#include <cstdio>
#include <fcntl.h>
#include <memory>
#include <mutex>
#include <unistd.h>

namespace konductor::core {
namespace {

constexpr std::size_t log_capacity_bytes = std::size_t{4} << 20U;  // about 8,000 lines
constexpr std::size_t max_message_bytes = 65536;
constexpr std::size_t max_plugin_line_bytes = 4096;

std::string json_literal_of(const std::string& text) {
  return kube::visible_json(
      nlohmann::json(text).dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, nlohmann::json::error_handler_t::replace));
}

/// The flag %* of the log pattern. It writes the message as one line, although it may quote the API server or a user.
/// without_marker() keeps such a quote from passing for a line of the grant history.
class SafeMessage : public spdlog::custom_flag_formatter {
 public:
  explicit SafeMessage(bool is_json) : is_json_(is_json) {}

  void format(const spdlog::details::log_msg& message, const std::tm& /*time*/, spdlog::memory_buf_t& out) override {
    const auto text =
        without_marker(kube::cut_text({message.payload.data(), message.payload.size()}, max_message_bytes));
    const auto safe = is_json_ ? json_literal_of(text) : kube::one_line(text, max_message_bytes);
    out.append(safe.data(), safe.data() + safe.size());
  }
  [[nodiscard]] std::unique_ptr<spdlog::custom_flag_formatter> clone() const override {
    return std::make_unique<SafeMessage>(is_json_);
  }

 private:
  bool is_json_;
};

/// Writes to stderr: directly at first, and through a LogWriter after start_writer().
class StderrSink : public spdlog::sinks::base_sink<std::mutex> {
 public:
  /// Only the main thread calls this, before any other thread logs.
  void start_writer() { writer_ = std::make_unique<LogWriter>(STDERR_FILENO, log_capacity_bytes); }
  [[nodiscard]] LogWriter* writer() const { return writer_.get(); }

  bool write(std::string_view lines) const {
    return writer_ ? writer_->add(lines) : std::fwrite(lines.data(), 1, lines.size(), stderr) == lines.size();
  }

 protected:
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t line;
    formatter_->format(message, line);
    write({line.data(), line.size()});
  }
  void flush_() override {}

 private:
  std::unique_ptr<LogWriter> writer_;
};

const std::shared_ptr<StderrSink>& stderr_sink() {
  static const auto sink = std::make_shared<StderrSink>();
  return sink;
}

/// Logs each line that plugins write to `pipe`. It has its own reference to the logger, because this thread may still
/// run while exit() destroys spdlog's registry.
void relay_plugin_output(int pipe, const std::shared_ptr<spdlog::logger>& logger) {
  std::array<char, max_plugin_line_bytes> block{};
  std::string line;
  while (true) {
    const ssize_t got = ::read(pipe, block.data(), block.size());
    if (got <= 0) return;
    for (const char byte : std::string_view(block.data(), static_cast<std::size_t>(got))) {
      if (byte != '\n') line += byte;
      const bool is_complete = byte == '\n' || line.size() >= max_plugin_line_bytes;
      if (line.empty() || !is_complete) continue;
      logger->warn("a plugin printed: {}", line);
      line.clear();
    }
  }
}

}  // namespace

void start_log(const std::string& level, const std::string& format) {
  const bool is_json = format == "json";
  auto pattern = std::make_unique<spdlog::pattern_formatter>(spdlog::pattern_time_type::utc);
  pattern->add_flag<SafeMessage>('*', is_json);
  constexpr const char* json_pattern = R"({"time":"%Y-%m-%dT%H:%M:%S.%fZ","level":"%l","message":%*})";
  constexpr const char* text_pattern = "%Y-%m-%dT%H:%M:%S.%eZ %-7l %*";
  pattern->set_pattern(is_json ? json_pattern : text_pattern);
  auto logger = std::make_shared<spdlog::logger>("konductor", stderr_sink());
  logger->set_formatter(std::move(pattern));
  spdlog::set_default_logger(std::move(logger));
  spdlog::set_level(spdlog::level::from_str(level));
}

BackgroundLog::BackgroundLog() : plugin_output_(STDERR_FILENO) {
  stderr_sink()->start_writer();
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return;
  plugin_output_ = ends[1];
  start_quiet_thread([pipe = ends[0], logger = spdlog::default_logger()] { relay_plugin_output(pipe, logger); });
}

BackgroundLog::~BackgroundLog() {
  stderr_sink()->writer()->flush(std::chrono::seconds{1});
}

bool log_verbatim(std::string_view lines) {
  return stderr_sink()->write(lines);
}

std::uint64_t dropped_log_lines() {
  const LogWriter* writer = stderr_sink()->writer();
  return writer == nullptr ? 0 : writer->dropped();
}

}  // namespace konductor::core
