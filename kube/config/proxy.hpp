#pragma once

#include "kube/config/server_url.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

struct Proxy {
  enum class Kind { http, https, socks5 };  // https: TLS to the proxy itself
  Kind kind = Kind::http;
  std::string host;
  std::uint16_t port = 80;
  std::string user;  // empty, like the password, if none is given
  std::string password;
  std::string origin;    // "http://host:port", for messages; never has the password
  std::string given_by;  // where it is configured, for messages: "HTTPS_PROXY"
};

/// The proxy variables of the environment. Each upper-case name is preferred to the lower-case one.
struct ProxyVariables {
  std::string http_proxy;
  std::string https_proxy;
  std::string no_proxy;
  bool cgi = false;  // REQUEST_METHOD is set: HTTP_PROXY may then come from a client's header, and is not trusted
};

/// Parses "[SCHEME://][USER:PASSWORD@]HOST[:PORT]". The scheme is http (the default), https, socks5 or socks5h. The
/// last two mean the same: the proxy resolves names. An error never shows the password.
Result<Proxy> parse_proxy_url(std::string_view url, const std::string& given_by);

/// Returns the proxy for `server`, by the rules of Go's clients (golang.org/x/net/http/httpproxy), which kubectl
/// follows too. Localhost and loopback addresses never have a proxy.
Result<std::optional<Proxy>> proxy_for(const ServerUrl& server, const ProxyVariables& variables);

/// Returns whether an entry of `no_proxy` matches this host. The entries have commas between them: "*", an address, a
/// network (10.0.0.0/8), a name, which also matches the names below it, or ".name", which matches only those. All but
/// networks may end in ":port".
bool is_exempt(std::string_view no_proxy, std::string_view host, std::uint16_t port);

}  // namespace konductor::kube
