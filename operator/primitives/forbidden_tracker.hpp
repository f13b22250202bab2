#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <map>
#include <optional>
#include <string>

namespace konductor::engine {

/// Tracks the namespaces in which the API server answers one type of request with 403 Forbidden. There, only an
/// occasional request is sent, as a probe of whether the operator has been given the permission.
class ForbiddenTracker {
 public:
  /// Returns false if the namespace is forbidden, and a probe is in flight or not due yet.
  [[nodiscard]] bool may_send(const std::string& ns, kube::MonoTime now) const;
  /// Returns when to call may_send() again if nothing else happens. This is always later than `now`.
  [[nodiscard]] kube::MonoTime next_probe(const std::string& ns, kube::MonoTime now) const;
  /// Returns the message of the server's 403, or nothing if the namespace is not forbidden.
  [[nodiscard]] std::optional<std::string> message(const std::string& ns) const;

  /// Call this when a request is sent. In a forbidden namespace, the request is the probe.
  void begin_attempt(const std::string& ns);
  /// Takes the result of a request. `error` is null if the server accepted the request, or refused only this object.
  /// After a 403, the next probe may be sent at `probe_at`. Returns true if the namespace is no longer forbidden.
  bool on_result(const std::string& ns, const Error* error, kube::MonoTime probe_at);

 private:
  struct Refused {
    std::string message;
    kube::MonoTime probe_at{};
    bool is_probing = false;
  };
  std::map<std::string, Refused> refused_;
};

}  // namespace konductor::engine
