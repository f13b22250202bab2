#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/response.hpp"

#include <cstddef>

namespace konductor::kube {

/// Returns whether the response is a 429 that fewer requests would avoid. Admission, the cache of a new CRD, and an API
/// server that shuts down also send 429, whatever the load is.
[[nodiscard]] bool is_overload(const Response& response);

/// An adaptive limit of the requests in flight. Each 429 from an overloaded server halves the limit. After the server's
/// Retry-After, the limit grows by one each second, up to `max_in_flight`.
class ConcurrencyLimit {
 public:
  explicit ConcurrencyLimit(std::size_t max_in_flight) : max_(max_in_flight), reduced_(max_in_flight) {}

  /// `others` is the number of requests that are still in flight.
  void on_response(const Response& response, std::size_t others, MonoTime now);
  [[nodiscard]] std::size_t at(MonoTime now) const;

 private:
  std::size_t max_;
  std::size_t reduced_;  // the limit until grows_from_
  MonoTime grows_from_{};
};

}  // namespace konductor::kube
