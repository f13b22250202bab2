#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/response.hpp"

#include <cstddef>

namespace konductor::kube {

/// Returns whether the answer is a 429 that fewer requests would avoid. Admission, the cache of a new CRD, and an API
/// server that shuts down answer with 429 too, whatever the load is.
[[nodiscard]] bool is_overload(const Response& answer);

/// How many requests may be in flight. Each 429 of an overloaded server halves the number. After the pause that the
/// server has asked for, it grows by one each second, up to `most`.
class ConcurrencyLimit {
 public:
  explicit ConcurrencyLimit(std::size_t most) : most_(most), lowest_(most) {}

  /// `others` is the number of requests that are still in flight.
  void on_response(const Response& answer, std::size_t others, MonoTime now);
  [[nodiscard]] std::size_t at(MonoTime now) const;

 private:
  std::size_t most_;
  std::size_t lowest_;  // the limit until grows_from_
  MonoTime grows_from_{};
};

}  // namespace konductor::kube
