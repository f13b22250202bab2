// borrow() queues a Waiter, and starts a background coroutine that opens a connection. Each connection that is opened
// or given back goes to idle_, and wakes the first Waiter. Only the first Waiter may take an idle connection, even if
// the connection was opened for another Waiter.
//
// server_ includes the client's certificate, so a connection with another Server object has old credentials, and is not
// kept.
#include "kube/http/connection_pool.hpp"

#include "kube/os/clock.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <string>
#include <utility>

namespace konductor::kube {

namespace asio = boost::asio;

namespace {

/// Shorter than the idle limits of API servers and load balancers.
constexpr Duration max_idle = std::chrono::seconds{30};
constexpr std::size_t max_opening = 8;
/// A waiter and the attempt to open its connection have the same deadline. The waiter stays this much longer, so that
/// it reports the attempt's specific error instead of the queue's timeout.
constexpr Duration connect_grace = std::chrono::seconds{1};
constexpr Duration prepare_timeout = std::chrono::seconds{10};
constexpr std::size_t kept_for_requests = 2;  // idle connections that do not count as a surplus
constexpr Duration just_used = std::chrono::seconds{5};

}  // namespace

/// A request in the queue. It sleeps on its timer. Cancelling the timer, or setting a new expiry, wakes it.
struct ConnectionPool::Waiter {
  Waiter(const asio::any_io_executor& executor, MonoTime time) : until(time), timer(executor, time) {}

