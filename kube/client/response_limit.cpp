#include "kube/client/response_limit.hpp"

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <string>

namespace konductor::kube {
namespace {

/// Values in a target are percent-encoded, so none looks like a key.
int limit_parameter(std::string_view target) {
  int objects = 0;
  for (const std::string_view key : {"?limit=", "&limit="})
    if (const std::size_t at = target.find(key); at != std::string_view::npos)
      std::from_chars(target.data() + at + key.size(), target.data() + target.size(), objects);
  return objects;
}

}  // namespace

std::size_t max_response_bytes(const Request& request, std::size_t max_bytes) {
  // With a limit of 1, the caller cannot retry with fewer objects. With 0, the request is not a paginated list.
  return limit_parameter(request.target) > 1 ? std::min(max_bytes, max_page_bytes) : max_bytes;
}

Error response_too_large(std::string_view origin, std::size_t limit) {
  return {Errc::protocol_violation,
          fmt::format("{}: the answer is larger than the limit of {} bytes", origin, limit),
          /*retry_after_s=*/0,
          {ErrorReason::response_too_large}};
}

bool is_too_large(const Error& error) {
  return error.cause.reason == ErrorReason::response_too_large;
}

}  // namespace konductor::kube
