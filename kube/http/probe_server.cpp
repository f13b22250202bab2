#include "kube/http/probe_server.hpp"

#include "kube/os/asio_results.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/text.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <exception>
#include <fmt/format.h>
#include <utility>
#include <vector>

namespace konductor::kube {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

struct ConnectionLimits {
  std::size_t max_head_bytes;
  Duration timeout;
  bool serves_slow_readers;  // `timeout` restarts whenever the client has read a part of the response
};

constexpr ConnectionLimits limits_of_probes{std::size_t{8} << 10U, std::chrono::seconds{5},
                                            /*serves_slow_readers=*/false};
constexpr ConnectionLimits limits_of_browsers{std::size_t{256} << 10U, std::chrono::seconds{30},
                                              /*serves_slow_readers=*/true};
// By default a send buffer grows to 4 MB, and Linux wakes the writer only when a third of the buffer is free. With such
// a buffer the server would not notice that a slow client is still reading.
constexpr int send_buffer_for_slow_readers = 128 << 10;
constexpr std::size_t max_connections = 32;
constexpr Duration accept_pause = std::chrono::milliseconds{100};

struct AddressFlag {
  std::string_view text;
  std::string_view flag;
};

Error bad_address(const AddressFlag& listen_address, const std::string& why) {
  const std::string flag(listen_address.flag);
  return {Errc::bad_config,
          fmt::format("{} {}: {}; give IP:PORT, [IPv6]:PORT or :PORT, for example {} 127.0.0.1:9473, or \"off\"", flag,
                      kube::quoted(listen_address.text), why, flag)};
}

/// Parses "IP:PORT", "[IPv6]:PORT", "localhost:PORT" or ":PORT".
Result<tcp::endpoint> parse_address(const AddressFlag& listen_address) {
  const std::string_view text = listen_address.text;
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::unexpected(bad_address(listen_address, "it has no :PORT"));
  std::uint16_t port = 0;
  const std::string_view digits = text.substr(colon + 1);
  const auto [end, failed] = std::from_chars(digits.data(), digits.data() + digits.size(), port);
  if (failed != std::errc{} || end != digits.data() + digits.size())
    return std::unexpected(bad_address(listen_address, kube::quoted(digits) + " is not a port from 0 to 65535"));
  std::string host(text.substr(0, colon));
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  } else if (host.contains(':')) {
    return std::unexpected(bad_address(listen_address, "an IPv6 address needs brackets, as in [::1]:9473"));
  }
  // The IPv6 wildcard stands for all addresses, because open_acceptor() makes it accept IPv4 connections too.
  if (host.empty()) return tcp::endpoint(tcp::v6(), port);
  if (host == "localhost") host = "127.0.0.1";
  error_code not_literal;
  const auto address = asio::ip::make_address(host, not_literal);
  if (not_literal) return std::unexpected(bad_address(listen_address, kube::quoted(host) + " is not an IP address"));
  return tcp::endpoint(address, port);
}

error_code open_acceptor(tcp::acceptor& acceptor, const tcp::endpoint& endpoint) {
  error_code failed;
  acceptor.open(endpoint.protocol(), failed);
  if (failed) return failed;
  error_code ignored;
  acceptor.set_option(asio::socket_base::reuse_address(true), ignored);
  if (endpoint.address().is_v6() && endpoint.address().is_unspecified())
    acceptor.set_option(asio::ip::v6_only(false), ignored);
  acceptor.bind(endpoint, failed);
  if (!failed) acceptor.listen(asio::socket_base::max_listen_connections, failed);
  if (failed) acceptor.close(ignored);
  return failed;
}

}  // namespace

class ProbeServer::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(const asio::any_io_executor& executor, RequestHandler handler, const ConnectionLimits& limits)
      : acceptor_(executor), pause_(executor), handler_(std::move(handler)), limits_(limits) {}

  error_code open(const tcp::endpoint& endpoint);
  void start() { asio::co_spawn(acceptor_.get_executor(), accept(shared_from_this()), asio::detached); }
  void close();
  [[nodiscard]] std::uint16_t port() const { return acceptor_.local_endpoint().port(); }

 private:
  struct Session;
  asio::awaitable<void> accept(std::shared_ptr<Impl> self);
  asio::awaitable<void> serve(std::shared_ptr<Impl> self, tcp::socket socket);
  void evict_if_full();
  void forget(const Session* session) { std::erase(sessions_, session); }

  tcp::acceptor acceptor_;
  BootTimer pause_;
  RequestHandler handler_;
  ConnectionLimits limits_;
  std::vector<Session*> sessions_;  // open ones, the oldest first; each lives in its coroutine
};

/// One accepted connection. It is listed in sessions_ from its construction until it is closed or destroyed.
struct ProbeServer::Impl::Session : std::enable_shared_from_this<Session> {
  Session(Impl& owner, tcp::socket connected)
      : server(owner), socket(std::move(connected)), timer(socket.get_executor()) {
    server.sessions_.push_back(this);
    error_code ignored;
    if (server.limits_.serves_slow_readers)
      socket.set_option(asio::socket_base::send_buffer_size(send_buffer_for_slow_readers), ignored);
  }
  ~Session() { server.forget(this); }
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  void restart_timeout() {
    timer.expires_at(mono_now() + server.limits_.timeout);
    timer.async_wait([weak = weak_from_this()](const error_code& cancelled) {
      const auto self = weak.lock();
      // Ignore a wait that completed just before the timeout was restarted.
      if (cancelled || !self || self->timer.expiry() > mono_now()) return;
      self->close();
    });
  }
  void close() {
    server.forget(this);
    error_code ignored;
    socket.close(ignored);
  }

