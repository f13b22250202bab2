#include "kondctl/client/watches.hpp"

#include "kondctl/os/signals.hpp"
#include "kube/os/background.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>

#include <chrono>
#include <csignal>
#include <exception>
#include <utility>

namespace konductor::kondctl {

kube::WatchDriver& Watches::start(kube::WatchSettings settings, kube::WatchDriver::Consumer consumer) {
  settings.retry_max = std::chrono::seconds{2};  // short, because a user is waiting
  // If etcd was restored during an outage, a resumed watch could stay silent, whereas a new list shows the true state.
  settings.lists_after_outage = true;
  auto driver = std::make_shared<kube::WatchDriver>(session_.io.get_executor(), *session_.client, std::move(settings),
                                                    std::move(consumer));
  if (has_stopped_) driver->stop();
  // Inside of the event loop, a direct co_spawn would call the consumer before start() has returned.
  boost::asio::post(session_.io, [&loop = session_.io, driver] {
    boost::asio::co_spawn(loop, driver->run(),
                          [driver](const std::exception_ptr& exception) { kube::rethrow_if_failed(exception); });
  });
  return *drivers_.emplace_back(std::move(driver));
}

ExitCode Watches::run() {
  constexpr auto time_to_close = std::chrono::milliseconds{200};
  boost::asio::signal_set signals(session_.io);
  catch_signals(signals, termination_signals);
  signals.async_wait([this](const boost::system::error_code& error, int number) {
    if (!error) finish(number == SIGINT ? ExitCode::interrupted : ExitCode::terminated);
  });
  session_.io.restart();
  session_.io.run();
  signals.cancel();
  session_.client->close();
  session_.io.restart();
  // Run the handlers of the cancelled operations, until none is ready.
  const auto until = kube::mono_now() + time_to_close;
  while (kube::mono_now() < until) {
    if (session_.io.poll() == 0) break;
  }
  return code_.value_or(ExitCode::failed);
}

void Watches::finish(ExitCode code) {
  if (!code_) code_ = code;
  stop();
  session_.io.stop();
}

void Watches::stop() {
  if (has_stopped_) return;
  has_stopped_ = true;
  for (const auto& driver : drivers_) driver->stop();
}

}  // namespace konductor::kondctl
