#pragma once

#include "kube/client/clock.hpp"
#include "kube/config/exec_credential.hpp"
#include "kube/config/kubeconfig.hpp"
#include "kube/http/server.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"

#include <memory>

namespace konductor::kube {

/// An API server whose certificates and keys are read again, because somebody may replace their files at any time. The
/// old set stays in use until a whole new one can be read and fits together.
class ServerSource {
 public:
  static Result<ServerSource> load(const ClusterAccess& access, const Environment& environment, MonoTime now);

  /// Returns the server for a new connection. Files are read again 10 s after the last success, or 1 s after a failure.
  std::shared_ptr<const Server> server(MonoTime now);
  /// Call this if the server refused us, or we refused it. Reads the files again, and returns true if there is now
  /// another server than `refused`, which the caller should try once.
  bool renew(const std::shared_ptr<const Server>& refused, MonoTime now);
  /// New connections use the client certificate of this credential, which an exec plugin gave. If it has none, they no
  /// longer use an earlier one. After an error everything stays as it was.
  Result<void> identify(const ExecCredential& credential, const ExecPlugin& plugin, MonoTime now);
  [[nodiscard]] const std::shared_ptr<const Server>& current() const { return server_; }
  [[nodiscard]] const TlsSettings& settings() const { return settings_; }

 private:
  ServerSource(const ClusterAccess& access, const Environment& environment);
  Result<void> read(MonoTime now);
  Result<void> take(TlsSettings settings);

  ClusterAccess access_;
  Environment environment_;
  TlsSettings settings_;
  NamedPem given_certificate_;  // from an exec plugin
  NamedPem given_key_;
  std::shared_ptr<const Server> server_;
  MonoTime read_again_;
};

}  // namespace konductor::kube
