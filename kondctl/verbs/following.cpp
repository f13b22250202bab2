#include "kondctl/verbs/following.hpp"

#include "os/background.hpp"
#include "os/signals.hpp"

#include <boost/asio/co_spawn.hpp>

#include <chrono>
#include <csignal>
#include <exception>
#include <utility>

namespace konductor::kondctl {

namespace {

constexpr std::chrono::milliseconds longest_end{200};
constexpr std::chrono::seconds longest_pause{2};  // short, because a user looks on

}  // namespace

Following::Following(Session& session, std::vector<Source> sources, Consumer consumer, Refused refused)
    : session_(session), consumer_(std::move(consumer)), refused_(std::move(refused)) {
  for (Source& source : sources) add(std::move(source));
}

std::size_t Following::add(Source source) {
  const std::size_t index = drivers_.size();
  runtime::WatchSettings settings;
  settings.resource = std::move(source.resource);
  settings.ns = std::move(source.ns);
  settings.field_selector = std::move(source.field_selector);
  settings.retry_most = longest_pause;
  const auto hear_it = [this, index](const runtime::ViewEvent& event) { hear(index, event); };
  states_.emplace_back();
  drivers_.push_back(
      std::make_unique<io::WatchDriver>(session_.io.get_executor(), *session_.client, std::move(settings), hear_it));
  if (started_ && !stopped_) start(index);
  return index;
}

void Following::end(std::size_t source) {
  drivers_[source]->stop();
}

void Following::start(std::size_t source) {
  ++running_;
  boost::asio::co_spawn(session_.io, drivers_[source]->run(), [this](const std::exception_ptr& exception) {
    io::end_loop_by(exception);
    if (--running_ == 0) session_.io.stop();
  });
}

ExitCode Following::run() {
  session_.io.restart();
  boost::asio::signal_set signals(session_.io);
  io::hear(signals, io::ending_signals);
  signals.async_wait([this](const boost::system::error_code& error, int number) {
    if (!error) stop(number == SIGINT ? ExitCode::interrupted : ExitCode::terminated);
  });
  started_ = true;
  for (std::size_t source = 0; source < drivers_.size(); ++source) start(source);
  session_.io.run();
  signals.clear();
  session_.client->close();
  session_.io.restart();
  session_.io.run_for(longest_end);
  // Coroutines that still run use their drivers. The process ends at once, so the drivers stay.
  if (running_ > 0) {
    for (auto& driver : drivers_) static_cast<void>(driver.release());  // NOLINT(bugprone-unused-return-value)
  }
  return code_;
}

void Following::stop(ExitCode code) {
  if (stopped_) return;
  stopped_ = true;
  code_ = code;
  for (const auto& driver : drivers_) driver->stop();
  session_.io.stop();
}

void Following::hear(std::size_t source, const runtime::ViewEvent& event) {
  if (stopped_) return;
  if (event.kind == runtime::ViewEvent::Kind::failed) return fail(source, event);
  State& state = states_[source];
  if (event.kind == runtime::ViewEvent::Kind::begin) state.listing = true;
  // The answer to a list does not prove that the watch after it works again.
  if (!state.listing) state.trouble.clear();
  if (event.kind == runtime::ViewEvent::Kind::synced) {
    state.known = true;
    state.listing = false;
  }
  consumer_(source, event);
  if (session_.console.has_failed()) stop(ExitCode::failed);
}

void Following::fail(std::size_t source, const runtime::ViewEvent& event) {
  const Error error{event.code, event.message, 0};
  State& state = states_[source];
  state.listing = false;
  if (state.known || is_retryable(event.code) || event.code == Errc::expired) {
    if (state.trouble != event.message)
      session_.console.note(event.message + "; the output may be out of date, still trying");
    state.trouble = event.message;
    return;
  }
  drivers_[source]->stop();
  if (!refused_(source, error)) stop(exit_code_for(error));
}

}  // namespace konductor::kondctl
