#include "kondctl/client/read_ahead.hpp"

#include "kube/os/background.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <utility>

namespace konductor::kondctl {

ReadAhead::ReadAhead(const boost::asio::any_io_executor& executor, kube::KubeClient& client, std::size_t connections)
    : client_(client), queue_(connections - 1), wake_up_(executor, kube::MonoTime::max()) {}

void ReadAhead::plan(PlannedRead read) {
  queue_.add(std::move(read));
  send_more();
}

boost::asio::awaitable<std::optional<Result<kube::Response>>> ReadAhead::take(const kube::Request& request) {
  while (queue_.is_in_flight(request)) co_await wake_up_.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
  co_return queue_.take(request, kube::mono_now());
}

void ReadAhead::send_more() {
  while (auto next = queue_.send_next(kube::mono_now()))
    kube::run_in_background(wake_up_.get_executor(), send(std::move(*next)));
}

boost::asio::awaitable<void> ReadAhead::send(ReadQueue::Send read) {
  auto response = co_await client_.send(read.request, read.timeout);
  queue_.finish(read.id, std::move(response), kube::mono_now());
  wake_up_.cancel();
  send_more();
}

}  // namespace konductor::kondctl
