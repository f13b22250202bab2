#pragma once

#include "kube/config/kubeconfig.hpp"
#include "kube/config/proxy.hpp"
#include "kube/http/tls.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace konductor::kube {

/// An API server: its address, its proxy, and the TLS settings with our certificate. A Server is immutable, so
/// comparing two pointers shows whether anything has changed.
struct Server {
  std::string host;  // name or IP literal, without brackets
  std::uint16_t port = 443;
  std::shared_ptr<TlsContext> tls;  // null: plain text
  std::string origin;               // "https://host:port", for messages
  std::optional<Proxy> proxy;
  std::shared_ptr<TlsContext> proxy_tls;  // only for a proxy of the kind https

  /// Returns whether requests go to the proxy with an absolute URL, and not through a tunnel.
  [[nodiscard]] bool uses_forward_proxy() const { return proxy && proxy->kind != Proxy::Kind::socks5 && !tls; }
};

/// Reads the certificates and keys that `access` names, and checks their BEGIN and END lines.
Result<TlsSettings> read_tls_settings(const ClusterAccess& access, const Environment& environment);

/// Checks and loads the TLS settings.
Result<std::shared_ptr<const Server>> make_server(const ClusterAccess& access, const TlsSettings& settings);

}  // namespace konductor::kube