  Impl& server;
  tcp::socket socket;
  BootTimer timer;  // closes the session at its deadline
  bool has_request = false;
};

error_code ProbeServer::Impl::open(const tcp::endpoint& endpoint) {
  const error_code failed = open_acceptor(acceptor_, endpoint);
  // On a machine without IPv6, listen on all IPv4 addresses.
  const bool is_wildcard = endpoint.address().is_v6() && endpoint.address().is_unspecified();
  if (failed == asio::error::address_family_not_supported && is_wildcard)
    return open_acceptor(acceptor_, tcp::endpoint(tcp::v4(), endpoint.port()));
  return failed;
}

void ProbeServer::Impl::close() {
  error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
  while (!sessions_.empty()) sessions_.front()->close();  // close() removes the session from sessions_
}

// Clients that connect and send nothing must not keep a probe out.
void ProbeServer::Impl::evict_if_full() {
  if (sessions_.size() < max_connections) return;
  const auto idle = std::ranges::find_if(sessions_, [](const Session* session) { return !session->has_request; });
  Session* const evicted = idle == sessions_.end() ? sessions_.front() : *idle;
  evicted->close();
}

/// Here and in serve(), `self` keeps this object alive until the coroutine returns.
asio::awaitable<void> ProbeServer::Impl::accept(std::shared_ptr<Impl> self) {
  while (acceptor_.is_open()) {
    auto [code, socket] = co_await acceptor_.async_accept(as_result);
    if (code == asio::error::operation_aborted) break;
    if (code) {  // probably no file descriptor is left
      pause_.expires_after(accept_pause);
      co_await pause_.async_wait(as_result);
    } else {
      evict_if_full();
      asio::co_spawn(acceptor_.get_executor(), serve(self, std::move(socket)), asio::detached);
    }
  }
}

asio::awaitable<void> ProbeServer::Impl::serve(std::shared_ptr<Impl> self, tcp::socket socket) {
  const auto session = std::make_shared<Session>(*self, std::move(socket));
  session->restart_timeout();
  std::string head;
  auto buffer = asio::dynamic_buffer(head, limits_.max_head_bytes);
  const auto [failed, size] = co_await asio::async_read_until(session->socket, buffer, "\r\n\r\n", as_result);
  const bool is_head_too_long = failed == asio::error::not_found;
  if (failed && !is_head_too_long) co_return;  // the connection was cut, has timed out, or was evicted
  session->has_request = true;
  // A head that is too long is passed on as an empty head, to which reply_to() responds with a 400.
  const std::size_t head_size = is_head_too_long ? 0 : size;
  const ProbeReply reply = reply_to(std::string_view(head).substr(0, head_size), handler_);
  std::array<asio::const_buffer, 2> rest{asio::buffer(reply.head), asio::buffer(reply.body)};
  while (asio::buffer_size(rest) > 0) {
    if (limits_.serves_slow_readers) session->restart_timeout();
    const auto [cut, written] = co_await session->socket.async_write_some(rest, as_result);
    if (cut) break;
    const std::size_t written_of_head = std::min(written, rest[0].size());
    rest[0] += written_of_head;
    rest[1] += written - written_of_head;
  }
  error_code ignored;
  session->socket.shutdown(tcp::socket::shutdown_send, ignored);
  session->timer.cancel();
}

Result<std::unique_ptr<ProbeServer>> ProbeServer::listen(const asio::any_io_executor& executor,
                                                         std::string_view address, PathHandler handler,
                                                         std::string_view flag) {
  const AddressFlag listen_address{address, flag};
  const auto endpoint = parse_address(listen_address);
  if (!endpoint) return std::unexpected(endpoint.error());
  const auto by_path = [handler = std::move(handler)](const ProbeRequest& request) { return handler(request.path); };
  auto impl = std::make_shared<Impl>(executor, by_path, limits_of_probes);
  if (const error_code failed = impl->open(*endpoint))
    return std::unexpected(bad_address(listen_address, "can't listen there: " + message_of(failed)));
  impl->start();
  return std::unique_ptr<ProbeServer>(new ProbeServer(std::move(impl)));
}

Result<std::unique_ptr<ProbeServer>> ProbeServer::listen_for_browsers(const asio::any_io_executor& executor,
                                                                      std::uint16_t port, RequestHandler handler) {
  auto impl = std::make_shared<Impl>(executor, std::move(handler), limits_of_browsers);
  if (const error_code failed = impl->open({asio::ip::address_v4::loopback(), port})) {
    return std::unexpected(Error{
        Errc::bad_config,
        fmt::format("can't listen at 127.0.0.1:{}: {}; choose another --port", port, in_lower_case(failed.message()))});
  }
  impl->start();
  return std::unique_ptr<ProbeServer>(new ProbeServer(std::move(impl)));
}

ProbeServer::ProbeServer(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
ProbeServer::~ProbeServer() {
  impl_->close();
}
std::uint16_t ProbeServer::port() const {
  return impl_->port();
}

}  // namespace konductor::kube
