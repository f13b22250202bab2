#pragma once

#include "kube/values/error.hpp"
#include "kube/values/request.hpp"

#include <cstddef>
#include <string_view>

namespace konductor::kube {

/// Size limit for a list page of several objects; 500 Pods fit. Parsed, a page takes about six times as much memory.
inline constexpr std::size_t max_page_bytes = std::size_t{8} << 20U;

/// Returns the size at which the transport aborts the response to this request. That is `max_bytes`, but at most
/// max_page_bytes for a page of several objects, because a PagedList can retry with fewer.
[[nodiscard]] std::size_t max_response_bytes(const Request& request, std::size_t max_bytes);

/// Returns the error for a response from the server `origin` that was aborted at `limit` bytes.
[[nodiscard]] Error response_too_large(std::string_view origin, std::size_t limit);
/// Returns whether the error came from response_too_large().
[[nodiscard]] bool is_too_large(const Error& error);

}  // namespace konductor::kube
