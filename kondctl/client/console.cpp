#include "kondctl/client/console.hpp"

#include "kube/values/text.hpp"

#include <chrono>
#include <cstddef>
#include <fmt/format.h>
#include <ostream>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_message_bytes = 4000;  // with prefix and newline below PIPE_BUF, so the write is atomic
constexpr std::size_t max_stored_error_bytes = std::size_t{1} << 16U;
constexpr std::size_t max_causes = 20;
constexpr std::size_t max_warning_bytes = 1000;
constexpr std::size_t max_warnings = 20;  // warnings that contain a time are all different
constexpr std::chrono::milliseconds write_timeout{20};

}  // namespace

void Console::print(std::string_view text) {
  if (!sink_ && can_write(StandardFile::output)) *out_ << text << std::flush;
}

bool Console::could_not_write() const {
  return !sink_ && !*out_;
}

void Console::write(const Note& output) {
  if (sink_) return sink_(output);
  if (can_write(StandardFile::error)) *err_ << output.text << std::flush;
}

void Console::write_line(std::string_view message, Topic topic) {
  write({fmt::format("kondctl: {}\n", kube::one_line(message, max_message_bytes)), topic});
}

void Console::error(std::string_view message, const ErrorCause& cause) {
  add_cause(cause);
  note(message, Topic::error);
}

void Console::add_cause(const ErrorCause& cause) {
  if (cause.reason != ErrorReason::none && causes_.size() < max_causes) causes_.push_back(cause);
}

void Console::note(std::string_view message, Topic topic) {
  if (topic == Topic::error && errors_.size() < max_stored_error_bytes) errors_.append(message).append("\n");
  if (topic == Topic::error || !quiet_) write_line(message, topic);
}

void Console::warning(std::string_view text) {
  if (quiet_ || warnings_.size() == max_warnings) return;
  const auto [line, is_new] = warnings_.insert(kube::one_line(text, max_warning_bytes));
  if (!is_new) return;
  write({fmt::format("Warning: {}\n", *line), Topic::setup});
  if (warnings_.size() == max_warnings) write_line("further warnings of the API server are not shown");
}

void Console::detail(std::string_view message) {
  if (verbosity_ > 0) write_line(message);
}

void Console::lines(std::string_view message, std::string_view text) {
  note(message, Topic::setup);
  if (!quiet_) write({std::string(text), Topic::setup});
}

bool Console::can_write(StandardFile file) const {
  return may_block_ || is_writable(file, write_timeout);
}

}  // namespace konductor::kondctl
