#include "kube/http/http_transport.hpp"

#include "kube/client/response_limit.hpp"
#include "kube/config/proxy_handshake.hpp"
#include "kube/config/server_url.hpp"
#include "kube/http/connection_pool.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/time.hpp"
#include "kube/values/warning.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/version.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <fmt/format.h>
#include <iterator>
#include <utility>

// A forward proxy gets the requests themselves, without a tunnel. So its credentials go into each request, and its 407
// arrives as the response.

namespace konductor::kube {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using boost::system::error_code;

namespace {

constexpr std::size_t read_size = std::size_t{16} << 10U;  // one TLS record
constexpr int proxy_authentication_required = 407;
constexpr std::uint32_t max_header_bytes = std::uint32_t{64} << 10U;

/// Reads Retry-After: seconds, or a date, which is compared with the server's own Date.
int retry_after(std::string_view text, std::string_view date) {
  int seconds = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (failed == std::errc{} && end == text.data() + text.size()) return std::max(seconds, 0);
  const auto then = parse_http_date(text);
  const auto now = parse_http_date(date);
  if (!then || !now || *then <= *now) return 0;
  constexpr std::int64_t max_seconds = 86400;
  return static_cast<int>(
      std::min(max_seconds, std::chrono::duration_cast<std::chrono::seconds>(*then - *now).count()));
}

/// Parses an HTTP response into a Response. With a sink, the body of a 200 is passed on as it arrives instead.
/// Beast calls the on_*_impl() functions from put(). Each reports success by clearing `code`.
class ResponseParser final : public http::basic_parser<false> {
 public:
  ResponseParser(const Request& request, ProxyOutage& outage, std::size_t max_body, const StreamSink* sink)
      : request_(request), outage_(outage), max_body_(max_body), sink_(sink) {
    eager(true);  // parse the body in the same put() as the head
    header_limit(max_header_bytes);
    body_limit(max_body);
  }

  [[nodiscard]] bool started() const { return started_; }
  [[nodiscard]] bool has_unparsed_bytes() const { return !unparsed_.empty(); }
  [[nodiscard]] const Response& response() const { return response_; }
  [[nodiscard]] Response take_response() { return std::move(response_); }
  [[nodiscard]] std::size_t max_body() const { return max_body_; }

  /// Takes the next bytes. Empty bytes are the end of the stream.
  error_code feed(std::string_view bytes) {
    error_code code;
    if (bytes.empty()) {
      if (!started_) return http::error::partial_message;
      put_eof(code);
      return code;
    }
    started_ = true;
    unparsed_.append(bytes);
    const std::size_t used = put(asio::buffer(unparsed_), code);
    unparsed_.erase(0, used);
    if (code == http::error::need_more) code.clear();
    return code;
  }

 private:
  using View = boost::beast::string_view;

  void add_to_body(View body, error_code& code) {
    code.clear();
    if (streaming()) {
      sink_->on_bytes(body);
    } else {
      response_.body.append(body);
    }
  }
  void deliver_response() {
    outage_.correct(request_, response_, has_audit_id_);
    if (sink_ != nullptr) sink_->on_response(response_);
  }
  [[nodiscard]] bool streaming() const { return sink_ != nullptr && response_.status == 200; }

