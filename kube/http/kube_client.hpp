#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/transient_refusals.hpp"
#include "kube/config/kubeconfig.hpp"
#include "kube/http/credentials.hpp"
#include "kube/http/http_transport.hpp"
#include "kube/http/server_clock.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace konductor::kube {

/// An authenticated client of one API server. After a 401 or a certificate error, it reloads its credential files and
/// runs the exec plugin again. If the credentials have changed, it retries the request once. This object must outlive
/// its coroutines.
class KubeClient {
 public:
  /// Reads certificates and keys, but does not connect yet.
  static Result<std::unique_ptr<KubeClient>> create(const boost::asio::any_io_executor& executor,
                                                    const ClusterAccess& access, const Environment& environment,
                                                    TransportSettings settings = {});
  /// Returns another client of the same server, with up to `connections` of its own. Both share the credentials: an
  /// exec plugin runs once for both, and close() of either client kills the plugin. They also share the server's time,
  /// so that an idle client learns from the other's responses that the server's clock has jumped.
  [[nodiscard]] std::unique_ptr<KubeClient> sibling(const boost::asio::any_io_executor& executor,
                                                    std::size_t connections) const;
  ~KubeClient();
  KubeClient(const KubeClient&) = delete;
  KubeClient& operator=(const KubeClient&) = delete;

  /// Runs the exec plugin, if any, ahead of the requests and their deadlines. The next request reports a failure.
  boost::asio::awaitable<void> log_in(MonoTime until);
  /// Like send() and stream() of HttpTransport, with credentials.
  boost::asio::awaitable<Result<Response>> send(const Request& request, Duration deadline);
  boost::asio::awaitable<Result<void>> stream(const Request& request, const StreamSink& sink, Duration idle);
  void prepare() { transport_->prepare(); }
  /// Ends all calls with Errc::cancelled. Later calls fail too.
  void close();

  /// Sets the callback for the API server's warnings. It gets every warning, also a repeated one, before the caller of
  /// send() or stream() gets the response.
  void on_warning(std::function<void(const std::string& text)> callback) { on_warning_ = std::move(callback); }

  /// Makes the client return a temporary 401 or 403 as a retryable Error: see TransientRefusals. For programs that exit
  /// at a refusal; controllers retry in any case.
  void retry_transient_refusals() { refusals_.emplace(); }

  /// Makes this client send fewer requests at a time after a 429.
  void adapt_to_overload() { throttled_transport_ = transport_.get(); }
  /// Makes a 429 for this client slow down `other` instead, which must outlive this client's calls. Use it for a client
  /// that renews a Lease or a claim, because renewals must not wait.
  void take_precedence_over(KubeClient& other) { throttled_transport_ = other.transport_.get(); }

  /// Returns how many 429 responses this client has received.
  [[nodiscard]] std::uint64_t throttled() const { return throttled_; }

  [[nodiscard]] Now now();
  /// Like now(), but with our own, finer wall clock if that agrees with the server's: see with_exact_time().
  [[nodiscard]] Now exact_now();
  /// Returns the API server's time, or our own before its first response.
  [[nodiscard]] WallTime server_now() { return now().server; }
  /// Returns a message if a slow exec plugin delays the requests.
  [[nodiscard]] std::optional<std::string> find_delay_warning() const;
  /// "https://host:port", for messages.
  [[nodiscard]] const std::string& origin() const { return origin_; }

 private:
  KubeClient(const boost::asio::any_io_executor& executor, std::shared_ptr<Credentials> credentials,
             TransportSettings settings);
  boost::asio::awaitable<Result<Credentials::Snapshot>> current_credentials(MonoTime until);
  bool renew_after_tls_error(const Credentials::Snapshot& used, const Error& error);
  void record_response(const Response& response, MonoTime sent);
  std::optional<Error> check_transient_refusal(const Request& request, const Response& response);
  void on_disconnect();

  std::unique_ptr<HttpTransport> transport_;
  std::shared_ptr<Credentials> credentials_;      // shared by all siblings
  HttpTransport* throttled_transport_ = nullptr;  // the transport that a 429 slows down; may be null
  std::uint64_t throttled_ = 0;
  std::shared_ptr<ServerClock> clock_ = std::make_shared<ServerClock>();  // shared by all siblings
  std::optional<TransientRefusals> refusals_;
  std::function<void(const std::string& text)> on_warning_;  // may be empty
  std::string origin_;
  TransportSettings settings_;
};

}  // namespace konductor::kube
