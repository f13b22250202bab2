#pragma once

#include "kube/config/proxy.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace konductor::kube {

/// Opens a tunnel through a proxy, by HTTP CONNECT or SOCKS 5 (RFC 1928, 1929). It does no I/O: the caller sends
/// `Step::send`, and passes the proxy's bytes to feed().
class ProxyHandshake {
 public:
  struct Step {
    std::string send;   // may be empty
    bool done = false;  // the tunnel is open, and the next bytes go to the server
  };

  ProxyHandshake(Proxy proxy, std::string host, std::uint16_t port, std::string user_agent);

  [[nodiscard]] std::string start() const;
  /// Takes bytes from the proxy. An error ends the handshake; it does not name the proxy.
  Result<Step> feed(std::string_view bytes);
  /// Call this if the proxy closes the connection before the handshake is done.
  Result<Step> end();

 private:
  enum class State {
    http_response,
    socks_method,  // the proxy chooses a method of authentication
    socks_auth,    // the proxy accepts or refuses user and password
    socks_reply    // the proxy accepts or refuses the connection
  };
  Result<Step> feed_http(bool ended);
  Result<Step> feed_socks();
  [[nodiscard]] Error refused(int status, std::string_view reason) const;
  [[nodiscard]] bool has_credentials() const { return !proxy_.user.empty() || !proxy_.password.empty(); }

  Proxy proxy_;
  std::string host_;
  std::uint16_t port_;
  std::string user_agent_;
  State state_;
  std::string unread_;
};

/// Returns the value of the header Proxy-Authorization, or an empty string.
std::string proxy_authorization(const Proxy& proxy);

/// Returns the error for HTTP status 407, which says what the user can do.
Error proxy_wants_credentials(const Proxy& proxy, std::string_view reason);

}  // namespace konductor::kube
