#include "core/drivers/pacing.hpp"

#include "kube/os/clock.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace konductor::core {

boost::asio::awaitable<bool> wait_for_pacer(kube::Pacer& pacer) {
  const auto now = kube::mono_now();
  const auto at = pacer.reserve(now);
  if (at <= now) co_return false;
  const auto executor = co_await boost::asio::this_coro::executor;
  kube::BootTimer timer(executor, at);
  const auto waiting = boost::asio::as_tuple(boost::asio::use_awaitable);
  co_await timer.async_wait(waiting);
  co_return true;
}

}  // namespace konductor::core
