#include "kube/http/watch_driver.hpp"

#include "kube/os/heap.hpp"
#include "kube/values/line_splitter.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <variant>

// relist() and stop() interrupt the current action by cancelling its stream or timer. If an action is cancelled and
// this driver was not the cause, the program is shutting down, and the driver stops too.

namespace konductor::kube {

namespace asio = boost::asio;
using Machine = WatchMachine;

namespace {

constexpr Duration list_deadline = std::chrono::seconds{60};
constexpr std::size_t long_list_bytes = std::size_t{1} << 20U;  // after a list of this size, trim_heap() pays off
// An object has at most 3 MiB, but JSON escapes a byte such as '<' as six. A line over this limit forces a list.
constexpr std::size_t max_event_bytes = std::size_t{20} << 20U;

/// Returns the machine's event for the end of a stream. A stream that relist() has cancelled counts as ended normally.
/// A timeout means a silent stream only if the server had accepted the watch.
Machine::Event end_of_stream(const Result<void>& ended, bool was_opened, bool by_relist) {
  if (ended || by_relist) return Machine::StreamEnded{};
  if (ended.error().code == Errc::timeout && was_opened) return Machine::IdleTimeout{};
  return Machine::StreamEnded{ended.error()};
}

}  // namespace

WatchDriver::WatchDriver(asio::any_io_executor executor, KubeClient& client, WatchSettings settings, Consumer consumer)
    : executor_(std::move(executor)),
      client_(client),
      machine_(std::move(settings)),
      consumer_(std::move(consumer)),
      timer_(executor_),
      random_(std::random_device{}()) {}

Machine::Action WatchDriver::resume(const Machine::Event& event) {
  const double jitter = std::uniform_real_distribution<double>(0.0, 1.0)(random_);
  Machine::Step step = machine_.resume(event, mono_now(), jitter);
  for (const ViewEvent& delta : step.deltas) {
    // The consumer may call stop() in the middle of this loop.
    if (!stopped_) consumer_(delta);
  }
  return std::move(step.action);
}

asio::awaitable<void> WatchDriver::run() {
  co_await asio::this_coro::throw_if_cancelled(false);
  Machine::Action action = resume(Machine::Started());
  while (!stopped_) {
    // Wait out the delay of relist(). relist() and stop() can interrupt the wait, so check both conditions again.
    if (mono_now() < paused_until_) {
      timer_.expires_at(paused_until_);
      co_await timer_.async_wait(asio::as_tuple(asio::use_awaitable));
      continue;
    }
    interrupted_by_relist_ = false;
    const Machine::Action current = std::move(action);
    if (const auto* to_list = std::get_if<Machine::SendList>(&current)) {
      action = co_await list(to_list->request);
    } else if (const auto* to_open = std::get_if<Machine::OpenWatch>(&current)) {
      action = co_await watch(*to_open);
    } else if (const auto* to_wait = std::get_if<Machine::Wait>(&current)) {
      action = co_await wait(to_wait->duration);
    } else {
      action = resume(Machine::StreamEnded());  // the machine wants to read, but no stream is open
    }
  }
}

asio::awaitable<Machine::Action> WatchDriver::list(const Request& request) {
  auto response = co_await asio::co_spawn(executor_, client_.send(request, list_deadline),
                                          asio::bind_cancellation_slot(cancel_list_.slot(), asio::use_awaitable));
  if (!response && response.error().code == Errc::cancelled) stopped_ = true;
  if (stopped_) co_return Machine::KeepReading();  // run() returns without executing this action
  if (response) listed_bytes_ += response->body.size();
  Machine::Action next = resume(Machine::ListReceived{std::move(response)});
  // After a long list, return the freed memory to the kernel.
  const bool is_list_over = !std::holds_alternative<Machine::SendList>(next);
  if (is_list_over) {
    if (listed_bytes_ >= long_list_bytes) trim_heap();
    listed_bytes_ = 0;
  }
  co_return next;
}

/// Feeds the machine with a stream until it ends, or until the machine asks for another action, which is returned.
asio::awaitable<Machine::Action> WatchDriver::watch(const Machine::OpenWatch& open) {
  LineSplitter lines(max_event_bytes);
  std::optional<Machine::Action> next;  // the machine's first action other than KeepReading
  bool opened = false;
  const auto feed_machine = [&](const Machine::Event& event) {
    if (next || stopped_) return;
    Machine::Action action = resume(event);
    if (std::holds_alternative<Machine::KeepReading>(action)) return;
    next = std::move(action);
    stream_.stop();
  };
  StreamSink sink;
  sink.stop = &stream_;
  sink.on_response = [&](const Response& response) {
    if (stopped_) return stream_.stop();
    opened = response.status == 200;
    if (opened) {
      feed_machine(Machine::StreamOpened{});
    } else {
      feed_machine(Machine::StreamRefused{response});
    }
  };
  sink.on_bytes = [&](std::string_view bytes) {
    auto complete = lines.feed(bytes);
    if (!complete) return feed_machine(Machine::StreamEnded{complete.error()});
    for (std::string& line : *complete) feed_machine(Machine::Line{std::move(line)});
  };
  const auto ended = co_await client_.stream(open.request, sink, open.idle_timeout);
  // If neither feed_machine nor relist() cancelled the stream, then stop() was called or the client was closed.
  const bool was_cancelled = !ended && ended.error().code == Errc::cancelled;
  if (was_cancelled && !next && !interrupted_by_relist_) stopped_ = true;
  // This does nothing if the machine has already chosen its next action, or if the driver has stopped.
  feed_machine(end_of_stream(ended, opened, interrupted_by_relist_));
  if (!next) next = Machine::KeepReading();
  co_return std::move(*next);
}

asio::awaitable<Machine::Action> WatchDriver::wait(Duration duration) {
  timer_.expires_at(mono_now() + duration);
  const auto [cancelled] = co_await timer_.async_wait(asio::as_tuple(asio::use_awaitable));
  if (cancelled && !interrupted_by_relist_) stopped_ = true;
  if (stopped_) co_return Machine::KeepReading();  // run() returns without executing this action
  co_return resume(Machine::WaitOver());
}

void WatchDriver::relist(Duration delay) {
  paused_until_ = mono_now() + delay;
  // This only schedules the list. The machine sends it after the current action, so end a stream or a wait now.
  machine_.relist();
  interrupted_by_relist_ = true;
  stream_.stop();
  timer_.cancel();
}

void WatchDriver::stop() {
  stopped_ = true;
  stream_.stop();
  timer_.cancel();
  cancel_list_.emit(asio::cancellation_type::terminal);
}

}  // namespace konductor::kube
