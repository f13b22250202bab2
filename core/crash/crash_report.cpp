#include "core/crash/crash_report.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <utility>

namespace konductor::core {
namespace {

class Lines {
 public:
  explicit Lines(std::span<char> buffer) : buffer_(buffer) {}

  /// Adds the line if it fits. Each byte that is not printable ASCII becomes '?', because the message of an exception
  /// can quote a user's text, which must neither begin a new line nor control a terminal.
  template <class... Values>
  void add(fmt::format_string<Values...> format, Values&&... values) {
    const std::span<char> room = buffer_.subspan(used_);
    const std::size_t length = fmt::format_to_n(room.data(), room.size(), format, std::forward<Values>(values)...).size;
    if (length >= room.size()) return;
    const auto is_unprintable = [](char byte) { return byte < ' ' || byte > '~'; };
    std::ranges::replace_if(room.first(length), is_unprintable, '?');
    room[length] = '\n';
    used_ += length + 1;
  }

  [[nodiscard]] std::string_view text() const { return {buffer_.data(), used_}; }

 private:
  std::span<char> buffer_;
  std::size_t used_ = 0;
};

/// A build ID in hexadecimal digits, or "-" for a file without one.
class BuildIdText {
 public:
  explicit BuildIdText(std::span<const std::byte> build_id) {
    for (const std::byte byte : build_id.first(std::min(build_id.size(), digits_.size() / 2))) {
      fmt::format_to(&digits_.at(length_), "{:02x}", std::to_integer<unsigned>(byte));
      length_ += 2;
    }
  }

  [[nodiscard]] std::string_view text() const { return length_ == 0 ? "-" : std::string_view(digits_.data(), length_); }

 private:
  std::array<char, 64> digits_{};
  std::size_t length_ = 0;
};

std::string_view file_name_in(std::string_view path) {
  if (path.empty()) return "unknown";
  return path.substr(path.rfind('/') + 1);  // without a slash, npos + 1 is 0
}

}  // namespace

std::string_view format_crash(const Crash& crash, std::span<char> buffer) {
  Lines lines(buffer);
  lines.add("{} crashed with {}. The program's build ID is {}.", crash.process, crash.signal_name,
            BuildIdText(crash.build_id).text());
  if (!crash.exception.empty()) {
    lines.add("An exception was not caught: {}", crash.exception);
  } else if (crash.has_terminated) {
    lines.add("std::terminate was called without an exception.");
  }
  lines.add("Please report the crash with these lines. See docs/troubleshooting.md#konductor-crashed");
  return lines.text();
}

std::string_view format_stack(std::span<const StackFrame> frames, std::span<char> buffer) {
  Lines lines(buffer);
  for (std::size_t number = 0; number < frames.size(); ++number) {
    const StackFrame& frame = frames[number];
    lines.add("frame {}: {:#x} {} {}", number, frame.address, BuildIdText(frame.build_id).text(),
              file_name_in(frame.file));
  }
  return lines.text();
}

}  // namespace konductor::core
