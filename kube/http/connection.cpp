#include "kube/http/connection.hpp"

#include "kube/config/proxy_handshake.hpp"
#include "kube/http/dialer.hpp"
#include "kube/os/asio_results.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include <array>
#include <fmt/format.h>
#include <poll.h>
#include <utility>

// open() builds a connection from up to four layers, each on top of the one before:
//
// 1. TCP to the proxy if there is one, or else to the server.
// 2. TLS to the proxy, if the proxy's URL is https:// (proxy_tls_).
// 3. A tunnel through the proxy. A forward proxy, which is an HTTP proxy for an http:// server, needs no tunnel,
//    because it gets the requests themselves.
// 4. TLS to the server, if the server's URL is https:// (tls_).
//
// Reads and writes use the top layer. The timer and close() both end an operation by closing the socket, so expired_
// and closed_ record which of them did. The name lookup and the Dialer run before socket_ is connected, so they get the
// deadline as until_.

namespace konductor::kube {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

using ReadOutcome = std::pair<error_code, std::size_t>;  // with the number of bytes

}  // namespace

class Connection::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(const asio::any_io_executor& executor, std::shared_ptr<const Server> server)
      : server_(std::move(server)), socket_(executor), timer_(executor) {}

  void expire_at(MonoTime time) {
    until_ = time;
    start_timer(time);
  }
  void idle() { timer_.cancel(); }
  void close() {
    closed_ = true;
    timer_.cancel();
    if (dialer_) dialer_->cancel();
    close_socket();
  }
  [[nodiscard]] bool usable() const;
  [[nodiscard]] const std::shared_ptr<const Server>& server() const { return server_; }

  asio::awaitable<Result<void>> open(NameLookup& names);
  asio::awaitable<Result<std::size_t>> read_some(std::span<char> buffer);
  asio::awaitable<Result<void>> write(std::string_view bytes);

 private:
  void start_timer(MonoTime time);
  void close_socket() {
    error_code ignored;
    socket_.close(ignored);
  }
  asio::awaitable<Result<void>> connect(NameLookup& names);
  asio::awaitable<Result<void>> tunnel();
  asio::awaitable<Result<void>> handshake(TlsStream& tls, const std::string& host);
  asio::awaitable<ReadOutcome> receive(std::span<char> buffer);
  asio::awaitable<error_code> transmit(std::string_view bytes);
  Error close_with_error(const std::string& operation, const error_code& code);
  Error abort_open(const Error& error);
  [[nodiscard]] std::string connect_operation() const;

  std::shared_ptr<const Server> server_;
  tcp::socket socket_;
  std::shared_ptr<Dialer> dialer_;      // only while it connects
  std::optional<TlsStream> proxy_tls_;  // over socket_
  std::optional<TlsStream> tls_;        // over proxy_tls_ if that exists, else over socket_
  BootTimer timer_;
  MonoTime until_ = MonoTime::max();
  bool closed_ = false;
  bool expired_ = false;  // the timer, not the server, ended the operation
};

void Connection::Impl::start_timer(MonoTime time) {
  expired_ = false;
  timer_.expires_at(time);
  timer_.async_wait([weak = weak_from_this()](const error_code& cancelled) {
    const auto self = weak.lock();
    // Ignore a wait that completed just before the timer was set to a later time.
    if (cancelled || !self || self->timer_.expiry() > mono_now()) return;
    self->expired_ = true;
    self->close_socket();
  });
}

bool Connection::Impl::usable() const {
  if (!socket_.is_open()) return false;
  pollfd event{.fd = const_cast<tcp::socket&>(socket_).native_handle(), .events = POLLIN | POLLRDHUP, .revents = 0};
  if (poll(&event, 1, 0) < 0) return false;
  if ((event.revents & (POLLRDHUP | POLLHUP | POLLERR | POLLNVAL)) != 0) return false;
  // Unread bytes make a plain connection unusable. Under TLS they may just be a session ticket.
  return tls_.has_value() || proxy_tls_.has_value() || (event.revents & POLLIN) == 0;
}

std::string Connection::Impl::connect_operation() const {
  const std::string where = "connect to " + server_->origin;
  return server_->proxy ? fmt::format("{} through the proxy {}", where, server_->proxy->origin) : where;
}

Error Connection::Impl::close_with_error(const std::string& operation, const error_code& code) {
  const bool given_up = closed_ || code == asio::error::operation_aborted;
  close();
  if (expired_) return Error{Errc::timeout, operation + ": timed out"};
  if (given_up) return Error{Errc::cancelled, operation + ": given up"};
  // Only the server can refuse the client certificate, because a proxy does not get one.
  if (tls_ && is_client_refused(code)) {
    return Error{Errc::unauthorized,
                 fmt::format("{}: the server does not accept the client certificate: {}", operation, message_of(code))};
  }
  if (is_cut(code)) return Error{Errc::unavailable, operation + ": connection cut"};
  return Error{Errc::unavailable, operation + ": " + message_of(code)};
}

Error Connection::Impl::abort_open(const Error& error) {
  close();
  return prefixed(connect_operation() + ": ", error);
}

