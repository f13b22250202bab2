#pragma once

#include "kube/client/clock.hpp"
#include "kube/http/name_lookup.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <memory>

namespace konductor::kube {

/// Connects to the first reachable of several addresses, by Happy Eyeballs (RFC 8305). The next attempt starts after
/// 250 ms, or as soon as all earlier ones have failed; earlier attempts continue meanwhile. So a silent address costs
/// 250 ms, not the whole deadline. TCP keep-alive on the socket detects a dead peer within 30 s.
class Dialer {
 public:
  Dialer(boost::asio::any_io_executor executor, const Endpoints& endpoints);
  ~Dialer();
  Dialer(const Dialer&) = delete;
  Dialer& operator=(const Dialer&) = delete;

  /// Call this once. The error says for each address why it failed, but does not name the server.
  boost::asio::awaitable<Result<boost::asio::ip::tcp::socket>> dial(MonoTime until);
  void cancel();

 private:
  struct Attempts;
  std::shared_ptr<Attempts> attempts_;
};

/// Sorts the addresses so that IPv6 and IPv4 alternate, beginning with the family of the first address.
Endpoints alternating(const Endpoints& endpoints);

}  // namespace konductor::kube
