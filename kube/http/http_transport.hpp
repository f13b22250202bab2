#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/proxy_outage.hpp"
#include "kube/http/connection.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace konductor::kube {

struct TransportSettings {
  std::size_t max_connections = 32;               // streams have connections of their own
  std::size_t max_body = std::size_t{64} << 20U;  // limit for the body of a response, in bytes
  std::string user_agent = "konductor";
  std::string path_prefix;  // path in the server's URL, without a slash at the end
  /// Set this if a stream may take any idle connection of an earlier request. Otherwise it takes one only if a burst of
  /// requests has just left a surplus.
  bool streams_take_idle = false;
  /// Set this if a stream, such as a watch, will soon run beside the requests. The transport opens a spare connection
  /// for it in advance. It does so at the second request, because the first one's TLS session can be resumed by then.
  bool expects_stream = false;
  /// Shared by all transports with a copy of these settings, because they go through the same proxy.
  std::shared_ptr<ProxyOutage> proxy_outage = std::make_shared<ProxyOutage>();
};

/// Ends a stream, from outside or from its own sink. The sink gets no more calls, and stream() returns Errc::cancelled.
class StreamStop {
 public:
  void stop() {
    if (*close_) (*close_)();
  }

 private:
  friend class HttpTransport;
  /// The function is empty while no stream runs. The stream shares it, because an event loop that ends may destroy the
  /// stream's coroutine after this object.
  std::shared_ptr<std::function<void()>> close_ = std::make_shared<std::function<void()>>();
};

/// Callbacks that receive the response of HttpTransport::stream().
struct StreamSink {
  /// Called once. With status 200 it gets only the head, and on_bytes gets the body. With any other status it gets the
  /// whole response.
  std::function<void(const Response&)> on_response;
  std::function<void(std::string_view)> on_bytes;
  StreamStop* stop = nullptr;  // may be null
};

/// An HTTP/1.1 client of one server, with a bounded pool of keep-alive connections. Use it only on the executor's
/// thread. Reference arguments must live until the call ends. Cancellation (Asio's terminal type, or close()) ends a
/// call with Errc::cancelled.
class HttpTransport {
 public:
  HttpTransport(const boost::asio::any_io_executor& executor, std::shared_ptr<const Server> server,
                TransportSettings settings);
  ~HttpTransport();
  HttpTransport(const HttpTransport&) = delete;
  HttpTransport& operator=(const HttpTransport&) = delete;

  /// Sends a request and returns the response, whatever its status. The deadline covers everything from the queue to
  /// the last byte. If the server has closed a reused connection, a GET is sent again on a new one. For any other
  /// request the error then says that it may have been executed. `authorization` is the header's value, or empty.
  boost::asio::awaitable<Result<Response>> send(const Request& request, std::string_view authorization,
                                                Duration deadline);

  /// Sends a long-running GET, such as a watch, on its own connection. Succeeds if the server ends the response
  /// normally. `idle` is the maximum silence, also while connecting.
  boost::asio::awaitable<Result<void>> stream(const Request& request, std::string_view authorization,
                                              const StreamSink& sink, Duration idle);

  /// Opens a connection for a later request, so that this request need not wait for it. Sends nothing on it. If it
  /// cannot be opened, only the later request reports that.
  void prepare();

  /// Sends fewer requests at a time if the response says that the server is overloaded: see ConcurrencyLimit.
  void adapt_to(const Response& response);

  /// Replaces the credentials for new connections; `server` has the same address. Requests under way keep the old ones.
  void use(std::shared_ptr<const Server> server);

  void close();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace konductor::kube
