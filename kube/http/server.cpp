#include "kube/http/server.hpp"

#include "kube/http/pem.hpp"

#include <tuple>
#include <utility>

namespace konductor::kube {

namespace {

/// An empty source, such as a kubeconfig without a client certificate, gives an empty text.
Result<NamedPem> load_pem(const PemSource& source, PemUse use, const Environment& environment) {
  if (source.empty()) return NamedPem{};
  NamedPem pem{source.data, source.field + " (inline data)"};
  if (source.data.empty()) {
    auto text = environment.read_file(source.file);
    if (!text) return std::unexpected(Error{Errc::bad_config, source.field + ": " + text.error().detail});
    pem = {std::move(*text), source.field + " " + source.file};
  }
  if (const auto checked = check_pem(pem.text, use); !checked)
    return std::unexpected(prefixed(pem.name + ": ", checked.error()));
  return pem;
}

/// The certificate of a proxy may come from a CA of this system, or from the cluster's own CA.
Result<std::shared_ptr<TlsContext>> proxy_context(const TlsSettings& settings) {
  TlsSettings to_proxy;
  to_proxy.authorities = settings.authorities;
  to_proxy.system_too = true;
  return make_tls_context(to_proxy);
}

}  // namespace

Result<TlsSettings> read_tls_settings(const ClusterAccess& access, const Environment& environment) {
  TlsSettings tls;
  if (!access.server.tls) return tls;
  for (const auto& [source, use, pem] : {std::tuple(&access.ca, PemUse::certificates, &tls.authorities),
                                         std::tuple(&access.client_certificate, PemUse::certificates, &tls.certificate),
                                         std::tuple(&access.client_key, PemUse::key, &tls.key)}) {
    auto loaded = load_pem(*source, use, environment);
    if (!loaded) return std::unexpected(loaded.error());
    *pem = std::move(*loaded);
  }
  tls.server_name = access.tls_server_name;
  tls.insecure = access.insecure_skip_tls_verify;
  return tls;
}

Result<std::shared_ptr<const Server>> make_server(const ClusterAccess& access, const TlsSettings& settings) {
  auto server = std::make_shared<Server>();
  server->host = access.server.host;
  server->port = access.server.port;
  server->proxy = access.proxy;
  const char* const scheme = access.server.tls ? "https://" : "http://";
  server->origin = scheme + with_brackets(server->host) + ":" + std::to_string(server->port);
  if (server->proxy && server->proxy->kind == Proxy::Kind::https) {
    auto context = proxy_context(settings);
    if (!context) return std::unexpected(context.error());
    server->proxy_tls = *context;
  }
  if (access.server.tls) {
    auto context = make_tls_context(settings);
    if (!context) return std::unexpected(context.error());
    server->tls = *context;
  }
  return std::shared_ptr<const Server>(std::move(server));
}

}  // namespace konductor::kube
