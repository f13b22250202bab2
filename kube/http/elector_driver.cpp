#include "kube/http/elector_driver.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <utility>
#include <variant>

// stop() only interrupts the current action. send() and wait() then resume the Elector with Shutdown instead of the
// action's result. The Elector may still return Send actions after that, to release the Lease, and these run as usual.

namespace konductor::kube {

namespace asio = boost::asio;

ElectorDriver::ElectorDriver(asio::any_io_executor executor, KubeClient& client, ElectorSettings settings,
                             OnChange on_change)
    : executor_(std::move(executor)),
      client_(client),
      elector_(std::move(settings)),
      on_change_(std::move(on_change)),
      timer_(executor_) {}

bool ElectorDriver::leading() const {
  return elector_.leading_at(mono_now());
}

Elector::Action ElectorDriver::resume(const Elector::Event& event) {
  Elector::Action action = elector_.resume(event, client_.now());
  const bool has_changed =
      elector_.leading() != was_leading_ || elector_.problem() != last_problem_ || elector_.restore() != last_restore_;
  if (has_changed) {
    last_restore_ = elector_.restore();
    was_leading_ = elector_.leading();
    last_problem_ = elector_.problem();
    on_change_(was_leading_, last_problem_);
  }
  return action;
}

bool ElectorDriver::take_shutdown() {
  if (!stop_requested_ || shutting_down_) return false;
  shutting_down_ = true;
  return true;
}

asio::awaitable<void> ElectorDriver::run() {
  co_await asio::this_coro::throw_if_cancelled(false);
  Elector::Action action = resume(Elector::Started());
  while (!std::holds_alternative<Elector::Done>(action)) {
    const Elector::Action current = std::move(action);
    if (const auto* to_send = std::get_if<Elector::Send>(&current)) {
      action = co_await send(*to_send);
    } else {
      action = co_await wait(std::get<Elector::Wait>(current).until);
    }
  }
}

asio::awaitable<Elector::Action> ElectorDriver::send(const Elector::Send& what) {
  if (take_shutdown()) co_return resume(Elector::Shutdown());
  // The request runs as a coroutine of its own, so that stop() can cancel the request without cancelling run().
  auto response = co_await asio::co_spawn(executor_, client_.send(what.request, what.until - mono_now()),
                                          asio::bind_cancellation_slot(cancel_.slot(), asio::use_awaitable));
  // Either stop() has cancelled the request, or the client was closed. Both shut the elector down.
  if (!response && response.error().code == Errc::cancelled) stop_requested_ = true;
  if (take_shutdown()) co_return resume(Elector::Shutdown());
  Elector::ResponseReceived event{std::move(response)};
  co_return resume(event);
}

asio::awaitable<Elector::Action> ElectorDriver::wait(MonoTime until) {
  if (take_shutdown()) co_return resume(Elector::Shutdown());
  timer_.expires_at(until);
  const auto [cancelled] = co_await timer_.async_wait(asio::as_tuple(asio::use_awaitable));
  // Either stop() has cancelled the timer, or run() itself was cancelled. Both shut the elector down.
  if (cancelled) stop_requested_ = true;
  if (take_shutdown()) co_return resume(Elector::Shutdown());
  co_return resume(Elector::WaitOver());
}

void ElectorDriver::stop() {
  if (stop_requested_) return;
  stop_requested_ = true;
  timer_.cancel();
  cancel_.emit(asio::cancellation_type::terminal);
}

}  // namespace konductor::kube
