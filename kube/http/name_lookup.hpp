#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace konductor::kube {

using Endpoints = std::vector<boost::asio::ip::tcp::endpoint>;

/// Resolves host names. getaddrinfo() blocks for as long as the name servers are silent, and cannot be interrupted. So
/// it runs on a detached thread, and callers return in time. Look-ups of the same name are shared.
class NameLookup {
 public:
  using Addresses = std::vector<boost::asio::ip::address>;
  /// Resolves a name. It is called on a thread of its own, and may block.
  using Resolver = std::function<Result<Addresses>(const std::string& host)>;

  /// Resolves names with getaddrinfo().
  explicit NameLookup(boost::asio::any_io_executor executor);
  NameLookup(boost::asio::any_io_executor executor, Resolver resolver);
  ~NameLookup();
  NameLookup(const NameLookup&) = delete;
  NameLookup& operator=(const NameLookup&) = delete;

  /// Returns at least one address, in the system's order of preference. An IP address is returned at once.
  boost::asio::awaitable<Result<Endpoints>> resolve(std::string host, std::uint16_t port, MonoTime until);

 private:
  struct Query;
  struct Mailbox;
  Result<std::shared_ptr<Query>> start(const std::string& host);

  boost::asio::any_io_executor executor_;
  Resolver resolver_;
  std::shared_ptr<Mailbox> mailbox_;
  std::weak_ptr<Query> running_;
};

}  // namespace konductor::kube
