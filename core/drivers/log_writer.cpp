#include "core/drivers/log_writer.hpp"

#include "core/drivers/quiet_thread.hpp"
#include "core/history/history_line.hpp"

#include <spdlog/details/os.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <mutex>
#include <poll.h>
#include <string>
#include <unistd.h>
#include <utility>

namespace konductor::core {
namespace {

std::uint64_t count_lines(std::string_view lines) {
  return static_cast<std::uint64_t>(std::ranges::count(lines, '\n'));
}

/// Returns the rest that could not be written.
std::string_view write_all(int file, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto written = ::write(file, bytes.data(), bytes.size());
    if (written > 0) {
      bytes.remove_prefix(static_cast<std::size_t>(written));
    } else if (written < 0 && errno == EAGAIN) {  // another process has made the file non-blocking
      pollfd writable{file, POLLOUT, 0};
      ::poll(&writable, 1, -1);
    } else if (written == 0 || errno != EINTR) {
      break;
    }
  }
  return bytes;
}

/// The notice is a line of the grant history, so that `kondctl history` knows that lines are missing.
std::string notice_of_drop(std::uint64_t lines) {
  const auto now = std::chrono::floor<kube::Duration>(spdlog::details::os::now());
  std::string fields;
  append_fields(fields, {.at = now, .lines = static_cast<std::int64_t>(lines)});
  return history_text(HistoryEvent::dropped, fields, now);
}

}  // namespace

struct LogWriter::Queue {
  void run();

  int file = -1;
  std::size_t capacity = 0;
  std::mutex mutex;  // guards the members below; nobody holds it during a write
  std::condition_variable has_work;
  std::condition_variable is_idle;
  std::string queued_lines;
  bool is_writing = false;
  bool is_closed = false;
  std::uint64_t dropped = 0;
  std::uint64_t unreported = 0;  // dropped lines that no notice has counted yet
};

void LogWriter::Queue::run() {
  std::unique_lock lock(mutex);
  while (true) {
    has_work.wait(lock, [this] { return !queued_lines.empty() || is_closed; });
    if (queued_lines.empty()) return;
    const std::string batch = std::exchange(queued_lines, {});
    const std::uint64_t to_report = std::exchange(unreported, 0);
    is_writing = true;
    lock.unlock();
    const std::uint64_t lost = count_lines(write_all(file, batch));
    bool is_reported = to_report == 0;
    if (!is_reported && lost == 0) is_reported = write_all(file, notice_of_drop(to_report)).empty();
    lock.lock();
    is_writing = false;
    dropped += lost;
    unreported += lost;
    if (!is_reported) unreported += to_report;  // the next notice counts these lines too
    is_idle.notify_all();
  }
}

LogWriter::LogWriter(int file, std::size_t capacity) : queue_(std::make_shared<Queue>()) {
  queue_->file = file;
  queue_->capacity = capacity;
  start_quiet_thread([queue = queue_] { queue->run(); });
}

LogWriter::~LogWriter() {
  const std::scoped_lock lock(queue_->mutex);
  queue_->is_closed = true;
  queue_->has_work.notify_one();
}

bool LogWriter::add(std::string_view lines) {
  std::unique_lock lock(queue_->mutex);
  const std::size_t free_bytes = queue_->capacity - queue_->queued_lines.size();
  // Keep only whole lines. If none fits, npos + 1 is 0.
  const std::size_t fitting_bytes =
      lines.size() <= free_bytes ? lines.size() : lines.substr(0, free_bytes).rfind('\n') + 1;
  queue_->queued_lines.append(lines.substr(0, fitting_bytes));
  const std::uint64_t lost = count_lines(lines.substr(fitting_bytes));
  queue_->dropped += lost;
  queue_->unreported += lost;
  lock.unlock();
  queue_->has_work.notify_one();
  return lost == 0;
}

bool LogWriter::flush(std::chrono::milliseconds timeout) {
  std::unique_lock lock(queue_->mutex);
  return queue_->is_idle.wait_for(lock, timeout,
                                  [this] { return queue_->queued_lines.empty() && !queue_->is_writing; });
}

std::uint64_t LogWriter::dropped() const {
  const std::scoped_lock lock(queue_->mutex);
  return queue_->dropped;
}

}  // namespace konductor::core