  void on_request_impl(http::verb /*verb*/, View /*method*/, View /*target*/, int /*version*/,
                       error_code& code) override {
    code.clear();
  }
  void on_response_impl(int status, View /*reason*/, int /*version*/, error_code& code) override {
    code.clear();
    response_.status = status;
    if (streaming()) body_limit(boost::none);
  }
  void on_field_impl(http::field name, View text, View value, error_code& code) override {
    code.clear();
    if (boost::beast::iequals(text, "Audit-Id")) has_audit_id_ = true;
    if (name == http::field::date) response_.date = std::string(value);
    if (name == http::field::retry_after) retry_after_ = std::string(value);
    if (name == http::field::warning) std::ranges::move(warnings_in(value), std::back_inserter(response_.warnings));
  }
#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(http::field /*name*/, View /*text*/, View /*value*/, error_code& code) override {
    code.clear();
  }
#endif
  void on_header_impl(error_code& code) override {
    code.clear();
    response_.retry_after_s = retry_after(retry_after_, response_.date);
    if (streaming()) deliver_response();
  }
  void on_body_init_impl(const boost::optional<std::uint64_t>& /*length*/, error_code& code) override { code.clear(); }
  std::size_t on_body_impl(View body, error_code& code) override {
    add_to_body(body, code);
    return body.size();
  }
  void on_chunk_header_impl(std::uint64_t /*size*/, View /*extensions*/, error_code& code) override { code.clear(); }
  std::size_t on_chunk_body_impl(std::uint64_t /*remain*/, View body, error_code& code) override {
    add_to_body(body, code);
    return body.size();
  }
  void on_finish_impl(error_code& code) override {
    code.clear();
    if (!streaming()) deliver_response();
  }

  const Request& request_;
  ProxyOutage& outage_;
  std::size_t max_body_;
  const StreamSink* sink_;
  Response response_;
  std::string retry_after_;
  std::string unparsed_;
  bool started_ = false;
  bool has_audit_id_ = false;
};

bool has_control_characters(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

Result<std::string> serialize(const Request& request, std::string_view authorization, const Server& server,
                              const TransportSettings& settings) {
  const std::string host =
      host_header({.tls = server.tls != nullptr, .host = server.host, .port = server.port, .base_path = {}});
  // A forward proxy needs the absolute URL, to know where to send the request.
  const std::string url_origin = server.uses_forward_proxy() ? "http://" + host : std::string();
  std::string head(to_string(request.method));
  head.append(" ").append(url_origin).append(settings.path_prefix).append(request.target).append(" HTTP/1.1");
  head.append("\r\nHost: ").append(host);
  head.append("\r\nUser-Agent: ").append(settings.user_agent);
  head.append("\r\nAccept: ").append(request.accept);
  const std::string to_proxy = server.uses_forward_proxy() ? proxy_authorization(*server.proxy) : std::string();
  if (!to_proxy.empty()) head += "\r\nProxy-Authorization: " + to_proxy;
  if (!authorization.empty()) head.append("\r\nAuthorization: ").append(authorization);
  if (!request.content_type.empty()) head += "\r\nContent-Type: " + request.content_type;
  for (const std::string_view part : {std::string_view(request.target), std::string_view(request.accept), authorization,
                                      std::string_view(request.content_type)}) {
    if (has_control_characters(part))
      return std::unexpected(
          Error{Errc::invalid, "a line break or control character in the token or the request's target"});
  }
  if (!request.body.empty() || request.method != Method::get)
    head += "\r\nContent-Length: " + std::to_string(request.body.size());
  return head + "\r\n\r\n" + request.body;
}

Error bad_response(const std::string& origin, const error_code& code, const ResponseParser& parser) {
  if (code == http::error::body_limit) return response_too_large(origin, parser.max_body());
  if (code == http::error::partial_message || code == http::error::end_of_stream) {
    if (parser.started())
      return Error{Errc::unavailable, origin + ": the connection was cut in the middle of the answer"};
    return Error{Errc::unavailable, origin + ": the server closed the connection without an answer"};
  }
  return Error{
      Errc::protocol_violation,
      fmt::format("{}: the answer is not HTTP ({}); check the API server's address, and whether it needs https://",
                  origin, code.message())};
}

}  // namespace

class HttpTransport::Impl {
 public:
  Impl(const asio::any_io_executor& executor, std::shared_ptr<const Server> server, TransportSettings settings)
      : settings_(std::move(settings)),
        pool_(std::make_shared<ConnectionPool>(executor, std::move(server), settings_.max_connections)) {}

  void use(std::shared_ptr<const Server> server) { pool_->use(std::move(server)); }
  void prepare() { pool_->prepare(); }
  void adapt_to(const Response& response) { pool_->adapt_to(response); }
  void close() { pool_->close(); }

