#include "kube/http/name_lookup.hpp"

#include "kube/os/clock.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <cstring>
#include <fmt/format.h>
#include <mutex>
#include <netdb.h>
#include <sys/socket.h>
#include <system_error>
#include <thread>
#include <utility>

namespace konductor::kube {

namespace asio = boost::asio;

namespace {

asio::ip::address to_address(const addrinfo& info) {
  asio::ip::tcp::endpoint endpoint;
  if (info.ai_addrlen > endpoint.capacity()) return {};
  std::memcpy(endpoint.data(), info.ai_addr, info.ai_addrlen);
  endpoint.resize(info.ai_addrlen);
  return endpoint.address();
}

std::string lookup_error_text(int gai_error) {
  switch (gai_error) {
    case EAI_NONAME:
    case EAI_NODATA: return "host not found";
    case EAI_AGAIN: return "no name server answers (temporary failure in name resolution)";
    default: return gai_strerror(gai_error);
  }
}

Result<NameLookup::Addresses> system_resolver(const std::string& host) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int failed = getaddrinfo(host.c_str(), nullptr, &hints, &found);
  if (failed != 0) return std::unexpected(Error{Errc::unavailable, lookup_error_text(failed)});
  NameLookup::Addresses addresses;
  for (const addrinfo* info = found; info != nullptr; info = info->ai_next) addresses.push_back(to_address(*info));
  freeaddrinfo(found);
  return addresses;
}

}  // namespace

/// One look-up on its thread, and the callers that wait for it.
struct NameLookup::Query {
  std::string host;
  bool done = false;
  Result<Addresses> outcome = Addresses();
  std::vector<BootTimer*> waiting;  // each timer lives in a coroutine, which removes it from here

  void finish(Result<Addresses> result) {
    outcome = std::move(result);
    done = true;
    for (BootTimer* timer : waiting) timer->cancel();
  }
};

namespace {

/// Registers a caller's timer, which Query::finish() cancels to wake the caller.
class Waiting {
 public:
  Waiting(std::vector<BootTimer*>& list, BootTimer& timer) : list_(list), timer_(timer) { list_.push_back(&timer_); }
  ~Waiting() { std::erase(list_, &timer_); }
  Waiting(const Waiting&) = delete;
  Waiting& operator=(const Waiting&) = delete;

 private:
  std::vector<BootTimer*>& list_;
  BootTimer& timer_;
};

}  // namespace

/// The only object that look-up threads share with the event loop's thread. While it is open, they post their results
/// to the executor.
struct NameLookup::Mailbox {
  std::mutex mutex;
  bool open = true;  // guarded by mutex
  asio::any_io_executor executor;

  void deliver(std::shared_ptr<Query> query, Result<Addresses> outcome) {
    const std::scoped_lock lock(mutex);
    if (!open) return;
    asio::post(executor,
               [query = std::move(query), outcome = std::move(outcome)] mutable { query->finish(std::move(outcome)); });
  }
};

NameLookup::NameLookup(asio::any_io_executor executor) : NameLookup(std::move(executor), system_resolver) {}

NameLookup::NameLookup(asio::any_io_executor executor, Resolver resolver)
    : executor_(std::move(executor)), resolver_(std::move(resolver)), mailbox_(std::make_shared<Mailbox>()) {
  mailbox_->executor = executor_;
}

NameLookup::~NameLookup() {
  const std::scoped_lock lock(mailbox_->mutex);
  mailbox_->open = false;
}

Result<std::shared_ptr<NameLookup::Query>> NameLookup::start(const std::string& host) {
  if (auto running = running_.lock(); running && !running->done && running->host == host) return running;
  auto query = std::make_shared<Query>();
  query->host = host;
  try {
    std::thread([mailbox = mailbox_, resolver = resolver_, query] mutable {
      auto outcome = resolver(query->host);
      mailbox->deliver(std::move(query), std::move(outcome));
    }).detach();
  } catch (const std::system_error& error) {
    return std::unexpected(
        Error{Errc::unavailable, fmt::format("look up {}: no thread for it: {}", host, error.what())});
  }
  running_ = query;
  return query;
}

asio::awaitable<Result<Endpoints>> NameLookup::resolve(std::string host, std::uint16_t port, MonoTime until) {
  boost::system::error_code parse_error;
  const auto literal = asio::ip::make_address(host, parse_error);
  if (!parse_error) co_return Endpoints{{literal, port}};

  auto started = start(host);
  if (!started) co_return std::unexpected(started.error());
  const std::shared_ptr<Query> query = std::move(*started);
  if (!query->done) {
    BootTimer timer(executor_, until);
    const Waiting registration(query->waiting, timer);
    const auto [timer_cancelled] = co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
    if (!query->done) {
      if (!timer_cancelled)
        co_return std::unexpected(
            Error{Errc::timeout, fmt::format("look up {}: the name servers did not answer in time", host)});
      co_return std::unexpected(Error{Errc::cancelled, fmt::format("look up {}: given up", host)});
    }
  }
  if (!query->outcome) co_return std::unexpected(prefixed(fmt::format("look up {}: ", host), query->outcome.error()));
  Endpoints endpoints;
  for (const auto& address : *query->outcome) endpoints.emplace_back(address, port);
  if (endpoints.empty())
    co_return std::unexpected(Error{Errc::unavailable, fmt::format("look up {}: no address", host)});
  co_return endpoints;
}

}  // namespace konductor::kube
