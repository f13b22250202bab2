#pragma once

#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <set>
#include <string>

namespace konductor::kube {

/// Recognizes the 404 of an access proxy that cannot reach the API server. Teleport and Traefik answer so, and Traefik
/// with the same page as an API server that lacks a CRD. But only the API server sends the header Audit-Id.
class ProxyOutage {
 public:
  /// Until a request has succeeded a 404 stands, because the address may be wrong. Call this in a program that would
  /// try again in any case.
  void suspect_from_start() { suspects_from_start_ = true; }

  /// Takes each answer. If it is a proxy's 404, turns it into a 503 that quotes the proxy.
  void correct(const Request& request, Response& response, bool has_audit_id);

 private:
  bool suspects_from_start_ = false;
  bool audit_id_passes_ = false;        // some proxies drop the header
  std::set<std::string> served_types_;  // with a request that has succeeded; only needed without the header
};

}  // namespace konductor::kube
