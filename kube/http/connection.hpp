#pragma once

#include "kube/client/clock.hpp"
#include "kube/http/name_lookup.hpp"
#include "kube/http/server.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>

namespace konductor::kube {

/// One TCP connection, with or without TLS. It runs one operation at a time. A timeout or a cancellation closes the
/// connection. Errors name the server and say what failed.
class Connection {
 public:
  Connection(const boost::asio::any_io_executor& executor, std::shared_ptr<const Server> server);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Sets the time limit of all later operations, until the next call of expire_at() or idle().
  void expire_at(MonoTime time);
  /// Removes the time limit while the connection is not used.
  void idle();

  /// Looks the name up, connects through the proxy if there is one, and does the TLS handshake.
  boost::asio::awaitable<Result<void>> open(NameLookup& names);
  /// Reads at least one byte. Returns 0 at the end of the stream.
  boost::asio::awaitable<Result<std::size_t>> read_some(std::span<char> buffer);
  boost::asio::awaitable<Result<void>> write(std::string_view bytes);

  /// Returns false if the server has closed the connection, as far as this side knows.
  [[nodiscard]] bool usable() const;
  [[nodiscard]] const std::shared_ptr<const Server>& server() const;
  void close();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace konductor::kube
