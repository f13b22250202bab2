#include "core/drivers/pacing.hpp"

#include "kube/os/clock.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace konductor::core {

boost::asio::awaitable<bool> wait_for_pacer(kube::Pacer& pacer) {
  const auto now = kube::mono_now();
  const auto send_at = pacer.reserve(now);
  if (send_at <= now) co_return false;
  const auto executor = co_await boost::asio::this_coro::executor;
  kube::BootTimer timer(executor, send_at);
  const auto without_exceptions = boost::asio::as_tuple(boost::asio::use_awaitable);
  co_await timer.async_wait(without_exceptions);
  co_return true;
}

}  // namespace konductor::core
