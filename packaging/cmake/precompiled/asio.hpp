// The libraries that a source with a coroutine and a connection includes.
#pragma once

#include "values.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#ifdef __clang__
namespace konductor::precompiled {

inline boost::asio::awaitable<void> use_timer(boost::asio::steady_timer& timer) {
  co_await timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
  co_await boost::asio::post(timer.get_executor(), boost::asio::use_awaitable);
  co_await boost::asio::this_coro::executor;
  co_await use_timer(timer);
}

inline void use_context(boost::asio::io_context& context) {
  boost::asio::steady_timer timer(boost::asio::any_io_executor(context.get_executor()));
  boost::asio::co_spawn(timer.get_executor(), use_timer(timer), [](const std::exception_ptr&) {});
}

}  // namespace konductor::precompiled
#endif
