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
  std::size_t max_body = std::size_t{64} << 20U;  // limit for the body of an answer, in bytes
  std::string user_agent = "konductor";
  std::string path_prefix;         // path in the server's URL, without a slash at the end
  bool streams_take_idle = false;  // a stream may go on with the connection of an earlier request
  /// A stream will soon run beside the requests. So a spare connection is opened while the server works on the second
  /// request, when it can resume the TLS session of the first. The first stream then takes one of the two.
  bool expects_stream = false;
  /// Transports with copies of these settings share what they have learned about the way to the server.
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

/// Callbacks that receive the answer to HttpTransport::stream().
struct StreamSink {
  /// Called once. With status 200 it gets only the head, and on_bytes gets the body. With any other status it gets the
  /// whole answer.
  std::function<void(const Response&)> on_response;
  std::function<void(std::string_view)> on_bytes;
  StreamStop* stop = nullptr;  // may be null
};

/// HTTP/1.1 to one server, over a limited pool of connections that stay open. Use it only on the executor's thread.
/// Arguments that are references must live until the call is over. Cancellation (asio's terminal kind, or close()) ends
/// a call with Errc::cancelled.
class HttpTransport {
 public:
  HttpTransport(const boost::asio::any_io_executor& executor, std::shared_ptr<const Server> server,
                TransportSettings settings);
  /// Calls close().
  ~HttpTransport();
  HttpTransport(const HttpTransport&) = delete;
  HttpTransport& operator=(const HttpTransport&) = delete;

  /// Sends a request and returns the answer, whatever its status. The deadline covers the queue, name look-up, connect,
  /// TLS, request and answer. If the server has closed a reused connection, a GET is sent again on a new one. For any
  /// other request the error then says that it may have been executed. `authorization` is the header's value, or empty.
  boost::asio::awaitable<Result<Response>> send(const Request& request, std::string_view authorization,
                                                Duration deadline);

  /// Sends a GET whose answer goes on for long, on a connection that carries nothing else meanwhile. It succeeds if the
  /// server ends the answer in order. `idle` is the longest silence, also while it connects.
  boost::asio::awaitable<Result<void>> stream(const Request& request, std::string_view authorization,
                                              const StreamSink& sink, Duration idle);

  /// Opens a connection for a later request, so that this request need not wait for it. Sends nothing on it. If it
  /// cannot be opened, only the later request reports that.
  void prepare();

  /// Sends fewer requests at a time if the answer says that the server is overloaded: see ConcurrencyLimit.
  void adapt_to(const Response& answer);

  /// Replaces the credentials for new connections; `server` has the same address. Requests under way keep the old ones.
  void use(std::shared_ptr<const Server> server);

  void close();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace konductor::kube
