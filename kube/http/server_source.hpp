#pragma once

#include "kube/client/clock.hpp"
#include "kube/config/exec_credential.hpp"
#include "kube/config/kubeconfig.hpp"
#include "kube/http/server.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"

#include <memory>

namespace konductor::kube {

/// Provides the Server for new connections, and reloads its certificate and key files, which may be rotated at any
/// time. The old files stay in use until all new ones can be read and match each other.
class ServerSource {
 public:
  static Result<ServerSource> load(const ClusterAccess& access, const Environment& environment, MonoTime now);

  /// Returns the server for a new connection. Files are read again 10 s after the last success, or 1 s after a failure.
  std::shared_ptr<const Server> server(MonoTime now);
  /// Call this if either side has rejected the other's certificate. Reloads the files, and returns true if the Server
  /// now differs from `refused`: the caller should then retry once.
  bool renew(const std::shared_ptr<const Server>& refused, MonoTime now);
  /// Makes new connections use the client certificate of an exec plugin's credential. If the credential has none, an
  /// earlier certificate of the plugin is dropped. After an error nothing has changed.
  Result<void> use_plugin_certificate(const ExecCredential& credential, const ExecPlugin& plugin, MonoTime now);
  [[nodiscard]] const std::shared_ptr<const Server>& current() const { return server_; }
  [[nodiscard]] const TlsSettings& settings() const { return settings_; }

 private:
  ServerSource(const ClusterAccess& access, const Environment& environment);
  Result<void> read(MonoTime now);
  Result<void> apply(TlsSettings settings);  // replaces the Server if the settings have changed

  ClusterAccess access_;
  Environment environment_;
  TlsSettings settings_;
  NamedPem plugin_certificate_;
  NamedPem plugin_key_;
  std::shared_ptr<const Server> server_;
  MonoTime read_again_;  // max(): never, because there are no files
};

}  // namespace konductor::kube
