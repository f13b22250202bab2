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

/// Tells refusals that pass by themselves from those that are final. An API server that starts answers 401 and 403
/// until it has read the service accounts and the roles. Its answer is the same as for a right that is missing, so only
/// what it allowed before tells the two apart.
class TransientRefusals {
 public:
  /// A refusal that has lasted so long is final.
  static constexpr Duration patience = std::chrono::minutes{5};

  struct Refusal {
    Error error;          // is_retryable()
    std::string warning;  // for the user; empty: not worth one
  };

  /// Takes each answer of the server. Returns nothing if the answer stands as it is.
  [[nodiscard]] std::optional<Refusal> on_response(const Request& request, const Response& response, MonoTime now);
  /// Call this when a request got no answer, or an open watch has ended: the next server may be one that starts.
  void on_disconnect(MonoTime now) { disturbed_at_ = now; }

 private:
  /// What RBAC decides on.
  struct Access {
    std::string verb;
    std::string collection;  // the path of a resource, with its namespace
    std::string name;        // empty: all objects
    auto operator<=>(const Access&) const = default;
  };
  struct Record {
    bool is_allowed = false;
    std::optional<MonoTime> refused_since;
  };

  [[nodiscard]] static Access access_of(const Request& request);
  void allow(const Access& access);
  [[nodiscard]] bool was_allowed(const Access& access, int status, MonoTime now) const;

  std::map<Access, Record> records_;
  std::set<std::string> collections_;  // on which any request was allowed
  std::optional<MonoTime> disturbed_at_;
};

}  // namespace konductor::kube
