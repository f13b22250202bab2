#include "kube/http/server_source.hpp"

#include <chrono>
#include <tuple>
#include <utility>

namespace konductor::kube {

namespace {

/// The delay after a failed reload. The delay is short, because a reload also fails in the middle of a rotation, when
/// only the certificate or only its key has been replaced.
constexpr std::chrono::seconds retry_interval{1};

bool has_files(const ClusterAccess& access) {
  if (!access.server.tls) return false;
  return !access.ca.file.empty() || !access.client_certificate.file.empty() || !access.client_key.file.empty();
}

}  // namespace

ServerSource::ServerSource(const ClusterAccess& access, const Environment& environment)
    : access_(access), environment_(environment) {}

Result<ServerSource> ServerSource::load(const ClusterAccess& access, const Environment& environment, MonoTime now) {
  ServerSource source(access, environment);
  const auto done = source.read(now);
  if (!done) return std::unexpected(done.error());
  return source;
}

Result<void> ServerSource::read(MonoTime now) {
  // Assume a failure, so that each early return schedules a retry. A success sets the longer delay below.
  read_again_ = has_files(access_) ? now + retry_interval : MonoTime::max();
  auto settings = read_tls_settings(access_, environment_);
  if (!settings) return std::unexpected(settings.error());
  // An exec plugin's certificate takes precedence over the certificate in the kubeconfig.
  if (!plugin_certificate_.text.empty()) {
    settings->certificate = plugin_certificate_;
    settings->key = plugin_key_;
  }
  const auto applied = apply(std::move(*settings));
  if (applied && has_files(access_)) read_again_ = now + max_credential_age;
  return applied;
}

Result<void> ServerSource::apply(TlsSettings settings) {
  if (server_ && settings == settings_) return {};
  auto server = make_server(access_, settings);
  if (!server) return std::unexpected(server.error());
  server_ = std::move(*server);
  settings_ = std::move(settings);
  return {};
}

std::shared_ptr<const Server> ServerSource::server(MonoTime now) {
  // The user sees an error about unusable new files only once the server rejects the old ones.
  if (now >= read_again_) std::ignore = read(now);
  return server_;
}

bool ServerSource::renew(const std::shared_ptr<const Server>& refused, MonoTime now) {
  if (has_files(access_)) std::ignore = read(now);
  return server_ != refused;
}

Result<void> ServerSource::use_plugin_certificate(const ExecCredential& credential, const ExecPlugin& plugin,
                                                  MonoTime now) {
  if (!access_.server.tls) return {};
  if (credential.key.empty()) {
    if (plugin_certificate_.text.empty()) return {};
    plugin_certificate_ = {};
    plugin_key_ = {};
    return read(now);
  }
  TlsSettings settings = settings_;
  settings.certificate = {credential.certificate, name_of(plugin) + ": clientCertificateData"};
  settings.key = {credential.key, name_of(plugin) + ": clientKeyData"};
  // Keep copies for later calls of read(), but store them only after apply() has accepted them.
  NamedPem certificate = settings.certificate;
  NamedPem key = settings.key;
  const auto applied = apply(std::move(settings));
  if (!applied) return std::unexpected(applied.error());
  plugin_certificate_ = std::move(certificate);
  plugin_key_ = std::move(key);
  return {};
}

}  // namespace konductor::kube
