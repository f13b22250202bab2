#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <cstddef>
#include <map>

namespace konductor::kondctl {

/// Keeps successful responses for a short time, so that a driver need not send the same request again.
class ResponseCache {
 public:
  static constexpr std::size_t max_size = 256;  // a full cache forgets everything

  void store(const kube::Request& request, const kube::Response& response, kube::MonoTime until);
  /// The result is null, or valid until the next store().
  [[nodiscard]] const kube::Response* find(const kube::Request& request, kube::MonoTime now) const;

 private:
  struct Entry {
    kube::Response response;
    kube::MonoTime until;
  };
  std::map<kube::Request, Entry> entries_;
};

}  // namespace konductor::kondctl
