#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace konductor::kube {

/// Distinguishes temporary 401 and 403 responses from final ones. A starting API server refuses requests until it has
/// loaded service accounts and roles, with the same response as for a missing permission. So a refusal counts as
/// temporary if the server allowed the same access before.
class TransientRefusals {
 public:
  /// A refusal that has lasted this long is final.
  static constexpr Duration timeout = std::chrono::minutes{5};

  struct Refusal {
    Error error;                         // is_retryable()
    std::optional<std::string> warning;  // for the user
  };

  /// Call this for each response. Returns a Refusal if the response is a temporary refusal.
  [[nodiscard]] std::optional<Refusal> on_response(const Request& request, const Response& response, MonoTime now);
  /// Call this when a request got no response, or a watch has ended: the API server may be restarting.
  void on_disconnect(MonoTime now) { disconnected_at_ = now; }

 private:
  /// The attributes of a request that RBAC checks.
  struct Access {
    std::string verb;
    std::string collection;  // the path of a resource, with its namespace
    std::string name;        // empty: all objects
    auto operator<=>(const Access&) const = default;
  };
  struct Record {
    bool is_allowed = false;                // the server allowed it before, so a refusal counts as temporary
    std::optional<MonoTime> refused_since;  // absent: the last request was allowed
  };

  [[nodiscard]] static Access access_of(const Request& request);
  void allow(const Access& access);
  [[nodiscard]] bool was_allowed(const Access& access, int status, MonoTime now) const;

  std::map<Access, Record> records_;
  std::set<std::string> collections_;  // on which any request was allowed
  std::optional<MonoTime> disconnected_at_;
};

}  // namespace konductor::kube