  // `self` keeps this object alive until the call is over.
  static asio::awaitable<Result<Response>> send(std::shared_ptr<Impl> self, const Request& request,
                                                std::string_view authorization, Duration deadline);
  static asio::awaitable<Result<void>> stream(std::shared_ptr<Impl> self, const Request& request,
                                              std::string_view authorization, const StreamSink& sink, Duration idle);

 private:
  class Stoppable;
  asio::awaitable<Result<void>> exchange(ConnectionPool::Loan& loan, const std::string& text, ResponseParser& parser,
                                         Duration idle);
  asio::awaitable<Result<void>> read_response(Connection& connection, ResponseParser& parser, Duration idle);

  [[nodiscard]] const std::string& origin() const { return pool_->server().origin; }

  TransportSettings settings_;
  std::shared_ptr<ConnectionPool> pool_;
  bool has_spare_ = false;  // a connection was prepared for `expects_stream`, and no stream has started yet
};

/// Makes StreamStop::stop() work for as long as the stream runs.
class HttpTransport::Impl::Stoppable {
 public:
  Stoppable(const StreamStop* stop, ConnectionPool::Loan& loan) {
    if (stop == nullptr) return;
    close_ = stop->close_;
    *close_ = [&loan] { loan.connection().close(); };
  }
  ~Stoppable() {
    if (close_) *close_ = nullptr;
  }
  Stoppable(const Stoppable&) = delete;
  Stoppable& operator=(const Stoppable&) = delete;

