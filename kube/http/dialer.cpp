#include "kube/http/dialer.hpp"

#include "kube/os/asio_results.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <optional>
#include <string>
#include <sys/socket.h>
#include <utility>
#include <vector>

namespace konductor::kube {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr Duration attempt_delay = std::chrono::milliseconds{250};  // RFC 8305, section 8

// TCP keep-alive. By default the kernel would send the first probe after two hours.
constexpr int probe_after_s = 15;
constexpr int probe_interval_s = 5;
constexpr int probes = 3;

void set_options(tcp::socket& socket) {
  error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  socket.set_option(asio::socket_base::keep_alive(true), ignored);
  const auto set = [&socket](int option, int value) {
    ::setsockopt(socket.native_handle(), IPPROTO_TCP, option, &value, sizeof value);
  };
  set(TCP_KEEPIDLE, probe_after_s);
  set(TCP_KEEPINTVL, probe_interval_s);
  set(TCP_KEEPCNT, probes);
}

}  // namespace

Endpoints alternating(const Endpoints& endpoints) {
  Endpoints ordered;
  Endpoints other;
  for (const auto& endpoint : endpoints) {
    const bool first_family = endpoint.protocol() == endpoints.front().protocol();
    Endpoints& family = first_family ? ordered : other;
    family.push_back(endpoint);
  }
  for (std::size_t i = 0; i < other.size(); ++i) {
    const std::size_t position = std::min(2 * i + 1, ordered.size());
    ordered.insert(ordered.begin() + static_cast<std::ptrdiff_t>(position), other[i]);
  }
  return ordered;
}

/// The state of all attempts. Pending completion handlers share it, so it may outlive the Dialer.
struct Dialer::Attempts : public std::enable_shared_from_this<Attempts> {
  Attempts(asio::any_io_executor on, Endpoints to)
      : executor(std::move(on)), endpoints(std::move(to)), wake(executor) {}

  void start_next() {
    const auto& endpoint = endpoints[sockets.size()];
    sockets.push_back(std::make_unique<tcp::socket>(executor));
    ++pending;
    const std::size_t index = sockets.size() - 1;
    sockets.back()->async_connect(endpoint,
                                  [self = shared_from_this(), index](error_code code) { self->finish(index, code); });
  }

  void finish(std::size_t index, const error_code& code) {
    --pending;
    if (!code && !winner) {
      winner = index;
    } else if (code) {
      if (!failures.empty()) failures += "; ";
      if (endpoints.size() > 1) failures += endpoints[index].address().to_string() + " ";
      failures += message_of(code);
    }
    wake.cancel();
  }

  void close_all() {
    error_code ignored;
    for (auto& socket : sockets) socket->close(ignored);
  }

  asio::any_io_executor executor;
  Endpoints endpoints;
  BootTimer wake;                                     // dial() sleeps on it; cancelling it wakes dial()
  std::vector<std::unique_ptr<tcp::socket>> sockets;  // one for each attempt, in order
  std::size_t pending = 0;
  std::optional<std::size_t> winner;  // index of the first socket that connected
  std::string failures;
  bool given_up = false;
};

Dialer::Dialer(asio::any_io_executor executor, const Endpoints& endpoints)
    : attempts_(std::make_shared<Attempts>(std::move(executor), alternating(endpoints))) {}
Dialer::~Dialer() {
  cancel();
}

void Dialer::cancel() {
  attempts_->given_up = true;
  attempts_->close_all();
  attempts_->wake.cancel();
}

asio::awaitable<Result<tcp::socket>> Dialer::dial(MonoTime until) {
  // This copy keeps the state alive if the Dialer is destroyed while the coroutine waits.
  const auto attempts = attempts_;
  auto next_attempt_at = mono_now();
  while (!attempts->winner) {
    // Check explicitly: a wait that completed just before the cancellation does not report it.
    const auto cancellation = co_await asio::this_coro::cancellation_state;
    if (attempts->given_up || cancellation.cancelled() != asio::cancellation_type::none) {
      attempts->close_all();
      co_return std::unexpected(Error{Errc::cancelled, "given up"});
    }
    const auto now = mono_now();
    if (now >= until) {
      attempts->close_all();
      co_return std::unexpected(Error{Errc::timeout, "timed out"});
    }
    const bool has_untried_address = attempts->sockets.size() < attempts->endpoints.size();
    if (!has_untried_address && attempts->pending == 0)
      co_return std::unexpected(Error{Errc::unavailable, attempts->failures});
    if (has_untried_address && (attempts->pending == 0 || now >= next_attempt_at)) {
      attempts->start_next();
      next_attempt_at = now + attempt_delay;
      continue;
    }
    attempts->wake.expires_at(has_untried_address ? std::min(until, next_attempt_at) : until);
    co_await attempts->wake.async_wait(asio::as_tuple(asio::use_awaitable));
  }
  tcp::socket connected = std::move(*attempts->sockets[*attempts->winner]);
  attempts->close_all();
  set_options(connected);
  co_return connected;
}

}  // namespace konductor::kube
