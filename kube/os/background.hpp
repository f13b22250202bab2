#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>

#include <exception>
#include <utility>

namespace konductor::kube {

/// A completion handler for co_spawn(). It rethrows the coroutine's exception, which ends the event loop and the
/// process. With asio::detached, a watch could end unnoticed while /readyz still says ok.
inline void rethrow_if_failed(const std::exception_ptr& exception) {
  if (exception) std::rethrow_exception(exception);
}

/// Starts a coroutine that nobody waits for. An exception that leaves it ends the event loop.
inline void run_in_background(const boost::asio::any_io_executor& executor, boost::asio::awaitable<void> work) {
  boost::asio::co_spawn(executor, std::move(work), rethrow_if_failed);
}

}  // namespace konductor::kube
