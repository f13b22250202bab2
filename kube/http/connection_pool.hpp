#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/concurrency_limit.hpp"
#include "kube/http/connection.hpp"
#include "kube/http/name_lookup.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

namespace konductor::kube {

/// A bounded pool of keep-alive connections to one server. If all are busy, requests wait in a FIFO queue.
///
/// As in Go's client, no request waits for a particular connection: the first waiter takes whichever is free next. Only
/// a few connections are opened at a time. Otherwise a burst would start a TLS handshake for each request, although an
/// open connection serves several requests in the time of one handshake.
class ConnectionPool : public std::enable_shared_from_this<ConnectionPool> {
 public:
  /// A connection that was taken out of the pool. The destructor closes it, unless give_back() was called.
  class Loan {
   public:
    Loan(std::shared_ptr<ConnectionPool> pool, std::unique_ptr<Connection> connection, bool counts_to_limit);
    Loan(Loan&& other) noexcept = default;
    Loan& operator=(Loan&&) = delete;
    ~Loan();

    [[nodiscard]] Connection& connection() { return *connection_; }
    /// Returns whether the connection was idle before this request. The server may have closed it since.
    [[nodiscard]] bool reused() const { return reused_; }
    /// Closes the connection, and opens a new one in its place.
    boost::asio::awaitable<Result<void>> renew(MonoTime until);
    void give_back();

   private:
    friend class ConnectionPool;
    std::shared_ptr<ConnectionPool> pool_;  // null after a move
    std::unique_ptr<Connection> connection_;
    bool counts_to_limit_;  // false for a stream, such as a watch
    bool reused_ = false;
  };

  ConnectionPool(boost::asio::any_io_executor executor, std::shared_ptr<const Server> server, std::size_t limit);

  /// Waits in the queue, and returns an open connection.
  boost::asio::awaitable<Result<Loan>> borrow(MonoTime until);
  /// Returns a connection for a long stream, at once and outside of the limit. It may be an idle one with `takes_idle`,
  /// or if a burst of requests has just left a surplus. Otherwise it is not open yet, so it is not usable(): the caller
  /// opens it with names().
  Loan borrow_for_stream(bool takes_idle);
  /// Opens a connection for a later request, unless one is idle or being opened. If that fails, the later request opens
  /// one by itself, and reports the error.
  void prepare();
  /// Call this if an exchange has failed. A timeout on a reused connection closes the idle connections, because a load
  /// balancer that has failed over leaves all of them silent, and each would cost another timeout.
  void on_failure(const Loan& loan, const Error& error);
  /// Lowers the limit for a while if the response says that the server is overloaded.
  void adapt_to(const Response& response);
  [[nodiscard]] NameLookup& names() { return names_; }
  /// New connections go to `server`: the same server, perhaps with other credentials. Older connections are closed when
  /// their work is done.
  void use(std::shared_ptr<const Server> server);
  [[nodiscard]] const Server& server() const { return *server_; }
  /// Ends every operation on every connection. All later ones fail.
  void close();

 private:
  struct Waiter;
  struct Idle {
    std::unique_ptr<Connection> connection;
    MonoTime since;
    bool reused;  // becomes Loan::reused()
  };
  void drop_stale();
  std::optional<Loan> take_idle(bool counts_to_limit);
  boost::asio::awaitable<Result<Loan>> wait_in_queue(Waiter& waiter);
  [[nodiscard]] bool has_surplus() const;
  void wake_first();
  void open_for_waiters();
  void start_opening(const std::shared_ptr<Waiter>& requester, MonoTime until);
  static boost::asio::awaitable<void> open_connection(std::shared_ptr<ConnectionPool> self,
                                                      std::unique_ptr<Connection> connection,
                                                      std::weak_ptr<Waiter> requester);
  std::unique_ptr<Connection> make_connection();
  void untrack(const Connection& connection);

  boost::asio::any_io_executor executor_;
  std::shared_ptr<const Server> server_;
  NameLookup names_;
  ConcurrencyLimit limit_;
  std::size_t lent_count_ = 0;  // loans that count towards limit_
  std::size_t opening_count_ = 0;
  bool closed_ = false;
  std::vector<Idle> idle_;                       // the last used one is at the end
  const Connection* preparing_ = nullptr;        // the connection that prepare() is opening, or null
  std::vector<Connection*> in_use_;              // borrowed or being opened; close() closes them
  std::deque<std::shared_ptr<Waiter>> waiters_;  // each stays until it has its connection, or gives up
};

}  // namespace konductor::kube
