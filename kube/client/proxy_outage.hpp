#pragma once

#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <set>
#include <string>

namespace konductor::kube {

/// Recognizes the 404 that an access proxy, such as Teleport or Traefik, sends while it cannot reach the API server.
/// Traefik sends the same page as an API server that lacks a CRD. But only the API server sends the header Audit-Id.
class ProxyOutage {
 public:
  /// Makes correct() blame a proxy even for a 404 that comes before any success. By default that 404 is passed on,
  /// because the server's address may be wrong. Call this in a program that retries in any case.
  void suspect_from_start() { suspects_from_start_ = true; }

  /// Call this for each response. It turns a proxy's 404 into a 503 that quotes the proxy.
  void correct(const Request& request, Response& response, bool has_audit_id);

 private:
  bool suspects_from_start_ = false;
  bool has_seen_audit_id_ = false;      // stays false behind a proxy that drops the header
  std::set<std::string> served_types_;  // paths of resources that have had a success without Audit-Id
};

}  // namespace konductor::kube