 private:
  std::shared_ptr<std::function<void()>> close_;  // null: nobody can stop the stream
};

/// Reads until the response is complete. `idle` limits each read; with 0 the connection keeps its own deadline.
asio::awaitable<Result<void>> HttpTransport::Impl::read_response(Connection& connection, ResponseParser& parser,
                                                                 Duration idle) {
  std::array<char, read_size> buffer;
  while (!parser.is_done()) {
    // Check explicitly: an operation that completed just before the cancellation does not report it.
    const auto cancellation = co_await asio::this_coro::cancellation_state;
    if (cancellation.cancelled() != asio::cancellation_type::none)
      co_return std::unexpected(Error{Errc::cancelled, origin() + ": given up"});
    if (idle.count() > 0) connection.expire_at(mono_now() + idle);
    const auto bytes = co_await connection.read_some(buffer);
    if (!bytes) co_return std::unexpected(bytes.error());
    if (const error_code code = parser.feed(std::string_view(buffer.data(), *bytes)))
      co_return std::unexpected(bad_response(origin(), code, parser));
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> HttpTransport::Impl::exchange(ConnectionPool::Loan& loan, const std::string& text,
                                                            ResponseParser& parser, Duration idle) {
  auto done = co_await loan.connection().write(text);
  if (done) done = co_await read_response(loan.connection(), parser, idle);
  if (!done) pool_->on_failure(loan, done.error());
  co_return done;
}

asio::awaitable<Result<Response>> HttpTransport::Impl::send(std::shared_ptr<Impl> self, const Request& request,
                                                            std::string_view authorization, Duration deadline) {
  co_await asio::this_coro::throw_if_cancelled(false);
  const auto until = mono_now() + deadline;
  const auto text = serialize(request, authorization, self->pool_->server(), self->settings_);
  if (!text) co_return std::unexpected(text.error());
  auto loan = co_await self->pool_->borrow(until);
  if (!loan) co_return std::unexpected(loan.error());
  // The first reused connection shows that a TLS session exists. Open the spare connection for the stream now.
  if (loan->reused() && self->settings_.expects_stream) {
    self->settings_.expects_stream = false;
    self->has_spare_ = true;
    self->pool_->prepare();
  }
  for (;;) {
    loan->connection().expire_at(until);
    ResponseParser parser(request, *self->settings_.proxy_outage, max_response_bytes(request, self->settings_.max_body),
                          /*sink=*/nullptr);
    auto done = co_await self->exchange(*loan, *text, parser, /*idle=*/Duration::zero());
    if (done) {
      if (parser.keep_alive() && !parser.has_unparsed_bytes()) loan->give_back();
      if (parser.response().status == proxy_authentication_required && self->pool_->server().uses_forward_proxy()) {
        const Server& server = self->pool_->server();
        co_return std::unexpected(proxy_wants_credentials(
            *server.proxy, fmt::format("{} through the proxy {}: status 407", server.origin, server.proxy->origin)));
      }
      co_return parser.take_response();
    }
    Error error = done.error();
    const bool closed_before_response = error.code == Errc::unavailable && !parser.started();
    const bool is_write = request.method != Method::get;
    if (is_write && (error.code == Errc::unavailable || error.code == Errc::timeout))
      error.detail += fmt::format("; the {} may have been executed", to_string(request.method));
    // The server may close an idle connection just as we reuse it. Only a GET is safe to send again then.
    const bool may_resend = !is_write && closed_before_response && loan->reused();
    if (!may_resend) co_return std::unexpected(std::move(error));
    // The new connection does not count as reused, so the request is sent at most twice.
    const auto renewed = co_await loan->renew(until);
    if (!renewed) co_return std::unexpected(renewed.error());
  }
}

asio::awaitable<Result<void>> HttpTransport::Impl::stream(std::shared_ptr<Impl> self, const Request& request,
                                                          std::string_view authorization, const StreamSink& sink,
                                                          Duration idle) {
  co_await asio::this_coro::throw_if_cancelled(false);
  const auto text = serialize(request, authorization, self->pool_->server(), self->settings_);
  if (!text) co_return std::unexpected(text.error());
  self->settings_.expects_stream = false;
  const bool has_spare = std::exchange(self->has_spare_, false);
  ConnectionPool::Loan loan = self->pool_->borrow_for_stream(has_spare || self->settings_.streams_take_idle);
  // If the spare connection has failed or expired, the stream has taken the connection that the requests were using.
  // Open another connection for the requests in that case.
  if (has_spare && loan.reused()) self->pool_->prepare();
  const Stoppable stoppable(sink.stop, loan);
  loan.connection().expire_at(mono_now() + idle);
  if (!loan.connection().usable()) {
    auto opened = co_await loan.connection().open(self->pool_->names());
    if (!opened) co_return opened;
  }
  ResponseParser parser(request, *self->settings_.proxy_outage, self->settings_.max_body, &sink);
  auto done = co_await self->exchange(loan, *text, parser, idle);
  const bool was_closed = !done && done.error().code == Errc::unavailable && !parser.started() && loan.reused();
  if (!was_closed) co_return done;
  auto renewed = co_await loan.renew(mono_now() + idle);
  if (!renewed) co_return renewed;
  ResponseParser retry_parser(request, *self->settings_.proxy_outage, self->settings_.max_body, &sink);
  co_return co_await self->exchange(loan, *text, retry_parser, idle);
}

HttpTransport::HttpTransport(const asio::any_io_executor& executor, std::shared_ptr<const Server> server,
                             TransportSettings settings)
    : impl_(std::make_shared<Impl>(executor, std::move(server), std::move(settings))) {}
HttpTransport::~HttpTransport() {
  close();
}

asio::awaitable<Result<Response>> HttpTransport::send(const Request& request, std::string_view authorization,
                                                      Duration deadline) {
  return Impl::send(impl_, request, authorization, deadline);
}

asio::awaitable<Result<void>> HttpTransport::stream(const Request& request, std::string_view authorization,
                                                    const StreamSink& sink, Duration idle) {
  return Impl::stream(impl_, request, authorization, sink, idle);
}

void HttpTransport::prepare() {
  impl_->prepare();
}

void HttpTransport::adapt_to(const Response& response) {
  impl_->adapt_to(response);
}

void HttpTransport::use(std::shared_ptr<const Server> server) {
  impl_->use(std::move(server));
}

void HttpTransport::close() {
  impl_->close();
}

}  // namespace konductor::kube