asio::awaitable<Result<void>> Connection::Impl::connect(NameLookup& names) {
  const std::string& host = server_->proxy ? server_->proxy->host : server_->host;
  const std::uint16_t port = server_->proxy ? server_->proxy->port : server_->port;
  const auto endpoints = co_await names.resolve(host, port, until_);
  // The error names the host that was looked up. If that host is the proxy, the message must name the server too.
  if (!endpoints && !server_->proxy) co_return std::unexpected(endpoints.error());
  if (!endpoints) co_return std::unexpected(abort_open(endpoints.error()));
  if (closed_ || expired_)
    co_return std::unexpected(close_with_error(connect_operation(), asio::error::operation_aborted));
  dialer_ = std::make_shared<Dialer>(socket_.get_executor(), *endpoints);
  auto connected = co_await dialer_->dial(until_);
  dialer_.reset();
  if (!connected) co_return std::unexpected(abort_open(connected.error()));
  socket_ = std::move(*connected);
  // The timer may have expired, or close() may have been called, while the dialer still had the socket.
  if (closed_ || expired_)
    co_return std::unexpected(close_with_error(connect_operation(), asio::error::operation_aborted));
  co_return Result<void>();
}

asio::awaitable<Result<void>> Connection::Impl::tunnel() {
  ProxyHandshake handshake(*server_->proxy, server_->host, server_->port, "konductor");
  std::array<char, 4096> buffer;
  std::string to_send = handshake.start();
  for (;;) {
    if (!to_send.empty()) {
      const auto failed = co_await transmit(to_send);
      if (failed) co_return std::unexpected(close_with_error(connect_operation(), failed));
    }
    const auto [code, bytes] = co_await receive(buffer);
    const bool ended = code == asio::error::eof;
    if (code && !ended) co_return std::unexpected(close_with_error(connect_operation(), code));
    auto step = ended ? handshake.end() : handshake.feed(std::string_view(buffer.data(), bytes));
    if (!step) co_return std::unexpected(abort_open(step.error()));
    if (step->done) co_return Result<void>();
    to_send = std::move(step->send);
  }
}

asio::awaitable<Result<void>> Connection::Impl::handshake(TlsStream& tls, const std::string& host) {
  const auto code = co_await tls.handshake(host);
  if (!code) co_return Result<void>();
  if (closed_ || expired_) co_return std::unexpected(close_with_error(connect_operation(), code));
  auto explained = tls.explain(code, connect_operation() + ": ");
  if (!explained) co_return std::unexpected(close_with_error(connect_operation(), code));
  close();
  co_return std::unexpected(std::move(*explained));
}

asio::awaitable<Result<void>> Connection::Impl::open(NameLookup& names) {
  auto outcome = co_await connect(names);
  if (outcome && server_->proxy_tls) {
    proxy_tls_.emplace(socket_, server_->proxy_tls);
    outcome = co_await handshake(*proxy_tls_, server_->proxy->host);
  }
  if (outcome && server_->proxy && !server_->uses_forward_proxy()) outcome = co_await tunnel();
  if (outcome && server_->tls) {
    if (proxy_tls_) {
      tls_.emplace(*proxy_tls_, server_->tls);
    } else {
      tls_.emplace(socket_, server_->tls);
    }
    outcome = co_await handshake(*tls_, server_->host);
  }
  co_return outcome;
}

asio::awaitable<ReadOutcome> Connection::Impl::receive(std::span<char> buffer) {
  if (tls_) co_return co_await tls_->read_some(buffer);
  if (proxy_tls_) co_return co_await proxy_tls_->read_some(buffer);
  const auto into = asio::buffer(buffer.data(), buffer.size());
  const auto [code, bytes] = co_await socket_.async_read_some(into, as_result);
  co_return ReadOutcome(code, bytes);
}

asio::awaitable<error_code> Connection::Impl::transmit(std::string_view bytes) {
  if (tls_) co_return co_await tls_->write(bytes);
  if (proxy_tls_) co_return co_await proxy_tls_->write(bytes);
  const auto from = asio::buffer(bytes.data(), bytes.size());
  const auto [code, written] = co_await asio::async_write(socket_, from, as_result);
  co_return code;
}

asio::awaitable<Result<std::size_t>> Connection::Impl::read_some(std::span<char> buffer) {
  const auto [code, bytes] = co_await receive(buffer);
  if (code == asio::error::eof) co_return std::size_t(0);
  if (code) co_return std::unexpected(close_with_error(server_->origin, code));
  co_return bytes;
}

asio::awaitable<Result<void>> Connection::Impl::write(std::string_view bytes) {
  const auto code = co_await transmit(bytes);
  if (code) co_return std::unexpected(close_with_error(server_->origin, code));
  co_return Result<void>();
}

Connection::Connection(const asio::any_io_executor& executor, std::shared_ptr<const Server> server)
    : impl_(std::make_shared<Impl>(executor, std::move(server))) {}
Connection::~Connection() {
  impl_->close();
}

void Connection::expire_at(MonoTime time) {
  impl_->expire_at(time);
}
void Connection::idle() {
  impl_->idle();
}
bool Connection::usable() const {
  return impl_->usable();
}
const std::shared_ptr<const Server>& Connection::server() const {
  return impl_->server();
}
void Connection::close() {
  impl_->close();
}

asio::awaitable<Result<void>> Connection::open(NameLookup& names) {
  return impl_->open(names);
}
asio::awaitable<Result<std::size_t>> Connection::read_some(std::span<char> buffer) {
  return impl_->read_some(buffer);
}
asio::awaitable<Result<void>> Connection::write(std::string_view bytes) {
  return impl_->write(bytes);
}

}  // namespace konductor::kube