  MonoTime until;
  BootTimer timer;
  bool has_opening = false;  // a connection is being opened for this request; a failure goes to `error`
  std::optional<Error> error;
};

ConnectionPool::Loan::Loan(std::shared_ptr<ConnectionPool> pool, std::unique_ptr<Connection> connection,
                           bool counts_to_limit)
    : pool_(std::move(pool)), connection_(std::move(connection)), counts_to_limit_(counts_to_limit) {
  pool_->in_use_.push_back(connection_.get());
  if (counts_to_limit_) ++pool_->lent_count_;
}

ConnectionPool::Loan::~Loan() {
  if (!pool_) return;
  if (connection_) pool_->untrack(*connection_);
  if (!counts_to_limit_) return;
  --pool_->lent_count_;
  pool_->wake_first();
}

asio::awaitable<Result<void>> ConnectionPool::Loan::renew(MonoTime until) {
  pool_->untrack(*connection_);
  connection_ = pool_->make_connection();
  pool_->in_use_.push_back(connection_.get());
  reused_ = false;
  connection_->expire_at(until);
  co_return co_await connection_->open(pool_->names_);
}

/// The loan still counts towards the limit until its destructor runs, which also wakes the first waiter. If the pool
/// does not keep the connection, the connection stays in the loan, and the destructor closes it.
void ConnectionPool::Loan::give_back() {
  pool_->untrack(*connection_);
  const bool has_old_credentials = connection_->server() != pool_->server_;
  if (pool_->closed_ || has_old_credentials) return;
  connection_->idle();
  pool_->idle_.push_back({std::move(connection_), mono_now(), /*reused=*/true});
}

ConnectionPool::ConnectionPool(asio::any_io_executor executor, std::shared_ptr<const Server> server, std::size_t limit)
    : executor_(std::move(executor)),
      server_(std::move(server)),
      names_(executor_),
      limit_(std::max<std::size_t>(limit, 1)) {}

asio::awaitable<Result<ConnectionPool::Loan>> ConnectionPool::borrow(MonoTime until) {
  // This reference keeps the pool alive while the coroutine waits.
  const auto self = shared_from_this();
  const auto waiter = std::make_shared<Waiter>(executor_, until);
  waiters_.push_back(waiter);
  auto loan = co_await wait_in_queue(*waiter);
  std::erase(waiters_, waiter);
  wake_first();
  co_return loan;
}

asio::awaitable<Result<ConnectionPool::Loan>> ConnectionPool::wait_in_queue(Waiter& waiter) {
  bool timed_out = false;
  while (!closed_ && !timed_out) {
    if (waiter.error) co_return std::unexpected(std::move(*waiter.error));
    const bool is_first = waiters_.front().get() == &waiter;
    auto loan = is_first ? take_idle(/*counts_to_limit=*/true) : std::nullopt;
    if (loan) co_return std::move(*loan);
    open_for_waiters();
    // The result is an error code, which is set if the timer was cancelled or got a new expiry.
    const auto [was_woken] = co_await waiter.timer.async_wait(asio::as_tuple(asio::use_awaitable));
    timed_out = !was_woken && waiter.timer.expiry() <= mono_now();
    const auto cancellation = co_await asio::this_coro::cancellation_state;
    if (cancellation.cancelled() != asio::cancellation_type::none) break;
  }
  if (!timed_out) co_return std::unexpected(Error{Errc::cancelled, server_->origin + ": given up"});
  if (lent_count_ >= limit_.at(mono_now()))
    co_return std::unexpected(
        Error{Errc::timeout, fmt::format("{}: all {} connections stayed busy", server_->origin, lent_count_)});
  co_return std::unexpected(
      Error{Errc::timeout, fmt::format("{}: no connection could be opened in time", server_->origin)});
}

ConnectionPool::Loan ConnectionPool::borrow_for_stream(bool takes_idle) {
  drop_stale();
  // A stream does not take an idle connection away from a request that waits.
  if (waiters_.empty() && (takes_idle || has_surplus())) {
    if (auto idle = take_idle(/*counts_to_limit=*/false)) return std::move(*idle);
  }
  return {shared_from_this(), make_connection(), /*counts_to_limit=*/false};
}

void ConnectionPool::prepare() {
  if (closed_ || !idle_.empty() || opening_count_ > 0) return;
  start_opening(/*requester=*/nullptr, mono_now() + prepare_timeout);
}

void ConnectionPool::on_failure(const Loan& loan, const Error& error) {
  if (loan.reused() && error.code == Errc::timeout) idle_.clear();
}

void ConnectionPool::adapt_to(const Response& response) {
  limit_.on_response(response, lent_count_, mono_now());
}

void ConnectionPool::use(std::shared_ptr<const Server> server) {
  if (server == server_) return;
  server_ = std::move(server);
  idle_.clear();
}

void ConnectionPool::close() {
  closed_ = true;
  idle_.clear();
  for (Connection* connection : in_use_) connection->close();
  for (const auto& waiter : waiters_) waiter->timer.cancel();
}

void ConnectionPool::drop_stale() {
  const auto oldest = mono_now() - max_idle;
  std::erase_if(idle_, [oldest](const Idle& idle) { return idle.since < oldest || !idle.connection->usable(); });
}

std::optional<ConnectionPool::Loan> ConnectionPool::take_idle(bool counts_to_limit) {
  drop_stale();
  if (closed_ || idle_.empty() || (counts_to_limit && lent_count_ >= limit_.at(mono_now()))) return std::nullopt;
  Idle idle = std::move(idle_.back());
  idle_.pop_back();
  Loan loan(shared_from_this(), std::move(idle.connection), counts_to_limit);
  loan.reused_ = idle.reused;
  return loan;
}

/// A controller lists many types at once when it starts, and then watches each of them. If each watch opened another
/// connection, the controller would hold twice as many as it needs, with about 100 KB of buffers for each.
///
/// The connection must have been used a moment ago. An older one may lead to a server that has died since, and a stream
/// waits much longer than a request before it gives up.
bool ConnectionPool::has_surplus() const {
  return idle_.size() > kept_for_requests && mono_now() - idle_.back().since < just_used;
}

void ConnectionPool::wake_first() {
  if (!waiters_.empty()) waiters_.front()->timer.cancel();
}

void ConnectionPool::open_for_waiters() {
  bool has_unassigned_connection = preparing_ != nullptr;
  for (const auto& waiter : waiters_) {
    // A connection that has just been opened is idle until the first waiter wakes up, so idle ones count too.
    const std::size_t connections = lent_count_ + opening_count_ + idle_.size();
    if (closed_ || opening_count_ >= max_opening || connections >= limit_.at(mono_now())) return;
    if (has_unassigned_connection) {
      has_unassigned_connection = false;  // the first waiter will get that connection
      continue;
    }
    if (waiter->has_opening) continue;
    waiter->has_opening = true;
    waiter->timer.expires_at(waiter->until + connect_grace);
    start_opening(waiter, waiter->until);
  }
}

/// `requester` gets the error if the connection cannot be opened.
void ConnectionPool::start_opening(const std::shared_ptr<Waiter>& requester, MonoTime until) {
  ++opening_count_;
  auto connection = make_connection();
  in_use_.push_back(connection.get());
  connection->expire_at(until);
  if (!requester) preparing_ = connection.get();
  asio::co_spawn(executor_, open_connection(shared_from_this(), std::move(connection), requester), asio::detached);
}

asio::awaitable<void> ConnectionPool::open_connection(std::shared_ptr<ConnectionPool> self,
                                                      std::unique_ptr<Connection> connection,
                                                      std::weak_ptr<Waiter> requester) {
  const auto opened = co_await connection->open(self->names_);
  --self->opening_count_;
  self->untrack(*connection);
  if (self->preparing_ == connection.get()) self->preparing_ = nullptr;
  const auto waiter = requester.lock();
  if (waiter) {
    waiter->has_opening = false;
    if (!opened) waiter->error = opened.error();
    waiter->timer.expires_at(waiter->until);  // ends connect_grace, and wakes the waiter
  }
  if (opened && !self->closed_ && connection->server() == self->server_) {
    connection->idle();
    // Without a waiter the connection stays idle, and the server may close it meanwhile. So it counts as reused.
    self->idle_.push_back({std::move(connection), mono_now(), /*reused=*/waiter == nullptr});
  }
  self->wake_first();
}

std::unique_ptr<Connection> ConnectionPool::make_connection() {
  return std::make_unique<Connection>(executor_, server_);
}

void ConnectionPool::untrack(const Connection& connection) {
  std::erase(in_use_, &connection);
}

}  // namespace konductor::kube
