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

/// A client of one API server, with our credentials. Must outlive its calls. If the server does not accept the
/// credentials (401), or if a certificate lets the TLS handshake fail, the client reads files again and runs an exec
/// plugin again. If that gives other credentials, it sends the request once more.
class KubeClient {
 public:
  /// Reads certificates and keys, but does not connect yet.
  static Result<std::unique_ptr<KubeClient>> create(const boost::asio::any_io_executor& executor,
                                                    const ClusterAccess& access, const Environment& environment,
                                                    TransportSettings settings = {});
  /// Another client of the same server, with up to `connections` of its own. Both have the same credentials, so an exec
  /// plugin runs once for both, and close() of either ends it.
  [[nodiscard]] std::unique_ptr<KubeClient> sibling(const boost::asio::any_io_executor& executor,
                                                    std::size_t connections) const;
  ~KubeClient();
  KubeClient(const KubeClient&) = delete;
  KubeClient& operator=(const KubeClient&) = delete;

  /// Runs the exec plugin, if there is one, so that its time does not count for the requests. If it fails, the next
  /// request says so.
  boost::asio::awaitable<void> log_in(MonoTime until);
  /// Like send() and stream() of HttpTransport.
  boost::asio::awaitable<Result<Response>> send(const Request& request, Duration deadline);
  boost::asio::awaitable<Result<void>> stream(const Request& request, const StreamSink& sink, Duration idle);
  /// Like prepare() of HttpTransport.
  void prepare() { transport_->prepare(); }
  /// Ends all calls with Errc::cancelled. Later calls fail too.
  void close();

  /// Sets who hears the warnings of the API server. It is called with the text of each, again if the same one comes
  /// again, and before the answer is given to the caller of send() or stream().
  void on_warning(std::function<void(const std::string& text)> hear) { hear_warning_ = std::move(hear); }

  /// From now on a refusal that will pass is an error that is_retryable(), and no answer. For programs that end at a
  /// refusal; controllers try again in any case.
  void retry_transient_refusals() { refusals_.emplace(); }

  /// From now on this client sends fewer requests at a time after a 429.
  void adapt_to_overload() { adapting_ = transport_.get(); }
  /// From now on a 429 for this client slows down `other`, which must outlive its calls. This is for renewals: they
  /// must not wait, and other requests make room for them.
  void take_precedence_over(KubeClient& other) { adapting_ = other.transport_.get(); }

  /// Returns how many of this client's requests and streams were answered with 429.
  [[nodiscard]] std::uint64_t throttled() const { return throttled_; }

  /// Reads both clocks.
  [[nodiscard]] Now now();
  /// Like now(), for those who create claims: see kube::with_exact_time().
  [[nodiscard]] Now exact_now();
  /// Returns the API server's time, or our own before its first answer.
  [[nodiscard]] WallTime server_now() { return now().server; }
  /// Says, for people, why requests may have to wait: an exec plugin takes long. Otherwise empty.
  [[nodiscard]] std::string delay() const;
  /// "https://host:port", for people.
  [[nodiscard]] const std::string& origin() const { return origin_; }

 private:
  KubeClient(const boost::asio::any_io_executor& executor, std::shared_ptr<Credentials> credentials,
             TransportSettings settings);
  boost::asio::awaitable<Result<Credentials::Pass>> pass(MonoTime until);
  bool renew(const Credentials::Pass& used, const Error& error);
  void learn(const Response& response, MonoTime sent);
  std::optional<Error> transient_error(const Request& request, const Response& response);
  void on_disconnect();

  std::unique_ptr<HttpTransport> transport_;
  std::shared_ptr<Credentials> credentials_;  // shared by all siblings
  HttpTransport* adapting_ = nullptr;         // slows down after a 429; may be null
  std::uint64_t throttled_ = 0;
  ServerClock clock_;
  std::optional<TransientRefusals> refusals_;
  std::function<void(const std::string& text)> hear_warning_;  // may be empty
  std::string origin_;
  TransportSettings settings_;
};

}  // namespace konductor::kube
